package sqlite

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Parts of the queries of listObjects. ?1 is the table, or empty for all.
const (
	selected = ` t.schema = 'main' AND t.name NOT LIKE 'sqlite\_%' ESCAPE '\' AND (?1 = '' OR t.name = ?1 COLLATE NOCASE)`
	ordinary = ` WHERE t.type = 'table' AND` + selected
	ofIndex  = ` FROM pragma_table_list t, pragma_index_list(t.name) i, pragma_index_xinfo(i.name) c` + ordinary
	ofColumn = ` FROM pragma_table_list t, pragma_table_xinfo(t.name) c` + ordinary
	keyKinds = `iif(i."unique", 'keys', 'indexes'), t.name, i.name`
	isRowid  = ` AND c.pk AND NOT EXISTS (SELECT 1 FROM pragma_index_list(t.name) WHERE origin = 'pk')`
)

// listObjects is an inventory.Func. A virtual table counts as a table, and in derivations as a view.
func listObjects(ctx context.Context, query inventory.Query, r inventory.Request) ([]inventory.Object, error) {
	switch r.Part {
	case inventory.AllSchemas:
		return nil, nil
	case inventory.Definitions:
		return listDefinitions(ctx, query, r.Table)
	case inventory.Derivations:
		views, err := inventory.Collect(ctx, query, []string{`SELECT 'views', name, '', sql FROM main.sqlite_schema WHERE type IN ('view', 'table') AND rootpage = 0`})
		if err != nil {
			return nil, err
		}
		keys, err := readForeignKeys(ctx, query, sqlcatalog.AllKeys(sqlcatalog.WithReferences))
		return append(views, inventory.DerivationsOf(keys)...), err
	}
	list, err := inventory.Collect(ctx, query, []string{
		`SELECT iif(type = 'view', 'views', 'tables'), name FROM pragma_table_list t WHERE type <> 'shadow' AND` + selected,
		`SELECT 'columns', t.name, c.name` + ofColumn,
		`SELECT 'defaults', t.name, c.name` + ofColumn + ` AND upper(c.dflt_value) <> 'NULL'`,
		`SELECT 'sequences', t.name, c.name` + ofColumn + isRowid,
		`SELECT 'keys', t.name, 'primary key', c.name` + ofColumn + isRowid,
		`SELECT ` + keyKinds + `, c.name` + ofIndex + ` AND c.key AND i."unique"`,
		`SELECT ` + keyKinds + ofIndex + ` AND i.partial`,
		`SELECT 'collations of keys', t.name, c.name` + ofIndex + ` AND c.key AND i."unique" AND upper(c.coll) <> 'BINARY'`,
		`SELECT 'triggers', tbl_name, name FROM main.sqlite_schema WHERE type = 'trigger' AND (?1 = '' OR tbl_name = ?1 COLLATE NOCASE)`,
	}, r.Table)
	if err != nil {
		return nil, err
	}
	keys, err := readForeignKeys(ctx, query, sqlcatalog.KeysInSchema("", r.Table, sqlcatalog.WithReferences))
	if err != nil {
		return nil, err
	}
	for i, k := range keys {
		keys[i].Name = k.Parent.Name + " (" + k.Name + ")"
	}
	list = append(list, inventory.ContentsOf(keys)...)
	rows, err := query(ctx, `SELECT name, sql FROM main.sqlite_schema WHERE type = 'table' AND rootpage > 0 AND (?1 = '' OR name = ?1 COLLATE NOCASE)`, r.Table)
	if err != nil {
		return nil, err
	}
	collations := map[columnName]string{}
	for _, row := range rows {
		add := func(kind inventory.Kind, name, detail string) {
			list = append(list, inventory.Object{Kind: kind, Table: sqlconn.Text(row[0]), Name: name, Detail: detail})
		}
		clauses := clausesOf(sqlconn.Text(row[1]))
		for _, check := range checksOf(sqlconn.Text(row[0]), clauses) {
			add(inventory.Checks, check.name, "")
		}
		for _, c := range clauses {
			collations[columnName{sqlconn.Text(row[0]), c.column}] = c.collation
			if c.expression != "" {
				add(inventory.Generated, c.column, c.expression)
			}
			if c.collation != "" && c.collation != "BINARY" {
				add(inventory.Collations, c.column, "")
			}
			for _, column := range c.deferred {
				add(inventory.Deferred, strings.Join(c.deferred, "_"), column)
			}
		}
	}
	indexes, err := listIndexColumns(ctx, query, r.Table, collations)
	return append(list, indexes...), err
}

// columnName is a column with its table.
type columnName struct{ table, column string }

// listIndexColumns lists the indexes that are not unique. A column with another collation than its own counts as an
// expression, because no plain index can replace it. collations has those that the columns declare.
func listIndexColumns(ctx context.Context, query inventory.Query, table string, collations map[columnName]string) (list []inventory.Object, _ error) {
	rows, err := query(ctx, `SELECT t.name, i.name, c.name, c.coll`+ofIndex+` AND c.key AND NOT i."unique"`, table)
	for _, row := range rows {
		o, collation := inventory.Object{Kind: inventory.Indexes}, ""
		sqlconn.Scan(row, &o.Table, &o.Name, &o.Detail, &collation)
		if !strings.EqualFold(collation, cmp.Or(collations[columnName{o.Table, o.Detail}], "BINARY")) {
			o.Detail = ""
		}
		list = append(list, o)
	}
	return list, err
}
