package client

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// An incremental run can stop with its position and its visible rows apart. A run into files moves the position first, and one
// into a table adds the rows first. No later run can go on then. Nobody repeats the run id of a job in cron, so the next start
// resumes that run. With another state folder it repeats that run id, and the ledger has the commit.

// completeStoppedIncrements leaves each failure to the master of the new run, which refuses to double or skip rows.
func (s *starter) completeStoppedIncrements(ctx context.Context) {
	isDecidedByUser := s.resume != nil || s.toGiveUp != "" || s.Spec.Range != nil || s.Spec.AcceptDeleted
	if isDecidedByUser || s.Spec.OnlySyncs() {
		return
	}
	report := func(run string, err error) {
		if err != nil {
			s.op.Log.Info("an unfinished run was not completed", "of", run, "err", err)
		} else {
			s.op.Step("the unfinished run %s is complete now", run)
		}
	}
	own := s.findStoppedIncrements(ctx)
	for _, run := range own {
		report(run, s.resumeQuietly(ctx, run))
	}
	for _, run := range s.findStoppedElsewhere(ctx) {
		if !slices.Contains(own, run) && run != s.Run {
			report(run, s.repeatQuietly(ctx, run))
		}
	}
}

// findStoppedElsewhere asks the ledgers for the stopped commits of other state folders. The runs on a cluster share one.
func (s *starter) findStoppedElsewhere(ctx context.Context) []string {
	if s.at.backend != Local || !hasIncrements(s.Spec) || !jobledger.SharesPositions(s.Spec) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(s.Spec.Setting.Timeout.Call))
	defer cancel()
	list, err := s.op.tablesOfJob(ctx, s.Spec)
	if err != nil { // the master reports it
		return nil
	}
	runs := make([]string, len(list.tables))
	_ = list.each(ctx, func(ctx context.Context, i int, t *openRun) error { // no visit fails
		if t.specErr == nil && t.table.Refusal == "" {
			runs[i] = s.findStoppedInLedger(ctx, t.spec)
		}
		return nil
	})
	slices.Sort(runs)
	return slices.DeleteFunc(slices.Compact(runs), func(run string) bool { return run == "" })
}

// findStoppedInLedger returns the run for which the master of one table would be refused; "" if the ledger cannot complete
// any. The search for the position decides, because the user may have set that since, or may have made a back-fill.
func (s *starter) findStoppedInLedger(ctx context.Context, table *job.Spec) string {
	var committing []string
	o := jobledger.Options{Spec: table, Registry: s.op.Registry, Run: s.Run, Root: s.root}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) (err error) {
		committing, err = t.CommittingIncrements(ctx)
		return err
	})
	if committing == nil || err != nil {
		return ""
	}
	start, _ := increment.FindStart(ctx, increment.Options{Spec: table, Run: s.Run, Registry: s.op.Registry, Root: s.root}) // its refusal is expected
	if start == nil || !slices.Contains(committing, start.StoppedRun) {
		return ""
	}
	return start.StoppedRun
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
	if err != nil || !sameJob(stored, s.Spec) {
		return false
	}
	active, err := s.backend.Attach(ctx, &backend.Launch{Run: whole, Folder: folder, Spec: stored})
	return active == nil && err == nil
}

// hasStoppedCommit is false once the user has set the position, or has made a back-fill.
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

// resumeQuietly sends no events, because a scheduler would take them for events of the new run.
func (s *starter) resumeQuietly(ctx context.Context, id string) error {
	quiet := *s.op.client
	quiet.config.Notify = nil
	stopped, err := quiet.Find(ctx, id, s.at.findOptions())
	if err != nil {
		return err
	}
	resumed, err := stopped.Resume(ctx, ResumeOptions{NoCheck: true})
	if err != nil {
		return err
	}
	return awaitSuccess(ctx, resumed)
}

func awaitSuccess(ctx context.Context, resumed *Run) error {
	result, err := resumed.Wait(ctx, WaitOptions{})
	if err == nil && result.State != Succeeded {
		return errors.New("the run has failed again")
	}
	return err
}
