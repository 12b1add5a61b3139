package sqlite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// suspender turns off the checks of the loading sessions. They are off by default. Then the tables have no order, and
// each key on a cycle is validated.
var suspender = &sqldb.Suspender{Keys: suspendableKeys, Uncheck: uncheck, Followed: followedColumns, Validate: validateKeys}

// suspendableKeys returns one key for each parent, because the catalogue has no names.
func suspendableKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([]sqldb.SuspendedKey, error) {
	return sqldb.ScanSuspendedKeys(c.Query(ctx, `WITH RECURSIVE way (parent, reached) AS (
			SELECT lower("table"), lower("table") FROM pragma_foreign_key_list(?1)
			UNION SELECT parent, lower(k."table") FROM way, pragma_foreign_key_list(reached) k, pragma_foreign_keys WHERE NOT foreign_keys)
		SELECT 'to ' || parent, parent, max(reached = lower(?1)) FROM way GROUP BY parent`, t.Name))
}

func checksKeys(ctx context.Context, c sqldb.Conn) (bool, error) {
	value, err := sqlconn.FirstValue(c.Query(ctx, "PRAGMA foreign_keys"))
	return value == "1", err
}

func uncheck(ctx context.Context, c sqldb.Conn) (bool, error) {
	wereOn, err := checksKeys(ctx, c)
	if wereOn {
		_, err = c.Exec(ctx, "PRAGMA foreign_keys = OFF")
	}
	return wereOn, err
}

func followedColumns(ctx context.Context, c sqldb.Conn, t sqlconn.Table) ([][]*string, error) {
	return c.Query(ctx, `SELECT coalesce(k."to", (SELECT name FROM pragma_table_info(?1) WHERE pk = k.seq + 1))
		FROM main.sqlite_schema s, pragma_foreign_key_list(s.name) k, pragma_foreign_keys
		WHERE foreign_keys AND s.type = 'table' AND lower(k."table") = lower(?1) AND k.on_update NOT IN ('NO ACTION', 'RESTRICT')`, t.Name)
}

// validateKeys looks at all keys from and to the table, if the job or an earlier one has asked for checks.
func validateKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table, keys []sqldb.SuspendedKey, skips func(sqlconn.Table) bool) error {
	checksAll, err := checksKeys(ctx, c)
	if err != nil {
		return err
	}
	checksAll = checksAll || slices.Contains(keys, sqldb.SuspendedKey{})
	parents, err := sqlconn.FirstColumn(c.Query(ctx, "SELECT DISTINCT lower(parent) FROM pragma_foreign_key_check(?)", t.Name))
	var found sqldb.Violations
	for _, parent := range parents {
		if checksAll || slices.ContainsFunc(keys, func(k sqldb.SuspendedKey) bool { return k.Parent == parent }) {
			found = append(found, orphanError(t.Name, parent))
		}
	}
	if err != nil || !checksAll {
		return cmp.Or(err, found.Err())
	}
	children, err := orphansOf(ctx, c, t)
	for _, child := range children {
		if !skips(sqlconn.Table{Name: child}) {
			found = append(found, orphanError(child, t.Name))
		}
	}
	return cmp.Or(err, found.Err())
}

func orphanError(child, parent string) error {
	return &plugins.Error{Class: plugins.Fatal, Err: fmt.Errorf("a row of %s violates a foreign key: %s lacks its parent", child, parent)}
}
