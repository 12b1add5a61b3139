package dispatch

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

const (
	probeName  = "probe.json"
	probePause = 10 * time.Second
	// hangsAfter is how long a step of the scheduler, or a probe, may take.
	hangsAfter = 2 * time.Minute
	// remindAfter is the pause between the notices of one outage.
	remindAfter = time.Hour
)

var errHangs = errors.New("it has not moved for " + hangsAfter.String() + "; the disk of the job folder may hang")

// health needs no lock, because a disk that hangs keeps that of the Dispatcher.
type health struct {
	// steps counts the steps of Run.
	steps     atomic.Int64
	isFailing atomic.Bool
}

// IsHealthy reports whether the scheduler works. The failures of jobs do not count.
func (d *Dispatcher) IsHealthy() bool { return !d.health.isFailing.Load() }

// WatchHealth probes the scheduler until ctx ends. It tells report and the receivers of notices while the scheduler does not work.
func (d *Dispatcher) WatchHealth(ctx context.Context, report func(error)) {
	o := outage{dispatcher: d, report: report}
	probed := make(chan error, 1) // one probe runs at a time
	isProbing := false
	for {
		if !isProbing {
			go func() { probed <- d.probe(ctx) }()
		}
		var err error
		select {
		case err = <-probed:
			isProbing = false
		case <-time.After(hangsAfter):
			err, isProbing = errHangs, true
		}
		if ctx.Err() != nil {
			return
		}
		d.health.isFailing.Store(err != nil)
		o.tell(ctx, err, time.Now())
		select {
		case <-ctx.Done():
			return
		case <-time.After(probePause):
		}
	}
}

// probe waits for the next step of the scheduler, and tries what that needs from the disk. It writes a file of its own, so
// that a full disk is known before the night.
func (d *Dispatcher) probe(ctx context.Context) error {
	for before := d.health.steps.Load(); d.health.steps.Load() == before; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(stepPause):
		}
	}
	if _, err := d.o.Folder.Schedules(); err != nil {
		return err
	}
	if err := team.Write(d.o.Folder.Path(probeName), time.Now().UTC()); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.store()
}

// outage remembers who knows that the scheduler does not work. The disk may have no room for that.
type outage struct {
	dispatcher *Dispatcher
	report     func(error)
	// told has the time of the last notice, by job file or monitor.ServerName.
	told map[string]time.Time
}

// tell sends the notices that are due after a probe. The receivers of the site get one at once. Those of a job get one when its
// run is late.
func (o *outage) tell(ctx context.Context, cause error, now time.Time) {
	if cause == nil {
		o.told = nil
		return
	}
	d := o.dispatcher
	problem := errcode.New(errcode.ServerStalled, "the scheduler does not work", cause)
	if o.isDue(monitor.ServerName, now) {
		o.report(problem)
		notices.NotifyFailure(ctx, d.o.Client, monitor.ServerName, nil, operation.Local, problem)
	}
	if errors.Is(cause, errHangs) { // the state of the jobs cannot be read
		return
	}
	for _, j := range d.Jobs() {
		for _, r := range j.Runs {
			isHeld := r.State == scheduler.Starting && now.Sub(r.Changed) > d.o.Config.LateAfter || r.Unsent != ""
			if isHeld && o.isDue(j.File, now) {
				d.notify(ctx, scheduler.Action{File: j.File, Schedule: j.Schedule, Run: *r}, problem)
			}
		}
	}
}

// isDue reports whether a subject gets a notice now, and notes that.
func (o *outage) isDue(subject string, now time.Time) bool {
	if now.Sub(o.told[subject]) < remindAfter {
		return false
	}
	if o.told == nil {
		o.told = map[string]time.Time{}
	}
	o.told[subject] = now
	return true
}
