//go:build long

package clickhouse_test

import (
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// typeCase has two values of a type, and texts that do not fit it. stored has the values in SQL, if a CAST cannot read the texts.
type typeCase struct {
	name, values, misfits, stored string
}

func typeCases() []typeCase {
	cases := []typeCase{
		{"Bool", "false|true", "2", ""},
		{"Float32", "-3.4028235e38|0.5", "1e39", "-3.4028234663852886e38|0.5"},
		{"Float64", "-1.7976931348623157e308|5e-324", "1e309", "-1.7976931348623157e308|reinterpretAsFloat64(toUInt64(1))"},
		{"Date", "1970-01-01|2149-06-06", "1969-12-31|2149-06-07", ""},
		{"Date32", "0001-01-01|9999-12-31", "0000-12-31|+10000-01-01", ""},
		{"DateTime('UTC')", "1970-01-01 00:00:00|2106-02-07 06:28:15", "1969-12-31 23:59:59|2106-02-07 06:28:16|2020-01-01 00:00:00.5", ""},
		{"DateTime('Europe/Berlin')", "2020-01-01 00:00:00|2020-07-01 00:00:00", "2020-03-29 02:30:00", ""},
		{"DateTime64(3, 'UTC')", "0001-01-01 00:00:00.001|9999-12-31 23:59:59.999", "0000-12-31 23:59:59.999|+10000-01-01 00:00:00|2020-01-01 00:00:00.0001", ""},
		{"DateTime64(9, 'UTC')", "1678-01-01 00:00:00|2262-04-11 23:47:16.854775", "2262-04-11 23:47:16.854776", ""},
		{"String", "a\tb\n|中文😀", "", ""},
		{"LowCardinality(Nullable(String))", "a|b", "", ""},
		{"FixedString(3)", "a|中", "abcd", ""},
		{"Enum8('a, (' = -128, 'b = 1' = 127)", "a, (|b = 1", "c|127", ""},
		{"Enum16('a' = -32768, 'b' = 32767)", "a|b", "A", ""},
		{"UUID", "01234567-89ab-cdef-0011-223344556677|FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF", "0123|x01234567-89ab-cdef-0011-223344556677y", ""},
		{"IPv4", "1.2.3.4|255.255.255.255", "1.2.3.256|::1", ""},
		{"IPv6", "2001:DB8::1|::ffff:1.2.3.4", "fe80::1%eth0", ""},
		{"Array(Nullable(UInt8))", "[]|[0, null, 255]", "[256]|[-1]|[1.5]|{}|[1", "[]|[0, NULL, 255]"},
		{"Array(Array(Int64))", "[[]]|[[9223372036854775807],[]]", "[[null]]|[1]", ""},
		{"Array(Float32)", `[0.5]|["NaN","-Infinity"]`, "[1e39]", "[0.5]|[nan, -inf]"},
		{"Array(Decimal(5, 2))", "[0]|[-999.99,0.01]", "[1000]|[0.001]", ""},
		{"Array(DateTime)", `[]|["2020-01-01T01:00:00+01:00"]`, `["1950-01-01 00:00:00"]`, "[]|[1577836800]"},
		{"Map(UInt8, Array(String))", `{}|{"1":["\"é"],"2":[]}`, `{"x":[]}|[]`, `map()|map(1, ['"é'], 2, [])`},
		{"Tuple(Bool, Date)", `[true,"2020-01-01"]|[false,"1970-01-01"]`, "[true]", "(true, '2020-01-01')|(false, '1970-01-01')"},
		{"Tuple(a Int8, `b c` Nullable(String))", `{"b c":"x","a":1}|{"a":2}`, `{"a":1,"z":1}|{}|{"a":1,"a":2}`, "(1, 'x')|(2, NULL)"},
	}
	for _, digits := range []int{5, 9, 18, 38, 76} {
		nines := strings.Repeat("9", digits-2)
		cases = append(cases, typeCase{name: fmt.Sprintf("Decimal(%d, 2)", digits), values: "-" + nines + ".99|" + nines + ".99",
			misfits: "0.001|1" + strings.Repeat("0", digits-2)})
	}
	cases = append(cases, typeCase{name: "Decimal(30, 2)", values: "-0.01|12.50"}, typeCase{name: "Decimal(2, 2)", values: "-0.99|0", misfits: "1"})
	one := big.NewInt(1)
	for bits := uint(8); bits <= 256; bits *= 2 {
		half, full := new(big.Int).Lsh(one, bits-1), new(big.Int).Lsh(one, bits)
		cases = append(cases,
			typeCase{name: fmt.Sprint("UInt", bits), values: fmt.Sprintf("0|%d", new(big.Int).Sub(full, one)), misfits: fmt.Sprintf("-1|%d", full)},
			typeCase{name: fmt.Sprint("Int", bits), values: fmt.Sprintf("-%d|%d", half, new(big.Int).Sub(half, one)),
				misfits: fmt.Sprintf("-%d|%d", new(big.Int).Add(half, one), half)})
	}
	return cases
}

const tolerant = "--setting=errorLimit.record=1000"

func wantRows(t *testing.T, ran rig.Ran, written, dirty int) {
	t.Helper()
	ran.Want(t, 0)
	if result := ran.Result(t); result.RowsWritten != int64(written) || result.RowsDirty != int64(dirty) {
		t.Errorf("want %d written and %d dirty rows: %+v\n%s", written, dirty, result, ran.Stderr)
	}
}

// extreme returns the first or the second value of the case as an expression of its type.
func (c typeCase) extreme(i int) string {
	value := "'" + strings.Split(c.values, "|")[i] + "'"
	if c.stored != "" {
		value = strings.Split(c.stored, "|")[i]
	}
	return fmt.Sprintf("CAST(%s AS %s)", value, c.name)
}

func TestTypesKeepTheirExtremesAndRefuseMore(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current)
	columns, extremes := "id Int64", []string{"SELECT 0", "SELECT 1"}
	for k, c := range typeCases() {
		columns += fmt.Sprintf(", v%d %s", k, c.name)
		for i := range extremes {
			extremes[i] += ", " + c.extreme(i)
		}
	}
	d.run("CREATE TABLE want ("+columns+") ENGINE = Memory", "INSERT INTO want "+extremes[0], "INSERT INTO want "+extremes[1])
	d.copy("want", "created", verified).Want(t, 0)
	d.wantSame("want", "created")
	d.want("DESCRIBE created", d.run("DESCRIBE want"))

	for k, c := range typeCases() {
		t.Run(c.name, func(t *testing.T) {
			own := newDatabase(t, current, "CREATE TABLE written (id Int64, v "+c.name+") ENGINE = MergeTree ORDER BY id")
			texts := strings.Split(strings.TrimSuffix(c.values+"|"+c.misfits, "|"), "|")
			var rows []string
			for i, text := range texts {
				rows = append(rows, fmt.Sprintf("(%d, '%s')", i, strings.ReplaceAll(text, `\`, `\\`)))
			}
			own.run("CREATE TABLE texts ENGINE = Memory AS SELECT * FROM values('id Int64, v String', " + strings.Join(rows, ", ") + ")")
			wantRows(t, own.copy("texts", "written", verified, tolerant, "-ojson"), 2, len(texts)-2)
			own.wantSame(fmt.Sprintf("(SELECT id, v%d FROM %s.want)", k, d.name), "written")
		})
	}
}

func TestNullBecomesOnlyADeclaredDefault(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE VIEW a AS SELECT number AS id, nullIf(number, 1) AS n, nullIf(number, 2) AS plain FROM numbers(3)",
		"CREATE TABLE b (id Int64, n Int8 DEFAULT id + 6, plain Int8) ENGINE = MergeTree ORDER BY id",
		"CREATE TABLE merging AS b ENGINE = ReplacingMergeTree ORDER BY n")
	wantRows(t, d.copy("a", "b", verified, tolerant, "-ojson"), 2, 1)
	d.want("SELECT n FROM b ORDER BY id", "0\n7")
	d.copy("a", "b", "--replace", "--drop=plain").Want(t, 0, "n got its DEFAULT in place of NULL")
	wantRows(t, d.copy("a", "merging", tolerant, "-ojson"), 1, 2)
}

func TestJSONColumns(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE TABLE b (id Int64, j JSON, typed Nullable(JSON(a.b UInt32)), list Array(JSON)) ENGINE = MergeTree ORDER BY id")
	const object = `{"at":"2020-01-01T10:00:00+02:00","n":{"big":9007199254740993},"zip":"007"}`
	d.run(`CREATE VIEW a AS SELECT * FROM values('id Int64, j String, typed Nullable(String), list String', (1, '` + object + `', '{"a":{"b":1}}', '[{"x":1},{}]'),
		(2, '{}', NULL, '[]'), (3, '[1]', NULL, '[]'))`)
	wantRows(t, d.copy("a", "b", verified, tolerant, "-ojson"), 2, 1)
	d.want("SELECT * FROM b ORDER BY id FORMAT JSONCompactEachRow", `[1, `+object+`, {"a":{"b":1}}, [{"x":1},{}]]`+"\n[2, {}, null, []]")
	d.copy("b", "c").Want(t, 0)
	d.wantSame("b", "c")
	d.want("DESCRIBE c", d.run("DESCRIBE b"))
	weft(t, "diff", d.url("b"), d.url("c"), "--key=id").Want(t, 0)
}

func TestAdvisedCastFitsTheTimes(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE VIEW a AS SELECT toDateTime64('2026-03-01 10:00:00.123456', 6, 'UTC') AS at",
		"CREATE TABLE b (at DateTime('UTC')) ENGINE = MergeTree ORDER BY at")
	const cast = "at=cast(`at` as timestamp(0))"
	d.copy("a", "b").Want(t, 3, cast)
	d.copy("a", "b", "--column", cast).Want(t, 0)
	d.want("SELECT * FROM b", "2026-03-01 10:00:00")
}

func TestReaderRefusesWhatItCannotKeep(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE VIEW a AS SELECT 1 AS id, unhex('FF00') AS s",
		"CREATE VIEW nanos AS SELECT fromUnixTimestamp64Nano(toInt64(number)) AS t FROM numbers(2)", "CREATE VIEW states AS SELECT 1 AS id, sumState(1) AS n")
	d.copy("a", "b", verified, `--reader=binaryColumns=["s"]`).Want(t, 0)
	d.copy("b", "c", verified).Want(t, 0)
	d.wantSame("a", "c")
	wantRows(t, d.copy("nanos", "micros", tolerant, "-ojson"), 1, 1)
	d.copy("a", "text").Want(t, 3, "binaryColumns")
	d.copy("states", "sums").Want(t, 2, "finalizeAggregation", "--drop n")
	d.copy("states", "sums", "--drop=n").Want(t, 0)
	d.want("SELECT * FROM sums", "1")
}

func TestTimeZones(t *testing.T) {
	t.Parallel()
	const clocks, instants = "04:00\t11:00\t12:00", "10:00\t10:00\t10:00"
	for _, c := range []struct{ name, value, kind, want string }{
		{"text", "'2020-01-01 12:00:00'", "", clocks},
		{"datetime", "'2020-01-01 12:00:00'", "datetime", clocks},
		{"text with an offset", "'2020-01-01T12:00:00+02:00'", "", instants},
		{"text in UTC", "'2020-01-01T10:00:00Z'", "", instants},
		{"instant", "toDateTime('2020-01-01 19:00:00', 'Asia/Tokyo')", "", instants},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDatabase(t, current, "CREATE VIEW a AS SELECT "+c.value+" AS x, x AS y, x AS z",
				"CREATE TABLE b (x DateTime, y DateTime64(3, 'Europe/Berlin'), z DateTime('UTC')) ENGINE = MergeTree ORDER BY x")
			flags := []string{verified}
			for _, name := range "xyz" {
				if c.kind != "" {
					flags = append(flags, fmt.Sprintf("--column=%c=cast(%[1]c as %s)", name, c.kind))
				}
			}
			d.copy("a", "b", flags...).Want(t, 0)
			d.want("SELECT * APPLY (t -> formatDateTime(t, '%R', 'UTC')) FROM b", c.want)
		})
	}
}

func TestDiffReadsTimesWithoutAZoneInThatOfTheColumn(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current, "CREATE TABLE b (id Int64, at DateTime) ENGINE = MergeTree ORDER BY id")
	file := rig.File(t, "a.csv", "id,at\n1,2020-01-02 03:04:05\n")
	weft(t, "copy", file, d.url("b")).Want(t, 0)
	weft(t, "diff", file, d.url("b"), "--key=id").Want(t, 0)
	weft(t, "diff", file, d.url("b"), "--key=id", "--setting=timezone=Europe/Berlin").Want(t, 0)
}

func TestFileBecomesATable(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, current)
	file := rig.File(t, "a.csv", "id,price,day,at,ok\n1,1.25,1950-01-02,2020-01-02 03:04:05,true\n2,,,,\n")
	weft(t, "copy", file, d.url("b"), "--key=id", verified, `--writer=partition=["toYear(day)"]`).Want(t, 0)
	d.want("SELECT * FROM b ORDER BY id", "1\t1.25\t1950-01-02\t2020-01-02 03:04:05.000000\ttrue\n2"+strings.Repeat("\t\\N", 4))
	weft(t, "diff", file, d.url("b"), "--key=id").Want(t, 0)
}
