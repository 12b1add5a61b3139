package mongodb

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ rowsync.AuditedStore = (*directWriter)(nil)

// CompareOnly implements rowsync.AuditedStore.
func (t *target) CompareOnly() { t.comparesOnly = true }

// KeyFinder implements rowsync.AuditedStore.
func (t *target) KeyFinder() rowsync.KeyFinder {
	return rowsync.KeyFinder{Setup: t.setup, Run: t.sync, KeysOf: t.keysOf, LookUp: t.lookUpKeys}
}

// ListKeys implements rowsync.AuditedStore. A cursor is a document with the last _id.
func (t *target) ListKeys(ctx context.Context, cursor []byte, most int) (keys []string, next []byte, _ error) {
	live := bson.M{}
	if mark := t.config.Sync.MarkColumn(); mark != "" {
		live[mark] = nil
	}
	filter, err := bson.Marshal(live)
	if err != nil {
		return nil, nil, err
	}
	for _, q := range (idRange{UUID: []byte(t.namespace())}).queries(filter, cursor) { // any UUID selects the order of _id
		err := t.each(ctx, bson.M{"$and": q.conditions}, q.options.SetProjection(t.keyProjection()).SetLimit(int64(most)), func(stored bson.Raw) (err error) {
			keys = append(keys, string(keyIn(stored, t.survey.KeyFields)))
			next, err = bson.Marshal(bson.M{idField: stored.Lookup(idField)})
			return err
		})
		if err != nil || len(keys) >= most {
			return keys, next, err
		}
	}
	return keys, nil, nil
}

// KeyValues implements rowsync.AuditedStore.
func (t *target) KeyValues(key string) (texts []string) {
	document, _ := bson.Marshal(fieldsOfKey(key)) // the server has sent them
	id := bson.Raw(document).Lookup(idField)
	var columns []plugins.Column
	for _, i := range t.sync.Key {
		columns = append(columns, t.setup.Columns[i])
	}
	values := plugins.NewBatch(columns)
	for i := range columns {
		var err error
		switch parts, isDocument := id.DocumentOK(); {
		case t.survey.KeyFields != nil:
			err = appendValue(&values.Columns[i], &columns[i], bson.Raw(document).Lookup(t.survey.KeyFields[i]))
		case t.layout.isWhole:
			err = appendID(&values.Columns[i], id)
		case isDocument && len(columns) > 1:
			err = appendValue(&values.Columns[i], &columns[i], parts.Lookup(t.layout.columns[t.sync.Key[i]].Name))
		default:
			err = appendValue(&values.Columns[i], &columns[i], id)
		}
		if err != nil || values.Columns[i].IsNull(0) {
			return nil
		}
	}
	values.EndRow(0)
	for _, text := range rowkey.Values(changelog.Values{Columns: columns, Batch: values}.Keys()[0]) {
		texts = append(texts, *text)
	}
	return texts
}
