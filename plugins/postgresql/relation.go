package postgresql

import (
	"context"
	"encoding/hex"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// relationSQL needs no privilege, not even for the schema. A materialized view has rows of its own, so it counts as a table.
const relationSQL = `SELECT c.oid::text, CASE WHEN c.relkind = 'v' THEN pg_get_viewdef(c.oid) END,
	array_to_string(ARRAY(WITH RECURSIVE part(id) AS (SELECT inhrelid FROM pg_inherits WHERE inhparent = c.oid
		UNION SELECT i.inhrelid FROM pg_inherits i JOIN part ON i.inhparent = part.id) SELECT id FROM part), ' ')
	FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relname = `

// findRelation is sqlconn.System.FindRelation. The server writes the names in a view as this session must write them.
func findRelation(ctx context.Context, query sqlconn.RowQuery, name sqltext.Name, _ string) (r sqlconn.Relation, _ error) {
	place := " AND pg_table_is_visible(c.oid)"
	if schema := name.Part(1, strings.ToLower); schema != "" {
		place = " AND n.nspname = " + nameLiteral(schema)
	}
	row, err := query(ctx, relationSQL+nameLiteral(name.Part(0, strings.ToLower))+place)
	if len(row) != 3 {
		return r, wrapError("look for views and partitions", err)
	}
	texts := sqlconn.Texts(row)
	return sqlconn.Relation{ID: texts[0], Query: texts[1], Parts: strings.Fields(texts[2])}, nil
}

// nameLiteral does not depend on standard_conforming_strings.
func nameLiteral(name string) string {
	return "convert_from(decode('" + hex.EncodeToString([]byte(name)) + "', 'hex'), 'UTF8')::name"
}
