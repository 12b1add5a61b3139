package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/web"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/client/internal/backend/rounds"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

// UntilSignal calls run, which runs a master. A signal means that the cluster takes the process away. UntilSignal then returns at
// once, so that the next master continues the run. run is not cancelled or waited for: the master would treat that as the end of
// the run, and write a result.
func UntilSignal(ctx context.Context, run func(context.Context) error) error {
	ended := make(chan error, 1) // one value
	go func() { ended <- run(context.WithoutCancel(ctx)) }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Master is what a back end gives to Coordinate.
type Master struct {
	// Options need Resources, Launcher and Application. Room, Sched and the tracking URL are optional.
	Options am.Options
	// Calls is the listener of the umbilical, and Pages that of the status page behind Proxy. Coordinate closes them.
	Calls, Pages net.Listener
	Proxy        web.Proxy

	// The others may be nil.

	// Link wraps the link that answers the containers.
	Link func(umbilical.Link) umbilical.Link
	// Beside runs until its context ends, which is when the master has ended.
	Beside func(context.Context, backend.Coordinator)
	// Ended is called if the run has ended, so that no other master follows.
	Ended func()
}

// Size returns the size of the run's containers.
func (p *Process) Size() plan.Size { return plan.SizeOf(p.Spec.Setting, p.Spec.Setting.Channel) }

// ContainerKeys returns the function that derives the key of a container. Only a master has the secret for it.
func (p *Process) ContainerKeys() (func(container string) []byte, error) {
	secret, err := p.secret(hadoop.SecretMaster)
	return func(container string) []byte { return umbilical.ContainerKey(secret, container) }, err
}

// Coordinate runs the master with its umbilical, status page, monitor and renewal of tokens. It returns as am.Master.Run does.
func (p *Process) Coordinate(ctx context.Context, m Master) (*job.Result, error) {
	s, o := p.Session, m.Options
	o.Run, o.Spec, o.Registry, o.Root, o.Owner, o.Inbox = p.Run, p.Spec, s.Registry, p.Root, p.ID, umbilical.NewInbox()
	o.SlotsPerContainer, o.Registration.Address = p.Size().SlotsPerContainer, m.Calls.Addr().String()
	o.Dirty, o.Log, o.Mask, o.Warnings, o.SaveHistory = s.DirtyOptions(), s.Log, s.Mask.Text, s.Warnings, p.Folder.PutHistory
	master := newCoordinator(o, p.monitorOptions(ctx, HostOf(m.Calls)), p.renewPasswords)
	link := master.link
	if m.Link != nil {
		link = m.Link(link)
	}
	server, err := p.umbilical(ctx, link, master)
	if err != nil {
		return nil, errors.Join(err, m.Calls.Close(), m.Pages.Close())
	}

	serving, stop := context.WithCancel(ctx)
	var beside sync.WaitGroup
	var callsErr, pagesErr error
	beside.Go(func() { callsErr = server.Serve(serving, m.Calls) })
	beside.Go(func() {
		pagesErr = web.Page{Snapshot: master.Snapshot, History: master.History}.Serve(serving, m.Pages, m.Proxy)
	})
	beside.Go(func() { p.renewTokens(serving) })
	beside.Go(func() { p.stopBeforeTokensEnd(serving, master) })
	if m.Beside != nil {
		beside.Go(func() { m.Beside(serving, master) })
	}
	result, err := master.run(ctx)
	if err == nil && m.Ended != nil {
		m.Ended()
	}
	stop()
	master.report(result)
	beside.Wait()
	if err = errors.Join(err, callsErr, pagesErr); err == nil && result.State != job.StateSucceeded {
		s.Log.Error("the run ended", "state", result.State, "err", result.Cause)
	}
	return result, err
}

// coordinator is what differs between a run and a repeated run.
type coordinator struct {
	backend.Coordinator
	link   umbilical.Link
	run    func(context.Context) (*job.Result, error)
	report func(*job.Result)
}

func newCoordinator(o am.Options, monitoring monitor.Options, renew job.Renewal) coordinator {
	if o.Spec.Repeats() {
		pool := rounds.NewPool(o)
		isServed := o.Spec.StartedBy != "" && len(o.Spec.References) > 0 // the server of a team hands new passwords over
		loop := rounds.New(rounds.Options{Master: o, Monitor: monitoring, Equip: pool.Equip, Renew: renew, AwaitsPasswords: isServed})
		return coordinator{Coordinator: loop, link: pool,
			run:    func(ctx context.Context) (*job.Result, error) { return pool.Run(ctx, loop) },
			report: func(*job.Result) {}} // each round has reported itself
	}
	reports := monitor.New(monitoring)
	o.Observer = reports
	master := am.New(o)
	return coordinator{Coordinator: master, link: o.Inbox,
		run: func(ctx context.Context) (*job.Result, error) {
			defer backend.WatchRun(ctx, master, o.Spec.Setting)()
			reports.Begin(master.Snapshot)
			return master.Run(ctx)
		},
		report: func(r *job.Result) { reports.End(r, time.Now()) }}
}

// HostOf returns the host on which a listener listens.
func HostOf(l net.Listener) string {
	host, _, err := net.SplitHostPort(l.Addr().String())
	if err != nil {
		return ""
	}
	return host
}

func (p *Process) umbilical(ctx context.Context, link umbilical.Link, master backend.Coordinator) (*umbilical.Server, error) {
	keyOf, err := p.ContainerKeys()
	if err != nil {
		return nil, err
	}
	runKey, err := p.Folder.Key(ctx)
	if err != nil {
		return nil, fmt.Errorf("read key of the run: %w", err)
	}
	return umbilical.NewServer(umbilical.ServerOptions{Link: link, Status: func() any { return master.Snapshot() },
		Tokens: p.renewal.forContainers(), Log: p.Session.Log,
		Key: func(name string) ([]byte, bool) {
			if name == umbilical.ClientName {
				return umbilical.ClientKey(runKey), true
			}
			return keyOf(name), true
		}})
}

// masterWaitForReceivers is the least time that a master gives the receivers. It has stored the result by then, so no client
// waits for it.
const masterWaitForReceivers = jsonconfig.Duration(30 * time.Second)

// monitorOptions returns those of a master on this host.
func (p *Process) monitorOptions(ctx context.Context, host string) monitor.Options {
	s := p.Session
	m, err := s.StoredMonitoring(ctx, p.Folder)
	if err != nil {
		s.Log.Warn("the run has no metrics, lineage or notices", "err", err)
	}
	if m != nil {
		if m.Metrics.Listen, m.Metrics.TextfileDir = "", ""; m.Metrics.MasterPorts != "" {
			m.Metrics.Listen = net.JoinHostPort(host, m.Metrics.MasterPorts)
		}
		m.Metrics.Wait, m.Lineage.Wait = max(m.Metrics.Wait, masterWaitForReceivers), max(m.Lineage.Wait, masterWaitForReceivers)
	}
	return monitor.Options{Settings: m, Run: p.Run, Job: p.Spec.Name, Root: p.Root, Spec: p.Spec, Registry: s.Registry, Log: s.Log}
}
