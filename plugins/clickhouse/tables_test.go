//go:build long

package clickhouse_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestReaderTakesFinalRowsAndComputedColumns(t *testing.T) {
	t.Parallel()
	for _, server := range []*cluster.ClickHouse{current, old} {
		d := newDatabase(t, server,
			"CREATE TABLE a (id Int8, v UInt8, m Int64 MATERIALIZED v * 2, l Int64 ALIAS v * 3) ENGINE = ReplacingMergeTree(v) PARTITION BY v ORDER BY id",
			"INSERT INTO a SELECT 1, 1", "INSERT INTO a SELECT 1, 2")
		d.copy("a", "b", direct).Want(t, 0)
		d.want("SELECT * FROM b", "1\t2\t4\t6")
		d.copy("a", "c", direct, "--reader=final=false").Want(t, 0)
		d.want("SELECT count() FROM c", "2")
		d.copy("b", "a", "--append", "--column=m=m + 1").Want(t, 2, "--drop m")
		d.copy("b", "a", "--append", "--drop=m,l").Want(t, 0)
	}
}

func TestCopyLeavesOutWhatTheTargetComputes(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, `CREATE TABLE a (id Int64, day Date MATERIALIZED toDate(at), at DateTime, next Int64 ALIAS id + 1, s String)
		ENGINE = MergeTree PARTITION BY day ORDER BY id`, "CREATE TABLE b AS a", "INSERT INTO a VALUES (1, '2026-12-01 10:00:00', 'x')")
	before := d.definition("b")
	for _, flags := range [][]string{nil, {"--replace"}, {"--replace", direct}} {
		d.copy("a", "b", flags...).Want(t, 0)
		d.want("SELECT id, day, next, s FROM b", "1\t2026-12-01\t2\tx")
	}
	d.copy("a", "b", "--replace", verified).Want(t, 0)
	d.want("SHOW TABLES LIKE 'weft_stage%'", "")
	if after := d.definition("b"); after != before {
		t.Errorf("the table has become %s", after)
	}
	weft(t, "sync", d.url("a"), d.url("b"), "--take-over").Want(t, 2, "--drop day,next")
	weft(t, "sync", d.url("a"), d.url("b"), "--take-over", "--drop=day,next").Want(t, 0)
	d.wantSame("a", "b")
}

func TestLaterLoadWinsInAReplacingTable(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, numbered, "CREATE TABLE b (id Int64, s String) ENGINE = ReplacingMergeTree ORDER BY id",
		"SYSTEM STOP MERGES b", "INSERT INTO b SELECT id, 'old' FROM a", "INSERT INTO b SELECT id, 'newer' FROM a",
		"CREATE TABLE front (id Int64, s String) ENGINE = Merge(currentDatabase(), '^b$')")
	d.copy("a", "b", "--append").Want(t, 0)
	d.copy("front", "c").Want(t, 0)
	d.wantSame("a", "c")
}

func TestSplitsHaveEachRowOnce(t *testing.T) {
	t.Parallel()
	for _, server := range []*cluster.ClickHouse{current, old} {
		d := newDatabase(t, server, `CREATE TABLE a ENGINE = MergeTree PARTITION BY u % 5 ORDER BY id AS SELECT toString(number) AS id,
			intHash64(number) AS u, toInt64(u) AS i, nullIf(toInt8(number), 3) AS n FROM numbers(300)`)
		for _, key := range []string{"", "u", "i", "n"} {
			ran := d.copy("a", "b"+key, direct, "--slots=2", "--reader=splitPk="+key, "--where=id < '2' OR id > '3' -- note", "-ojson")
			if ran.Want(t, 0); ran.Result(t).Splits < 2 {
				t.Errorf("splitPk %q gives one split", key)
			}
			d.wantSame("a WHERE id < '2' OR id > '3'", "b"+key)
		}
	}
}

func TestSyncAndDiff(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, numbered)
	run := func(command string, flags ...string) rig.Ran {
		return weft(t, append([]string{command, d.url("a"), d.url("b"), "--key=id"}, flags...)...)
	}
	run("sync", `--writer=partition=["id % 3"]`).Want(t, 0)
	run("diff").Want(t, 0)
	d.run("ALTER TABLE a DROP PARTITION 1", "INSERT INTO a SELECT number * 3 + 3000, '' FROM numbers(400)")
	run("diff").Want(t, 4)
	d.run("ALTER TABLE a ADD COLUMN added Int8 DEFAULT 5")
	run("sync", verified).Want(t, 0)
	d.wantSame("a", "b")
	d.run("TRUNCATE TABLE a")
	wantFailure(t, run("sync"), "--allow-mass-delete")
	d.want("SELECT count() FROM b", "1067")
	run("sync", "--allow-mass-delete").Want(t, 0)
	d.want("SELECT count() FROM b", "0")
	d.run("DROP TABLE b", "CREATE TABLE b AS a", "INSERT INTO b SELECT 1, 'foreign', 1")
	run("sync").Want(t, 1, "--take-over")
	d.want("SELECT s FROM b", "foreign")
}

func wantFailure(t *testing.T, ran rig.Ran, text string) {
	t.Helper()
	if ran.Code == 0 || !strings.Contains(ran.Stdout+ran.Stderr, text) {
		t.Fatalf("want a failure with %q: %+v", text, ran)
	}
}

func TestAddedColumnIsNullInOldRows(t *testing.T) {
	t.Parallel()
	for server, flag := range map[*cluster.ClickHouse]string{current: verified, old: direct} {
		d := newDatabase(t, server, numbered, "CREATE TABLE b ENGINE = MergeTree ORDER BY id AS SELECT toInt64(-1) AS id")
		d.copy("a", "b", flag, "--append").Want(t, 2, "schemaChange=add")
		d.copy("a", "b", flag, "--append", "--writer=schemaChange=add").Want(t, 0)
		d.want("SELECT count(), count(s) FROM b", "1001\t1000")
	}
}

func TestManyTablesWithAwkwardNames(t *testing.T) {
	t.Parallel()
	source, target := newDatabase(t, current), newDatabase(t, current)
	var names []string
	for _, name := range append(plugintest.AwkwardNames(), "%s`\\'") {
		name = "`" + strings.NewReplacer("`", "\\`", `\`, `\\`).Replace(name) + "`"
		source.run("CREATE TABLE " + name + " ENGINE = MergeTree ORDER BY " + name + " AS SELECT rand() AS " + name)
		names = append(names, name)
	}
	weft(t, "copy", source.url(""), target.url("")).Want(t, 0)
	for _, name := range names {
		query := "SELECT " + name + " FROM " + name
		target.want(query, source.run(query))
	}
}

const viewOfB = "CREATE MATERIALIZED VIEW v ENGINE = MergeTree ORDER BY id AS SELECT id, s FROM b"

func TestMaterializedViewsGetEveryRow(t *testing.T) {
	t.Parallel()
	for _, server := range []*cluster.ClickHouse{current, old} {
		d := newDatabase(t, server, numbered, "CREATE TABLE b AS a", viewOfB)
		if server == old {
			d.copy("a", "b").Want(t, 2, "materialized views", "atLeastOnce")
		}
		d.copy("a", "b", direct).Want(t, 0)
		d.wantSame("a", "v")
		d.copy("a", "b", direct, "--replace").Want(t, 2, "would keep the old ones")
		d.run("DROP TABLE v", viewOfB+" WHERE NOT throwIf(id = 5)")
		wantFailure(t, d.copy("a", "b", direct, "--append"), "throwIf")
	}
}

func TestViewCreatedDuringTheRunStopsTheCommit(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, numbered, "CREATE TABLE b AS a")
	wantFailure(t, d.copy("a", "b", "--writer=preSql="+viewOfB), "materialized view")
	d.want("SELECT count() FROM b", "0")
}

func TestEqualBlocksAreKept(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{verified, direct} {
		d := newDatabase(t, current, "CREATE VIEW a AS SELECT 1 AS id",
			"CREATE TABLE b (id UInt8) ENGINE = MergeTree ORDER BY id SETTINGS non_replicated_deduplication_window = 100")
		for _, step := range [][2]string{{"--append", "1"}, {"--append", "2"}, {"--replace", "1"}} {
			d.copy("a", "b", flag, step[0]).Want(t, 0)
			d.want("SELECT count() FROM b", step[1])
		}
	}
}

func TestStagingKeepsTheFeaturesOfATable(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, numbered, `CREATE TABLE b (id Int64, s String CODEC(ZSTD), n Nested(x Int8), twice Int64 DEFAULT id * 2,
		INDEX i s TYPE bloom_filter, PROJECTION p (SELECT s, count() GROUP BY s), CONSTRAINT c CHECK id >= 0) ENGINE = MergeTree ORDER BY id`)
	d.copy("a", "b", verified, "--writer=postSql=INSERT INTO @table (id) SELECT count() FROM @table").Want(t, 0)
	wantFailure(t, d.copy("a", "b", "--replace", "--column=id=id-1"), "Constraint")
	d.want("SELECT count(), max(twice) FROM b", "1001\t2000")
}

func TestLoginOfAReadOnlyUser(t *testing.T) {
	t.Parallel()
	source, target := newDatabase(t, old, numbered), newDatabase(t, current)
	run := func(password string, args ...string) rig.Ran {
		env := []string{"WEFT_SOURCE_PASSWORD=" + password, "WEFT_TARGET_PASSWORD=" + password}
		return rig.New(t, nil, nil, &program).Run(t, rig.Call{Args: args, Env: env})
	}
	table := strings.Replace(source.url("a"), "//", "//reader@", 1)
	run("wrong", "copy", table, target.url("b")).Want(t, 6, "password")
	run("right", "copy", table, target.url("b")).Want(t, 0)
	target.want("SELECT count() FROM b", "1000")
	run("right", "copy", target.url("b"), table, direct, "--append").Want(t, 6, "readonly")
}

func TestErrorInMidAnswerFailsTheRun(t *testing.T) {
	t.Parallel()
	source := newDatabase(t, old, "CREATE VIEW a AS SELECT number + throwIf(number = 400000) AS id FROM numbers(500000)")
	target := newDatabase(t, current)
	wantFailure(t, weft(t, "copy", source.url("a"), target.url("b")), "throwIf")
	target.want("SELECT count() FROM b", "0")
}
