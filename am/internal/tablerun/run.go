package tablerun

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Host is the master, as one of its tables sees it. Any goroutine may call it.
type Host interface {
	// Send queues an event, which the loop of the master then passes to Step. It does not block.
	Send(sched.Event)
	// ConfirmCurrent returns nil if no other master has replaced this one. It precedes each change of the target.
	ConfirmCurrent(ctx context.Context) error
	// CommitTogether precedes the operation that applies the changes of a sync. It applies them together with those
	// of the linked tables, if there are any.
	CommitTogether(ctx context.Context, target *Target, op plugins.Op) error
}

// Options configure a Run.
type Options struct {
	Table  Table
	Parent *Parent
	Host   Host
	// Sched has the timers and limits of the state machine.
	Sched sched.Config
	// Range is the log range that the parent run applies; nil if it reads no log.
	Range *changelog.LogRange
	// Unplanned is why an incremental table must not be planned any more; nil if it may.
	Unplanned error
	// LaterParents are the tables to which this one refers, but which are loaded after it.
	LaterParents []string
	// ComparesSmall lets the master compare a small table by itself, so that an unchanged one needs no slot.
	ComparesSmall bool
	// Kept has the plans of the tables that earlier runs have found unchanged. It may be nil.
	Kept *KeptPlans
	// MayReplan says that the master starts another Run if a schema change outdates this one.
	MayReplan bool
	// IsFirstPlan says that this master has not planned the table before.
	IsFirstPlan bool
	// Misfits are those that the earlier plans of the table have met.
	Misfits []job.Misfit
	// Files come from the last Run of the table.
	Files FileFindings
	// Handover comes from the last Run of the table.
	Handover Handover
	// FirstTable is the table whose ledger records the success of the whole run. It is empty if none does.
	FirstTable string
	// SourceTables has the sorted names of all tables of the job, if the ledger of this table keeps them. CompareTables then gets
	// those of the last run that has committed this table.
	SourceTables  []string
	CompareTables func(earlier []string)
	// HasRunSucceeded answers ledger.HasRunSucceeded. It is nil in a job with one table.
	HasRunSucceeded func(context.Context, *ledger.Load) (bool, error)
}

// Run is one generation of the run of one table.
type Run struct {
	Table
	o     Options
	began time.Time

	// Set by Start.
	journal    *step.Journal
	working    context.Context // of the goroutines
	stop       context.CancelFunc
	goroutines sync.WaitGroup

	// Set by prepare, before it sends Planned.
	plan         *job.Plan            // without its splits
	splits       *checkpoint.Splits   // of the plan
	sourceDigest string               // of a plan that is being made
	beginning    string               // where the journal ends, in words
	guarantee    string               // the delivery guarantee of the writer
	committer    *abilities.Writer    // it can do nothing until the plan is made
	target       *Target              // of the committer; nil until the plan is made
	syncRun      *tablesync.Run       // of the committer; nil if the run leaves no record
	unchanged    *tablesync.Unchanged // nil unless the table needs no slot
	removed      int64                // rows or files that the run removes, counted up to 1; -1 if unknown
	held         *HeldPosition        // nil unless the run is incremental
	load         *load                // nil if the run has no entry in a ledger
	earlierLoad  *job.EarlierLoad     // nil unless the target has the rows of the run already
	hasNewFolder bool                 // see checkpoint.State.IsNew
	hasMadePlan  bool                 // this master has stored the plan
	isResumed    bool                 // an earlier master has prepared the target for this plan
	isSecondRead bool                 // for a new plan; see job.Plan.IsSecondRead
	// snapshotHolder is nil unless the splits of the table share a snapshot of their own.
	snapshotHolder plugins.Reader
	moments        moments // the loop owns it from then on

	// stateBefore is the stateDigest from before a new plan was made. It is "" if the run has no new plan that it could keep.
	stateBefore string

	// Owned by the loop, until the machine has finished.
	machine   *sched.Machine
	isPlanned bool // the machine has got Planned
	queue     queueWatch
	divisions divisionState
	final     *sched.Finish
	// subsetMoment is the snapshot of the run if the rows were read in it. It is set before the commit.
	subsetMoment sqlread.Moment
	misfits      []job.Misfit // that the attempts of this plan have met

	nextFiles *FileFindings // set by End, if the files must be planned again

	// Set by verifyTarget and commit, and read when they have ended.
	unreadable      string // why the target cannot be read back as a whole; empty if it can
	outputs         []string
	applied         []plugins.Op     // the operations of the commit
	isGroupOutdated bool             // see ErrSourceChanged
	changes         *plugins.Changes // of a sync

	dirty           atomic.Pointer[job.DirtyPlace] // nil until the dirty rows are exported
	handover        atomic.Pointer[Handover]       // nil unless the next Run continues the load of another run folder
	rowsRefusal     atomic.Pointer[error]          // nil unless the commit has failed with sqldb.ErrRowsRefused
	committingFiles atomic.Bool
	// mustLoadAgain says that the key of the table cannot be built, that its blocks have lost their snapshot,
	// or that the table has got other rows.
	mustLoadAgain atomic.Bool
	// mustReadAgain says that the table has lost its moment, and that its output is discarded for that.
	mustReadAgain atomic.Bool
}

// New returns a Run that has not begun.
func New(o Options) *Run {
	return &Run{Table: o.Table, o: o, began: time.Now(), removed: -1, committer: abilities.OfWriter(nil)}
}

// Start begins to plan the table. state is what its journal has. The caller writes the queue of the journal.
func (r *Run) Start(ctx context.Context, journal *step.Journal, state *checkpoint.State) {
	c := r.o.Sched
	c.Run, c.Generation, c.Borrows = r.ID, journal.Generation(), true
	r.journal, r.machine = journal, sched.New(c)
	r.working, r.stop = context.WithCancel(ctx)
	r.startStep(func() { r.prepare(r.working, state) }, cannotContinue)
}

// IsActive reports whether the run takes events: it has started, and its machine has not finished.
func (r *Run) IsActive() bool { return r.machine != nil && r.final == nil }

// Step passes an event to the state machine of an active run, and starts the work on the table that follows from it. It
// returns all effects. The master carries out those that concern slots and their calls.
func (r *Run) Step(ev sched.Event) []sched.Effect {
	if ended, ok := ev.(sched.AttemptEnded); ok {
		r.noteLostBlocks(ended)
		if ended.Misfit != nil {
			r.misfits = append(r.misfits, *ended.Misfit)
		}
	}
	if _, ok := ev.(sched.Planned); ok {
		r.isPlanned = true
	}
	var effects []sched.Effect
	if now := time.Now(); r.isPlanned {
		effects = r.stepMoments(now, ev)
		r.giveWay(now, ev, effects)
	} else {
		effects = r.machine.Step(now, ev)
	}
	for _, effect := range effects {
		r.execute(r.working, effect)
	}
	return effects
}

func (r *Run) execute(ctx context.Context, e sched.Effect) {
	switch e := e.(type) {
	case sched.Adopt:
		r.startStep(func() { r.adopt(ctx, e.Attempts) }, cannotContinue)
	case sched.JournalUnit:
		r.journal.Queue(checkpoint.Record{Unit: &e.Manifest}, func() {
			r.o.Host.Send(sched.Journalled{Split: e.Manifest.Split, Sequence: e.Manifest.Sequence})
		})
	case sched.JournalFailure:
		r.Log.Warn("attempt failed", "split", e.Split, "attempt", e.Attempt, "err", e.Cause)
		r.journal.Queue(checkpoint.Record{Failure: &checkpoint.Failed{Split: e.Split, Number: e.Attempt, Cause: r.o.Parent.Mask(e.Cause)}}, nil)
	case sched.Estimate:
		r.estimate(ctx, e)
	case sched.Divide:
		r.divide(ctx, e)
	case sched.JournalDivision:
		r.journalDivision(ctx, e)
	case sched.VerifyTarget:
		r.startStep(func() { r.verifyTarget(ctx) }, verifyFailed)
	case sched.Commit:
		r.subsetMoment = r.moments.ofRun()
		r.startStep(func() { r.commit(ctx) }, commitFailed)
	case sched.Finish:
		r.final = &e
	}
}

// startStep runs a step that calls plugins in a goroutine. After a panic it sends the event that failed returns.
func (r *Run) startStep(do func(), failed func(sched.Failure) sched.Event) {
	r.goroutines.Go(func() { step.Guard(r.Log, do, func(why sched.Failure) { r.o.Host.Send(failed(why)) }) })
}

func cannotContinue(f sched.Failure) sched.Event { return sched.CannotContinue{Failure: f} }
func verifyFailed(f sched.Failure) sched.Event   { return sched.VerifyFailed{Failure: f} }
func commitFailed(f sched.Failure) sched.Event   { return sched.CommitFailed{Failure: f} }

// Machine returns the state machine, for questions only. It is nil before Start.
func (r *Run) Machine() *sched.Machine { return r.machine }

// Plan returns the plan without its splits. It is read-only, and may be used once the run has sent Planned.
func (r *Run) Plan() *job.Plan { return r.plan }

// Beginning says in one line where this generation starts, and why. It may be used once the run has sent Planned.
func (r *Run) Beginning() string { return r.beginning }

// SplitCount returns the number of planned splits and parts. It may be used once the run has sent Planned.
func (r *Run) SplitCount() int { return r.splits.Len() + len(r.divisions.parts) }

// Task returns the task that the machine has assigned to a slot.
func (r *Run) Task(a sched.Assign) *job.Task {
	return &job.Task{From: a.From, Sequence: a.Sequence,
		Attempt: r.attempt(job.AttemptID{Generation: r.journal.Generation(), Split: a.Split, Number: a.Attempt})}
}

// CommittingFiles reports whether the run is making its files visible. Any goroutine may call it.
func (r *Run) CommittingFiles() bool { return r.committingFiles.Load() }

// IsUnchanged reports whether the table has needed no slot. It follows End.
func (r *Run) IsUnchanged() bool { return r.unchanged != nil }

// End follows the effect sched.Finish, and may block. It ends the goroutines of the run, tidies source and target, and
// returns the outcome. mustReplan says that the outcome does not count, because the plan is outdated. A
// new Run then needs a new generation of the journal.
func (r *Run) End(ctx context.Context) (final sched.Finish, mustReplan bool) {
	final = *r.final
	step.DetectReplacement(ctx, &final, r.o.Host.ConfirmCurrent)
	r.stop()
	r.goroutines.Wait()
	r.load.awaitSaving()
	r.releaseSnapshot()
	if next := r.handover.Load(); next != nil {
		if final.Failure.Reason != plugins.ReasonUnknown { // a kill has come first
			return final, false
		}
		err := r.prepareHandover(ctx, next)
		if err != nil {
			final.Failure = step.FailureOf(err)
		}
		return final, err == nil
	}
	if r.replanForFiles(ctx, &final) || r.isOutdated(ctx, final) && r.giveUpPlan(ctx, &final.Failure) {
		r.restoreTarget(ctx, &final)
		return final, true
	}
	r.load.explainAbort(ctx, &final)
	r.reportDirtyOfFailedRun(ctx, &final)
	r.restoreTarget(ctx, &final)
	ctx = context.WithoutCancel(ctx)
	if final.State == job.StateSucceeded {
		r.endAnswers(ctx)
	}
	switch {
	case r.earlierLoad != nil, r.plan != nil && r.plan.HasNoNewFiles():
		r.removeExports(ctx)
	case final.State == job.StateSucceeded:
		if r.changes == nil || r.changes.Deleted > 0 && !r.plan.IsByLog {
			r.warnOfEmptyRun(r.withEqualRows(r.machine.Overview(0).Accepted))
		}
		r.removeExports(ctx)
	case final.Failure.Reason != plugins.ReasonFenced && final.Failure.Facts.IsAboutKeptRows:
		r.distrustKept(ctx)
	}
	return final, false
}

// distrustKept keeps the next run from failing on the same earlier rows.
func (r *Run) distrustKept(ctx context.Context) {
	ctx, cancel := step.ShutdownContext(ctx, r.Spec)
	defer cancel()
	if err := r.syncRun.DistrustKept(ctx); err != nil {
		r.Log.Warn("the next sync may read the same rows again: "+err.Error(), "subject", "writer", "hint", remedy.Hint("sync once without %s", remedy.By))
	}
}

// Close follows End and the storing of the result. hasStoredSuccess says that no successor will repeat the commit.
// isReplaced says that a successor has taken over.
func (r *Run) Close(ctx context.Context, hasStoredSuccess, isReplaced bool) error {
	if hasStoredSuccess && r.earlierLoad == nil {
		r.discardReplaced(context.WithoutCancel(ctx))
	}
	r.load.release(ctx, isReplaced)
	r.held.Release(ctx, isReplaced)
	if r.committer.Writer == nil {
		return nil
	}
	if err := r.committer.Close(); err != nil {
		return fmt.Errorf("close the target's committer: %w", err)
	}
	return nil
}
