package sqlite

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// quotes enclose the names of SQLite.
const quotes = sqltext.Quotes('"')

// keyText formats an expression for a sqlread.Tuple.
func keyText(kind plugins.Kind, expression string) string {
	if kind == plugins.KindBytes {
		return "lower(hex(" + expression + "))"
	}
	return expression
}

// valueText is sqldb.Linker.Text. Without the CAST the driver respells a time.
func valueText(kind plugins.Kind, expression string) string {
	if kind == plugins.KindDate || kind == plugins.KindDatetime || kind == plugins.KindTimestamp {
		return "CAST(" + expression + " AS TEXT)"
	}
	return keyText(kind, expression)
}

// misordered is sqlread.SQL.Misordered. Only numbers and the texts of nearby days can be such values, so an index finds
// them. A number is a Julian day, or counts seconds or, from 12 digits on, milliseconds.
func misordered(column, literal string) string {
	return fmt.Sprintf("(%[1]s BETWEEN date(%[2]s, '-2 days') AND %[2]s AND julianday(%[1]s) > julianday(%[2]s) OR "+
		"%[1]s < '' AND julianday(iif(%[1]s < 1e11, %[1]s, %[1]s / 1e3), 'auto') > julianday(%[2]s))", column, literal)
}

func createCheckpoints(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + table + ` ("run" TEXT NOT NULL, "split" INTEGER NOT NULL, "generation" INTEGER NOT NULL, "attempt" INTEGER NOT NULL, ` +
		`"sequence" INTEGER NOT NULL, "manifest" TEXT NOT NULL, "changed" TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY ("run", "split")) WITHOUT ROWID`
}

// createLike creates a copy of a table's definition from its stored SQL. SQLite has no CREATE TABLE
// LIKE.
func createLike(ctx context.Context, c sqldb.Conn, t, like sqlconn.Table) error {
	rows, err := c.Query(ctx, "SELECT type, sql FROM main.sqlite_schema WHERE lower(tbl_name) = lower(?) AND "+
		"(type = 'table' OR type = 'index' AND sql LIKE 'CREATE UNIQUE%') ORDER BY type = 'index', rowid", t.Name)
	for i, row := range rows {
		statement := "CREATE TABLE IF NOT EXISTS " + like.Quoted(quotes)
		if *row[0] == "index" {
			index := sqlconn.Table{Schema: like.Schema, Name: fmt.Sprint(like.Name, "_", i)}
			statement = "CREATE UNIQUE INDEX IF NOT EXISTS " + index.Quoted(quotes) + " ON " + quotes.Quote(like.Name)
		}
		if _, err := c.Exec(ctx, statement+" "+definitionOf(*row[1])); err != nil {
			return err
		}
	}
	return err
}

// definitionOf returns a CREATE statement from its first unquoted parenthesis on.
func definitionOf(statement string) string {
	for t := range (sqltext.Syntax{Quotes: "'\"`["}).Scan(statement) {
		if t.Text == "(" {
			return statement[t.Offset:]
		}
	}
	return ""
}

// refuseStaging refuses a table with enforced foreign keys to it. Deleting its rows could delete
// rows of other tables.
func refuseStaging(ctx context.Context, c sqldb.Conn, target sqlconn.Table) error {
	keys, err := readForeignKeys(ctx, c.Query, sqlcatalog.KeysTo(target, sqlcatalog.WithSession))
	if keys = keys.Checked(); err != nil || len(keys) == 0 {
		return err
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "prepare the staging of " + target.String(),
		Err: fmt.Errorf("table %s has a foreign key that points to it", keys[0].Child.Name)}).WithAdvice(sqldb.Parents{}.ReplaceHint())
}
