//go:build long

package cdc

import (
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// These tests use the target of a cut-over as its application would.

// as returns the database with the login of another account, whose password is test.
func as(d *dbrig.Database, account string) *dbrig.Database {
	other := *d
	other.User = account
	if d.Plugin == "mysql" {
		other.Query = dbrig.QueryOf(d.T, "mysql", account+":test@tcp("+d.Address+")/"+d.Name)
	} else {
		other.Query = dbrig.QueryOf(d.T, "pgx", "postgres://"+account+":test@"+d.Address+"/"+d.Name+"?sslmode=disable")
	}
	return &other
}

func newAccount(d *dbrig.Database, prefix string) string {
	name := prefix + d.Name
	if d.Plugin == "mysql" {
		d.Exec("CREATE USER " + name + " IDENTIFIED BY 'test'")
	} else {
		d.Exec("CREATE ROLE " + name + " LOGIN PASSWORD 'test'")
	}
	return name
}

func wantRefused(d *dbrig.Database, statement string) {
	d.T.Helper()
	if _, err := d.Query(statement); err == nil {
		d.T.Errorf("%s has taken %s", d.Plugin, statement)
	}
}

// followAdvice runs the SQL of dry runs in the target, until they print none.
func (m move) followAdvice(flags ...string) {
	m.T.Helper()
	for range 3 {
		ended := m.Start(m.cutoverArgs(slices.Concat(flags, []string{"--dry-run", "-o=json"})...)...).Wait(m.T)
		statements := gjson.Get(ended.Stdout, "target_sql").Array()
		if len(statements) == 0 {
			break
		}
		for _, statement := range statements {
			m.target.Exec(statement.Str)
		}
	}
	m.cutOver(0, "READY", append(flags, "--dry-run")...)
}

func TestApplicationGetsItsRightsInTheTarget(t *testing.T) {
	for from, newSource := range loggedSystems {
		for to, newTarget := range loggedSystems {
			t.Run(from+" to "+to, func(t *testing.T) { checkRightsOfApplication(newMove(t, newSource(t), newTarget(t).AsOwner())) })
		}
	}
}

func checkRightsOfApplication(m move) {
	old, next := newAccount(m.source, "a"), newAccount(m.target, "b")
	m.source.Exec("CREATE TABLE secret (id int PRIMARY KEY)", "GRANT SELECT, INSERT ON journal TO "+old)
	if m.source.Plugin == "mysql" {
		m.source.Exec("CREATE ROLE r"+old, "GRANT ALL ON orders TO r"+old, "GRANT r"+old+" TO "+old)
	} else {
		m.source.Exec("ALTER TABLE orders OWNER TO " + old)
	}
	m.sync(0, "SUCCEEDED")
	flags := []string{"--accept-missing=triggers,routines", "--app-account=" + old + "=" + next}
	m.cutOver(4, "there is no", "--dry-run", "--app-account=nobody")
	before := m.target.Catalogue()
	m.followAdvice(flags...)
	dbrig.Same(m.T, "the target after the dry runs", before, m.target.Catalogue())
	wantRefused(as(m.target, next), "SELECT * FROM orders")

	m.cutOver(0, "DONE", flags...)
	m.cutOver(0, "DONE", flags...)
	application := as(m.target, next)
	application.Exec("INSERT INTO orders (n) VALUES (9)", "INSERT INTO journal (n) VALUES (9)", "ALTER TABLE orders ADD note text")
	application.Expect("SELECT id FROM orders WHERE n = 9", "4")
	wantRefused(application, "DELETE FROM journal")
	wantRefused(application, "SELECT * FROM secret")
}

func TestAdviceLeavesTheDatabaseToItsApplication(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedPostgres(t), dbrig.NewLoggedPostgres(t).AsOwner()}
	app := newAccount(m.source, "a")
	m.source.Exec("ALTER DATABASE "+m.source.Name+" OWNER TO "+app, "ALTER DATABASE "+m.target.Name+" OWNER TO "+app)
	as(m.source, app).Exec("CREATE TABLE t (id serial PRIMARY KEY)")
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "--app-account", "--dry-run")
	m.followAdvice("--with=grants")
	m.cutOver(0, "DONE", "--with=grants")
	as(m.target, app).Exec("CREATE TABLE next (id int)", "ALTER TABLE t ADD n int")
}

func TestDryRunIsNotReadyUntilTheServersMeanTheSame(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)}
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, name varchar(9))")
	m.target.Exec("ALTER DATABASE " + m.target.Name + " SET timezone = 'Europe/London'")
	m.cutOver(4, "no sync has copied table t", "--dry-run")
	m.sync(0, "SUCCEEDED")
	m.cutOver(4, "collations of columns: t.name", "--accept-missing=time-zones")
	out := m.cutOver(4, "Europe/London in the target", "--dry-run", "--accept-missing=collations")
	_, advice, _ := strings.Cut(out, "Run in the target: ")
	advice, _, _ = strings.Cut(advice, ". --accept")
	m.target.Exec(advice)
	m.cutOver(0, "DONE", "--accept-missing=collations")
}

func TestZoneOfOwnRoleIsNotTakenForThatOfTheServer(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)}
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY)")
	alter := "ALTER ROLE CURRENT_USER IN DATABASE " + m.target.Name
	m.target.Exec(alter + " SET timezone = 'UTC'")
	m.sync(0, "SUCCEEDED")
	m.cutOver(4, "hides that of the server", "--dry-run")
	m.cutOver(0, "READY", "--dry-run", "--accept-missing=time-zones")
	m.target.Exec(alter + " RESET timezone")
	m.cutOver(0, "READY", "--dry-run")
}

func TestUnloggedTablesInACircleAreMoved(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t))
	m.source.Exec("CREATE UNLOGGED TABLE a (id int PRIMARY KEY, b int); CREATE UNLOGGED TABLE b (id int PRIMARY KEY, a int REFERENCES a)",
		"ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b DEFERRABLE; CREATE UNLOGGED TABLE c (id int PRIMARY KEY REFERENCES a)")
	m.cutOver(0, "READY", "--prepare")
	m.cutOver(0, "DONE")
	m.source.Equals(m.target, "SELECT relname, relpersistence::text FROM pg_class WHERE relname IN ('a', 'b', 'c') ORDER BY 1",
		"SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'f' ORDER BY 1")
}

func TestWayBackFollowsMigrationsBetweenSystems(t *testing.T) {
	for from, to := range map[string]string{"mariadb": "postgresql", "postgresql": "mariadb"} {
		t.Run(from, func(t *testing.T) {
			m := move{dbrig.NewUser(t, nil), loggedSystems[from](t), loggedSystems[to](t)}
			back := move{m.User, m.target, m.source}
			clock, flags := "timestamp(0)", []string{}
			loosen := "ALTER TABLE t MODIFY city varchar(20)"
			if from == "mariadb" {
				clock, flags = "datetime", []string{"--type=datetime=timestamptz"}
				loosen = "ALTER TABLE t ALTER city TYPE varchar(20), ALTER city DROP NOT NULL"
			}
			m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, name varchar(9) NOT NULL, city varchar(4) NOT NULL, at "+clock+" DEFAULT CURRENT_TIMESTAMP)",
				"INSERT INTO t (id, name, city) VALUES (1, 'Ann', 'Bern')")
			m.sync(0, "SUCCEEDED", flags...)
			m.cutOver(0, "DONE", append(flags, "--reverse", "--accept-missing=collations")...)
			back.sync(0, "SUCCEEDED")
			m.target.Exec("ALTER TABLE t RENAME COLUMN name TO full_name", "ALTER TABLE t ADD score int NOT NULL DEFAULT 7", "CREATE INDEX by_score ON t (score)",
				loosen, "INSERT INTO t (id, full_name, city) VALUES (2, 'Bo', NULL), (3, 'Cy', 'Winterthur')")
			back.sync(0, "SUCCEEDED")
			back.cutOver(0, "DONE", "--accept=t.name")
			for _, side := range []*dbrig.Database{m.source, m.target} {
				side.Exec("INSERT INTO t (id, full_name) VALUES (4, 'Di')")
				wantRefused(side, "INSERT INTO t (id) VALUES (5)")
			}
			m.source.Equals(m.target, "SELECT id, full_name, city, score FROM t ORDER BY id")
		})
	}
}

func TestDryRunNamesAnOwnerThatLosesItsDatabase(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedPostgres(t), dbrig.NewLoggedPostgres(t)}
	app := newAccount(m.source, "a")
	m.source.Exec("ALTER DATABASE " + m.source.Name + " OWNER TO " + app)
	as(m.source, app).Exec("CREATE TABLE t (id serial PRIMARY KEY)")
	m.cutOver(0, app+" owns only the source database", "--with=grants", "--prepare")
	m.cutOver(0, "DONE", "--with=grants", "--app-account="+app)
	as(m.target, app).Exec("CREATE TABLE next (id int)")
}

func TestWayBackWritesUUIDsAsDjangoDoes(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedPostgres(t)}
	back := move{m.User, m.target, m.source}
	m.source.Exec("CREATE TABLE t (id char(32) PRIMARY KEY, other char(32), n int)", "INSERT INTO t SELECT md5(seq), md5(-seq), seq FROM seq_1_to_50")
	const cast = "--type=char(32)=uuid"
	m.sync(0, "SUCCEEDED", cast)
	m.cutOver(0, "DONE", cast, "--reverse")
	back.sync(0, "SUCCEEDED")
	m.target.Exec("INSERT INTO t VALUES (md5('51')::uuid, md5('-51')::uuid, 51)", "DELETE FROM t WHERE n < 3", "UPDATE t SET other = NULL WHERE n = 3")
	back.sync(0, "1 inserted, 1 updated, 2 deleted")
	back.cutOver(0, "0 inserted, 0 updated, 0 deleted", "--accept-missing=limits", "--compare-all")
	m.source.Expect("SELECT count(*) FROM t WHERE id = md5(n)", "49")
	m.source.Expect("SELECT count(*) FROM t WHERE other = md5(-n)", "48")
	m.Says(0, "", "diff", m.target.URL(), m.source.URL())
}

func TestDryRunBackNamesWhatMigrationsHaveDropped(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedPostgres(t)}
	back := move{m.User, m.target, m.source}
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int, UNIQUE KEY once (n), CONSTRAINT small CHECK (n < 9), CONSTRAINT kept CHECK (n > 0))",
		"CREATE TABLE child (id int PRIMARY KEY REFERENCES t (id))", "INSERT INTO t VALUES (1, 1), (2, 2)", "INSERT INTO child VALUES (1)")
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "DONE", "--reverse")
	back.sync(0, "SUCCEEDED")
	m.target.Exec("DROP TABLE child", "ALTER TABLE t DROP CONSTRAINT once, DROP CONSTRAINT small", "DELETE FROM t WHERE id = 1")
	back.sync(1, "lacks its parent")
	back.cutOver(4, "the last sync of table t has not succeeded", "--dry-run")
	m.source.Exec("DROP TABLE child")
	back.cutOver(0, "only the target has checks: t.small; keys: t.once\n", "--prepare")
}
