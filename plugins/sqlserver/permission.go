package sqlserver

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/plugins"
)

func isReadOnly(ctx context.Context, run sqldriver.QueryFunc) bool {
	state, err := queryValue(ctx, run, "SELECT CAST(DATABASEPROPERTYEX(DB_NAME(), 'Updateability') AS nvarchar(128))")
	return err == nil && state == "READ_ONLY"
}

// permission is one that a writer needs. key is the setting that makes it necessary.
type permission struct {
	key, name string
	// class is OBJECT, SCHEMA or DATABASE. The field on is its quoted name.
	class, on string
}

// checkPermissions reports the permissions that the user lacks.
func checkPermissions(ctx context.Context, c sqldb.Conn, db *sqldb.Database, _ *sqldb.Table, key string) (found []plugins.Finding) {
	const op = "look up the user's permissions"
	needed, err := permissionsOf(ctx, c, db, key)
	if err != nil {
		return []plugins.Finding{plugins.FindingOf(key, wrapError(op, err))}
	}
	for _, p := range needed {
		granted, err := queryValue(ctx, c.Query, "SELECT HAS_PERMS_BY_NAME(@p1, @p2, @p3)", p.on, p.class, p.name)
		if err != nil {
			return append(found, plugins.FindingOf(p.key, wrapError(op, err)))
		}
		if granted != "0" {
			continue
		}
		f := plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonPermission, Key: p.key,
			Text: fmt.Sprintf("the user lacks the permission %s on %s", p.name, p.on), Hint: fmt.Sprintf("GRANT %s ON %s::%s TO <user>", p.name, p.class, p.on)}
		if p.key == "column" && db.Config.Column.All() {
			f.Severity, f.Text = plugins.Warn, f.Text+", which is needed if the reader delivers the identity column"
		}
		found = append(found, f)
	}
	return found
}

func permissionsOf(ctx context.Context, c sqldb.Conn, db *sqldb.Database, key string) (list []permission, err error) {
	need := func(key, class, on string, names ...string) {
		for _, name := range names {
			list = append(list, permission{key, name, class, on})
		}
	}
	columns, err := readColumns(ctx, c.Query, db.Target)
	if err != nil {
		return nil, err
	}
	target, checkpoints := db.Target.Quoted(quotes), db.Checkpoints().Table
	place, err := c.Query(ctx, "SELECT QUOTENAME(DB_NAME()), QUOTENAME("+schemaOrDefault+"), OBJECT_ID(@p2)", db.Target.Schema, checkpoints)
	if err != nil || len(place) == 0 {
		return nil, err
	}
	var database, schema, checkpointsID string
	sqlconn.Scan(place[0], &database, &schema, &checkpointsID)
	create := func(key string) {
		need(key, "DATABASE", database, "CREATE TABLE")
		need(key, "SCHEMA", schema, "ALTER", "SELECT", "INSERT", "UPDATE", "DELETE")
	}
	need(key, "OBJECT", target, "INSERT")
	if db.Config.Writes() != sqlconfig.Insert {
		need("writeMode", "OBJECT", target, "SELECT", "UPDATE")
	}
	if at := slices.IndexFunc(columns, func(c column) bool { return c.identity }); at >= 0 && mayWrite(db.Config.Column, columns[at].Name) {
		need("column", "OBJECT", target, "ALTER") // for SET IDENTITY_INSERT
	}
	switch {
	case db.Config.Staging():
		create("mode")
	case db.Config.ExactlyOnce && checkpointsID != "":
		need("checkpointTable", "OBJECT", checkpoints, "SELECT", "INSERT", "UPDATE", "DELETE")
	case db.Config.ExactlyOnce:
		create("checkpointTable")
	}
	return list, nil
}

// mayWrite says that the job lists a column, or lists none.
func mayWrite(listed sqlconn.Columns, column string) bool {
	return listed.All() || slices.ContainsFunc(listed, func(spec sqlconn.ColumnSpec) bool {
		name, _ := quotes.Unquote(spec.Name)
		return strings.EqualFold(name, column)
	})
}
