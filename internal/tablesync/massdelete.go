package tablesync

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has the guard against mass deletes, for each run that removes rows. A late, half-loaded or wrongly filtered source
// must not cost the target its rows. So a run asks before it empties a table of any size, and before it deletes more than half
// of one with rowsync.GuardedRows. A smaller table may well lose most of its rows in one day.

var massDeleteAdvice = remedy.Hint("Check the source and the filter. If they are right, run it once with %s", remedy.AllowMassDelete)

// adviseOnMassDelete returns what a user can do about a mass delete; nothing if the record of the table allows it.
func (r *Run) adviseOnMassDelete(ctx context.Context) (plugins.Advice, error) {
	switch stored, err := r.MassDeletes(ctx); {
	case err != nil || stored.AreAllowed:
		return remedy.None, err
	case !stored.HasRecord, r.o.Spec.ReadsPipe(): // no other command can name a job with a pipe
		return massDeleteAdvice, nil
	}
	return remedy.Hint("%s, which needs a follower to be stopped. To allow it in this table for good, also beside a follower, run: %s",
		massDeleteAdvice, allowCommand(r.o.Spec)), nil
}

// massDeleteError is the cause of each refusal of this guard.
type massDeleteError string

func (e massDeleteError) Error() string { return string(e) }

func massDeleteRefusal(advice plugins.Advice, format string, values ...any) *plugins.Error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMassDelete, Err: massDeleteError(fmt.Sprintf(format, values...))}).WithAdvice(advice)
}

func lostRows(c plugins.Changes, hasKey bool) int64 {
	if !hasKey { // a changed row is a delete and an insert here
		return c.Deleted - c.Inserted
	}
	return c.Deleted
}

// MayBeMassDelete reports whether changes may delete most rows of a large table, so that its rows are worth counting.
func MayBeMassDelete(s rowsync.Settings, c plugins.Changes, hasKey bool) bool {
	return !s.AllowMassDelete && lostRows(c, hasKey) > rowsync.GuardedRows/2
}

// MayEmpty reports whether changes can have left a table without rows, in a job that must ask before it does that.
func MayEmpty(spec *job.Spec, s rowsync.Settings, c plugins.Changes) bool {
	return !s.AllowMassDelete && c.Deleted > c.Inserted && !spec.IsOfOtherTool()
}

// IsMassDelete reports whether changes empty a table, or delete most rows of a large one. oldRows is its size before them.
func IsMassDelete(c plugins.Changes, hasKey bool, oldRows int64) bool {
	isEmptied := oldRows > 0 && c.Deleted >= oldRows+c.Inserted
	return isEmptied || oldRows >= rowsync.GuardedRows && lostRows(c, hasKey) > oldRows/2
}

// LeastForMassDelete returns the smallest size of a table for which IsMassDelete holds if newRows replace all its rows.
func LeastForMassDelete(newRows int64) int64 {
	if newRows == 0 {
		return 1
	}
	return max(rowsync.GuardedRows, 2*newRows+1)
}

// EnoughRowsFor returns the fewest rows that may replace all rows of a table without a question.
func EnoughRowsFor(oldRows int64) int64 {
	if oldRows < rowsync.GuardedRows {
		return 1
	}
	return (oldRows + 1) / 2
}

// RefuseReplacement returns the error of a run that would replace too many rows. The source may have its rows at the next try.
func RefuseReplacement(cause string) error {
	return job.LateSource.Mark(massDeleteRefusal(remedy.Hint("its rows are unchanged. %s", massDeleteAdvice), "%s", cause))
}

// checkDeletes refuses a sync that is a mass delete.
func (r *Run) checkDeletes(ctx context.Context, c plugins.Changes) error {
	if err := r.checkArchive(ctx, c); err != nil {
		return err
	}
	hasKey := r.plan.Table.HasKey && (r.info().ChangesRows() || r.ReadsOnlyChanges()) // otherwise all rows are replaced
	mayEmpty := c.Inserted+c.Updated+c.Unchanged == 0 && MayEmpty(r.o.Spec, r.settings, c)
	if !mayEmpty && !MayBeMassDelete(r.settings, c, hasKey) {
		return nil
	}
	rows, err := r.oldRows(ctx, c)
	if err != nil || !IsMassDelete(c, hasKey, rows) {
		return err
	}
	advice, err := r.adviseOnMassDelete(ctx)
	if advice == remedy.None {
		return err
	}
	refusal := massDeleteRefusal(remedy.Hint("its rows are unchanged. %s", advice),
		"the sync would delete %d of the %d rows of %s", lostRows(c, hasKey), rows, r.info().Name)
	last, err := r.lastLoad(ctx)
	if err != nil {
		return err
	}
	verdict := r.ask(ctx, question.MassDelete.About("", last).Counting(lostRows(c, hasKey), rows), job.LateSource.Mark(refusal))
	if r.deleter == nil || !errors.Is(verdict, refusal) {
		return verdict
	}
	refusal.Hint, refusal.Advice = remedy.Hint("new and changed rows are written, but none is deleted. %s", advice).Fields()
	return errors.Join(verdict, r.update(ctx, func(now *loadedRecord) error {
		if now.hasOtherKey(r.plan.KeyDigest) {
			refusal.Hint, refusal.Advice = remedy.Hint("the key has changed, so the target has the rows under their old and their new keys. "+
				"Fields that only the target has are deleted with the old ones. %s", advice).Fields()
		}
		if r.isOwn(now) {
			now.OldRows = rows
		}
		return nil
	}))
}

// lastLoad describes the last sync that has changed the target. An answer that was given before another one no longer holds.
func (r *Run) lastLoad(ctx context.Context) (string, error) {
	now, err := r.load(ctx)
	if r.info().CommitsRecord && !now.IsUnfinished {
		return jsonText([]any{now.Run, now.Planned}), err
	}
	return jsonText([]any{now.Rows, now.Sample}), err // each refused run has put its own id into this record
}

// checkNewDay refuses a day that lacks most rows of a large newest snapshot. The day itself has no rows to lose.
func (r *Run) checkNewDay(ctx context.Context, newest snapshot, c plugins.Changes) error {
	c.Deleted = newest.Rows
	isRenewal := r.o.Plan.Kept != nil // checkDeletes then compares with the day that the log continues
	if isRenewal || r.settings.AllowMassDelete || newest.Rows < rowsync.GuardedRows || !IsMassDelete(c, false, newest.Rows) {
		return nil
	}
	advice, err := r.adviseOnMassDelete(ctx)
	if advice == remedy.None {
		return err
	}
	q := question.MassDelete.About(r.info().Name, newest.Name).Counting(lostRows(c, false), newest.Rows)
	return r.ask(ctx, q, job.LateSource.Mark(massDeleteRefusal(remedy.Hint("the day is not published. %s", advice),
		"%s would get only %d rows, and the snapshot %s has %d", r.info().Name, c.Inserted, newest.Name, newest.Rows)))
}

// oldRows returns how many rows the target had before the changes. It stops counting where the deletes are no majority.
func (r *Run) oldRows(ctx context.Context, c plugins.Changes) (int64, error) {
	rows := c.Updated + c.Unchanged + c.Deleted
	if r.ReadsOnlyChanges() {
		var written int64 // the new rows that the target has already
		if r.deleter != nil {
			written = c.Inserted
		}
		counted, err := r.countRows(ctx, 2*c.Deleted+written)
		if err != nil {
			return 0, err
		}
		rows = counted - written
	}
	if r.deleter == nil {
		return rows, nil
	}
	now, err := r.load(ctx)
	if now.OldRows > 0 {
		rows = min(rows, max(now.OldRows, c.Deleted))
	}
	return rows, err
}
