package cdc

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// follower is a repeated sync by log.
type follower struct {
	dbrig.User
	*rig.Running
}

func follow(d *dbrig.Database, target *dbrig.Database, flags ...string) follower {
	return followAs(dbrig.NewUser(target.T, nil), d, target, flags...)
}

// followAs starts the follower of a user who has settings of their own.
func followAs(u dbrig.User, d *dbrig.Database, target *dbrig.Database, flags ...string) follower {
	args := append([]string{"sync", d.URL(), target.URL(), "--by=log", "--every=100ms", "--run-id", u.Loop}, flags...)
	f := follower{u, u.Start(args...)}
	u.T.Cleanup(func() {
		if u.T.Failed() && !f.Ended() {
			f.Signal(u.T, syscall.SIGTERM)
			u.T.Log(f.Running.Wait(u.T).Stderr)
		}
	})
	return f
}

// streamStatus is what weft status says about a follower.
type streamStatus struct {
	Rounds struct {
		Number int
		Last   struct {
			Log struct {
				ComparedTables []comparedTable `json:"compared_tables"`
			}
		}
	}
	Stream struct {
		AsOf   string `json:"as_of"`
		Tables []struct{ Table, State string }
		Log    struct{ Audit []tableAudit }
	}
}

func (f follower) status() (s streamStatus) {
	_ = json.Unmarshal([]byte(f.Start("status", f.Loop, "-o", "json").Wait(f.T).Stdout), &s) // the run may not have begun
	return s
}

// awaitStates waits until the tables have these states, as in "a=streaming b=behind".
func (f follower) awaitStates(want string) {
	f.T.Helper()
	dbrig.Eventually(f.T, want, func() bool {
		var states []string
		for _, t := range f.status().Stream.Tables {
			states = append(states, t.Table+"="+t.State)
		}
		return strings.Join(states, " ") == want
	})
}

// awaitStream waits until the stream has all tables, and all changes up to now.
func (f follower) awaitStream() {
	f.T.Helper()
	dbrig.Eventually(f.T, "a stream with all tables", func() bool { return f.status().Stream.AsOf != "" })
	f.AwaitRound("SUCCEEDED")
}

func (f follower) stop() rig.Ran {
	f.Signal(f.T, syscall.SIGTERM)
	return f.Running.Wait(f.T)
}

func TestStreamChangesSingleRowsOfATableWithoutAKey(t *testing.T) {
	eachLoggedPair(t, func(t *testing.T, source, target *dbrig.Database) {
		source.Exec("CREATE TABLE t (a int, b varchar(9))", "INSERT INTO t VALUES (1, 'x'), (1, 'x'), (1, 'X'), (2, NULL), (2, NULL), (3, 'y')")
		deleteOne := "DELETE FROM t WHERE a = 2 LIMIT 1"
		if source.Plugin == "postgresql" {
			source.Exec("ALTER TABLE t REPLICA IDENTITY FULL")
			deleteOne = "DELETE FROM t WHERE ctid = (SELECT min(ctid) FROM t WHERE a = 2)"
		}
		source.SyncSays(target, 0, "6 inserted", dbrig.ByLog()...)
		source.Exec("INSERT INTO t VALUES (1, 'x'), (4, 'z')", deleteOne, "UPDATE t SET a = 5 WHERE a = 3", "UPDATE t SET a = 6 WHERE a = 4")
		source.Streams(target, "3 inserted, 0 updated, 2 deleted")
		source.Equals(target, "SELECT a, lower(b), count(*) FROM t GROUP BY a, lower(b) ORDER BY 1")
		source.Exec("DELETE FROM t WHERE a <> 6").Streams(target, "6 deleted")
		source.Exec("INSERT INTO t VALUES (7, '')", "DELETE FROM t WHERE a = 6").Streams(target, "1 inserted, 0 updated, 1 deleted")
		target.Expect("SELECT a, b FROM t", "7|")
	})
}

func TestTableWithoutAKeyJoinsTheStreamUnderLoad(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) { checkBusyKeylessTable(t, newSource(t), "t") })
	}
}

func checkBusyKeylessTable(t *testing.T, source *dbrig.Database, busyTable string) {
	target := dbrig.NewPostgres(t)
	db := source.Exec("CREATE TABLE t (a int, b int)", "INSERT INTO t VALUES "+dbrig.Numbers(5000), "CREATE TABLE other (a int, b int)").Connections()
	stopWriter := dbrig.KeepBusyWithoutPause(t, func() error {
		_, err := db.Exec("INSERT INTO " + busyTable + " VALUES (0, 0)")
		return err
	})
	source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog("--table", "t")...)
	source.Exec("INSERT INTO t VALUES (1, 1)").Streams(target, "SUCCEEDED", "--table", "t")
	stopWriter()
	source.Streams(target, "SUCCEEDED", "--table", "t")
	source.Equals(target, "SELECT count(*), sum(a) FROM t")
}

// A follower streams a parent on while its child has a run. The test gets such positions by restoring a table with its record.
func TestStreamLosesNoCascadeOfAnAncestorThatIsAhead(t *testing.T) {
	for _, behind := range [][]string{{"b", "c"}, {"c"}, {"a", "c"}} {
		t.Run(strings.Join(behind, " and "), func(t *testing.T) {
			source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewSQLite(t)
			source.Exec("CREATE TABLE a (id int PRIMARY KEY, up int)",
				"CREATE TABLE b (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES a (id) ON DELETE CASCADE)",
				"CREATE TABLE c (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES b (id) ON DELETE CASCADE)",
				"INSERT INTO a VALUES "+dbrig.Numbers(5), "INSERT INTO b SELECT * FROM a", "INSERT INTO c SELECT * FROM a")
			source.SyncSays(target, 0, "15 inserted", "--by", "log")
			source.Exec("UPDATE a SET up = 0").SyncSays(target, 0, "5 updated", "--by", "log")
			target.Exec("CREATE TABLE old_records AS SELECT * FROM _weft_synced")
			source.Exec("DELETE FROM a WHERE id = 1").SyncSays(target, 0, "3 deleted", "--by", "log")
			for _, table := range behind {
				target.Exec("INSERT INTO "+table+" (id, up) VALUES (1, 1)",
					"UPDATE _weft_synced SET position = (SELECT position FROM old_records WHERE name = '"+table+"') WHERE name = '"+table+"'")
			}
			source.SyncSays(target, 0, "SUCCEEDED", "--by", "log")
			source.Equals(target, "SELECT * FROM a ORDER BY id", "SELECT * FROM b ORDER BY id", "SELECT * FROM c ORDER BY id")
		})
	}
}

func TestStreamDeletesNoLaterRowOfAChildThatIsAhead(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewSQLite(t)
	source.Exec("CREATE TABLE a (id int PRIMARY KEY, up int)",
		"CREATE TABLE b (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES a (id) ON DELETE CASCADE)",
		"INSERT INTO a VALUES "+dbrig.Numbers(5), "INSERT INTO b SELECT * FROM a")
	source.SyncSays(target, 0, "10 inserted", "--by", "log")
	source.Exec("UPDATE a SET up = 0").SyncSays(target, 0, "5 updated", "--by", "log")
	target.Exec("CREATE TABLE old_records AS SELECT * FROM _weft_synced")
	source.Exec("DELETE FROM a WHERE id = 1", "INSERT INTO a VALUES (1, 0)", "INSERT INTO b VALUES (9, 1)").SyncSays(target, 0, "SUCCEEDED", "--by", "log")
	target.Exec("UPDATE _weft_synced SET position = (SELECT position FROM old_records WHERE name = 'a') WHERE name = 'a'")
	source.SyncSays(target, 0, "SUCCEEDED", "--by", "log")
	source.Equals(target, "SELECT * FROM a ORDER BY id", "SELECT * FROM b ORDER BY id")
}

func TestStreamRepeatsTheCascadesOfMySQL(t *testing.T) {
	for name, flags := range map[string][]string{"mariadb": {"--with", "all"}, "postgresql": {"--with", "all"}, "sqlite": nil} {
		t.Run(name, func(t *testing.T) {
			source, target := dbrig.NewLoggedMariaDB(t), dbrig.Systems[name](t)
			source.Exec("CREATE TABLE a (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES a (id) ON DELETE CASCADE)",
				"CREATE TABLE b (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES a (id) ON DELETE CASCADE)",
				"CREATE TABLE c (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES b (id) ON DELETE CASCADE)",
				"CREATE TABLE d (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES b (id) ON DELETE SET NULL)",
				"INSERT INTO a VALUES (1, NULL), (2, NULL), (3, NULL), (4, NULL), (5, NULL), (6, 1)", "INSERT INTO b SELECT id, id FROM a",
				"INSERT INTO c SELECT id, id FROM a", "INSERT INTO d SELECT id, id FROM a")
			source.SyncSays(target, 0, "24 inserted", dbrig.ByLog(flags...)...)
			source.Exec("DELETE FROM a WHERE id = 1",
				"UPDATE b SET up = 3 WHERE id = 2", "DELETE FROM a WHERE id = 2", // the child has left before
				"INSERT INTO b VALUES (7, 4)", "DELETE FROM a WHERE id = 4", "INSERT INTO a VALUES (4, NULL)", "INSERT INTO b VALUES (4, 4)")
			source.Streams(target, "SUCCEEDED", flags...)
			tables := []string{"SELECT * FROM a ORDER BY id", "SELECT * FROM b ORDER BY id", "SELECT * FROM c ORDER BY id", "SELECT * FROM d ORDER BY id"}
			source.Equals(target, tables...)
			if flags == nil {
				source.Exec(inSession("foreign_key_checks", "0", "DELETE FROM a WHERE id = 5")).Streams(target, " 1 deleted")
				source.Equals(target, tables...)
			}
		})
	}
}

func TestStreamPassesNoDeleteOnToTheRowsOfTheUser(t *testing.T) {
	for _, newTarget := range []func(*testing.T) *dbrig.Database{dbrig.NewMariaDB, dbrig.NewPostgres} {
		source, target := dbrig.NewLoggedPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(3)), newTarget(t)
		source.SyncSays(target, 0, "3 inserted", dbrig.ByLog()...)
		target.Exec("CREATE TABLE mine (id int, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)", "INSERT INTO mine VALUES (1)")
		source.Exec("DELETE FROM t WHERE id = 2").Streams(target, "1 deleted")
		source.Exec("DELETE FROM t WHERE id = 1").SyncSays(target, 1, "mine", dbrig.ByLog()...)
		target.Expect("SELECT id FROM mine", "1")
	}
}

func TestStreamFollowsTheUpkeepOfPartitions(t *testing.T) {
	const rows = "SELECT id, n FROM t ORDER BY id"
	fill := func(d *dbrig.Database, days ...int) *dbrig.Database {
		for _, day := range days {
			d.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d, '2026-03-0%[1]d 00:00:00', 0), (1%[1]d, '2026-03-0%[1]d 23:59:59', 0)", day))
		}
		return d
	}
	for name, newTarget := range map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewMariaDB, "postgresql": dbrig.NewPostgres} {
		t.Run("postgresql to "+name, func(t *testing.T) {
			source, target := dbrig.NewLoggedPostgres(t), newTarget(t)
			bounds := func(day int) string {
				return fmt.Sprintf(" FOR VALUES FROM ('2026-03-0%d') TO ('2026-03-0%d')", day, day+1)
			}
			source.Exec("CREATE TABLE t (id int, at timestamptz, n int, PRIMARY KEY (id, at)) PARTITION BY RANGE (at)", "CREATE TABLE rest PARTITION OF t DEFAULT",
				"CREATE TABLE t1 PARTITION OF t"+bounds(1), "CREATE TABLE t2 PARTITION OF t"+bounds(2))
			fill(source, 1, 2).SyncSays(target, 0, "4 inserted", dbrig.ByLog()...)
			source.Exec("CREATE TABLE t3 PARTITION OF t"+bounds(3), "UPDATE t SET n = 1", "DROP TABLE t1",
				"CREATE TABLE t4 (LIKE t INCLUDING ALL)", "ALTER TABLE t ATTACH PARTITION t4"+bounds(4))
			fill(source, 3).Streams(target, "2 inserted, 2 updated, 2 deleted")
			source.Equals(target, rows)
			fill(source.Exec("ALTER TABLE t DETACH PARTITION t2", "DROP TABLE t2"), 4).Streams(target, "2 inserted, 0 updated, 2 deleted")
			source.Equals(target, rows)
			if cmd, out := source.Exec("DROP TABLE t4").SyncCommand(target, dbrig.ByLog()...); cmd.Run() != nil || regexp.MustCompile(`delay \d+h`).MatchString(out.String()) {
				t.Errorf("want the delay of a run without changes:\n%s", out)
			}
			source.Equals(target, rows)
			source.Exec("CREATE TABLE t5 (LIKE t INCLUDING ALL)", "INSERT INTO t5 VALUES (5, '2026-03-05', 5)", "ALTER TABLE t ATTACH PARTITION t5"+bounds(5))
			source.SyncSays(target, 0, "compared   table t", "--by", "log")
			source.Equals(target, rows)
		})
		t.Run("mariadb to "+name, func(t *testing.T) {
			source, target := dbrig.NewLoggedMariaDB(t), newTarget(t)
			part := func(day int) string {
				return fmt.Sprintf("PARTITION p%d VALUES LESS THAN (TO_DAYS('2026-03-0%d'))", day, day+1)
			}
			const rest = "PARTITION rest VALUES LESS THAN MAXVALUE"
			source.Exec("CREATE TABLE t (id int, at datetime, n int, PRIMARY KEY (id, at)) PARTITION BY RANGE (TO_DAYS(at)) (" + part(1) + ", " + part(2) + ", " + rest + ")")
			fill(source, 1, 2, 8).SyncSays(target, 0, "6 inserted", dbrig.ByLog()...)
			for day := 3; day <= 4; day++ {
				source.Exec("ALTER TABLE t REORGANIZE PARTITION rest INTO ("+part(day)+", "+rest+")", "UPDATE t SET n = n + 1", fmt.Sprint("ALTER TABLE t DROP PARTITION p", day-2))
				fill(source, day).Exec(fmt.Sprintf("INSERT INTO t VALUES (-%d, '2026-02-01', 0)", day)).Streams(target, "3 inserted")
				source.Equals(target, rows)
			}
			source.Exec("ALTER TABLE t DROP PARTITION p4").SyncSays(target, 0, "compared   table t", "--by", "log")
			source.Equals(target, rows)
		})
	}
}

func TestSyncRefusesAKeyThatSQLiteSpellsOtherwise(t *testing.T) {
	const table = "CREATE TABLE t (at datetime(6) PRIMARY KEY, n int)"
	source := dbrig.NewLoggedMariaDB(t).Exec(table, "INSERT INTO t VALUES ('2026-03-01 10:00:00', 1), ('2026-03-02 10:00:00.5', 2), ('2026-03-02 10:00:00.00001', 3)")
	target := dbrig.NewSQLite(t).Exec(table)
	for _, spelling := range []string{"'2026-03-01T10:00:00'", "'2026-03-01 10:00:00.000'", "'2026-03-02 10:00:00.5'", "'2026-03-01 10:00'", "2461100.5"} {
		target.Exec("INSERT INTO t VALUES (" + spelling + ", 1)")
		source.SyncSays(target, 2, "cannot find its row", dbrig.ByLog("--take-over")...)
		target.Exec("DELETE FROM t")
	}
	source.SyncSays(target, 0, "3 inserted", dbrig.ByLog()...)
	source.Exec("DELETE FROM t WHERE n > 1").Streams(target, "2 deleted")
	target.Expect("SELECT n FROM t", "1")
	if cmd, out := source.SyncCommand(dbrig.NewSQLite(t)); cmd.Run() != nil || strings.Contains(out.String(), "somebody deletes") {
		t.Errorf("a first sync misses its own rows:\n%s", out)
	}
}

func TestFollowerLosesNoRowOfAPartitionThatIsNewerThanItsStream(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id)", "CREATE TABLE t0 PARTITION OF t FOR VALUES FROM (0) TO (10)")
	f := follow(source, target, "--on-gap=fail")
	f.awaitStream()
	source.Exec("BEGIN; CREATE TABLE t1 PARTITION OF t FOR VALUES FROM (10) TO (20); INSERT INTO t VALUES (1, 1), (11, 1); COMMIT")
	target.AwaitTrue("(SELECT count(*) FROM t) = 2")
	f.stop()
}

func TestFollowerKeepsRowsThatADefaultPartitionTakesOver(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY) PARTITION BY RANGE (id)", "CREATE TABLE t0 PARTITION OF t FOR VALUES FROM (0) TO (10)",
		"CREATE TABLE rest PARTITION OF t DEFAULT", "INSERT INTO t VALUES (1), (2)")
	f := follow(source, target)
	f.awaitStream()
	source.Exec("BEGIN; DROP TABLE t0; INSERT INTO t VALUES (2), (5); COMMIT")
	target.AwaitTrue("NOT EXISTS (SELECT FROM t WHERE id = 1)")
	f.stop()
	target.Expect("SELECT id FROM t ORDER BY id", "2", "5")
}

// shardedJob merges the tables orders of two schemas.
func shardedJob(source, target *dbrig.Database, schemas []string, writer dbrig.Settings, transform dbrig.Settings) dbrig.Job {
	writer["mode"] = "sync"
	if writer["sync"] == nil {
		writer["sync"] = dbrig.Settings{"by": "log"}
	}
	rule := dbrig.Settings{"match": "orders", "schema": schemas, "as": "orders"}
	if transform != nil {
		rule["transform"] = transform
	}
	content := dbrig.Settings{"reader": source.Side(nil), "writer": target.Side(writer), "tables": []dbrig.Settings{rule}}
	text := dbrig.Must(json.Marshal(dbrig.Settings{"weft": 1, "job": dbrig.Settings{"content": []dbrig.Settings{content}}}))(target.T)
	return dbrig.Job{T: target.T, Home: target.T.TempDir(), Path: rig.File(target.T, "job.json", string(text))}
}

func says(j dbrig.Job, want string, isCompared bool) {
	j.T.Helper()
	cmd, out := j.Command("run", j.Path)
	if err := cmd.Run(); err != nil || !strings.Contains(out.String(), want) || strings.Contains(out.String(), "compared   ") != isCompared {
		j.T.Fatalf("the job ended with %v, want %q and a comparison: %t\n%s", err, want, isCompared, out)
	}
}

func TestStreamMergesShards(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		newShards := func(t *testing.T) (source *dbrig.Database, schemas []string) {
			source = newSource(t)
			schemas = []string{source.Name + "_01", source.Name + "_02"}
			for i, schema := range schemas {
				source.Exec("CREATE SCHEMA "+schema, "CREATE TABLE "+schema+".orders (id int PRIMARY KEY, n int)", fmt.Sprintf("INSERT INTO %s.orders VALUES (%d, 0)", schema, i+1))
			}
			return source, schemas
		}
		t.Run(name+" with the shard in the key", func(t *testing.T) {
			source, schemas := newShards(t)
			target := dbrig.NewPostgres(t)
			j := shardedJob(source, target, schemas, dbrig.Settings{"updateKey": []string{"shard", "id"}}, dbrig.Settings{"columns": dbrig.Settings{"shard": "substr(source_schema(), length(source_schema()) - 1)"}})
			says(j, "2 inserted", true)
			source.Exec("INSERT INTO "+schemas[0]+".orders VALUES (2, 5), (3, 5)", "INSERT INTO "+schemas[1]+".orders VALUES (1, 6)", "UPDATE "+schemas[1]+".orders SET n = 7 WHERE id = 2")
			says(j, "3 inserted, 1 updated", false)
			source.Exec("DELETE FROM " + schemas[0] + ".orders WHERE id < 3")
			says(j, "2 deleted", false)
			target.Expect("SELECT shard, id, n FROM orders ORDER BY 1, 2", "01|3|5", "02|1|6", "02|2|7")
		})
		t.Run(name+" with keys of their own", func(t *testing.T) {
			source, schemas := newShards(t)
			target := dbrig.NewPostgres(t)
			j := shardedJob(source, target, schemas, dbrig.Settings{"updateKey": []string{"id"}}, nil)
			says(j, "2 inserted", true)
			source.Exec("INSERT INTO "+schemas[0]+".orders VALUES (3, 3)", "UPDATE "+schemas[1]+".orders SET n = 2")
			says(j, "1 inserted, 1 updated", false)
			source.Exec("INSERT INTO " + schemas[1] + ".orders VALUES (3, 4)")
			j.Fails("orders")
			target.Expect("SELECT id, n FROM orders ORDER BY id", "1|0", "2|2", "3|3")
		})
	}
}

func TestLargeTransactionIsOneInTheTarget(t *testing.T) {
	source, target := createBank(dbrig.NewLoggedPostgres(t)), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "18 inserted", dbrig.ByLog()...)
	source.Exec("BEGIN; INSERT INTO savings SELECT g, 1 FROM generate_series(10, 40009) g; INSERT INTO loans VALUES (10, 40000); COMMIT")
	reader := target.Connections()
	stopReader := dbrig.KeepBusy(t, func() error { return requireNoTotal(reader, bankTotal) })
	source.Streams(target, "40001 inserted")
	stopReader()
}

func TestStreamUpdatesManyRowsOfPostgreSQL(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n numeric(9, 2), s varchar(9) NOT NULL, a int[])",
		"INSERT INTO t (n, s, a) SELECT g, g, ARRAY[g] FROM generate_series(1, 30000) g").SyncSays(target, 0, "30000 inserted", dbrig.ByLog("--with", "all")...)
	source.Exec("UPDATE t SET n = nullif(id % 3, 0) / 4.0, s = s || chr(9) || chr(39), a = a || id").Streams(target, "30000 updated", "--with", "all")
	source.Equals(target, "SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM t")
}

func TestFollowerKeepsItsRoundAndItsConnections(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := createBank(newSource(t)), dbrig.NewPostgres(t)
			f := follow(source, target, "--on-gap=fail")
			f.awaitStream()
			// Two sessions hold a lock. One applies the changes, and the other shows a cut-over that a round is active.
			const lockHolders = "SELECT pid FROM pg_stat_activity WHERE application_name = 'weft' AND datname = current_database() " +
				"AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory') ORDER BY pid"
			step := moveMoney(source, rand.New(rand.NewPCG(1, 1)))
			moves := func() (round int, sessions []string) {
				if err := step(); err != nil {
					t.Fatal(err)
				}
				f.awaitStream()
				source.Equals(target, "SELECT * FROM transit")
				dbrig.Eventually(t, "the sessions of the stream and of the round", func() bool {
					sessions = target.Rows(lockHolders)
					return len(sessions) == 2
				})
				return f.status().Rounds.Number, sessions
			}
			round, sessions := moves()
			if laterRound, laterSessions := moves(); laterRound != round || !slices.Equal(laterSessions, sessions) {
				t.Errorf("round %d with the sessions %s has become round %d with %s", round, sessions, laterRound, laterSessions)
			}
			f.Says(0, "follows the log", "status", f.Loop)

			source.Exec("CREATE TABLE later (id int PRIMARY KEY)", "INSERT INTO later VALUES (1)")
			f.awaitStates("later=streaming loans=streaming savings=streaming transit=streaming")
			target.Expect("SELECT id FROM later", "1")
			f.stop()
			target.Expect("SELECT count(*) FROM _weft_synced WHERE position LIKE '%\"stream\"%' OR name LIKE '% stream %'", "0")
		})
	}
}

func TestFailingTableLeavesTheStreamWithItsGroup(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t)
	source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(2), "CREATE TABLE other (id int PRIMARY KEY)",
		"CREATE TABLE child (id int PRIMARY KEY REFERENCES t)")
	f := follow(source, target, "--with=all")
	f.awaitStream()
	target.Exec("CREATE UNIQUE INDEX mine ON t (n)")
	source.Exec("BEGIN; INSERT INTO t VALUES (3, 1); INSERT INTO child VALUES (3); COMMIT")
	f.awaitStates("child=behind other=streaming t=behind")
	for id := range 3 {
		source.Exec(fmt.Sprintf("INSERT INTO other VALUES (%d)", id))
		target.AwaitTrue(fmt.Sprintf("EXISTS (SELECT FROM other WHERE id = %d)", id))
	}
	target.Exec("DROP INDEX mine")
	f.awaitStream()
	source.Equals(target, "SELECT * FROM t ORDER BY id", "SELECT * FROM child")
	f.stop()
}

func TestFencedFollowerCommitsNothing(t *testing.T) {
	for from, to := range map[string]string{"mariadb": "postgresql", "postgresql": "mariadb"} {
		t.Run(from+" to "+to, func(t *testing.T) {
			source := dbrig.LoggedSystems[from](t).Exec("CREATE TABLE t (a int, b int)", "INSERT INTO t VALUES (1, 1)")
			target := dbrig.Systems[to](t)
			proxied, link := dbrig.BehindProxy(target)
			flags := dbrig.ByLog("--writer", "tls.mode=off")
			source.SyncSays(proxied, 0, "1 inserted", flags...)
			// The first follower hangs before the row, before its cursor, or before its commit. A second one overtakes it.
			for n, moment := range []string{"(`a`, `b`)|(\"a\", \"b\")", `batch":1|batch\":1`, "COMMIT"} {
				source.Exec(fmt.Sprintf("INSERT INTO t VALUES (2, %d)", n))
				var isStreaming, hasHung atomic.Bool
				hanging, overtaken := make(chan struct{}), make(chan struct{})
				link.BeforeRequest(func(piece []byte) {
					has := func(texts string) bool {
						first, second, _ := strings.Cut(texts, "|")
						return bytes.Contains(piece, []byte(first)) || second != "" && bytes.Contains(piece, []byte(second))
					}
					if has("COPY \"t\"|INSERT INTO `t`") {
						isStreaming.Store(true)
					}
					if isStreaming.Load() && has(moment) && !hasHung.Swap(true) {
						close(hanging)
						<-overtaken
					}
				})
				first, out := source.SyncCommand(proxied, flags...)
				if err := first.Start(); err != nil {
					t.Fatal(err)
				}
				ended := make(chan struct{})
				go func() {
					_ = first.Wait() // it may find that nothing is left to do
					close(ended)
				}()
				select {
				case <-hanging:
				case <-ended:
					t.Fatalf("the stream has not sent %s:\n%s", moment, out)
				}
				func() {
					defer close(overtaken)
					_ = first.Process.Signal(syscall.SIGSTOP) // otherwise it would take the tables back
					defer first.Process.Signal(syscall.SIGCONT)
					source.Streams(proxied, "1 inserted", "--writer", "tls.mode=off")
				}()
				<-ended
				source.Equals(target, "SELECT a, b FROM t ORDER BY a, b")
			}
		})
	}
}
