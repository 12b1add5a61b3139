package simulation

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// process is a master or a container. It has its own connections to the source, the store and the run folders.
type process struct {
	name string
	// run is the master to which it belongs.
	run      *run
	registry *plugins.Registry
	root     checkpoint.Root
	files    *mem.FS
	// alive ends when the process dies.
	alive context.Context
	end   context.CancelCauseFunc
}

var errDead = &plugins.Error{Class: plugins.Fatal, Err: errors.New("the process is dead")}

// folderOp is the name of each request that changes the run folders. The search for a free temporary name does not count,
// because each kill would make it longer.
const folderOp = "folder"

func (r *run) newProcess(name string) *process {
	w := r.world
	p := &process{name: name, run: r, files: w.files.Client()}
	p.alive, p.end = context.WithCancelCause(context.Background())
	p.root = checkpoint.Root{Dir: "/weft", FS: faulty.Wrap(p.files, faulty.Rule{Match: func(op faulty.Op) bool {
		if op.Durable > 0 && op.Kind != faulty.CreateExclusive && !p.isDead() {
			_ = w.intercept(p, enginetest.Op{Name: folderOp, Table: op.Name}) // only a kill concerns the files
		}
		return false
	}})}
	var err error
	if p.registry, err = plugins.NewRegistry(w.source.Plugin(p.request), w.store.Plugin(p.request)); err != nil {
		w.t.Error(err)
	}
	return p
}

// request is the enginetest.Hook of the process.
func (p *process) request(ctx context.Context, op enginetest.Op) error {
	w := p.run.world
	err := w.delay(ctx)
	if err == nil && !p.isDead() {
		err = w.intercept(p, op)
	}
	if p.isDead() {
		return errDead
	}
	return err
}

func (p *process) isMaster() bool { return p == p.run.process }

func (p *process) isDead() bool { return p.alive.Err() != nil }

// kill ends the process as kill -9 does. Its goroutines may go on for a moment, but none of their requests has an effect.
func (p *process) kill() {
	p.files.Crash()
	p.end(errDead)
}

// run is one master with its containers. It is also their cluster, and the network between them.
type run struct {
	*process
	world  *world
	id     string
	spec   *job.Spec
	inbox  *umbilical.Inbox
	master *am.Master

	// ended is closed when the master has returned result and err.
	ended  chan struct{}
	result *job.Result
	err    error

	mu         sync.Mutex
	granted    int
	containers map[string]*process
	exited     []am.EndedContainer
	// leavesOrphans lets the containers outlive their master, until their leases end.
	leavesOrphans bool
}

// start begins a master. It resumes the run if that has a folder already. following is nil unless the run is a round.
func (w *world) start(id string, spec *job.Spec, following *am.Following) *run {
	r := &run{world: w, id: id, spec: spec, inbox: umbilical.NewInbox(), ended: make(chan struct{}), containers: map[string]*process{}}
	r.process = r.newProcess(id + " master")
	folder := checkpoint.Root{FS: w.files, Dir: r.root.Dir}.Run(id)
	if err := errors.Join(folder.Create(r.alive), folder.RemoveFailure(r.alive)); err != nil {
		w.t.Error(err)
	}
	r.master = am.New(am.Options{Run: id, Spec: spec, Registry: r.registry, Root: r.root, Inbox: r.inbox, Resources: r, Launcher: r,
		Owner: r.name, Following: following, Log: w.logOf(r.process)})
	w.note("%s starts", r.name)
	w.processes.Go(func() {
		defer close(r.ended)
		r.result, r.err = r.master.Run(r.alive)
		if r.isDead() {
			r.result, r.err = nil, errDead
		}
		w.note("%s ends: %s", r.name, r.outcome())
		r.kill()
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, c := range r.containers {
			if !r.leavesOrphans {
				c.kill()
			}
		}
	})
	return r
}

// keepContainers lets the containers go on after the death of their master.
func (r *run) keepContainers() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.leavesOrphans = true
}

// Register implements am.Resources.
func (r *run) Register(context.Context, am.Registration) error { return nil }

// Finish implements am.Resources.
func (r *run) Finish(context.Context, am.Final) error { return nil }

// Heartbeat implements am.Resources.
func (r *run) Heartbeat(_ context.Context, request am.HeartbeatRequest) (am.HeartbeatResponse, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	answer := am.HeartbeatResponse{Ended: r.exited}
	r.exited = nil
	for range request.Containers {
		r.granted++
		answer.Granted = append(answer.Granted, am.Grant{ID: fmt.Sprint("c", r.granted), Node: fmt.Sprint("node", r.granted)})
	}
	return answer, context.Cause(r.alive)
}

// Start implements am.Launcher.
func (r *run) Start(_ context.Context, g am.Grant) error {
	c := r.newProcess(r.id + " " + g.ID)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.isDead() {
		return errDead
	}
	r.containers[g.ID] = c
	r.world.processes.Go(func() {
		exit := am.EndedContainer{ID: g.ID}
		err := container.Run(c.alive, container.Options{ID: g.ID, Run: r.id, Slots: r.spec.Setting.YARN.Slots, Link: link{c}, Spec: r.spec,
			Registry: c.registry, Folder: c.root.Run(r.id), PlanStreamed: plan.ForStream, Log: r.world.logOf(c)})
		if c.kill(); err != nil {
			exit.Exit, exit.Cause = 137, err.Error()
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.exited = append(r.exited, exit)
	})
	return nil
}

// Stop implements am.Launcher.
func (r *run) Stop(_ context.Context, id string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c := r.containers[id]; c != nil && !r.isDead() {
		c.kill()
	}
	return nil
}

// link is the connection of a container to its master. It carries nothing from or to a dead process.
type link struct{ from *process }

func call[Request, Answer any](ctx context.Context, l link, method func(context.Context, Request) (Answer, error), request Request) (none Answer, _ error) {
	master := l.from.run
	if l.from.isDead() || master.isDead() {
		return none, errDead
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(master.alive, cancel)()
	answer, err := method(ctx, request)
	if master.isDead() {
		return none, errDead
	}
	return answer, err
}

func (l link) Next(ctx context.Context, r umbilical.TaskRequest) (umbilical.Assignment, error) {
	return call(ctx, l, l.from.run.inbox.Next, r)
}

func (l link) Report(ctx context.Context, p umbilical.Progress) (umbilical.Instruction, error) {
	return call(ctx, l, l.from.run.inbox.Report, p)
}

func (l link) Sealed(ctx context.Context, u umbilical.SealedUnit) (umbilical.Verdict, error) {
	return call(ctx, l, l.from.run.inbox.Sealed, u)
}

func (l link) Done(ctx context.Context, e umbilical.AttemptEnd) (umbilical.Instruction, error) {
	return call(ctx, l, l.from.run.inbox.Done, e)
}
