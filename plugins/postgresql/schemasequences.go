package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// sequenceSystem implements sqlschema.Sequences.
type sequenceSystem struct{}

// The conditions for a sequence c that no column or extension owns, and for one that no default calls.
const (
	isFreeSequence     = " AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype IN ('a', 'i', 'e'))"
	isUncalledSequence = " AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND refclassid = 'pg_class'::regclass AND refobjid = c.oid)"
)

func (sequenceSystem) List(ctx context.Context, query sqlschema.Query, schema string, onlyFree bool) ([]sqlconn.Table, error) {
	return listSequences(ctx, query, schema, pick.If(onlyFree, isFreeSequence, ""))
}

func (sequenceSystem) ListUnset(ctx context.Context, query sqlschema.Query, schema string) ([]sqlconn.Table, error) {
	return listSequences(ctx, query, schema, isFreeSequence+isUncalledSequence)
}

func listSequences(ctx context.Context, query sqlschema.Query, schema, condition string) ([]sqlconn.Table, error) {
	return sqlschema.NamesOf(query(ctx, "SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'S' AND "+
		pick.If(schema == "", "pg_table_is_visible(c.oid)", "nspname = "+sqltext.QuoteText(schema))+condition+" ORDER BY 2"))
}

func (sequenceSystem) StateSQL(sequence sqlconn.Table) string {
	name := sequence.Quoted(quotes)
	return fmt.Sprintf("SELECT last_value::numeric + is_called::int * increment AS upcoming, increment, "+
		"CASE WHEN increment < 0 THEN minimum_value ELSE maximum_value END FROM %s AS counter, pg_sequence_parameters(%s::regclass) parameters", name, sqltext.QuoteText(name))
}

func (s sequenceSystem) AdvanceSQL(sequence sqlconn.Table, next string) string {
	return fmt.Sprintf("SELECT setval(%s, '%s', false) FROM (%s) state WHERE ('%[2]s' - upcoming) * increment > 0",
		sqltext.QuoteText(sequence.Quoted(quotes)), next, s.StateSQL(sequence))
}
