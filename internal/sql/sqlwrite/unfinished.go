package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// rerunDuplicates reports whether moving rows again would duplicate them.
func (w *Writer) rerunDuplicates() bool {
	return w.Config.ExactlyOnce && !w.Config.Staging() && w.Config.Writes() == sqlconfig.Insert
}

// readsTheSame reports whether the reader of another run has the settings of this one.
func (w *Writer) readsTheSame(o sqldb.OtherRun) bool {
	return o.Origin.Reads != "" && o.Origin.Reads == w.Setup.Reads
}

// overlap says whether this run would write rows of another run again. A run with other settings may
// work beside this one on purpose, so it counts less while it is active.
func (w *Writer) overlap(ctx context.Context, s sqldb.Session, o sqldb.OtherRun) plugins.Overlap {
	switch {
	case o.IsOriginUnknown:
		return plugins.PossibleOverlap
	case w.readsTheSame(o):
		return plugins.LikelyOverlap
	case w.Setup.Source == nil:
		return plugins.NoOverlap
	}
	overlap := w.Setup.Source.Overlap(ctx, o.Origin.Selection)
	switch {
	case overlap == plugins.LikelyOverlap && w.DB.StaysActive(ctx, s, o.Run):
		return plugins.PossibleOverlap
	case overlap == plugins.PossibleOverlap && w.DB.IsActive(ctx, s, o.Run):
		return plugins.NoOverlap
	}
	return overlap
}

// Unfinished reports unfinished runs whose rows this run would write again. A finding is a Fail if
// rows would be duplicated, or if their keys would make this run fail.
func (w *Writer) Unfinished(ctx context.Context) (found []plugins.Finding) {
	if !w.rerunDuplicates() {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return nil // the caller has already seen this error
	}
	others, err := w.DB.OtherRuns(ctx, s)
	if err != nil {
		return []plugins.Finding{plugins.FindingOf("checkpointTable", w.System.WrapError("read "+w.DB.Checkpoints().Table, err))}
	}
	for _, other := range others {
		overlap := w.overlap(ctx, s, other)
		if overlap == plugins.NoOverlap {
			continue
		}
		if staging, isStaged := w.stagingOf(ctx, s, other.Run); isStaged {
			if isPlanned := w.Setup.Target != nil; isPlanned || !other.Origin.StagesFiles { // the ledger may still abort such a run
				found = append(found, stagingFinding(other.Run, staging))
			}
			continue
		}
		committed, err := readCommittedRows(ctx, w.DB.Checkpoints(), s, other.Run)
		if err != nil && !w.System.IsTableMissing(err) {
			return append(found, plugins.FindingOf("checkpointTable", w.System.WrapError("look for the rows of run "+other.Run, err)))
		}
		if !committed.hasRows {
			continue
		}
		if overlap == plugins.PossibleOverlap {
			committed.sample = nil // a warning is not worth a scan of the table
		}
		if exists, certain := w.rowsRemain(ctx, s, committed); exists || !certain {
			found = append(found, w.unfinishedFinding(other, overlap, committed, exists, w.failsOnKeysOf(ctx, s, other.Run, committed)))
		}
	}
	return found
}

// FindUnfinished returns the id of another run that has written rows to the table and has not ended, whatever it reads.
func (w *Writer) FindUnfinished(ctx context.Context) (string, error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return "", err
	}
	others, err := w.DB.OtherRuns(ctx, s)
	if err != nil {
		return "", w.System.WrapError("read "+w.DB.Checkpoints().Table, err)
	}
	for _, other := range others {
		if _, isStaged := w.stagingOf(ctx, s, other.Run); isStaged {
			continue
		}
		committed, err := readCommittedRows(ctx, w.DB.Checkpoints(), s, other.Run)
		if err != nil {
			return "", w.System.WrapError("look for the rows of run "+other.Run, err)
		}
		if exists, certain := w.rowsRemain(ctx, s, committed); exists || !certain {
			return other.Run, nil
		}
	}
	return "", nil
}

// FindDeletedRuns returns the other unfinished runs that have stopped, and of whose inserted rows none can be found any more.
// In a table without a key, somebody may also have changed all of these rows. So the caller needs a reason to expect a deletion.
func (w *Writer) FindDeletedRuns(ctx context.Context) (runs []string, _ error) {
	if !w.rerunDuplicates() {
		return nil, nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return nil, err
	}
	others, err := w.DB.OtherRuns(ctx, s)
	if err != nil {
		return nil, w.System.WrapError("read "+w.DB.Checkpoints().Table, err)
	}
	for _, other := range others {
		if _, isStaged := w.stagingOf(ctx, s, other.Run); isStaged || w.overlap(ctx, s, other) == plugins.NoOverlap {
			continue
		}
		committed, err := readCommittedRows(ctx, w.DB.Checkpoints(), s, other.Run)
		if err != nil {
			return nil, w.System.WrapError("look for the rows of run "+other.Run, err)
		}
		if committed.hasRows && w.rowsSeemGone(ctx, s, committed) && !w.DB.StaysActive(ctx, s, other.Run) {
			runs = append(runs, other.Run)
		}
	}
	return runs, nil
}

// stagingOf returns the staging table of another run, and whether it exists.
func (w *Writer) stagingOf(ctx context.Context, s sqldb.Session, run string) (_ sqlconn.Table, exists bool) {
	name, _ := sqldb.StagingNames(run, w.Target.Name, w.System.NameLimit)
	staging := sqlconn.Table{Schema: w.Target.Schema, Name: name}
	_, err := w.DB.IfExists(s, staging).Query(ctx, "SELECT 1 FROM "+w.Quoted(staging)+w.System.NoLockHint+" WHERE 1 = 0")
	return staging, err == nil
}

// warnOfStaging names the staging tables that unfinished runs have left for the table.
func (w *Writer) warnOfStaging(ctx context.Context, s sqldb.Session) error {
	others, err := w.DB.OtherRuns(ctx, s)
	for _, other := range others {
		if staging, exists := w.stagingOf(ctx, s, other.Run); exists {
			f := stagingFinding(other.Run, staging)
			w.Setup.Log.Warn(f.Text, "hint", remedy.OfFinding(f))
		}
	}
	return err
}

func stagingFinding(run string, staging sqlconn.Table) plugins.Finding {
	return plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonUnfinished, Key: "table",
		Text: fmt.Sprintf("run %s has not ended, and keeps its staging table %s", run, staging)}.
		WithAdvice(remedy.Hint("if it is not active, add %s to the next run, which drops that table", remedy.GiveUp.To(run)))
}

// unfinishedFinding describes an unfinished run whose rows are in the table.
func (w *Writer) unfinishedFinding(o sqldb.OtherRun, overlap plugins.Overlap, committed committedRows, isSure, failsOnKeys bool) plugins.Finding {
	reads := "reads the same rows"
	if !w.readsTheSame(o) {
		reads = "of this job may read some of the same rows"
	}
	severity, effect := plugins.Warn, "what it has written may be there twice"
	switch {
	case o.IsOriginUnknown:
		reads = "of this job, made by an earlier weft, may read the same rows"
	case overlap == plugins.PossibleOverlap: // it looks like another day or shard, which must not wait for that run
	case failsOnKeys:
		severity, effect = plugins.Fail, "what it has written is there, and this run would fail on those keys"
	case committed.sample != nil && committed.sample.Unique:
		effect = "rows that it has written are refused as duplicates"
	case !isSure && committed.sample != nil:
		severity, effect = plugins.Fail, "what it has written may still be there, and would be there twice"
	default:
		severity, effect = plugins.Fail, "what it has written is there, and would be there twice"
	}
	return plugins.Finding{Severity: severity, Reason: plugins.ReasonUnfinished, Key: "table",
		Text: fmt.Sprintf("run %s %s into %s and has not ended: %s", o.Run, reads, w.Target, effect)}.
		WithAdvice(remedy.Hint("%s continues it, and so does its command with %s. "+
			"%s ends it for good, and keeps its rows beside the new ones, unless you have deleted them",
			remedy.Resume.Of(o.Run), remedy.RunID.To(o.Run), remedy.GiveUp.To(o.Run)))
}

// refuseUnfinished returns an error if an unfinished run has already written rows of this run. It then
// deletes this run's unused checkpoint row.
func (w *Writer) refuseUnfinished(ctx context.Context, s sqldb.Session) error {
	for _, f := range w.Unfinished(ctx) {
		if f.Severity != plugins.Fail {
			w.Setup.Log.Warn(f.Text, "hint", remedy.OfFinding(f))
			continue
		}
		return errors.Join(w.askAboutUnfinished(ctx, s, f), w.DB.Checkpoints().UndoBegin(ctx, s))
	}
	return nil
}

// askAboutUnfinished returns the error of a finding. It has a question if the hint names a run that may be given up.
func (w *Writer) askAboutUnfinished(ctx context.Context, s sqldb.Session, f plugins.Finding) error {
	remedies := remedy.OfFinding(f).Remedies()
	at := slices.IndexFunc(remedies, func(r plugins.Remedy) bool { return remedy.Remedy(r).Is(remedy.GiveUp) })
	if at < 0 {
		return sqlconfig.ErrorOf(f)
	}
	run := remedies[at].Value
	q := question.UnfinishedRun.About(run)
	if units, isComplete, err := w.DB.Checkpoints().Of(run).CommittedUnits(ctx, s); isComplete && err == nil { // else the count is unknown
		q.Count = sqldb.RowsWritten(units)
	}
	return q.Mark(sqlconfig.ErrorOf(f))
}

// giveUpReplaced forgets the unfinished runs whose rows the preSql of this run has deleted. If one of them
// were resumed, it would take the rows of this run for its own, and add the rest twice.
func (w *Writer) giveUpReplaced(ctx context.Context, s sqldb.Session) error {
	if !w.rerunDuplicates() || !w.deletesFirst() {
		return nil
	}
	others, err := w.DB.OtherRuns(ctx, s)
	for _, other := range others {
		if err != nil || other.Row.Generation == 0 || w.overlap(ctx, s, other) != plugins.LikelyOverlap {
			continue
		}
		var committed committedRows
		if committed, err = readCommittedRows(ctx, w.DB.Checkpoints(), s, other.Run); err != nil {
			continue
		}
		if exists, certain := w.rowsRemain(ctx, s, committed); certain && !exists {
			err = w.GiveUp(ctx, other.Run)
		}
	}
	return err
}

// refuseActive returns an error if an active run reads the same rows into the table, because this
// run would undo or repeat its work. If two start at once, the one planned first continues.
func (w *Writer) refuseActive(ctx context.Context, s sqldb.Session) error {
	if !w.rerunDuplicates() && len(w.Config.PreSQL) == 0 || w.Config.Staging() {
		return nil
	}
	others, err := w.DB.OtherRuns(ctx, s)
	if err != nil {
		return err
	}
	own := w.Setup.Planned.UTC().Format(time.RFC3339Nano) + w.Setup.Run
	for _, other := range others {
		if !w.readsTheSame(other) || other.Row.Generation == 0 && other.Row.RunRecord().Planned+other.Run > own {
			continue
		}
		if !w.DB.StaysActive(ctx, s, other.Run) {
			if err := w.DB.Revoke(ctx, other.Run); err != nil {
				return err
			}
			continue
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		refused := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonUnfinished,
			Err: fmt.Errorf("run %s reads the same rows into %s, and is under way", other.Run, w.Target)}).
			WithAdvice(remedy.Hint("%s; wait for its end, or %s. If its machine is gone, add %s",
				remedy.NothingChanged, remedy.Command("kill", other.Run), remedy.GiveUp.To(other.Run)))
		return errors.Join(refused, w.DB.Checkpoints().UndoBegin(ctx, s))
	}
	return nil
}

// Remains implements plugins.RunTracker. Without checkpoints the run's rows cannot be identified.
func (w *Writer) Remains(ctx context.Context) (string, error) {
	if w.IrreversibleRows() == "" || !w.Config.ExactlyOnce {
		return w.IrreversibleRows(), nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return "", err
	}
	if _, isStaged := w.stagingOf(ctx, s, w.Setup.Run); isStaged { // this writer has no plan that would tell
		if isApplied, err := w.isApplied(ctx, s); !isApplied || err != nil {
			return "", w.System.WrapError("look for the rows of run "+w.Setup.Run, err)
		}
	}
	c := w.DB.Checkpoints()
	run, err := c.RunRow(ctx, s)
	committed := committedRows{hasRows: true}
	if err == nil && run != nil {
		committed, err = readCommittedRows(ctx, c, s, w.Setup.Run)
	}
	if err != nil && !w.System.IsTableMissing(err) {
		return "", w.System.WrapError("look for the rows of run "+w.Setup.Run, err)
	}
	if exists, certain := w.rowsRemain(ctx, s, committed); !exists && certain {
		return "", nil
	}
	return w.IrreversibleRows(), nil
}

// AcceptDeleted implements plugins.RunTracker.
func (w *Writer) AcceptDeleted(ctx context.Context) error {
	if !w.Config.ExactlyOnce {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	err = w.DB.Checkpoints().UpdateRunRow(ctx, s, func(r *sqldb.RunRecord) { r.Origin.Deleted = true })
	return w.System.WrapError("note that rows were deleted", w.explainMissingCheckpoints(err))
}

// GiveUp implements plugins.RunTracker.
func (w *Writer) GiveUp(ctx context.Context, run string) error {
	if !w.Config.ExactlyOnce {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	given := w.DB.Checkpoints().Of(run)
	known, err := given.RunRow(ctx, s)
	if err == nil && known == nil || w.System.IsTableMissing(err) {
		return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Op: "give up run " + run,
			Err: fmt.Errorf("%s has no unfinished run of that id", w.DB.Checkpoints().Table)}).WithAdvice(remedy.Hint("%s; leave %s out",
			remedy.NothingChanged, remedy.GiveUp))
	}
	if err != nil {
		return w.System.WrapError("give up run "+run, err)
	}
	staging, _ := sqldb.StagingNames(run, w.Target.Name, w.System.NameLimit)
	if err := w.DB.DropIfExists(ctx, s, sqlconn.Table{Schema: w.Target.Schema, Name: staging}); err != nil {
		return w.System.WrapError("drop staging table "+staging, err)
	}
	return w.System.WrapError("give up run "+run, given.Delete(ctx, s))
}

// prepareSync gives up the unfinished runs into the table. If one were resumed later, it would bring back old rows.
func (w *Writer) prepareSync(ctx context.Context, s sqldb.Session) error {
	others, err := w.DB.OtherRuns(ctx, s)
	if err != nil {
		return err
	}
	others = slices.DeleteFunc(others, func(o sqldb.OtherRun) bool { return o.IsOriginUnknown }) // their table is unknown
	for _, other := range others {
		if w.DB.StaysActive(ctx, s, other.Run) {
			refused := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonUnfinished,
				Err: fmt.Errorf("run %s is writing to %s", other.Run, w.Target)}).
				WithAdvice(remedy.Hint("wait for its end, or %s. If its machine is gone, add %s",
					remedy.Command("kill", other.Run), remedy.GiveUp.To(other.Run)))
			return errors.Join(refused, w.DB.Checkpoints().UndoBegin(ctx, s))
		}
	}
	for _, other := range others {
		if err := w.DB.DropRun(ctx, s, other.Run); err != nil {
			return err
		}
		w.Setup.Log.Info("gave up an unfinished run", "run", other.Run)
	}
	return nil
}
