package mongodb

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/plugins"
)

// index is an index beside that of _id.
type index struct {
	Name           string
	Unique, Sparse bool
	Filter         bson.Raw `bson:"partialFilterExpression"`
	Key            bson.Raw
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

// Define implements plugins.Definer. The key is _id, if the job reads it.
func (r *reader) Define(ctx context.Context) (*plugins.Definition, error) {
	c, err := r.existing(ctx)
	if err != nil || c.Type != "collection" {
		return nil, err
	}
	d := &plugins.Definition{System: "mongodb", Name: r.Collection, Columns: make([]plugins.ColumnDefinition, len(r.setup.Columns))}
	if slices.ContainsFunc(r.setup.Columns, func(c plugins.Column) bool { return c.Name == idField && c.Kind != plugins.KindJSON }) {
		d.Key = []string{idField}
	}
	if !c.Options.Lookup("validator").IsZero() {
		d.Omitted = append(d.Omitted, "the validator")
	}
	indexes, err := r.indexes(ctx)
	for _, x := range indexes {
		d.Omitted = append(d.Omitted, "index "+x.Name)
	}
	return d, err
}

var _ plugins.SchemalessReader = (*reader)(nil)

// HasNoSchema lets weft diff read the fields that the other side has as columns.
func (r *reader) HasNoSchema() bool { return len(r.config.Column) == 0 }
