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
	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/am/resourcemanager"
	"github.com/weft-hadoop/weft/am/web"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/yarn/submit"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/amrm"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/nm"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// runUntilSignal runs the master. A signal means that YARN takes the container away. The process
// then exits without unregistering, so that the next app attempt continues the run. The master is
// not cancelled or waited for: it would treat that as the end of the run, write a result and
// unregister.
func (p *process) runUntilSignal(ctx context.Context) error {
	ended := make(chan error, 1) // one value
	go func() { ended <- p.runMaster(context.WithoutCancel(ctx)) }()
	select {
	case err := <-ended:
		return errors.Join(err, p.close())
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// endpoints holds the master's listeners and clients.
type endpoints struct {
	inbox    *umbilical.Inbox
	calls    net.Listener // of the umbilical
	pages    net.Listener // of the status page
	server   *umbilical.Server
	rm       *amrm.Client
	nodes    *nm.Client
	driver   *resourcemanager.Driver
	launcher *launch.Launcher
	size     plan.Size
	yarn     *rm.Client
	room     func(context.Context) (string, error)
}

func (p *process) runMaster(ctx context.Context) error {
	var master *am.Master
	s, err := p.openEndpoints(ctx, func() any { return master.Snapshot() })
	if err != nil {
		return err
	}
	tracking := "http://" + s.pages.Addr().String()
	reports := p.newMonitor(ctx, hostOf(s.calls))
	master = am.New(am.Options{Run: p.run, Spec: p.spec, Registry: p.session.Registry, Root: p.root, Inbox: s.inbox,
		Resources: s.driver, Launcher: s.launcher, Owner: p.id.String(), SlotsPerContainer: s.size.SlotsPerContainer,
		Registration: am.Registration{Address: s.calls.Addr().String(), TrackingURL: tracking},
		Application:  p.id.Attempt.App.String(), Room: s.room, Dirty: p.session.DirtyOptions(),
		Log: p.session.Log, Mask: p.session.Mask.Text, Warnings: p.session.Warnings, SaveHistory: p.root.Run(p.run).PutHistory,
		Observer: reports})

	serving, stop := context.WithCancel(ctx)
	calls, pages := make(chan error, 1), make(chan error, 1) // one value each
	go func() { calls <- s.server.Serve(serving, s.calls) }()
	go func() {
		pages <- web.Page{Snapshot: master.Snapshot, History: master.History}.Serve(serving, s.pages, p.proxy())
	}()
	renewing := p.renewTokens(serving)
	done, watched := context.WithCancel(ctx)
	watch := backend.WatchRun(done, master, p.spec.Setting)
	reports.Begin(master.Snapshot)
	result, err := master.Run(ctx)
	watch()
	watched()
	if err == nil { // no other ApplicationMaster follows
		p.removeKeytab(ctx)
	}
	stop()
	reports.End(result, time.Now())
	renewing.Wait()
	err = errors.Join(err, <-calls, <-pages, s.nodes.Close(), s.rm.Close(), s.yarn.Close())
	if err == nil && result.State != job.StateSucceeded {
		p.session.Log.Error("the run ended", "state", result.State, "err", result.Cause)
	}
	return err
}

func (p *process) openEndpoints(ctx context.Context, status func() any) (*endpoints, error) {
	secret, err := p.secret(hadoop.SecretMaster)
	if err != nil {
		return nil, err
	}
	protection, err := p.cluster.Protection()
	if err != nil {
		return nil, err
	}
	s := &endpoints{inbox: umbilical.NewInbox(), nodes: nm.New(yarnrpc.Options{Logger: p.session.Log}, protection...),
		size: plan.SizeOf(p.spec.Setting, p.spec.Setting.Channel)}
	if err := s.listen(p); err != nil {
		return nil, err
	}
	if s.server, err = p.umbilical(ctx, s.inbox, secret, status); err != nil {
		return nil, err
	}
	if s.rm, err = p.schedulerClient(p.cluster, 0); err != nil {
		return nil, err
	}
	if s.yarn, err = p.cluster.RM(); err != nil {
		return nil, err
	}
	s.room = p.roomForContainer(s)
	binary, _ := p.session.Getenv(hadoop.EnvBinary)
	files, err := p.cluster.LocalResources(ctx, binary, p.uri)
	if err != nil {
		return nil, err
	}
	s.driver = resourcemanager.New(s.rm, resourcemanager.Options{Run: p.run, Host: hostOf(s.calls), OnToken: s.nodes.SetToken, Label: p.spec.Setting.YARN.NodeLabel,
		Resource: record.Resource{MemoryMB: int64(s.size.ContainerMiB), VCores: int32(s.size.VCores)}})
	s.launcher = launch.New(s.nodes, launch.Options{Tokens: p.renewal.newest,
		Launch: hadoop.Launch{Run: p.uri, Binary: binary, User: p.cluster.User, Files: files,
			Patience: time.Duration(p.spec.Setting.Timeout.Cluster), Renewed: p.renewal.keeper != nil,
			ViewACL: p.spec.Setting.YARN.ViewACL, ModifyACL: p.spec.Setting.YARN.ModifyACL},
		Key: func(container string) []byte { return umbilical.ContainerKey(secret, container) }})
	return s, nil
}

// schedulerClient connects to the scheduler of the ResourceManager. A patience of 0 is the default.
func (p *process) schedulerClient(cluster *hadoop.Cluster, patience time.Duration) (*amrm.Client, error) {
	protection, err := cluster.Protection()
	if err != nil {
		return nil, err
	}
	addresses, err := cluster.Conf.ResourceManagers(hadoopconf.Scheduler)
	if err != nil {
		return nil, err
	}
	return amrm.New(yarnrpc.Options{Addresses: addresses, Logger: p.session.Log, RetryFor: patience}, p.credentials, protection...)
}

// roomForContainer returns a function that explains why no node can hold a container, or returns
// "". It counts the memory of this process on its node.
func (p *process) roomForContainer(s *endpoints) func(context.Context) (string, error) {
	host, _ := p.session.Getenv("NM_HOST")
	port, _ := p.session.Getenv("NM_PORT")
	here, _ := yarnid.ParseNode(net.JoinHostPort(host, port)) // an unknown node is none of them
	return func(ctx context.Context) (string, error) {
		nodes, err := s.yarn.Nodes(ctx, record.NodeRunning, record.NodeDecommissioning)
		if err != nil {
			return "", err
		}
		return submit.WhyNoNodeFits(nodes, p.spec.Setting.YARN.NodeLabel, record.Resource{MemoryMB: int64(s.size.ContainerMiB)}, here,
			record.Resource{MemoryMB: p.memoryMiB}), nil
	}
}

// listen opens both ports on the node's own address: the name under which its
// NodeManager is known is one that every other node can reach.
func (s *endpoints) listen(p *process) (err error) {
	host, ok := p.session.Getenv("NM_HOST")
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

func hostOf(l net.Listener) string {
	host, _, err := net.SplitHostPort(l.Addr().String())
	if err != nil {
		return ""
	}
	return host
}

func (p *process) umbilical(ctx context.Context, inbox *umbilical.Inbox, secret []byte, status func() any) (*umbilical.Server, error) {
	runKey, err := p.folder.Key(ctx)
	if err != nil {
		return nil, fmt.Errorf("read key of the run: %w", err)
	}
	return umbilical.NewServer(umbilical.ServerOptions{Link: inbox, Status: status, Tokens: p.renewal.forContainers(), Log: p.session.Log,
		Key: func(name string) ([]byte, bool) {
			if name == umbilical.ClientName {
				return umbilical.ClientKey(runKey), true
			}
			return umbilical.ContainerKey(secret, name), true
		}})
}

// proxy returns YARN's web proxy: a separate server, or else each ResourceManager
// (WebAppUtils.getProxyHostsAndPortsForAmFilter). If the proxy or the application's path on it is
// unknown, the status page is open to everybody.
func (p *process) proxy() web.Proxy {
	path, ok := p.session.Getenv("APPLICATION_WEB_PROXY_BASE")
	if !ok {
		return web.Proxy{}
	}
	conf := p.cluster.Conf
	addresses := conf.Strings("yarn.web-proxy.address")
	if len(addresses) == 0 {
		found, err := conf.ResourceManagers(hadoopconf.Web)
		if err != nil {
			p.session.Log.Warn("the web proxy of YARN is unknown: everybody can see the status page", "err", err)
		}
		addresses = found
	}
	return web.Proxy{Addresses: addresses, Scheme: conf.WebScheme(), Path: path}
}
