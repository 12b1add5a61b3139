//go:build long

package clickhouse_test

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// loggedSource is a database with a binary log.
type loggedSource struct {
	t    *testing.T
	pool *sql.DB
	args []string
}

func newLoggedSource(t *testing.T, statements ...string) loggedSource {
	r := rig.New(t, nil, servers.LoggedMariaDB(t), &program)
	schema, pool := r.Schema(t)
	s := loggedSource{t, pool, []string{"sync", "mysql://" + cluster.DatabaseUser + "@" + r.DB.Addr() + "/" + schema,
		"--reader=password=file:" + rig.File(t, "password", cluster.DatabasePassword)}}
	s.exec(statements...)
	return s
}

func (s loggedSource) exec(statements ...string) {
	s.t.Helper()
	for _, statement := range statements {
		_, err := s.pool.ExecContext(s.t.Context(), statement)
		must(s.t, err)
	}
}

// into returns the arguments of a sync with a new state folder.
func (s loggedSource) into(url string, flags ...string) []string {
	return slices.Concat(s.args, []string{url, "--state-dir", s.t.TempDir()}, flags)
}

func (s loggedSource) wantIn(d database, columns string) {
	s.t.Helper()
	var rows string
	must(s.t, s.pool.QueryRowContext(s.t.Context(), "SELECT GROUP_CONCAT(CONCAT_WS('\t', "+columns+") ORDER BY id SEPARATOR '\n') FROM t").Scan(&rows))
	d.want("SELECT "+columns+" FROM t FINAL ORDER BY id", rows)
}

const byLog, noGap = "--by=log", "--on-gap=fail"

func TestSyncByLogAddsOnlyTheChanges(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int, k varchar(5), month int NOT NULL, PRIMARY KEY (k, id))",
		"INSERT INTO t SELECT seq, 'a', seq % 3 FROM seq_1_to_1200")
	d := newDatabase(t, current)
	sync := func(flags ...string) rig.Ran { return weft(t, s.into(d.url(""), append(flags, byLog)...)...) }
	sync(`--writer=partition=["month"]`).Want(t, 0, "1200 inserted")
	d.run("ALTER TABLE t ADD COLUMN own String", "ALTER TABLE t UPDATE own = 'kept' WHERE id < 3 SETTINGS mutations_sync = 1")

	s.exec("UPDATE t SET month = 7 WHERE id = 1", "UPDATE t SET k = 'A' WHERE id = 3", "DELETE FROM t WHERE id = 4",
		"INSERT INTO t VALUES (0, '', 0), (-1, 'x', 0)", "DELETE FROM t WHERE id = -1")
	sync(noGap).Want(t, 0, "2 inserted, 1 updated, 2 deleted", "3 read")
	s.wantIn(d, "id, k, month")
	d.want("SELECT * FROM t FINAL WHERE id IN (1, 2) ORDER BY id", "1\ta\t7\tkept\n2\ta\t2\tkept")
	d.run("OPTIMIZE TABLE t FINAL")
	s.exec("INSERT INTO t VALUES (4, 'a', 5)")
	sync(noGap).Want(t, 0, "1 inserted, 0 updated, 0 deleted")
	s.wantIn(d, "id, k, month")
	weft(t, slices.Concat([]string{"diff"}, s.args[1:], []string{d.url("")})...).Want(t, 0)

	s.exec("DELETE FROM t WHERE id > 5")
	wantFailure(t, sync(noGap), "would delete 1195 of the 1201 rows")
	sync(noGap, "--allow-mass-delete").Want(t, 0, "1195 deleted")
	s.wantIn(d, "id, k, month")
	d.want("SHOW TABLES LIKE 'weft_stage%'", "")
}

func TestEngineFollowsTheJobAndTheKey(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL)", "INSERT INTO t VALUES (1, 1), (2, 1)")
	d := newDatabase(t, current, "CREATE TABLE t (id Int32, v Int32) ENGINE = MergeTree ORDER BY v")
	sync := func(flags ...string) rig.Ran { return weft(t, s.into(d.url(""), flags...)...) }
	const engine = "SELECT engine, sorting_key FROM system.tables WHERE database = currentDatabase() AND name = 't'"
	wantFailure(t, sync(byLog), "--rebuild t")
	sync(byLog, "--rebuild", "t").Want(t, 0)
	d.want(engine, "ReplacingMergeTree\tv, id")
	wantFailure(t, weft(t, "copy", rig.File(t, "t.csv", "id,v\n1,2\n"), d.url("t"), "--append"), "would hide added rows")

	s.exec("ALTER TABLE t DROP PRIMARY KEY", "INSERT INTO t VALUES (1, 1)")
	sync(byLog).Want(t, 0, "keeps no versions any more")
	d.want("SELECT * FROM t ORDER BY id", "1\t1\n1\t1\n2\t1")
	s.exec("DELETE FROM t LIMIT 1", "UPDATE t SET v = id", "ALTER TABLE t ADD PRIMARY KEY (v)")
	sync(byLog).Want(t, 0, "keeps versions of its rows")
	d.want(engine, "ReplacingMergeTree\tv, id")

	s.exec("UPDATE t SET id = 9")
	sync(byLog, noGap).Want(t, 0, "2 updated")
	sync().Want(t, 0, "2 inserted, 0 updated, 2 deleted")
	d.want("SELECT * FROM t ORDER BY v", "9\t1\n9\t2")
}

func TestNightsByLogWithKillsAndMigrations(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL)", "INSERT INTO t SELECT seq, 0 FROM seq_1_to_300")
	d, random := newDatabase(t, current), rand.New(rand.NewPCG(45, 2))
	url, kill := d.killer("")
	migrations := map[int]string{4: "ALTER TABLE t ADD note varchar(9) DEFAULT 'new'", 7: "ALTER TABLE t MODIFY v varchar(9) NOT NULL", 10: "ALTER TABLE t DROP note"}
	kills := 0
	for night := 1; night <= 12; night++ {
		for range 20 {
			id := random.IntN(400)
			s.exec([]string{
				fmt.Sprint("DELETE FROM t WHERE id = ", id),
				fmt.Sprintf("REPLACE INTO t (id, v) VALUES (%d, %d)", id, night),
				fmt.Sprintf("UPDATE IGNORE t SET id = %d WHERE id = %d", random.IntN(400), id),
			}[random.IntN(3)])
		}
		flags := []string{byLog, noGap}
		if migration, ok := migrations[night]; ok {
			s.exec(migration)
			flags = flags[:1]
		}
		if night > 1 && kill(1+random.Int32N(6), s.into(url, flags...)...) {
			kills++
			s.exec("UPDATE t SET v = v + 1 WHERE id % 50 = 0") // the next run writes other values
		}
		weft(t, s.into(url, flags...)...).Want(t, 0)
		s.wantIn(d, "id, v")
	}
	if kills < 7 {
		t.Errorf("only %d runs were killed", kills)
	}
	d.want("SHOW TABLES LIKE 'weft_stage%'", "")
}

func TestFullSyncOfPartitionsIsOneSwap(t *testing.T) {
	d := newDatabase(t, current, numbered,
		"CREATE TABLE b (id Int64, s String CODEC(ZSTD(3)), INDEX i s TYPE minmax GRANULARITY 1) ENGINE = MergeTree PARTITION BY id % 3 ORDER BY id COMMENT 'mine'")
	url, kill := d.killer("b")
	sync := func() []string { return []string{"sync", d.url("a"), url, "--state-dir", t.TempDir()} }
	definition := d.run("SHOW CREATE TABLE b")
	weft(t, sync()...).Want(t, 0)
	for step, isKilled := int32(1), true; isKilled; step++ {
		d.run(fmt.Sprintf("ALTER TABLE a UPDATE s = 'step %d' WHERE 1 SETTINGS mutations_sync = 1", step))
		d.run("ALTER TABLE b UPDATE s = 'old' WHERE 1 SETTINGS mutations_sync = 1")
		isKilled = kill(step, append(sync(), "--slots=1")...)
		d.want("SELECT count(), uniqExact(s) FROM b", "1000\t1")
	}
	d.wantSame("a", "b") // no state folder has known the staging tables of the killed runs
	d.want("SHOW CREATE TABLE b", definition)
}

func TestBusyProxyIsAskedAgain(t *testing.T) {
	d := newDatabase(t, current, numbered)
	var hasRefused atomic.Bool
	url := d.behind("b", func(w http.ResponseWriter, statement string) bool {
		isBusy := strings.Contains(statement, "REPLACE PARTITION") && !hasRefused.Swap(true)
		if isBusy {
			http.Error(w, "no healthy upstream", http.StatusServiceUnavailable)
		}
		return isBusy
	})
	weft(t, "sync", d.url("a"), url).Want(t, 0)
	d.wantSame("a", "b")
	if !hasRefused.Load() {
		t.Error("the proxy has refused nothing")
	}
}
