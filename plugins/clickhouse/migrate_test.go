//go:build long

package clickhouse_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/clickhouse"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/migrationrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

const prune, rebuild = "--prune", "--rebuild=*"

// contents returns the definition and the rows of a table.
func (d database) contents(table string) string {
	return strings.ReplaceAll(d.run("SHOW CREATE TABLE "+table), d.name, "") + "\n" + d.run("SELECT * FROM "+table+" ORDER BY id")
}

// killer returns the URL of a table, and a function that kills a run after some statements that change something.
func (d database) killer(table string) (url string, run func(statements int32, args ...string) (isKilled bool)) {
	var left atomic.Int32
	victim := make(chan *rig.Running, 1)
	url = d.proxied(table, func(statement string, _ http.Header) {
		if !strings.HasPrefix(statement, "SELECT") && !strings.HasPrefix(statement, "DESCRIBE") && left.Add(-1) == 0 {
			(<-victim).Signal(d.t, os.Kill)
		}
	})
	return url, func(statements int32, args ...string) bool {
		left.Store(statements)
		running := rig.New(d.t, nil, nil, &program).Start(d.t, rig.Call{Args: args})
		victim <- running
		ran := running.Wait(d.t)
		if left.Swap(0) <= 0 {
			return true
		}
		<-victim
		ran.Want(d.t, 0)
		return false
	}
}

func TestRandomMigrationsWithKills(t *testing.T) {
	for seed, command := range []string{"sync", "copy --replace"} {
		t.Run(command, func(t *testing.T) {
			r := rig.New(t, nil, servers.MariaDB(t), &program)
			schema, pool := r.Schema(t)
			source, app := r.Named(schema, "orders", 2, pool), migrationrig.New(uint64(seed), migrationrig.MySQL)
			runs := 0
			into := func(url string, flags ...string) []string {
				runs++ // the target's ledger takes a repeated id for a retry
				return slices.Concat(strings.Fields(command), flags, []string{"mysql://" + cluster.DatabaseUser + "@" + r.DB.Addr() + "/" + schema,
					url, "--state-dir", t.TempDir(), fmt.Sprint("--run-id=night", runs), "--reader=password=file:" + rig.File(t, "password", cluster.DatabasePassword)})
			}
			d, fresh, random := newDatabase(t, current), newDatabase(t, current), rand.New(rand.NewPCG(uint64(seed), 1))
			url, kill := d.killer("")
			source.Exec(t, app.Create()...)
			weft(t, into(url)...).Want(t, 0)
			for night := range 4 {
				source.Exec(t, app.Migrate()...)
				args := into(url)
				if kill(1+random.Int32N(24), args...) && night%2 == 0 { // the other nights are given up
					weft(t, args...).Want(t, 0)
				}
			}
			weft(t, into(url, prune)...).Want(t, 0)
			weft(t, into(fresh.url(""))...).Want(t, 0)
			for _, table := range migrationrig.Tables {
				if got, want := d.contents(table), fresh.contents(table); got != want {
					t.Errorf("got\n%s\nwant\n%s", got, want)
				}
			}
		})
	}
}

func TestRebuildSurvivesAKillAtEachStep(t *testing.T) {
	d := newDatabase(t, current, "CREATE TABLE a ENGINE = MergeTree ORDER BY id AS SELECT 1 AS id, 7 AS v, 'kept' AS gone")
	url, kill := d.killer("b")
	sync := func() []string {
		return []string{"sync", d.url("a"), url, "--key=id", "--run-id=run", "--state-dir", t.TempDir()}
	}
	weft(t, sync()...).Want(t, 0)
	values := []string{"7", "'007'"}
	for step, isKilled := int32(1), true; isKilled; step++ {
		before := d.contents("b")
		d.run("DROP TABLE a", "CREATE TABLE a ENGINE = MergeTree ORDER BY id AS SELECT 1 AS id, "+values[step%2]+" AS v")
		args := sync()
		isKilled = kill(step, args...)
		between := d.contents("b")
		weft(t, args...).Want(t, 0)
		d.wantSame("(SELECT *, 'kept' FROM a)", "b")
		if between != before && between != d.contents("b") {
			t.Fatalf("a kill after statement %d shows %s", step, between)
		}
	}
}

func TestRebuildKeepsWhatTheUserHasAdded(t *testing.T) {
	d := newDatabase(t, current)
	u := syncrig.New(t, &program, d.url("t"))
	u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
	u.Sync().Want(t, 0)
	d.run(`ALTER TABLE t ADD COLUMN note String CODEC(ZSTD), ADD COLUMN list Array(Int8) DEFAULT [1, 2], COMMENT COLUMN id 'mine, (too',
		ADD INDEX of_note note TYPE bloom_filter, ADD INDEX of_v v TYPE bloom_filter, MODIFY COMMENT 'ORDER BY'`,
		"ALTER TABLE t UPDATE note = 'seen' WHERE id = 1 SETTINGS mutations_sync = 1", "CREATE VIEW notes AS SELECT note FROM t")
	u.Exec("DROP TABLE t; CREATE TABLE t (id TEXT NOT NULL, line INTEGER NOT NULL, PRIMARY KEY (id, line)); INSERT INTO t VALUES (1, 1), ('03', 1)")
	u.Fails("schemaChange=add", "--writer=schemaChange=fail")
	u.Sync("--dry-run").Want(t, 0)
	u.Sync(verified).Want(t, 0)
	d.want("SELECT * FROM t ORDER BY id", "03\t\\N\t\t[1,2]\t1\n1\ta\tseen\t[1,2]\t1")
	before := d.contents("t")
	u.Fails("--rebuild t", prune)
	if after := d.contents("t"); after != before {
		t.Fatalf("a refused rebuild has left %s", after)
	}
	u.Sync(prune, rebuild).Want(t, 0)
	d.want("SELECT max(note) FROM notes", "seen")
	for _, part := range []string{"ZSTD", "DEFAULT [1, 2]", "mine, (too", "INDEX of_note", "(id, line)", `COMMENT \'ORDER BY`} {
		if got := d.contents("t"); !strings.Contains(got, part) || strings.Contains(got, "`v`") {
			t.Errorf("want %s and no column v: %s", part, got)
		}
	}
	u.Exec("DROP TABLE t; CREATE TABLE t (other INTEGER PRIMARY KEY); INSERT INTO t VALUES (5)")
	u.Fails("would lose the values of `note`", prune)
	u.Sync(prune, rebuild).Want(t, 0, "does not keep the values of `note`")
	u.Sync().Want(t, 0)
	d.want("SELECT other, note FROM t", "5\t")
}

func TestFailedSyncInventsNoValue(t *testing.T) {
	d := newDatabase(t, current, numbered)
	sync := []string{"sync", d.url("a"), d.url("b")}
	weft(t, sync...).Want(t, 0)
	d.run("TRUNCATE TABLE a", "ALTER TABLE a ADD COLUMN price Int32 DEFAULT 99, DROP COLUMN s", "INSERT INTO a (id) VALUES (5)")
	wantFailure(t, weft(t, sync...), "--allow-mass-delete")
	d.want("SELECT * FROM b WHERE id = 5", "5\t5")
	weft(t, append(sync, "--allow-mass-delete")...).Want(t, 0)
	d.want("SELECT * FROM b", "5\t5\t99")

	d.run(viewOfB)
	wantFailure(t, weft(t, append(sync, rebuild)...), "drop the views")
	d.run("DROP TABLE v", strings.Replace(viewOfB, "ENGINE", "REFRESH EVERY 1 HOUR ENGINE", 1))
	weft(t, append(sync, rebuild)...).Want(t, 0)
}

func TestAppendFollowsInPlace(t *testing.T) {
	const create = "CREATE TABLE a ENGINE = MergeTree ORDER BY id AS SELECT "
	d := newDatabase(t, current, create+"1 AS id, 1 AS n, 1 AS code, 'a' AS gone")
	d.copy("a", "b", "--key=id").Want(t, 0)
	d.run("DROP TABLE a", create+"toInt64(2) AS id, toNullable(5000000000) AS n, '2' AS code")
	d.copy("a", "b", "--append").Want(t, 0)
	d.want("SELECT * FROM b ORDER BY id", "1\t1\t1\ta\n2\t5000000000\t2\t\\N")
	d.run("INSERT INTO a VALUES (-3, NULL, '03')")
	d.copy("a", "b", "--replace", prune).Want(t, 0)
	d.wantSame("a", "b")
}

func TestOnlyOwnTablesAreRebuiltAndDropped(t *testing.T) {
	d := newDatabase(t, current, numbered, "CREATE TABLE users AS a")
	syncAll := func() {
		for _, table := range []string{"released", "own", "users"} {
			weft(t, "sync", d.url("a"), d.url(table)).Want(t, 0)
		}
	}
	d.run("CREATE VIEW unordered AS SELECT * FROM a") // weft 0.4.0 took no ORDER BY from its source
	d.copy("unordered", "released").Want(t, 0)
	d.run("DROP TABLE unordered")
	d.run("ALTER TABLE weft_tables DROP COLUMN design, DROP COLUMN record") // as weft 0.4.0 has left it
	syncAll()
	d.run("ALTER TABLE a MODIFY COLUMN s Int32")
	syncAll()
	d.want("SELECT type FROM system.columns WHERE database = currentDatabase() AND name = 's' AND table != 'a' ORDER BY table", "Int32\nInt32\nString")

	writer, err := clickhouse.Plugin().NewWriter(&clickhouse.WriterConfig{Connection: d.connection("own")}, plugins.Setup{})
	must(t, err)
	defer writer.Close()
	keeper := writer.(plugins.TableKeeper)
	kept, err := keeper.KeptTables(t.Context(), func(table string) bool { return table == "own" })
	if err != nil || len(kept) != 1 || kept[0].Name != "released" || kept[0].Record == "" {
		t.Fatalf("the kept tables are %v: %v", kept, err)
	}
	for range 2 {
		must(t, keeper.DropTable(t.Context(), "released"))
	}
	d.want("SHOW TABLES", "a\nown\nusers\nweft_tables")
	d.want("SELECT DISTINCT name FROM weft_tables WHERE id != 'ledger' ORDER BY name", "own\nusers")
}

func TestViewsGetTheNewTypes(t *testing.T) {
	const create = "CREATE TABLE a ENGINE = MergeTree ORDER BY id AS SELECT 1 AS id, "
	d := newDatabase(t, current, create+"7 AS v")
	sync := []string{"sync", d.url("a"), d.url("b")}
	weft(t, sync...).Want(t, 0)
	d.run("DROP TABLE a", create+"'007' AS v, 1 AS added", "CREATE VIEW near AS (SELECT * FROM b WHERE b.id > 0) COMMENT 'mine'",
		"CREATE VIEW far AS SELECT v FROM near", "CREATE VIEW sums AS SELECT sum(v) FROM b",
		"CREATE MATERIALIZED VIEW copies REFRESH EVERY 1 HOUR ENGINE = Memory AS SELECT v FROM b")
	for _, view := range []string{"copies", "sums"} {
		wantFailure(t, weft(t, sync...), view+" does not fit")
		wantFailure(t, weft(t, append(sync, "--dry-run")...), view+" does not fit")
		weft(t, append(sync, "--dry-run", rebuild)...).Want(t, 0, "does not keep the result of the view", view)
		d.run("DROP TABLE " + view)
	}
	broken := d.proxied("b", func(statement string, answer http.Header) {
		if strings.HasPrefix(statement, "EXCHANGE") {
			answer.Set("X-ClickHouse-Exception-Code", "1")
		}
	})
	weft(t, "sync", d.url("a"), broken).Want(t, 1)
	weft(t, sync...).Want(t, 0)
	d.want("SELECT * FROM near, far", "1\t007\t007")
}
