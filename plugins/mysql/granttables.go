package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file reads the privileges of other accounts from the grant tables. SHOW GRANTS and information_schema show them only
// to an account with SELECT on the whole database mysql, which has the hashes of all passwords. No column here has a hash.

const grantOption = "GRANT OPTION"

// globalColumns are the columns of mysql.user for the privileges in privilegesOfRights.
var globalColumns = []string{"Select_priv", "Insert_priv", "Update_priv", "Delete_priv", "Create_priv", "Drop_priv", "References_priv", "Index_priv", "Alter_priv",
	"Create_tmp_table_priv", "Lock_tables_priv", "Execute_priv", "Create_view_priv", "Show_view_priv", "Alter_routine_priv", "Trigger_priv"}

// grantTables reads the grant tables of one server.
type grantTables struct {
	query  sqlschema.Query
	flavor serverfacts.Flavor
}

// missingGrants returns the statements that let an account read the grant tables; nothing if it may.
func (g grantTables) missingGrants(ctx context.Context, a *account) (statements []string, _ error) {
	if a.has("SELECT", "mysql", "") {
		return nil, nil
	}
	for _, table := range []string{"user", "db", "tables_priv", "columns_priv", "procs_priv", g.flavor.RoleTable} {
		if table == "" {
			continue
		}
		columns, privilege := "*", "SELECT"
		if table == "user" {
			columns = strings.ToLower("user, host, " + strings.Join(globalColumns, ", "))
			privilege += " (" + columns + ")"
		}
		_, err := g.query(ctx, "SELECT "+columns+" FROM mysql."+table+" LIMIT 0")
		if wire.IsServerError(err, wire.ErrTableDenied, wire.ErrDatabaseDenied, wire.ErrColumnDenied) {
			statements = append(statements, "GRANT "+privilege+" ON mysql."+table+" TO "+a.quoted)
		} else if err != nil {
			return nil, err
		}
	}
	return statements, nil
}

// storedGrant is one row of a grant table.
type storedGrant struct {
	user, host, column string
	ownGrant
}

// privilegeOf returns the words of GRANT for a column such as Create_view_priv, or for a member of a set such as Show view.
func privilegeOf(stored string) string {
	switch words := strings.ReplaceAll(strings.TrimSuffix(strings.ToUpper(stored), "_PRIV"), "_", " "); words {
	case "CREATE TMP TABLE":
		return "CREATE TEMPORARY TABLES"
	case "DELETE VERSIONING ROWS":
		return "DELETE HISTORY"
	case "GRANT":
		return grantOption
	default:
		return words
	}
}

// setOf returns the SQL that lists those of some columns that have a Y, as the server prints a set.
func setOf(columns []string) string {
	var members []string
	for _, column := range columns {
		members = append(members, "IF("+quote(column)+" = 'Y', "+quoteText(column)+", NULL)")
	}
	return "CONCAT_WS(',', " + strings.Join(members, ", ") + ")"
}

// read runs queries whose rows have the user, the host, the database, the table, the column and the set of privileges.
// Each query runs by itself, because the tables differ in their collations.
func (g grantTables) read(ctx context.Context, queries ...string) (grants []storedGrant, _ error) {
	for _, query := range queries {
		rows, err := g.query(ctx, query)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			var s storedGrant
			var set string
			sqlconn.Scan(row, &s.user, &s.host, &s.database, &s.table, &s.column, &set)
			for member := range strings.FieldsFuncSeq(set, func(r rune) bool { return r == ',' }) {
				s.privileges = append(s.privileges, privilegeOf(member))
			}
			grants = append(grants, s)
		}
	}
	return grants, nil
}

// onTables returns the privileges of all accounts on databases, tables and columns.
func (g grantTables) onTables(ctx context.Context) ([]storedGrant, error) {
	columns, err := sqlconn.FirstColumn(g.query(ctx, "SELECT column_name FROM information_schema.columns "+
		"WHERE table_schema = 'mysql' AND table_name = 'db' AND column_name LIKE '%priv' ORDER BY ordinal_position")) // each release has its own
	if err != nil {
		return nil, err
	}
	return g.read(ctx, "SELECT user, host, db, '*', '', "+setOf(columns)+" FROM mysql.db",
		"SELECT user, host, db, table_name, '', table_priv FROM mysql.tables_priv",
		"SELECT user, host, db, table_name, column_name, column_priv FROM mysql.columns_priv")
}

// all also returns the privileges on the server and on routines.
func (g grantTables) all(ctx context.Context) ([]storedGrant, error) {
	onTables, err := g.onTables(ctx)
	if err != nil {
		return nil, err
	}
	onServer, err := g.read(ctx, "SELECT user, host, '*', '*', '', "+setOf(globalColumns)+" FROM mysql.user")
	if err != nil {
		return nil, err
	}
	onRoutines, err := g.read(ctx, "SELECT user, host, db, routine_name, '', proc_priv FROM mysql.procs_priv")
	for i, s := range onRoutines {
		onRoutines[i].table = routineKey(s.table)
	}
	return slices.Concat(onServer, onTables, onRoutines), err
}

// withRoles returns a quoted account and all roles that it has, also through other roles.
func (g grantTables) withRoles(ctx context.Context, quoted string) ([]string, error) {
	grantees := []string{quoted}
	if g.flavor.RoleTable == "" {
		return grantees, nil
	}
	columns := pick.If(g.flavor.IsMariaDB(), "user, host, role, ''", "to_user, to_host, from_user, from_host")
	rows, err := g.query(ctx, "SELECT "+columns+" FROM mysql."+g.flavor.RoleTable)
	for i := 0; i < len(grantees); i++ {
		for _, row := range rows {
			member, role := quoteAccount(sqlconn.Text(row[0]), sqlconn.Text(row[1])), quoteAccount(sqlconn.Text(row[2]), sqlconn.Text(row[3]))
			if member == grantees[i] && !slices.Contains(grantees, role) {
				grantees = append(grantees, role)
			}
		}
	}
	return grantees, err
}

// account returns the privileges of an account and of its roles.
func (g grantTables) account(ctx context.Context, user, host string) (*account, error) {
	a := &account{quoted: quoteAccount(user, host)}
	grantees, err := g.withRoles(ctx, a.quoted)
	if err != nil {
		return nil, err
	}
	grants, err := g.all(ctx)
	for _, s := range grants {
		if !slices.Contains(grantees, quoteAccount(s.user, s.host)) {
			continue
		}
		for i, privilege := range s.privileges {
			s.privileges[i] = privilege + columnSuffix(s.column)
		}
		a.grants = append(a.grants, s.ownGrant)
	}
	return a, err
}

// columnSuffix follows a privilege that holds for one column.
func columnSuffix(column string) string {
	return pick.If(column == "", "", " ("+quote(column)+")")
}
