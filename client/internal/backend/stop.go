package backend

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/plugins"
)

// Coordinator is the am.Master of a run, or the loop of a repeated run. Its methods are those of am.Master.
type Coordinator interface {
	// Snapshot returns the progress.
	Snapshot() tracker.Snapshot
	// History returns the course of the run.
	History() *timeline.History
	// Kill asks the run to end.
	Kill(reason plugins.Reason, cause string, grace time.Duration)
}

// Exit is the exit of a process that has got a signal. The commands put it into their context.
type Exit interface {
	// Delay delays the exit until done is called.
	Delay() (done func())
	// Watch delays the exit while the master makes files visible. An interrupted commit would leave
	// only some of them visible until the run is resumed.
	Watch(master *am.Master)
}

type exitKey struct{}

// WithExit returns a context whose calls may delay the exit.
func WithExit(ctx context.Context, exit Exit) context.Context {
	return context.WithValue(ctx, exitKey{}, exit)
}

// DelayExit delays the exit after a signal until done is called. The process needs that time to
// kill its application.
func DelayExit(ctx context.Context) (done func()) {
	if exit, ok := ctx.Value(exitKey{}).(Exit); ok {
		return exit.Delay()
	}
	return func() {}
}

// DelayExitFor tells the exit about the master that runs in this process.
func DelayExitFor(ctx context.Context, master *am.Master) {
	if exit, ok := ctx.Value(exitKey{}).(Exit); ok {
		exit.Watch(master)
	}
}

// KillDeadline limits the wait for the end of a killed run.
const KillDeadline = 60 * time.Second

// How long a stopped run may take to seal its open units.
const (
	interruptGrace = 400 * time.Millisecond // half the time that a command has after a signal
	timeoutGrace   = 30 * time.Second
)

// WatchRun asks the master to end the run when ctx ends or its time is up. The
// returned function ends the watch.
func WatchRun(ctx context.Context, master Coordinator, s job.Setting) (stop func()) {
	done, ended := make(chan struct{}), make(chan struct{})
	bound := time.Duration(s.Timeout.Run)
	var up <-chan time.Time
	if bound > 0 {
		up = time.After(bound)
	}
	go func() {
		defer close(ended)
		select {
		case <-ctx.Done():
			master.Kill(job.ReasonKilled, context.Cause(ctx).Error(), interruptGrace)
		case <-up:
			master.Kill(job.ReasonRunTimeout, fmt.Sprintf("the run took longer than timeout.run, %s", bound), timeoutGrace)
		case <-done:
		}
	}()
	return func() { close(done); <-ended }
}
