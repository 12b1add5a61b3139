package sqlschema

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Sequences reads and sets sequences by their names.
type Sequences interface {
	// List returns the sequences of a schema, each with its schema. The schema "" is that of the connection.
	// onlyFree leaves out those that belong to a column.
	List(ctx context.Context, query Query, schema string, onlyFree bool) ([]sqlconn.Table, error)
	// ListUnset returns the sequences of a schema that the sync of no table sets, because they number no column.
	ListUnset(ctx context.Context, query Query, schema string) ([]sqlconn.Table, error)
	// StateSQL is a query for one row. It has a number beyond all that the sequence has given, the increment, and the
	// last number that it can give.
	StateSQL(sequence sqlconn.Table) string
	// AdvanceSQL makes next the next number, unless the sequence has passed it. next has only digits and a sign.
	AdvanceSQL(sequence sqlconn.Table, next string) string
}

// NamesOf reads rows that have a schema and a name.
func NamesOf(rows [][]*string, err error) ([]sqlconn.Table, error) {
	names := make([]sqlconn.Table, len(rows))
	for i, row := range rows {
		sqlconn.Scan(row, &names[i].Schema, &names[i].Name)
	}
	return names, err
}
