package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// suspender turns off the checks of the loading sessions, which any account may do.
var suspender = &sqldb.Suspender{
	Keys: func(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (list []sqldb.SuspendedKey, _ error) {
		keys, err := checkedKeysFrom(ctx, c, t)
		for _, k := range keys {
			list = append(list, sqldb.SuspendedKey{Name: k.Name, Parent: k.Parent.String(), ClosesCycle: k.RefersToItself()})
		}
		return list, err
	},
	Uncheck: func(ctx context.Context, c sqldb.Conn) (bool, error) {
		_, err := c.Exec(ctx, parents.Unchecked)
		return err == nil, err
	},
	Validate: func(ctx context.Context, c sqldb.Conn, t sqlconn.Table, _ []sqldb.SuspendedKey, skips func(sqlconn.Table) bool) error {
		return checkKeys(ctx, c, t, skips)
	},
}

var parents = sqldb.Parents{Unchecked: "SET foreign_key_checks = 0", Empty: "TRUNCATE @table",
	Lineage: readLineage, ListLineages: listLineages, ChecksEachRow: true}

// checkedKeysFrom returns the foreign keys of a table, unless the session has turned their checks off. It asks for the columns,
// because that view shows the keys of each table for which the account has any privilege.
func checkedKeysFrom(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlcatalog.ForeignKeys, error) {
	keys, err := targetForeignKeys(ctx, c, sqlcatalog.KeysFrom(t, sqlcatalog.WithReferences|sqlcatalog.WithSession))
	return keys.Checked(), err
}

// readLineage implements sqldb.Parents.Lineage. It names each table with its database, as the server spells both.
func readLineage(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (sqlcatalog.Lineage, error) {
	id, err := sqlconn.FirstValue(c.Query(ctx, "SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables WHERE "+thisTable, t.Schema, t.Name))
	if err != nil || id == "" {
		return sqlcatalog.Lineage{}, err
	}
	keys, err := checkedKeysFrom(ctx, c, t)
	return sqlcatalog.LineageOf(id, keys.ToOtherTables(), sqlconn.Table.String), err
}

// listLineages implements sqldb.Parents.ListLineages.
func listLineages(ctx context.Context, c sqldb.Conn, schema string) (map[string]sqlcatalog.Lineage, error) {
	rows, err := c.Query(ctx, "SELECT table_name, CONCAT(table_schema, '.', table_name) FROM information_schema.tables WHERE table_schema = "+schemaOrDefault, schema)
	if err != nil {
		return nil, err
	}
	keys, err := targetForeignKeys(ctx, c, sqlcatalog.KeysInSchema(schema, "", sqlcatalog.WithReferences|sqlcatalog.WithSession))
	keysOf := map[string]sqlcatalog.ForeignKeys{}
	for _, k := range keys.ToOtherTables() {
		keysOf[k.Child.Name] = append(keysOf[k.Child.Name], k)
	}
	lineages := map[string]sqlcatalog.Lineage{}
	for _, row := range rows {
		name := sqlconn.Text(row[0])
		lineages[name] = sqlcatalog.LineageOf(sqlconn.Text(row[1]), keysOf[name], sqlconn.Table.String)
	}
	return lineages, err
}
