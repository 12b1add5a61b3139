package sqlread

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// CounterLister is the reader of a database with a log. A log does not show how far sequences have come.
type CounterLister interface {
	// ListCounters returns the counters of each of some tables on the reader's server. It needs only a few queries.
	ListCounters(ctx context.Context, tables []sqlconn.Table) ([][]sqlconn.Counter, error)
}
