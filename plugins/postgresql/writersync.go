package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// stateGeneratedAlways is the error for an UPDATE of a column that is GENERATED ALWAYS AS IDENTITY.
	stateGeneratedAlways = "428C9"
	// stateExclusion is that for a row whose new range meets the old one of a row that is updated later.
	stateExclusion = "23P01"
)

var merger = &sqldb.Merger{HasChecksums: true, Update: sqldb.UpdateFrom("UPDATE"), Overriding: overriding, Refuse: refuseSync, Content: rowContent,
	DeleteEach:    sqldb.DeleteNumbered("tableoid", "ctid"),
	NeedsReinsert: func(err error) bool { return sqlState(err) == stateGeneratedAlways || sqlState(err) == stateExclusion }}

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
	return sqlconn.Fatal(op, plugins.ReasonConfig, "sync each child table on its own, or the whole family into a new table",
		"other tables inherit from it, such as %s", child)
}

// isPlainKey selects the rows of pg_constraint that can be added as NOT VALID, and validated later.
const isPlainKey = "coninhcount = 0 AND 'p' NOT IN (SELECT relkind FROM pg_class p WHERE p.oid IN (conrelid, confrelid))"

// withRelatedSQL takes the oid of a table. related has the table, its partitions, and the tables above it.
const withRelatedSQL = `WITH RECURSIVE
	below (id) AS (SELECT %[1]s::oid UNION SELECT inhrelid FROM pg_inherits JOIN below ON inhparent = id),
	above (id) AS (SELECT %[1]s::oid UNION SELECT inhparent FROM pg_inherits JOIN above ON inhrelid = id JOIN pg_class p ON p.oid = inhparent AND p.relkind = 'p'),
	related AS (TABLE below UNION TABLE above) `

// partitionKeysSQL gives each definition the schema of its parent.
const partitionKeysSQL = withRelatedSQL + `
	SELECT cs.nspname, child.relname, conname, replace(pg_get_constraintdef(k.oid), ') REFERENCES ' || confrelid::regclass::text || '(',
		') REFERENCES ' || quote_ident(ps.nspname) || '.' || quote_ident(parent.relname) || '('), obj_description(k.oid, 'pg_constraint')
	FROM pg_constraint k JOIN pg_class child ON child.oid = conrelid JOIN pg_namespace cs ON cs.oid = child.relnamespace
	JOIN pg_class parent ON parent.oid = confrelid JOIN pg_namespace ps ON ps.oid = parent.relnamespace
	WHERE contype = 'f' AND coninhcount = 0 AND (conrelid IN (TABLE related) OR confrelid IN (TABLE related))
	AND NOT (%[1]s::oid IN (conrelid, confrelid) AND ` + isPlainKey + `) ORDER BY k.oid`

// partitionKeys finds the keys with a partitioned table at one end, and those of the partitions of t.
func partitionKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([]sqldb.SuspendedKey, error) {
	keys, err := sqldb.ScanBlockingKeys(queryDefinitions(ctx, c, fmt.Sprintf(partitionKeysSQL, "("+regclass(t)+")")))
	for i, k := range keys {
		if comment, wasValid := strings.CutPrefix(k.Comment, uncheckedNote); wasValid {
			keys[i].Comment, keys[i].Definition = comment, strings.TrimSuffix(k.Definition, " NOT VALID")
		}
	}
	return keys, err
}
