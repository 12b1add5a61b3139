package initialload

import (
	"bytes"
	"database/sql"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

const (
	differentMoments = "weaker     the moment of the table was lost"
	reloadPart       = "CREATE TEMP TABLE kept AS TABLE part; TRUNCATE part; INSERT INTO part TABLE kept; DROP TABLE kept"
	allOfPart        = "20000|20000|0"
)

// newPartitionedLoad has a table t with one partition, whose rows are enough for two splits.
func newPartitionedLoad(t *testing.T) load {
	l := load{User: dbrig.NewUser(t, nil), source: dbrig.NewPostgres(t), target: dbrig.NewPostgres(t)}
	l.source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id)", "CREATE TABLE part PARTITION OF t DEFAULT",
		"INSERT INTO t SELECT i, i FROM generate_series(1, 20000) i", "ANALYZE t", "CREATE VIEW v AS TABLE t")
	l.target.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)")
	l.sourceURL, l.toSource = behindProxy(l.source)
	l.targetURL = l.target.URL() + "/t"
	return l
}

// reading returns the load of one table or view.
func (l load) reading(table string) load {
	l.sourceURL = strings.Replace(l.sourceURL, "?", "/"+table+"?", 1)
	return l
}

// holdFirst calls act once, and holds all requests to the source that have a text until it has returned.
func (l load) holdFirst(text string, act func()) {
	var once sync.Once
	l.toSource.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte(text)) {
			once.Do(act)
		}
	})
}

func TestSplitsShowOneMoment(t *testing.T) {
	for _, command := range []string{"copy", "sync"} {
		t.Run(command, func(t *testing.T) {
			l := newPartitionedLoad(t).reading("t")
			l.holdFirst(joinsSnapshot, func() { l.source.Exec("UPDATE t SET id = -id WHERE id > 19000") })
			said := l.Says(0, "splits     2", append([]string{command}, l.copyArgs()[1:]...)...)
			l.source.Expect("SELECT min(id) FROM t", "-20000")
			l.target.Expect(changesOfRows, allOfPart)
			if strings.Contains(said, "weaker") {
				t.Errorf("the run has promised less:\n%s", said)
			}
		})
	}
}

func TestSplitsOfAQueryShowOneMoment(t *testing.T) {
	for name, change := range map[string]string{
		"rows move":                 "UPDATE t SET id = -id WHERE id > 19000",
		"the rows are loaded again": reloadPart,
		"a column is replaced":      replaceColumn,
	} {
		t.Run(name, func(t *testing.T) {
			l := newPartitionedLoad(t)
			var hasJoined atomic.Bool
			l.holdFirst(joinsSnapshot, func() {
				hasJoined.Store(true)
				l.source.Exec("DROP VIEW v", change)
			})
			l.keepsMoment("SUCCEEDED", l.copyArgs("--query", "SELECT id, n FROM t", "--reader=splitPk=id")...)
			if !hasJoined.Load() {
				t.Error("no split has joined a snapshot")
			}
			l.target.Expect(changesOfRows, allOfPart)
		})
	}
}

func TestUnknownFunctionIsReadInOneView(t *testing.T) {
	l := newPartitionedLoad(t).reading("t")
	l.source.Exec("CREATE FUNCTION is_wanted(int) RETURNS boolean LANGUAGE sql AS 'SELECT true'")
	l.beforeEach("TO STDOUT", transfer)
	l.keepsMoment("splits     2", l.copyArgs("--where=is_wanted(id)")...)
	l.target.Expect(changesOfRows, allOfPart)
}

func TestSplitKeepsItsMomentAfterALostConnection(t *testing.T) {
	l := newPartitionedLoad(t).reading("t")
	l.holdFirst("TO STDOUT", func() {
		l.source.Exec("UPDATE t SET n = n + 1", endOpenTransactions+" AND query NOT LIKE '%pg_export_snapshot%'")
	})
	l.Says(0, "terminating connection", l.copyArgs()...)
	l.target.Expect(changesOfRows, allOfPart)
}

func TestSplitsGoOnWithoutTheirSnapshot(t *testing.T) {
	for name, fault := range map[string]string{
		"its session ends":          endOpenTransactions,
		"the rows are loaded again": reloadPart,
		"a column is replaced":      replaceColumn,
		"a partition is replaced":   "CREATE TABLE next (LIKE t); INSERT INTO next TABLE t; DROP TABLE part; ALTER TABLE t ATTACH PARTITION next DEFAULT",
	} {
		t.Run(name, func(t *testing.T) {
			l := newPartitionedLoad(t).reading("t")
			l.holdFirst(joinsSnapshot, func() { l.source.Exec("DROP VIEW v", fault) })
			l.keepsMoment("cannot join the moment", l.copyArgs()...) // no row was read before
			l.target.Expect(changesOfRows, allOfPart)
		})
	}
}

func TestResumedSplitsTakeANewSnapshot(t *testing.T) {
	l := newPartitionedLoad(t).reading("t")
	l.holdFirst(joinsSnapshot, func() { l.source.Exec("ALTER TABLE t RENAME TO away") })
	l.Says(2, "does not exist", l.copyArgs()...)
	l.source.Exec("ALTER TABLE away RENAME TO t")
	joins := before(l.toSource, joinsSnapshot, nil)
	l.keepsMoment("SUCCEEDED", "resume", "first")
	requireSome(t, joins, joinsSnapshot)
	l.target.Expect(changesOfRows, allOfPart)
}

func TestSplitsThatLoseTheirSnapshotHalfwaySaySo(t *testing.T) {
	l := newPartitionedLoad(t).reading("t")
	l.toSource.LimitRate(20_000)
	running := l.Start(l.copyArgs("--setting=unitBytes=1000")...)
	l.target.AwaitTrue("EXISTS (SELECT FROM t)")
	l.source.Exec(endOpenTransactions)
	l.toSource.Cut()
	l.toSource.LimitRate(fullRate)
	running.Wait(t).Want(t, 0, differentMoments)
	l.target.Expect(changesOfRows, allOfPart)
}

func TestSourceWithFewConnectionsHoldsNoSnapshot(t *testing.T) {
	l := newPartitionedLoad(t).reading("t")
	l.source.Exec("DO $$BEGIN EXECUTE format('ALTER DATABASE %I CONNECTION LIMIT 12', current_database()); END$$")
	l.beforeEach("TO STDOUT", transfer)
	l.keepsMoment("allows few connections", l.copyArgs()...)
	l.target.Expect(changesOfRows, allOfPart)
}

func TestSnapshotOfTheRunRefusesATruncatedTableBehindItsSource(t *testing.T) {
	for _, source := range []string{"view", "query"} {
		t.Run(source, func(t *testing.T) {
			l := newPartitionedLoad(t)
			args := l.reading("v").copyArgs()
			if source == "query" {
				args = l.copyArgs("--query", "SELECT * FROM t")
			}
			l.holdFirst(joinsSnapshot, func() { l.source.Exec(reloadPart) })
			l.Says(2, "table part was created, renamed, truncated", append(args, "--setting", "consistency=snapshot")...)
			l.Says(0, "SUCCEEDED", "resume", "first", "--consistency", "split")
			l.target.Expect(changesOfRows, allOfPart)
		})
	}
}

// LOCK TABLE does not reach these tables. They are loaded again while the only split waits for them.
func TestSplitWaitsForATableThatItCannotLockFirst(t *testing.T) {
	for name, c := range map[string]struct{ prepare, table, flag, begin string }{
		"a partition":               {"SELECT", "t", "--where=id > 0", "REPEATABLE READ"},
		"a partition without a key": {"ALTER TABLE t DROP CONSTRAINT t_pkey", "t", "--where=id > 0", "BEGIN READ ONLY"},
		"the table of a subquery":   {"CREATE TABLE u AS TABLE t; ALTER TABLE u ADD PRIMARY KEY (id)", "u", "--where=id IN (SELECT id FROM part)", "REPEATABLE READ"},
		"the table of a query":      {"SELECT", "", "--query=SELECT * FROM part", "BEGIN READ ONLY"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newPartitionedLoad(t)
			if c.table != "" {
				l = l.reading(c.table)
			}
			db := l.source.Exec(c.prepare).Connections()
			begun := make(chan *sql.Tx, 1)
			l.holdFirst(c.begin, func() {
				tx := dbrig.Must(db.Begin())(t)
				dbrig.Must(tx.Exec(reloadPart))(t)
				begun <- tx
			})
			running := l.Start("copy", l.sourceURL, l.targetURL, "--slots=1", c.flag)
			l.source.AwaitTrue("EXISTS (SELECT FROM pg_locks WHERE NOT granted AND relation = 'part'::regclass)")
			if err := (<-begun).Commit(); err != nil {
				t.Fatal(err)
			}
			running.Wait(t).Want(t, 0)
			l.target.Expect(changesOfRows, allOfPart)
		})
	}
}
