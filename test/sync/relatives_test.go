//go:build long

package sync

import (
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestOceanBase(t *testing.T) {
	server := dbrig.Must(cluster.StartOceanBase(t.Context()))(t)
	defer server.Close()
	newDatabase := func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, server) }
	checkRelative(t, newDatabase, "the server is OceanBase")
	t.Run("own URL and snapshot", func(t *testing.T) {
		source := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY)")
		source.Plugin = "oceanbase"
		source.CopySays(dbrig.NewSQLite(t), 2, "the server is OceanBase", "--setting", "consistency=snapshot")
	})
	t.Run("job of DataX", func(t *testing.T) {
		d := newDatabase(t).Exec("CREATE TABLE a (id int PRIMARY KEY, n int)", "CREATE TABLE b LIKE a", "INSERT INTO a VALUES (1, 2)", "INSERT INTO b VALUES (1, 1)")
		text := strings.NewReplacer("URL", `"jdbc:oceanbase://`+d.Address+"/"+d.Name+`"`, "REST", `"username": "test", "password": "test", "column": ["id", "n"]`).Replace(
			`{"job": {"setting": {"speed": {"channel": 1}}, "content": [{
			"reader": {"name": "oceanbasev10reader", "parameter": {REST, "connection": [{"jdbcUrl": [URL], "table": ["a"]}]}},
			"writer": {"name": "oceanbasev10writer", "parameter": {REST, "connection": [{"jdbcUrl": URL, "table": ["b"]}]}}}]}}`)
		dbrig.Job{T: t, Home: t.TempDir(), Path: rig.File(t, "job.json", text)}.Run()
		d.Expect("SELECT * FROM b", "1|2")
	})
}

func TestOldestPostgreSQL(t *testing.T) {
	server := dbrig.Must(cluster.StartPostgres(t.Context(), cluster.PostgresOptions{IsOldest: true}))(t)
	defer server.Close()
	newDatabase := func(t *testing.T) *dbrig.Database { return dbrig.PostgresOn(t, server) }
	checkRelative(t, newDatabase, "from PostgreSQL 11 on")
	t.Run("linked sync", func(t *testing.T) { checkLinkedSync(t, newDatabase) })
	t.Run("types that the server changes", func(t *testing.T) {
		source := newDatabase(t).Exec("CREATE TABLE t (v bigint)", "INSERT INTO t VALUES (9223372036854775807)")
		for _, typ := range []string{"money", "interval hour to minute"} {
			dbrig.OneTable(source, newDatabase(t).Exec("CREATE TABLE t (v "+typ+")"), nil).Fails("may change silently")
		}
	})
	t.Run("snapshot", func(t *testing.T) {
		source, target := newDatabase(t).Exec("CREATE TABLE t (id serial PRIMARY KEY)", "INSERT INTO t VALUES (7)"), newDatabase(t)
		source.CopyTo(target, 0, "--setting", "consistency=snapshot", "--with", "all")
		target.Exec("INSERT INTO t DEFAULT VALUES").Expect("SELECT id FROM t ORDER BY id", "7", "8")
	})
}

// checkRelative uses a server as source and target. noLog is why its log is not read.
func checkRelative(t *testing.T, newDatabase func(*testing.T) *dbrig.Database, noLog string) {
	t.Run("keyless sync", func(t *testing.T) { checkKeylessSync(t, newDatabase) })
	t.Run("tree sync", func(t *testing.T) { checkTreeSync(t, newDatabase(t), newDatabase(t)) })
	t.Run("sync", func(t *testing.T) { checkSync(t, newDatabase) })
	t.Run("copy and diff", func(t *testing.T) {
		source, target := dbrig.NewShop(t, dbrig.NewMariaDB), newDatabase(t)
		source.Exec("ALTER TABLE users ADD d double", "UPDATE users SET d = 0.1e0 + 0.2e0, f = 1.2345678")
		source.CopyTo(target, 0, "--with", "all")
		source.CopyTo(target, 0, "--with", "all", "--replace")
		dbrig.Says(t, source.Diff(target), 0)
		dbrig.CheckCounters(target)
	})
	t.Run("log", func(t *testing.T) {
		source, target := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY)"), dbrig.NewMariaDB(t)
		source.SyncSays(target, 2, noLog, "--by", "log")
		source.CopySays(target, 2, noLog, "--history")
	})
	t.Run("random kills", func(t *testing.T) {
		source := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE TABLE keyless (id int, n int)",
			"INSERT INTO t VALUES "+dbrig.Numbers(3000), "INSERT INTO keyless SELECT * FROM t")
		target := newDatabase(t)
		for range *dbrig.SyncNights {
			var requests atomic.Int64
			due := rand.Int64N(250)
			t.Logf("kill at request %d", due)
			source.KillSync(target, func([]byte) bool { return requests.Add(1) > due })
			source.SyncSays(target, 0, "SUCCEEDED")
			for _, query := range []string{"SELECT * FROM t ORDER BY id", "SELECT * FROM keyless ORDER BY id"} {
				dbrig.Same(t, query, source.Rows(query), target.Rows(query))
			}
			source.Exec("UPDATE t SET n = n + 1 WHERE id % 3 = 0", "DELETE FROM t WHERE n % 100 = 0")
		}
	})
}
