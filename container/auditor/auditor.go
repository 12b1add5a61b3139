package auditor

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Stream is the stream beside which the auditor works. A table is an index into the tables of its task.
type Stream interface {
	// Plan returns the job and the plan of a table.
	Plan(ctx context.Context, table int) (*job.Spec, *job.StreamedPlan, error)
	// Lags reports whether the stream is behind its log.
	Lags() bool
	// CatchUp waits until the target has all transactions that a query of the source could see before the call.
	CatchUp(ctx context.Context) error
	// AwaitVisible waits until new queries of the source see all transactions that the stream has read before the call.
	AwaitVisible(ctx context.Context) error
	// IsRedefined reports whether the definition of a table has changed since the stream began.
	IsRedefined(ctx context.Context, table int) (bool, error)
	// Pause runs a function between two transactions of the stream, and returns its error.
	Pause(ctx context.Context, table int, do func(context.Context, Paused) error) error
}

// Paused is one table of a stream that waits for the auditor. An error of its methods ends the stream.
type Paused interface {
	changelog.RowTester
	// Commit stores the progress, together with some changes unless those are nil.
	Commit(ctx context.Context, changes *changelog.TableChanges, p audit.Progress) error
	// Leave ends the stream because of this table. The master stores the progress.
	Leave(p audit.Progress, why string) error
}

// Options describe the audit in one attempt of a stream. All fields are required.
type Options struct {
	Task     *job.StreamTask
	Stream   Stream
	Registry *plugins.Registry
	Log      *slog.Logger
}

// Auditor is the audit in one attempt of a stream. Only the methods in watch.go are safe for concurrent use.
type Auditor struct {
	o      Options
	task   *job.AuditTask
	tables []*table
	// open has the table of the last step; nil if none is open.
	open  *sides
	watch watch
	// restsUntil is the time up to which the budget is used. waited is how long the step has waited for others.
	restsUntil time.Time
	waited     time.Duration
}

// table is one table that the auditor reads in ranges.
type table struct {
	job.AuditedTable
	index  int
	counts audit.Counts
	// retryAt is zero unless its last step has failed.
	retryAt time.Time
	// usesSums is nil until it is known whether checksums are faster than rows.
	usesSums *bool
	// missedKeys has the target keys of the rows that a range has had, but that a look-up has not found.
	missedKeys map[string]bool
}

func (t *table) progress() audit.Progress { return audit.Progress{State: t.State, Counts: t.counts} }

func (t *table) repairs() bool { return t.Schedule.Repairs(t.State) }

// New returns nil if the task has no audit.
func New(o Options) *Auditor {
	if o.Task.Audit == nil {
		return nil
	}
	a := &Auditor{o: o, task: o.Task.Audit, restsUntil: o.Task.Audit.RestsUntil}
	for i, streamed := range o.Task.Tables {
		if streamed.Audit == nil {
			continue
		}
		a.tables = append(a.tables, &table{AuditedTable: *streamed.Audit, index: i, missedKeys: map[string]bool{}})
	}
	return a
}

const (
	// retryPause follows the failure of a table.
	retryPause = time.Minute
	// keepOpenFor is the longest pause over which the connections of a table stay open.
	keepOpenFor = time.Minute
	// lagPoll is how often the auditor asks whether the stream has caught up.
	lagPoll = 50 * time.Millisecond
)

// Run audits until the context ends. With job.AuditTask.DueAt it returns when the share of the run is done.
func (a *Auditor) Run(ctx context.Context) {
	defer a.closeTable()
	for ctx.Err() == nil {
		t, at := a.next()
		if t == nil {
			return
		}
		if a.open != nil && (a.open.table != t || time.Until(at) > keepOpenFor) {
			a.closeTable()
		}
		if retry.Sleep(ctx, time.Until(at)) != nil {
			return
		}
		if err := a.awaitCurrent(ctx); err != nil {
			a.noteFailure(ctx, t, err)
			return
		}
		if err := a.step(ctx, t); err != nil {
			a.closeTable()
			a.noteFailure(ctx, t, err)
			t.retryAt = time.Now().Add(retryPause)
		}
	}
}

// hasEnd reports whether the auditor does only the share of one run.
func (a *Auditor) hasEnd() bool { return !a.task.DueAt.IsZero() }

// dueAt returns the time by which the schedule is judged. A run that ends has a fixed one, so that its share does not grow.
func (a *Auditor) dueAt() time.Time {
	if a.hasEnd() {
		return a.task.DueAt
	}
	return time.Now()
}

// next returns the table whose range has been due for the longest time, and the time of its step. It returns nil at the end.
func (a *Auditor) next() (first *table, at time.Time) {
	now := a.dueAt()
	for _, t := range a.tables {
		due := latest(t.Schedule.NextRange(t.State, now), t.retryAt)
		if (!a.hasEnd() || a.isShareOfRun(t, due)) && (first == nil || due.Before(at)) {
			first, at = t, due
		}
	}
	if a.hasEnd() {
		return first, time.Time{}
	}
	return first, latest(at, a.restsUntil)
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// isShareOfRun reports whether a run that ends still does the next step of a table.
func (a *Auditor) isShareOfRun(t *table, due time.Time) bool {
	task := a.task
	switch {
	case due.After(task.DueAt) || !t.retryAt.IsZero():
		return false
	case !task.Deadline.IsZero() && time.Now().After(task.Deadline):
		return false
	case t.Schedule.IsUnscheduled(t.State) || task.FinishesLatePasses && t.Schedule.MustFinish(t.State, task.DueAt):
		return true
	}
	return !a.restsUntil.After(time.Now())
}

// book uses up the budget for the work since a time. A pause saves budget for later, up to job.AuditTask.Savings.
func (a *Auditor) book(began time.Time) {
	now := time.Now()
	worked := max(now.Sub(began)-a.waited, 0)
	used := latest(a.restsUntil, began.Add(-a.task.Savings)).Add(time.Duration(float64(worked) / a.task.Budget))
	a.restsUntil = now.Add(min(used.Sub(now), audit.MaxRest))
}

// stepTime returns how long a step may scan. Each step ends with a write of the record, and may wait for the stream.
func (a *Auditor) stepTime() time.Duration {
	return min(max(time.Duration(a.task.Budget*float64(a.task.Savings))/3, 250*time.Millisecond), 3*time.Second)
}

var errNoPatience = errors.New("the stream or a transaction of the source has kept it waiting")

// await runs a wait, which costs no budget. A run that ends gives it up after a while.
func (a *Auditor) await(ctx context.Context, wait func(context.Context) error) error {
	defer func(began time.Time) { a.waited += time.Since(began) }(time.Now())
	if !a.hasEnd() {
		return wait(ctx)
	}
	waiting, cancel := context.WithTimeout(ctx, a.task.Patience)
	defer cancel()
	err := wait(waiting)
	if err != nil && waiting.Err() != nil && ctx.Err() == nil {
		return errNoPatience
	}
	return err
}

func (a *Auditor) awaitCurrent(ctx context.Context) error {
	return a.await(ctx, func(ctx context.Context) (err error) {
		for err == nil && a.o.Stream.Lags() {
			err = retry.Sleep(ctx, lagPoll)
		}
		return err
	})
}

func (a *Auditor) noteFailure(ctx context.Context, t *table, err error) {
	switch {
	case ctx.Err() != nil:
	case errors.Is(err, errRedefined):
		a.o.Log.Info("the audit waits for the new definition of a table", "table", t.Name)
	default:
		a.o.Log.Warn("the audit of "+t.Name+" goes on later: "+err.Error(), "subject", job.SubjectAudit)
	}
}

func (a *Auditor) closeTable() {
	if a.open != nil {
		a.open.close()
	}
	a.open = nil
}

// step takes the pass of a table some ranges further, and stores that.
func (a *Auditor) step(ctx context.Context, t *table) error {
	began := time.Now()
	a.waited, t.retryAt = 0, time.Time{}
	isUnscheduled := t.Schedule.IsUnscheduled(t.State)
	t.State.Pass.Began = t.Schedule.Began(t.State, a.dueAt()).UTC()
	if isUnscheduled {
		return a.store(ctx, t)
	}
	err := a.advance(ctx, t)
	if err != nil {
		err = a.judgeFailure(ctx, t, err)
	}
	a.book(began)
	t.State.RestsUntil = a.restsUntil.UTC()
	if reason, ok := errors.AsType[handOver](err); ok {
		return a.handOver(ctx, t, reason)
	} else if err != nil {
		return err
	}
	return a.store(ctx, t)
}

// judgeFailure returns a handOver if the same step would fail again, and nil if that step only has to be repeated.
func (a *Auditor) judgeFailure(ctx context.Context, t *table, err error) error {
	_, isHandedOver := errors.AsType[handOver](err)
	switch {
	case errors.Is(err, errReadAgain):
		return nil
	case errors.Is(err, changelog.ErrUnknownKey):
		if err := a.refuseRedefined(ctx, t); err != nil {
			return err
		}
		a.reportUnknownKey(t)
		return handOver{why: err.Error()}
	case isHandedOver || errors.Is(err, errRedefined) || errors.Is(err, errNoPatience) || mayPass(ctx, err):
		return err
	case t.Schedule.IsLate(t.State, a.dueAt()) && t.repairs(): // so a failure causes at most one comparison in a period
		return handOver{why: "its audit has failed: " + err.Error()}
	}
	return err
}

// refuseRedefined fails if the definition of a table has changed. An ALTER may change rows, and not every log shows that.
func (a *Auditor) refuseRedefined(ctx context.Context, t *table) error {
	isRedefined, err := a.o.Stream.IsRedefined(ctx, t.index)
	if err == nil && isRedefined {
		return errRedefined
	}
	return err
}

// advance changes the place of the pass only if all suspects of its ranges are settled.
func (a *Auditor) advance(ctx context.Context, t *table) (err error) {
	started := latest(time.Now(), a.task.DueAt).UTC() // the master may have a later clock
	if a.open == nil {
		if a.open, err = a.openSides(ctx, t); err != nil {
			return err
		}
	}
	s := a.open.newScan()
	if s.place.IsAtStart() {
		t.State.Pass.Started = started
	}
	for end := time.Now().Add(a.stepTime()); ; {
		if err := s.next(ctx); err != nil {
			return err
		}
		reached := t.State
		reached.Pass.Place = s.place
		if s.isComplete || len(s.suspects) >= maxSuspects || time.Now().After(end) || !t.Schedule.IsDue(reached, a.dueAt()) {
			break
		}
	}
	if err := a.settle(ctx, s); err != nil {
		return err
	}
	t.State.Pass.Place = s.place
	t.counts.Checked += s.checked
	hasNewDirtyRows := s.place.Dirty > int64(len(t.DirtyKeys))
	if hasNewDirtyRows && t.repairs() {
		return handOver{why: "the audit has found a dirty row"}
	}
	if s.isComplete {
		t.State = t.Schedule.Complete(t.State, !hasNewDirtyRows, a.dueAt())
	}
	return nil
}

func (a *Auditor) store(ctx context.Context, t *table) error {
	return a.o.Stream.Pause(ctx, t.index, func(ctx context.Context, stream Paused) error { return stream.Commit(ctx, nil, t.progress()) })
}

// handOver is the error by which the auditor leaves a table to ordinary comparisons.
type handOver struct {
	why string
	// isLasting says that the table takes turns from now on. Otherwise it needs one comparison at once.
	isLasting bool
}

// Error implements error.
func (h handOver) Error() string { return h.why }

func (a *Auditor) handOver(ctx context.Context, t *table, h handOver) error {
	if h.isLasting || !t.repairs() {
		t.State.NoRanges = h.why
	} else {
		t.State.NeedsComparison = h.why
	}
	a.tables = slices.DeleteFunc(a.tables, func(other *table) bool { return other == t })
	a.closeTable()
	_ = a.o.Stream.Pause(ctx, t.index, func(_ context.Context, stream Paused) error { return stream.Leave(t.progress(), h.why) }) // it ends the stream
	<-ctx.Done()
	return context.Cause(ctx)
}
