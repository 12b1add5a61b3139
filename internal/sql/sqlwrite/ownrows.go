package sqlwrite

import (
	"context"
	"iter"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// The rows of a run look like all others. Only its checkpoints tell whether the table has any, and how many.

// HasCheckpoints implements commitstatus.Checkpointer.
func (w *Writer) HasCheckpoints(ctx context.Context) (bool, error) {
	if !w.Config.ExactlyOnce {
		return false, nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return false, err
	}
	committed, err := readCommittedRows(ctx, w.DB.Checkpoints(), s, w.Setup.Run)
	if w.System.IsTableMissing(err) {
		return false, nil
	}
	return committed.hasRows, w.System.WrapError("look for the rows of run "+w.Setup.Run, err)
}

// FindOtherRows names the table if it was empty when the run began, and has rows of somebody else now. No attempt may be
// able to write. accepted has the units of the journal. It returns "" if the run replaces the table, or cannot tell.
// It does not count a table that has a unique key and rows of the run, because that key refuses a second row.
func (w *Writer) FindOtherRows(ctx context.Context, accepted iter.Seq[plugins.Manifest]) (string, error) {
	switch {
	case !w.Config.ExactlyOnce || w.Config.Staging() || len(w.Config.Part()) > 0:
		return "", nil
	case w.IsStaged():
		return w.FindRows(ctx)
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return "", err
	}
	hasOthers, err := w.hasOtherRows(ctx, s, accepted)
	if err != nil || !hasOthers {
		return "", w.System.WrapError("look for other rows in "+w.Target.String(), err)
	}
	return "table " + w.Target.String(), nil
}

func (w *Writer) hasOtherRows(ctx context.Context, s sqldb.Session, accepted iter.Seq[plugins.Manifest]) (bool, error) {
	c := w.DB.Checkpoints()
	run, err := c.RunRow(ctx, s)
	if err != nil || run == nil || run.RunRecord().Before != sqldb.WasEmpty { // preSql may have added rows
		return false, err
	}
	own, isKnown, err := countCommitted(ctx, c, s, accepted)
	if err != nil || !isKnown {
		return false, err
	}
	if own > 0 {
		committed, err := readCommittedRows(ctx, c, s, w.Setup.Run)
		if err != nil {
			return false, err
		}
		found, isCounted := w.countWithoutKey(ctx, s, committed)
		return isCounted && found > own, nil
	}
	target, err := w.FindRows(ctx)
	return target != "", err
}

// countCommitted returns the number of rows that the run has committed. The target may have one more unit of each split
// than the journal. isKnown is false if it has more than that.
func countCommitted(ctx context.Context, c sqldb.Checkpoints, conn sqldb.Conn, accepted iter.Seq[plugins.Manifest]) (rows int64, isKnown bool, _ error) {
	next := map[int]int{} // the sequence of the first unit that the journal lacks, by split
	for u := range accepted {
		rows += u.Counters.RowsWritten
		next[u.Split] = max(next[u.Split], u.Sequence+1)
	}
	splits, err := c.SealedSplits(ctx, conn, 0)
	if err != nil {
		return 0, false, err
	}
	for _, r := range splits {
		switch newest, err := r.NewestUnit(); {
		case err != nil || newest.Sequence > next[newest.Split]:
			return 0, false, err
		case newest.Sequence == next[newest.Split]:
			rows += newest.Counters.RowsWritten
		}
	}
	return rows, true, nil
}
