package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// sequenceSystem implements sqlschema.Sequences. Only MariaDB has any, and none belongs to a column.
type sequenceSystem struct{}

func (sequenceSystem) List(ctx context.Context, query sqlschema.Query, schema string, _ bool) ([]sqlconn.Table, error) {
	return sqlschema.NamesOf(query(ctx, "SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema = "+schemaOrDefault+
		" AND table_type = 'SEQUENCE' ORDER BY 2", schema))
}

// ListUnset returns all sequences, because a sync sets only auto-increments.
func (s sequenceSystem) ListUnset(ctx context.Context, query sqlschema.Query, schema string) ([]sqlconn.Table, error) {
	return s.List(ctx, query, schema, true)
}

// StateSQL skips the cached numbers, because the server does not tell how many of them it has given.
func (sequenceSystem) StateSQL(sequence sqlconn.Table) string {
	return "SELECT next_not_cached_value, increment, IF(increment < 0, minimum_value, maximum_value) FROM " + sequence.Quoted(quotes)
}

// AdvanceSQL relies on the server, which ignores a number that the sequence has passed.
func (sequenceSystem) AdvanceSQL(sequence sqlconn.Table, next string) string {
	return "DO SETVAL(" + sequence.Quoted(quotes) + ", " + next + ", 0)"
}
