package hiveserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"path"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/weft-hadoop/weft/internal/hadoop/zookeeper"
	"github.com/weft-hadoop/weft/plugins"
)

func (u *URL) namespace() string {
	return path.Join("/", cmp.Or(u.settings[keyNamespace], "hiveserver2"))
}

// discover returns the servers that have announced themselves in ZooKeeper, in random order.
func discover(ctx context.Context, o Options) ([]*server, error) {
	namespace := o.URL.namespace()
	var failures []error
	for _, i := range rand.Perm(len(o.URL.hosts)) {
		address := withPort(o.URL.hosts[i], "2181")
		var nodes []string
		err := zookeeper.With(ctx, address, func(session *zk.Conn) (err error) {
			nodes, err = readNodes(session, namespace)
			return err
		})
		switch {
		case errors.Is(err, zk.ErrNoNode), errors.Is(err, zk.ErrNoAuth):
			return nil, misconfigured("zooKeeperNamespace must be hive.server2.zookeeper.namespace of the servers", fmt.Errorf("ZooKeeper %s: %s: %w", address, namespace, err))
		case err != nil:
			failures = append(failures, fmt.Errorf("ZooKeeper %s: %w", address, err))
			continue
		case len(nodes) == 0:
			return nil, &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Hint: "start HiveServer2",
				Err: fmt.Errorf("ZooKeeper %s: no server is in %s", address, namespace)}
		}
		var servers []*server
		for _, n := range rand.Perm(len(nodes)) {
			servers = append(servers, published(o, nodes[n]))
		}
		return servers, nil
	}
	return nil, errors.Join(failures...)
}

// readNodes returns the content of the servers' nodes. The namespace has other nodes, too.
func readNodes(session *zk.Conn, namespace string) ([]string, error) {
	names, _, err := session.Children(namespace)
	if err != nil {
		return nil, err
	}
	var nodes []string
	for _, name := range names {
		if !strings.HasPrefix(name, "serverUri=") {
			continue
		}
		data, _, err := session.Get(path.Join(namespace, name))
		if errors.Is(err, zk.ErrNoNode) { // the server has just stopped
			continue
		}
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, string(data))
	}
	return nodes, nil
}

// published returns the server of a node. A node has key=value;key=value, or in old releases only host:port. The settings
// of the URL win.
func published(o Options, node string) *server {
	v := &server{Options: o, address: node, settings: settings{}}
	conf := map[string]string{}
	for pair := range strings.SplitSeq(node, ";") {
		if key, value, ok := strings.Cut(pair, "="); ok {
			conf[strings.TrimPrefix(key, "hive.server2.")] = value
		}
	}
	for from, key := range map[string]string{"transport.mode": keyTransport, "thrift.http.path": keyHTTPPath, "use.SSL": keyTLS, "authentication.kerberos.principal": keyPrincipal} {
		if value := conf[from]; value != "" {
			_ = v.settings.set(key, value) // an unknown value leaves the default, and the failure of the connection names it
		}
	}
	maps.Copy(v.settings, o.URL.settings)
	if len(conf) > 0 {
		port := cmp.Or(conf["thrift.port"], conf["thrift.http.port"])
		if v.settings.isHTTP() {
			port = cmp.Or(conf["thrift.http.port"], port)
		}
		v.address, v.offered = net.JoinHostPort(conf["thrift.bind.host"], port), strings.ToUpper(conf["authentication"])
	}
	return v
}
