package restart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// A run with many tables starts again in three steps, and each of them may be repeated after a crash:
//
//	check every table           nothing is changed if one refuses
//	restart the tables          in their own folders, so that their generations go on counting
//	restart the run itself      that moves its list aside; the new list is stored last

// tableStep is what a new start does to one table.
type tableStep int

const (
	keepTable    tableStep = iota // it has not begun, continues, or stays as it has succeeded
	repeatTable                   // it has succeeded, and runs again
	discardTable                  // it is unfinished, and loses its output
)

// tableStarts is the new start of the tables of a run.
type tableStarts struct {
	*NewStart
	// old has the stored list by name, and list is the new one. touched adds the tables that it drops.
	old           map[string]job.Table
	list, touched []job.Table
	// steps and runs belong to touched. The runs have the old jobs.
	steps []tableStep
	runs  []*openrun.Run
}

// checkTables lists the tables of the new job, and decides what happens to each. again says that --again was given.
func (n *NewStart) checkTables(ctx context.Context, changed, again bool) error {
	if n.Spec.HasTables() != n.open.HasTables() {
		problem := errcode.New(errcode.Running, "run "+n.ID, errors.New(`a run cannot change between one table and "tables"`))
		problem.Hint, problem.Advice = remedy.Hint("%s; take a new %s", remedy.NothingChanged, remedy.RunID).Fields()
		return problem
	}
	if !n.succeeded { // some tables keep their rows
		KeepRules(n.Op, n.open, n.Spec)
	}
	old, err := backend.StoredTables(ctx, n.Folder)
	if err != nil {
		return err
	}
	s := &tableStarts{NewStart: n, old: make(map[string]job.Table, len(old))}
	if s.list, err = n.Op.ListTables(ctx, n.open); err != nil {
		return err
	}
	guarded, err := tables.Guarded(ctx, tables.Options(n.Op.CatalogueOptions(n.open)), n.root, s.list)
	if err != nil {
		return err
	}
	s.list, s.touched = guarded.Tables, slices.Clone(guarded.Tables)
	for _, t := range old {
		s.old[t.Name] = t
		if _, stays := slices.BinarySearchFunc(s.list, t, func(a, b job.Table) int { return strings.Compare(a.Name, b.Name) }); !stays {
			s.touched = append(s.touched, t)
		}
	}
	s.steps, s.runs = make([]tableStep, len(s.touched)), make([]*openrun.Run, len(s.touched))
	n.tables = s
	next := &openrun.Run{Op: n.Op, ID: n.ID, Folder: n.Folder, Spec: n.open}
	return openrun.Tables{Whole: next, List: s.touched}.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		progress, err := t.Progress(ctx)
		if err != nil || !progress.Begun {
			return err
		}
		if i >= len(s.list) {
			s.runs[i] = n.ForTable(t.Table)
			s.steps[i], err = checkDropped(ctx, s.runs[i], progress)
			return err
		}
		s.runs[i] = t // if the old list has no job for the table
		if old, ok := s.old[t.Table.Name]; ok && old.Refusal == "" {
			s.runs[i] = n.ForTable(old)
		}
		if err := cmp.Or(t.SpecErr, s.runs[i].SpecErr); err != nil {
			return err
		}
		one := &NewStart{Run: s.runs[i], open: t.Spec, root: n.root, noCheck: n.noCheck}
		s.steps[i], err = s.checkTable(ctx, one, &s.list[i], progress, changed, again)
		return err
	})
}

// checkTable decides about a table of the new list that has begun.
func (s *tableStarts) checkTable(ctx context.Context, n *NewStart, t *job.Table, progress openrun.Progress, jobChanged, again bool) (tableStep, error) {
	old, wasListed := s.old[t.Name]
	changed := !wasListed || jobChanged && !SameJob(n.Spec, n.open)
	switch {
	case progress.Committing && changed:
		return 0, checkpoint.ErrCommitBegun
	case !progress.Succeeded && (changed || s.succeeded):
		if err := checkFromScratch(ctx, n.Run); err != nil {
			return 0, err
		}
		return discardTable, n.refuseFilledTarget(ctx)
	case !changed && !s.succeeded:
		if s.isRetry {
			if step, err := s.retryStep(ctx, n.Run, t.Name); step != keepTable || err != nil {
				return step, err
			}
		}
		t.Listed = old.Listed // its rows keep the time of their run
		return keepTable, nil
	case !again:
		problem := errcode.New(errcode.Running, "", errors.New("it has succeeded, and its settings have changed since"))
		problem.Hint, problem.Advice = remedy.Hint("%s; add %s to move such tables again", remedy.NothingChanged, nextAgain(ctx, s.NewStart.Run)).Fields()
		return 0, problem
	}
	err := n.checkAgain(ctx, changed)
	if problem, ok := errors.AsType[*errcode.Error](err); ok && problem.Code == errcode.Checkpoint {
		problem.Hint, problem.Advice = remedy.Hint("%s; empty the targets of such tables, or let their writeMode replace the rows. "+
			"%s says that you have removed the rows of this run from ALL tables, also from the incremental ones",
			remedy.NothingChanged, remedy.AcceptDeleted).Fields()
	}
	return repeatTable, err
}

// checkDropped decides about a table that has begun, and that the new list lacks.
func checkDropped(ctx context.Context, r *openrun.Run, progress openrun.Progress) (tableStep, error) {
	switch {
	case progress.Succeeded || r.Table.Refusal != "":
		return keepTable, nil
	case r.SpecErr != nil:
		return 0, r.SpecErr
	case progress.Committing:
		return 0, checkpoint.ErrCommitBegun
	}
	kept, err := keptRows(ctx, r)
	if err != nil { // the user may leave the table out because its target is broken
		kept = "what it has written"
	}
	if kept == "" {
		return discardTable, nil
	}
	r.Op.Log.Warn("the job no longer has this unfinished table, and its target keeps "+kept, "subject", "tables")
	return keepTable, ctx.Err()
}

// restart carries out the steps, and moves the state of the run itself aside.
func (s *tableStarts) restart(ctx context.Context) (aside string, err error) {
	flag := s.owner()
	var restarted atomic.Int64
	err = backend.EachTable(ctx, s.touched, func(ctx context.Context, i int, _ job.Table) error {
		if s.steps[i] == keepTable {
			return nil
		}
		restarted.Add(1)
		if s.steps[i] == discardTable {
			_, err := startOver(ctx, s.runs[i], flag)
			return err
		}
		return setTableAside(ctx, s.runs[i])
	})
	if err != nil {
		return "", err
	}
	if s.succeeded {
		aside, err = checkpoint.StartAgain(ctx, s.Folder, "weft "+flag)
	} else {
		aside, err = startParentOver(ctx, s.NewStart.Run, s.list, flag)
	}
	if err != nil {
		return "", fmt.Errorf("begin run %s again: %w", s.ID, err)
	}
	if s.isRetry {
		succeeded := "tables that have succeeded stay"
		if slices.Contains(s.steps, repeatTable) {
			succeeded = "of the tables that have succeeded, it replaces only those again that foreign keys link"
		}
		s.Op.Step("run %s plans %s again, because the old plans would fail in the same way; %s", s.ID,
			phrase.Plural(int(restarted.Load()), "table"), succeeded)
		return aside, nil
	}
	if s.refill != "" {
		why := "because its target has lost the rows"
		if s.refill == ledger.Unrecorded {
			why = fromPositionInTarget
		}
		s.Op.Step("run %s had succeeded and runs again, %s; the earlier state of %s was moved aside", s.ID, why,
			phrase.Plural(int(restarted.Load()), "table"))
		return aside, nil
	}
	s.Op.Step("run %s has %s now; as %s says, the earlier state of %s was moved aside", s.ID, phrase.Plural(len(s.list), "table"), flag,
		phrase.Plural(int(restarted.Load()), "table"))
	return aside, nil
}

// storeList stores the list for which the tables were checked. The job must be stored first.
func (s *tableStarts) storeList(ctx context.Context) error {
	list, err := tables.WithChanges(ctx, s.root, s.open.SeriesName(), s.list)
	if err != nil {
		return err
	}
	return s.Folder.PutTables(ctx, list)
}

// startParentOver moves the state of an unfinished run aside, after its tables were restarted. If a table of the list
// keeps rows, the new journal gets the old snapshot. Otherwise the run would take a new one, and claim it for all rows.
func startParentOver(ctx context.Context, r *openrun.Run, list []job.Table, flag string) (aside string, err error) {
	var keepsRows atomic.Bool
	err = backend.EachTable(ctx, list, func(ctx context.Context, _ int, t job.Table) error {
		if keepsRows.Load() {
			return nil
		}
		result := backend.ResultOfTable(ctx, r.Folder, r.ID, t, job.StateRunning)
		if result.State == job.StateSucceeded || result.RowsRead > 0 {
			keepsRows.Store(true)
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	records := []checkpoint.Record{{Prepared: true}}
	if old, err := checkpoint.ReadState(ctx, r.Folder); err == nil && old.Snapshot != nil { // the journal may be the damaged part
		records = append(records, checkpoint.Record{Snapshot: old.Snapshot})
	}
	aside, err = checkpoint.StartOver(ctx, r.Folder, "weft "+flag, func(context.Context, int64) error { return nil })
	if err != nil || !keepsRows.Load() {
		return aside, err
	}
	journal, _, err := checkpoint.Open(ctx, r.Folder, "weft "+flag)
	if err != nil {
		return "", err
	}
	return aside, errors.Join(journal.Append(ctx, records...), journal.Close())
}

// setTableAside notes when a table that has succeeded was planned, and moves its state aside.
func setTableAside(ctx context.Context, r *openrun.Run) error {
	plan, err := r.Folder.Plan(ctx)
	if err == nil {
		err = backend.NoteSubmission(ctx, r.Folder, func(s *checkpoint.Submission) {
			if !slices.ContainsFunc(s.Earlier, plan.Created.Equal) {
				s.Earlier = append(s.Earlier, plan.Created)
			}
		})
	}
	if backend.IgnoreMissing(err) != nil {
		return err
	}
	_, err = checkpoint.StartAgain(ctx, r.Folder, "weft --again")
	return err
}

// FromScratch restarts the selected tables of a run that are unfinished. Those that have succeeded stay as they
// are, and so do those whose commit has begun.
func FromScratch(ctx context.Context, r *openrun.Run, pattern string) error {
	const flag = "--from-scratch"
	r.ExpectsDeletion = hasMissedRows(ctx, r)
	if !r.Spec.HasTables() {
		_, err := startFromScratch(ctx, r, flag)
		return err
	}
	if err := refuseSucceeded(ctx, r); err != nil {
		return err
	}
	stored, err := r.Folder.Tables(ctx)
	if errors.Is(err, checkpoint.ErrCorrupt) {
		problem := errcode.New(errcode.Checkpoint, "begin run "+r.ID+" from scratch", err)
		problem.Hint, problem.Advice = remedy.Hint("%s; without its list the run cannot tell which tables have succeeded. Take a new %s",
			remedy.NothingChanged, remedy.RunID).Fields()
		return problem
	}
	if backend.IgnoreMissing(err) != nil {
		return err
	}
	err = eachUnfinishedTable(ctx, r, pattern, func(ctx context.Context, t *openrun.Run) error { return checkFromScratch(ctx, t) })
	if err != nil {
		return err
	}
	var restarted atomic.Int64
	err = eachUnfinishedTable(ctx, r, pattern, func(ctx context.Context, t *openrun.Run) error {
		restarted.Add(1)
		_, err := startOver(ctx, t, flag)
		return err
	})
	if err != nil {
		return err
	}
	if pattern == "" {
		stored = cmp.Or(stored, new(checkpoint.TableList))
		if _, err = startParentOver(ctx, r, stored.Tables, flag); err == nil && len(stored.Tables) > 0 {
			err = r.Folder.PutTables(ctx, stored)
		}
		if err != nil {
			return fmt.Errorf("begin run %s from scratch: %w", r.ID, err)
		}
	}
	r.Op.Step("run %s: as %s says, weft has removed the output of %s; tables that have succeeded stay", r.ID, flag,
		phrase.Plural(int(restarted.Load()), "unfinished table"))
	return nil
}

// eachUnfinishedTable visits the selected tables of a run that have begun, and whose commit has not.
func eachUnfinishedTable(ctx context.Context, r *openrun.Run, pattern string, visit func(context.Context, *openrun.Run) error) error {
	l, err := r.StoredTables(ctx, pattern)
	if err != nil {
		return err
	}
	return l.Each(ctx, func(ctx context.Context, _ int, t *openrun.Run) error {
		progress, err := t.Progress(ctx)
		if err != nil || !progress.Begun || progress.Committing || progress.Succeeded || t.Table.Refusal != "" {
			return err
		}
		if t.SpecErr != nil {
			return t.SpecErr
		}
		return visit(ctx, t)
	})
}
