package tablesync

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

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

// massDeleteError refuses to delete most rows of a large target, because its source may be empty or filtered by mistake.
type massDeleteError struct {
	target        string
	deleted, rows int64
	// isFileEmpty says that the source is a file without rows.
	isFileEmpty bool
}

func (e massDeleteError) Error() string {
	if e.isFileEmpty {
		return fmt.Sprintf("the files of the source have no rows, so the sync would delete %d of the %d rows of %s", e.deleted, e.rows, e.target)
	}
	return fmt.Sprintf("the sync would delete %d of the %d rows of %s", e.deleted, e.rows, e.target)
}

func lostRows(c plugins.Changes, hasKey bool) int64 {
	if !hasKey { // a changed row is a delete and an insert here
		return c.Deleted - c.Inserted
	}
	return c.Deleted
}

// MayBeMassDelete reports whether changes are worth counting the rows of their table.
func MayBeMassDelete(s rowsync.Settings, c plugins.Changes, hasKey bool) bool {
	return !s.AllowMassDelete && lostRows(c, hasKey) > rowsync.GuardedRows/2
}

// IsMassDelete reports whether changes delete most rows of a large table. oldRows is the size of the table before the changes.
func IsMassDelete(c plugins.Changes, hasKey bool, oldRows int64) bool {
	return oldRows >= rowsync.GuardedRows && lostRows(c, hasKey) > oldRows/2
}

// LeastForMassDelete returns the smallest size of a table for which IsMassDelete holds if newRows replace all its rows.
func LeastForMassDelete(newRows int64) int64 { return max(rowsync.GuardedRows, 2*newRows+1) }

// checkDeletes refuses a mass delete. A file without rows may come from a failed export, so it empties no table of any size.
// A database that reports no rows has none, and its small tables may become empty.
func (r *Run) checkDeletes(ctx context.Context, c plugins.Changes, counted plugins.Counters) error {
	isFileEmpty := counted.RowsRead == 0 && c.Deleted > 0 && c.Updated+c.Unchanged == 0 && !r.settings.AllowMassDelete && r.o.Spec.ReadsFiles()
	hasKey := r.plan.Table.HasKey && (r.info().ChangesRows() || r.ReadsOnlyChanges()) // otherwise all rows are replaced
	if !isFileEmpty && !MayBeMassDelete(r.settings, c, hasKey) {
		return nil
	}
	rows, err := r.oldRows(ctx, c)
	if err != nil || !isFileEmpty && !IsMassDelete(c, hasKey, rows) {
		return err
	}
	advice, err := r.adviseOnMassDelete(ctx)
	if advice == remedy.None {
		return err
	}
	refusal := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMassDelete,
		Err: massDeleteError{target: r.info().Name, deleted: lostRows(c, hasKey), rows: rows, isFileEmpty: isFileEmpty}}).
		WithAdvice(remedy.Hint("its rows are unchanged. %s", advice))
	last, err := r.lastLoad(ctx)
	if err != nil {
		return err
	}
	verdict := r.ask(ctx, question.MassDelete.About("", last).Counting(lostRows(c, hasKey), rows), refusal)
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

// checkNewDay refuses a day that lacks most rows of the newest snapshot. The day itself has no rows to compare with.
func (r *Run) checkNewDay(ctx context.Context, newest snapshot, c plugins.Changes) error {
	c.Deleted = newest.Rows
	isRenewal := r.o.Plan.Kept != nil // checkDeletes then compares with the day that the log continues
	if r.settings.AllowMassDelete || isRenewal || !IsMassDelete(c, false, newest.Rows) {
		return nil
	}
	advice, err := r.adviseOnMassDelete(ctx)
	if advice == remedy.None {
		return err
	}
	q := question.MassDelete.About(r.info().Name, newest.Name).Counting(lostRows(c, false), newest.Rows)
	return r.ask(ctx, q, (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMassDelete,
		Err: fmt.Errorf("%s would get only %d rows, and the snapshot %s has %d", r.info().Name, c.Inserted, newest.Name, newest.Rows)}).
		WithAdvice(remedy.Hint("the day is not published. %s", advice)))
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
