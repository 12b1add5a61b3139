package mongodb

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*target)(nil)

// Contents implements plugins.ComparableWriter.
func (t *target) Contents(context.Context) (plugins.Contents, error) {
	c := plugins.Contents{Key: t.config.IDColumn}
	if len(t.config.ReplaceKey) > 0 {
		c.Key = t.config.ReplaceKey
	}
	c.NewReader = func(setup plugins.Setup) (plugins.Reader, error) {
		return newTargetReader(&ReaderConfig{Connection: t.config.Connection}, setup), nil
	}
	return c, nil
}

var _ rowsync.Searcher = (*reader)(nil)

// Narrow implements rowsync.Searcher. The reader asks only for the fields of Setup.Columns anyway.
func (r *reader) Narrow(_ context.Context, s rowsync.Search) error {
	if s.AnyOf == nil {
		return nil
	}
	var terms bson.A
	for _, n := range s.AnyOf {
		terms = append(terms, bson.M{n.Column: bson.M{"$in": n.Values}})
	}
	query, err := bson.MarshalExtJSON(bson.M{"$or": terms}, true, false)
	r.config.Query = string(query)
	return err
}
