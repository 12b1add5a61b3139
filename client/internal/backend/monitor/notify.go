package monitor

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	defaultRepeat = time.Hour
	// maxFailureNotices is how often a job that fails and recovers in turns is reported within "repeat".
	maxFailureNotices = 3
	maxUnsentChanges  = 1000
)

// NotStarted sends the notices of a job that has failed before it had a run. code is that of the error. o.Root may be zero.
func NotStarted(o Options, code string, exitCode int) {
	(&Monitor{o: o}).notify(&job.Result{State: job.StateFailed, ExitCode: exitCode}, code, time.Now())
}

// notifyOfEnd sends the notices of a run.
func (m *Monitor) notifyOfEnd(r *job.Result, at time.Time) {
	if r.Reason == job.ReasonEmpty { // the scheduler has asked for this end
		return
	}
	code := ""
	if r.State != job.StateSucceeded {
		code = errcode.OfReason(r.Reason)
	}
	m.notify(r, code, at)
}

// notify tells each receiver what is new to it. If the job's state cannot be read, a failure is always new.
func (m *Monitor) notify(r *job.Result, code string, at time.Time) {
	m.tellReceivers(func(state *checkpoint.Notices) teller {
		e := ending{result: r, code: code, job: m.o.Job, route: m.o.Settings.Route, at: at}
		e.changes, e.hasSourceChange = m.schemaChanges(state, r)
		return e.tell
	})
}

// teller sends the notices that are due for one receiver, and updates what that knows.
type teller func(to job.Receiver, told *checkpoint.Notified, send func(Notice) bool)

// tellReceivers loads the state of the job, serves all receivers at the same time, and stores the state again.
func (m *Monitor) tellReceivers(newTeller func(*checkpoint.Notices) teller) {
	stored, err := m.withRoot(func(ctx context.Context) (s storedNotices, err error) {
		s.state, s.name, err = m.o.Root.Notices(ctx, m.o.Job, cmp.Or(m.o.Settings.Key, m.o.Settings.Route))
		return s, err
	})
	state := stored.state
	tell := newTeller(&state)
	receivers := m.o.Settings.Notices
	told := make([]checkpoint.Notified, len(receivers))
	var sending sync.WaitGroup
	for i, to := range receivers {
		if told[i] = state.Receivers[to.Name]; to.URL != "" { // else its secret is missing
			sending.Go(func() { tell(to.Receiver, &told[i], m.sender(to)) })
		}
	}
	sending.Wait()
	if state.Receivers == nil {
		state.Receivers = map[string]checkpoint.Notified{}
	}
	for i, to := range receivers {
		state.Receivers[to.Name] = told[i]
	}
	if err == nil || plugins.ClassOf(err) == plugins.Fatal { // a damaged file is replaced
		_, err = m.withRoot(func(ctx context.Context) (storedNotices, error) {
			return stored, m.o.Root.PutNotices(ctx, stored.name, state)
		})
	}
	if err != nil {
		m.o.Log.Warn("the sent notices are not remembered, so they may be repeated", "subject", "notices", "err", err)
	}
}

// storedNotices is the state of a job, with the name under which it is stored.
type storedNotices struct {
	state checkpoint.Notices
	name  string
}

// withRoot waits for a call for a limited time. A file system may hang in a call that no context ends.
func (m *Monitor) withRoot(call func(context.Context) (storedNotices, error)) (storedNotices, error) {
	if m.o.Root.FS == nil {
		return storedNotices{}, errors.New("the folder of runs cannot be reached")
	}
	ctx, cancel := context.WithTimeout(context.Background(), storeWait/2)
	defer cancel()
	var state storedNotices
	done := make(chan error, 1) // one value
	go func() {
		var err error
		state, err = call(ctx)
		done <- err
	}()
	select {
	case err := <-done:
		return state, err
	case <-ctx.Done():
		return storedNotices{}, ctx.Err()
	}
}

// sender returns a function that reports whether a notice is dealt with. It gives up after the first failure.
func (m *Monitor) sender(to job.NamedReceiver) func(Notice) bool {
	isUp := true
	return func(n Notice) bool {
		if !slices.Contains(to.Events(), n.Event) {
			return true
		}
		if !isUp {
			return false
		}
		if err := n.Send(context.Background(), to.Receiver); err != nil {
			isUp = errors.Is(err, errPartlySent)
			m.o.Log.Warn("receiver "+to.Name+" has not confirmed a notice", "subject", "notices", "err", err,
				"hint", "the run is not affected; weft notices test [JOB] tries the receivers")
		}
		return isUp
	}
}

// ending is how an execution has ended.
type ending struct {
	result           *job.Result
	job, route, code string
	at               time.Time
	changes          []string
	hasSourceChange  bool
}

// tell sends the notices that are due, and updates what the receiver knows.
func (e ending) tell(to job.Receiver, told *checkpoint.Notified, send func(Notice) bool) {
	isOld := func(t time.Time) bool { return e.at.Sub(t) >= cmp.Or(time.Duration(to.Repeat), defaultRepeat) }
	told.Failures = slices.DeleteFunc(told.Failures, isOld)
	if e.result.State != job.StateSucceeded {
		if !told.IsFailing || len(told.Failures) == 0 {
			e.tellFailure(e.notice(job.EventFailure), told, send)
		}
	} else {
		var missed Notice
		if json.Unmarshal(told.UnsentFailure, &missed) == nil {
			e.tellFailure(missed, told, send)
		}
		// Of an unsteady job the recovery is held back, not the failure. So the last notice is never too hopeful.
		if told.IsFailing && len(told.Failures) < maxFailureNotices && send(e.notice(job.EventRecovery)) {
			told.IsFailing = false
		}
		told.UnsentDirty += e.result.RowsDirty
		dirty := e.notice(job.EventDirty)
		if dirty.RowsDirty = told.UnsentDirty; dirty.RowsDirty > 0 && isOld(told.Dirty) && send(dirty) {
			told.Dirty, told.UnsentDirty = e.at, 0
		}
	}
	changes := slices.Concat(told.UnsentChanges, e.changes)
	told.UnsentChanges = changes[max(len(changes)-maxUnsentChanges, 0):]
	schema := e.notice(job.EventSchema)
	schema.hasSourceChange = e.hasSourceChange || told.HasUnsentSourceChange
	told.HasUnsentSourceChange = schema.hasSourceChange
	if schema.Changes = changes; len(changes) > 0 && send(schema) {
		told.UnsentChanges, told.HasUnsentSourceChange = nil, false
	}
	if log := e.result.Log; log != nil {
		drift := e.notice(job.EventDrift)
		drift.Code, drift.RowChanges = "", nil
		tellDrift(drift, log.Audit, to, told, send)
	}
}

// tellFailure keeps a notice that was not delivered.
func (e ending) tellFailure(n Notice, told *checkpoint.Notified, send func(Notice) bool) {
	if send(n) {
		told.IsFailing, told.Failures, told.UnsentFailure = true, append(told.Failures, e.at), nil
	} else {
		told.UnsentFailure, _ = json.Marshal(n) // it has only texts and numbers
	}
}

func (e ending) notice(event string) Notice {
	r := e.result
	n := Notice{Event: event, Job: e.job, Route: e.route, Time: e.at, RunID: r.RunID, ExitCode: r.ExitCode, Code: e.code,
		RowsWritten: r.RowsWritten, RowsDirty: r.RowsDirty, RowChanges: r.Changes}
	for _, t := range r.Tables {
		if event == job.EventFailure && t.State == job.StateFailed || event == job.EventDirty && t.RowsDirty > 0 {
			n.Tables = append(n.Tables, validText(t.Table))
		}
	}
	return n
}
