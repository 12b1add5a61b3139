package yarn

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/launch"
	"github.com/weft-hadoop/weft/am/resourcemanager"
	"github.com/weft-hadoop/weft/am/web"
	"github.com/weft-hadoop/weft/client/internal/backend/node"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/amrm"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/nm"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// endpoints holds the master's listeners and clients.
type endpoints struct {
	calls    net.Listener // of the umbilical
	pages    net.Listener // of the status page
	rm       *amrm.Client
	nodes    *nm.Client
	driver   *resourcemanager.Driver
	launcher *launch.Launcher
	size     plan.Size
	yarn     *rm.Client
}

func (p *process) runMaster(ctx context.Context) error {
	s, err := p.openEndpoints(ctx)
	if err != nil {
		return err
	}
	_, err = p.Coordinate(ctx, node.Master{Calls: s.calls, Pages: s.pages, Proxy: p.proxy(), Ended: func() { p.removeKeytab(ctx) },
		Options: am.Options{Resources: s.driver, Launcher: s.launcher, Application: p.id.Attempt.App.String(), Room: p.roomForContainer(s),
			Registration: am.Registration{TrackingURL: "http://" + s.pages.Addr().String()}}})
	return errors.Join(err, s.nodes.Close(), s.rm.Close(), s.yarn.Close())
}

// removeKeytab removes the keytab at the end of the run.
func (p *process) removeKeytab(ctx context.Context) {
	if !p.ReplacesTokens() {
		return
	}
	if err := p.Cluster.RemoveKeytab(ctx, p.Folder.FS, p.Folder.Dir, p.id.Attempt.App); err != nil {
		p.Session.Log.Error("the keytab of the run is still in its folder", "err", err)
	}
}

func (p *process) openEndpoints(ctx context.Context) (*endpoints, error) {
	keyOf, err := p.ContainerKeys()
	if err != nil {
		return nil, err
	}
	protection, err := p.Cluster.Protection()
	if err != nil {
		return nil, err
	}
	s := &endpoints{nodes: nm.New(yarnrpc.Options{Logger: p.Session.Log}, protection...), size: p.Size()}
	if err := s.listen(p); err != nil {
		return nil, err
	}
	if s.rm, err = p.schedulerClient(p.Cluster, 0); err != nil {
		return nil, err
	}
	if s.yarn, err = p.Cluster.RM(); err != nil {
		return nil, err
	}
	binary, _ := p.Session.Getenv(hadoop.EnvBinary)
	files, err := p.Cluster.LocalResources(ctx, binary, p.URI)
	if err != nil {
		return nil, err
	}
	s.driver = resourcemanager.New(s.rm, resourcemanager.Options{Run: p.Run, Host: node.HostOf(s.calls), OnToken: s.nodes.SetToken, Label: p.Spec.Setting.YARN.NodeLabel,
		Resource: record.Resource{MemoryMB: int64(s.size.ContainerMiB), VCores: int32(s.size.VCores)}})
	s.launcher = launch.New(s.nodes, launch.Options{Tokens: p.Tokens,
		Launch: hadoop.Launch{Run: p.URI, Binary: binary, User: p.Cluster.User, Files: files,
			ClusterTimeout: time.Duration(p.Spec.Setting.Timeout.Cluster), Renewed: p.ReplacesTokens(),
			ViewACL: p.Spec.Setting.YARN.ViewACL, ModifyACL: p.Spec.Setting.YARN.ModifyACL},
		Key: keyOf})
	return s, nil
}

// schedulerClient connects to the scheduler of the ResourceManager. A timeout of 0 is the default.
func (p *process) schedulerClient(cluster *hadoop.Cluster, timeout time.Duration) (*amrm.Client, error) {
	protection, err := cluster.Protection()
	if err != nil {
		return nil, err
	}
	addresses, err := cluster.Conf.ResourceManagers(hadoopconf.Scheduler)
	if err != nil {
		return nil, err
	}
	return amrm.New(yarnrpc.Options{Addresses: addresses, Logger: p.Session.Log, RetryFor: timeout}, p.Credentials, protection...)
}

// roomForContainer returns a function that explains why no node can hold a container, or returns
// "". It counts the memory of this process on its node.
func (p *process) roomForContainer(s *endpoints) func(context.Context) (string, error) {
	host, _ := p.Session.Getenv("NM_HOST")
	port, _ := p.Session.Getenv("NM_PORT")
	here, _ := yarnid.ParseNode(net.JoinHostPort(host, port)) // an unknown node is none of them
	return func(ctx context.Context) (string, error) {
		nodes, err := s.yarn.Nodes(ctx, record.NodeRunning, record.NodeDecommissioning)
		if err != nil {
			return "", err
		}
		return submit.WhyNoNodeFits(nodes, p.Spec.Setting.YARN.NodeLabel, record.Resource{MemoryMB: int64(s.size.ContainerMiB)}, here,
			record.Resource{MemoryMB: p.MemoryMiB}), nil
	}
}

// listen opens both ports on the node's own address: the name under which its
// NodeManager is known is one that every other node can reach.
func (s *endpoints) listen(p *process) (err error) {
	host, ok := p.Session.Getenv("NM_HOST")
	if !ok {
		if host, err = os.Hostname(); err != nil {
			return fmt.Errorf("find the node's name: %w", err)
		}
	}
	if s.calls, err = net.Listen("tcp", net.JoinHostPort(host, "0")); err != nil {
		return fmt.Errorf("listen for containers: %w", err)
	}
	if s.pages, err = net.Listen("tcp", net.JoinHostPort(host, "0")); err != nil {
		return fmt.Errorf("listen for the status page: %w", err)
	}
	return nil
}

// proxy returns YARN's web proxy: a separate server, or else each ResourceManager
// (WebAppUtils.getProxyHostsAndPortsForAmFilter). If the proxy or the application's path on it is
// unknown, the status page is open to everybody.
func (p *process) proxy() web.Proxy {
	path, ok := p.Session.Getenv("APPLICATION_WEB_PROXY_BASE")
	if !ok {
		return web.Proxy{}
	}
	conf := p.Cluster.Conf
	addresses := conf.Strings("yarn.web-proxy.address")
	if len(addresses) == 0 {
		found, err := conf.ResourceManagers(hadoopconf.Web)
		if err != nil {
			p.Session.Log.Warn("the web proxy of YARN is unknown: everybody can see the status page", "err", err)
		}
		addresses = found
	}
	return web.Proxy{Addresses: addresses, Scheme: conf.WebScheme(), Path: path}
}
