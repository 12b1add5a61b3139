package sqlsync

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// attemptComparer compares the rows of one attempt with the target, and tells the engine their keys.
type attemptComparer struct {
	rows *sqllookup.Comparer
	run  *plugins.SyncRun
}

// OpenComparer implements SyncSteps.
func (sy *Syncer) OpenComparer(ctx context.Context, l *sqlwrite.Load) (sqlwrite.Comparer, error) {
	key, err := sy.migrator.ComparedKey()
	if err != nil || key == nil {
		return nil, err
	}
	rows, err := sqllookup.NewComparer(ctx, sy.writer, l, l.Columns, key)
	if err != nil {
		return nil, err
	}
	rows.IsUnordered = sy.ReadsOnlyChanges() || sy.spans != nil
	rows.IsChanged = sy.isLogged()
	rows.RespellsKeys = !sy.ReadsOnlyChanges() && sy.spans == nil // only such a run matches its keys with all keys of the target
	return attemptComparer{rows: rows, run: &sy.run}, nil
}

// Differing implements Comparer.
func (c attemptComparer) Differing(ctx context.Context, b *plugins.Batch, rows []int32) ([]int32, error) {
	return c.rows.Differing(ctx, b, rows, true)
}

// NoteRows implements Comparer.
func (c attemptComparer) NoteRows(isRefused func(row int) bool) {
	matcher := &c.rows.Matcher
	for row, state := range matcher.States {
		if !isRefused(row) {
			c.run.NoteRow(matcher.KeyOf(row), state)
		}
	}
}

// Close implements Comparer.
func (c attemptComparer) Close() { c.rows.Close() }
