package roundtrip

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// declared is a type with two extreme values, as SQL.
type declared struct{ typ, low, high string }

var mariaDBTypes = []declared{
	{"tinyint", "-128", "127"}, {"tinyint(1)", "0", "2"}, {"tinyint unsigned", "0", "255"}, {"smallint unsigned", "0", "65535"},
	{"mediumint", "-8388608", "8388607"}, {"mediumint unsigned", "0", "16777215"}, {"int unsigned", "0", "4294967295"}, {"int(5) zerofill", "7", "4294967295"},
	{"bigint", "-9223372036854775808", "9223372036854775807"}, {"bigint unsigned", "0", "18446744073709551615"},
	{"decimal(65,30)", "-0.000000000000000000000000000001", strings.Repeat("9", 35) + "." + strings.Repeat("9", 30)}, {"decimal(15,15)", "-0.999999999999999", "0"},
	{"decimal(18,0) unsigned", "0", "999999999999999999"}, {"float", "-1.17549435e-38", "3.402823466e38"}, {"float(7,2)", "-99999.25", "0.5"},
	{"double", "4.9e-324", "1.7976931348623157e308"}, {"bit(1)", "0", "1"}, {"bit(16)", "0", "65535"}, {"bit(64)", "0", "18446744073709551615"}, {"year", "0", "2155"},
	{"date", "'0001-01-01'", "'9999-12-31'"}, {"datetime(6)", "'1000-01-01'", "'9999-12-31 23:59:59.999999'"},
	{"timestamp(3) NULL", "'1970-01-02 00:00:00'", "'2038-01-18 03:14:07.999'"}, {"time(6)", "'00:00:00'", "'23:59:59.999999'"},
	{"char(3)", "''", "'😀😀😀'"}, {"varchar(3)", "' a '", "'😀😀😀'"}, {"varchar(3) CHARSET latin1", "'007'", "'€ÿé'"}, {"varchar(5000)", "'1e3'", "REPEAT('😀', 5000)"},
	{"tinytext", "'NULL'", "REPEAT('a', 255)"}, {"text", `'\\N\t\n\r'`, "REPEAT('a', 65535)"}, {"longtext", "''", "REPEAT('长', 100000)"},
	{"binary(3)", "''", "x'ff00fe'"}, {"varbinary(3)", "''", "x'00ff00'"}, {"blob", "x'00'", "REPEAT(x'ff', 65535)"},
	{"enum('a','it''s','长长长长长')", "'it''s'", "'长长长长长'"}, {"set('a','bb','ccc')", "''", "'a,bb,ccc'"}, {"json", "'null'", `'{"a": 1.10, "a": [12345678901234567890]}'`},
	{"uuid", "'00000000-0000-0000-0000-000000000000'", "'123e4567-e89b-12d3-a456-426614174000'"}, {"inet6", "'::'", "'ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff'"},
	{"geometry", "POINT(1, 2)", "ST_GeomFromText('LINESTRING(0 0, 1 1)')"},
}

var postgresTypes = []declared{
	{"boolean", "false", "true"}, {"smallint", "-32768", "32767"}, {"bigint", "-9223372036854775808", "9223372036854775807"}, {"oid", "0", "4294967295"},
	{"numeric", "1e-100", "repeat('9', 200)::numeric"}, {"numeric(80,40)", "-1e-40", "(repeat('9', 40) || '.' || repeat('9', 40))::numeric"},
	{"numeric(3,-2)", "-99900", "100"}, {"numeric(2,5)", "0.00099", "0"}, {"money", "'-92233720368547758.08'", "'92233720368547758.07'"},
	{"real", "1.2e-38", "3.4028235e38"}, {"float8", "5e-324", "1.7976931348623157e308"},
	{"char(3)", "'a'", "'😀😀😀'"}, {"varchar(3)", "' a '", "'😀😀😀'"}, {"text", "''", "repeat('长', 100000)"}, {"name", "'007'", "repeat('n', 63)"},
	{"bytea", "''", `'\x00ff00'`}, {"date", "'1000-01-01'", "'9999-12-31'"}, {"time", "'00:00'", "'23:59:59.999999'"}, {"timetz", "'00:00+15:59'", "'24:00-15:59'"},
	{"timestamp", "'1000-01-01'", "'9999-12-31 23:59:59.999999'"}, {"timestamptz", "'1000-01-01 00:00+00'", "'9999-12-31 23:59:59.999999+00'"},
	{"interval", "'-178000000 years'", "'1 mon -2 days 00:00:00.000001'"}, {"uuid", "'00000000-0000-0000-0000-000000000000'", "'ffffffff-ffff-ffff-ffff-ffffffffffff'"},
	{"json", "'null'", `'{"a": 1.10, "b": [12345678901234567890]}'`}, {"jsonb", `'"a"'`, `'{"a": 1.10}'`}, {"xml", "'<a/>'", "'<a b=\"1\"> 长 </a>'"},
	{"inet", "'::/0'", "'10.0.0.1'"}, {"bit(3)", "'001'", "'111'"}, {"varbit", "''", "'0101'"}, {"int[]", "'{}'", "'{{1,NULL},{3,4}}'"}, {"text[]", `'{""}'`, `'{"a,b",NULL,"NULL"}'`},
	{"tsvector", "''", "'a:1 b:2A'"}, {"int4range", "'empty'", "'[1,)'"}, {"point", "'(0,0)'", "'(1e300,-1)'"}, {"mood", "'sad'", "'it''s ok'"}, {"percent", "0", "100.00"},
}

// fill makes the tables t and back. t has the low values, the high ones and NULLs.
func (d database) fill(types []declared, options string) {
	columns, low, high := []string{"id int PRIMARY KEY"}, []string{"1"}, []string{"2"}
	for i, c := range types {
		columns, low, high = append(columns, fmt.Sprintf("c%d %s", i, c.typ)), append(low, c.low), append(high, c.high)
	}
	d.exec(fmt.Sprintf("CREATE TABLE t (%[1]s)%[2]s;\nCREATE TABLE back (%[1]s)%[2]s;\nINSERT INTO t VALUES (%[3]s);\nINSERT INTO t VALUES (%[4]s);\nINSERT INTO t (id) VALUES (3)",
		strings.Join(columns, ", "), options, strings.Join(low, ", "), strings.Join(high, ", ")))
}

// wantBack lets the server compare t and back. text is the SQL of the exact form of column %s.
func (d database) wantBack(types []declared, text string) {
	d.t.Helper()
	for i, c := range types {
		query := "SELECT id, " + fmt.Sprintf(text, fmt.Sprint("c", i)) + " FROM %s ORDER BY id"
		if got, want := fmt.Sprint(d.rows(fmt.Sprintf(query, "back"))), fmt.Sprint(d.rows(fmt.Sprintf(query, "t"))); got != want {
			d.t.Errorf("%s: %.200q came back as %.200q", c.typ, want, got)
		}
	}
}

// roundTrips copies t into a created table of each system, and from there into back.
func roundTrips(t *testing.T, source database, types []declared, text string) {
	for name, newDatabase := range systems {
		t.Run(name, func(t *testing.T) {
			source.t = t
			source.exec("DELETE FROM back")
			target := newDatabase(t)
			run(t, source.side(rig.Params{"table": "t"}), target.side(rig.Params{"table": "t", "create": "missing"}))
			run(t, target.side(rig.Params{"table": "t"}), source.side(rig.Params{"table": "back"}))
			source.wantBack(types, text)
		})
	}
}

func TestValuesOfMariaDBComeBack(t *testing.T) {
	source := newMariaDB(t)
	source.fill(mariaDBTypes, " CHARSET utf8mb4")
	roundTrips(t, source, mariaDBTypes, "CAST(%s AS BINARY)")
}

func TestValuesOfPostgresComeBack(t *testing.T) {
	source := newPostgres(t)
	source.exec("CREATE TYPE mood AS ENUM ('sad', 'it''s ok');\nCREATE DOMAIN percent AS numeric(5,2) CHECK (VALUE <= 100)")
	source.fill(postgresTypes, "")
	roundTrips(t, source, postgresTypes, "%s::text")
}

// Merged tables have one key each, and the later one has longer values.
func TestMergedTablesFit(t *testing.T) {
	source := newMariaDB(t)
	source.exec(`CREATE TABLE s_1 (id smallint AUTO_INCREMENT PRIMARY KEY, v varchar(1) NOT NULL UNIQUE, d decimal(2,1));
		CREATE TABLE s_2 (id int PRIMARY KEY, v varchar(5), d decimal(9,1));
		INSERT INTO s_1 VALUES (1, 'a', 1.5);
		INSERT INTO s_2 VALUES (1, 'a', 1.5), (70000, 'abcde', 12345678.5), (70001, NULL, NULL)`)
	for _, newDatabase := range []func(*testing.T) database{newMariaDB, newPostgres} {
		target := newDatabase(t)
		run(t, source.side(rig.Params{"table": "s_[1-2]"}), target.side(rig.Params{"table": "s", "create": "missing", "createWith": []string{"all"}}))
		wantEqual(t, target.rows("SELECT * FROM s ORDER BY id"), []string{"1|a|1.5", "1|a|1.5", "70000|abcde|12345678.5", "70001|<null>|<null>"})
	}
}

// A batch without a single byte is not one of NULLs. The verification of a table without an integer key overlaps with the
// creation of the other tables.
func TestEmptyBytesStayEmpty(t *testing.T) {
	source, target := newPostgres(t), newSQLite(t)
	for i := range 8 {
		source.exec(fmt.Sprintf("CREATE TABLE t%d AS SELECT ''::bytea AS b FROM generate_series(1, %d)", i, 1+1000*i))
	}
	run(t, source.side(nil), target.side(nil), rig.Params{"match": "*"})
	wantEqual(t, target.rows("SELECT typeof(b), length(b) FROM t0"), []string{"blob|0"})
}
