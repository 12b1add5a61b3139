package mongodb

import (
	"context"
	"errors"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
)

// collectionNotes is a document in recordsCollection. It has what a collection no longer shows when it is empty.
type collectionNotes struct {
	// UUID identifies the collection. It is empty if there are no notes.
	UUID string `bson:"uuid"`
	// HasOwnIDs says that rows have found their documents by fields, and that the ids belong to the owner.
	HasOwnIDs bool `bson:"ownIds"`

	// isStale says that the notes were those of a collection that has been dropped.
	isStale bool
}

func (t *target) notesID() string { return t.Collection + "$notes" }

// loadNotes returns none if the user may not read them.
func (t *target) loadNotes(ctx context.Context) (notes collectionNotes, _ error) {
	uuid, err := t.currentUUID(ctx)
	if uuid == "" {
		return notes, err
	}
	switch err = t.records().FindOne(ctx, bson.M{idField: t.notesID()}).Decode(&notes); {
	case errors.Is(err, mongo.ErrNoDocuments), hasCode(err, codeUnauthorized):
		return collectionNotes{}, nil
	case err == nil && notes.UUID != uuid:
		return collectionNotes{isStale: true}, nil
	}
	return notes, t.failure("read "+recordsCollection+" for", err)
}

// storeNotes follows the plan. Only a collection with its own ids or with a TTL index gets notes.
func (t *target) storeNotes(ctx context.Context) error {
	old, err := t.loadNotes(ctx)
	if err != nil {
		return err
	}
	next := collectionNotes{HasOwnIDs: old.HasOwnIDs && t.survey.HadRows}
	if t.survey.KeyFields != nil {
		next.HasOwnIDs = t.survey.HasOwnIDs
	}
	if next.HasOwnIDs == old.HasOwnIDs && !old.isStale && (old.UUID != "" || !t.survey.Expires) {
		return nil
	}
	if next.UUID, err = t.currentUUID(ctx); err != nil {
		return err
	}
	_, err = t.records().ReplaceOne(ctx, bson.M{idField: t.notesID()}, next, options.Replace().SetUpsert(true))
	if hasCode(err, codeUnauthorized) {
		return nil
	}
	return t.failure("write "+recordsCollection+" for", err)
}
