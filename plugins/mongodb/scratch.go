package mongodb

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ScratchTarget = (*target)(nil)

// Scratch implements plugins.ScratchTarget.
func (t *target) Scratch(ctx context.Context, _ string) (func(context.Context) error, error) {
	if err := t.connect(ctx); err != nil {
		return nil, err
	}
	before, err := t.collection.Database().ListCollectionNames(ctx, bson.M{"name": recordsCollection})
	return func(ctx context.Context) error {
		return t.failure("remove", t.removeScratch(ctx, len(before) > 0))
	}, t.failure("look for", err)
}

func (t *target) removeScratch(ctx context.Context, hadRecords bool) error {
	if err := t.collection.Drop(ctx); err != nil {
		return err
	}
	ids := bson.A{t.Collection, t.typesID(), t.notesID(), ledgerIDPrefix + ledger.Ledger{Table: t.Collection}.HeadName()}
	if _, err := t.records().DeleteMany(ctx, bson.M{idField: bson.M{"$in": ids}}); err != nil || hadRecords {
		return err
	}
	if left, err := t.records().CountDocuments(ctx, bson.M{}); left > 0 || err != nil {
		return err
	}
	return t.records().Drop(ctx)
}
