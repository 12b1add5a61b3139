package mongodb

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

// index is an index beside that of _id.
type index struct {
	Name           string
	Unique, Sparse bool
	Filter         bson.Raw `bson:"partialFilterExpression"`
	Key, Collation bson.Raw
	Lifetime       bson.RawValue `bson:"expireAfterSeconds"`
}

// hasAllDocuments reports whether a unique index refuses each second copy of a document.
func (x index) hasAllDocuments() bool {
	return !x.Sparse && x.Filter == nil && x.Key.Lookup(idField).IsZero()
}

func (s *session) indexes(ctx context.Context) (list []index, _ error) {
	cursor, err := s.collection.Indexes().List(ctx)
	if err == nil {
		err = cursor.All(ctx, &list)
	}
	return slices.DeleteFunc(list, func(x index) bool { return x.Name == "_id_" }), s.failure("list the indexes of", err)
}

// visibleIndexes returns none if the user may not list them.
func (s *session) visibleIndexes(ctx context.Context) ([]index, error) {
	list, err := s.indexes(ctx)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	return list, err
}

// optionWords names the options of a collection that change what it holds, or what its queries find.
var optionWords = map[string]string{"validator": "the validator", "collation": "the collation", "capped": "the limit of a capped collection",
	"timeseries": "the options of a time series", "clusteredIndex": "the clustered index", "expireAfterSeconds": "expireAfterSeconds",
	"changeStreamPreAndPostImages": "changeStreamPreAndPostImages", "encryptedFields": "encryptedFields"}

// Define implements plugins.Definer. The key is _id, if the job reads it.
func (r *reader) Define(ctx context.Context) (*plugins.Definition, error) {
	c, err := r.existing(ctx)
	if err != nil || c.Type == "view" {
		return nil, err
	}
	d := &plugins.Definition{System: "mongodb", Name: r.Collection, Columns: make([]plugins.ColumnDefinition, len(r.setup.Columns))}
	isID := func(c plugins.Column) bool { return c.Name == idField && c.Kind != plugins.KindJSON }
	if c.Type == "collection" && slices.ContainsFunc(r.setup.Columns, isID) { // a time series may repeat it
		d.Key = []string{idField}
	}
	settings, _ := c.Options.Elements() // the server has sent them, or none
	for _, setting := range settings {
		if words := optionWords[setting.Key()]; words != "" {
			omission.Add(d, omission.Note(words))
		}
	}
	indexes, err := r.indexes(ctx)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		omission.Add(d, omission.Note("any indexes and options, which the user may not see"))
		return d, nil
	}
	for _, x := range indexes {
		omission.Add(d, plugins.Omission{Kind: omission.Index, Name: x.Name, Text: "index " + x.Name})
	}
	return d, err
}

var _ plugins.SchemalessReader = (*reader)(nil)

// HasNoSchema lets weft diff read the fields that the other side has as columns.
func (r *reader) HasNoSchema() bool { return len(r.config.Column) == 0 }
