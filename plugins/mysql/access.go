package mysql

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// ownAccess implements sqlschema.Access. Its statements grant on whole databases, so they also cover later tables.
type ownAccess struct{}

// The privileges of an account that writes rows, of one that loads new tables, and of one that reads the catalog.
var (
	rowPrivileges     = []string{"SELECT", "INSERT", "UPDATE", "DELETE"}
	loadPrivileges    = slices.Concat(rowPrivileges, []string{"CREATE", "ALTER", "DROP", "REFERENCES", "CREATE TEMPORARY TABLES"})
	catalogPrivileges = []string{"TRIGGER", "EVENT", "SHOW VIEW", "EXECUTE"}
)

// readAccountAndHome also returns the database of the connection.
func readAccountAndHome(ctx context.Context, query sqlschema.Query) (_ *account, home string, _ error) {
	a, err := readAccount(ctx, query)
	if err == nil {
		home, err = sqlconn.FirstValue(query(ctx, "SELECT DATABASE()"))
	}
	return a, home, err
}

// findDenied takes a privilege on some columns for one on the table, if that is in partlyUsed. The sync names a column that is left out.
func findDenied(ctx context.Context, query sqlschema.Query, tables, partlyUsed []sqlconn.Table, privileges ...string) (lack sqlschema.Lack, _ error) {
	a, home, err := readAccountAndHome(ctx, query)
	if err != nil {
		return lack, err
	}
	for i, t := range tables {
		database := cmp.Or(t.Schema, home)
		isLacked := func(privilege string) bool { return !a.has(privilege, database, t.Name) }
		if !slices.ContainsFunc(privileges, isLacked) || a.hasColumnsOf(database, t.Name) && slices.Contains(partlyUsed, t) {
			continue
		}
		if isLacked("SELECT") { // SHOW GRANTS leaves out what the anonymous account gives to all others
			_, err := query(ctx, "SELECT * FROM "+quote(database)+"."+quote(t.Name)+" LIMIT 0")
			if err == nil {
				continue
			}
			if wire.ServerErrorOf(err) == nil {
				return lack, err
			}
		}
		lack.Tables = append(lack.Tables, i)
		lack.Statements = append(lack.Statements, a.grantOn(database, privileges...)...)
	}
	lack.Statements = slices.Compact(lack.Statements)
	return lack, nil
}

func (ownAccess) ToRead(ctx context.Context, query sqlschema.Query, tables, partlyRead []sqlconn.Table, _ bool) (sqlschema.Lack, error) {
	return findDenied(ctx, query, tables, partlyRead, "SELECT")
}

// ToSeeTables asks for a table that does not exist. The server admits that only to an account that sees all tables. So the
// answer also covers roles, the anonymous account and partial revokes.
func (ownAccess) ToSeeTables(ctx context.Context, query sqlschema.Query, schema string) (string, error) {
	a, home, err := readAccountAndHome(ctx, query)
	if err != nil {
		return "", err
	}
	database := cmp.Or(schema, home)
	_, err = query(ctx, "SHOW CREATE TABLE "+quote(database)+"._weft_absent")
	switch answer := wire.ServerErrorOf(err); {
	case answer != nil && answer.Number == wire.ErrNoSuchTable:
		return "", nil
	case plugins.ReasonOf(err) != plugins.ReasonPermission:
		return "", err
	}
	if statements := a.grantOn(database, "SELECT"); statements != nil {
		return statements[0], nil
	}
	return "GRANT SELECT ON " + quote(database) + ".* TO " + a.quoted, nil // it ends a partial revoke
}

func (ownAccess) ToWrite(ctx context.Context, query sqlschema.Query, tables []sqlconn.Table) (sqlschema.Lack, error) {
	return findDenied(ctx, query, tables, tables, rowPrivileges...)
}

func (ownAccess) ToLoad(ctx context.Context, query sqlschema.Query, tables []sqlconn.Table) (statements []string, _ error) {
	a, home, err := readAccountAndHome(ctx, query)
	if err != nil {
		return nil, err
	}
	for _, t := range tables {
		statements = append(statements, a.grantOn(cmp.Or(t.Schema, home), loadPrivileges...)...)
	}
	return slices.Compact(statements), nil
}

// ToList asks for the bodies only if the server hides one. An account sees those of its own routines.
func (ownAccess) ToList(ctx context.Context, query sqlschema.Query, schema string, withBodies bool) ([]string, error) {
	a, home, err := readAccountAndHome(ctx, query)
	if err != nil {
		return nil, err
	}
	database := cmp.Or(schema, home)
	statements := a.grantOn(database, catalogPrivileges...)
	if !withBodies {
		return statements, nil
	}
	row, err := sqlconn.FirstRow(query(ctx, "SELECT VERSION(), COUNT(*) > 0 FROM information_schema.routines WHERE routine_schema = ? AND routine_definition IS NULL", database))
	var version string
	var hidesBody bool
	sqlconn.Scan(row, &version, &hidesBody)
	if hidesBody {
		statements = append(statements, a.grantToShowRoutines(serverfacts.FlavorOf(version)))
	}
	return statements, err
}

func (ownAccess) ToGrant(ctx context.Context, query sqlschema.Query, _, schema string) ([]string, error) {
	a, home, err := readAccountAndHome(ctx, query)
	if err != nil {
		return nil, err
	}
	var all []string
	for _, p := range privilegesOfRights {
		all = append(all, p.privileges...)
	}
	return a.grantToPassOn(cmp.Or(schema, home), all), nil
}
