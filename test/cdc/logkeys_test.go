package cdc

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// logKeys has a type of a key and four values in each line.
var logKeys = map[string]string{
	"mysql": `bigint unsigned | 9223372036854775807 | 0 | 1 | 2
decimal(9,2) | -1.5 | 0 | 100 | 0.01
char(4) | 'a' | '' | 'é''' | 'abcd'
varchar(9) CHARSET latin1 | 'é ' | '?' | '\\' | ''
binary(3) | x'01' | x'' | x'0002' | x'202020'
varbinary(3) | x'0100' | x'' | x'01' | x'20'
uuid | '123e4567-e89b-12d3-a456-426655440000' | '00000000-0000-0000-0000-000000000000' | '123e4567-e89b-12d3-a456-426655440001' | UUID()
inet6 | '::' | '::1' | '1::' | '1:0:2:3:4:5:6:7'
enum('2','1','a','b') | '1' | '2' | 'a' | 'b'
year | 0 | 1999 | 2000 | 2155
tinyint(1) | 2 | 0 | 1 | -1
date | '1000-01-01' | '2026-03-01' | '9999-12-31' | '1970-01-01'
time(3) | '00:00:00.5' | '00:00:00' | '23:00' | '01:02:03.004'
datetime(6) | '2026-03-01' | '2026-03-01 01:02:03.5' | '1969-12-31 23:59:59.999999' | '2026-03-02'
timestamp(3) DEFAULT '2000-01-01' | '2026-03-01' | '2026-03-01 01:02:03.5' | '2026-03-02' | '2026-03-03'`,
	"postgresql": `bigint | -9223372036854775808 | 0 | 1 | 2
numeric(9,2) | -1.5 | 0 | 100 | 0.01
numeric | 1.50 | 100 | 0.000 | 2.5
char(4) | 'a' | '' | 'é''' | 'abcd'
varchar(9) | 'a ' | '?$1' | '\' | ''
bytea | '\x0100' | '' | '\x01' | '\x20'
uuid | gen_random_uuid() | gen_random_uuid() | gen_random_uuid() | gen_random_uuid()
inet | '::1' | '10.0.0.1' | '10.0.0.1/8' | '::'
interval | '1 day' | '1 hour' | '1 year' | '0'
date | '1000-01-01' | '2026-03-01' | '9999-12-31' | '1970-01-01'
time | '00:00:00.5' | '00:00:00' | '23:00' | '01:02:03.004'
timestamp(0) | '2026-03-01' | '2026-03-01 01:02:03' | '1969-12-31 23:59:59' | '2026-03-02'
timestamptz | '2026-03-01 00:00+08' | '2026-03-01 01:02:03.5' | '2026-03-02' | '2026-03-03'`,
}

// The target must find the changed keys, and with a condition the source must do so too.
func TestSyncByLogFindsKeysOfEachType(t *testing.T) {
	inLoggedPairs(t, dbrig.AllPairs(dbrig.LoggedSystems), func(t *testing.T, source, target *dbrig.Database) {
		lines := strings.Split(logKeys[source.Plugin], "\n")
		inEachTable := func(statement string) {
			for i, line := range lines {
				v := strings.Split(line, " | ")
				source.Exec(strings.NewReplacer("{}", fmt.Sprint("t", i), "{type}", v[0], "{1}", v[1], "{2}", v[2], "{3}", v[3], "{4}", v[4]).Replace(statement))
			}
		}
		flags := dbrig.ByLog()
		if target.Plugin == "sqlite" {
			flags = dbrig.ByLog("--where", "n > 0")
		}
		inEachTable("CREATE TABLE {} (id {type} PRIMARY KEY, n int); INSERT INTO {} VALUES ({1}, 1), ({2}, 2), ({3}, 3)")
		source.SyncSays(target, 0, "SUCCEEDED", flags...)
		inEachTable("UPDATE {} SET n = n + 10")
		source.SyncSays(target, 0, fmt.Sprintf(" 0 inserted, %d updated, 0 deleted", 3*len(lines)), flags...)
		inEachTable("DELETE FROM {} WHERE n < 13; UPDATE {} SET id = {4}")
		source.SyncSays(target, 0, fmt.Sprintf(" %d inserted, 0 updated, %d deleted", len(lines), 3*len(lines)), flags...)
		for i := range lines {
			target.Expect(fmt.Sprint("SELECT n FROM t", i), "13")
		}
	})
}

func TestSyncByLogFindsKeysThatTheTargetPads(t *testing.T) {
	source := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE t (b varbinary(3), c varchar(3), PRIMARY KEY (b, c))", `INSERT INTO t VALUES (x'01', 'a '), ('', '')`)
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (b binary(3), c char(3) COLLATE utf8mb4_nopad_bin, PRIMARY KEY (b, c))")
	source.SyncSays(target, 0, "2 inserted", dbrig.ByLog()...)
	source.Exec("DELETE FROM t").SyncSays(target, 0, "2 deleted", dbrig.ByLog("--allow-mass-delete")...)
	target.Expect("SELECT count(*) FROM t", "0")
}

// PostgreSQL compares money with no number.
func TestSyncReplacesATableWhoseKeyIsMoney(t *testing.T) {
	follows(dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t), logCase{"CREATE TABLE t (id money PRIMARY KEY); INSERT INTO t VALUES (1), (2)", firstSync.why},
		logCase{"DELETE FROM t WHERE id = '1'", "the table has no key"})
}

func TestSyncByLogComparesWhereKeysAreInDoubt(t *testing.T) {
	const (
		unique = "CREATE UNIQUE INDEX u ON t (id)"
		table  = "CREATE TABLE t (id int NOT NULL, n int); INSERT INTO t VALUES (1, 1); " + unique
		twin   = "; INSERT INTO t VALUES (1, 2); DELETE FROM t WHERE n = 2; " + unique
	)
	for source, steps := range map[*dbrig.Database][2]string{
		dbrig.NewLoggedMariaDB(t):  {table, "DROP INDEX u ON t" + twin},
		dbrig.NewLoggedPostgres(t): {table + "; ALTER TABLE t REPLICA IDENTITY FULL", "DROP INDEX u" + twin},
	} {
		follows(source, dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int)"), logCase{steps[0], "no position"}, increment,
			logCase{"UPDATE t SET n = 1; " + steps[1], "compared   t"})
	}

	source, target := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id timestamptz PRIMARY KEY)"), dbrig.NewMariaDB(t)
	source.SyncSays(target, 0, "SUCCEEDED", dbrig.ByLog()...)
	source.Exec("INSERT INTO t VALUES (now()), ('infinity'); DELETE FROM t").SyncSays(target, 0, "cannot read", "--by=log")
	flags := []string{"--by=log", "--setting", "timezone=Europe/Berlin"}
	source.Exec("INSERT INTO t VALUES ('2026-10-25 00:30Z')").SyncSays(target, 0, "1 inserted", flags...)
	source.Exec("INSERT INTO t VALUES ('2026-10-25 01:30Z')").SyncSays(target, 1, "several rows", flags...)
}
