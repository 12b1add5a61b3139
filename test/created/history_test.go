package created

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func eachLog(t *testing.T, test func(t *testing.T, source *database, u user)) {
	for name, newSource := range loggedSystems {
		t.Run(name, func(t *testing.T) { test(t, newSource(t), newUser(t, nil)) })
	}
}

// historyOf returns a function that runs weft copy --history, and checks its exit code and a text that it prints.
func (u user) historyOf(source, target string, always ...string) func(code int, want string, flags ...string) {
	return func(code int, want string, flags ...string) {
		u.t.Helper()
		u.says(code, want, slices.Concat([]string{"copy", source, target, "--history"}, always, flags)...)
	}
}

func TestHistoryHasEachChangeInItsOrder(t *testing.T) {
	eachLoggedPair(t, func(t *testing.T, source, target *database) {
		source.exec("CREATE TABLE t (id int PRIMARY KEY, mail varchar(9) NOT NULL UNIQUE)", "INSERT INTO t VALUES (1, 'a')", "CREATE TABLE idle (id int PRIMARY KEY)",
			"CREATE TABLE bag (n int)", "INSERT INTO bag VALUES (1)")
		if source.plugin == "postgresql" {
			source.exec("ALTER TABLE t REPLICA IDENTITY FULL", "ALTER TABLE bag REPLICA IDENTITY FULL")
		}
		run := newUser(t, nil).historyOf(source.url(), target.url(), "--mask", "t.mail", "--with", "all")
		run(0, "SUCCEEDED")
		source.exec("BEGIN; INSERT INTO t VALUES (2, 'b'); UPDATE t SET mail = 'bb' WHERE id = 2; COMMIT", "UPDATE t SET id = 3 WHERE id = 1", "UPDATE bag SET n = 2",
			"BEGIN; DELETE FROM t; ROLLBACK", "DELETE FROM t WHERE id = 2", "TRUNCATE t", "ALTER TABLE t ADD added int", "INSERT INTO t VALUES (1, 'a', 7)")
		run(0, `column "added" is new`, "--dry-run")
		run(0, "7 changes, 1 idle table")
		run(0, "0 changes, 3 idle tables")
		target.expect("SELECT _op, id, mail, added FROM t ORDER BY _seq", "copy|1|x|NULL", "insert|2|x|NULL", "update|2|xx|NULL", "delete|1|x|NULL",
			"insert|3|x|NULL", "delete|2|xx|NULL", "truncate|NULL|NULL|NULL", "insert|1|x|7")
		target.expect("SELECT count(DISTINCT _seq), count(DISTINCT _transaction) FROM t WHERE _committed_at > '2020-01-01'", "8|5")
		target.expect("SELECT _op, n FROM bag ORDER BY _seq", "copy|1", "delete|1", "insert|2")
	})
}

func TestHistoryRefusesGapsUntilItIsTold(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, u user) {
		target := newPostgres(t)
		from := source.exec(numberedTable, "INSERT INTO t VALUES (1, 1)").url() + "/t"
		run := u.historyOf(from, target.url(), "--history=now", "--where", "n < 9")
		run(0, "SUCCEEDED", "--run-id=first")
		run(1, "a new --run-id", "--run-id=first", "--again", "--accept-deleted")
		run(2, "would remove the changes", "--writer", "preSql=DELETE FROM t")
		u.historyOf(from, target.url()+"/other")(2, "another job name")
		source.exec("ALTER TABLE t ADD a int DEFAULT 7", "ALTER TABLE t ALTER a DROP DEFAULT")
		run(2, "--on-gap restart")
		run(0, "has a gap", "--on-gap=restart")
		source.exec("ALTER TABLE t ADD b int DEFAULT 7")
		run(0, "has a gap", "--on-gap=skip")
		source.exec("UPDATE t SET n = 2", "UPDATE t SET n = 9")
		run(0, "2 changes")
		lost := newUser(t, nil).historyOf(from, target.url())
		lost(2, "has no position")
		lost(0, "has a gap", "--on-gap=restart")
		target.expect("SELECT _op, n, a FROM t ORDER BY _seq", "truncate|NULL|NULL", "copy|1|7", "update|2|7", "truncate|NULL|NULL", "copy|9|7")
	})
}

func TestHistoryNoticesDroppedTables(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, u user) {
		target := newSQLite(t)
		run := u.historyOf(source.exec(numberedTable, "INSERT INTO t VALUES (1, 1)", "CREATE TABLE gone (id int PRIMARY KEY)").url(), target.url())
		run(0, "SUCCEEDED")
		source.exec("INSERT INTO gone VALUES (1)", "DROP TABLE gone")
		run(1, "lacks its last changes")
		run(0, "SUCCEEDED", "--on-gap=skip")
		target.exec("DROP TABLE t")
		run(2, "has lost the rows")
		run(0, "has a gap", "--on-gap=restart")
		run(0, "0 changes")
		target.expect("SELECT _op, n FROM t ORDER BY _seq", "truncate|NULL", "copy|1")
	})
}

func TestHistoryOfPartitionsAndLargeValues(t *testing.T) {
	source, target := newLoggedPostgres(t).exec("CREATE TABLE t (id int PRIMARY KEY, n int, large text) PARTITION BY LIST (id)"), newPostgres(t)
	run := newUser(t, nil).historyOf(source.url(), target.url())
	run(0, "SUCCEEDED")
	source.exec("CREATE TABLE one PARTITION OF t FOR VALUES IN (1)", "INSERT INTO t SELECT 1, 1, string_agg(md5(i::text), '') FROM generate_series(1, 1000) i")
	run(0, "1 change")
	source.exec("UPDATE t SET n = 2")
	run(2, "REPLICA IDENTITY FULL")
	run(0, "has not ended", "--on-gap=restart")
	source.exec("UPDATE t SET n = 3")
	run(0, "REPLICA IDENTITY FULL", "--on-gap=restart")
	source.exec("CREATE TABLE two (LIKE t); INSERT INTO two VALUES (2); ALTER TABLE t ATTACH PARTITION two FOR VALUES IN (2)")
	run(2, "partition two was added")
	target.expect("SELECT _op, n, length(large) FROM t ORDER BY _seq", "insert|1|32000", "truncate|NULL|NULL", "copy|2|32000", "truncate|NULL|NULL", "copy|3|32000")
}

func TestHistoryWithoutKeyNoticesAChangeDuringItsCopy(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, u user) {
		target, link := behindProxy(newPostgres(t))
		insert := sync.OnceFunc(func() { source.exec("INSERT INTO t VALUES (1)") })
		link.BeforeRequest(func(request []byte) {
			if strings.Contains(string(request), "CREATE TABLE") {
				insert()
			}
		})
		run := u.historyOf(source.exec("CREATE TABLE t (n int)").url(), target.url(), "--writer=tls.mode=off", "--setting=consistency=snapshot")
		run(0, "SUCCEEDED")
		run(2, "could count twice")
		run(0, "has a gap", "--on-gap=restart")
		source.exec("INSERT INTO t VALUES (2)")
		run(0, "1 change")
		target.expect("SELECT _op, n FROM t ORDER BY _seq DESC LIMIT 3", "insert|2", "copy|1", "truncate|NULL")
	})
}

// killHistory kills runs at ever later requests to one database, until one ends by itself. After each kill it does what
// the next run asks for. It returns the number of updates of each row.
func (u user) killHistory(source *database, link *proxy.Proxy, step int64, args ...string) (updates int) {
	u.says(0, "SUCCEEDED", args...)
	for due := step; ; due += step {
		source.exec("UPDATE t SET n = n + 1", "UPDATE other SET n = n + 1")
		updates++
		id := fmt.Sprint("killed", due)
		cmd, out := job{t: u.t, home: u.home}.command(append(args, "--run-id", id)...)
		cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
		var requests atomic.Int64
		started := make(chan *os.Process, 1)
		link.BeforeRequest(func([]byte) {
			if requests.Add(1) == due {
				_ = (<-started).Kill() // it may have ended
			}
		})
		if err := cmd.Start(); err != nil {
			u.t.Fatal(err)
		}
		started <- cmd.Process
		if err := cmd.Wait(); err == nil && updates > 3 {
			return updates
		} else if cmd.ProcessState.Exited() {
			u.t.Fatalf("run %d ended with %v:\n%s", updates, err, out)
		}
		if next := u.start(args...).Wait(u.t); next.Code == 0 {
			u.start("resume", id).Wait(u.t) // it must write nothing
		} else if said := next.Stdout + next.Stderr; strings.Contains(said, "weft resume "+id) {
			u.says(0, "SUCCEEDED", "resume", id)
		} else {
			u.t.Fatalf("the run after a kill ended with %d:\n%s", next.Code, said)
		}
	}
}

func TestKilledHistoryWritesEachChangeOnce(t *testing.T) {
	const rows = 5000
	for _, into := range []string{"database", "files"} {
		t.Run(into, func(t *testing.T) {
			eachLog(t, func(t *testing.T, source *database, u user) {
				source.exec(numberedTable, "INSERT INTO t VALUES "+numbers(rows), "CREATE TABLE other (id int PRIMARY KEY, n int)", "INSERT INTO other VALUES (1, 1)")
				target, updates := newPostgres(t), 0
				if into == "database" {
					proxied, link := behindProxy(target)
					updates = u.killHistory(source, link, 15, "copy", source.url(), proxied.url(), "--history", "--setting=unitBytes=65536")
				} else {
					proxied, link := behindProxy(source)
					folder := t.TempDir() + "/"
					updates = u.killHistory(source, link, 15, "copy", proxied.url(), folder, "--history", "--format=parquet")
					u.says(0, "SUCCEEDED", "copy", folder, target.url())
				}
				for table, rows := range map[string]int{"t": rows, "other": 1} {
					target.expect("SELECT count(*), bool_and(n = want) FROM (SELECT n, id - 1 + rank() OVER (PARTITION BY id ORDER BY _seq) AS want FROM "+table+") ranked",
						fmt.Sprint(rows*(updates+1), "|t"))
				}
			})
		})
	}
}

func TestHistoryFollowsInRounds(t *testing.T) {
	eachLog(t, func(t *testing.T, source *database, u user) {
		target := newPostgres(t)
		args := []string{"copy", source.exec(numberedTable).url(), target.url(), "--history"}
		running := u.start(append(args, "--every=200ms", "--run-id", u.loop)...)
		u.awaitRound("SUCCEEDED")
		source.exec("INSERT INTO t VALUES (1, 1)", "DELETE FROM t")
		u.awaitRound("SUCCEEDED")
		target.exec("ALTER TABLE t ADD CONSTRAINT small CHECK (id < 2)")
		source.exec("INSERT INTO t VALUES (2, 2)")
		running.Wait(t)
		target.exec("ALTER TABLE t DROP CONSTRAINT small")
		refused := u.start(args...).Wait(t)
		round := strings.TrimPrefix(regexp.MustCompile(`resume loop\S*`).FindString(refused.Stderr), "resume ")
		u.says(0, "SUCCEEDED", "resume", round, "--error-limit=1")
		said := u.says(0, "WRITER_PASSWORD", "dirty", round, "--table=t", "--replay", "--export", u.home+"/rows.csv")
		u.env = []string{"WRITER_PASSWORD=test"}
		u.says(0, "SUCCEEDED", "run", regexp.MustCompile(`/\S+\.json`).FindString(said))
		u.says(0, "0 changes", args...)
		target.expect("SELECT _op, id FROM t ORDER BY _seq", "insert|1", "delete|1", "insert|2")
	})
}
