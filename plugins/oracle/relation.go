package oracle

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// findRelation is sqlconn.System.FindRelation. It follows a synonym as it does a view.
func findRelation(ctx context.Context, query sqlconn.RowQuery, name sqltext.Name, viewSchema string) (r sqlconn.Relation, _ error) {
	owner, object := "SYS_CONTEXT('USERENV', 'CURRENT_SCHEMA')", sqltext.QuoteText(name.Part(0, strings.ToUpper))
	if schema := cmp.Or(name.Part(1, strings.ToUpper), viewSchema); schema != "" {
		owner = sqltext.QuoteText(schema)
	}
	row, err := query(ctx, "SELECT owner, object_type FROM all_objects WHERE owner = "+owner+" AND object_name = "+object+" AND object_type IN ('TABLE', 'VIEW')")
	if err != nil {
		return r, err
	}
	if row == nil {
		if len(name) == 1 {
			owner += ", 'PUBLIC'"
		}
		return findSynonym(ctx, query, owner, object)
	}
	r = sqlconn.Relation{ID: sqlconn.Text(row[0]) + "." + object, Schema: sqlconn.Text(row[0])}
	if sqlconn.Text(row[1]) != "VIEW" {
		return r, nil
	}
	if row, err = query(ctx, "SELECT text FROM all_views WHERE owner = "+owner+" AND view_name = "+object); len(row) == 1 {
		r.Query = sqlconn.Text(row[0])
	}
	r.IsHidden = r.Query == ""
	return r, err
}

// findSynonym takes literals. It leaves out a synonym for a table of another database.
func findSynonym(ctx context.Context, query sqlconn.RowQuery, owners, name string) (sqlconn.Relation, error) {
	row, err := query(ctx, "SELECT owner, table_owner, table_name, db_link FROM all_synonyms WHERE owner IN ("+owners+") AND synonym_name = "+name+
		" ORDER BY CASE owner WHEN 'PUBLIC' THEN 1 ELSE 0 END")
	if len(row) != 4 || row[3] != nil {
		return sqlconn.Relation{}, err
	}
	table := sqlconn.Table{Schema: sqlconn.Text(row[1]), Name: sqlconn.Text(row[2])}
	return sqlconn.Relation{ID: sqlconn.Text(row[0]) + "." + name, Query: "SELECT * FROM " + table.Quoted(quotes)}, nil
}
