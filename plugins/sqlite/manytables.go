package sqlite

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// listSchema lists the tables of the file, which has no schemas and no estimates. Virtual tables count as views.
func listSchema(ctx context.Context, query sqldriver.QueryFunc, schema string) ([]plugins.Table, error) {
	if schema != "" && schema != "main" {
		return nil, nil
	}
	return sqlread.ScanTables(query(ctx, `SELECT '', name, -1, -1, type <> 'table' FROM pragma_table_list
		WHERE schema = 'main' AND type <> 'shadow' AND name NOT LIKE 'sqlite\_%' ESCAPE '\'`))
}

// tableID spells the name of a table as the function lower of SQLite does, which changes only the letters of ASCII.
func tableID(t sqlconn.Table) string {
	return strings.Map(func(r rune) rune { return pick.If(r <= unicode.MaxASCII, unicode.ToLower(r), r) }, t.Name)
}

// readLineage implements sqldb.Parents.Lineage. A session checks foreign keys only after a pragma.
func readLineage(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlcatalog.Lineage, error) {
	keys, err := readForeignKeys(ctx, c.Query, sqlcatalog.KeysFrom(t, sqlcatalog.WithParent|sqlcatalog.WithSession))
	return sqlcatalog.LineageOf(tableID(t), keys, tableID), err
}

// orphansOf implements sqldb.Parents.Orphans.
func orphansOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (violating []string, _ error) {
	keys, err := readForeignKeys(ctx, c.Query, sqlcatalog.KeysTo(t, 0))
	if err != nil {
		return nil, err
	}
	for _, k := range slices.CompactFunc(keys, func(a, b sqlcatalog.ForeignKey) bool { return a.Child == b.Child }) {
		if sqlconn.IsOwn(k.Child.Name) {
			continue
		}
		rows, err := c.Query(ctx, "SELECT 1 FROM pragma_foreign_key_check(?1) WHERE lower(parent) = lower(?2) LIMIT 1", k.Child.Name, t.Name)
		if err != nil {
			return nil, err
		}
		if len(rows) > 0 {
			violating = append(violating, k.Child.Name)
		}
	}
	return violating, nil
}
