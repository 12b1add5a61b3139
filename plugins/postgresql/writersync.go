package postgresql

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// stateGeneratedAlways is the error for an UPDATE of a column that is GENERATED ALWAYS AS IDENTITY.
	stateGeneratedAlways = "428C9"
	// stateExclusion is that for a row whose new range meets the old one of a row that is updated later.
	stateExclusion = "23P01"
)

var merger = &sqldb.Merger{HasChecksums: true, Update: sqldb.UpdateFrom("UPDATE"), Overriding: overriding, Refuse: refuseSync, Content: rowContent,
	TemporaryClause: temporaryClause, NowInUTC: "(now() AT TIME ZONE 'UTC')", SelectsNoColumn: true,
	DeleteEach:    sqldb.DeleteNumbered("tableoid", "ctid"),
	NeedsReinsert: func(err error) bool { return sqlState(err) == stateGeneratedAlways || sqlState(err) == stateExclusion }}

// temporaryClause is sqldb.Merger.TemporaryClause.
func temporaryClause(c sqldb.Conn) string { return pick.If(isPooled(c), " ON COMMIT DROP", "") }

// rowContent is sqldb.Merger.Content. It is the text of the row itself, because old servers have only MD5.
func rowContent(columns []sqldb.TargetColumn) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = quote(c.Name)
	}
	return "(ROW(" + strings.Join(names, ", ") + `)::text COLLATE "C")`
}

// refuseSync refuses a parent, because a sync would delete the rows of its child tables and insert none there.
func refuseSync(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	op := "sync " + t.String()
	child, err := sqlconn.FirstValue(c.Query(ctx, "SELECT inhrelid::regclass::text FROM pg_inherits JOIN pg_class p ON p.oid = inhparent "+
		"WHERE p.relkind = 'r' AND inhparent = "+regclass(t)+" ORDER BY 1 LIMIT 1"))
	if child == "" {
		return wrapWriteError(op, err)
	}
	return sqlconn.Fatal(op, plugins.ReasonConfig, "load each child table on its own, or the whole family into a new table",
		"other tables inherit from it, such as %s", child)
}

// partitionKeys finds the keys with a partitioned table at one end, and those of the partitions of t. Each definition has the
// schema of its parent.
func partitionKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (list []sqldb.SuspendedKey, _ error) {
	keys, err := readForeignKeys(ctx, c.Query, keysOfPartitions(t), withDefinition|withComment|withPrintedParent)
	for _, k := range keys {
		definition := strings.ReplaceAll(k.Definition, ") REFERENCES "+k.PrintedParent+"(", ") REFERENCES "+k.Parent.table().Quoted(quotes)+"(")
		comment, wasValid := k.ownComment()
		if wasValid {
			definition = strings.TrimSuffix(definition, " NOT VALID")
		}
		list = append(list, sqldb.SuspendedKey{Schema: k.Child.Schema, Table: k.Child.Name, Name: k.Name, Definition: definition, Comment: comment})
	}
	return list, err
}
