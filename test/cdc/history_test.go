package cdc

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func eachLog(t *testing.T, test func(t *testing.T, source *dbrig.Database, u dbrig.User)) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) { test(t, newSource(t), dbrig.NewUser(t, nil)) })
	}
}

func TestHistoryHasEachChangeInItsOrder(t *testing.T) {
	eachLoggedPair(t, func(t *testing.T, source, target *dbrig.Database) {
		source.Exec("CREATE TABLE t (id int PRIMARY KEY, mail varchar(9) NOT NULL UNIQUE)", "INSERT INTO t VALUES (1, 'a')", "CREATE TABLE idle (id int PRIMARY KEY)",
			"CREATE TABLE bag (n int)", "INSERT INTO bag VALUES (1)")
		if source.Plugin == "postgresql" {
			source.Exec("ALTER TABLE t REPLICA IDENTITY FULL", "ALTER TABLE bag REPLICA IDENTITY FULL")
		}
		run := dbrig.NewUser(t, nil).HistoryOf(source.URL(), target.URL(), "--mask", "t.mail", "--with", "all")
		run(0, "SUCCEEDED")
		source.Exec("BEGIN; INSERT INTO t VALUES (2, 'b'); UPDATE t SET mail = 'bb' WHERE id = 2; COMMIT", "UPDATE t SET id = 3 WHERE id = 1", "UPDATE bag SET n = 2",
			"BEGIN; DELETE FROM t; ROLLBACK", "DELETE FROM t WHERE id = 2", "TRUNCATE t", "ALTER TABLE t ADD added int", "INSERT INTO t VALUES (1, 'a', 7)")
		run(0, `column "added" is new`, "--dry-run")
		run(0, "7 changes, 1 idle table")
		run(0, "0 changes, 3 idle tables")
		target.Expect("SELECT _op, id, mail, added FROM t ORDER BY _seq", "copy|1|x|NULL", "insert|2|x|NULL", "update|2|xx|NULL", "delete|1|x|NULL",
			"insert|3|x|NULL", "delete|2|xx|NULL", "truncate|NULL|NULL|NULL", "insert|1|x|7")
		target.Expect("SELECT count(DISTINCT _seq), count(DISTINCT _transaction) FROM t WHERE _committed_at > '2020-01-01'", "8|5")
		target.Expect("SELECT _op, n FROM bag ORDER BY _seq", "copy|1", "delete|1", "insert|2")
	})
}

func TestHistoryRefusesGapsUntilItIsTold(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target := dbrig.NewPostgres(t)
		from := source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)").URL() + "/t"
		run := u.HistoryOf(from, target.URL(), "--history=now", "--where", "n < 9")
		run(0, "SUCCEEDED", "--run-id=first")
		run(1, "a new --run-id", "--run-id=first", "--again", "--accept-deleted")
		run(2, "would remove the changes", "--writer", "preSql=DELETE FROM t")
		u.HistoryOf(from, target.URL()+"/other")(2, "another job name")
		source.Exec("ALTER TABLE t ADD a int DEFAULT 7", "ALTER TABLE t ALTER a DROP DEFAULT")
		run(2, "--on-gap restart")
		run(0, "has a gap", "--on-gap=restart")
		source.Exec("ALTER TABLE t ADD b int DEFAULT 7")
		run(0, "has a gap", "--on-gap=skip")
		source.Exec("ALTER TABLE t ADD c int DEFAULT 7")
		run(0, "weaker     the run has passed a gap", "--on-gap=skip")
		source.Exec("UPDATE t SET n = 2", "UPDATE t SET n = 9")
		run(0, "2 changes")
		target.Exec(loseLedger)
		lost := dbrig.NewUser(t, nil).HistoryOf(from, target.URL())
		lost(2, "use the state folder of the earlier runs")
		lost(0, "has a gap", "--on-gap=restart")
		target.Expect("SELECT _op, n, a FROM t ORDER BY _seq", "truncate|NULL|NULL", "copy|1|7", "update|2|7", "truncate|NULL|NULL", "copy|9|7")
	})
}

func TestHistoryNoticesDroppedTables(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target := dbrig.NewSQLite(t)
		run := u.HistoryOf(source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)", "CREATE TABLE gone (id int PRIMARY KEY)").URL(), target.URL())
		run(0, "SUCCEEDED")
		source.Exec("INSERT INTO gone VALUES (1)", "DROP TABLE gone")
		run(1, "lacks its last changes")
		run(0, "SUCCEEDED", "--on-gap=skip")
		target.Exec("DROP TABLE t")
		run(2, "has lost the rows")
		run(0, "has a gap", "--on-gap=restart")
		run(0, "0 changes")
		target.Expect("SELECT _op, n FROM t ORDER BY _seq", "truncate|NULL", "copy|1")
	})
}

func TestHistoryOfPartitionsAndLargeValues(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int, large text) PARTITION BY LIST (id)"), dbrig.NewPostgres(t)
	run := dbrig.NewUser(t, nil).HistoryOf(source.URL(), target.URL())
	run(0, "SUCCEEDED")
	source.Exec("CREATE TABLE one PARTITION OF t FOR VALUES IN (1)", "INSERT INTO t SELECT 1, 1, string_agg(md5(i::text), '') FROM generate_series(1, 1000) i")
	run(0, "1 change")
	source.Exec("UPDATE t SET n = 2")
	run(2, "REPLICA IDENTITY FULL")
	run(0, "has not ended", "--on-gap=restart")
	source.Exec("UPDATE t SET n = 3")
	run(0, "REPLICA IDENTITY FULL", "--on-gap=restart")
	source.Exec("CREATE TABLE two (LIKE t); INSERT INTO two VALUES (2); ALTER TABLE t ATTACH PARTITION two FOR VALUES IN (2)")
	run(2, "partition two was added")
	target.Expect("SELECT _op, n, length(large) FROM t ORDER BY _seq", "insert|1|32000", "truncate|NULL|NULL", "copy|2|32000", "truncate|NULL|NULL", "copy|3|32000")
}

func TestHistoryWithoutKeyNoticesAChangeDuringItsCopy(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target, link := dbrig.BehindProxy(dbrig.NewPostgres(t))
		insert := sync.OnceFunc(func() { source.Exec("INSERT INTO t VALUES (1)") })
		link.BeforeRequest(func(request []byte) {
			if strings.Contains(string(request), "CREATE TABLE") {
				insert()
			}
		})
		run := u.HistoryOf(source.Exec("CREATE TABLE t (n int)").URL(), target.URL(), "--writer=tls.mode=off", "--setting=consistency=snapshot")
		run(0, "SUCCEEDED")
		run(2, "could count twice")
		run(0, "has a gap", "--on-gap=restart")
		source.Exec("INSERT INTO t VALUES (2)")
		run(0, "1 change")
		target.Expect("SELECT _op, n FROM t ORDER BY _seq DESC LIMIT 3", "insert|2", "copy|1", "truncate|NULL")
	})
}

// killHistory kills runs at ever later requests to one database, until one ends by itself. After each kill it does what
// the next run asks for. It returns the number of updates of each row.
func killHistory(u dbrig.User, source *dbrig.Database, link *proxy.Proxy, step int64, args ...string) (updates int) {
	u.Says(0, "SUCCEEDED", args...)
	for due := step; ; due += step {
		source.Exec("UPDATE t SET n = n + 1", "UPDATE other SET n = n + 1")
		updates++
		id := fmt.Sprint("killed", due)
		cmd, out := dbrig.Job{T: u.T, Home: u.Home}.Command(append(args, "--run-id", id)...)
		cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
		var requests atomic.Int64
		started := make(chan *os.Process, 1)
		link.BeforeRequest(func([]byte) {
			if requests.Add(1) == due {
				_ = (<-started).Kill() // it may have ended
			}
		})
		if err := cmd.Start(); err != nil {
			u.T.Fatal(err)
		}
		started <- cmd.Process
		if err := cmd.Wait(); err == nil && updates > 3 {
			return updates
		} else if cmd.ProcessState.Exited() {
			u.T.Fatalf("run %d ended with %v:\n%s", updates, err, out)
		}
		if next := u.Start(args...).Wait(u.T); next.Code == 0 {
			u.Start("resume", id).Wait(u.T) // it must write nothing
		} else if said := next.Stdout + next.Stderr; strings.Contains(said, "weft resume "+id) {
			u.Says(0, "SUCCEEDED", "resume", id)
		} else {
			u.T.Fatalf("the run after a kill ended with %d:\n%s", next.Code, said)
		}
	}
}

func TestKilledHistoryWritesEachChangeOnce(t *testing.T) {
	const rows = 5000
	type way struct{ from, into string }
	for _, w := range rig.Sample([]way{{"mariadb", "database"}, {"postgresql", "files"}}, way{"mariadb", "files"}, way{"postgresql", "database"}) {
		t.Run(w.from+" into "+w.into, func(t *testing.T) {
			source, u := dbrig.LoggedSystems[w.from](t), dbrig.NewUser(t, nil)
			source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(rows), "CREATE TABLE other (id int PRIMARY KEY, n int)", "INSERT INTO other VALUES (1, 1)")
			target, updates := dbrig.NewPostgres(t), 0
			if w.into == "database" {
				proxied, link := dbrig.BehindProxy(target)
				updates = killHistory(u, source, link, 15, "copy", source.URL(), proxied.URL(), "--history", "--setting=unitBytes=65536")
			} else {
				proxied, link := dbrig.BehindProxy(source)
				folder := t.TempDir() + "/"
				updates = killHistory(u, source, link, 15, "copy", proxied.URL(), folder, "--history", "--format=parquet")
				u.Says(0, "SUCCEEDED", "copy", folder, target.URL())
			}
			for table, rows := range map[string]int{"t": rows, "other": 1} {
				target.Expect("SELECT count(*), bool_and(n = want) FROM (SELECT n, id - 1 + rank() OVER (PARTITION BY id ORDER BY _seq) AS want FROM "+table+") ranked",
					fmt.Sprint(rows*(updates+1), "|t"))
			}
		})
	}
}

func TestHistoryFollowsInRounds(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		target := dbrig.NewPostgres(t)
		args := []string{"copy", source.Exec(dbrig.NumberedTable).URL(), target.URL(), "--history"}
		running := u.Start(append(args, "--every=200ms", "--run-id", u.Loop)...)
		u.AwaitRound("SUCCEEDED")
		source.Exec("INSERT INTO t VALUES (1, 1)", "DELETE FROM t")
		u.AwaitRound("SUCCEEDED")
		target.Exec("ALTER TABLE t ADD CONSTRAINT small CHECK (id < 2)")
		source.Exec("INSERT INTO t VALUES (2, 2)")
		running.Wait(t)
		target.Exec("ALTER TABLE t DROP CONSTRAINT small")
		refused := u.Start(args...).Wait(t)
		round := strings.TrimPrefix(regexp.MustCompile(`resume loop\S*`).FindString(refused.Stderr), "resume ")
		u.Says(0, "SUCCEEDED", "resume", round, "--error-limit=1")
		said := u.Says(0, "WRITER_PASSWORD", "dirty", round, "--table=t", "--replay", "--export", u.Home+"/rows.csv")
		u.Env = []string{"WRITER_PASSWORD=test"}
		u.Says(0, "SUCCEEDED", "run", regexp.MustCompile(`/\S+\.json`).FindString(said))
		u.Says(0, "0 changes", args...)
		target.Expect("SELECT _op, id FROM t ORDER BY _seq", "insert|1", "delete|1", "insert|2")
	})
}
