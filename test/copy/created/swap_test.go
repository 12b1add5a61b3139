package created

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The first and the last request of a swap, whether it renames the tables or moves their rows.
var (
	beginsSwap = regexp.MustCompile("RENAME T|TRUNCATE \"t\"|DELETE FROM `t`")
	endsSwap   = regexp.MustCompile("RENAME TABLE|COMMIT")
)

// replacement is a copy with --replace of the table t, whose row has changed. Both sides have the same number of rows.
type replacement struct {
	dbrig.User
	source, target *dbrig.Database
}

func eachReplacement(t *testing.T, test func(t *testing.T, r replacement)) {
	ways := map[string][]string{"renamed": nil, "refilled": {"CREATE TABLE child (id int, FOREIGN KEY (id) REFERENCES t (id))"}}
	for _, system := range []string{"mariadb", "postgresql"} {
		for way, statements := range ways {
			t.Run(system+" "+way, func(t *testing.T) {
				const table = "CREATE TABLE t (id int PRIMARY KEY, a varchar(3))"
				source := dbrig.Systems[system](t).Exec(table, "INSERT INTO t VALUES (1, 'new')")
				target := dbrig.Systems[system](t).Exec(table, "INSERT INTO t VALUES (1, 'old')").Exec(statements...)
				test(t, replacement{User: dbrig.NewUser(t, nil), source: source, target: target})
			})
		}
	}
}

// plainURL lets a proxy read the requests.
func plainURL(d *dbrig.Database) string {
	return d.URL() + map[string]string{"mysql": "?useSSL=false", "postgresql": "?sslmode=disable"}[d.Plugin]
}

// kill starts the run "first", and kills it at the first request to the target that isDue accepts.
func (r replacement) kill(isDue func(request []byte) bool) {
	proxied, p := dbrig.BehindProxy(r.target)
	started := make(chan *rig.Running, 1)
	var isKilled atomic.Bool
	p.BeforeRequest(func(request []byte) {
		if !isKilled.Load() && isDue(request) && !isKilled.Swap(true) {
			(<-started).Kill(r.T)
		}
	})
	running := r.Start("copy", r.source.URL()+"/t", plainURL(proxied), "--replace", "--run-id", "first")
	started <- running
	running.Wait(r.T)
	if !isKilled.Load() {
		r.T.Fatal("the run has ended before the kill")
	}
}

func (r replacement) killBeforeSwap() {
	r.kill(func([]byte) bool {
		_, err := os.Stat(filepath.Join(r.Home, ".weft", "runs", "first", "commit.json"))
		return err == nil
	})
}

func TestReplaceWithoutItsStagingTableDoesNotSucceed(t *testing.T) {
	eachReplacement(t, func(t *testing.T, r replacement) {
		staging, _ := sqldb.StagingNames("first", "t", 63)
		r.killBeforeSwap()
		r.target.Exec("DROP TABLE " + staging)
		r.Says(1, "start a run with a new id and --give-up first", "resume", "first")
		r.target.Expect("SELECT a FROM t", "old")
		r.Says(0, "SUCCEEDED", "copy", r.source.URL()+"/t", r.target.URL(), "--replace", "--give-up", "first")
		r.target.Expect("SELECT a FROM t", "new")
	})
}

func TestReplaceResumesJustAfterItsSwap(t *testing.T) {
	eachReplacement(t, func(t *testing.T, r replacement) {
		var hasBegun, hasEnded atomic.Bool
		r.kill(func(request []byte) bool {
			if hasEnded.Load() {
				return bytes.Contains(request, []byte("_weft_checkpoint"))
			}
			hasBegun.CompareAndSwap(false, beginsSwap.Match(request))
			hasEnded.Store(hasBegun.Load() && endsSwap.Match(request))
			return false
		})
		r.target.Expect("SELECT a FROM t", "new")
		r.Says(0, "SUCCEEDED", "resume", "first")
		r.target.Expect("SELECT a FROM t", "new")
	})
}

// addTrigger gives t the trigger mine, which changes the rows.
func addTrigger(d *dbrig.Database, event string) {
	if d.Plugin == "mysql" {
		d.Exec("CREATE TRIGGER mine BEFORE " + event + " ON t FOR EACH ROW SET NEW.a = 'bad'")
		return
	}
	d.Exec("CREATE OR REPLACE FUNCTION spoil() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.a = 'bad'; RETURN NEW; END $$",
		"CREATE TRIGGER mine BEFORE "+event+" ON t FOR EACH ROW EXECUTE FUNCTION spoil()")
}

func TestResumedReplaceKeepsOrRefusesChangesOfItsTable(t *testing.T) {
	eachReplacement(t, func(t *testing.T, r replacement) {
		r.killBeforeSwap()
		retype := map[string]string{"mysql": "ALTER TABLE t MODIFY a ", "postgresql": "ALTER TABLE t ALTER a TYPE "}[r.target.Plugin]
		refuses := func(why string, undo string) {
			r.Says(1, why, "resume", "first")
			r.target.Exec(undo).Expect("SELECT a FROM t", "old")
		}
		addTrigger(r.target, "INSERT")
		refuses("it has the trigger mine now", map[string]string{"mysql": "DROP TRIGGER mine", "postgresql": "DROP TRIGGER mine ON t"}[r.target.Plugin])
		r.target.Exec("ALTER TABLE t RENAME COLUMN a TO b")
		refuses(`column "a" was dropped or renamed`, "ALTER TABLE t RENAME COLUMN b TO a")
		r.target.Exec(retype + "char(9)")
		refuses(`column "a" is char`, retype+"varchar(9)")
		r.target.Exec("ALTER TABLE t ADD CONSTRAINT aged CHECK (a = 'old')")
		refuses("now it refuses a row", "ALTER TABLE t DROP CONSTRAINT aged")

		addTrigger(r.target.Exec("ALTER TABLE t ADD own int DEFAULT 7", "CREATE INDEX mine ON t (a)"), "UPDATE")
		catalogue := r.target.Catalogue()
		r.Says(0, "SUCCEEDED", "resume", "first")
		r.target.Expect("SELECT * FROM t", "1|new|7")
		r.target.Exec("UPDATE t SET own = 8").Expect("SELECT a FROM t", "bad")
		dbrig.Same(t, "catalogue", catalogue, r.target.Catalogue())
	})
}

// Each change arrives just before the tables are renamed, after all that the run has looked up.
func TestSwapKeepsALateChange(t *testing.T) {
	const hasIndex = "SELECT count(*) FROM information_schema.statistics WHERE table_schema = DATABASE() AND table_name = 't' AND index_name = 'mine'"
	for _, c := range []struct{ system, command, change, query string }{
		{"mariadb", "copy", "CREATE INDEX mine ON t (a)", hasIndex},
		{"mariadb", "sync", "CREATE INDEX mine ON t (a)", hasIndex},
		{"postgresql", "sync", "CREATE INDEX mine ON t (a)", "SELECT count(*) FROM pg_indexes WHERE tablename = 't' AND indexname = 'mine'"},
		{"postgresql", "copy", "GRANT SELECT ON t TO PUBLIC", "SELECT has_table_privilege('public', 't', 'SELECT')::int"},
		{"postgresql", "copy", "CREATE POLICY mine ON t USING (true)", "SELECT count(*) FROM pg_policy WHERE polrelid = 't'::regclass"},
		{"postgresql", "copy", "ALTER TABLE t ALTER a SET DEFAULT 'own'", "SELECT count(*) FROM pg_attrdef WHERE adrelid = 't'::regclass"},
	} {
		t.Run(c.system+" "+c.command+" "+c.change, func(t *testing.T) {
			source := dbrig.Systems[c.system](t).Exec("CREATE TABLE t (id int PRIMARY KEY, a varchar(3))", "INSERT INTO t VALUES (1, 'new')")
			target := dbrig.Systems[c.system](t)
			proxied, p := dbrig.BehindProxy(target)
			locksOrRenames := regexp.MustCompile("RENAME TABLE|LOCK TABLE")
			var isChanged atomic.Bool
			p.BeforeRequest(func(request []byte) {
				if locksOrRenames.Match(request) && !isChanged.Swap(true) {
					target.Exec(c.change)
				}
			})
			args := []string{c.command, source.URL() + "/t", plainURL(proxied)}
			if c.command == "copy" {
				args = append(args, "--replace")
			}
			dbrig.NewUser(t, nil).Says(0, "SUCCEEDED", args...)
			target.Expect(c.query, "1")
			target.Expect("SELECT * FROM t", "1|new")
		})
	}
}

func TestFirstSyncFillsATableThatHasGotATriggerAndAColumn(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, a varchar(3))", "INSERT INTO t VALUES (1, 'new')")
	target := dbrig.NewPostgres(t)
	proxied, p := dbrig.BehindProxy(target)
	var isChanged atomic.Bool
	p.BeforeRequest(func(request []byte) {
		if bytes.Contains(request, []byte("COPY ")) && !isChanged.Swap(true) {
			addTrigger(target.Exec("ALTER TABLE t ADD own int DEFAULT 7"), "UPDATE")
		}
	})
	dbrig.NewUser(t, nil).Says(0, "SUCCEEDED", "sync", source.URL()+"/t", plainURL(proxied))
	target.Expect("TABLE t", "1|new|7")
	target.Expect("UPDATE t SET own = 8 RETURNING a", "bad")
}

func TestUnchangedTableIsRenamed(t *testing.T) {
	for system, statements := range map[string][]string{
		"mariadb": {"CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, a varchar(3) COLLATE latin1_bin DEFAULT 'x', CONSTRAINT filled CHECK (a <> '')) COMMENT 'mine'"},
		"postgresql": {"CREATE TABLE t (gone text, id int GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY, a varchar(3) CHECK (a <> '')) WITH (fillfactor = 70)",
			"ALTER TABLE t DROP gone, ADD n serial, ADD later int DEFAULT 1, REPLICA IDENTITY FULL", "GRANT SELECT ON t TO PUBLIC", "COMMENT ON TABLE t IS 'mine'"},
	} {
		t.Run(system, func(t *testing.T) {
			source := dbrig.Systems[system](t).Exec("CREATE TABLE t (id int PRIMARY KEY, a varchar(3))", "INSERT INTO t VALUES (1, 'new')")
			target := dbrig.Systems[system](t).Exec(statements...).Exec("CREATE UNIQUE INDEX mine ON t (a)", "INSERT INTO t (a) VALUES ('old')")
			proxied, p := dbrig.BehindProxy(target)
			p.BeforeRequest(func(request []byte) {
				if bytes.Contains(request, []byte(`TRUNCATE "t"`)) || bytes.Contains(request, []byte("DELETE FROM `t`")) {
					t.Error("the table is refilled")
				}
			})
			dbrig.NewUser(t, nil).Says(0, "SUCCEEDED", "copy", source.URL()+"/t", plainURL(proxied), "--replace")
			target.Expect("SELECT a FROM t", "new")
		})
	}
}

func TestIdentityOfAReplacedTableGrowsWithItsColumn(t *testing.T) {
	const table = "CREATE TABLE t (id int GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY)"
	source, target := dbrig.NewPostgres(t).Exec(table, "INSERT INTO t DEFAULT VALUES"), dbrig.NewPostgres(t).Exec(table)
	source.CopySays(target, 0, "SUCCEEDED", "--replace")
	for _, d := range []*dbrig.Database{source, target} {
		d.Exec("ALTER TABLE t ALTER id TYPE bigint")
	}
	source.Equals(target, "SELECT data_type, max_value FROM pg_sequences")
}
