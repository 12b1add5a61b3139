package created

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func columns(n int, declared string) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("c%d %s", i, declared)
	}
	return strings.Join(list, ", ")
}

// checkMySQLLimits copies tables that the plain types of MySQL cannot hold.
func checkMySQLLimits(t *testing.T, newTarget func(*testing.T) *dbrig.Database) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE wide ("+columns(8, "varchar(4000) DEFAULT repeat('😀', 4000)")+")", "INSERT INTO wide DEFAULT VALUES",
		"CREATE TABLE many ("+columns(70, "varchar(60) DEFAULT repeat('😀', 60)")+")", "INSERT INTO many DEFAULT VALUES",
		"CREATE TABLE keyed (a text, b bytea, n int, note text DEFAULT 'it''s', long varchar(2000), PRIMARY KEY (a, b, n))", "CREATE INDEX ON keyed (note, long)",
		"INSERT INTO keyed VALUES ('a', '', 1), ('A', '', 1), ('á', '', 1)",
		"CREATE TABLE numbers (n numeric, m numeric(70,40), late int GENERATED ALWAYS AS IDENTITY, at timestamptz)",
		"INSERT INTO numbers (n, m, at) VALUES (1e70 + 0.5, -0.1234567890123456789012345678901234567891, '2100-01-01 02:00+02')")
	target := newTarget(t)
	j := allTables(source, target, everything)
	plan(j, "the run looks at the numbers first", `column "a" becomes varchar(383)`, "a row has no room for them")
	j.Run()
	target.Expect("SELECT char_length(c0), char_length(c7) FROM wide", "4000|4000")
	target.Expect("SELECT count(*) FROM keyed", "3")
	target.Expect("SELECT n, m, late, CAST(at AS char) FROM numbers", "1"+strings.Repeat("0", 70)+".5|-0.1234567890123456789012345678901234567891|1|2100-01-01 00:00:00.000000")

	source = dbrig.NewPostgres(t).Exec("CREATE TABLE t (k varchar(769) PRIMARY KEY)")
	dbrig.OneTable(source, target, nil).Fails("has up to 3076 bytes", `"types": {"k": "varchar(200)"}`)
	shortKey := dbrig.OneTable(source, target, dbrig.Settings{"types": dbrig.Settings{"k": "varchar(200)"}})
	plan(shortKey, "more than 200 characters")
	shortKey.Run()
	target.Exec("INSERT INTO t VALUES ('a'), ('A')")
}

func TestLimitsOfMariaDB(t *testing.T) { checkMySQLLimits(t, dbrig.NewMariaDB) }

func TestKeysThatDifferInBlanksStayApart(t *testing.T) {
	target := dbrig.NewMariaDB(t)
	dbrig.OneTable(dbrig.NewPostgres(t).Exec("CREATE TABLE t (k varchar(5) PRIMARY KEY)", "INSERT INTO t VALUES ('a'), ('a ')"), target, nil).Run()
	target.Expect("SELECT count(*) FROM t", "2")
}

func TestNames(t *testing.T) {
	target := dbrig.NewPostgres(t)
	dbrig.OneTable(dbrig.NewMariaDB(t).Exec("CREATE TABLE t ("+strings.Repeat("é", 32)+" int)"), target, nil).Fails("has 64 bytes, but the target allows 63")
	dbrig.OneTable(dbrig.NewMariaDB(t).Exec("CREATE TABLE t (xmin int)"), target, nil).Fails("system column")
	twins := dbrig.NewPostgres(t).Exec(`CREATE TABLE t ("Id" int, id int)`, "INSERT INTO t VALUES (1, 2)")
	dbrig.OneTable(twins, target, nil).Fails(`"Id" and "id" would both be "id"`)
	dbrig.OneTable(twins, dbrig.NewMariaDB(t), dbrig.Settings{"names": "keep"}).Fails("would both be")
	dbrig.OneTable(twins, target, dbrig.Settings{"names": "keep"}).Run()
	target.Expect(`SELECT id, "Id" FROM t`, "2|1")
	dbrig.OneTable(twins, target, dbrig.Settings{"table": "listed", "column": []string{"a", "b"}}).Run()
	target.Expect("SELECT b, a FROM listed", "2|1")
}

func TestTypesOverride(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (flag tinyint(1) DEFAULT 1, small tinyint, date int, day date, u char(36), zero datetime NOT NULL DEFAULT '0000-00-00')",
		"INSERT INTO t VALUES (1, 1, 1, '2020-01-02', '00000000-0000-0000-0000-00000000000a', '0000-00-00')")
	target := dbrig.NewPostgres(t)
	dbrig.OneTable(source, target, dbrig.Settings{"types": dbrig.Settings{"flga": "boolean"}}).Fails(`no column of the name or the type "flga"`)
	dbrig.OneTable(source, target, dbrig.Settings{"types": dbrig.Settings{"date": "text"}}).Fails(`"column date" or "type date"`)
	dbrig.OneTable(source, target, dbrig.Settings{"createWith": []string{"all"},
		"types": dbrig.Settings{"tinyint(1)": "boolean", "tinyint": "int", "type date": "timestamp(0)", "u": "uuid"}}).Run()
	target.Expect("SELECT format_type(atttypid, atttypmod), attnotnull, atthasdef FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum",
		"boolean|f|t", "integer|f|f", "integer|f|f", "timestamp(0) without time zone|f|f", "uuid|f|f", "timestamp(0) without time zone|f|f")
	target.Expect("SELECT flag, zero FROM t", "t|NULL")
}

func TestMissingPlaces(t *testing.T) {
	source, postgres := newSource(t), dbrig.NewPostgres(t)
	dbrig.OneTable(source, postgres, dbrig.Settings{"create": nil}).Fails("there is no such table")
	dbrig.OneTable(source, postgres, dbrig.Settings{"table": "named.t"}).Run()
	dbrig.OneTable(source, postgres, dbrig.Settings{"url": "postgresql://" + postgres.Address + "/" + postgres.Name + "?currentSchema=first,public2"}).Run()
	postgres.Expect("SELECT count(*) FROM named.t, first.t AS other", "1")
	for _, target := range []*dbrig.Database{postgres, dbrig.NewMariaDB(t)} {
		if target.Plugin == "mysql" {
			dbrig.OneTable(source, target, dbrig.Settings{"table": target.Name + "_x.t"}).Fails("CREATE DATABASE `" + target.Name + "_x`")
		}
		target.Name += "_x"
		dbrig.OneTable(source, target, nil).Fails("CREATE DATABASE")
	}
}
