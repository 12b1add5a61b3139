package sqlwrite

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// maxSampledSplits limits the splits whose samples are checked. Splits start in order, so the first ones
// have the oldest rows.
const maxSampledSplits = 64

// committedRows summarizes the rows that a run has committed.
type committedRows struct {
	// hasRows is true if there is at least one.
	hasRows bool
	// sample has some of them, of all splits; nil where none were kept.
	sample *sqldb.Sample
	// firstRows are the first rows of the splits, the oldest ones.
	firstRows [][]*string
}

// readCommittedRows reads what a run has written.
func readCommittedRows(ctx context.Context, c sqldb.Checkpoints, conn sqldb.Conn, run string) (w committedRows, _ error) {
	splits, err := c.Of(run).SealedSplits(ctx, conn, maxSampledSplits)
	if err != nil {
		return w, err
	}
	for _, r := range splits {
		newest, err := r.NewestUnit()
		if err != nil {
			return w, err
		}
		w.hasRows = w.hasRows || newest.Counters.RowsWritten > 0
		w.add(r.Sample())
	}
	if w.sample != nil {
		w.sample.Rows = downsample(w.sample.Rows, maxSampledSplits)
	}
	return w, nil
}

func (w *committedRows) add(s *sqldb.Sample) {
	switch {
	case s == nil:
		return
	case w.sample == nil:
		first := *s
		w.sample = &first
	case slices.Equal(w.sample.Columns, s.Columns):
		w.sample.Rows = append(w.sample.Rows, s.Rows...)
		w.sample.HadDeletions = w.sample.HadDeletions || s.HadDeletions
	default:
		return
	}
	w.hasRows, w.firstRows = true, append(w.firstRows, bestRows(s)[0])
}

func (w committedRows) hadDeletions() bool { return w.sample != nil && w.sample.HadDeletions }

// rowsRemain reports whether any of the rows is still in the table. certain is false if that is unknown. A sample without a key
// that is not found proves nothing while the table has rows: somebody may have changed them.
func (w *Writer) rowsRemain(ctx context.Context, s sqldb.Session, committed committedRows) (found, certain bool) {
	return w.lookForRows(ctx, s, committed, func() bool { return false })
}

// rowsSeemGone asks for less proof than rowsRemain, because a run that continues without its rows would lose them.
func (w *Writer) rowsSeemGone(ctx context.Context, s sqldb.Session, committed committedRows) bool {
	found, certain := w.lookForRows(ctx, s, committed, func() bool { return w.missesExactValues(ctx, s, committed.sample) })
	return !found && certain
}

// lookForRows lets missCounts decide about a sample without a key that is not found in a table with rows.
func (w *Writer) lookForRows(ctx context.Context, s sqldb.Session, committed committedRows, missCounts func() bool) (found, certain bool) {
	if !committed.hasRows {
		return false, true
	}
	rows, err := s.Query(ctx, w.System.Limit("SELECT 1 FROM "+w.Quoted(w.LoadTable())+w.System.NoLockHint, 1))
	if err != nil || len(rows) == 0 {
		return false, err == nil || w.System.IsTableMissing(err)
	}
	if found, certain = w.findSampledRow(ctx, s, committed.sample, nil); found || !certain || committed.sample.Unique || w.deletesFirst() {
		return found, certain
	}
	return false, missCounts()
}

// missesExactValues looks again for a sample without a key that was not found. A trigger may have changed its rows, and a server
// may store a time or a decimal in another form than the sample has. So the other columns alone must match no row either.
func (w *Writer) missesExactValues(ctx context.Context, s sqldb.Session, whole *sqldb.Sample) bool {
	t, err := s.DescribeTable(ctx, w.LoadTable())
	if err != nil {
		return false
	}
	if w.System.FindTrigger != nil {
		if trigger, err := w.System.FindTrigger(ctx, s, w.LoadTable()); err != nil || trigger != "" {
			return false
		}
	}
	exact := &sqldb.Sample{Rows: make([][]*string, len(whole.Rows))}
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
	found, certain := w.findSampledRow(ctx, s, exact, nil)
	return certain && !found
}

// checkRowsExist returns an error with ReasonGone if the table was emptied after the run committed rows.
// Except in checkCount, it tolerates a consumer that deletes processed rows. If resumed is true, it also
// detects that all rows of the run were deleted while the run was stopped.
//
// So it usually misses a DELETE of all rows during the run. It misses a TRUNCATE if the account may not read the table, or
// lacks PROCESS in MariaDB. In SQL Server it also misses one if the table has a trigger, or was filled again.
func (w *Writer) checkRowsExist(ctx context.Context, s sqldb.Session, units []plugins.Manifest, resumed bool) error {
	if key, err := w.Migrator.ComparedKey(); key != nil || err != nil { // the merge counts its rows
		return err
	}
	c := w.DB.Checkpoints()
	run, err := c.RunRow(ctx, s)
	if err != nil || run == nil || run.RunRecord().Before == sqldb.WasUnreadable {
		return err
	}
	committed, err := readCommittedRows(ctx, c, s, w.Setup.Run)
	record := run.RunRecord()
	if err != nil || !committed.hasRows || record.Origin.Deleted {
		return err
	}
	if !committed.hadDeletions() {
		err = w.checkNotEmptied(ctx, s, record.Origin, committed, units, resumed)
	}
	if err != nil || resumed || record.Before != sqldb.WasEmpty {
		return err
	}
	return w.checkCount(ctx, units)
}

// maxCountedRows keeps checkCount cheap.
const maxCountedRows = 1_000_000

// checkCount ends a copy that needs an empty table. That table must have as many rows as the run has inserted, whatever has taken
// some away: a DELETE, or a trigger that the server's counts do not show. A new table with one unit has had no time for that.
func (w *Writer) checkCount(ctx context.Context, units []plugins.Manifest) error {
	isCreated := w.Migrator.Plan != nil && w.Migrator.Plan.Creates
	if !w.Setup.RequiresEmptyTarget || w.IrreversibleRows() == "" || isCreated && len(units) == 1 {
		return nil
	}
	written := sqldb.RowsWritten(units)
	rows, err := w.DB.CountRows(ctx, "1 = 1", min(written, maxCountedRows))
	if err != nil || rows == min(written, maxCountedRows) {
		return err
	}
	return w.missingRowsError(fmt.Sprintf("it has only %d of the %d rows that the run has inserted: a trigger or another program has taken the others", rows, written),
		"remove that cause and what is there of the run, then %s moves all rows again")
}

// checkNotEmptied looks for a TRUNCATE, and for the deletion of all rows while the run was stopped.
func (w *Writer) checkNotEmptied(ctx context.Context, s sqldb.Session, o sqldb.RunOrigin, committed committedRows, units []plugins.Manifest, resumed bool) error {
	if resumed && w.rowsSeemGone(ctx, s, committed) {
		return w.missingRowsError("none of the rows that the run had committed is there any more", "%s moves all rows again")
	}
	now := w.System.TableIdentity(ctx, s, w.LoadTable())
	replaced := o.Identity != "" && now != "" && now != o.Identity
	if (replaced || w.hasTooFewRows(ctx, s, units)) && w.firstRowsGone(ctx, s, committed) || replaced && w.countsTooFewRows(ctx, s, committed, units) {
		return w.missingRowsError("it was truncated, or created again, after the run had committed rows: they are gone",
			"delete what is there of the run, then %s moves all rows again")
	}
	return nil
}

// hasTooFewRows reports whether the catalog counts fewer rows than the units have written.
func (w *Writer) hasTooFewRows(ctx context.Context, s sqldb.Session, units []plugins.Manifest) bool {
	if !w.usesRowCount(ctx, s) {
		return false
	}
	rows, err := w.System.RowCount(ctx, s, w.LoadTable())
	return err == nil && rows < sqldb.RowsWritten(units)
}

// countsTooFewRows reports whether a table without a key has fewer rows than the units have inserted.
// A sample cannot show that if rows are equal or their types have no comparison.
func (w *Writer) countsTooFewRows(ctx context.Context, s sqldb.Session, committed committedRows, units []plugins.Manifest) bool {
	rows, isCounted := w.countWithoutKey(ctx, s, committed)
	return isCounted && rows < sqldb.RowsWritten(units)
}

// countWithoutKey counts the rows of a table into which the run inserts without a key. It gives up after scanSeconds.
func (w *Writer) countWithoutKey(ctx context.Context, s sqldb.Session, committed committedRows) (rows int64, isCounted bool) {
	if w.Config.Writes() != sqlconfig.Insert || committed.sample != nil && committed.sample.Unique {
		return 0, false
	}
	w.DB.MarkSessionAltered()
	w.System.SetQueryTimeout(ctx, s, scanSeconds)
	defer w.System.SetQueryTimeout(ctx, s, 0)
	list, err := s.Query(ctx, "SELECT COUNT(*) FROM "+w.Quoted(w.LoadTable())+w.System.NoLockHint)
	if err != nil || len(list) == 0 || list[0][0] == nil {
		return 0, false
	}
	rows, err = strconv.ParseInt(*list[0][0], 10, 64)
	return rows, err == nil
}

// usesRowCount reports whether the number of rows can show a TRUNCATE. It cannot if the
// table has a trigger, which may store rows elsewhere.
func (w *Writer) usesRowCount(ctx context.Context, s sqldb.Session) bool {
	if w.System.RowCount == nil {
		return false
	}
	trigger, err := w.System.FindTrigger(ctx, s, w.LoadTable())
	return err == nil && trigger == ""
}

// missingRowsError returns the error for missing rows. way says how to start again, with %s for the command.
func (w *Writer) missingRowsError(text, way string) error {
	hint := remedy.Hint("%s; "+way, remedy.NothingChanged, remedy.FromScratch.Of(w.Setup.Run))
	if w.IrreversibleRows() != "" {
		hint = remedy.Hint("%s; if they were deleted on purpose, as rows that are processed, %s continues after them", hint, remedy.AcceptDeleted.Of(w.Setup.Run))
		return question.DeletedRows.About("").Mark(fault.Fatal(plugins.ReasonGone, hint, "%s", text))
	}
	return fault.Fatal(plugins.ReasonGone, hint, "%s", text)
}

// firstRowsGone looks for the oldest rows of the splits in a table that may have been truncated. A
// rebuild keeps them, a TRUNCATE does not.
func (w *Writer) firstRowsGone(ctx context.Context, s sqldb.Session, committed committedRows) bool {
	const mostScans = 8 // without a key each search may read the whole table
	for i, row := range committed.firstRows {
		if i == mostScans && !committed.sample.Unique {
			break
		}
		if found, certain := w.findSampledRow(ctx, s, committed.sample, row); !found && certain {
			return true
		}
	}
	return false
}

// detectDeletions checks after a COMMIT that the newest rows of this unit and the previous one exist. If one
// is missing and the table was not truncated, a consumer deletes rows or a trigger changes them.
// Missing rows then prove nothing.
func (w *Writer) detectDeletions(ctx context.Context, s sqldb.Session, before, now *sqldb.Sample) (taken bool) {
	if !now.Unique || now.HadDeletions {
		return false
	}
	found, certain := w.findSampledRow(ctx, s, now, now.Rows[len(now.Rows)-1])
	if found && len(before.Rows) > 0 {
		found, certain = w.findSampledRow(ctx, s, now, before.Rows[len(before.Rows)-1])
	}
	if found || !certain {
		return false
	}
	run, err := w.DB.Checkpoints().RunRow(ctx, s)
	if err != nil || run == nil {
		return false
	}
	if run.RunRecord().Origin.Identity != w.System.TableIdentity(ctx, s, w.LoadTable()) || w.usesRowCount(ctx, s) {
		return false // perhaps truncated or rebuilt: the end of the run looks into that
	}
	w.Setup.Log.Warn("rows that were written a moment ago are not in the table any more: somebody deletes or changes them meanwhile", "table", w.LoadTable().String())
	return true
}
