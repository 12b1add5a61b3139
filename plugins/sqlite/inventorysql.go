package sqlite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// standardQuotes are those that other systems know, too.
const standardQuotes = sqltext.Quotes('"')

// listDefinitions returns the inventory.Definitions of one table, or of all if its name is empty.
func listDefinitions(ctx context.Context, query inventory.Query, table string) ([]inventory.Object, error) {
	list, err := inventory.Collect(ctx, query, []string{
		`SELECT iif(type = 'index', 'keys', type || 's'), tbl_name, iif(type IN ('index', 'trigger'), name, ''), sql
			FROM main.sqlite_schema WHERE sql IS NOT NULL AND (?1 = '' OR tbl_name = ?1 COLLATE NOCASE)`,
		`SELECT 'defaults', t.name, c.name, c.dflt_value` + ofColumn + ` AND c.dflt_value IS NOT NULL`,
	}, table)
	var parts []inventory.Object
	for i, o := range list {
		switch o.Kind {
		case inventory.Defaults:
			list[i].Detail = alterTable(o.Table) + "ALTER COLUMN " + standardQuotes.Quote(o.Name) + " SET DEFAULT (" + o.Detail + ")"
		case inventory.Tables:
			parts = append(parts, definitionsOfParts(o)...)
		}
	}
	return append(list, parts...), err
}

// definitionsOfParts takes the columns and the checks from the definition of their table.
func definitionsOfParts(table inventory.Object) (parts []inventory.Object) {
	add := func(kind inventory.Kind, name, definition string) {
		parts = append(parts, inventory.Object{Kind: kind, Table: table.Table, Name: name, Detail: alterTable(table.Table) + "ADD " + definition})
	}
	clauses := clausesOf(table.Detail)
	for _, c := range clauses {
		if c.column != "" {
			add(inventory.Columns, c.column, table.Detail[c.start:c.end])
		}
	}
	for _, c := range checksOf(table.Table, clauses) {
		add(inventory.Checks, c.name, "CONSTRAINT "+standardQuotes.Quote(c.name)+" CHECK "+c.condition.text)
	}
	return parts
}

func alterTable(name string) string { return "ALTER TABLE " + standardQuotes.Quote(name) + " " }
