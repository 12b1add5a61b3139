package sqlite

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseSync is sqldb.Merger.Refuse.
func refuseSync(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	if err := refuseEnforcedKeys(ctx, c, t); err != nil {
		return err
	}
	return refuseOtherSpellings(ctx, c, t)
}

// refuseOtherSpellings looks for a time in the primary key that weft would write as another text. A comparison takes both
// for equal, but the statements that change the row would miss it.
func refuseOtherSpellings(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	op := "sync " + t.String()
	columns, key, err := readColumns(ctx, c.Query, t)
	for _, column := range columns {
		declared := strings.ToUpper(column.Type)
		isTime := strings.HasPrefix(declared, "DATE") || strings.HasPrefix(declared, "TIME")
		if !isTime || !slices.Contains(key, column.Name) {
			continue
		}
		const isOther = "typeof(%[1]s) IN ('integer', 'real') OR %[1]s GLOB '*[TZ+]*' OR %[1]s GLOB '*:*-*' OR %[1]s GLOB '*.*000' OR " +
			"%[1]s GLOB '*.?' OR %[1]s GLOB '*.??' OR %[1]s GLOB '*.????' OR %[1]s GLOB '*.?????' OR %[1]s GLOB '*.???????*' OR %[1]s GLOB '* ??:??'"
		rows, err := c.Query(ctx, "SELECT 1 FROM "+t.Quoted(quotes)+" WHERE "+fmt.Sprintf(isOther, quotes.Quote(column.Name))+" LIMIT 1")
		if err != nil {
			return wrapError(op, err)
		}
		if len(rows) > 0 {
			return sqlconn.Fatal(op, plugins.ReasonConfig, "delete the rows of the table in the target, and sync again",
				"the key column %q has a time that is not spelled as 2006-01-02 15:04:05.123, so weft cannot find its row", column.Name)
		}
	}
	return wrapError(op, err)
}

// refuseEnforcedKeys refuses a session that checks foreign keys. A checked key could pass a delete on to rows that the source still has.
func refuseEnforcedKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	if isOn, err := checksKeys(ctx, c); !isOn {
		return err
	}
	return sqlconn.Fatal("sync "+t.String(), plugins.ReasonConfig, "remove the pragma; weft looks for orphans at the end", "the session has PRAGMA foreign_keys on")
}

// rowContent is sqldb.Merger.Content. quote() would end a text at its first zero byte.
func rowContent(columns []sqldb.TargetColumn) string {
	const perGroup = 100 // the depth of an expression is limited
	var groups []string
	for some := range slices.Chunk(columns, perGroup) {
		var names []string
		for _, c := range some {
			names = append(names, quotes.Quote(c.Name))
		}
		groups = append(groups, sqldb.JoinEach("iif(typeof(%[1]s) = 'text', 't' || hex(%[1]s), quote(%[1]s)) || ','", names, " || "))
	}
	return "(" + sqldb.JoinEach("(%s)", groups, " || ") + ")"
}
