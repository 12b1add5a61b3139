package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// maxSampledSplits limits the splits whose samples are checked. Splits start in order, so the first ones
// have the oldest rows.
const maxSampledSplits = 64

// written summarizes the rows that a run has committed.
type written struct {
	// rows is true if there is at least one.
	rows bool
	// sample has some of them, of all splits; nil where none were kept.
	sample *sample
	// firsts are the first rows of the splits, the oldest ones.
	firsts [][]*string
}

// written reads what a run has written.
func (c Checkpoints) written(ctx context.Context, conn Conn, run string) (w written, err error) {
	rows, err := conn.Query(ctx, c.Dialect.First(c.statement("SELECT {generation}, {attempt}, {sequence}, {manifest} FROM {}"+c.Dialect.NoWait+
		" WHERE {run} = ? AND {split} >= 0 AND {sequence} >= 0 ORDER BY {split}"), maxSampledSplits), run)
	if err != nil {
		return w, fmt.Errorf("read checkpoints: %w", err)
	}
	for _, cells := range rows {
		r, err := parseRow(cells)
		if err != nil {
			return w, err
		}
		held, err := r.held()
		if err != nil {
			return w, err
		}
		w.rows = w.rows || held.Counters.RowsWritten > 0
		w.add(r.sample())
	}
	if w.sample != nil {
		w.sample.Rows = thinned(w.sample.Rows, maxSampledSplits)
	}
	return w, nil
}

func (w *written) add(s *sample) {
	switch {
	case s == nil:
		return
	case w.sample == nil:
		first := *s
		w.sample = &first
	case slices.Equal(w.sample.Columns, s.Columns):
		w.sample.Rows = append(w.sample.Rows, s.Rows...)
		w.sample.Taken = w.sample.Taken || s.Taken
	default:
		return
	}
	w.rows, w.firsts = true, append(w.firsts, s.bestRows()[0])
}

func (w written) taken() bool { return w.sample != nil && w.sample.Taken }

// remains reports whether any of the rows is still in the table. sure is false if that is unknown.
func (w *Writer) remains(ctx context.Context, s Session, past written) (found, sure bool) {
	if !past.rows {
		return false, true
	}
	rows, err := s.Query(ctx, w.System.First("SELECT 1 FROM "+w.quoted(w.Into())+w.System.NoWait, 1))
	if err != nil || len(rows) == 0 {
		return false, err == nil
	}
	if found, sure = w.anyOf(ctx, s, past.sample, nil); found || !sure || past.sample.Unique || w.deletesFirst() {
		return found, sure
	}
	return false, w.provesAbsence(ctx, s, past.sample)
}

// provesAbsence reports whether the rows of a sample without a key are certainly gone, after a search has
// not found them. A trigger may have changed them, and a server may store a time or a decimal in another
// form than the sample has. So the other columns alone must match no row either.
func (w *Writer) provesAbsence(ctx context.Context, s Session, whole *sample) bool {
	t, err := s.LookUp(ctx, w.Into())
	if err != nil {
		return false
	}
	if w.System.Trigger != nil {
		if trigger, err := w.System.Trigger(ctx, s, w.Into()); err != nil || trigger != "" {
			return false
		}
	}
	exact := &sample{Rows: make([][]*string, len(whole.Rows))}
	for i, name := range whole.Columns {
		switch c, _ := t.Column(name); c.Kind {
		case plugins.KindDatetime, plugins.KindTimestamp, plugins.KindTime, plugins.KindDecimal:
			continue
		}
		exact.Columns = append(exact.Columns, name)
		for n, row := range whole.Rows {
			exact.Rows[n] = append(exact.Rows[n], row[i])
		}
	}
	if len(exact.Columns) == len(whole.Columns) {
		return true
	}
	found, sure := w.anyOf(ctx, s, exact, nil)
	return sure && !found
}

// checkRowsExist returns an error with ReasonGone if the table was emptied after the run committed rows.
// It tolerates a consumer that deletes processed rows. If resumed is true, it also detects that
// all rows of the run were deleted while the run was stopped.
func (w *Writer) checkRowsExist(ctx context.Context, s Session, units []plugins.Manifest, resumed bool) error {
	c := w.Checkpoints()
	run, err := c.read(ctx, s, runSplit, false)
	if err != nil || run == nil || noteOf(run) == noteUnseen {
		return err
	}
	past, err := c.written(ctx, s, w.Setup.Run)
	if err != nil || !past.rows || past.taken() {
		return err
	}
	o, _ := originOf(run)
	if o.Deleted {
		return nil
	}
	if resumed {
		if found, sure := w.remains(ctx, s, past); !found && sure {
			return w.gone("none of the rows that the run had committed is there any more", "weft resume %[1]s --from-scratch moves all rows again")
		}
	}
	now := w.System.Identity(ctx, s, w.Into())
	replaced := o.Identity != "" && now != "" && now != o.Identity
	if (replaced || w.hasTooFewRows(ctx, s, units)) && w.firstRowsGone(ctx, s, past) || replaced && w.countsTooFewRows(ctx, s, past, units) {
		return w.gone("it was truncated, or made anew, after the run had committed rows: they are gone",
			"delete what is there of the run, then weft resume %[1]s --from-scratch moves all rows again")
	}
	return nil
}

// hasTooFewRows reports whether the catalogue counts fewer rows than the units have written.
func (w *Writer) hasTooFewRows(ctx context.Context, s Session, units []plugins.Manifest) bool {
	if !w.usesRowCount(ctx, s) {
		return false
	}
	rows, err := w.System.RowCount(ctx, s, w.Into())
	return err == nil && rows < rowsWritten(units)
}

// countsTooFewRows reports whether a table without a key has fewer rows than the units have inserted.
// A sample cannot show that if rows are equal or their types have no comparison.
func (w *Writer) countsTooFewRows(ctx context.Context, s Session, past written, units []plugins.Manifest) bool {
	if w.Config.writes != Insert || past.sample != nil && past.sample.Unique {
		return false
	}
	w.System.Limit(ctx, s, scanSeconds)
	defer w.System.Limit(ctx, s, 0)
	list, err := s.Query(ctx, "SELECT COUNT(*) FROM "+w.quoted(w.Into())+w.System.NoWait)
	if err != nil || len(list) == 0 || list[0][0] == nil {
		return false
	}
	rows, err := strconv.ParseInt(*list[0][0], 10, 64)
	return err == nil && rows < rowsWritten(units)
}

func rowsWritten(units []plugins.Manifest) (rows int64) {
	for _, u := range units {
		rows += u.Counters.RowsWritten
	}
	return rows
}

// usesRowCount reports whether the number of rows can show a TRUNCATE. It cannot if the
// table has a trigger, which may store rows elsewhere.
func (w *Writer) usesRowCount(ctx context.Context, s Session) bool {
	if w.System.RowCount == nil {
		return false
	}
	trigger, err := w.System.Trigger(ctx, s, w.Into())
	return err == nil && trigger == ""
}

// gone returns the error for missing rows. way says how to start again.
func (w *Writer) gone(text, way string) error {
	hint := "nothing was changed; " + way
	if w.Keeps() != "" {
		hint += "; if they were deleted on purpose, as rows that are processed, weft resume %[1]s --accept-deleted continues after them"
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonGone, Err: errors.New(text), Hint: fmt.Sprintf(hint, w.Setup.Run)}
}

// firstRowsGone looks for the oldest rows of the splits in a table that may have been truncated. A
// rebuild keeps them, a TRUNCATE does not.
func (w *Writer) firstRowsGone(ctx context.Context, s Session, past written) bool {
	const mostScans = 8 // without a key each search may read the whole table
	for i, row := range past.firsts {
		if i == mostScans && !past.sample.Unique {
			break
		}
		if found, sure := w.anyOf(ctx, s, past.sample, row); !found && sure {
			return true
		}
	}
	return false
}

// watch checks after a COMMIT that the newest rows of this unit and the previous one exist. If one
// is missing and the table was not truncated, a consumer deletes rows or a trigger changes them.
// Missing rows then prove nothing.
func (w *Writer) watch(ctx context.Context, s Session, before, now *sample) (taken bool) {
	if !now.Unique || now.Taken {
		return false
	}
	found, sure := w.anyOf(ctx, s, now, now.Rows[len(now.Rows)-1])
	if found && len(before.Rows) > 0 {
		found, sure = w.anyOf(ctx, s, now, before.Rows[len(before.Rows)-1])
	}
	if found || !sure {
		return false
	}
	run, err := w.Checkpoints().read(ctx, s, runSplit, false)
	if err != nil || run == nil {
		return false
	}
	if o, _ := originOf(run); o.Identity != w.System.Identity(ctx, s, w.Into()) || w.usesRowCount(ctx, s) {
		return false // perhaps truncated or rebuilt: the end of the run looks into that
	}
	w.Setup.Log.Warn("rows that were written a moment ago are not in the table any more: somebody deletes or changes them meanwhile", "table", w.Into().String())
	return true
}
