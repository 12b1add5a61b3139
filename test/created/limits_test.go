package created

import (
	"fmt"
	"strings"
	"testing"
)

func columns(n int, declared string) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("c%d %s", i, declared)
	}
	return strings.Join(list, ", ")
}

// checkMySQLLimits copies tables that the plain types of MySQL cannot hold.
func checkMySQLLimits(t *testing.T, newTarget func(*testing.T) *database) {
	source := newPostgres(t).exec("CREATE TABLE wide ("+columns(8, "varchar(4000) DEFAULT repeat('😀', 4000)")+")", "INSERT INTO wide DEFAULT VALUES",
		"CREATE TABLE many ("+columns(70, "varchar(60) DEFAULT repeat('😀', 60)")+")", "INSERT INTO many DEFAULT VALUES",
		"CREATE TABLE keyed (a text, b bytea, n int, note text DEFAULT 'it''s', long varchar(2000), PRIMARY KEY (a, b, n))", "CREATE INDEX ON keyed (note, long)",
		"INSERT INTO keyed VALUES ('a', '', 1), ('A', '', 1), ('á', '', 1)",
		"CREATE TABLE numbers (n numeric, m numeric(70,40), late int GENERATED ALWAYS AS IDENTITY, at timestamptz)",
		"INSERT INTO numbers (n, m, at) VALUES (1e70 + 0.5, -0.1234567890123456789012345678901234567891, '2100-01-01 02:00+02')")
	target := newTarget(t)
	j := allTables(source, target, everything)
	j.plan("the numbers become text", `column "a" becomes varchar(383)`, "a row has no room for them")
	j.run()
	target.expect("SELECT char_length(c0), char_length(c7) FROM wide", "4000|4000")
	target.expect("SELECT count(*) FROM keyed", "3")
	target.expect("SELECT n, m, late, CAST(at AS char) FROM numbers", "1"+strings.Repeat("0", 70)+".5|-0.1234567890123456789012345678901234567891|1|2100-01-01 00:00:00.000000")

	source = newPostgres(t).exec("CREATE TABLE t (k varchar(769) PRIMARY KEY)")
	oneTable(source, target, nil).fails("has up to 3076 bytes", `"types": {"k": "varchar(200)"}`)
	oneTable(source, target, settings{"types": settings{"k": "varchar(200)"}}).run("more than 200 characters")
	target.exec("INSERT INTO t VALUES ('a'), ('A')")
}

func TestLimitsOfMariaDB(t *testing.T) { checkMySQLLimits(t, newMariaDB) }

func TestKeysThatDifferInBlanksStayApart(t *testing.T) {
	target := newMariaDB(t)
	oneTable(newPostgres(t).exec("CREATE TABLE t (k varchar(5) PRIMARY KEY)", "INSERT INTO t VALUES ('a'), ('a ')"), target, nil).run()
	target.expect("SELECT count(*) FROM t", "2")
}

func TestNames(t *testing.T) {
	target := newPostgres(t)
	oneTable(newMariaDB(t).exec("CREATE TABLE t ("+strings.Repeat("é", 32)+" int)"), target, nil).fails("has 64 bytes, but the target allows 63")
	oneTable(newMariaDB(t).exec("CREATE TABLE t (xmin int)"), target, nil).fails("system column")
	twins := newPostgres(t).exec(`CREATE TABLE t ("Id" int, id int)`, "INSERT INTO t VALUES (1, 2)")
	oneTable(twins, target, nil).fails(`"Id" and "id" would both be "id"`)
	oneTable(twins, newMariaDB(t), settings{"names": "keep"}).fails("would both be")
	oneTable(twins, target, settings{"names": "keep"}).run()
	target.expect(`SELECT id, "Id" FROM t`, "2|1")
	oneTable(twins, target, settings{"table": "listed", "column": []string{"a", "b"}}).run()
	target.expect("SELECT b, a FROM listed", "2|1")
}

func TestTypesOverride(t *testing.T) {
	source := newMariaDB(t).exec("CREATE TABLE t (flag tinyint(1) DEFAULT 1, small tinyint, date int, day date, u char(36), zero datetime NOT NULL DEFAULT '0000-00-00')",
		"INSERT INTO t VALUES (1, 1, 1, '2020-01-02', '00000000-0000-0000-0000-00000000000a', '0000-00-00')")
	target := newPostgres(t)
	oneTable(source, target, settings{"types": settings{"flga": "boolean"}}).fails(`no column of the name or the type "flga"`)
	oneTable(source, target, settings{"types": settings{"date": "text"}}).fails(`"column date" or "type date"`)
	oneTable(source, target, settings{"createWith": []string{"all"},
		"types": settings{"tinyint(1)": "boolean", "tinyint": "int", "type date": "timestamp(0)", "u": "uuid"}}).run()
	target.expect("SELECT format_type(atttypid, atttypmod), attnotnull, atthasdef FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum",
		"boolean|f|t", "integer|f|f", "integer|f|f", "timestamp(0) without time zone|f|f", "uuid|f|f", "timestamp(0) without time zone|f|f")
	target.expect("SELECT flag, zero FROM t", "t|NULL")
}

func TestMissingPlaces(t *testing.T) {
	source, postgres := newSource(t), newPostgres(t)
	oneTable(source, postgres, settings{"create": nil}).fails("there is no such table")
	oneTable(source, postgres, settings{"table": "named.t"}).run()
	oneTable(source, postgres, settings{"url": "postgresql://" + postgres.address + "/" + postgres.name + "?currentSchema=first,public2"}).run()
	postgres.expect("SELECT count(*) FROM named.t, first.t AS other", "1")
	for _, target := range []*database{postgres, newMariaDB(t)} {
		if target.plugin == "mysql" {
			oneTable(source, target, settings{"table": target.name + "_x.t"}).fails("CREATE DATABASE `" + target.name + "_x`")
		}
		target.name += "_x"
		oneTable(source, target, nil).fails("CREATE DATABASE")
	}
}
