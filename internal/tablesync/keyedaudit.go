package tablesync

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// auditedStore compares rows with a table of a keyed store, through a writer that writes nothing. It implements
// changelog.AuditedTable.
type auditedStore struct {
	*keyedTable
	store rowsync.AuditedStore
	// keyColumns describes a source key.
	keyColumns []plugins.Column
	// states has an entry for each row of the last batch that was not refused.
	states []plugins.RowState
}

// OpenAudit implements changelog.Target.
func (keyedStores) OpenAudit(ctx context.Context, writer plugins.Writer, skipped []int) (changelog.AuditedTable, error) {
	t := new(auditedStore)
	if t.store = abilities.OfWriter(writer).AuditedStore; t.store == nil {
		return nil, errors.New("its writer cannot compare rows without writing them")
	}
	if len(skipped) > 0 {
		return nil, errors.New("a column depends on the time of the run, and the target compares only whole rows")
	}
	t.store.CompareOnly()
	noteRow := func(_ []byte, state plugins.RowState) { t.states = append(t.states, state) }
	var err error
	if t.keyedTable, err = newKeyedTable(writer); err != nil {
		return nil, err
	}
	for _, i := range t.key {
		c := t.streamed.plan.Columns[i]
		isRounded := slices.Contains([]plugins.Kind{plugins.KindDatetime, plugins.KindTimestamp, plugins.KindTime}, c.Kind) && c.Scale > 3
		if isRounded || c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64 {
			return nil, fmt.Errorf("different values of the key column %q may be one in the target", c.Name)
		}
		t.keyColumns = append(t.keyColumns, c)
	}
	refuse := func(context.Context) error { return contractError("a CompareOnly that keeps it from writing") }
	return t, t.openWriter(ctx, noteRow, refuse)
}

// Close implements changelog.AuditedTable. The writer has the connection.
func (t *auditedStore) Close() {}

// Compare implements changelog.AuditedTable.
func (t *auditedStore) Compare(ctx context.Context, b *plugins.Batch, _ bool) ([]changelog.Match, error) {
	t.states = t.states[:0]
	matches := make([]changelog.Match, b.Rows)
	compared := b.Rows
	err := t.streamed.Write(ctx, b)
	if refused, ok := errors.AsType[*plugins.RowErrors](err); ok {
		for _, row := range refused.Rows {
			matches[row.Index] = changelog.Refused
		}
		compared -= len(refused.Rows)
	} else if err != nil {
		return nil, err
	}
	if len(t.states) != compared {
		return nil, fmt.Errorf("the target has compared %d of %d rows", len(t.states), compared)
	}
	byState := [...]changelog.Match{plugins.RowMissing: changelog.Missing, plugins.RowDifferent: changelog.Changed, plugins.RowEqual: changelog.Equal}
	next := t.states
	for row := range matches {
		if matches[row] != changelog.Refused {
			matches[row], next = byState[next[0]], next[1:]
		}
	}
	return matches, nil
}

// Existing implements changelog.AuditedTable.
func (t *auditedStore) Existing(ctx context.Context, keys *plugins.Batch) (found []string, err error) {
	err = t.eachLive(ctx, []*plugins.Batch{keys}, func(key, _ []byte) error {
		found = append(found, string(key))
		return nil
	})
	return found, err
}

// KeysBetween implements changelog.AuditedTable. A keyed store orders its rows by ids, which have another order than their values.
func (t *auditedStore) KeysBetween(context.Context, string, string, int) ([]string, bool, error) {
	return nil, false, nil
}

// ListKeys implements changelog.AuditedTable. It trusts the values of a key only if they make that key again.
func (t *auditedStore) ListKeys(ctx context.Context, cursor []byte, most int) ([]string, []byte, error) {
	listed, next, err := t.store.ListKeys(ctx, cursor, most)
	if err != nil {
		return nil, nil, err
	}
	values := plugins.NewBatch(t.keyColumns)
	for _, key := range listed {
		if rowkey.AppendRow(values, string(rowkey.JoinKey(t.store.KeyValues(key)...))) != nil {
			return nil, nil, changelog.ErrUnknownKey
		}
	}
	keys := changelog.Values{Columns: t.keyColumns, Batch: values}.Keys()
	again, err := t.TargetKeys(ctx, values)
	if err == nil && !slices.Equal(again, listed) {
		err = changelog.ErrUnknownKey
	}
	return keys, next, err
}

// TargetKeys implements changelog.KeyConverter. Only the audit asks for them, which needs a rowsync.AuditedStore.
func (t *keyedTable) TargetKeys(ctx context.Context, keys *plugins.Batch) ([]string, error) {
	if keys.Rows == 0 {
		return nil, nil
	}
	store := abilities.OfWriter(t.streamed).AuditedStore
	var columns []plugins.Column
	for _, i := range t.key {
		columns = append(columns, t.streamed.plan.Columns[i])
	}
	all, err := store.KeyFinder().Keys(ctx, changelog.CopyRows(columns, keys, nil))
	if err != nil || len(all) == keys.Rows {
		return all, err
	}
	all = make([]string, keys.Rows) // the finder has left out some keys, and does not say which
	for row := range all {
		one, err := store.KeyFinder().Keys(ctx, changelog.CopyRows(columns, keys, func(i int) bool { return i == row }))
		if err != nil {
			return nil, err
		}
		if len(one) == 1 {
			all[row] = one[0]
		}
	}
	return all, nil
}
