package start

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/restart"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// An incremental run can stop with its position and its visible rows apart. A run into files moves the position first, and one
// into a table adds the rows first. No later run can go on then. Nobody repeats the run id of a job in cron, so the next start
// resumes that run. With another state folder it repeats that run id, and the ledger has the commit.

// completeStoppedIncrements completes the stopped runs that keep a position from going on. It leaves each failure to the
// master of the new run, which refuses to double or skip rows.
func (s *starter) completeStoppedIncrements(ctx context.Context) {
	isDecidedByUser := s.resume != nil || s.toGiveUp != "" || s.Spec.Range != nil || s.Spec.AcceptDeleted
	if isDecidedByUser || s.Spec.OnlySyncs() {
		return
	}

	own := slices.DeleteFunc(s.findStoppedIncrements(ctx), func(run string) bool { return s.findDamageOf(ctx, run) != nil })
	for _, run := range own {
		s.complete(ctx, run, s.resumeQuietly)
	}
	for _, stopped := range s.findStoppedInLedgers(ctx) {
		switch {
		case slices.Contains(own, stopped.run) || stopped.run == s.Run:
		case stopped.isHere:
			s.complete(ctx, stopped.run, s.resumeQuietly)
		default:
			s.complete(ctx, stopped.run, s.repeatQuietly)
		}
	}
}

// stoppedIncrement is a run that a ledger has named. isHere says that this state folder has its plan.
type stoppedIncrement struct {
	run    string
	isHere bool
}

// findStoppedInLedgers asks the ledgers for the stopped runs of other state folders, and for the interrupted runs that have
// left no note beside their position. Only a check has shown that the client reaches the target of a run on a cluster.
func (s *starter) findStoppedInLedgers(ctx context.Context) (found []stoppedIncrement) {
	if s.at.Backend != operation.Local && s.NoCheck || !jobtext.HasIncrements(s.Spec) || !jobledger.SharesPositions(s.Spec) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(s.Spec.Setting.Timeout.Call))
	defer cancel()
	list, err := openrun.TablesOfJob(ctx, s.op, s.Spec)
	if err != nil { // the master reports it
		return nil
	}
	ofTables := make([][]stoppedIncrement, len(list.List))
	_ = list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error { // no visit fails
		if t.SpecErr == nil && t.Table.Refusal == "" {
			ofTables[i] = s.findStoppedInLedger(ctx, t.Spec)
		}
		return nil
	})
	for _, stopped := range slices.Concat(ofTables...) {
		if !slices.ContainsFunc(found, func(known stoppedIncrement) bool { return known.run == stopped.run }) {
			found = append(found, stopped)
		}
	}
	return found
}

// findStoppedInLedger returns the runs for which the master of one table would be refused, if they can be completed. For a
// stopped commit the search for the position decides, because the user may have set that since, or may have made a back-fill.
func (s *starter) findStoppedInLedger(ctx context.Context, table *job.Spec) (stopped []stoppedIncrement) {
	var found jobledger.UnfinishedIncrements
	o := jobledger.Options{Spec: table, Registry: s.op.Registry, Run: s.Run, Root: s.root}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) (err error) {
		found, err = t.FindUnfinishedIncrements(ctx)
		for _, adding := range found.Adding {
			if run, canGoOn := s.findWayOf(ctx, t, adding); canGoOn {
				stopped = append(stopped, run)
				break
			}
		}
		return err
	})
	if err != nil || found.Committing == nil || s.at.Backend != operation.Local { // the runs on a cluster share one state folder
		return stopped
	}
	start, _ := increment.FindStart(ctx, increment.Options{Spec: table, Run: s.Run, Registry: s.op.Registry, Root: s.root}) // its refusal is expected
	if start != nil && slices.Contains(found.Committing, start.StoppedRun) {
		stopped = slices.Insert(stopped, 0, stoppedIncrement{run: start.StoppedRun})
	}
	return stopped
}

// findWayOf says how an unfinished run goes on. It must read the rows that the next run of its table would read first.
func (s *starter) findWayOf(ctx context.Context, t *jobledger.Target, adding jobledger.AddingRun) (way stoppedIncrement, canGoOn bool) {
	way.run = job.WithoutTableRuns(adding.Run)
	plan, err := s.root.Run(adding.Run).PlanWithoutSplits(ctx)
	way.isHere = err == nil && s.findDamageOf(ctx, way.run) == nil
	if !way.isHere {
		plan = adding.Plan
	}
	if plan == nil || !(increment.PlannedPosition{Spec: t.Spec, Root: s.root, Plan: plan, Ledger: t}).IsAtItsStart(ctx) {
		return way, false
	}
	return way, !way.isHere || s.isInterrupted(ctx, adding.Run)
}

// findStoppedIncrements returns the runs that keep a position of the job from going on.
func (s *starter) findStoppedIncrements(ctx context.Context) (runs []string) {
	tables := []string{""}
	if s.Spec.HasTables() {
		tables, _ = s.root.TablesOfJob(ctx, s.Spec.Name) // the master reports a damaged state folder
	}
	isNew := func(run string) bool { return run != s.Run && !slices.Contains(runs, run) }
	for _, table := range tables {
		root := s.root
		root.Table = table
		positions, _ := root.AllPositions(ctx, s.Spec.Name) // see above
		for _, p := range positions {
			if run := job.WithoutTableRuns(p.Run); isNew(run) && hasStoppedCommit(ctx, s.root, p) {
				runs = append(runs, run)
			}
			begun, _ := root.BegunRuns(ctx, s.Spec.Name, p) // see above
			i := slices.IndexFunc(begun, func(run string) bool { return s.isInterrupted(ctx, run) })
			if i >= 0 && isNew(job.WithoutTableRuns(begun[i])) {
				runs = append(runs, job.WithoutTableRuns(begun[i]))
			}
		}
	}
	return runs
}

// isInterrupted reports whether a kill or an outage has stopped a run of the same job. A changed job may hide other columns,
// so the run of an older one must not add more rows.
func (s *starter) isInterrupted(ctx context.Context, run string) bool {
	result, err := s.root.Run(run).Result(ctx)
	hasCrashed := errors.Is(err, fs.ErrNotExist)
	if !hasCrashed && (err != nil || result.State != job.StateKilled && result.ExitCode != job.ExitTemporary) {
		return false
	}
	whole := job.WithoutTableRuns(run)
	folder := s.root.Run(whole)
	stored, err := s.op.StoredSpec(ctx, folder, whole)
	if err != nil || !restart.SameJob(stored, s.Spec) {
		return false
	}
	active, err := s.backend.Attach(ctx, &backend.Launch{Run: whole, Folder: folder, Spec: stored})
	return active == nil && err == nil
}

// hasStoppedCommit reports whether the run that has moved a position has not completed its commit. It is false once the
// user has set the position, or has made a back-fill.
func hasStoppedCommit(ctx context.Context, root checkpoint.Root, p checkpoint.Position) bool {
	if len(p.History) == 0 {
		return false
	}
	newest := p.History[len(p.History)-1]
	if newest.Run != p.Run || newest.Kind == job.SetByHand || newest.Rows == 0 {
		return false
	}
	folder := root.Run(p.Run)
	if isUnfinished, _ := folder.UnfinishedCommit(ctx); !isUnfinished { // the master reports a damaged folder
		return false
	}
	// The rows of a commit without output are visible already. Its rest, such as postSql, keeps no run from going on.
	commit, err := folder.Commit(ctx)
	return err == nil && slices.ContainsFunc(commit.Ops, func(op plugins.Op) bool { return op.Output != "" })
}
