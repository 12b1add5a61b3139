package sqlread

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// Accesses implements sqlconn.Accessor.
func (r *Reader) Accesses() (list []sqlconn.Access) {
	for endpoint, e := range r.Job.Endpoints {
		ask := func(ctx context.Context, query string) ([]*string, error) {
			return r.db.QueryRow(ctx, endpoint, query)
		}
		for table := range e.Len() {
			query := "SELECT * FROM " + r.Job.FromItem(Split{Endpoint: endpoint, Table: table})
			if r.Job.Where != "" {
				query += " WHERE " + sqltext.Parenthesize(r.Job.Where)
			}
			access := e.Access(query, ask)
			access.IsOwnQuery = len(e.Queries) > 0
			list = append(list, access)
		}
	}
	return list
}
