package mongodb

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A row of a sync may need the value in a unique index that another document still has. That document may be deleted by the
// commit, or changed by a later batch. So the row is postponed: it waits in recordsCollection, and the commit writes it after
// the deletes. A run that tolerates dirty rows postpones none, because a commit cannot make a row dirty.

// opPostponed is the operation of a commit that writes the postponed rows.
const opPostponed = "writePostponed"

// mostPostponed limits the rows that the commit holds in its memory, and in one transaction.
const mostPostponed = 100_000

// postponedRow is a document in recordsCollection. The row is binary, so that the server does not check its names.
type postponedRow struct {
	Row []byte `bson:"row"`
}

// postponedPrefix begins the _id of each postponed row of the collection. ownPrefix begins those of this run.
func (t *target) postponedPrefix() string { return t.Collection + "$postponed$" }

func (t *target) ownPrefix() string {
	return fmt.Sprintf("%s%020d$", t.postponedPrefix(), t.setup.Planned.UnixMicro())
}

// idsBetween selects the documents of recordsCollection from one _id up to those that begin with another.
func idsBetween(first, lastPrefix string) bson.M {
	return bson.M{idField: bson.M{"$gte": first, "$lt": lastPrefix + "~"}}
}

// postpone stores rows until the commit. A repeated unit stores them under the same ids.
func (t *target) postpone(ctx context.Context, rows []encodedRow) error {
	if len(rows) == 0 {
		return nil
	}
	operations := make([]mongo.WriteModel, len(rows))
	for i, row := range rows {
		id := fmt.Sprintf("%s%x", t.ownPrefix(), sha256.Sum256(keyIn(row.document, t.survey.KeyFields)))
		operations[i] = mongo.NewReplaceOneModel().SetFilter(withID(id)).SetReplacement(postponedRow{row.document}).SetUpsert(true)
	}
	_, err := t.records().BulkWrite(ctx, operations)
	return t.failure("write "+recordsCollection+" for", err)
}

// planPostponed returns the operation for the postponed rows, if there are any. Those of an earlier run that has failed count too,
// because the operation removes them.
func (t *target) planPostponed(ctx context.Context) ([]plugins.Op, error) {
	if !t.config.syncs() || t.sync.CompareKeys == nil { // a stream postpones no row
		return nil, nil
	}
	if err := t.connect(ctx); err != nil {
		return nil, err
	}
	count, err := t.records().CountDocuments(ctx, idsBetween(t.postponedPrefix(), t.ownPrefix()), options.Count().SetLimit(1))
	if count == 0 {
		return nil, t.failure("read "+recordsCollection+" for", err)
	}
	return []plugins.Op{{Do: opPostponed, Label: "write the rows that take the unique values of others in " + t.subject(), IsLong: true}}, nil
}

// writePostponed does that operation. It may be repeated.
func (t *target) writePostponed(ctx context.Context) (err error) {
	if t.layout, _, err = t.layoutOf(t.setup.Columns); err != nil {
		return err
	}
	rows, err := t.readPostponed(ctx)
	if err == nil {
		err = t.sync.Confirm(ctx)
	}
	var refusals []mongo.BulkWriteError
	if err == nil && len(rows) > 0 {
		refusals, err = t.sendUpserts(ctx, rows, options.BulkWrite().SetOrdered(false))
	}
	if len(refusals) > 0 {
		err = t.reinsert(ctx, rows, refusals)
	}
	if err != nil {
		return err
	}
	_, err = t.records().DeleteMany(ctx, idsBetween(t.postponedPrefix(), t.ownPrefix()))
	return t.failure("write "+recordsCollection+" for", err)
}

func (t *target) readPostponed(ctx context.Context) (rows []encodedRow, _ error) {
	if err := t.connect(ctx); err != nil {
		return nil, err
	}
	var stored []postponedRow
	cursor, err := t.records().Find(ctx, idsBetween(t.ownPrefix(), t.ownPrefix()), options.Find().SetLimit(mostPostponed+1))
	if err == nil {
		err = cursor.All(ctx, &stored)
	}
	if len(stored) > mostPostponed {
		return nil, fault.Fatal(plugins.ReasonSchema, "drop the unique index, sync again, and create it again",
			"more than %d rows take a value in a unique index of %s that another document has", mostPostponed, t.subject())
	}
	for i, row := range stored {
		rows = append(rows, encodedRow{i, row.Row})
	}
	return rows, t.failure("read "+recordsCollection+" for", err)
}

// codeNoTransactions is the answer of a server that is no member of a replica set.
const codeNoTransactions = 20

// reinsert stores the refused rows, which may swap their values. One transaction deletes their documents, and inserts them
// with the new values and all their other fields.
func (t *target) reinsert(ctx context.Context, rows []encodedRow, refusals []mongo.BulkWriteError) error {
	session, err := t.collection.Database().Client().StartSession()
	if err != nil {
		return t.failure("write to", err)
	}
	defer session.EndSession(ctx)
	_, err = session.WithTransaction(ctx, func(ctx context.Context) (any, error) {
		var documents []any
		for _, e := range refusals {
			row := rows[e.Index].document
			stored, err := t.collection.FindOneAndDelete(ctx, t.layout.filterOf(row)).Raw()
			if err != nil && !errors.Is(err, mongo.ErrNoDocuments) {
				return nil, err
			}
			documents = append(documents, t.layout.merged(row, stored))
		}
		return t.collection.InsertMany(ctx, documents)
	})
	switch {
	case hasCode(err, codeNoTransactions):
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("correct the source, or let the row be dirty with %s. Rows can swap unique values only in a replica set", remedy.ErrorLimit),
			"%s refuses a row: %s", t.subject(), refusals[0].Message)
	case hasCode(err, codeDuplicateKey), hasCode(err, codeValidation):
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("correct the source or the index, and sync again. %s lets such a row be dirty", remedy.ErrorLimit),
			"%s refuses a row: %v", t.subject(), err)
	}
	return t.failure("write to", err)
}

// merged returns what an upsert of a row makes of its stored document. That is nil if there is none.
func (l layout) merged(row, stored bson.Raw) (document bson.D) {
	old, _ := stored.Elements() // the server has sent it
	for _, e := range old {
		value := row.Lookup(e.Key())
		switch {
		case l.isKept(e.Key()), value.IsZero() && !l.replaces && !slices.Contains(l.optional, e.Key()):
			document = append(document, bson.E{Key: e.Key(), Value: e.Value()})
		case !value.IsZero():
			document = append(document, bson.E{Key: e.Key(), Value: value})
		}
	}
	fields, _ := row.Elements() // weft has made it
	for _, e := range fields {
		if stored == nil || stored.Lookup(e.Key()).IsZero() {
			document = append(document, bson.E{Key: e.Key(), Value: e.Value()})
		}
	}
	return document
}
