package elasticsearch

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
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

// markField returns the field that takes the marks. It has no name if deletes are not marked.
func (w *writer) markField(x *index) (Column, error) {
	at, err := w.config.Sync.FindMark(w.setup.Columns)
	if at < 0 {
		return Column{}, err
	}
	l, err := w.newLayout(w.setup.Columns)
	if err != nil {
		return Column{}, err
	}
	spec := l.columns[at]
	if !l.isField(at) || strings.ContainsAny(spec.Name, ".*") || !w.config.fieldFor(spec, w.setup.Columns[at], x.field(spec.Name)).isDate() {
		return Column{}, fault.Fatal(plugins.ReasonConfig, remedy.Hint("name a new field without dots, with %s", remedy.DeletedColumn),
			"deletes cannot be marked in %q: it is no date field at the top of the document", spec.Name)
	}
	return spec, nil
}

// markEncoder returns an encoder of documents that have only the mark.
func (w *writer) markEncoder(x *index) (*encoder, error) {
	spec, err := w.markField(x)
	if err != nil {
		return nil, err
	}
	config := *w.config
	config.Column, config.WriteMode = []Column{spec}, modeIndex
	config.IDColumn, config.RoutingColumn = nil, nil
	columns := []plugins.Column{{Name: spec.Name, Kind: plugins.KindTimestamp}}
	e, err := newEncoder(&writer{config: &config, setup: w.setup}, plugins.Attempt{Columns: columns, Target: columns}, x)
	if err == nil {
		e.refused = &w.refused
	}
	return e, err
}

// MarkKeys implements plugins.KeyDeleter. It syncs the one field, because an update by the server would round the numbers of the others.
func (w *writer) MarkKeys(ctx context.Context, keys []string, at time.Time) (err error) {
	if w.index, err = w.preparedIndex(ctx); err != nil {
		return err
	}
	if w.encoder, err = w.markEncoder(w.index); err != nil {
		return err
	}
	w.sender = sender{first: bulk{client: w.client, config: w.config, path: w.bulkPath(w.index), window: w.config.BatchSize}}
	w.refused.Reset(len(keys))
	w.encoder.batch = &plugins.Batch{Rows: 1, Columns: []plugins.Vector{rowsync.MarkValue(at)}}
	document, rows := string(w.encoder.appendDocument(nil)), make([]comparedRow, len(keys))
	if err := rowsync.MarkError(w.subject(), &w.refused); err != nil {
		return err
	}
	for i, key := range keys {
		action, err := json.Marshal(object{modeIndex: addressOf(key)})
		if err != nil {
			return err
		}
		rows[i] = comparedRow{address: addressOf(key), row: i, action: string(action), document: document}
	}
	if err := w.syncRows(ctx, rows); err != nil {
		return err
	}
	return rowsync.MarkError(w.subject(), &w.refused)
}
