//go:build long

package created

import (
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestOceanBase(t *testing.T) {
	server := must(cluster.StartOceanBase(t.Context()))(t)
	defer server.Close()
	newDatabase := func(t *testing.T) *database { return newMySQL(t, server) }
	checkRelative(t, newDatabase, "the server is OceanBase")
	t.Run("own URL and snapshot", func(t *testing.T) {
		source := newDatabase(t).exec("CREATE TABLE t (id int PRIMARY KEY)")
		source.plugin = "oceanbase"
		source.copySays(newSQLite(t), 2, "the server is OceanBase", "--setting", "consistency=snapshot")
	})
	t.Run("job of DataX", func(t *testing.T) {
		d := newDatabase(t).exec("CREATE TABLE a (id int PRIMARY KEY, n int)", "CREATE TABLE b LIKE a", "INSERT INTO a VALUES (1, 2)", "INSERT INTO b VALUES (1, 1)")
		text := strings.NewReplacer("URL", `"jdbc:oceanbase://`+d.address+"/"+d.name+`"`, "REST", `"username": "test", "password": "test", "column": ["id", "n"]`).Replace(
			`{"job": {"setting": {"speed": {"channel": 1}}, "content": [{
			"reader": {"name": "oceanbasev10reader", "parameter": {REST, "connection": [{"jdbcUrl": [URL], "table": ["a"]}]}},
			"writer": {"name": "oceanbasev10writer", "parameter": {REST, "connection": [{"jdbcUrl": URL, "table": ["b"]}]}}}]}}`)
		job{t: t, home: t.TempDir(), path: rig.File(t, "job.json", text)}.run()
		d.expect("SELECT * FROM b", "1|2")
	})
}

func TestOldestPostgreSQL(t *testing.T) {
	server := must(cluster.StartPostgres(t.Context(), cluster.PostgresOptions{IsOldest: true}))(t)
	defer server.Close()
	newDatabase := func(t *testing.T) *database { return postgresOn(t, server) }
	checkRelative(t, newDatabase, "from PostgreSQL 11 on")
	t.Run("linked sync", func(t *testing.T) { checkLinkedSync(t, newDatabase) })
	t.Run("types that the server changes", func(t *testing.T) {
		source := newDatabase(t).exec("CREATE TABLE t (v bigint)", "INSERT INTO t VALUES (9223372036854775807)")
		for _, typ := range []string{"money", "interval hour to minute"} {
			oneTable(source, newDatabase(t).exec("CREATE TABLE t (v "+typ+")"), nil).fails("may change silently")
		}
	})
	t.Run("snapshot", func(t *testing.T) {
		source, target := newDatabase(t).exec("CREATE TABLE t (id serial PRIMARY KEY)", "INSERT INTO t VALUES (7)"), newDatabase(t)
		source.copyTo(target, 0, "--setting", "consistency=snapshot", "--with", "all")
		target.exec("INSERT INTO t DEFAULT VALUES").expect("SELECT id FROM t ORDER BY id", "7", "8")
	})
}

// checkRelative uses a server as source and target. noLog is why its log is not read.
func checkRelative(t *testing.T, newDatabase func(*testing.T) *database, noLog string) {
	t.Run("keyless sync", func(t *testing.T) { checkKeylessSync(t, newDatabase) })
	t.Run("tree sync", func(t *testing.T) { checkTreeSync(t, newDatabase(t), newDatabase(t)) })
	t.Run("sync", func(t *testing.T) { checkSync(t, newDatabase) })
	t.Run("copy and diff", func(t *testing.T) {
		source, target := newShop(t, newMariaDB), newDatabase(t)
		source.exec("ALTER TABLE users ADD d double", "UPDATE users SET d = 0.1e0 + 0.2e0, f = 1.2345678")
		source.copyTo(target, 0, "--with", "all")
		source.copyTo(target, 0, "--with", "all", "--replace")
		says(t, source.diff(target), 0)
		checkCounters(target)
	})
	t.Run("log", func(t *testing.T) {
		source, target := newDatabase(t).exec("CREATE TABLE t (id int PRIMARY KEY)"), newMariaDB(t)
		source.syncSays(target, 2, noLog, "--by", "log")
		source.copySays(target, 2, noLog, "--history")
	})
	t.Run("random kills", func(t *testing.T) {
		source := newDatabase(t).exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "CREATE TABLE keyless (id int, n int)",
			"INSERT INTO t VALUES "+numbers(3000), "INSERT INTO keyless SELECT * FROM t")
		target := newDatabase(t)
		for range 4 {
			var requests atomic.Int64
			due := rand.Int64N(250)
			t.Logf("kill at request %d", due)
			source.killSync(target, func([]byte) bool { return requests.Add(1) > due })
			source.syncSays(target, 0, "SUCCEEDED")
			for _, query := range []string{"SELECT * FROM t ORDER BY id", "SELECT * FROM keyless ORDER BY id"} {
				same(t, query, source.rows(query), target.rows(query))
			}
			source.exec("UPDATE t SET n = n + 1 WHERE id % 3 = 0", "DELETE FROM t WHERE n % 100 = 0")
		}
	})
}
