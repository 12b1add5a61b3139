package hbase

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.DeleteMarker = (*writer)(nil)

// MarkColumn returns the column in which a sync marks deleted rows, or "".
func (w *writer) MarkColumn() string {
	if !w.config.syncs() {
		return ""
	}
	return w.config.Sync.MarkColumn()
}

// markLayout returns a layout whose only cell is the mark; nil if deletes are not marked.
func (w *writer) markLayout() (*layout, error) {
	at, err := w.config.Sync.FindMark(w.setup.Columns)
	if at < 0 {
		return nil, err
	}
	l, err := newLayout(w.config, w.setup.Columns, w.setup.Zone)
	if err != nil {
		return nil, err
	}
	l.cells = slices.DeleteFunc(l.cells, func(f *writeField) bool { return f.source != at })
	if len(l.cells) != 1 {
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "list it once in the writer's column",
			Err: fmt.Errorf("deletes are marked in %q, so that column needs one cell", w.MarkColumn())}
	}
	return l, nil
}

// visitLive visits those of the keys whose rows have no mark. With nullMode empty, such a row has an empty cell.
func (w *writer) visitLive(ctx context.Context, mark *layout, keys [][]byte, visit plugins.KeyVisitor) (err error) {
	isMarked := make([]bool, len(keys))
	if mark != nil {
		err = w.client.Get(ctx, w.config.table, keys, mark.cellColumns(), func(i int, cells []hbaseclient.Cell) {
			isMarked[i] = len(cells) > 0 && len(cells[0].Value) > 0
		})
	}
	for i, key := range keys {
		if err == nil && !isMarked[i] {
			joined := rowkey.JoinKey(string(key))
			err = visit(joined, joined)
		}
	}
	return err
}

// MarkKeys implements plugins.KeyDeleter. It syncs the one cell, because a delete marker may hide it.
func (w *writer) MarkKeys(ctx context.Context, keys []string, at time.Time) (err error) {
	if w.encoder.layout, err = w.markLayout(); err != nil {
		return err
	}
	field, value := w.encoder.cells[0], rowsync.MarkValue(at)
	field.steps = nil
	if err := field.prepare(plugins.Column{Kind: plugins.KindTimestamp}, w.setup.Zone); err != nil {
		return err
	}
	w.refused.Reset(len(keys))
	field.encode(&value, &w.refused)
	if w.refused.Len() > 0 {
		return rowsync.MarkError(w.subject(), &w.refused)
	}
	cells, rows := map[hbaseclient.Column][]byte{field.cell: field.encoded.Bytes(0)}, make([]*comparedRow, len(keys))
	for i, key := range keys {
		rows[i] = &comparedRow{index: i, key: []byte(*rowkey.Values(key)[0]), cells: cells, timestamp: at.UnixMilli()}
	}
	if err := w.syncRows(ctx, rows); err != nil {
		return err
	}
	return rowsync.MarkError(w.subject(), &w.refused)
}
