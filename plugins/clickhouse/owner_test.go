//go:build long

package clickhouse_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func (d database) definition(table string) string {
	return d.run("SELECT create_table_query FROM system.tables WHERE database = currentDatabase() AND name = '" + table + "' FORMAT TSVRaw")
}

func (d database) wantDeclared(table string, parts ...string) {
	d.t.Helper()
	got := d.definition(table)
	for _, part := range parts {
		if !strings.Contains(got, part) {
			d.t.Errorf("want %s in %s", part, got)
		}
	}
}

func wantNoWarning(t *testing.T, ran rig.Ran, texts ...string) {
	t.Helper()
	if ran.Want(t, 0, texts...); strings.Contains(strings.ToLower(ran.Stderr), "warn") {
		t.Error(ran.Stderr)
	}
}

func TestAdvisedRebuildKeepsTheDeclarations(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, country varchar(5) NOT NULL, created datetime NOT NULL, n int NOT NULL)",
		"INSERT INTO t VALUES (1, 'CH', '2026-12-01', 1), (2, 'CH', '2026-12-01', 2), (3, 'DE', '2026-12-01', 3)")
	d := newDatabase(t, current, `CREATE TABLE t (id UInt64, country LowCardinality(String) COMMENT 'mine', created DateTime CODEC(Delta, ZSTD), n Nullable(Int32),
		twice UInt64 MATERIALIZED id * 2, next UInt64 ALIAS id + 1, INDEX i n TYPE minmax, CONSTRAINT c CHECK id > 0, PROJECTION p (SELECT country, count() GROUP BY country))
		ENGINE = MergeTree PARTITION BY toYYYYMM(created) ORDER BY (country, toDate(created)) TTL created + INTERVAL 50 YEAR SETTINGS index_granularity = 512 COMMENT 'ours'`)
	before := d.definition("t")
	columns, _, _ := strings.Cut(before, ", INDEX")
	sync := func(flags ...string) rig.Ran { return weft(t, s.into(d.url(""), append(flags, byLog)...)...) }
	wantFailure(t, sync(), "--rebuild t")
	for range 2 {
		wantNoWarning(t, sync(rebuild))
		d.wantDeclared("t", columns, "INDEX i n", "CONSTRAINT c", "PROJECTION p", "PARTITION BY toYYYYMM(created)", "PRIMARY KEY (country, toDate(created))",
			"ORDER BY (country, toDate(created), id)", "TTL created + toIntervalYear(50)", "index_granularity = 512", "COMMENT 'ours'")
	}
	s.exec("UPDATE t SET country = 'FR' WHERE id = 1", "UPDATE t SET created = '2025-01-01' WHERE id = 2", "DELETE FROM t WHERE id = 3")
	wantNoWarning(t, sync(noGap), "0 inserted, 2 updated, 1 deleted")
	s.wantIn(d, "id, country, created")
	d.want("SELECT id, twice FROM t ORDER BY id", "1\t2\n2\t4")
}

func TestRebuildNamesEachLoss(t *testing.T) {
	const create = "CREATE TABLE a ENGINE = MergeTree ORDER BY tuple() AS SELECT 1 AS id, "
	for name, makesTemporary := range map[string]bool{"in the plan": true, "without temporary tables": false} {
		t.Run(name, func(t *testing.T) {
			d := newDatabase(t, current, create+"toDate('2100-01-01') AS day")
			target := d.behind("b", func(w http.ResponseWriter, statement string) bool {
				isDenied := !makesTemporary && strings.HasPrefix(statement, "CREATE TEMPORARY")
				if isDenied {
					http.Error(w, "Code: 497. DB::Exception: Not enough privileges", http.StatusForbidden)
				}
				return isDenied
			})
			sync := func(flags ...string) rig.Ran {
				return weft(t, append([]string{"sync", d.url("a"), target}, flags...)...)
			}
			sync("--partition=toYYYYMM(day)").Want(t, 0)
			d.run("ALTER TABLE b MODIFY TTL day + INTERVAL 1 DAY", "ALTER TABLE b MODIFY COLUMN day COMMENT 'mine' CODEC(DoubleDelta), ADD INDEX i id TYPE minmax, "+
				"ADD COLUMN year UInt16 MATERIALIZED toYear(day)", "DROP TABLE a", create+"toUUID('00000000-0000-0000-0000-000000000001') AS day")
			before := d.contents("b")
			lost := []string{"PARTITION BY", "TTL day + toIntervalDay(1)", `CODEC(DoubleDelta`, `the MATERIALIZED column`}
			if makesTemporary {
				sync("--dry-run").Want(t, 2, lost...)
			}
			for _, part := range append(lost, "--rebuild") {
				wantFailure(t, sync(), part)
			}
			if after := d.contents("b"); after != before {
				t.Fatalf("a refused rebuild has left %s", after)
			}
			sync(rebuild).Want(t, 0, lost...)
			d.wantDeclared("b", "`day` UUID COMMENT 'mine'", "INDEX i id")
			d.wantSame("a", "b")
		})
	}
}

func TestHintOfARebuildNamesItsLosses(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL)", "INSERT INTO t VALUES (1, 1)")
	d := newDatabase(t, current, "CREATE TABLE t (id Int32, v Int32) ENGINE = MergeTree ORDER BY (v, intHash32(id)) SAMPLE BY intHash32(id)")
	const lost = "ORDER BY (v, intHash32(id)); SAMPLE BY intHash32(id)"
	wantFailure(t, weft(t, s.into(d.url(""), byLog, "--key=id")...), "That gives up "+lost)
	weft(t, s.into(d.url(""), byLog, "--key=id", rebuild)...).Want(t, 0, "does not keep "+lost)
}

func TestExpiredRowShowsNoOldVersion(t *testing.T) {
	for _, by := range []string{byLog, "--by=changed"} {
		t.Run(by, func(t *testing.T) {
			s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, state varchar(9) NOT NULL, expires datetime, changed int NOT NULL)",
				"INSERT INTO t SELECT seq, 'open', '2100-01-01', 1 FROM seq_1_to_4")
			d := newDatabase(t, current)
			target := d.proxied("", func(statement string, _ http.Header) { // the server expires each row at once
				if table, isInsert := strings.CutPrefix(statement, "INSERT INTO "); isInsert {
					_, err := d.server.Query(t.Context(), d.name, "OPTIMIZE TABLE "+strings.Fields(table)[0]+" PARTITION ID '2' FINAL")
					if err != nil && !strings.Contains(err.Error(), "PARTITION") {
						t.Error(err)
					}
				}
			})
			sync := func() { wantNoWarning(t, weft(t, s.into(target, by, "--partition=changed")...)) }
			sync()
			d.run("ALTER TABLE t MODIFY TTL toDateTime(assumeNotNull(expires)), toDateTime(changed) WHERE state = 'gone'", "ALTER TABLE t ADD COLUMN own String",
				"ALTER TABLE t UPDATE own = 'kept' WHERE 1 SETTINGS mutations_sync = 1")
			s.exec("UPDATE t SET state = 'revoked', expires = '2001-01-01', changed = 2 WHERE id = 1", "UPDATE t SET state = 'gone' WHERE id = 2",
				"UPDATE t SET state = 'shorter', expires = '2099-01-01' WHERE id = 3")
			sync()
			d.want("SELECT id FROM t WHERE state = 'open'", "4")
			d.want("SELECT state, own FROM t FINAL WHERE id = 3", "shorter\tkept")

			const mutations = "SELECT count() FROM system.mutations WHERE database = currentDatabase() AND table = 't'"
			before := d.run(mutations)
			s.exec("UPDATE t SET expires = '2101-01-01' WHERE id = 4")
			sync()
			d.want(mutations, before) // a later end needs none

			d.run("ALTER TABLE t MODIFY TTL toDateTime(assumeNotNull(expires)) GROUP BY id")
			s.exec("UPDATE t SET state = 'late' WHERE id = 4")
			wantFailure(t, weft(t, s.into(target, by)...), "has GROUP BY")
		})
	}
}

func TestTTLOfAColumnThatNothingFills(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, numbered, "CREATE TABLE b (id Int64, s String, at DateTime) ENGINE = MergeTree ORDER BY id TTL at + INTERVAL 1 DAY",
		"CREATE TABLE endless AS b ENGINE = MergeTree ORDER BY id TTL at")
	d.copy("a", "b").Want(t, 2, "would delete each new row", "DEFAULT")
	d.run("ALTER TABLE b MODIFY COLUMN at DEFAULT now()")
	for _, table := range []string{"b", "endless"} {
		d.copy("a", table).Want(t, 0)
		d.run("OPTIMIZE TABLE " + table + " FINAL")
		d.want("SELECT count() FROM "+table, "1000")
	}
}

func TestSyncIntoAReplacingTableOfTheOwner(t *testing.T) {
	for name, rest := range map[string]string{
		"no version":            ") ENGINE = ReplacingMergeTree ORDER BY (id)",
		"version of the source": ") ENGINE = ReplacingMergeTree(v) PARTITION BY month ORDER BY (month, id)",
		"version and flag":      ", ver Int64, gone UInt8) ENGINE = ReplacingMergeTree(ver, gone) PARTITION BY month ORDER BY id",
		"computed version":      ", at DateTime64(6) DEFAULT now64(6)) ENGINE = ReplacingMergeTree(at) ORDER BY (intDiv(v, 2), id) TTL at + INTERVAL 1 DAY",
	} {
		t.Run(name, func(t *testing.T) {
			s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, month int NOT NULL, v int NOT NULL)", "INSERT INTO t SELECT seq, 0, 5 FROM seq_1_to_9")
			d := newDatabase(t, current, "CREATE TABLE t (id Int32, month Int32, v UInt32"+rest)
			before := d.definition("t")
			sync := func(flags ...string) rig.Ran { return weft(t, s.into(d.url(""), flags...)...) }
			wantNoWarning(t, sync(byLog))
			s.exec("UPDATE t SET v = 9 WHERE id = 1", "UPDATE t SET v = 1 WHERE id = 2", "UPDATE t SET month = 1 WHERE id = 3", "DELETE FROM t WHERE id = 4",
				"INSERT INTO t VALUES (10, 2, 0)")
			wantNoWarning(t, sync(byLog, noGap), "1 inserted, 3 updated, 1 deleted")
			s.wantInEachMonth(d)
			s.exec("INSERT INTO t VALUES (4, 2, 0)", "DELETE FROM t WHERE id = 3")
			wantNoWarning(t, sync(byLog, noGap))
			d.run("OPTIMIZE TABLE t FINAL")
			s.wantIn(d, "id, month, v")
			s.exec("DELETE FROM t WHERE id = 1")
			sync().Want(t, 0, "8 inserted, 0 updated, 9 deleted")
			s.wantIn(d, "id, month, v")
			d.wantDeclared("t", before)
			d.want("SHOW TABLES LIKE 'weft_stage%'", "")
		})
	}
}

func TestRemovalOfOldVersionsSurvivesKills(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, month int NOT NULL, v int NOT NULL)", "INSERT INTO t SELECT seq, 0, 99 FROM seq_1_to_50")
	d := newDatabase(t, current, "CREATE TABLE t (id Int32, month Int32, v UInt32) ENGINE = ReplacingMergeTree(v) ORDER BY (month, id)")
	url, kill := d.killer("")
	weft(t, s.into(url, byLog)...).Want(t, 0)
	for step, isKilled := int32(1), true; isKilled; step++ {
		s.exec("DELETE FROM t ORDER BY id DESC LIMIT 1", "UPDATE t SET month = month + 1 WHERE id = 1", "UPDATE t SET v = v - 1 WHERE id = 2")
		isKilled = kill(step, s.into(url, byLog, noGap)...)
		d.run("OPTIMIZE TABLE t FINAL")
		weft(t, s.into(url, byLog, noGap)...).Want(t, 0)
		s.wantIn(d, "id, month, v")
	}
}

func TestRefusalNamesTheKeyOrTheVersion(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, v int NOT NULL)", "INSERT INTO t VALUES (1, 1), (2, 1)")
	d := newDatabase(t, current, "CREATE TABLE t (id Int32, v Int32) ENGINE = ReplacingMergeTree ORDER BY v")
	sync := func(flags ...string) rig.Ran { return weft(t, s.into(d.url(""), flags...)...) }
	wantFailure(t, sync(), "that lacks `id` of the source's key")
	wantFailure(t, sync(byLog, rebuild), "the key of table")
	d.run("DROP TABLE t", "CREATE TABLE t (id Int32, v Int32, at DateTime) ENGINE = ReplacingMergeTree(at) ORDER BY id")
	advised := "ALTER TABLE `" + d.name + "`.`t` MODIFY COLUMN `at` DEFAULT now()"
	wantFailure(t, sync(byLog), advised)
	d.want("SHOW TABLES", "t")
	d.run(advised)
	sync(byLog).Want(t, 0)
	s.wantIn(d, "id, v")
}

// fedTables gives the table b a view with a table of its own, and two views in a row through another database.
func (d database) fedTables(other database) {
	d.run("CREATE TABLE b AS a", viewOfB, "CREATE TABLE "+other.name+".sums (k Int64, n UInt64) ENGINE = SummingMergeTree PARTITION BY k ORDER BY k",
		"CREATE MATERIALIZED VIEW to_sums TO "+other.name+".sums AS SELECT b.id % 4 AS k, count() AS n FROM b GROUP BY k",
		"CREATE MATERIALIZED VIEW total ENGINE = AggregatingMergeTree ORDER BY tuple() AS SELECT sumState(n) AS n FROM "+other.name+".sums")
}

func (d database) wantFed(other database) {
	d.t.Helper()
	d.wantSame("(SELECT id, s FROM b)", "v")
	d.want("SELECT k, sum(n) FROM "+other.name+".sums GROUP BY k ORDER BY k", d.run("SELECT id % 4 AS k, count() FROM b GROUP BY k ORDER BY k"))
	d.want("SELECT sumMerge(n) FROM total", d.run("SELECT count() FROM b"))
}

func TestStagedRowsPassThroughViews(t *testing.T) {
	t.Parallel()
	d, other := newDatabase(t, current, numbered), newDatabase(t, current)
	d.fedTables(other)
	d.copy("a", "b", verified).Want(t, 0)
	d.copy("a", "b", "--append").Want(t, 0)
	d.want("SELECT count() FROM b", "2000")
	d.wantFed(other)
	d.copy("a", "b", "--replace", "--where=id % 4 != 1").Want(t, 0)
	d.want("SELECT count() FROM b", "750")
	d.wantFed(other)
	d.run("ALTER TABLE a ADD COLUMN added Int8 DEFAULT 5", "CREATE MATERIALIZED VIEW star ENGINE = MergeTree ORDER BY id AS SELECT * FROM b")
	weft(t, "sync", d.url("a"), d.url("b"), "--take-over", "--writer=schemaChange=add").Want(t, 0)
	d.wantSame("a", "b")
	d.wantSame("v", "star")
	d.wantFed(other)

	d.run("CREATE MATERIALIZED VIEW fails TO " + other.name + ".sums AS SELECT throwIf(id = 5) AS k FROM b")
	wantFailure(t, d.copy("a", "b", "--append"), "throwIf")
	d.want("SELECT (SELECT count() FROM b), (SELECT count() FROM v)", "1000\t1000")
}

func TestViewsGetEachRowOnceAfterAKill(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE TABLE a ENGINE = MergeTree ORDER BY id AS SELECT 1 AS id, 'a' AS s", "CREATE TABLE b AS a", viewOfB)
	for i, c := range []struct{ mode, after, ids string }{
		{"--append", "INSERT INTO `weft_stage", "[0]"},
		{"--append", "MOVE PARTITION", "[0,1]"}, // only the view has the row
		{"--replace", "REPLACE PARTITION", "[2]"},
	} {
		var isKilled atomic.Bool
		victim := make(chan *rig.Running, 1)
		url := d.proxied("b", func(statement string, _ http.Header) {
			if strings.Contains(statement, c.after) && !isKilled.Swap(true) {
				(<-victim).Signal(t, os.Kill)
			}
		})
		args := []string{"copy", d.url("a"), url, c.mode, fmt.Sprint("--column=id=", i), fmt.Sprint("--run-id=run", i), "--state-dir", t.TempDir()}
		running := rig.New(t, nil, nil, &program).Start(t, rig.Call{Args: args})
		victim <- running
		if running.Wait(t); !isKilled.Load() {
			t.Fatalf("the run has not sent %s", c.after)
		}
		weft(t, args...).Want(t, 0)
		d.want("SELECT arraySort(groupArray(id)) FROM b", c.ids)
		d.wantSame("b", "v")
	}
}

func TestViewsThatWouldBeWrongAreRefused(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, numbered, "CREATE TABLE b AS a", "CREATE TABLE other AS a", "CREATE TABLE kept AS a",
		"CREATE MATERIALIZED VIEW v TO kept AS SELECT * FROM b", "INSERT INTO kept VALUES (-1, 'history')")
	truncate := "TRUNCATE TABLE `" + d.name + "`.`kept`"
	d.copy("a", "b", "--replace").Want(t, 2, "1 of them do not follow", truncate)
	d.copy("a", "b", "--replace", "--partition=s=1").Want(t, 2, "one partition")
	d.run(truncate)
	d.copy("a", "b", "--replace").Want(t, 0)
	d.run("CREATE MATERIALIZED VIEW w TO kept AS SELECT * FROM other")
	d.copy("a", "b", "--replace").Want(t, 2, ".w writes there too")
	d.run("DROP TABLE w", "CREATE MATERIALIZED VIEW w TO other AS SELECT * FROM b WHERE id NOT IN (SELECT id FROM other)")
	d.copy("a", "b", "--append").Want(t, 2, ".w looks up rows", "atLeastOnce")
	d.run("DROP TABLE w", "CREATE MATERIALIZED VIEW w ENGINE = Memory AS SELECT * FROM b")
	d.copy("a", "b", "--replace").Want(t, 2, "the engine Memory")
	d.wantSame("a", "kept")
}

func TestNewTableGetsTheLayoutOfItsSource(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE TABLE a (id Int64, day Date) ENGINE = MergeTree PARTITION BY toYYYYMM(day) ORDER BY (day, intHash32(id))",
		"INSERT INTO a VALUES (1, '2026-03-01')")
	const keys = "SELECT sorting_key, partition_key LIKE '%toYYYYMM(day)%' FROM system.tables WHERE database = currentDatabase() AND name = "
	for range 2 {
		wantNoWarning(t, weft(t, "sync", d.url("a"), d.url("b")))
		d.want(keys+"'b'", "day, intHash32(id)\t1")
	}
	d.copy("a", "renamed", "--rename=id=n").Want(t, 0, "does not take over ORDER BY")
	d.want(keys+"'renamed'", "\t1")
	d.copy("a", "keyed", "--key=id").Want(t, 0)
	d.want(keys+"'keyed'", "id\t1")
}

func TestCleanUpKeepsTheLedger(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, numbered, "CREATE TABLE b AS a")
	weft(t, "sync", d.url("a"), d.url("b")).Want(t, 0)
	d.run("INSERT INTO weft_tables (name, id) SELECT 'b', toString(generateUUIDv4(number)) FROM numbers(30)")
	d.copy("a", "b", "--append", "--run-id=day1").Want(t, 0)
	const ledger = "SELECT count() > 0 FROM weft_tables WHERE id = 'ledger'"
	d.want(ledger, "1")
	d.run("INSERT INTO weft_tables (name, id) VALUES ('b', 'views')")
	weft(t, "sync", d.url("a"), d.url("b"), "--take-over").Want(t, 0)
	d.run("ALTER TABLE weft_tables DELETE WHERE 0 SETTINGS mutations_sync = 1") // it waits for the earlier mutation
	d.want(ledger, "1")
	d.want("SELECT uniqExact(id), max(id = 'views') FROM weft_tables WHERE name = 'b'", "2\t1")
}

func TestTypesOfTheOwnerGrowInTheirKind(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL, at datetime NOT NULL, price decimal(5,2), state varchar(9))",
		"INSERT INTO t VALUES (1, 1, '2026-03-01', 1.5, 'new')")
	d := newDatabase(t, current, `CREATE TABLE t (id Int32, n UInt8 CODEC(ZSTD(3)), at DateTime('Europe/Berlin'), price Nullable(Decimal(6, 3)),
		state Enum8('new' = 1)) ENGINE = MergeTree ORDER BY id`)
	sync := func() rig.Ran { return weft(t, s.into(d.url(""))...) }
	before := d.definition("t")
	sync().Want(t, 0)
	sync().Want(t, 0)
	d.wantDeclared("t", before)
	s.exec("ALTER TABLE t MODIFY n bigint NOT NULL, MODIFY at datetime(3) NOT NULL, MODIFY price decimal(9,2), MODIFY state varchar(99)")
	sync().Want(t, 0)
	d.wantTypes("Int32; UInt64; DateTime64(3, \\'Europe/Berlin\\'); Nullable(Decimal(10, 3)); Enum8(\\'new\\' = 1)")
	d.wantDeclared("t", "UInt64 CODEC(ZSTD(3))")

	s.exec("INSERT INTO t VALUES (2, -1, '2026-03-01', 1, 'new'), (3, 1, '2026-03-01', 1, 'old')")
	alter := "ALTER TABLE `" + d.name + "`.`t` MODIFY COLUMN "
	advised := []string{alter + "`n` Int128", alter + "`state` String"}
	sync().Want(t, 3, advised...)
	d.run(advised...)
	sync().Want(t, 0)
	d.want("SELECT n, state FROM t ORDER BY id", "1\tnew\n-1\tnew\n1\told")
}
