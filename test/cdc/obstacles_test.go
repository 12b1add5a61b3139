//go:build long

package cdc

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/migrate/cutover"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// These tests give weft accounts that lack privileges. One dry run must name all that they lack.

// dryRun returns the report of a dry run that ends with a code.
func (m move) dryRun(code int, flags ...string) (report cutover.Report) {
	m.T.Helper()
	ended := m.Start(m.cutoverArgs(slices.Concat(flags, []string{"--dry-run", "-o=json"})...)...).Wait(m.T)
	ended.Want(m.T, code)
	if err := json.Unmarshal([]byte(ended.Stdout), &report); err != nil {
		m.T.Fatal(err)
	}
	return report
}

// mend runs both scripts of a report as the administrators. No statement may show the hashes of passwords.
func (m move) mend(report cutover.Report) {
	m.T.Helper()
	for d, script := range map[*dbrig.Database]cutover.Script{m.source: report.SourceSQL, m.target: report.TargetSQL} {
		for _, statements := range script {
			d.Exec(strings.Split(statements, "; ")...)
		}
		if d.Plugin == "mysql" && strings.HasPrefix(d.User, "test_") {
			wantRefused(as(d, d.User), "SELECT authentication_string FROM mysql.user")
			wantRefused(as(d, d.User), "SELECT * FROM mysql.global_priv")
			wantRefused(as(d, d.User), "SHOW CREATE USER root@localhost")
		}
	}
}

func wantKinds(t *testing.T, report cutover.Report, want ...string) {
	t.Helper()
	var kinds []string
	for _, problem := range report.Problems {
		kinds = append(kinds, problem.Kind)
	}
	if got := slices.Compact(slices.Sorted(slices.Values(kinds))); !slices.Equal(got, want) {
		t.Errorf("the problems are not of the kinds %v: %+v", want, report.Problems)
	}
}

func wantNoScripts(t *testing.T, report cutover.Report) {
	t.Helper()
	if statements := slices.Concat(report.SourceSQL, report.TargetSQL); len(statements) > 0 {
		t.Errorf("the report still has SQL: %q", statements)
	}
}

// useNewAccount gives weft an account whose name has the password in it. In MySQL it gets some privileges on the database.
func useNewAccount(d *dbrig.Database, privileges string) {
	d.User = newAccount(d, "test_")
	if d.Plugin == "mysql" {
		trust := d.Rows("SELECT @@log_bin_trust_function_creators")[0]
		connections := d.Connections() // Exec ends with the context of the test
		d.T.Cleanup(func() { dbrig.Must(connections.Exec("SET GLOBAL log_bin_trust_function_creators = " + trust))(d.T) })
		d.Exec("GRANT " + privileges + " ON " + d.Name + ".* TO " + d.User)
	}
}

const (
	readerOfTheGuide = "SELECT, TRIGGER, EVENT, SHOW VIEW, EXECUTE"
	writerOfTheGuide = "SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, REFERENCES, CREATE TEMPORARY TABLES"
)

// serversOfMoves make a database with a log and without a publication.
var serversOfMoves = map[string]func(*testing.T) *dbrig.Database{
	"mariadb":    dbrig.NewLoggedMariaDB,
	"mysql":      func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, dbrig.Shared.LoggedMySQL(t)) },
	"postgresql": func(t *testing.T) *dbrig.Database { return dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)) },
}

func TestOneDryRunBeforeTheFirstCopyHasAllSQL(t *testing.T) {
	for _, pair := range [][2]string{{"mariadb", "mysql"}, {"mysql", "postgresql"}, {"postgresql", "mariadb"}, {"postgresql", "postgresql"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			m := newMove(t, serversOfMoves[pair[0]](t), serversOfMoves[pair[1]](t))
			old, next := newAccount(m.source, "a"), newAccount(m.target, "b")
			m.source.Exec("CREATE VIEW large AS SELECT id FROM orders", "GRANT SELECT, INSERT ON orders TO "+old, "GRANT INSERT ON journal TO "+old)
			useNewAccount(m.source, readerOfTheGuide)
			useNewAccount(m.target, "SELECT")
			flags := []string{"--reverse", "--app-account=" + old + "=" + next}
			if m.source.Plugin != m.target.Plugin {
				flags = append(flags, "--accept-missing=triggers,routines,views")
			}
			first := m.dryRun(4, flags...)
			m.target.Expect("SELECT table_name FROM information_schema.tables WHERE table_schema IN ('public', '" + m.target.Name + "')")
			m.mend(first)

			second := m.dryRun(4, flags...)
			wantKinds(t, second, "copy")
			wantNoScripts(t, second)
			m.sync(0, "SUCCEEDED")
			m.mend(m.dryRun(0, flags...)) // a publication can list the tables only now
			wantNoScripts(t, m.dryRun(0, flags...))
			m.cutOver(0, "DONE", flags...)
			as(m.target, next).Exec("INSERT INTO orders (n) VALUES (9)")
			wantRefused(as(m.target, next), "DELETE FROM orders")
		})
	}
}

func TestDryRunNamesTheCauseOfAFailingFollower(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t))
	app := newAccount(m.source, "a")
	useNewAccount(m.source, "")
	m.source.Exec("ALTER ROLE "+m.source.User+" REPLICATION", "GRANT SELECT ON orders, journal, orders_id_seq, journal_id_seq TO "+m.source.User,
		"GRANT CREATE ON SCHEMA public TO "+app)
	m.sync(0, "SUCCEEDED")
	wantNoScripts(t, m.dryRun(0))

	as(m.source, app).Exec("CREATE TABLE project (id serial PRIMARY KEY) PARTITION BY HASH (id)",
		"CREATE TABLE project0 PARTITION OF project FOR VALUES WITH (MODULUS 1, REMAINDER 0)", "CREATE VIEW projects AS SELECT * FROM project")
	m.target.Exec("ALTER DATABASE " + m.target.Name + " SET timezone = 'Asia/Kolkata'")
	m.cutOver(4, "may not read table project of the source", "--dry-run")
	report := m.dryRun(4)
	wantKinds(t, report, "copy", "counters", "privileges", "untried", "zone")
	m.mend(report)
	wantKinds(t, m.dryRun(4), "copy")
	m.cutOver(0, "READY", "--prepare")

	as(m.source, app).Exec("CREATE TABLE later (id serial PRIMARY KEY)")
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "READY", "--dry-run")
}

func TestDryRunNamesRevokedPrivileges(t *testing.T) {
	eachMove(t, func(t *testing.T, m move) {
		useNewAccount(m.source, readerOfTheGuide)
		useNewAccount(m.target, writerOfTheGuide)
		m.mend(m.dryRun(4))
		m.sync(0, "SUCCEEDED")
		m.cutOver(0, "READY", "--dry-run")
		if m.source.Plugin == "mysql" {
			m.source.Exec("REVOKE SELECT ON "+m.source.Name+".* FROM "+m.source.User, "REVOKE REPLICATION SLAVE ON *.* FROM "+m.source.User)
			m.target.Exec("REVOKE DELETE ON " + m.target.Name + ".* FROM " + m.target.User)
		} else {
			m.source.Exec("REVOKE SELECT ON orders FROM "+m.source.User, "ALTER ROLE "+m.source.User+" NOREPLICATION")
			m.target.Exec("REVOKE DELETE ON orders FROM " + m.target.User)
		}
		out := m.cutOver(4, "NOT READY", "--dry-run")
		for _, want := range []string{"may not read table", "may not write table"} {
			if !strings.Contains(out, want) {
				t.Errorf("the report lacks %q:\n%s", want, out)
			}
		}
		m.mend(m.dryRun(4))
		m.cutOver(0, "READY", "--dry-run")
		m.cutOver(0, "DONE")
	})
}

func TestDryRunNamesATableOutsideOfThePublication(t *testing.T) {
	m := newMove(t, serversOfMoves["postgresql"](t), dbrig.NewPostgres(t))
	m.source.Exec("CREATE PUBLICATION weft FOR TABLE orders")
	const remedy = `ALTER PUBLICATION "weft" ADD TABLE "public"."journal"`
	m.cutOver(4, remedy, "--dry-run")
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, remedy, "--dry-run")
}

func TestDryRunHasTheSQLForHiddenObjects(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)}
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY)")
	useNewAccount(m.source, "SELECT")
	m.mend(m.dryRun(4))
	m.cutOver(0, "READY", "--prepare")
}

func TestTablesThatMySQLHidesAreNotLeftBehind(t *testing.T) {
	for _, product := range []string{"mariadb", "mysql"} {
		t.Run(product, func(t *testing.T) {
			source := serversOfMoves[product](t).Exec("CREATE TABLE u (id int PRIMARY KEY)", "CREATE TABLE h (id int PRIMARY KEY)", "INSERT INTO h VALUES (7)")
			useNewAccount(source, "EVENT") // this privilege shows no table
			source.Exec("GRANT SELECT, TRIGGER ON u TO "+source.User, "GRANT PROCESS ON *.* TO "+source.User)
			fresh := func() move { return move{dbrig.NewUser(t, nil), source, dbrig.NewPostgres(t)} }
			const unknown, hidden = "--accept-missing=unknown", "may have hidden tables"

			fresh().cutOver(0, "DONE", unknown, "--table=u")
			fresh().cutOver(0, "DONE", unknown+",hidden-tables")
			dataOnly := fresh()
			dataOnly.target.Exec("CREATE TABLE u (id int PRIMARY KEY)", "CREATE TABLE h (id int PRIMARY KEY)")
			dataOnly.cutOver(4, hidden, "--data-only")
			m := fresh()
			m.cutOver(4, hidden, unknown)
			report := m.dryRun(4, unknown)
			wantKinds(t, report, "hidden")
			dbrig.Same(t, "the script of the source", []string{"GRANT SELECT ON `" + source.Name + "`.* TO `" + source.User + "`@`%`"}, report.SourceSQL)
			m.mend(report)
			m.cutOver(0, "DONE", unknown)
			m.target.Expect("SELECT id FROM h", "7")

			role := "r" + source.User
			source.Exec("REVOKE SELECT ON "+source.Name+".* FROM "+source.User, "GRANT SELECT ON h TO "+source.User,
				"CREATE ROLE "+role, "GRANT TRIGGER ON "+source.Name+".* TO "+role, "GRANT "+role+" TO "+source.User,
				"SET DEFAULT ROLE "+role+map[string]string{"mariadb": " FOR ", "mysql": " TO "}[product]+source.User)
			byRole := fresh()
			byRole.cutOver(0, "DONE", unknown)
			byRole.target.Expect("SELECT id FROM h", "7")
		})
	}
}

func TestDryRunHasTheGrantForADeniedColumn(t *testing.T) {
	for _, product := range []string{"mariadb", "mysql"} {
		t.Run(product, func(t *testing.T) {
			m := move{dbrig.NewUser(t, nil), serversOfMoves[product](t), dbrig.NewPostgres(t)}
			m.source.Exec("CREATE TABLE u (id int PRIMARY KEY, n int, denied int)", "INSERT INTO u VALUES (1, 2, 3)")
			useNewAccount(m.source, "EVENT")
			m.source.Exec("GRANT SELECT (id, n) ON u TO "+m.source.User, "GRANT PROCESS ON *.* TO "+m.source.User)
			flags := []string{"--table=u", "--accept-missing=unknown"}
			m.cutOver(4, "may not read table u", append(flags, "--dry-run")...)
			m.mend(m.dryRun(4, flags...))
			m.cutOver(0, "DONE", flags...)
			m.target.Expect("SELECT * FROM u", "1|2|3")
		})
	}
}

func TestWayBackGetsThePrivilegesForTheCatalog(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), serversOfMoves["mariadb"](t), serversOfMoves["mysql"](t)}
	back := move{m.User, m.target, m.source}
	m.source.Exec("CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY)", "INSERT INTO t VALUES (1)")
	useNewAccount(m.source, readerOfTheGuide)
	useNewAccount(m.target, writerOfTheGuide)
	m.source.Exec("GRANT REPLICATION SLAVE, REPLICATION CLIENT, PROCESS ON *.* TO " + m.source.User)
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "READY", "--dry-run")
	m.mend(m.dryRun(4, "--reverse"))
	m.cutOver(0, "READY", "--dry-run", "--reverse")
	m.cutOver(0, "DONE", "--reverse")
	if out := back.cutOver(0, "READY", "--dry-run"); strings.Contains(out, "other settings") {
		t.Errorf("the way back has had no sync with other settings:\n%s", out)
	}
	back.sync(0, "SUCCEEDED")
	back.cutOver(0, "other settings", "--dry-run", "--type=text=longtext")
	back.cutOver(0, "DONE")
}

func TestEachObstacleOfTheWayBackHasItsOwnHint(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), serversOfMoves["postgresql"](t).AsOwner())
	m.sync(0, "SUCCEEDED")
	report := m.dryRun(4, "--reverse")
	for _, problem := range report.Problems {
		if strings.Count(problem.Hint, "run the SQL of this report") != 1 {
			t.Errorf("the hint must name the script once: %+v", problem)
		}
	}
	if len(report.Problems) != 2 {
		t.Errorf("the account lacks REPLICATION, and the target a publication: %+v", report.Problems)
	}
}

func TestOneStatementGrantsAllSequences(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t))
	useNewAccount(m.source, "")
	m.source.Exec("CREATE SEQUENCE free", "ALTER ROLE "+m.source.User+" REPLICATION", "GRANT SELECT ON orders, journal TO "+m.source.User)
	m.sync(0, "SUCCEEDED")
	grant := "GRANT SELECT ON ALL SEQUENCES IN SCHEMA public TO " + m.source.User
	if out := m.Says(0, grant, "sync", m.source.URL(), m.target.URL(), "--by=log", "--with=schema"); strings.Count(out, "GRANT") != 1 {
		t.Errorf("the sync must warn once:\n%s", out)
	}
	report := m.dryRun(4)
	dbrig.Same(t, "the script of the source", []string{grant}, report.SourceSQL)
	m.mend(report)
	m.cutOver(0, "READY", "--dry-run")
}

// The account of weft reads the grant tables. It must find what an account with SELECT on the whole database mysql finds.
func TestPrivilegesAreReadWithoutTheHashesOfPasswords(t *testing.T) {
	for _, product := range []string{"mariadb", "mysql"} {
		t.Run(product, func(t *testing.T) {
			m := move{dbrig.NewUser(t, nil), serversOfMoves[product](t), serversOfMoves[product](t)}
			old, next := newAccount(m.source, "a"), newAccount(m.target, "b")
			inner, outer := "i"+old, "o"+old
			m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE TABLE secret (id int PRIMARY KEY, n int)", "CREATE PROCEDURE p () DO 1",
				"CREATE ROLE "+inner, "CREATE ROLE "+outer, "GRANT "+inner+" TO "+outer, "GRANT "+outer+" TO "+old,
				"GRANT SELECT, DELETE ON t TO "+inner, "GRANT INSERT ON "+m.source.Name+".* TO "+old, "GRANT UPDATE ON *.* TO "+old, "GRANT EXECUTE ON PROCEDURE p TO "+old)
			useNewAccount(m.source, readerOfTheGuide)
			useNewAccount(m.target, writerOfTheGuide)
			account := "--app-account=" + old + "=" + next
			m.mend(m.dryRun(4, account))
			m.sync(0, "SUCCEEDED")
			m.cutOver(0, "DONE", account)
			application := as(m.target, next)
			application.Exec("INSERT INTO t VALUES (1, 1)", "UPDATE t SET n = 2", "DELETE FROM t WHERE n = 2", "INSERT INTO secret VALUES (1, 1)", "CALL p()")
			wantRefused(application, "SELECT * FROM secret")
			wantRefused(application, "DROP TABLE t")

			other := newAccount(m.source, "c")
			m.source.Exec("GRANT ALL ON t TO "+other+" WITH GRANT OPTION", "GRANT SELECT (id), UPDATE (n) ON secret TO "+other, "GRANT ALL ON "+m.source.Name+".* TO "+other)
			copied := move{m.User, m.source, serversOfMoves[product](t)}
			copied.sync(0, "SUCCEEDED", "--with=grants")
			for _, name := range []string{old, other} {
				granted := func(d *dbrig.Database) (lines []string) {
					for _, line := range d.Rows("SHOW GRANTS FOR " + name) {
						if strings.Contains(line, "ON `"+d.Name+"`") || strings.Contains(line, "PROCEDURE `"+d.Name+"`") {
							lines = append(lines, strings.ReplaceAll(line, "`"+d.Name+"`", "db"))
						}
					}
					return slices.Sorted(slices.Values(lines))
				}
				dbrig.Same(t, "the privileges of "+name, granted(m.source), granted(copied.target))
			}

			wide := as(m.source, newAccount(m.source, "w"))
			m.source.Exec("GRANT "+readerOfTheGuide+" ON "+m.source.Name+".* TO "+wide.User, "GRANT SELECT ON mysql.* TO "+wide.User, "GRANT PROCESS ON *.* TO "+wide.User)
			move{m.User, wide, dbrig.NewPostgres(t)}.wantRightsOf(old)
		})
	}
}

// wantRightsOf moves to PostgreSQL, where the account must be able to read table t.
func (m move) wantRightsOf(old string) {
	next := newAccount(m.target, "b")
	m.cutOver(0, "DONE", "--accept-missing", "--app-account="+old+"="+next)
	as(m.target, next).Exec("SELECT * FROM t")
}
