package mysql

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// accountSystem implements sqlschema.Accounts.
type accountSystem struct{}

// Zone returns that of the server, because an account has none.
func (accountSystem) Zone(ctx context.Context, query sqlschema.Query, _ string, moments []int64) (sqlschema.Zone, error) {
	row, err := sqlconn.FirstRow(query(ctx, "SELECT "+serverZoneSQL))
	if err != nil {
		return sqlschema.Zone{}, err
	}
	var zone serverZone
	sqlconn.Scan(row, &zone.name, &zone.ofSystem)
	offsets, err := askOffsets(ctx, query, "@@global.time_zone", moments)
	return sqlschema.Zone{Name: zone.String(), IsPortable: zone.isUTC() || zone.name != "SYSTEM", Offsets: offsets}, err
}

func (accountSystem) ZoneSQL(_, zone string) string {
	return "SET GLOBAL time_zone = " + quoteText(pick.If(strings.HasSuffix(zone, "UTC"), utcOffset, zone))
}

// OtherOwner is empty, because neither databases nor tables have owners.
func (accountSystem) OtherOwner(context.Context, sqlschema.Query) (string, error) { return "", nil }

// Trial has no statements, because no session can act as another account.
func (accountSystem) Trial(_, _, _ string, _ sqlschema.Right) []string { return nil }

// privilegesOfRights has the privileges that each right gives. An account with the first of them has the right.
var privilegesOfRights = []struct {
	kind       string
	right      sqlschema.Right
	privileges []string
}{
	{sqlschema.KindTable, sqlschema.Select, []string{"SELECT"}},
	{sqlschema.KindTable, sqlschema.Insert, []string{"INSERT"}},
	{sqlschema.KindTable, sqlschema.Update, []string{"UPDATE"}},
	{sqlschema.KindTable, sqlschema.Delete, []string{"DELETE"}},
	{sqlschema.KindTable, sqlschema.Truncate, []string{"DROP"}},
	{sqlschema.KindTable, sqlschema.Alter, []string{"ALTER", "INDEX", "REFERENCES", "TRIGGER"}},
	{sqlschema.KindRoutine, sqlschema.Execute, []string{"EXECUTE"}},
	{sqlschema.KindRoutine, sqlschema.Alter, []string{"ALTER ROUTINE"}},
	{sqlschema.KindSchema, sqlschema.Create, []string{"CREATE", "CREATE VIEW", "SHOW VIEW", "CREATE TEMPORARY TABLES", "LOCK TABLES"}},
}

func privilegesFor(kind string, r sqlschema.Right) (list []string) {
	for _, p := range privilegesOfRights {
		if p.kind == kind && r&p.right != 0 {
			list = append(list, p.privileges...)
		}
	}
	return list
}

// grantKeyOf returns an object as ownGrant.table has it.
func grantKeyOf(o sqlschema.ID) string {
	return pick.If(o.Kind == sqlschema.KindRoutine, routineKey(o.Name), o.Name)
}

// rightsOn takes an object without a name for all of its kind.
func (a *account) rightsOn(database string, o sqlschema.ID) (r sqlschema.Right) {
	for _, p := range privilegesOfRights {
		if p.kind == o.Kind && a.has(p.privileges[0], database, grantKeyOf(o)) {
			r |= p.right
		}
	}
	return r
}

// findAccount reads the privileges of user or user@host, and those of its roles.
func findAccount(ctx context.Context, query sqlschema.Query, name string) (*account, error) {
	own, err := readAccount(ctx, query)
	if err != nil || own.quoted == quoteAccount(name, "%") {
		return own, err
	}
	version, err := sqlconn.FirstValue(query(ctx, "SELECT VERSION()"))
	if err != nil {
		return nil, err
	}
	tables := grantTables{query, serverfacts.FlavorOf(version)}
	grants, err := tables.missingGrants(ctx, own)
	if err != nil {
		return nil, err
	}
	if grants != nil {
		return nil, sqlconn.Fatal("", plugins.ReasonPermission, remedy.Hint("let an administrator run %s", remedy.SQL(strings.Join(grants, "; "))),
			"weft's account may not read the privileges of others")
	}
	rows, err := query(ctx, "SELECT user, host FROM mysql.user WHERE user = ? OR CONCAT(user, '@', host) = ? ORDER BY 2", name, name)
	switch {
	case err != nil:
		return nil, err
	case len(rows) == 0:
		return nil, sqlconn.Fatal("", plugins.ReasonNotFound, "correct the name, or let an administrator run CREATE USER", "there is no account %s", name)
	case len(rows) > 1:
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "add the host, as in "+name+"@"+sqlconn.Text(rows[0][1]), "there are several accounts %s", name)
	}
	return tables.account(ctx, sqlconn.Text(rows[0][0]), sqlconn.Text(rows[0][1]))
}

// grantableSQL lists the kind and the name of each object, and its word in GRANT.
const grantableSQL = "SELECT 'table', table_name, 'TABLE' FROM information_schema.tables WHERE table_schema = ? UNION ALL " +
	"SELECT 'routine', routine_name, routine_type FROM information_schema.routines WHERE routine_schema = ? AND routine_type IN ('FUNCTION', 'PROCEDURE')"

func (accountSystem) Rights(ctx context.Context, query sqlschema.Query, name, database string) (sqlschema.Rights, error) {
	rights := sqlschema.Rights{Schema: sqlschema.Use, Objects: map[sqlschema.ID]sqlschema.Right{}}
	a, err := findAccount(ctx, query, name)
	if err != nil {
		return rights, err
	}
	if a.has("CREATE", database, "") {
		rights.Schema |= sqlschema.Create | a.rightsOn(database, sqlschema.ID{Kind: sqlschema.KindTable})
	}
	rows, err := query(ctx, grantableSQL, database, database)
	for _, row := range rows {
		o := sqlschema.ID{Kind: sqlconn.Text(row[0]), Name: sqlconn.Text(row[1])}
		r := a.rightsOn(database, o)
		if r&(sqlschema.Select|sqlschema.Insert|sqlschema.Update) != 0 || a.hasColumnsOf(database, grantKeyOf(o)) {
			r |= sqlschema.SomeColumns
		}
		rights.Objects[o] = r
	}
	return rights, err
}

func (accountSystem) Grant(ctx context.Context, query sqlschema.Query, name, database string, more sqlschema.Rights) (sqlschema.Grants, error) {
	grants := sqlschema.Grants{OnObjects: map[sqlschema.ID][]string{}}
	own, err := readAccount(ctx, query)
	if err != nil {
		return grants, err
	}
	a, err := findAccount(ctx, query, name)
	if err != nil {
		return grants, err
	}
	// assign returns the statements if weft's account may run them. Otherwise it leaves them to an administrator.
	assign := func(privileges, statements []string) []string {
		if own.grantToPassOn(database, privileges) == nil {
			return statements
		}
		grants.ByAdministrator = append(grants.ByAdministrator, statements...)
		return nil
	}
	onAll := slices.Concat(privilegesFor(sqlschema.KindTable, more.Schema), privilegesFor(sqlschema.KindSchema, more.Schema))
	grants.OnSchema = assign(onAll, a.grantOn(database, onAll...))
	rows, err := query(ctx, grantableSQL, database, database)
	absent := maps.Clone(more.Objects)
	for _, row := range rows {
		o := sqlschema.ID{Kind: sqlconn.Text(row[0]), Name: sqlconn.Text(row[1])}
		delete(absent, o)
		privileges := slices.DeleteFunc(privilegesFor(o.Kind, more.Objects[o]), func(p string) bool { return slices.Contains(onAll, p) })
		if len(privileges) > 0 {
			statement := "GRANT " + strings.Join(privileges, ", ") + " ON " + sqlconn.Text(row[2]) + " " + quote(database) + "." + quote(o.Name) + " TO " + a.quoted
			grants.OnObjects[o] = append(grants.OnObjects[o], assign(privileges, []string{statement})...)
		}
	}
	// Nobody can grant on a table before its first copy. So weft's account must be able to do that later.
	var onAbsent sqlschema.Right
	for o, r := range absent {
		onAbsent |= r &^ a.rightsOn(database, o) &^ more.Schema
	}
	grants.ByAdministrator = append(grants.ByAdministrator, own.grantToPassOn(database, privilegesFor(sqlschema.KindTable, onAbsent))...)
	return grants, err
}
