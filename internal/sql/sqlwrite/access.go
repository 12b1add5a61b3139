package sqlwrite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Accesses implements sqlconn.Accessor.
func (w *Writer) Accesses() []sqlconn.Access {
	ask := func(ctx context.Context, query string) ([]*string, error) {
		s, err := w.Connect(ctx)
		if err != nil {
			return nil, err
		}
		row, err := sqlconn.FirstRow(s.Query(ctx, query))
		return row, w.System.WrapError("look for views and partitions", err)
	}
	return []sqlconn.Access{w.endpoint.Access("SELECT * FROM "+w.quoted(w.Target), ask)}
}
