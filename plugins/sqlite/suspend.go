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
var suspender = &sqldb.Suspender{Keys: suspendableKeys, Uncheck: uncheck, Validate: validateKeys}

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
