package expr

import (
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// table holds the columns of a batch.
type table struct {
	columns []plugins.Column
	vectors []plugins.Vector
}

// add adds a column from its definition, such as "n decimal(5,2)", and the texts of its values.
func (tb *table) add(t testing.TB, definition string, values ...string) *table {
	t.Helper()
	name, typ, _ := strings.Cut(definition, " ")
	column, err := plugins.ParseType(typ)
	if err != nil {
		t.Fatal(err)
	}
	column.Name = name
	var v plugins.Vector
	v.Reset(column.Kind)
	for _, value := range values {
		if value == "NULL" {
			column.Nullable = true
			v.AppendNull()
		} else if err := plugins.ParseText(&v, []byte(value)); err != nil {
			t.Fatal(err)
		}
	}
	tb.columns, tb.vectors = append(tb.columns, column), append(tb.vectors, v)
	return tb
}

func (tb *table) rows() []int32 {
	rows := make([]int32, tb.vectors[0].Len())
	for i := range rows {
		rows[i] = int32(i)
	}
	return rows
}

func testEnv() *Env {
	return &Env{
		Now: time.Date(2026, 3, 1, 23, 4, 5, 678_900_000, time.UTC), Table: "orders", File: "/in/a.csv",
		Keys: map[string]plugins.Secret{"k": plugins.NewSecret("Jefe")}, MaxRowBytes: 1 << 20,
	}
}

func (tb *table) compile(text string, env *Env) (*Program, error) {
	e, err := Parse(text)
	if err != nil {
		return nil, err
	}
	return e.Compile(tb.columns, env)
}

// eval returns the texts of the results. A dirty row gives "!" and its code.
func (tb *table) eval(t testing.TB, text string, env *Env, rows []int32) []string {
	t.Helper()
	p, err := tb.compile(text, env)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return tb.run(t, text, p, rows)
}

// run also checks that every value fits the declared type.
func (tb *table) run(t testing.TB, text string, p *Program, rows []int32) []string {
	t.Helper()
	var out plugins.Vector
	var refused plugins.Refusals
	refused.Reset(tb.vectors[0].Len())
	if err := p.Eval(tb.vectors, rows, &out, "x", &refused); err != nil || out.Len() != len(rows) {
		t.Fatalf("%s: %d values for %d rows: %v", text, out.Len(), len(rows), err)
	}
	codes := map[int32]string{}
	for _, r := range refused.Rows() {
		codes[int32(r.Index)] = "!" + string(r.Code)
	}
	results := make([]string, len(rows))
	for k, i := range rows {
		code, dirty := codes[i]
		delete(codes, i)
		switch {
		case dirty && out.IsNull(k):
			results[k] = code
			continue
		case dirty:
			t.Fatalf("%s: the dirty row %d has a value", text, i)
		case out.IsNull(k):
			results[k] = "NULL"
		default:
			results[k] = string(plugins.AppendText(nil, &out, k, plugins.AnyScale))
		}
		if !fitsType(p.Result(), &out, k) {
			t.Fatalf("%s: %q of row %d does not fit %+v", text, results[k], i, p.Result())
		}
	}
	if len(codes) > 0 {
		t.Fatalf("%s: rows outside the selection were refused: %v", text, codes)
	}
	return results
}

func fitsType(typ plugins.Column, v *plugins.Vector, i int) bool {
	switch {
	case v.IsNull(i):
		return typ.Nullable
	case typ.Kind == plugins.KindString:
		return utf8.Valid(v.Bytes(i)) && (typ.Length == 0 || utf8.RuneCount(v.Bytes(i)) <= typ.Length)
	case typ.Kind == plugins.KindBytes:
		return typ.Length == 0 || len(v.Bytes(i)) <= typ.Length
	case typ.Kind == plugins.KindDecimal && typ.Precision > 0:
		whole, fraction, _ := strings.Cut(string(v.Bytes(i)), ".")
		return len(fraction) == typ.Scale && len(strings.TrimLeft(whole, "-0")) <= typ.Precision-typ.Scale
	case typ.Kind == plugins.KindInt64:
		return v.Ints[i]>>(8*width(typ)-1) == v.Ints[i]>>63
	case typ.Kind == plugins.KindBool:
		return v.Ints[i]&^1 == 0
	case hasFraction(typ.Kind) && typ.Scale >= 0:
		return v.Ints[i]%powers[6-typ.Scale] == 0
	}
	return true
}

// sample has three rows: usual values, edge values, and NULL.
func sample(t testing.TB) *table {
	return new(table).
		add(t, "id int", "7", "0", "-3").
		add(t, "big bigint", "10", "9223372036854775807", "NULL").
		add(t, "u uint64", "5", "18446744073709551615", "NULL").
		add(t, "net decimal(10,2)", "19.99", "-0.05", "NULL").
		add(t, "wide decimal(38,10)", "1.5000000000", "9999999999999999999999999999.9999999999", "NULL").
		add(t, "free decimal", "1.50", "123456789012345678901234567890.123", "NULL").
		add(t, "f float", "0.1", "NaN", "NULL").
		add(t, "d double", "2.5", "1e308", "NULL").
		add(t, "ok bool", "true", "false", "NULL").
		add(t, "s varchar(20)", "12", "张三 Li-9", "NULL").
		add(t, "b bytes", "YWI=", "/w==", "NULL").
		add(t, "day date", "2024-01-31", "9999-12-31", "NULL").
		add(t, "at datetime(6)", "2024-03-31 02:30:00", "1969-12-31 23:59:59.999999", "NULL").
		add(t, "ts timestamp(3)", "2024-03-30 23:30:00.250", "1970-01-01 00:00:00", "NULL").
		add(t, "tm time", "12:34:56", "-100:00:01", "NULL").
		add(t, "j json", `{"a": {"名": [1.10, "x"]}}`, `[]`, "NULL")
}

func describe(typ plugins.Column) string {
	name := typeName(typ)
	if storageOf(typ.Kind) == inData && typ.Length > 0 {
		name += fmt.Sprintf("(%d)", typ.Length)
	}
	if !typ.Nullable {
		name += " not null"
	}
	return name
}

// These are the rules that neither PostgreSQL nor Hive can judge.
func TestResultsAndTypes(t *testing.T) {
	tb, env := sample(t), testEnv()
	var err error
	if env.Zone, err = time.LoadLocation("Europe/Berlin"); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][3]string{
		{"ID", "int not null", "7|0|-3"},
		{"NULL", "string", "NULL|NULL|NULL"},
		{"-9223372036854775808", "bigint not null", "-9223372036854775808|-9223372036854775808|-9223372036854775808"},
		{"big + 1", "bigint", "11|!overflow|NULL"},
		{"u + 1", "decimal(21,0)", "6|18446744073709551616|NULL"},
		{"u > big", "bool", "false|true|NULL"},
		{"cast(u as bigint)", "bigint", "5|!overflow|NULL"},
		{"cast(u + 0 as bigint unsigned)", "bigint unsigned", "5|18446744073709551615|NULL"},
		{"cast(id * 37 as tinyint unsigned)", "tinyint unsigned not null", "!overflow|0|!overflow"},
		{"round(net * 1.19, 2)", "decimal(12,2)", "23.79|-0.06|NULL"},
		{"id / 3", "decimal(16,6) not null", "2.333333|0.000000|-1.000000"},
		{"net / id", "decimal(21,13)", "2.8557142857143|!overflow|NULL"},
		{"wide + wide", "decimal(38,10)", "3.0000000000|!overflow|NULL"},
		{"free * 2", "decimal", "3.00|246913578024691357802469135780.246|NULL"},
		{"free / 4", "decimal", "0.375000000000000000|30864197253086419725308641972.530750000000000000|NULL"},
		{"d * 10", "double", "25|!overflow|NULL"},
		{"f = 0.1 and f = '0.1'", "bool", "true|false|NULL"},
		{"f > 1e300", "bool", "false|true|NULL"},
		{"cast(f as decimal(5,3))", "decimal(5,3)", "0.100|!conversion|NULL"},
		{"cast(d as int)", "int", "2|!overflow|NULL"},
		{"ok = 1", "bool", "true|false|NULL"},
		{"id = '7'", "bool not null", "true|false|false"},
		{"cast(s as int)", "int", "12|!conversion|NULL"},
		{"try_cast(s as int)", "int", "12|NULL|NULL"},
		{"try_cast(1 div id as tinyint)", "tinyint", "0|!overflow|0"},
		{"try_cast('x' as date)", "date", "NULL|NULL|NULL"},
		{"coalesce(cast(s as int), 0)", "int not null", "12|!conversion|0"},
		{"if(id = 0, 0, 14 div id)", "bigint not null", "2|0|-4"},
		{"id <> 0 and 14 div id > 0", "bool not null", "true|false|false"},
		{"id = 0 or 14 div id > 0", "bool not null", "true|true|false"},
		{"coalesce(id, 1 div 0)", "bigint not null", "7|0|-3"},
		{"case when id > 0 then 1 div 0 end", "bigint", "!overflow|NULL|NULL"},
		{"s || '-' || id", "string(32)", "12-7|张三 Li-9-0|NULL"},
		{"cast(s as varchar(1))", "string(1)", "1|张|NULL"},
		{"cast(b as string)", "string", "ab|!encoding|NULL"},
		{"upper('straße')", "string(6) not null", "STRAßE|STRAßE|STRAßE"},
		{"ascii(s)", "int", "49|24352|NULL"},
		{"unhex(s)", "bytes(20)", "Eg==|!conversion|NULL"},
		{"mask(s)", "string(20)", "nn|xx Xx-n|NULL"},
		{"mask('あ한ก𠮷\uE000Ⓐ〇٣é\u0301，')", "string(11) not null", "xxxxxxnnxx，|xxxxxxnnxx，|xxxxxxnnxx，"},
		{"mask(s, '*', -1)", "string(20)", "nn|** *i-n|NULL"},
		{"mask_show_first_n(s, 1)", "string(20)", "1n|张x Xx-n|NULL"},
		{"length(sha256(id))", "int not null", "64|64|64"},
		// RFC 2202 and RFC 4231, second case
		{"if(id = 7, hmac('what do ya want for nothing?', 'k'), NULL)", "string(64)", "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843|NULL|NULL"},
		{"if(id = 7, hmac('what do ya want for nothing?', 'k', 'MD5'), NULL)", "string(32)", "750c783e6ab0b503eaa86e310a5db738|NULL|NULL"},
		{"get_json_object(j, '$.a[''名''][0]')", "string", "1.10|NULL|NULL"},
		{"date_add(day, 1)", "date", "2024-02-01|!overflow|NULL"},
		{"day + interval 1 month", "date", "2024-02-29|!overflow|NULL"},
		{"day < '2024-01-31 12:00:00'", "bool", "true|false|NULL"},
		{"to_date(ts)", "date", "2024-03-31|1970-01-01|NULL"},
		{"to_date(s || '.03.2024', 'dd.MM.yyyy')", "date", "2024-03-12|!conversion|NULL"},
		{"hour(to_timestamp(s || '.03.2024 0930', 'dd.MM.yyyy HHmm'))", "int", "9|!conversion|NULL"},
		{"year(s)", "int", "!conversion|!conversion|NULL"},
		{"cast(ts + interval 1 day as string)", "string", "2024-04-01 00:30:00.250|1970-01-02 01:00:00.000|NULL"},
		{"cast(ts + interval '24' hours as string)", "string", "2024-04-01 01:30:00.250|1970-01-02 01:00:00.000|NULL"},
		{"unix_timestamp(at)", "bigint", "!conversion|-3601|NULL"},
		{"at > ts", "bool", "true|false|NULL"},
		{"cast(at as datetime(3))", "datetime", "2024-03-31 02:30:00|1969-12-31 23:59:59.999|NULL"},
		{"cast(at as time(0))", "time", "02:30:00|23:59:59|NULL"},
		{"hour(tm)", "int", "12|-100|NULL"},
		{"now()", "timestamp not null", "2026-03-01 23:04:05.678|2026-03-01 23:04:05.678|2026-03-01 23:04:05.678"},
		{"current_date", "date not null", "2026-03-02|2026-03-02|2026-03-02"},
		{"source_table() || source_file()", "string not null", "orders/in/a.csv|orders/in/a.csv|orders/in/a.csv"},
		{"length(repeat(s, big))", "int", "20|!too_large|NULL"},
		{"length(lpad(s, big, 'ab'))", "int", "10|!too_large|NULL"},
		{"length(replace(space(id * 1000), ' ', space(1000)))", "int not null", "!too_large|0|0"},
		{"length(regexp_replace(space(id * 1000), ' ', space(1000)))", "int not null", "!too_large|0|0"},
	} {
		p, err := tb.compile(c[0], env)
		if err != nil {
			t.Errorf("%s: %v", c[0], err)
			continue
		}
		if typ, got := describe(p.Result()), strings.Join(tb.run(t, c[0], p, tb.rows()), "|"); typ != c[1] || got != c[2] {
			t.Errorf("%s\n got %s: %s\nwant %s: %s", c[0], typ, got, c[1], c[2])
		}
	}
}
