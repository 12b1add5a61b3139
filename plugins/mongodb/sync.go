package mongodb

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// recordsCollection has one document for each synced collection of its database, the fieldTypes, the collectionNotes, the
// postponed rows, and the ledgers.
const recordsCollection = "weft_sync"

// reloadHint says how a sync gets past documents whose _id it cannot change.
func (t *target) reloadHint() string {
	return fmt.Sprintf("sync into a new collection, or empty this one with db.getCollection(%q).deleteMany({}) and sync again", t.Collection)
}

// syncRows writes the rows that differ from their documents.
func (t *target) syncRows(ctx context.Context, rows []encodedRow) error {
	keys, places := make([]string, len(rows)), make(map[string]int, len(rows))
	for i, row := range rows {
		keys[i] = string(keyIn(row.document, t.survey.KeyFields))
		places[keys[i]] = i
	}
	states, isLive := make([]plugins.RowState, len(rows)), make([]bool, len(rows))
	err := t.each(ctx, withKeys(keys), options.Find(), func(stored bson.Raw) error {
		i, ok := places[string(keyIn(stored, t.survey.KeyFields))]
		if !ok && t.survey.KeyFields != nil {
			return fault.Fatal(plugins.ReasonSchema, "give its key the type that the other documents have",
				"the key of document %s in %s is an array, or another type of number than that of its row", stored.Lookup(idField), t.namespace())
		}
		if !ok {
			return fault.Fatal(plugins.ReasonSchema, t.reloadHint(), "an _id in %s has another type of number than its row", t.namespace())
		}
		states[i], isLive[i] = plugins.RowDifferent, stored.Lookup(t.config.Sync.MarkColumn()).Type != bson.TypeDateTime
		if t.layout.isStoredIn(rows[i].document, stored) {
			states[i] = plugins.RowEqual
		}
		return nil
	})
	if err != nil {
		return err
	}
	var changed []encodedRow
	for i, row := range rows {
		if states[i] != plugins.RowEqual {
			changed = append(changed, row)
		}
	}
	postponed, err := t.writeChanged(ctx, changed)
	if err != nil {
		return err
	}
	for _, row := range postponed {
		if i := places[string(keyIn(row.document, t.survey.KeyFields))]; !isLive[i] {
			states[i] = plugins.RowPostponed
		}
	}
	for i, row := range rows {
		if !t.refused.Has(row.index) {
			t.sync.NoteRow([]byte(keys[i]), states[i])
		}
	}
	return nil
}

// writeChanged returns the rows that it has left to the commit.
func (t *target) writeChanged(ctx context.Context, rows []encodedRow) (postponed []encodedRow, _ error) {
	if len(rows) == 0 || t.comparesOnly {
		return nil, nil
	}
	if err := t.sync.Confirm(ctx); err != nil {
		return nil, err
	}
	return t.upsertDistinct(ctx, rows)
}

func (t *target) each(ctx context.Context, filter bson.M, o *options.FindOptionsBuilder, visit func(bson.Raw) error) error {
	if err := t.connect(ctx); err != nil {
		return err
	}
	cursor, err := t.collection.Find(ctx, filter, o)
	if err != nil {
		return t.failure("read", err)
	}
	defer cursor.Close(ctx)
	for cursor.Next(ctx) {
		if err := visit(cursor.Current); err != nil {
			return err
		}
	}
	return t.failure("read", cursor.Err())
}

var (
	_ plugins.KeyDeleter = (*directWriter)(nil)
	_ plugins.SyncTarget = (*stagedWriter)(nil)
	_ rowsync.Appender   = (*target)(nil)
)

// AppendsInserts implements rowsync.Appender. Rows without a key are staged, and a repeated merge finds them by their _id.
func (t *target) AppendsInserts() {}

// UseSync implements plugins.SyncTarget.
func (t *target) UseSync(run plugins.SyncRun) { t.sync = run }

// subject names the target in messages.
func (t *target) subject() string { return "collection " + t.namespace() }

func (t *target) syncInfo() plugins.SyncInfo {
	key := t.layout.key
	if t.survey.KeyFields != nil || t.setup.Peer != nil && hasIDTexts(t.layout.columns) { // only the reader of a collection writes each id in one way
		key = t.layout.keyColumns()
	}
	return plugins.SyncInfo{SyncAbilities: plugins.SyncAbilities{WithKey: plugins.SyncDifferences, WithoutKey: plugins.SyncReplace},
		TakesStream: true, IsOn: t.config.syncs(), Name: t.subject(), Table: plugins.SyncTable{HasKey: !t.survey.IsStaged, Key: key}}
}

func (t *target) records() *mongo.Collection {
	return t.collection.Database().Collection(recordsCollection)
}

// LoadRecord implements plugins.SyncTarget. A collection that was created again has another UUID, and so no record.
func (t *target) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	uuid, err := t.currentUUID(ctx)
	if uuid == "" {
		return plugins.SyncRecord{}, err
	}
	var stored struct {
		Text string `bson:"claim"`
	}
	err = t.records().FindOne(ctx, bson.M{idField: t.Collection, "uuid": uuid}).Decode(&stored)
	if errors.Is(err, mongo.ErrNoDocuments) {
		return plugins.SyncRecord{}, nil
	}
	return plugins.SyncRecord{Text: stored.Text}, t.failure(fmt.Sprintf("read %s for", recordsCollection), err)
}

// SwapRecord implements plugins.SyncTarget. If the filter misses another record, the upsert collides with it.
func (t *target) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	uuid, err := t.currentUUID(ctx)
	if err != nil {
		return err
	}
	isOld := bson.M{idField: t.Collection, "$or": bson.A{bson.M{"claim": change.Old}, bson.M{"uuid": bson.M{"$ne": uuid}}}}
	_, err = t.records().ReplaceOne(ctx, isOld, bson.M{"uuid": uuid, "claim": change.New}, options.Replace().SetUpsert(true))
	if hasCode(err, codeDuplicateKey) {
		return plugins.ErrRecordChanged
	}
	return t.failure(fmt.Sprintf("write %s for", recordsCollection), err)
}

// EachKey implements plugins.KeyedTarget.
func (t *target) EachKey(ctx context.Context, only plugins.KeyBatches, visit plugins.KeyVisitor) error {
	if only != nil {
		return t.KeyFinder().Find(ctx, only, visit)
	}
	return t.eachUnmarked(ctx, bson.M{}, visit)
}

// lookUpKeys visits those of the keys whose rows exist without a mark.
func (t *target) lookUpKeys(ctx context.Context, keys []string, visit plugins.KeyVisitor) error {
	return t.eachUnmarked(ctx, withKeys(keys), visit)
}

func (t *target) eachUnmarked(ctx context.Context, filter bson.M, visit plugins.KeyVisitor) error {
	if mark := t.config.Sync.MarkColumn(); mark != "" {
		filter[mark] = nil
	}
	o := options.Find().SetProjection(t.keyProjection())
	if t.survey.KeyFields == nil {
		o.SetHint(byID(1))
	}
	return t.each(ctx, filter, o, func(stored bson.Raw) error {
		key := keyIn(stored, t.survey.KeyFields)
		return visit(key, key)
	})
}

// DeleteKeys implements plugins.KeyDeleter.
func (t *target) DeleteKeys(ctx context.Context, keys []string) error {
	_, err := t.collection.DeleteMany(ctx, withKeys(keys))
	return t.failure("delete from", err)
}

// MarkKeys implements plugins.KeyDeleter.
func (t *target) MarkKeys(ctx context.Context, keys []string, at time.Time) error {
	_, err := t.collection.UpdateMany(ctx, withKeys(keys), bson.M{"$set": bson.M{t.config.Sync.MarkColumn(): at}})
	return t.failure("mark the deleted rows of", err)
}

// keysOf returns the keys of converted rows that are not refused.
func (t *target) keysOf(_ context.Context, b *plugins.Batch, target []plugins.Column, refused *plugins.Refusals) (keys []string, _ error) {
	l, _, err := t.layoutOf(target)
	if err != nil {
		return nil, err
	}
	for row := range b.Rows {
		if refused.Has(row) {
			continue
		}
		if l.isWhole {
			id, err := parseID(string(b.Columns[0].Bytes(row)))
			if err != nil {
				return nil, err
			}
			keys = append(keys, string(keyOf(id)))
		} else if document, refusal := l.document(b, row); refusal == nil {
			keys = append(keys, string(keyIn(document, t.survey.KeyFields)))
		}
	}
	return keys, nil
}
