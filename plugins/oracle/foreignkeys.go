package oracle

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// This file has all SQL that reads foreign keys. The other files derive their views from readConstraints.

// withPrimaryKey adds the primary key to the keys from a table. The definition of a table then needs no further query for it.
const withPrimaryKey = sqlcatalog.FirstOwnDetail

// constraint is a foreign key, or a primary key, which has no parent.
type constraint struct {
	sqlcatalog.ForeignKey
	isPrimary bool
}

// selectConstraints returns a query for the rows r of all_constraints that meet a condition. With namesParent, the condition
// may use the row k of the key to which they refer. The dictionary is slow, so only what the scope needs is joined.
func selectConstraints(scope sqlcatalog.KeyScope, condition string, namesParent bool) string {
	const toParentKey = " JOIN all_constraints k ON k.owner = r.r_owner AND k.constraint_name = r.r_constraint_name"
	tables, place, column, parent, reference := "all_constraints r", "0", "NULL", "NULL", "NULL"
	switch {
	case namesParent:
		tables, parent = tables+toParentKey, "k.table_name"
	case scope.Has(sqlcatalog.WithParent) && !scope.Has(sqlcatalog.WithColumns):
		tables, parent = tables+" LEFT"+toParentKey, "k.table_name"
	}
	if scope.Has(sqlcatalog.WithColumns) {
		tables += " JOIN all_cons_columns c ON c.owner = r.owner AND c.table_name = r.table_name AND c.constraint_name = r.constraint_name"
		place, column = "c.position", "c.column_name"
	}
	if scope.Has(sqlcatalog.WithReferences) {
		tables += pick.If(scope.Reach == sqlcatalog.From, " LEFT", "") + // only a definition reports a key whose parent is hidden
			" JOIN all_cons_columns p ON p.owner = r.r_owner AND p.constraint_name = r.r_constraint_name AND p.position = c.position"
		parent, reference = "p.table_name", "p.column_name"
	}
	isOpaque := "0"
	if scope.Has(sqlcatalog.WithEnforcement) { // a policy may hide rows of one of the tables
		isOpaque = `CASE WHEN EXISTS (SELECT 1 FROM all_policies y WHERE y.enable = 'YES' AND
			(y.object_owner = r.owner AND y.object_name = r.table_name OR y.object_owner = p.owner AND y.object_name = p.table_name)) THEN 1 ELSE 0 END`
	}
	kinds := pick.If(scope.Has(withPrimaryKey), "r.constraint_type IN ('P', 'R')", "r.constraint_type = 'R'")
	return "SELECT r.owner, r.table_name, r.constraint_name, " + place + " AS column_place, r.constraint_type, r.status, r.validated, r.delete_rule, " +
		"r.r_owner, " + parent + " AS parent_table, " + column + " AS child_column, " + reference + " AS parent_column, " + isOpaque + " AS is_opaque " +
		"FROM " + tables + " WHERE " + kinds + condition
}

// constraintsQuery returns the query for the keys of a scope, and its arguments.
func constraintsQuery(scope sqlcatalog.KeyScope) (query string, args []any) {
	const from = " AND r.owner = :b1 AND r.table_name = :b2"
	args = []any{scope.Table.Schema, scope.Table.Name}
	switch scope.Reach {
	case sqlcatalog.All:
		query, args = selectConstraints(scope, "", false), nil
	case sqlcatalog.From:
		query = selectConstraints(scope, from, false)
	case sqlcatalog.To:
		query = selectConstraints(scope, " AND k.owner = :b1 AND k.table_name = :b2", true)
	case sqlcatalog.Touching:
		to := selectConstraints(scope, " AND k.owner = :b3 AND k.table_name = :b4", true)
		query, args = selectConstraints(scope, from, false)+" UNION ALL "+to+" AND NOT (r.owner = k.owner AND r.table_name = k.table_name)", append(args, args...)
	case sqlcatalog.InSchema:
		query = selectConstraints(scope, " AND r.owner = "+ownerSQL+" AND r.table_name = COALESCE(:b2, r.table_name)", false)
	}
	return query + " ORDER BY 1, 2, 3, 4", args
}

// readConstraints returns the keys of a scope, also the disabled ones. The table of the scope must have its owner, and must
// be no synonym.
func readConstraints(ctx context.Context, run sqlcatalog.Query, scope sqlcatalog.KeyScope) (list []constraint, _ error) {
	query, args := constraintsQuery(scope)
	rows, err := run(ctx, query, args...)
	for _, row := range rows {
		var k constraint
		var place int
		var kind, status, validated, onDelete, column, reference string
		sqlconn.Scan(row, &k.Child.Schema, &k.Child.Name, &k.Name, &place, &kind, &status, &validated, &onDelete,
			&k.Parent.Schema, &k.Parent.Name, &column, &reference, &k.IsOpaque)
		if len(list) == 0 || list[len(list)-1].ID() != k.ID() {
			k.isPrimary, k.OnDelete = kind == "P", sqlcatalog.ActionOf(onDelete)
			k.IsChecked, k.IsValid = status == "ENABLED", validated == "VALIDATED"
			k.IsDisabled, k.IsEnforced = !k.IsChecked, k.IsValid
			list = append(list, k)
		}
		if last := &list[len(list)-1]; scope.Has(sqlcatalog.WithColumns) {
			last.Columns, last.References = append(last.Columns, column), append(last.References, reference)
		}
	}
	return list, err
}

// readForeignKeys returns the foreign keys of a scope, whose table must have its owner, and must be no synonym.
func readForeignKeys(ctx context.Context, run sqlcatalog.Query, scope sqlcatalog.KeyScope) (keys sqlcatalog.ForeignKeys, _ error) {
	list, err := readConstraints(ctx, run, scope)
	for _, k := range list {
		keys = append(keys, k.ForeignKey)
	}
	return keys, err
}

// targetForeignKeys implements sqldb.System.ForeignKeys. The job may name a synonym, or leave the owner out.
func targetForeignKeys(ctx context.Context, c sqldb.Conn, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	if scope.Reach != sqlcatalog.All && scope.Reach != sqlcatalog.InSchema {
		o, err := resolve(ctx, c.Query, scope.Table)
		if err != nil || o.Name == "" {
			return nil, err
		}
		scope.Table = o.Table
	}
	return readForeignKeys(ctx, c.Query, scope)
}
