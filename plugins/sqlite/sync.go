package sqlite

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseEnforcedKeys is sqlwrite.Merger.Refuse. A checked key could pass a delete on to rows that the source still has.
func refuseEnforcedKeys(ctx context.Context, c sqlwrite.Conn, t sqlconn.Table) error {
	if isOn, err := checksKeys(ctx, c); !isOn {
		return err
	}
	return sqlconn.Fatal("sync "+t.String(), plugins.ReasonConfig, "remove the pragma; weft looks for orphans at the end", "the session has PRAGMA foreign_keys on")
}

// allKeys is sqlwrite.Linker.Keys. The catalogue has no names of keys, and the session enforces none.
func allKeys(ctx context.Context, c sqlwrite.Conn) ([][]*string, error) {
	return c.Query(ctx, `SELECT '', s.name, 'number ' || k.id, '', k."table", k."from",
		coalesce(k."to", (SELECT name FROM pragma_table_info(k."table") WHERE pk = k.seq + 1)), 0, 0, 1
		FROM main.sqlite_schema s, pragma_foreign_key_list(s.name) k WHERE s.type = 'table' ORDER BY s.name, k.id, k.seq`)
}

// rowContent is sqlwrite.Merger.Content. quote() would end a text at its first zero byte.
func rowContent(columns []sqlwrite.TargetColumn) string {
	const perGroup = 100 // the depth of an expression is limited
	var groups []string
	for some := range slices.Chunk(columns, perGroup) {
		var names []string
		for _, c := range some {
			names = append(names, quotes.Quote(c.Name))
		}
		groups = append(groups, sqlwrite.JoinEach("iif(typeof(%[1]s) = 'text', 't' || hex(%[1]s), quote(%[1]s)) || ','", names, " || "))
	}
	return "(" + sqlwrite.JoinEach("(%s)", groups, " || ") + ")"
}
