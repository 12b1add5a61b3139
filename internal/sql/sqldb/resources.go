package sqldb

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Accesses implements sqlconn.Accessor.
func (db *Database) Accesses() []sqlconn.Access {
	ask := func(ctx context.Context, query string) ([]*string, error) {
		s, err := db.Connect(ctx)
		if err != nil {
			return nil, err
		}
		row, err := sqlconn.FirstRow(s.Query(ctx, query))
		return row, db.System.WrapError("look for views and partitions", err)
	}
	return []sqlconn.Access{db.Endpoint.Access("SELECT * FROM "+db.Quoted(db.Target), ask)}
}

// Resources describes the target table, so that the engine can tell whether a job writes into its source.
func (db *Database) Resources() []plugins.Resource {
	list := db.Endpoint.Resources(db.Config.Session)
	for i := range list {
		list[i] = db.Endpoint.WithQuestions(list[i], func(ctx context.Context, query string) ([]*string, error) {
			s, err := db.Connect(ctx)
			if err != nil {
				return nil, err
			}
			return sqlconn.FirstRow(s.Query(ctx, query))
		})
	}
	return list
}
