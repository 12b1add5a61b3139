// Package sqlwritetest has the values with which the writers of SQL databases are
// tested: every type of MySQL and PostgreSQL at its limits, as their readers deliver
// it.
package sqlwritetest

import (
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Source is a type of a column with some of its values.
type Source struct {
	// Type is the name of the system, followed by the declared type.
	Type string
	// Column is what the reader delivers it as, without a name.
	Column plugins.Column
	// Printed: the reader delivers the text that the server prints.
	Printed bool
	// Values are the texts that plugins.ParseText reads; bytes are in base64.
	Values []string
}

func source(typ string, c plugins.Column, values ...string) Source {
	c.SourceType, c.Nullable = typ[strings.IndexByte(typ, ' ')+1:], true
	return Source{Type: typ, Column: c, Values: values, Printed: strings.HasPrefix(typ, "postgresql") && c.Kind == plugins.KindString && c.Length+c.Bits == 0}
}

// awkward lists texts that a transport may misinterpret.
var awkward = []string{"", " ", "a  ", "a\tb\nc\\d\re\x1af'g\"h", `\N`, `\.`, "NULL", "null", "0", "1", "-1.50", " 7", "0x1F", "{}", "{a,b}", "ÄÖ€", "😀", "a\x00b",
	"2024-02-29", "2024-03-31 02:30:00", "0000-00-00", "12:30:00", "b", "a,b", "true", "1e3", "00000101", "10.0.0.1", "1 day", "[1, 2.50]", "1.005"}

// Sources returns one source for each type.
func Sources() []Source {
	integer := func(bytes int) plugins.Column { return plugins.Column{Kind: plugins.KindInt64, Length: bytes} }
	decimal := func(precision, scale int) plugins.Column {
		return plugins.Column{Kind: plugins.KindDecimal, Precision: precision, Scale: scale}
	}
	kind := func(k plugins.Kind, scale int) plugins.Column { return plugins.Column{Kind: k, Scale: scale} }
	text := func(length int) plugins.Column { return plugins.Column{Kind: plugins.KindString, Length: length} }
	printed := text(0)
	return []Source{
		source("mysql tinyint", integer(1), "-128", "0", "1", "127"),
		source("mysql bigint", integer(8), "-9223372036854775808", "5", "101", "2024", "32768", "20240229", "2147483648", "9223372036854775807"),
		source("mysql bigint unsigned", plugins.Column{Kind: plugins.KindUint64, Length: 8}, "0", "1", "18446744073709551615"),
		source("mysql year", integer(2), "0", "1901", "2155"),
		source("mysql bit(8)", plugins.Column{Kind: plugins.KindInt64, Bits: 8}, "0", "1", "5", "10", "255"),
		source("mysql bit(64)", plugins.Column{Kind: plugins.KindUint64, Bits: 64}, "5", "18446744073709551615"),
		source("mysql decimal(10,3)", decimal(10, 3), "0.000", "1.000", "1.005", "-1234567.891", "9999999.999"),
		source("mysql decimal(65,30)", decimal(65, 30), "0.000000000000000000000000000001", "99999999999999999999999999999999999.999999999999999999999999999999"),
		source("mysql float", kind(plugins.KindFloat32, 0), "0", "-0", "0.1", "1", "1.5", "16777216", "1e-45", "1.1754944e-38", "3.4028235e+38", "-3.4028235e+38"),
		source("mysql double", kind(plugins.KindFloat64, 0), "0", "-0", "0.1", "1", "2.5", "123456789.12345679", "1e+22", "5e-324", "1.7976931348623157e+308"),
		source("mysql date", kind(plugins.KindDate, 0), "0000-01-01", "0001-01-01", "1000-01-01", "1970-01-01", "2024-02-29", "9999-12-31"),
		source("mysql time(6)", kind(plugins.KindTime, 6), "00:00:00.000000", "00:00:00.000001", "23:59:59.999999", "12:30:00.500000", "24:00:00", "838:59:59.000000", "-838:59:59.000000", "-00:00:01.600000"),
		source("mysql datetime(6)", kind(plugins.KindDatetime, 6), "0001-01-01 00:00:00", "1000-01-01 00:00:00", "1970-01-01 00:00:00", "2024-03-31 02:30:00", "2024-01-01 12:00:00.6", "9999-12-31 23:59:59.999999"),
		source("mysql timestamp(6)", kind(plugins.KindTimestamp, 6), "1970-01-01 00:00:01", "2024-03-31 01:30:00", "2024-03-31 02:30:00", "2024-10-27 01:30:00", "2038-01-19 03:14:07.999999"),
		source("mysql varchar(64)", text(64), awkward...),
		source("mysql json", kind(plugins.KindJSON, 0), "null", "0", `""`, `"a\tb\n\\ \u0001 \" ' é 😀"`, `{"a": 1.50, "b": [true, null], "ä": "1e400"}`, "1.7976931348623157e308", "18446744073709551615", "[]"),
		source("mysql varbinary(64)", plugins.Column{Kind: plugins.KindBytes, Length: 64}, "", "AA==", "YWJj", "AAkKDVwnIhr/4oKs", "ICA=", "XHgwMA=="),
		source("mysql point", kind(plugins.KindBytes, 0), "AAAAAAEBAAAAAAAAAAAA8D8AAAAAAAAAQA=="),

		source("postgresql boolean", kind(plugins.KindBool, 0), "true", "false"),
		source("postgresql numeric", decimal(0, 0), "0", "1.0", "1.005", "1234.56", "1e-20", strings.Repeat("9", 70)+"."+strings.Repeat("9", 40)),
		source("postgresql money", decimal(0, 0), "1234.56", "-92233720368547758.08", "92233720368547758.07"),
		source("postgresql double precision", kind(plugins.KindFloat64, 0), "NaN", "Infinity", "-Infinity"),
		source("postgresql real", kind(plugins.KindFloat32, 0), "NaN", "Infinity", "0.3"),
		source("postgresql date", kind(plugins.KindDate, 0), "-4713-11-24", "-0043-03-15", "+5874897-12-31"),
		source("postgresql time", kind(plugins.KindTime, 6), "00:00:00", "12:00:00.6", "24:00:00"),
		source("postgresql timestamp", kind(plugins.KindDatetime, 6), "-4713-11-24 00:00:00", "-0043-03-15 00:00:00", "+12024-03-31 02:30:00.123456", "+294246-12-31 23:59:59.999999"),
		source("postgresql timestamptz", kind(plugins.KindTimestamp, 6), "-4713-11-24 00:00:00", "-0043-03-15 00:00:00", "2024-03-31 01:00:00", "+12024-03-31 02:30:00.123456"),
		source("postgresql char(5)", text(5), "ab   ", "     ", "1    "),
		source("postgresql uuid", text(36), "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"),
		source("postgresql bit(8)", plugins.Column{Kind: plugins.KindString, Length: 8, Bits: 8}, "00000101", "11111111"),
		source("postgresql bit varying", plugins.Column{Kind: plugins.KindString, Bits: -1}, "", "101", "0000000101"),
		source("postgresql interval", printed, "00:00:00", "00:00:01.6", "-00:00:01.6", "1 year 2 mons 3 days 04:05:06.789012", "1 day 02:00:00", "-178000000 years", "5 days", "1 mon"),
		source("postgresql timetz", printed, "12:00:00.6+00", "12:00:00+05:30", "24:00:00-15:59:59", "00:00:00+00"),
		source("postgresql numeric[]", printed, "{}", "{1.25}", "{1.20,NULL}", "{{1},{2.5}}", "{NaN}", "{12345678}"),
		source("postgresql text[]", printed, "{}", `{"",NULL,"NULL"}`, `{"a,b","c\\d","e\"f"}`, "{abc}", `{"a  "}`, `{"abcdef  "}`, "{abcdef}"),
		source("postgresql timestamp[]", printed, `{"2024-01-01 12:00:00.6"}`, `{infinity}`),
		source("postgresql inet", printed, "10.0.0.1", "::1", "10.0.0.0/8"),
		source("postgresql int4range", printed, "[1,5)", "empty", "(,)"),
		source("postgresql point", printed, "(1.5,-2)", "(0.1,1e+300)"),
		source("postgresql macaddr", printed, "08:00:2b:01:02:03"),
		source("postgresql tsvector", printed, `'a':1A 'b c':2`),
		source("postgresql mood", printed, "sad", "ok"),
	}
}
