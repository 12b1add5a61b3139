package mysql

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// This file has all SQL that reads foreign keys from information_schema. The other files derive their views from
// readForeignKeys. Only the definition of a source and the actions in a binlog come from SHOW CREATE TABLE, because MariaDB
// hides the actions from an account that only reads.

// keyView is a view with the alias k that lists foreign keys. The other fields are SQL for its columns.
type keyView struct {
	from, condition           string
	childSchema, parentSchema string
	columns, actions, order   string
}

var (
	// keyColumnsView has a row for each column of a key, and no actions.
	keyColumnsView = keyView{from: "information_schema.key_column_usage k", condition: "k.referenced_table_name IS NOT NULL",
		childSchema: "k.table_schema", parentSchema: "k.referenced_table_schema",
		columns: "k.column_name, k.referenced_column_name", actions: "NULL, NULL", order: "1, 2, 3, k.ordinal_position"}
	// keyActionsView has a row for each key. In MariaDB it lacks the tables that the account may only read.
	keyActionsView = keyView{from: "information_schema.referential_constraints k", condition: "TRUE",
		childSchema: "k.constraint_schema", parentSchema: "k.unique_constraint_schema",
		columns: "NULL, NULL", actions: "k.delete_rule, k.update_rule", order: "1, 2, 3"}
)

// viewFor returns the cheapest view that has the details of a scope.
func viewFor(scope sqlcatalog.KeyScope, server serverfacts.Flavor) keyView {
	switch {
	case scope.Has(sqlcatalog.WithColumns | sqlcatalog.WithActions):
		both := keyColumnsView
		both.from += " JOIN information_schema.referential_constraints r USING (constraint_schema, table_name, constraint_name)"
		both.actions = "r.delete_rule, r.update_rule"
		return both
	case scope.Has(sqlcatalog.WithActions):
		return keyActionsView
	case scope.Has(sqlcatalog.WithColumns) || server.IsMariaDB():
		return keyColumnsView
	}
	return keyActionsView
}

// where returns the condition that selects the keys of a scope, and its arguments. Only with From and InSchema an old server
// opens fewer than all its tables.
func (v keyView) where(scope sqlcatalog.KeyScope) (condition string, args []any) {
	t := scope.Table
	inSchema := v.childSchema + " = " + schemaOrDefault
	from := inSchema + " AND k.table_name = ?"
	to := v.parentSchema + " = " + schemaOrDefault + " AND k.referenced_table_name = ?"
	switch {
	case scope.Reach == sqlcatalog.All:
		return v.condition, nil
	case scope.Reach == sqlcatalog.To:
		return to + " AND " + v.condition, []any{t.Schema, t.Name}
	case scope.Reach == sqlcatalog.Touching:
		return "(" + from + " OR " + to + ") AND " + v.condition, []any{t.Schema, t.Name, t.Schema, t.Name}
	case scope.Reach == sqlcatalog.InSchema && t.Name == "":
		return inSchema + " AND " + v.condition, []any{t.Schema}
	}
	return from + " AND " + v.condition, []any{t.Schema, t.Name}
}

// readForeignKeys returns the keys of a scope that the account can see. server matters only to a scope that asks for neither
// columns nor actions.
func readForeignKeys(ctx context.Context, query sqlcatalog.Query, server serverfacts.Flavor, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	view := viewFor(scope, server)
	fields := []string{view.childSchema, "k.table_name, k.constraint_name", view.parentSchema, "k.referenced_table_name", view.columns, view.actions}
	if scope.Has(sqlcatalog.WithSession) {
		fields = append(fields, "@@foreign_key_checks, @@lower_case_table_names > 0")
	}
	condition, args := view.where(scope)
	rows, err := query(ctx, "SELECT "+strings.Join(fields, ", ")+" FROM "+view.from+" WHERE "+condition+" ORDER BY "+view.order, args...)
	keys := make(sqlcatalog.ForeignKeys, len(rows))
	for i, row := range rows {
		k := &keys[i]
		var column, reference, onDelete, onUpdate string
		sqlconn.Scan(row, &k.Child.Schema, &k.Child.Name, &k.Name, &k.Parent.Schema, &k.Parent.Name, &column, &reference, &onDelete, &onUpdate,
			&k.IsChecked, &k.IgnoresCase)
		if scope.Has(sqlcatalog.WithColumns) {
			k.Columns, k.References = []string{column}, []string{reference}
		}
		k.OnDelete, k.OnUpdate = actionOf(onDelete), actionOf(onUpdate)
		k.IsValid, k.IsEnforced = true, k.IsChecked // the server does not remember rows that it has not checked
	}
	return sqlcatalog.MergeColumns(keys), err
}

// actionOf returns what an action does. InnoDB may show SET DEFAULT, but it refuses the change as with NO ACTION.
func actionOf(rule string) sqlcatalog.Action {
	action := sqlcatalog.ActionOf(rule)
	return pick.If(action == sqlcatalog.SetDefault, sqlcatalog.NoAction, action)
}

// targetForeignKeys implements sqldb.System.ForeignKeys.
func targetForeignKeys(ctx context.Context, c sqldb.Conn, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	var server serverfacts.Flavor
	if s, ok := c.(*writeSession); ok {
		server = s.flavor
	}
	return readForeignKeys(ctx, c.Query, server, scope)
}

// The following queries stay beside readForeignKeys, because weft stores digests of their rows as the server spells them.

// keyActionPartsQuery and keyColumnPartsQuery list the foreign keys of a database as parts of their tables.
const (
	keyActionPartsQuery = "SELECT table_name, constraint_name, referenced_table_name, NULLIF(delete_rule, 'NO ACTION'), NULLIF(update_rule, 'NO ACTION') " +
		"FROM information_schema.referential_constraints WHERE constraint_schema = ?"
	keyColumnPartsQuery = "SELECT table_name, constraint_name, column_name, referenced_column_name FROM information_schema.key_column_usage " +
		"WHERE table_schema = ? AND referenced_table_name IS NOT NULL ORDER BY 1, 2, ordinal_position"
)
