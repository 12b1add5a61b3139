//go:build long

package cdc

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// loggedSystems make a database with a log each.
var loggedSystems = map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewLoggedMariaDB, "postgresql": dbrig.NewLoggedPostgres}

// move is a small application on its way from one database to another.
type move struct {
	dbrig.User
	source, target *dbrig.Database
}

// newMove returns an application whose trigger notes each new order. The newest order is deleted, so only the counter knows its id.
func newMove(t *testing.T, source, target *dbrig.Database) move {
	id := "int AUTO_INCREMENT"
	if source.Plugin == "postgresql" {
		id = "serial"
	}
	source.Exec("CREATE TABLE orders (id "+id+" PRIMARY KEY, n int NOT NULL)", "CREATE TABLE journal (id "+id+" PRIMARY KEY, n int)")
	if source.Plugin == "postgresql" {
		source.Exec("CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO journal (n) VALUES (new.n); RETURN new; END'",
			"CREATE TRIGGER note AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION note()")
	} else {
		source.Exec("CREATE TRIGGER note AFTER INSERT ON orders FOR EACH ROW INSERT INTO journal (n) VALUES (new.n)")
	}
	source.Exec("INSERT INTO orders (n) VALUES (1), (2), (3)", "DELETE FROM orders WHERE id = 3")
	return move{dbrig.NewUser(t, nil), source, target}
}

// eachMove runs a test for a move within each system.
func eachMove(t *testing.T, test func(*testing.T, move)) {
	for name, newDatabase := range loggedSystems {
		t.Run(name, func(t *testing.T) { test(t, newMove(t, newDatabase(t), newDatabase(t))) })
	}
}

func (m move) sync(code int, want string, flags ...string) {
	m.T.Helper()
	m.Says(code, want, append([]string{"sync", m.source.URL(), m.target.URL(), "--by=log", "--with=schema"}, flags...)...)
}

func (m move) cutoverArgs(flags ...string) []string {
	return append([]string{"cutover", m.source.URL(), m.target.URL(), "--idle=10ms"}, flags...)
}

func (m move) cutOver(code int, want string, flags ...string) string {
	m.T.Helper()
	return m.Says(code, want, m.cutoverArgs(flags...)...)
}

func (m move) wantEqualRows() {
	m.T.Helper()
	m.source.Equals(m.target, "SELECT * FROM orders ORDER BY id", "SELECT * FROM journal ORDER BY id")
}

// wantSameBehaviour inserts an order on both sides. Each must get the same id, and one entry in the journal.
func (m move) wantSameBehaviour() {
	m.T.Helper()
	m.source.Exec("INSERT INTO orders (n) VALUES (77)")
	m.target.Exec("INSERT INTO orders (n) VALUES (77)")
	m.wantEqualRows()
}

// ownTables returns the tables of weft in a database.
func ownTables(d *dbrig.Database) []string {
	schema := map[string]string{"mysql": "DATABASE()", "postgresql": "'public'"}[d.Plugin]
	return d.Rows("SELECT table_name FROM information_schema.tables WHERE table_schema = " + schema + " AND left(table_name, 6) = '_weft_' ORDER BY 1")
}

// wantNothingLeft checks that only the mark is left of weft.
func (m move) wantNothingLeft() {
	m.T.Helper()
	dbrig.Same(m.T, "the tables of weft", []string{"_weft_cutover"}, ownTables(m.target))
	if m.source.Plugin == "postgresql" {
		m.source.Expect("SELECT slot_name FROM pg_replication_slots WHERE database = current_database()")
	}
}

func TestCutoverEndsTheFollowerAndClosesTheMirror(t *testing.T) {
	eachMove(t, func(t *testing.T, m move) {
		f := followAs(m.User, m.source, m.target, "--with=schema", "--take-over")
		f.awaitStream()
		m.source.Exec("INSERT INTO orders (n) VALUES (4)")
		m.cutOver(0, "READY", "--dry-run")
		m.source.Exec("INSERT INTO orders (n) VALUES (5)", "DELETE FROM orders WHERE n = 5")
		m.cutOver(0, "DONE")
		if ended := f.Running.Wait(t); ended.Code != 7 || !strings.Contains(ended.Stdout+ended.Stderr, "weft cutover has closed the mirror") {
			t.Errorf("the follower ended with %d:\n%s%s", ended.Code, ended.Stdout, ended.Stderr)
		}
		m.wantNothingLeft()
		m.wantSameBehaviour()

		m.target.Exec("DELETE FROM journal", "INSERT INTO orders (n) VALUES (99)")
		m.sync(2, "has closed this mirror")
		m.sync(2, "has closed this mirror", "--every=1s", "--take-over")
		m.Says(2, "has closed this mirror", "sync", m.source.URL()+"/journal", m.target.URL()+"/journal")
		m.Says(2, "has closed this mirror", "resume", m.Loop)
		m.cutOver(0, "DONE")
		m.target.Expect("SELECT n FROM journal", "99")

		m.sync(0, "SUCCEEDED", "--take-over")
		m.wantEqualRows()
	})
}

func TestCutoverRefusesASourceThatIsWritten(t *testing.T) {
	eachMove(t, func(t *testing.T, m move) {
		f := followAs(m.User, m.source, m.target, "--with=schema")
		f.awaitStream()
		if out := m.cutOver(0, "READY", "--dry-run"); strings.Contains(out, "note") {
			t.Errorf("the follower has the job of the cut-over, and fresh proofs:\n%s", out)
		}
		db := m.source.Connections()
		stop := dbrig.KeepBusy(t, func() error {
			_, err := db.Exec("UPDATE orders SET n = n + 1")
			return err
		})
		m.cutOver(4, "the source is still written: table orders changed", "--idle=500ms")
		m.cutOver(0, "READY", "--prepare", "--compare-all")
		stop()

		open := dbrig.Must(db.Begin())(t)
		dbrig.Must(open.Exec("UPDATE orders SET n = 0"))(t)
		m.cutOver(4, "has open writes")
		if err := open.Commit(); err != nil {
			t.Fatal(err)
		}
		m.target.AwaitTrue("(SELECT max(n) FROM orders) = 0") // the follower has gone on
		m.cutOver(0, "DONE")
		m.wantSameBehaviour()
	})
}

func TestPreparationIsNoFailureOfTheStream(t *testing.T) {
	eachMove(t, func(t *testing.T, m move) {
		f := followAs(m.User, m.source, m.target, "--with=schema")
		f.awaitStream()
		m.cutOver(0, "READY", "--prepare", "--compare-all")
		m.source.Exec("UPDATE orders SET n = 0")
		m.target.AwaitTrue("(SELECT max(n) FROM orders) = 0")
		if out := f.stop().Stderr; strings.Contains(out, "the stream has failed") {
			t.Errorf("the follower has warned:\n%s", out)
		}
	})
}

func TestCutoverRefusesATargetWithOtherRows(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedMariaDB(t), dbrig.NewMariaDB(t))
	for flag, want := range map[string]string{"--where=id > 1": "filters the rows of tables journal, orders", "--deletes=keep": "keeps the deleted rows",
		"--column=orders.n=cast(0 as int)": "masks or drops columns of table orders", "--column=orders.twice=2 * n": "would undo that"} {
		m.target = dbrig.NewMariaDB(t)
		m.sync(0, "SUCCEEDED", flag)
		m.cutOver(4, want, "--dry-run")
		m.cutOver(4, want)
	}

	m.target = dbrig.NewMariaDB(t)
	const cast = "--column=orders.n=cast(n as int)"
	m.sync(0, "SUCCEEDED", "--where=id > 1")
	m.sync(0, "SUCCEEDED", cast)
	m.cutOver(0, "DONE", cast, "--accept-missing")
	m.wantEqualRows()
}

func TestCutoverRefusesDirtyRows(t *testing.T) {
	for _, key := range []string{"PRIMARY KEY", ""} {
		source := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE t (id int "+key+", note text)", `INSERT INTO t VALUES (1, 'a'), (2, 'b\0')`)
		m := move{dbrig.NewUser(t, nil), source, dbrig.NewPostgres(t)}
		const tolerant = "--setting=errorLimit.record=5"
		m.sync(0, "1 dirty", tolerant)
		source.Exec("INSERT INTO t VALUES (3, 'c')")
		m.sync(0, "SUCCEEDED", tolerant)
		m.cutOver(4, "missing dirty rows of table t", tolerant, "--dry-run")
		m.cutOver(4, "missing dirty rows of table t", tolerant)
		source.Exec("UPDATE t SET note = 'b' WHERE id = 2")
		m.cutOver(0, "DONE", "--accept-missing=collations")
		source.Equals(m.target, "SELECT * FROM t ORDER BY id")
	}
}

func TestCutoverComparesTablesWithAnOldProof(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t))
	m.sync(0, "SUCCEEDED")
	m.target.Exec("UPDATE orders SET n = -1 WHERE id = 1") // the log does not show that
	m.cutOver(0, "must compare tables journal, orders", "--dry-run", "--proof-age=1ms")
	began := time.Now()
	var result struct {
		Changes struct{ Updated int }
		Tables  []struct{ Proved time.Time }
	}
	if err := json.Unmarshal([]byte(m.Start(m.cutoverArgs("--compare-all", "-o=json")...).Wait(t).Stdout), &result); err != nil {
		t.Fatal(err)
	}
	if result.Changes.Updated != 1 || len(result.Tables) != 2 || result.Tables[0].Proved.Before(began) {
		t.Errorf("the result is %+v, want one repaired row and two new proofs", result)
	}
	m.wantSameBehaviour()
}

func TestCutoverBetweenSystemsNamesWhatIsMissing(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t))
	m.source.Exec("CREATE VIEW big AS SELECT id FROM orders WHERE n > 1")
	m.sync(0, "SUCCEEDED")
	if out := m.cutOver(4, "the target is missing views: big", "--dry-run"); !strings.Contains(out, "the target is missing triggers: orders.note") {
		t.Errorf("the trigger is not named:\n%s", out)
	}
	m.target.Exec("CREATE VIEW big AS SELECT id FROM orders WHERE n > 1")
	m.cutOver(4, "--accept-missing=views,triggers goes on", "--accept-missing=views")
	m.cutOver(0, "DONE", "--accept-missing=triggers")
	m.wantEqualRows()
	m.target.Expect("INSERT INTO orders (n) VALUES (4) RETURNING id", "4")
}

func TestCutoverRefusesASequenceThatItCannotRead(t *testing.T) {
	m := newMove(t, dbrig.NewPostgres(t), dbrig.NewPostgres(t))
	reader := "reader_" + m.source.Name
	m.source.Exec("CREATE ROLE "+reader+" LOGIN PASSWORD 'test'", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO "+reader).User = reader
	m.cutOver(4, "cannot read the sequences of tables journal, orders")
	m.source.Exec("GRANT SELECT ON ALL SEQUENCES IN SCHEMA public TO " + reader)
	m.cutOver(0, "DONE") // this mirror has no log, so it is compared
	m.wantSameBehaviour()
}

func TestCutoverTakesAJobFileAndRefusesAnotherName(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t))
	file := m.Home + "/shop.json"
	m.Says(0, "saved", "sync", m.source.URL(), m.target.URL(), "--by=log", "--name=shop", "--every=1s", "--save", file)
	m.Says(0, "SUCCEEDED", "run", file, "--allow-mass-delete") // a decision lets it run once
	m.cutOver(4, "no replication slot")
	m.Says(0, "DONE", "cutover", file, "--idle=10ms")
	m.wantNothingLeft()
	m.wantSameBehaviour()
}

// cutoverStep matches the requests with which a cut-over changes the target after its sync.
var cutoverStep = regexp.MustCompile(`(INSERT INTO|DELETE FROM|CREATE TABLE|DROP TABLE)[^(]{0,60}_weft_(cutover|synced|created|objects|checkpoint)|CREATE .{0,80}TRIGGER|COMMIT`)

// killCutover kills a cut-over at the nth step after its first look at the mark. It reports false if that has ended before.
func (m move) killCutover(n int64) bool {
	proxied, link := dbrig.BehindProxy(m.target)
	behind := move{m.User, m.source, proxied}
	const plain = "--writer=tls.mode=off"
	behind.sync(0, "SUCCEEDED", plain)
	var steps atomic.Int64
	var isClosing atomic.Bool
	started, ended := make(chan *rig.Running, 1), make(chan struct{})
	kill := sync.OnceFunc(func() {
		(<-started).Signal(m.T, syscall.SIGKILL)
		<-ended
	})
	link.BeforeRequest(func(request []byte) {
		if cutoverStep.Match(request) && strings.Contains(string(request), "_weft_cutover") {
			isClosing.Store(true)
		}
		if isClosing.Load() && cutoverStep.Match(request) && steps.Add(1) == n {
			kill()
		}
	})
	running := m.Start(behind.cutoverArgs(plain)...)
	started <- running
	code := running.Wait(m.T).Code
	close(ended)
	if code > 0 && steps.Load() < n {
		m.T.Fatalf("the cut-over has failed with %d", code)
	}
	isKilled := steps.Swap(n) >= n
	behind.cutOver(0, "DONE", plain)
	return isKilled
}

func TestCutoverContinuesAfterAKillAtEachStep(t *testing.T) {
	for name, newDatabase := range loggedSystems {
		t.Run(name, func(t *testing.T) {
			kills := int64(0)
			for isKilled := true; isKilled; kills++ {
				m := newMove(t, newDatabase(t), newDatabase(t))
				isKilled = m.killCutover(kills + 1)
				m.wantNothingLeft()
				m.wantSameBehaviour()
			}
			if kills < 10 {
				t.Errorf("the cut-over has had only %d steps", kills)
			}
		})
	}
}

func TestCutoverStartsTheWayBackWithoutACopy(t *testing.T) {
	for from, newSource := range loggedSystems {
		for to, newTarget := range loggedSystems {
			t.Run(from+" to "+to, func(t *testing.T) {
				m := newMove(t, newSource(t), newTarget(t))
				var flags []string
				if from != to {
					flags = []string{"--accept-missing"}
				}
				m.source.Exec("CREATE TABLE notes (id smallint PRIMARY KEY, note text, at timestamp NULL)") // another system has wider types
				m.sync(0, "SUCCEEDED")
				catalogue := definitionsOf(m.source)
				m.cutOver(0, "/"+m.source.Name+" --by log --with schema --every 1s", append(flags, "--reverse")...)
				m.target.Exec("INSERT INTO orders (n) VALUES (8)", "DELETE FROM orders WHERE id = 1")
				if out := m.Says(0, "SUCCEEDED", "sync", m.target.URL(), m.source.URL(), "--by=log", "--with=schema"); strings.Contains(out, "compared") {
					t.Errorf("the sync back has compared:\n%s", out)
				}
				m.wantEqualRows() // the old trigger has not fired
				dbrig.Same(t, "the tables of the old database", catalogue, definitionsOf(m.source))

				if from == to { // the cut-over back would refuse an old table that lacks the index
					m.target.Exec("CREATE INDEX by_n ON orders (n)")
				}
				back := move{m.User, m.target, m.source}
				back.cutOver(0, "DONE", flags...)
				entries := m.source.Rows("SELECT count(*) + 1 FROM journal")
				m.source.Exec("INSERT INTO orders (n) VALUES (9)").Expect("SELECT count(*) FROM journal", entries...)
				m.source.Expect("SELECT id FROM orders WHERE n = 9", "5")
				back.wantNothingLeft()
			})
		}
	}
}

func TestWayBackIntoTablesThatInheritIsRefusedUntilTheyDoNot(t *testing.T) {
	source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE parent (id int PRIMARY KEY); CREATE TABLE child (PRIMARY KEY (id)) INHERITS (parent)",
		"INSERT INTO child VALUES (1)")
	m := move{dbrig.NewUser(t, nil), source, dbrig.NewLoggedPostgres(t)}
	m.sync(0, "SUCCEEDED")
	m.cutOver(4, "no sync can write table parent", "--reverse")
	m.cutOver(0, "DONE")
	source.Exec("ALTER TABLE child NO INHERIT parent")
	m.target.Exec("INSERT INTO parent VALUES (2); INSERT INTO child VALUES (3)")
	m.cutOver(0, "way back", "--reverse")
	move{m.User, m.target, source}.cutOver(0, "DONE")
	m.target.Equals(source, "SELECT id, tableoid::regclass FROM parent ORDER BY id")
}

func TestWayBackLeavesAnUnloggedTableUnpublished(t *testing.T) {
	target := dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)).Exec("CREATE PUBLICATION weft")
	m := newMove(t, dbrig.NewLoggedPostgres(t).Exec("CREATE UNLOGGED TABLE cache (id int PRIMARY KEY)"), target)
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "does not cover tables journal, orders, so", "--reverse", "--dry-run")
}

// definitionsOf returns the catalogue of a database without the tables of weft, and without counters.
func definitionsOf(d *dbrig.Database) []string {
	return slices.DeleteFunc(d.Catalogue(), func(line string) bool {
		return strings.Contains(line, "_weft_") || strings.Contains(line, "AUTO_INCREMENT=")
	})
}
