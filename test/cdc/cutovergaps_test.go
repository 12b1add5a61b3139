//go:build long

package cdc

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// missingObject is an entry of "missing" in the result of a cut-over.
type missingObject struct {
	Kind, Name, Reason string
	Ready              string `json:"ready_sql"`
}

// wantMissing compares the missing objects of a dry run, and returns them.
func (m move) wantMissing(want ...string) []missingObject {
	m.T.Helper()
	var result struct{ Missing []missingObject }
	ended := m.Start(m.cutoverArgs("--dry-run", "-o=json")...).Wait(m.T)
	if err := json.Unmarshal([]byte(ended.Stdout), &result); err != nil {
		m.T.Fatal(err, ended.Stderr)
	}
	var names []string
	for _, o := range result.Missing {
		names = append(names, o.Kind+": "+o.Name)
	}
	dbrig.Same(m.T, "the missing objects", want, names)
	return result.Missing
}

func (m move) runReadySQL(missing []missingObject) {
	m.T.Helper()
	for _, o := range missing {
		if o.Ready != "" {
			m.target.Exec(o.Ready)
		}
	}
}

func (m move) wantRefusedByBoth(statements ...string) {
	m.T.Helper()
	for _, d := range []*dbrig.Database{m.source, m.target} {
		for _, statement := range statements {
			if _, err := d.Query(statement); err == nil {
				m.T.Errorf("%s has accepted %s", d.Plugin, statement)
			}
		}
	}
}

func nextValue(d *dbrig.Database, sequence string) string {
	if d.Plugin == "postgresql" {
		sequence = "'" + sequence + "'"
	}
	return "SELECT nextval(" + sequence + ")"
}

func TestCutoverBetweenSystemsSetsSequences(t *testing.T) {
	for from, to := range map[string]string{"mariadb": "postgresql", "postgresql": "mariadb"} {
		t.Run(from, func(t *testing.T) {
			m := move{dbrig.NewUser(t, nil), loggedSystems[from](t), loggedSystems[to](t)}
			sequences := []string{"CREATE SEQUENCE up START 500", "CREATE SEQUENCE down INCREMENT -2 START -1 CACHE 1"}
			m.source.Exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE SEQUENCE ahead", "CREATE SEQUENCE small START 70").Exec(sequences...)
			m.source.Exec(nextValue(m.source, "up"), nextValue(m.source, "up"), nextValue(m.source, "down"))
			m.cutOver(4, "sequences: ahead, down, small, up")

			m.target.Exec(sequences...).Exec("CREATE SEQUENCE ahead START 9000", "CREATE SEQUENCE small MAXVALUE 10")
			m.cutOver(4, "small: it ends at 10 in the target", "--dry-run")
			m.target.Expect(nextValue(m.target, "up"), "500") // MariaDB now shows the end of its cache
			m.cutOver(4, "may give a number twice: small")
			m.target.Exec("DROP SEQUENCE small", "CREATE SEQUENCE small")
			m.cutOver(0, "DONE")
			m.target.Expect(nextValue(m.target, "up"), map[string]string{"mariadb": "1500", "postgresql": "502"}[from])
			m.cutOver(0, "DONE")
			m.target.Expect(nextValue(m.target, "up"), map[string]string{"mariadb": "1501", "postgresql": "503"}[from])
			for sequence, want := range map[string]string{"down": "-3", "ahead": "9000", "small": "70"} {
				m.target.Expect(nextValue(m.target, sequence), want)
			}
		})
	}
}

func TestCutoverBetweenSystemsRefusesASequenceThatItCannotRead(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewPostgres(t), dbrig.NewMariaDB(t)}
	reader := "reader_" + m.source.Name
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE SEQUENCE free", "CREATE ROLE "+reader+" LOGIN PASSWORD 'test'", "GRANT SELECT ON t TO "+reader).User = reader
	m.target.Exec("CREATE SEQUENCE free")
	m.cutOver(4, "free: it cannot be read in the source")
	m.cutOver(0, "may give a number twice: free", "--accept-missing=counters")
}

func TestCutoverRefusesAClientThatOnlyTakesNumbers(t *testing.T) {
	eachMove(t, func(t *testing.T, m move) {
		m.source.Exec("CREATE SEQUENCE free CACHE 1", "CREATE SEQUENCE resting")
		m.sync(0, "SUCCEEDED")
		db := m.source.Connections()
		stop := dbrig.KeepBusy(t, func() error {
			_, err := db.Exec(nextValue(m.source, "free"))
			return err
		})
		m.cutOver(0, "READY", "--prepare")
		m.cutOver(4, "still takes numbers from these sequences of the source: free\n", "--idle=500ms")
		stop()
		m.cutOver(0, "DONE")
		m.source.Equals(m.target, nextValue(m.source, "free"))
	})
}

func TestCutoverBetweenSystemsNamesWhatTheAccountCannotSee(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewMariaDB(t), dbrig.NewPostgres(t)}
	reader := "reader_" + m.source.Name
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE PROCEDURE p() DO 1", "CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1",
		"CREATE USER "+reader+" IDENTIFIED BY 'test'", "GRANT PROCESS ON *.* TO "+reader, "GRANT SELECT, TRIGGER ON "+m.source.Name+".* TO "+reader).User = reader
	m.cutOver(4, "objects that weft cannot see")
	m.wantMissing("unknown: the source shows its events only to an account with the privilege EVENT",
		"unknown: the source shows its routines only to an account with the privilege EXECUTE")
	m.source.Exec("GRANT EVENT, SHOW VIEW, EXECUTE ON " + m.source.Name + ".* TO " + reader)
	m.wantMissing("routines: p", "events: e")
}

func TestCutoverNamesTheLostRulesOfMySQL(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t)}
	m.source.Exec(`CREATE TABLE t (id int PRIMARY KEY, Made datetime NOT NULL, s set('x','it''s'), q int unsigned, u int unsigned, b varbinary(2),
		code varchar(9) COLLATE utf8mb4_bin, UNIQUE KEY short (code(2)), CONSTRAINT half CHECK (id / 2 < 50))`,
		"CREATE TABLE grouped (g int, id int AUTO_INCREMENT, PRIMARY KEY (g, id)) ENGINE=MyISAM",
		"INSERT INTO t VALUES (1, '2020-01-01', 'x,it''s', 0, 0, 'ab', 'abc'), (2, '0000-00-00', '', 1, 1, NULL, NULL)")
	if out := m.Says(0, "SUCCEEDED", "sync", m.source.URL(), m.target.URL(), "--by=log", "--with=all"); strings.Contains(out, "not-null") || strings.Contains(out, "limits of") {
		t.Errorf("a job without schema names rules:\n%s", out)
	}
	m.sync(0, "not-null constraints: t.Made")
	m.source.Exec("UPDATE t SET Made = '2020-01-01'")
	m.sync(0, "SUCCEEDED")
	m.target.Exec("ALTER TABLE t ADD CHECK (u >= 0)")
	const perGroup = "rules of keys: grouped.id (AUTO_INCREMENT per group)"
	m.runReadySQL(m.wantMissing(perGroup, "rules of keys: t.short (prefix)", "checks: t.half", "not-null constraints: t.Made",
		"limits of types: t.b", "limits of types: t.q", "limits of types: t.s", "collations of columns: t.s"))

	m.source.Exec("ALTER TABLE t ADD n int", "UPDATE t SET n = id")
	m.sync(0, "SUCCEEDED")
	m.sync(0, "SUCCEEDED", "--rebuild=t")
	m.wantMissing(perGroup, "checks: t.half", "collations of columns: t.s")
	m.cutOver(4, "--accept-missing=rules-of-keys,checks")
	m.cutOver(0, "DONE", "--accept-missing=rules,checks,collations")
	m.wantRefusedByBoth("UPDATE t SET made = NULL", "UPDATE t SET s = 'z'", "UPDATE t SET q = -1", "UPDATE t SET u = -1", "UPDATE t SET b = 'abc'",
		"UPDATE t SET code = 'abd' WHERE id = 2")
}

func TestCutoverNamesTheLostRulesOfPostgreSQL(t *testing.T) {
	for name, newTarget := range map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewMariaDB,
		"mysql": func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, dbrig.Shared.LoggedMySQL(t)) }} {
		t.Run(name, func(t *testing.T) {
			m := move{dbrig.NewUser(t, nil), dbrig.NewLoggedPostgres(t), newTarget(t)}
			m.source.Exec("CREATE DOMAIN given AS int NOT NULL", "CREATE DOMAIN nested AS given", "CREATE TABLE par (a int, b int, PRIMARY KEY (a, b))",
				`CREATE TABLE t (id int PRIMARY KEY, p given, own nested, f int, note varchar(20000), a int, b int,
					CONSTRAINT one UNIQUE NULLS NOT DISTINCT (f), CONSTRAINT whole FOREIGN KEY (a, b) REFERENCES par MATCH FULL ON DELETE CASCADE)`,
				`CREATE TABLE acts (id int PRIMARY KEY, a int, b int, c int, d int, CONSTRAINT reset FOREIGN KEY (a, b) REFERENCES par ON DELETE SET DEFAULT,
					CONSTRAINT part FOREIGN KEY (c, d) REFERENCES par ON DELETE SET NULL (d) ON UPDATE CASCADE)`,
				"INSERT INTO par VALUES (1, 1)", "INSERT INTO t VALUES (1, 1, 1, NULL, 'a', 1, 1), (2, 2, 2, 2, NULL, NULL, NULL)")
			m.sync(0, "not-null constraints: t.own, t.p")
			m.target.Exec("ALTER TABLE t MODIFY own int NOT NULL")
			actions := []string{"rules of keys: acts.part (ON DELETE SET NULL of some columns)", "rules of keys: acts.reset (ON DELETE SET DEFAULT)"}
			m.runReadySQL(m.wantMissing(append(actions, "rules of keys: t.one (NULLS NOT DISTINCT)", "rules of keys: t.whole (MATCH FULL)",
				"not-null constraints: t.p", "limits of types: t.note", "collations of columns: t.note")...))

			m.source.Exec("ALTER TABLE t ADD n int", "UPDATE t SET n = id")
			m.sync(0, "SUCCEEDED")
			m.target.Exec("CREATE TRIGGER acts_reset_on_delete BEFORE DELETE ON par FOR EACH ROW UPDATE acts SET a = NULL, b = NULL WHERE (a, b) = (old.a, old.b)")
			m.cutOver(4, "missing rules of keys: acts.part (ON DELETE SET NULL of some columns)\n")
			m.cutOver(0, "DONE", "--accept-missing=rules,collations")
			m.wantRefusedByBoth("UPDATE t SET p = NULL", "UPDATE t SET own = NULL", "UPDATE t SET f = NULL", "UPDATE t SET b = NULL", "UPDATE t SET note = repeat('a', 20001)")
		})
	}
}
