package sqlwrite

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// These methods set the counters of tables that have no run, as in a sync by log. They need no plan.

// CounterDatabase is equal for the writers whose tables one call of FindCountersBehind can take. It is "" if the job
// leaves counters as they are. It does no I/O.
func (w *Writer) CounterDatabase() string {
	if !w.movesCounters() {
		return ""
	}
	return w.connectionName()
}

// FindCountersBehind returns the indexes of the tables that may need AdvanceCounters. source has the counters of each.
func (w *Writer) FindCountersBehind(ctx context.Context, tables []sqlconn.Table, source [][]sqlconn.Counter) (behind []int, _ error) {
	if w.System.ListCounters == nil {
		for i := range tables {
			if len(source[i]) > 0 {
				behind = append(behind, i)
			}
		}
		return behind, nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return nil, err
	}
	own, err := w.System.ListCounters(ctx, s.Query, tables)
	for i, counters := range own {
		isBehind := func(c sqlconn.Counter) bool {
			wanted := counterOf(source[i], c.Column)
			return c.IsBehindRows || c.IsBehind(wanted) || c.Unreadable != "" || wanted.Unreadable != ""
		}
		if slices.ContainsFunc(counters, isBehind) {
			behind = append(behind, i)
		}
	}
	return behind, w.System.WrapError("read the counters of the target", err)
}

// AdvanceCounters sets the counters of the table beyond its rows, and at least to those of its source. alter runs the
// step that changes them.
func (w *Writer) AdvanceCounters(ctx context.Context, source []sqlconn.Counter, alter func(context.Context, func() error) error) error {
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return err
	}
	if place, err := cr.locate(ctx, w.Target); err != nil || place.Identity == "" {
		return err
	}
	if w.System.RedefinesCounters { // an earlier run may have asked for identities
		known, _, err := cr.createdList().load(ctx)
		if err != nil {
			return err
		}
		w.keepChoices(known, nil)
	}
	work, err := w.planCounters(ctx, cr.conn, source)
	if err != nil {
		return w.warnOfCounters(err)
	}
	if len(work.statements) == 0 {
		return w.applyCounters(ctx, cr.conn, work)
	}
	return alter(ctx, func() error { return w.applyCounters(ctx, cr.conn, work) })
}
