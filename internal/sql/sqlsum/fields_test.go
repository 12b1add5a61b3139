package sqlsum_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// types has values of which each differs only a little from the next. Without postgres, both systems have one type.
var types = []struct{ mysql, postgres, values string }{
	{"bigint", "", "0|1|-1|10|9223372036854775807|9223372036854775806|-9223372036854775808"},
	{"bigint unsigned", "numeric(20)", "0|100|18446744073709551615|18446744073709551614"},
	{"int(6) zerofill", "int", "0|10|1"},
	{"year", "smallint", "2000|2001"},
	{"bit(8)", "int", "0|48|255"},
	{"tinyint(1)", "boolean", "false|true"},
	{"decimal(30,10)", "", "0|0.0000000001|-0.0000000001|1|10|1.1|12345678901234567890.0000000001|12345678901234567890"},
	{"decimal(20,4)", "numeric(12,2)", "0|1|10|100.5|100.05|-0.01"},
	{"double", "float8", "0|5e-324|1e-323|2.2250738585072014e-308|0.1|0.10000000000000002|1|0.9999999999999999|-1|2|1e15|1e-5|" +
		"9007199254740992|9007199254740994|1e100|1.7976931348623157e308|1.7976931348623155e308"},
	{"float", "real", "0|1|1.0000001|-1.0000001|16777216|16777218|0.1|3.4e38|1e-38"},
	{"double(10,2)", "float8", "0|0.5|0.25|1234.75"},
	{"varchar(20)", "", "''|' '|'a'|'A'|'a '|'á'|'0:'|'1:a,'|'😀'|'😁'|'NULL'"},
	{"text CHARACTER SET latin1", "text", "'e'|'é'|'É'|'€'"},
	{"char(5)", "", "''|'a'|' a'|'A'"},
	{"enum('a', 'b', '')", "mood", "'a'|'b'|''"},
	{"char(36)", "uuid", "'00000000-0000-4000-8000-00000000000a'|'00000000-0000-4000-8000-00000000000b'"},
	{"blob", "bytea", "''|'a'|'A'|'a '|UNHEX('00')|UNHEX('0000')|UNHEX('ff')|UNHEX('fe')"},
	{"date", "", "'0001-01-01'|'2024-02-29'|'2024-03-01'|'2024-03-31'|'9999-12-31'"},
	{"datetime", "timestamp", "'2024-01-10 00:00:00'|'2024-01-10 00:00:10'|'2024-01-10 00:00:01'|'2024-10-27 02:30:00'"},
	{"datetime(6)", "timestamp", "'2024-01-10 00:00:10'|'2024-01-10 00:00:10.000001'|'2024-01-10 00:00:10.1'|'2024-01-10 00:00:10.01'"},
	{"timestamp(3) NULL", "timestamptz", "'2024-10-27 00:30:00'|'2024-10-27 01:30:00'|'2024-10-27 01:30:00.001'"},
	{"datetime(6)", "timestamptz", "'1900-01-01 00:00:00'|'1900-01-01 00:00:00.5'"},
	{"time(6)", "time", "'00:00:00'|'00:00:00.000001'|'00:00:10'|'23:59:59.9'"},
	{"json", "jsonb", `'null'|'"null"'|'{"a": 1, "bb": [1, 2]}'|'{"a": 1, "bb": [2, 1]}'|'{"a": "é"}'|'{"A": "é"}'`},
}

// createTypes creates the table t with a column for each type, and the table moved, in which each value is its neighbour.
func createTypes(d *dbrig.Database) {
	var statements []string
	for shift, table := range []string{"t", "moved"} {
		columns := "id int PRIMARY KEY"
		rows := make([]string, 18)
		for i, c := range types {
			if c.postgres == "" {
				c.postgres = c.mysql
			}
			columns += fmt.Sprintf(", c%d %s", i, inSystem(d, c.mysql, c.postgres))
			values := append(strings.Split(c.values, "|"), "NULL")
			for row := range rows {
				rows[row] += ", " + values[(row+shift)%len(values)]
			}
		}
		for row := range rows {
			rows[row] = fmt.Sprintf("(%d%s)", row, rows[row])
		}
		statements = append(statements, "CREATE TABLE "+table+" ("+columns+")"+inSystem(d, " CHARSET utf8mb4", ""), "INSERT INTO "+table+" VALUES "+strings.Join(rows, ", "))
	}
	session := dbrig.Must(d.Connections().Conn(d.T.Context()))(d.T)
	defer session.Close()
	first := inSystem(d, "SET time_zone = '+00:00'", "SET TimeZone = 'UTC'; CREATE TYPE mood AS ENUM ('a', 'b', ''); "+
		"CREATE FUNCTION unhex(text) RETURNS bytea LANGUAGE sql AS $$ SELECT decode($1, 'hex') $$")
	dbrig.Must(session.ExecContext(d.T.Context(), first+"; "+strings.Join(statements, "; ")))(d.T)
}

func TestEachTypeHasOneTextInAllSystems(t *testing.T) { checkTypes(t, usualDatabases(t)) }

func checkTypes(t *testing.T, databases map[string]*dbrig.Database) {
	for _, d := range databases {
		createTypes(d)
	}
	eachPair(t, databases, func(t *testing.T, from, to *dbrig.Database) {
		// The job's own zone for its SQL must not change a checksum.
		source := newReader(t, from, "t", dbrig.Settings{"session": []string{inSystem(from, "SET time_zone = '+05:00'", "SET TimeZone = 'Asia/Tokyo'")}})
		same, moved := newReader(t, to, "t", nil), newReader(t, to, "moved", nil)
		if got := eachRow(t, allColumns(source, same, 1)); len(got) != 18 || slices.Contains(got, false) {
			t.Errorf("equal rows have equal checksums: %v", got)
		}
		for i, c := range types {
			o := sqlsum.Options{Source: source, Target: moved, Key: []sqlsum.Pair{{0, 0}}, Values: []sqlsum.Pair{{i + 1, i + 1}}}
			if got := eachRow(t, o); slices.Contains(got, true) {
				t.Errorf("%s: changed values have equal checksums: %v", c.mysql, got)
			}
			if o.Target = same; t.Failed() {
				t.Logf("%s: equal values have equal checksums: %v", c.mysql, eachRow(t, o))
			}
		}
	})
}

func TestValuesCannotMoveWithinARowOrARange(t *testing.T) {
	databases := usualDatabases(t)
	for _, d := range databases {
		d.Exec("CREATE TABLE t (id int PRIMARY KEY, a text, b text, m int, n int)", "CREATE TABLE moved (id int PRIMARY KEY, a text, b text, m int, n int)",
			"INSERT INTO t VALUES (1, 'a,', 'b', 0, 0), (2, 'a', '1:b', 0, 0), (3, NULL, '', 0, 0), (4, 'a', 'b', 0, 0), (5, '', '', 1, 11), (6, '', '', 1, NULL), "+
				"(7, 'x', '', 0, 0), (8, 'y', '', 0, 0)",
			"INSERT INTO moved VALUES (1, 'a', ',b', 0, 0), (2, 'a,1:', 'b', 0, 0), (3, '', NULL, 0, 0), (4, 'b', 'a', 0, 0), (5, '', '', 11, 1), (6, '', '', NULL, 1), "+
				"(7, 'y', '', 0, 0), (8, 'x', '', 0, 0)")
	}
	eachPair(t, databases, func(t *testing.T, from, to *dbrig.Database) {
		o := allColumns(newReader(t, from, "t", nil), newReader(t, to, "moved", nil), 1)
		if got := eachRow(t, o); len(got) != 8 || slices.Contains(got, true) {
			t.Errorf("the checksums are equal: %v", got)
		}
		c := dbrig.Must(sqlsum.Open(t.Context(), o))(t)
		if step := dbrig.Must(c.Next(t.Context(), []string{"6"}, 10))(t); step.IsEqual || step.Rows != 2 || step.Last != nil {
			t.Errorf("two rows have swapped their values: %+v", step)
		}
	})
}

func TestZeroDatesCountAsTheReaderDeliversThem(t *testing.T) { checkZeroDates(t, dbrig.NewMariaDB(t)) }

func checkZeroDates(t *testing.T, d *dbrig.Database) {
	dbrig.Must(d.Connections().Exec("SET sql_mode = 'ALLOW_INVALID_DATES'; CREATE TABLE t (id int PRIMARY KEY, d datetime); CREATE TABLE nulls LIKE t; " +
		"INSERT INTO t VALUES (1, '0000-00-00'), (2, '2024-00-10'), (3, '2023-02-30'); INSERT INTO nulls VALUES (1, NULL), (2, NULL), (3, NULL)"))(t)
	for _, c := range []struct{ policy, target, want string }{
		{"", "nulls", "[true false false]"},
		{"null", "nulls", "[true true false]"},
		{"null", "t", "[true true false]"},
		{"error", "nulls", "[false false false]"},
		{"error", "t", "[false false false]"},
		{"keep", "nulls", "[false false false]"},
		{"keep", "t", "[true true true]"},
	} {
		settings := dbrig.Settings{"zeroDate": c.policy}
		if got := fmt.Sprint(eachRow(t, allColumns(newReader(t, d, "t", settings), newReader(t, d, c.target, settings), 1))); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestValuesOnlyOfPostgres(t *testing.T) {
	d := dbrig.NewPostgres(t).Exec("CREATE TYPE two AS (a int, b int)",
		"CREATE TABLE t (id int PRIMARY KEY, d timestamptz, n numeric, f float8, c char(3), l int[], r two)", "CREATE TABLE moved (LIKE t INCLUDING ALL)",
		"ALTER TABLE moved ALTER c TYPE varchar(3)",
		"INSERT INTO t (id, d) VALUES (1, 'infinity'), (2, '0044-03-15 BC')", "INSERT INTO moved (id, d) VALUES (1, NULL), (2, '0044-03-15')",
		"INSERT INTO t (id, n) VALUES (3, 'NaN'), (4, 1.0)", "INSERT INTO moved (id, n) VALUES (3, NULL), (4, 1.00)",
		"INSERT INTO t (id, f) VALUES (5, 'NaN'), (6, '-0')", "INSERT INTO moved (id, f) VALUES (5, 'Infinity'), (6, 0)",
		"INSERT INTO t (id, c) VALUES (7, 'a')", "INSERT INTO moved (id, c) VALUES (7, 'a')", // a sync writes the padding
		"INSERT INTO t (id, l) VALUES (8, '{NULL}')", "INSERT INTO moved (id, l) VALUES (8, '{}')",
		"INSERT INTO t (id, r) VALUES (9, '(,)')", "INSERT INTO moved (id, r) VALUES (9, NULL)")
	for _, c := range []struct{ policy, target, want string }{
		{"error", "t", "[false true false true true true true true true]"},
		{"error", "moved", "[false false false false false false false false false]"},
		{"null", "moved", "[true false true false false false false false false]"},
	} {
		settings := dbrig.Settings{"specialValue": c.policy}
		if got := fmt.Sprint(eachRow(t, allColumns(newReader(t, d, "t", settings), newReader(t, d, c.target, settings), 1))); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestRowBeyondThePacketLimitIsUnequal(t *testing.T) { checkLargeRow(t, dbrig.NewMariaDB(t)) }

func checkLargeRow(t *testing.T, d *dbrig.Database) {
	const large = "REPEAT('a', @@max_allowed_packet DIV 2 + 1)"
	d.Exec("CREATE TABLE t (id int PRIMARY KEY, a longtext, b longtext)", "INSERT INTO t VALUES (1, "+large+", "+large+")")
	if got := eachRow(t, allColumns(newReader(t, d, "t", nil), newReader(t, d, "t", nil), 1)); got[0] {
		t.Error("two missing hashes are equal")
	}
}

func TestUnsafeTablesAreRead(t *testing.T) {
	d := dbrig.NewPostgres(t)
	const plain = "id int PRIMARY KEY, v int"
	for n, c := range []struct {
		source, target string
		settings       dbrig.Settings
		want           string
	}{
		{plain, plain, dbrig.Settings{"serverChecksums": "never"}, "is never"},
		{plain, plain, dbrig.Settings{"serverChecksums": "auto"}, "is small"},
		{plain, plain, dbrig.Settings{"session": []string{"SET DateStyle = 'SQL, DMY'"}}, "DateStyle"},
		{plain, plain, dbrig.Settings{"column": []any{"id", dbrig.Settings{"name": "v", "value": "1", "type": "int"}}}, "no column of the table"},
		{plain, "id int UNIQUE, v int", nil, "may be NULL"},
		{plain, "id int NOT NULL, v int", nil, "no index"},
		{plain, "id int PRIMARY KEY, v text", nil, "no safe text"},
		{"id int PRIMARY KEY, v real", "id int PRIMARY KEY, v float8", nil, "no safe text"},
		{"id int PRIMARY KEY, v money", "id int PRIMARY KEY, v money", nil, "no safe text"},
		{"id int PRIMARY KEY, v timestamp", "id int PRIMARY KEY, v timestamptz", nil, "no safe text"},
	} {
		source, target := fmt.Sprint("s", n), fmt.Sprint("t", n)
		d.Exec("CREATE TABLE "+source+" ("+c.source+")", "CREATE TABLE "+target+" ("+c.target+")")
		o := allColumns(newReader(t, d, source, c.settings), newReader(t, d, target, nil), 1)
		o.Source.Setup.Zone = time.FixedZone("east", 3600)
		if _, err := sqlsum.Open(t.Context(), o); !errors.Is(err, sqlsum.ErrReadRows) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}

	owned := *d
	owned.AsOwner().Exec("GRANT SELECT ON s0 TO "+owned.User, "REVOKE EXECUTE ON FUNCTION sha256 FROM PUBLIC")
	reader := newReader(t, &owned, "s0", nil)
	if _, err := sqlsum.Open(t.Context(), allColumns(reader, newReader(t, d, "t0", nil), 1)); !errors.Is(err, sqlsum.ErrReadRows) {
		t.Errorf("a forbidden function gives %v", err)
	}
	dbrig.Must(reader.Describe(t.Context()))(t)
}
