package enginetest

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// This file lets the audit read a Store. A source key and a target key are the same text.

// pageOf returns up to most rows whose ids follow one in decimal digits; the first ones if that is "".
func pageOf(rows map[int64]Row, after string, most int) []Row {
	last, err := strconv.ParseInt(after, 10, 64)
	page := slices.DeleteFunc(inOrder(rows), func(row Row) bool { return err == nil && row[KeyColumn] <= last })
	return page[:min(len(page), most)]
}

func keysIn(b *plugins.Batch) (keys []string) {
	for _, row := range rowsOf([]string{KeyColumn}, b) {
		keys = append(keys, string(keyOf(row[KeyColumn])))
	}
	return keys
}

// ListKeys implements rowsync.AuditedStore and changelog.AuditedTable.
func (w *storeWriter) ListKeys(ctx context.Context, cursor []byte, most int) (keys []string, next []byte, _ error) {
	c, err := w.read(ctx, "store list range")
	for _, row := range pageOf(c.rows(w.table), string(cursor), most) {
		keys = append(keys, string(keyOf(row[KeyColumn])))
		if len(keys) == most {
			next = fmt.Append(nil, row[KeyColumn])
		}
	}
	return keys, next, err
}

var _ rowsync.AuditedStore = keyedWriter{}

// CompareOnly implements rowsync.AuditedStore.
func (w keyedWriter) CompareOnly() { w.comparesOnly = true }

func (w keyedWriter) compareRows(ctx context.Context, b *plugins.Batch) error {
	c, err := w.read(ctx, "store compare")
	if err != nil {
		return err
	}
	rows, refusal := w.accept(b)
	for _, row := range rows {
		w.sync.NoteRow(keyOf(row[KeyColumn]), w.stateOf(c, row))
	}
	return refusal
}

// KeyFinder implements rowsync.AuditedStore.
func (w keyedWriter) KeyFinder() rowsync.KeyFinder {
	keysOf := func(_ context.Context, b *plugins.Batch, _ []plugins.Column, _ *plugins.Refusals) (keys []string, _ error) {
		for _, row := range rowsOf(w.columns, b) {
			keys = append(keys, string(keyOf(row[KeyColumn])))
		}
		return keys, nil
	}
	return rowsync.KeyFinder{Setup: plugins.Setup{Columns: w.sync.Target}, Run: w.sync, KeysOf: keysOf}
}

// KeyValues implements rowsync.AuditedStore.
func (w keyedWriter) KeyValues(key string) []string { return []string{*rowkey.Values(key)[0]} }

// OpenAudit implements changelog.Target.
func (w *stagingWriter) OpenAudit(ctx context.Context, _ plugins.Writer, _ []int) (changelog.AuditedTable, error) {
	return auditedTable{w.storeWriter}, w.hook.ask(ctx, "store connect", "")
}

// auditedTable reads what a Transactional store has committed.
type auditedTable struct{ *storeWriter }

// TargetKeys implements changelog.KeyConverter.
func (auditedTable) TargetKeys(_ context.Context, keys *plugins.Batch) ([]string, error) {
	return keysIn(keys), nil
}

// TargetKeys implements changelog.KeyConverter.
func (*sessionTable) TargetKeys(_ context.Context, keys *plugins.Batch) ([]string, error) {
	return keysIn(keys), nil
}

// Compare implements changelog.AuditedTable.
func (t auditedTable) Compare(ctx context.Context, b *plugins.Batch, _ bool) (matches []changelog.Match, _ error) {
	c, err := t.read(ctx, "store compare")
	byState := [...]changelog.Match{plugins.RowMissing: changelog.Missing, plugins.RowDifferent: changelog.Changed, plugins.RowEqual: changelog.Equal}
	for _, row := range rowsOf(t.columns, b) {
		match := byState[t.stateOf(c, row)]
		if t.store.Refuses != nil && t.store.Refuses(row) {
			match = changelog.Refused
		}
		matches = append(matches, match)
	}
	return matches, err
}

// Existing implements changelog.AuditedTable.
func (t auditedTable) Existing(ctx context.Context, keys *plugins.Batch) ([]string, error) {
	c, err := t.read(ctx, "store compare")
	return slices.DeleteFunc(keysIn(keys), func(key string) bool { return c.rows(t.table)[idOf(key)] == nil }), err
}

// KeysBetween implements changelog.AuditedTable.
func (t auditedTable) KeysBetween(ctx context.Context, after, last string, most int) (keys []string, ok bool, _ error) {
	c, err := t.read(ctx, "store list range")
	for _, row := range pageOf(c.rows(t.table), "", math.MaxInt) {
		if id := row[KeyColumn]; (after == "" || id > idOf(after)) && (last == "" || id <= idOf(last)) {
			keys = append(keys, string(keyOf(id)))
		}
	}
	if len(keys) > most {
		return nil, false, err
	}
	return keys, true, err
}

// Close implements changelog.AuditedTable.
func (auditedTable) Close() {}
