package cdc

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// noticed checks changes of the table t in a sync and in a history. The why of each is a part of the history's gap.
func noticed(d *dbrig.Database, cases ...logCase) {
	d.T.Helper()
	target := dbrig.NewSQLite(d.T)
	history := dbrig.NewUser(d.T, nil).HistoryOf(d.URL()+"/t", dbrig.NewSQLite(d.T).URL(), "--on-gap=skip")
	follows(d, target, logCase{"SELECT 1", firstSync.why})
	history(0, "SUCCEEDED")
	for _, c := range cases {
		if c.why == "" {
			follows(d, target, c)
			history(0, "SUCCEEDED", "--on-gap=fail")
		} else {
			follows(d, target, logCase{c.change, "compared   t"})
			history(0, c.why)
		}
	}
}

func TestLogNoticesChangesOfNestedTypes(t *testing.T) {
	source := dbrig.NewLoggedPostgres(t)
	for _, name := range []string{"a", "b", "c", "d", "unused"} {
		source.Exec("CREATE TYPE " + name + " AS ENUM ('old')")
	}
	source.Exec("CREATE DOMAIN list AS a[]; CREATE TYPE core AS (v b); CREATE TYPE shell AS (v core[])",
		"CREATE TYPE c_range AS RANGE (subtype = c)",
		"CREATE TABLE t (id int PRIMARY KEY, a list, b shell, c c_multirange, d d)",
		"INSERT INTO t VALUES (1, '{old}', ROW(ARRAY[ROW('old')::core]), '{[old,old]}', 'old')")
	rename := func(name string) string { return "ALTER TYPE " + name + " RENAME VALUE 'old' TO 'new'; " }
	noticed(source,
		logCase{rename("a"), "type of column a"},
		logCase{rename("b"), "type of column b"},
		logCase{rename("c"), "type of column c"},
		logCase{rename("d") + "UPDATE t SET id = 2; ALTER TYPE d RENAME VALUE 'new' TO 'old'", "type of column d"},
		logCase{"ALTER TYPE core ADD ATTRIBUTE n int", "composite type"},
		logCase{"ALTER TYPE shell DROP ATTRIBUTE v", "composite type"},
		logCase{rename("unused") + "UPDATE t SET id = 3", ""})
}

func TestLogNoticesATableThatHasLeftItsPublication(t *testing.T) {
	const schema, link = "CREATE SCHEMA away; CREATE PUBLICATION weft FOR TABLES IN SCHEMA public", "the link of"
	trip := func(table string) string {
		return strings.ReplaceAll("ALTER TABLE ? SET SCHEMA away; UPDATE away.? SET n = n + 1; ALTER TABLE away.? SET SCHEMA public", "?", table)
	}
	newSource := func() *dbrig.Database { return dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)) }
	noticed(newSource().Exec(schema, firstSync.change),
		logCase{trip("t"), link},
		logCase{"GRANT SELECT ON t TO PUBLIC; CREATE INDEX ON t (n); ANALYZE t; " + increment.change, ""})

	const partitioned = " (id int PRIMARY KEY, n int) PARTITION BY RANGE (id)"
	noticed(newSource().Exec(schema, "CREATE TABLE t"+partitioned, "CREATE TABLE away.part PARTITION OF t DEFAULT",
		"INSERT INTO t VALUES (1, 1)"), logCase{trip("t"), link})

	const attach = "; ALTER TABLE parent ATTACH PARTITION t DEFAULT"
	noticed(newSource().Exec(firstSync.change, "CREATE TABLE parent"+partitioned+attach,
		"CREATE SCHEMA away; CREATE PUBLICATION weft FOR TABLE parent"),
		logCase{trip("t"), ""},
		logCase{"ALTER TABLE parent DETACH PARTITION t; " + increment.change + attach, link},
		logCase{"ALTER PUBLICATION weft DROP TABLE parent; " + increment.change + "; ALTER PUBLICATION weft ADD TABLE parent", link})
}

func TestHistoryNoticesARewriteAfterATruncate(t *testing.T) {
	noticed(dbrig.NewLoggedPostgres(t).Exec(firstSync.change),
		logCase{"TRUNCATE t; INSERT INTO t VALUES (1, 1); ALTER TABLE t ALTER n TYPE int USING n * 100", "column n has changed"})
}

func TestPositionWithoutDependenciesGetsThemWhileItsTableIsIdle(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t)
	source.Exec("CREATE TYPE mood AS ENUM ('sad'); CREATE TYPE wrapped AS (m mood)",
		"CREATE TABLE t AS SELECT 1 AS id, '(sad)'::wrapped AS w")
	source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
	target.Expect(`UPDATE _weft_synced SET position = regexp_replace(position, '"dependencies":"\w+",', '')
		WHERE position LIKE '%"dependencies"%' RETURNING name`, "t")
	source.SyncSays(target, 0, "1 idle table", dbrig.ByLog()...)
	source.Exec("ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'").SyncSays(target, 0, "SUCCEEDED", "--by", "log")
	target.Expect("SELECT w FROM t", "(blue)")
}
