package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/container"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/umbilical"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// localRun is a run whose master and container are this process.
type localRun struct {
	env     *env
	root    checkpoint.Root
	id      string
	spec    *job.Spec // secrets in clear
	follow  followFlags
	noCheck bool
}

func (l *localRun) folder() checkpoint.Folder { return l.root.Run(l.id) }

// change stores changed settings and the key of --again in the run folder.
func (l *localRun) change(ctx context.Context, changes job.Changes, again string) error {
	if changes.IsZero() && again == "" {
		return nil
	}
	return noteSubmission(ctx, l.folder(), func(s *checkpoint.Submission) {
		s.Changes, s.Again = s.Changes.Then(changes), cmp.Or(again, s.Again)
	})
}

// resume finishes a run whose folder exists, and prints its result.
func (l *localRun) resume(ctx context.Context, fresh bool) error {
	result, err := l.folder().Result(ctx)
	switch {
	case err == nil && result.State == job.StateSucceeded:
		return l.env.reportEarlierSuccess(ctx, l.id, result, l.follow.failOnEmpty)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if err := l.reportResumePoint(ctx, fresh); err != nil {
		return err
	}
	failures, err := l.check(ctx)
	if err != nil {
		return err
	}
	if result, err = l.runMaster(ctx); err != nil {
		return err
	}
	if result.State == job.StateSucceeded { // else the run has its own error
		l.env.warn(failures...)
	}
	return l.env.reportEnd(ctx, result, l.follow.failOnEmpty)
}

// check prints the warnings of source and target. Those of the plan follow when the master makes it. A failed
// check is returned as a warning and does not stop the run, which waits for servers and finds the same mistakes.
func (l *localRun) check(ctx context.Context) (failures []job.Warning, err error) {
	if l.noCheck {
		return nil, nil
	}
	_, last, err := l.folder().NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	c := &jobCheck{env: l.env, spec: l.spec, run: l.id, earlier: last.Next().Earlier}
	c.checkEnds(ctx, l.spec)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	l.env.warn(c.graded(plugins.Warn)...)
	failures = c.graded(plugins.Fail)
	for i := range failures {
		failures[i].Message = "the run has succeeded, but weft check and weft submit refuse it: " + failures[i].Message
	}
	return failures, nil
}

// reportResumePoint says where the run begins, unless another process is running it.
func (l *localRun) reportResumePoint(ctx context.Context, fresh bool) error {
	return l.withLock(ctx, func() error { return l.env.reportResumePoint(ctx, l.folder(), l.id, fresh) })
}

// refuseActive returns an error if another process is running the run.
func (l *localRun) refuseActive(ctx context.Context) error {
	return l.withLock(ctx, func() error { return nil })
}

// withLock calls do unless another process is running the run.
func (l *localRun) withLock(ctx context.Context, do func() error) error {
	held, _, err := fsys.Lock(ctx, l.folder().FS, l.folder().Dir)
	if errors.Is(err, fsys.ErrLocked) {
		problem := errcode.New(errcode.Running, "run "+l.id, errors.New("another process is running it"))
		problem.Hint = "nothing was changed; wait for the process that has locked " + l.folder().Dir + ""
		return problem
	}
	if err != nil {
		return err
	}
	err = do()
	if held != nil {
		err = errors.Join(err, held.Close())
	}
	return err
}

// runMaster runs master and container in this process.
func (l *localRun) runMaster(ctx context.Context) (*job.Result, error) {
	changes, err := l.folder().Changes(ctx)
	if err != nil {
		return nil, err
	}
	e, spec := l.env, changes.Over(l.spec)
	log := e.newLog(slog.LevelWarn)
	e.files.Wait(time.Duration(spec.Setting.Timeout.Cluster), log)
	inbox := umbilical.NewInbox()
	host := newLocalCluster(localClusterOptions{run: l.id, spec: spec, registry: e.registry, folder: l.folder(), inbox: inbox, log: log})
	master := am.New(am.Options{Run: l.id, Spec: spec, Registry: e.registry, Root: l.root, Inbox: inbox,
		Resources: host, Launcher: host, SlotsPerContainer: localSlots(spec), Owner: thisProcess(), Dirty: e.dirtyOptions(),
		Log: log, Warnings: &e.warnings})

	// The signal asks for a clean end; the second one ends the program.
	uncancelled, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	delayExitWhile(ctx, master.CommittingFiles)
	e.localMaster.Store(master)
	watch := watchRun(ctx, master, spec.Setting)
	show := e.showProgress(master, l.follow.progress)
	result, err := master.Run(uncancelled)
	cancel()
	host.wait()
	show()
	watch()
	return result, err
}

// thisProcess describes this process as the owner of a run, for messages.
func thisProcess() string {
	host, err := os.Hostname()
	if err != nil {
		host = "this machine"
	}
	return fmt.Sprintf("weft run, process %d on %s", os.Getpid(), host)
}

// localClusterOptions are the settings of in-process containers.
type localClusterOptions struct {
	run      string
	spec     *job.Spec
	registry *plugins.Registry
	folder   checkpoint.Folder
	inbox    *umbilical.Inbox
	log      *slog.Logger
}

// localCluster is the cluster of `weft run`. Each container is a goroutine of this process.
type localCluster struct {
	o       localClusterOptions
	running sync.WaitGroup

	mu      sync.Mutex
	granted int                           // so far; numbers the containers
	stop    map[string]context.CancelFunc // of active containers
	news    am.HeartbeatResponse          // for the next heartbeat
}

var (
	_ am.Resources = (*localCluster)(nil)
	_ am.Launcher  = (*localCluster)(nil)
)

func newLocalCluster(o localClusterOptions) *localCluster {
	return &localCluster{o: o, stop: map[string]context.CancelFunc{}}
}

// wait returns when all containers have ended.
func (h *localCluster) wait() { h.running.Wait() }

// Register implements am.Resources.
func (h *localCluster) Register(context.Context, am.Registration) error { return nil }

// Heartbeat implements am.Resources.
func (h *localCluster) Heartbeat(_ context.Context, w am.HeartbeatRequest) (am.HeartbeatResponse, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for range w.Containers {
		h.granted++
		h.news.Granted = append(h.news.Granted, am.Grant{ID: containerName(h.granted), Node: "here"})
	}
	news := h.news
	h.news = am.HeartbeatResponse{}
	return news, nil
}

func containerName(n int) string { return fmt.Sprintf("local-%d", n) }

// Finish implements am.Resources.
func (h *localCluster) Finish(context.Context, am.Final) error { return nil }

// Start implements am.Launcher.
func (h *localCluster) Start(ctx context.Context, g am.Grant) error {
	ctx, cancel := context.WithCancel(ctx)
	h.mu.Lock()
	h.stop[g.ID] = cancel
	h.mu.Unlock()
	h.running.Go(func() {
		defer cancel()
		err := container.Run(ctx, container.Options{ID: g.ID, Run: h.o.run, Slots: localSlots(h.o.spec),
			Link: h.o.inbox, Spec: h.o.spec, Registry: h.o.registry, Folder: h.o.folder, Log: h.o.log})
		gone := am.EndedContainer{ID: g.ID}
		if err != nil {
			gone.Exit, gone.Cause = 1, err.Error()
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.stop, g.ID)
		h.news.Ended = append(h.news.Ended, gone)
	})
	return nil
}

// maxLocalSlots limits the slots of an in-process container. More channels get more containers, if
// there are enough splits.
const maxLocalSlots = 64

func localSlots(spec *job.Spec) int { return min(max(spec.Setting.Channel, 1), maxLocalSlots) }

// Stop implements am.Launcher.
func (h *localCluster) Stop(_ context.Context, id string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if cancel := h.stop[id]; cancel != nil {
		cancel()
	}
	return nil
}
