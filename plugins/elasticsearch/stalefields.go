package elasticsearch

import (
	"context"
	"fmt"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync keeps the fields that others have added to a document. To tell them from the columns that its source has lost, the
// index names the fields that syncs have written.

// syncedFieldsKey is the key of these names in the mapping's _meta.
const syncedFieldsKey = "weft_fields"

func (l *layout) fieldNames() (names []string) {
	for i, c := range l.columns {
		if l.isField(i) {
			names = append(names, c.Name)
		}
	}
	return names
}

// staleFields returns those that a sync has written, and that the job neither writes nor has replaced with inner or outer ones.
func (l *layout) staleFields(x *index) []string {
	if l.source >= 0 { // the job writes whole documents
		return nil
	}
	return slices.DeleteFunc(x.notedFields(syncedFieldsKey), l.document.writes)
}

// noteStaleFields fills the schema changes of a sync.
func (w *writer) noteStaleFields(l *layout, x *index) {
	stale := l.staleFields(x)
	if !w.setup.Migration.Prune {
		w.changes.StaleColumns = stale
		return
	}
	for _, name := range stale {
		w.changes.Steps = append(w.changes.Steps, fmt.Sprintf("column %q is dropped", name))
	}
}

// prune removes the stale fields from each document, also from those that the sync has not compared. The mapping keeps them.
func (w *writer) prune(ctx context.Context) error {
	l, err := w.newLayout(w.setup.Columns)
	if err != nil {
		return err
	}
	if w.index, err = w.preparedIndex(ctx); err != nil {
		return err
	}
	var removed member
	for _, name := range l.staleFields(w.index) {
		removed.add(name, 0)
	}
	if removed.members == nil {
		return nil
	}
	err = w.inKeyBatches(ctx, w.index, func(keys []string) error {
		rows := make([]comparedRow, len(keys))
		for i, key := range keys {
			rows[i].address = addressOf(key)
		}
		return w.eachStored(ctx, rows, lookupRows, func(chunk []comparedRow, stored []gjson.Result) error {
			return w.removeFields(ctx, &removed, chunk, stored)
		})
	})
	if err != nil {
		return err
	}
	x, err := w.preparedIndex(ctx)
	if err != nil {
		return err
	}
	meta := metaOf(x)
	meta[syncedFieldsKey] = l.fieldNames()
	return w.putMapping(ctx, x, object{"_meta": meta})
}

func (w *writer) removeFields(ctx context.Context, removed *member, rows []comparedRow, stored []gjson.Result) error {
	b := bulk{client: w.client, config: w.config, path: w.bulkPath(w.index), window: w.config.BatchSize}
	for i, r := range rows {
		old := stored[i].Get(metaSource)
		if document := removed.merge(gjson.Parse("{}"), old); old.Exists() && !isSameJSON(document, old.Raw) {
			b.add(i, append(appendOneLine([]byte(r.indexAction()+"\n"), []byte(document)), '\n'))
		}
	}
	if err := b.flush(ctx); err != nil || len(b.refused) == 0 {
		return err
	}
	return fault.Fatal(plugins.ReasonMismatch, "", "index %s refuses a document without the dropped fields: %s", w.index.name, b.refused[0].Cause)
}
