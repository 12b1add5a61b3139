package cdc

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// alteration is a schema change with its spelling in each system. "" means that the system has no such statement.
type alteration struct{ name, mysql, postgresql string }

func (a alteration) in(d *dbrig.Database) string {
	if d.Plugin == "mysql" {
		return a.mysql
	}
	return a.postgresql
}

var harmlessAlterations = []alteration{
	{"a new column", "ALTER TABLE t ADD added int", "ALTER TABLE t ADD added int"},
	{"a longer text", "ALTER TABLE t MODIFY s varchar(90)", "ALTER TABLE t ALTER s TYPE varchar(90)"},
	{"a wider number", "ALTER TABLE t MODIFY n bigint NOT NULL", ""},
	{"NULL is allowed", "ALTER TABLE t MODIFY n bigint", "ALTER TABLE t ALTER n DROP NOT NULL"},
	{"a rewrite", "OPTIMIZE TABLE t", "VACUUM FULL t"},
	{"a new unique index", "", "CREATE UNIQUE INDEX ON t (id, n)"},
	{"a dropped column", "ALTER TABLE t DROP spare", "ALTER TABLE t DROP spare"},
}

func createAlteredTable(source *dbrig.Database) {
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL, s varchar(9), spare int)", "INSERT INTO t (id, n) VALUES "+dbrig.Numbers(50))
}

// Each ALTER has a change before it and one after it, and --on-gap fail would refuse a comparison.
func TestSyncReadsNoTableAfterAnAlterThatKeepsAllValues(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), dbrig.NewPostgres(t)
			createAlteredTable(source)
			source.SyncSays(target, 0, "50 inserted", dbrig.ByLog()...)
			for i, a := range harmlessAlterations {
				if a.in(source) == "" {
					continue
				}
				source.Exec(fmt.Sprintf("UPDATE t SET s = 'before' WHERE id = %d", 1+i), a.in(source), fmt.Sprintf("UPDATE t SET added = 1 WHERE id = %d", 20+i))
				source.SyncSays(target, 0, "\nrows_read=2\n", dbrig.ByLog("-o", "properties")...)
				source.Equals(target, "SELECT id, n, s, added FROM t ORDER BY id")
			}
			source.Exec("DELETE FROM t WHERE id = 50").Streams(target, "1 deleted")
		})
	}
}

func TestSyncComparesAfterAnAlterThatMayChangeValues(t *testing.T) {
	alterations := []alteration{
		{"a default", "ALTER TABLE t ADD a int DEFAULT 7", "ALTER TABLE t ADD a int DEFAULT 7"},
		{"a later default, which the target would give to its old rows", "ALTER TABLE t ADD b int; ALTER TABLE t ALTER b SET DEFAULT 8",
			"ALTER TABLE t ADD b int; ALTER TABLE t ALTER b SET DEFAULT 8"},
		{"a column that is dropped and added", "ALTER TABLE t DROP a; ALTER TABLE t ADD a int", "ALTER TABLE t DROP a; ALTER TABLE t ADD a int"},
		{"a column that the target has already", "ALTER TABLE t ADD spare int", "ALTER TABLE t ADD spare int"},
		{"other values", "ALTER TABLE t MODIFY n decimal(9, 2) NOT NULL", "ALTER TABLE t ALTER n TYPE int USING -n"},
		{"a rename", "ALTER TABLE t RENAME COLUMN s TO renamed", "ALTER TABLE t RENAME s TO renamed"},
		{"a key that was missing for a while", "", "ALTER TABLE t REPLICA IDENTITY FULL; ALTER TABLE t DROP CONSTRAINT t_pkey; " +
			"INSERT INTO t (id, n) VALUES (1, 1000); DELETE FROM t WHERE n = 1000; ALTER TABLE t ADD PRIMARY KEY (id)"},
	}
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), dbrig.NewPostgres(t)
			createAlteredTable(source)
			flags := []string{"--by", "log", "--with", "all"}
			source.Exec("UPDATE t SET s = 'text', spare = 5").SyncSays(target, 0, "50 inserted", flags...)
			source.Exec("ALTER TABLE t DROP spare").SyncSays(target, 0, "SUCCEEDED", flags...)
			for _, a := range alterations {
				if a.in(source) == "" {
					continue
				}
				source.Exec(a.in(source)).SyncSays(target, 0, "\nrows_read=50\n", append(flags, "-o", "properties")...)
				dbrig.Says(t, source.Diff(target), 0)
			}
		})
	}
}

func TestFollowerReadsNoTableAfterAnAlterThatKeepsAllValues(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target := newSource(t), dbrig.NewPostgres(t)
			createAlteredTable(source)
			f := follow(source, target, "--on-gap=fail")
			f.awaitStream()
			for i, a := range harmlessAlterations[:2] {
				source.Exec(a.in(source), fmt.Sprintf("UPDATE t SET added = %d WHERE id = 1", i))
				dbrig.Eventually(t, a.name, func() bool {
					rows, _ := target.Query(fmt.Sprintf("SELECT 1 FROM t WHERE added = %d", i)) // the column may be missing
					return len(rows) == 1
				})
				f.awaitStream()
			}
			f.stop()
			source.Equals(target, "SELECT id, n, s, added FROM t ORDER BY id")
		})
	}
}

// The log of PostgreSQL names the columns of a row as they were called then. The catalog shows none of these earlier names.
func TestSyncTakesNoValueFromAnEarlierColumnWithTheSameName(t *testing.T) {
	migrations := map[string]string{
		"added twice":    "ALTER TABLE t ADD a int; UPDATE t SET a = 7; ALTER TABLE t DROP a; ALTER TABLE t ADD a int",
		"renamed":        "ALTER TABLE t ADD a int; UPDATE t SET a = 7; ALTER TABLE t RENAME a TO old; ALTER TABLE t ADD a int",
		"lent its name":  "ALTER TABLE t RENAME n TO x; ALTER TABLE t ADD n int; UPDATE t SET n = 7; ALTER TABLE t DROP n; ALTER TABLE t RENAME x TO n",
		"swapped twice":  swapNames("n", "spare") + "UPDATE t SET n = 7; " + swapNames("n", "spare"),
		"swapped key":    swapNames("id", "n") + "UPDATE t SET spare = 7; " + swapNames("id", "n"),
		"inserted twice": "ALTER TABLE t ADD a int; INSERT INTO t (id, n, a) VALUES (99, 1, 7); ALTER TABLE t DROP a; ALTER TABLE t ADD a int",
	}
	for name, migration := range migrations {
		for kind, key := range map[string]string{"with a key": "PRIMARY KEY", "without a key": ""} {
			t.Run(name+" "+kind, func(t *testing.T) {
				source, target := dbrig.NewLoggedPostgres(t), dbrig.NewSQLite(t)
				source.Exec("CREATE TABLE t (id int "+key+", n int, spare int)", "ALTER TABLE t REPLICA IDENTITY FULL", "INSERT INTO t VALUES (1, 10, 0), (2, 20, 0)")
				source.SyncSays(target, 0, "2 inserted", "--by", "log")
				source.Exec(migration).SyncSays(target, 0, "SUCCEEDED", "--by", "log")
				source.Equals(target, "SELECT * FROM t ORDER BY id")
			})
		}
	}
}

func swapNames(a, b string) string {
	return fmt.Sprintf("ALTER TABLE t RENAME %[1]s TO swapped; ALTER TABLE t RENAME %[2]s TO %[1]s; ALTER TABLE t RENAME swapped TO %[2]s; ", a, b)
}
