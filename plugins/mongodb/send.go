package mongodb

import (
	"context"
	"errors"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/plugins"
)

// encodedRow is the document of the row with an index in its batch.
type encodedRow struct {
	index    int
	document bson.Raw
}

func (t *target) begin(ctx context.Context, a plugins.Attempt) (err error) {
	t.attempt, t.unitBytes = a, 0
	columns := a.Columns
	if t.tool() != native {
		columns = a.Target
		if t.converter, err = plugins.NewBatchConverter(a.Columns, a.Target, t.setup.Zone); err != nil {
			return err
		}
		t.converter.BlankIsNull()
	}
	if t.layout, _, err = t.layoutOf(columns); err != nil {
		return err
	}
	t.cutters = nil
	if t.tool() == native {
		for _, i := range t.layout.cutColumns() {
			t.cutters = append(t.cutters, timeCutter{column: i})
		}
		if slices.ContainsFunc(columns, plugins.Column.IsArray) || t.cutters != nil || len(t.survey.Numbers) > 0 {
			if t.converter, err = plugins.NewBatchConverter(columns, t.layout.columns, t.setup.Zone); err != nil {
				return err
			}
		}
	}
	return t.connect(ctx)
}

// encode begins with a batch, and returns the rows that are not refused.
func (t *target) encode(b *plugins.Batch) (rows []encodedRow) {
	t.refused.Reset(b.Rows)
	if t.converter != nil {
		t.converter.Convert(b, &t.refused)
	}
	for i := range t.cutters {
		t.cutters[i].cut(b, t.layout.columns[t.cutters[i].column].Name, &t.refused)
	}
	for i := range b.Rows {
		if t.refused.Has(i) {
			continue
		}
		if document, refusal := t.layout.document(b, i); refusal != nil {
			t.refused.Add(*refusal)
		} else {
			rows = append(rows, encodedRow{i, document})
		}
	}
	return rows
}

func (t *target) manifest(u plugins.Unit, store string) plugins.Manifest {
	u.Counters.BytesWritten, t.unitBytes = t.unitBytes, 0
	m := plugins.ManifestOf(t.attempt, u)
	m.Store = store
	return m
}

// insert adds documents. One whose key is taken by an equal document counts as written, because a unit may be repeated.
func (t *target) insert(ctx context.Context, into *mongo.Collection, rows []encodedRow) error {
	if len(rows) == 0 {
		return nil
	}
	documents := make([]any, len(rows))
	for i, row := range rows {
		documents[i] = row.document
		t.unitBytes += int64(len(row.document))
	}
	_, err := into.InsertMany(ctx, documents, options.InsertMany().SetOrdered(false))
	refusals, err := t.refusalsIn(err)
	for _, e := range refusals {
		row := rows[e.Index]
		if e.Code == codeDuplicateKey {
			stored, err := into.FindOne(ctx, t.layout.filterOf(row.document)).Raw()
			if err != nil && !errors.Is(err, mongo.ErrNoDocuments) {
				return t.failure("read", err)
			}
			if stored != nil && t.layout.isStoredIn(row.document, stored) {
				if t.marker == nil || t.marker.claim(stored) {
					continue
				}
				e.Message = "another row of the run is equal, and a unique index takes only one: " + e.Message
			}
		}
		t.refuse(rows, e)
	}
	return err
}

// upsert sends ordered operations, so the last row of a key wins.
func (t *target) upsert(ctx context.Context, rows []encodedRow) error {
	for _, row := range rows {
		t.unitBytes += int64(len(row.document))
	}
	for len(rows) > 0 {
		refusals, err := t.sendUpserts(ctx, rows, options.BulkWrite())
		if len(refusals) == 0 {
			return err
		}
		t.refuse(rows, refusals[0])
		rows = rows[refusals[0].Index+1:]
	}
	return nil
}

// upsertDistinct takes rows with different keys. A row may need the value in a unique index that another one gives up. Such
// rows are postponed if the run allows it. Otherwise they are sent again in the reverse order, for as long as that stores any.
func (t *target) upsertDistinct(ctx context.Context, rows []encodedRow) (postponed []encodedRow, _ error) {
	for _, row := range rows {
		t.unitBytes += int64(len(row.document))
	}
	for len(rows) > 0 {
		refusals, err := t.sendUpserts(ctx, rows, options.BulkWrite().SetOrdered(false))
		if err != nil {
			return nil, err
		}
		var again []encodedRow
		for _, e := range slices.Backward(refusals) {
			if e.Code == codeDuplicateKey && (t.sync.FailsAtDirtyRow || len(refusals) < len(rows)) {
				again = append(again, rows[e.Index])
			} else {
				t.refuse(rows, e)
			}
		}
		if t.sync.FailsAtDirtyRow {
			return again, t.postpone(ctx, again)
		}
		rows = again
	}
	return nil, nil
}

func (t *target) sendUpserts(ctx context.Context, rows []encodedRow, o *options.BulkWriteOptionsBuilder) ([]mongo.BulkWriteError, error) {
	operations := make([]mongo.WriteModel, len(rows))
	for i, row := range rows {
		operations[i] = t.layout.upsert(row.document)
	}
	_, err := t.collection.BulkWrite(ctx, operations, o)
	return t.refusalsIn(err)
}

func (t *target) refuse(rows []encodedRow, e mongo.BulkWriteError) {
	t.refused.Add(plugins.RowError{Index: rows[e.Index].index, Code: plugins.RowConstraint, Cause: e.Message})
}

// documentCodes are the errors that the values of one document cause, beside a validator and a unique index:
//
//	2, 14, 22, 28, 53, 56, 57, 66  a value, a name or a path that the server refuses, such as an array as _id
//	15, 10334, 17419, 17420        the document is too deep, or too large after an update
//	52, 55                         a name with $, or a broken reference
//	171, 16746                     an index cannot take two arrays, or an ambiguous name
//	201, 16755, 16766, 16756       an index cannot take a location, or an array
//	17261, 17262, 13026, 13027     a text index cannot take a language, or a flat one a point
var documentCodes = []int{codeDuplicateKey, codeValidation, 2, 14, 15, 22, 28, 52, 53, 55, 56, 57, 66, 171, 201, 10334, 13026, 13027,
	16746, 16755, 16756, 16766, 17261, 17262, 17419, 17420}

// refusalsIn returns the documents that the server has refused, or else the failure.
func (t *target) refusalsIn(err error) ([]mongo.BulkWriteError, error) {
	bulk, ok := errors.AsType[mongo.BulkWriteException](err)
	for _, e := range bulk.WriteErrors {
		ok = ok && slices.Contains(documentCodes, e.Code)
	}
	if !ok || bulk.WriteConcernError != nil || len(bulk.WriteErrors) == 0 {
		return nil, t.failure("write to", err)
	}
	return bulk.WriteErrors, nil
}
