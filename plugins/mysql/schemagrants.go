package mysql

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// This file reads the privileges of weft's own account, and lists those of all accounts on a database.

// account is the one that weft uses.
type account struct {
	quoted string
	grants []ownGrant
	// isTrusted says that the binary log does not keep it from creating triggers.
	isTrusted bool
}

// ownGrant is a line of SHOW GRANTS, which has the active roles too. database is a pattern. A star stands for all.
type ownGrant struct {
	privileges      []string
	database, table string
	mayGrant        bool
}

func readAccount(ctx context.Context, query sqlschema.Query) (*account, error) {
	row, err := sqlconn.FirstRow(query(ctx, "SELECT CURRENT_USER(), NOT @@log_bin OR @@log_bin_trust_function_creators"))
	if err != nil {
		return nil, err
	}
	a, name := &account{}, ""
	sqlconn.Scan(row, &name, &a.isTrusted)
	at := max(strings.LastIndex(name, "@"), 0)
	a.quoted = quoteAccount(name[:at], name[min(at+1, len(name)):])
	lines, err := sqlconn.FirstColumn(query(ctx, "SHOW GRANTS"))
	a.addGrants(lines)
	a.isTrusted = a.isTrusted || a.has("SUPER", "", "")
	return a, err
}

// addGrants reads the lines of SHOW GRANTS.
func (a *account) addGrants(lines []string) {
	for _, line := range lines {
		grant := scanShown(line)
		privileges, on := grant.From(1).Cut("ON")
		isRoutine := on.From(1).HasPrefix("PROCEDURE") || on.From(1).HasPrefix("FUNCTION")
		if isRoutine {
			on = on.From(1)
		}
		if !grant.HasPrefix("GRANT") || !on.From(2).HasPrefix(".") {
			continue
		}
		g := ownGrant{database: on.From(1).Name(), table: on.From(3).Name()}
		for _, privilege := range privileges.List() {
			g.privileges = append(g.privileges, privilege.Text())
		}
		if strings.Contains(line, " WITH GRANT OPTION") {
			g.mayGrant = true
		}
		if isRoutine {
			g.table = routineKey(g.table)
		}
		a.grants = append(a.grants, g)
	}
}

// routineKey stands for a routine in place of the name of a table.
func routineKey(name string) string {
	return "\x00" + strings.ToLower(name)
}

// has reports whether the account has a privilege on a table. Empty names stand for the whole database or server.
func (a *account) has(privilege, database, table string) bool {
	return slices.ContainsFunc(a.grants, func(g ownGrant) bool {
		return (slices.Contains(g.privileges, privilege) || slices.Contains(g.privileges, "ALL PRIVILEGES")) &&
			(g.database == "*" || database != "" && matchesPattern(g.database, database)) && (g.table == "*" || g.table == table)
	})
}

// hasColumnsOf reports whether the account has a privilege on single columns of a table.
func (a *account) hasColumnsOf(database, table string) bool {
	return slices.ContainsFunc(a.grants, func(g ownGrant) bool {
		return g.database == database && g.table == table && strings.Contains(strings.Join(g.privileges, ""), "(")
	})
}

// matchesPattern reads _ and % as LIKE does.
func matchesPattern(pattern, name string) bool {
	expression := strings.NewReplacer(`\\_`, "_", `\\%`, "%", "_", ".", "%", ".*").Replace(regexp.QuoteMeta(pattern))
	isMatch, _ := regexp.MatchString("^"+expression+"$", name) // the expression is valid
	return isMatch
}

// quoteAccount takes an empty host for a role of MariaDB.
func quoteAccount(user, host string) string {
	return quote(user) + pick.If(host == "", "", "@"+quote(host))
}

func accountID(user, host string) sqlschema.ID {
	return sqlschema.ID{Kind: "account", Name: user + pick.If(host == "", "", "@"+host)}
}

// listGrants lists the accounts, and one object for each privilege. So the target may have further ones.
func (l *schemaLister) listGrants(ctx context.Context) error {
	missing, err := grantTables{l.query, l.flavor}.missingGrants(ctx, l.account)
	if err != nil {
		return err
	}
	l.grantTableGrant = strings.Join(missing, "; ")
	isHidden := missing != nil
	accounts, err := l.query(ctx, pick.If(isHidden,
		"SELECT SUBSTRING_INDEX(CURRENT_USER(), '@', 1), SUBSTRING_INDEX(CURRENT_USER(), '@', -1)", "SELECT user, host FROM mysql.user"))
	var routines [][]*string
	if err == nil && !isHidden {
		routines, err = l.query(ctx, "SELECT db, user, host, routine_name, routine_type, proc_priv FROM mysql.procs_priv")
	}
	for _, row := range accounts {
		l.objects = append(l.objects, sqlschema.Object{ID: accountID(sqlconn.Text(row[0]), sqlconn.Text(row[1])), Role: sqlschema.Prerequisite})
	}
	for i := 0; i < len(l.databases) && err == nil; i++ {
		db := l.databases[i]
		if isHidden {
			l.refuse(db, sqlschema.Object{ID: db.id("privilege", "*"), Due: sqlschema.AfterRows}, "the account sees only its own", l.grantTableGrant)
		}
		l.addRoutineGrants(db, routines)
		var grants []storedGrant
		if isHidden || l.account.has("SELECT", "mysql", "") {
			grants, err = l.shownTableGrants(ctx, db)
		} else {
			grants, err = grantTables{l.query, l.flavor}.onTables(ctx)
		}
		l.addTableGrants(db, grants)
	}
	return err
}

// shownTableGrants returns the privileges that information_schema shows on a database, its tables and their columns. These are
// the account's own, unless it has SELECT on the whole database mysql.
func (l *schemaLister) shownTableGrants(ctx context.Context, db *database) (grants []storedGrant, _ error) {
	rows, err := l.query(ctx, "SELECT grantee, privilege_type, is_grantable, table_schema, '*', '' FROM information_schema.schema_privileges UNION ALL "+
		"SELECT grantee, privilege_type, is_grantable, table_schema, table_name, '' FROM information_schema.table_privileges WHERE table_schema = ? UNION ALL "+
		"SELECT grantee, privilege_type, is_grantable, table_schema, table_name, column_name FROM information_schema.column_privileges WHERE table_schema = ?", db.name, db.name)
	for _, row := range rows {
		var s storedGrant
		var grantee, privilege string
		var isGrantable bool
		sqlconn.Scan(row, &grantee, &privilege, &isGrantable, &s.database, &s.table, &s.column)
		s.user, s.host, _ = strings.Cut(grantee[1:len(grantee)-1], "'@'")
		if privilege != "USAGE" {
			s.privileges = []string{privilege}
		}
		if isGrantable {
			s.privileges = append(s.privileges, grantOption)
		}
		grants = append(grants, s)
	}
	return grants, err
}

// addTableGrants lists those of some privileges that concern a database, its tables or their columns.
func (l *schemaLister) addTableGrants(db *database, grants []storedGrant) {
	isListed := map[sqlschema.ID]bool{}
	for _, s := range grants {
		g := grant{user: s.user, host: s.host, on: db.quoted(s.table), onName: db.target + "." + s.table, of: db.id(db.relations[s.table], s.table)}
		switch {
		case s.table == "*" && matchesPattern(s.database, db.name):
			isPlain := s.database == db.name // otherwise the copy must not match more databases than the source's pattern does
			g.on = quote(pick.If(isPlain, db.target, strings.NewReplacer("_", `\_`, "%", `\%`).Replace(db.target))) + ".*"
			g.of = sqlschema.ID{}
		case s.database != db.name || db.relations[s.table] == "":
			continue
		}
		for _, privilege := range s.privileges {
			if privilege != grantOption {
				privilege += columnSuffix(s.column)
			}
			if o := g.object(privilege); !isListed[o.ID] {
				isListed[o.ID] = true
				l.add(db, o)
			}
		}
	}
}

func (l *schemaLister) addRoutineGrants(db *database, rows [][]*string) {
	for _, row := range rows {
		var g grant
		var database, name, kind, privileges string
		sqlconn.Scan(row, &database, &g.user, &g.host, &name, &kind, &privileges)
		i := slices.IndexFunc(db.routines, func(r [2]string) bool { return strings.EqualFold(r[0], name) && strings.EqualFold(r[1], kind) })
		if database != db.name || i < 0 {
			continue
		}
		g.of = db.id(db.routines[i][1], db.routines[i][0])
		g.on, g.onName = kind+" "+db.quoted(name), g.of.String()
		for privilege := range strings.SplitSeq(privileges, ",") {
			if privilege != "" {
				l.add(db, g.object(privilegeOf(privilege)))
			}
		}
	}
}

// grant says who has privileges on what. on is quoted.
type grant struct {
	user, host, on, onName string
	of                     sqlschema.ID
}

func (g grant) object(privilege string) sqlschema.Object {
	to, what := accountID(g.user, g.host), privilege+" ON "+g.on
	o := sqlschema.Object{ID: sqlschema.ID{Kind: "privilege", Name: privilege + " on " + g.onName + " for " + to.Name}, Role: sqlschema.Setting,
		Due: sqlschema.AfterRows, Definition: "granted", Of: g.of, Needs: []sqlschema.ID{to},
		Create: []string{"GRANT " + what + " TO " + quoteAccount(g.user, g.host)}, Drop: []string{"REVOKE " + what + " FROM " + quoteAccount(g.user, g.host)}}
	if privilege == "DELETE HISTORY" || privilege == "SHOW CREATE ROUTINE" { // GRANT ALL gives them
		o.OnlyIn = "mariadb"
	}
	if strings.HasPrefix(g.of.Kind, kindPackage) {
		o.Create, o.Drop = slices.Insert(o.Create, 0, setSQLMode+"'ORACLE'"), slices.Insert(o.Drop, 0, setSQLMode+"'ORACLE'")
	}
	return o
}

// grantOn returns the statement for those of some privileges that the account lacks on a database; nothing if it has all.
func (a *account) grantOn(database string, privileges ...string) []string {
	privileges = slices.DeleteFunc(slices.Clone(privileges), func(privilege string) bool { return a.has(privilege, database, "") })
	if len(privileges) == 0 {
		return nil
	}
	// Only one pattern counts for a database, so a new one could hide the privileges of the old.
	for _, g := range a.grants {
		if g.database != "*" && g.table == "*" && matchesPattern(g.database, database) {
			database = g.database
			break
		}
	}
	return []string{"GRANT " + strings.Join(privileges, ", ") + " ON " + quote(database) + ".* TO " + a.quoted}
}

// grantToPassOn returns the statement that lets the account give some privileges on a database to others, if it cannot.
func (a *account) grantToPassOn(database string, privileges []string) (statements []string) {
	grantor := &account{quoted: a.quoted, grants: slices.Clone(a.grants)}
	for i, g := range grantor.grants {
		if !g.mayGrant {
			grantor.grants[i].privileges = nil
		}
	}
	for _, statement := range grantor.grantOn(database, privileges...) {
		statements = append(statements, statement+" WITH GRANT OPTION")
	}
	return statements
}

// grantToShowRoutines returns the statement that lets the account read the definitions of all routines.
func (a *account) grantToShowRoutines(f serverfacts.Flavor) string {
	return "GRANT " + pick.If(f.HasShowRoutine, "SHOW_ROUTINE ON *.*", "SELECT ON mysql.proc") + " TO " + a.quoted
}

// grantTrust returns the statement that lets the account create triggers and functions beside a binary log, if it cannot.
func (a *account) grantTrust() []string {
	return pick.If(a.isTrusted, nil, []string{"SET GLOBAL log_bin_trust_function_creators = 1"})
}

// grantDefiner returns the statement that lets the account name another definer, if it cannot. Each release has its own privilege.
func (a *account) grantDefiner(ctx context.Context, query sqlschema.Query) ([]string, error) {
	choices := []string{"SET_ANY_DEFINER", "SET_USER_ID", "SET USER", "SUPER"}
	if slices.ContainsFunc(choices, func(privilege string) bool { return a.has(privilege, "", "") }) {
		return nil, nil
	}
	known, err := sqlconn.FirstColumn(query(ctx, "SHOW PRIVILEGES"))
	for _, privilege := range choices {
		if slices.ContainsFunc(known, func(name string) bool { return strings.EqualFold(name, privilege) }) {
			// MySQL 8 protects the definer root in addition.
			return []string{"GRANT " + privilege + pick.If(slices.Contains(known, "SYSTEM_USER"), ", SYSTEM_USER", "") + " ON *.* TO " + a.quoted}, nil
		}
	}
	return nil, err
}

// privilegesToCreate has those that each kind of objects needs.
var privilegesToCreate = map[string][]string{kindView: {"CREATE VIEW", "SHOW VIEW", "EXECUTE"}, kindTrigger: {"TRIGGER"}, kindEvent: {"EVENT"},
	kindFunction: {"CREATE ROUTINE", "ALTER ROUTINE", "EXECUTE"}, kindProcedure: {"CREATE ROUTINE", "ALTER ROUTINE", "EXECUTE"}}

// advise is sqlschema.Listing.Advise.
func (l *schemaLister) advise(want sqlschema.Object, lacked []sqlschema.ID, hasFailed bool) []string {
	if slices.ContainsFunc(lacked, func(need sqlschema.ID) bool { return need.Kind == "account" }) && l.grantTableGrant != "" {
		return []string{l.grantTableGrant} // the account may exist
	}
	if want.Kind == "privilege" {
		return pick.If(hasFailed, want.Create, nil)
	}
	list := l.account.grantOn(want.Schema, privilegesToCreate[want.Kind]...)
	if (want.Kind == kindTrigger || want.Kind == kindFunction) && want.Refusal == "" {
		list = append(list, l.account.grantTrust()...)
	}
	if slices.ContainsFunc(want.Needs, func(need sqlschema.ID) bool { return need.Kind == "account" }) {
		list = append(list, l.definerGrant...)
	}
	return list
}
