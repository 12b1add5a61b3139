// Package commit makes the output of a run visible. A commit that has begun is
// always completed.
//
//	Committer.Plan(accepted units)           changes nothing
//	-> ledger of the target: committing      a load with outdated rows stops here
//	-> journal: committing                   a fenced ApplicationMaster stops here
//	-> commit.json                           from here on the commit must be completed
//	-> position of the incremental job       unless a later run has set it
//	-> Committer.Apply(op), one by one       each can be repeated
//	-> record of the target                  see tablesync.Run.Finish and tablesync.Appends
//
// If a commit.json exists, Run applies it from the beginning. This happens after an error, or
// when the ApplicationMaster has died. Operations that are done already have no effect. If two
// ApplicationMasters write a commit.json at the same time, both apply the one that was written
// first.
//
// Run calls Window before it writes the plan and before it continues. Window returns an error if
// it is not certain that this ApplicationMaster is still the current one.
package commit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Timeouts of calls to the target. An operation may move a large table.
const (
	planDeadline  = 30 * time.Minute
	applyDeadline = time.Hour
	longDeadline  = 24 * time.Hour
)

// Journal is the part of a checkpoint.Journal that a commit needs.
type Journal interface {
	Append(ctx context.Context, records ...checkpoint.Record) error
	PutCommit(ctx context.Context, c *checkpoint.Commit) error
	Generation() int64
}

// Ledger is the entry of the run in the ledger of its target. It keeps the order of loads across runs and machines.
type Ledger interface {
	// Admit returns an error unless the commit may change the target. isStored says that the run folder has the commit plan.
	// isDone says that an earlier master has completed it.
	Admit(ctx context.Context, c *checkpoint.Commit, isStored bool) (isDone bool, _ error)
	// Confirm precedes a second try of an operation. It fails if another run has ended the load during the outage.
	Confirm(context.Context) error
}

// noLedger admits each commit.
type noLedger struct{}

func (noLedger) Admit(context.Context, *checkpoint.Commit, bool) (bool, error) { return false, nil }
func (noLedger) Confirm(context.Context) error                                 { return nil }

// Options say what to commit.
type Options struct {
	// Committer is the target's side; nil if the target has none.
	Committer plugins.Committer
	// Sync applies the rules of a sync to it; nil if the run leaves no record.
	Sync *tablesync.Run
	// Ledger may be nil.
	Ledger Ledger
	// InTarget is zero unless the target keeps the position of the job.
	InTarget TargetPosition
	// Position is where an incremental job continues. The commit moves it. Folder stores the commit plan.
	Position increment.PlannedPosition
	Folder   checkpoint.Folder
	// Journal belongs to the current generation.
	Journal Journal
	// Plan says what the run has read and written.
	Plan *job.Plan
	// Units are all accepted units in any order. Run passes over them several times.
	Units iter.Seq[plugins.Manifest]
	// Rereads asks to compare checksums after an operation that has EnablesReread.
	Rereads bool
	// Unreadable is kept in the commit plan.
	Unreadable string
	// Window returns an error unless this master is certain to be the current one.
	Window func() error
	// Begins, if not nil, is called before each operation.
	Begins func(plugins.Op)
	// BeforeChanges, if not nil, is called before the operation that applies a sync. It may wait for other tables.
	BeforeChanges func(context.Context, plugins.Op) error
	// Log receives each operation.
	Log *slog.Logger
}

// Run commits and returns what became visible, each output named once.
// It may be repeated after an error.
func Run(ctx context.Context, o Options) ([]string, error) {
	defer o.Sync.Close()
	if o.Ledger == nil {
		o.Ledger = noLedger{}
	}
	c, err := plan(ctx, o)
	if err != nil {
		return nil, err
	}
	if c.Generation != o.Journal.Generation() { // plan has admitted a new one
		isDone, err := o.Ledger.Admit(ctx, c, true)
		if err != nil {
			return nil, err
		}
		if isDone {
			return skip(o, c), nil
		}
	}
	if err := checkResumable(ctx, o, c); err != nil {
		return nil, err
	}
	if err := o.Window(); err != nil {
		return nil, fmt.Errorf("commit: %w", err)
	}
	err = retry.Insist(ctx, o.Log, planDeadline, "move the position", func(ctx context.Context) error { return advancePosition(ctx, o, c) })
	if err != nil {
		return nil, fmt.Errorf("commit: %w", err)
	}
	err = storePosition(ctx, o, c, func(ctx context.Context, p TargetPosition) error { return p.Appends.Begin(ctx, c.Ops, p.Position) })
	if err != nil {
		return nil, fmt.Errorf("commit: %w", err)
	}
	outputs := outputsOf(c)
	for i, op := range c.Ops {
		if op.Changes != nil && o.BeforeChanges != nil {
			if err := o.BeforeChanges(ctx, op); err != nil {
				return nil, err
			}
		}
		if err := apply(ctx, o, op); err != nil {
			return nil, fmt.Errorf("commit operation %d of %d, %s: %w", i+1, len(c.Ops), op.Label, err)
		}
		if op.EnablesReread && o.Rereads {
			if err := readBack(ctx, o); err != nil {
				return nil, err
			}
		}
	}
	if o.Sync != nil {
		err := retry.Insist(ctx, o.Log, applyDeadline, "store the record of the target", func(ctx context.Context) error {
			return o.Sync.Finish(ctx, o.Units)
		})
		if err != nil {
			return outputs, err
		}
	}
	return outputs, storePosition(ctx, o, c, func(ctx context.Context, p TargetPosition) error { return p.finish(ctx) })
}

// outputsOf names what a commit makes visible, each output once.
func outputsOf(c *checkpoint.Commit) (outputs []string) {
	for _, op := range c.Ops {
		if op.Output != "" && !slices.Contains(outputs, op.Output) {
			outputs = append(outputs, op.Output)
		}
	}
	return outputs
}

// skip reports the operations of a commit that has ended, and applies none. A later load may have replaced its rows.
func skip(o Options, c *checkpoint.Commit) (outputs []string) {
	if o.Begins != nil {
		for _, op := range c.Ops {
			o.Begins(op)
		}
	}
	return outputsOf(c)
}

// advancePosition sets the start position of the next incremental run, unless a later run has set it.
// This precedes the operations: if the commit fails halfway, a new run must not read the
// rows again that are already visible.
func advancePosition(ctx context.Context, o Options, c *checkpoint.Commit) error {
	if c.Location == "" && !o.Plan.IsRemembered() {
		return nil
	}
	if n := o.Plan.Increment; n != nil {
		done := *n
		done.Rows, done.Partitions = c.Counters.RowsWritten, replacedPartitions(o)
		done.RowsRead = c.Counters.RowsRead
		if done.Partitions != nil {
			done.Removal.Extent = plugins.RemovesPartitions
		}
		return o.Position.Record(ctx, o.Plan, done)
	}
	err := o.Position.MoveTo(ctx, c.Location)
	if errors.Is(err, checkpoint.ErrOvertaken) {
		o.Log.Warn("the position of the job stays", "err", err)
		return nil
	}
	return err
}

// replacedPartitions returns the partitions that the run overwrites because they get rows.
func replacedPartitions(o Options) (names []string) {
	if plugins.TargetInfoOf(o.Committer).Removal.Extent != plugins.RemovesPartitions {
		return nil
	}
	for u := range o.Units {
		for _, f := range u.Files {
			names = append(names, f.Partition)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// refuseProtected refuses to overwrite a partition whose rows the run has not read again.
func refuseProtected(o Options) error {
	if len(o.Plan.Protected) == 0 {
		return nil
	}
	for _, name := range replacedPartitions(o) {
		if run, found := o.Plan.Protected[name]; found {
			return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition, Op: "commit",
				Err: fmt.Errorf("the new rows would replace partition %s, and the rows that run %s has put there would be lost", name, run)}).
				WithAdvice(remedy.JobHint("the target is unchanged; change the job and %s. %s adds the new rows to the partition. "+
					"%s loads all rows in each run, and %s gives up the old rows",
					remedy.NewRun, remedy.Append.Named("writeMode").To("append"), remedy.Reader("reread", "all"), remedy.Reader("reread", "nothing")))
		}
	}
	return nil
}

// checkResumable checks that the commit plan of an earlier generation can be completed.
func checkResumable(ctx context.Context, o Options, c *checkpoint.Commit) error {
	check := plugins.TargetInfoOf(o.Committer).CheckCommit
	if check == nil || c.Generation == o.Journal.Generation() {
		return nil
	}
	return retry.Insist(ctx, o.Log, planDeadline, "check the commit plan", func(ctx context.Context) error { return check(ctx, c.Ops) })
}

// plan returns the stored commit plan, or stores a new one.
func plan(ctx context.Context, o Options) (*checkpoint.Commit, error) {
	c, err := o.Folder.Commit(ctx)
	if !errors.Is(err, fs.ErrNotExist) {
		return c, err
	}
	if err := retry.Insist(ctx, o.Log, planDeadline, "read the position", o.Position.Overtaken); err != nil {
		return nil, err
	}
	if err := refuseProtected(o); err != nil {
		return nil, err
	}
	c, err = newPlan(ctx, o)
	if err != nil {
		return nil, err
	}
	if _, err := o.Ledger.Admit(ctx, c, false); err != nil {
		return nil, err
	}
	if len(c.Ops) == 0 && !o.Plan.IsRemembered() {
		return c, nil // nothing to commit or to roll forward
	}
	if err := o.Window(); err != nil {
		return nil, fmt.Errorf("commit: %w", err)
	}
	if err := o.Journal.Append(ctx, checkpoint.Record{Committing: true}); err != nil {
		return nil, fmt.Errorf("commit: %w", err)
	}
	err = o.Journal.PutCommit(ctx, c)
	if err == nil {
		return c, nil
	}
	// Another master was faster, or the answer was lost. Use the stored plan.
	if stored, rerr := o.Folder.Commit(ctx); rerr == nil {
		return stored, nil
	}
	return nil, fmt.Errorf("commit: %w", err)
}

// newPlan creates a commit plan for the accepted units.
func newPlan(ctx context.Context, o Options) (*checkpoint.Commit, error) {
	c := &checkpoint.Commit{Generation: o.Journal.Generation(), Location: o.Plan.Until, Unreadable: o.Unreadable}
	n := 0
	for u := range o.Units {
		c.Counters.Add(u.Counters)
		c.Hash += u.Hash
		n++
	}
	if !c.Counters.Conserved() {
		return nil, &plugins.Error{Class: plugins.Bug,
			Err: fmt.Errorf("commit: the numbers of rows do not add up: %+v", c.Counters)}
	}
	if o.Committer == nil {
		return c, nil
	}
	err := retry.Insist(ctx, o.Log, planDeadline, "plan commit", func(ctx context.Context) (err error) {
		c.Ops, err = o.Sync.PlanCommit(ctx, o.Units, func() ([]plugins.Op, error) {
			if target, ok := o.Committer.(plugins.StreamPlanner); ok { // plugins.As would skip the Plan of a wrapper
				return target.PlanStream(ctx, o.Units, n)
			}
			return o.Committer.Plan(ctx, checkpoint.SortedUnits(o.Units, n))
		})
		return err
	})
	if err == nil {
		err = storePosition(ctx, o, c, func(ctx context.Context, p TargetPosition) error { return p.Appends.AddTo(ctx, c.Ops, p.Position) })
	}
	if err != nil {
		return nil, fmt.Errorf("plan commit: %w", err)
	}
	return c, nil
}

// apply does one operation.
func apply(ctx context.Context, o Options, op plugins.Op) error {
	if o.Committer == nil {
		return errors.New("the target has no commit step")
	}
	if o.Begins != nil {
		o.Begins(op)
	}
	limit := applyDeadline
	if op.IsLong {
		limit = longDeadline
	}
	isRetry := false
	err := retry.Insist(ctx, o.Log, limit, op.Label, func(ctx context.Context) error {
		if isRetry {
			if err := o.Ledger.Confirm(ctx); err != nil {
				return err
			}
		}
		isRetry = true
		return o.Sync.Apply(ctx, op, func(op plugins.Op) error { return o.Committer.Apply(ctx, op) })
	})
	if err == nil {
		o.Log.Info("committed", "op", op.Label)
	}
	return err
}
