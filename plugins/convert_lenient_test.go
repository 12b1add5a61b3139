package plugins

import (
	"fmt"
	"strings"
	"testing"
)

// What FlinkX and DataX, with their drivers and servers, make of values, worked out
// from their sources and, for what a server does, seen in MariaDB 10.11 and PostgreSQL 15
// with sql_mode STRICT_TRANS_TABLES, which Connector/J sets. "!" is a refused row. A
// result behind "=" is no change that is counted.
//
// Where a tool loses data, the want is weft's own rule, and says so.
var toolConversions = []struct {
	rules    string // dialects and systems
	from, to string
	values   string // value -> want, parted by " | "
}{
	// HdfsTextOutputFormat: DateUtil.columnToDate and dateToString; CommonRdbmsWriter:
	// setDate; both drop the time of day.
	{"* *", "datetime(6)", "date", "2024-01-02 03:04:05 -> 2024-01-02 | 1969-12-31 23:00:00 -> 1969-12-31 | 2024-01-02 00:00:00 -> =2024-01-02"},
	// DateUtil.stringToDate, StringCast.asDate with the extraFormats of core.json.
	{"* *", "string", "date", "2024-01-02 03:04:05 -> 2024-01-02 | 20240102 -> 2024-01-02 | 2024-1-2 -> 2024-01-02 | 2024-01-02 -> =2024-01-02 | none -> !"},
	// Both tools make wrong dates of these: they stay dirty.
	{"* *", "string", "date", "2020-13-45 -> ! | 12:30 -> ! | 2024/01/02 -> ! | 20241301 -> !"},
	{"* *", "string", "datetime", "20240102030405 -> 2024-01-02 03:04:05 | 2024-01-02 3:4:5 -> 2024-01-02 03:04:05 | 2024-01-02 -> =2024-01-02 00:00:00"},
	// MySQL rounds literals and texts to the places of a DECIMAL, half away from zero;
	// PostgreSQL's assignment does; Hive does when it reads the text.
	{"* *", "float64", "decimal(10,2)", "1.005 -> 1.01 | -1.005 -> -1.01 | 2.5 -> =2.50 | 99999999.995 -> ! | 123456789.5 -> ! | NaN -> !"},
	{"* *", "decimal(20,4)", "decimal(10,2)", "1.0050 -> 1.01 | 1.0049 -> 1.00 | -0.0049 -> 0.00 | 9.9950 -> 10.00 | 1.0100 -> =1.01"},
	{"* *", "string", "decimal(10,2)", "1.005 -> 1.01 |  7.5  -> 7.50 | x -> !"},
	{"* *", "float64", "float32", "3.141592653589793 -> 3.1415927 | 0.5 -> =0.5 | 1e+300 -> !"},
	{"* *", "decimal(20,10)", "float32", "0.1234567891 -> 0.12345679"},
	{"* *", "int64", "float64", "9007199254740993 -> 9007199254740992"},
	// A whole number in another form.
	{"* *", "string", "int64", "5.0 -> 5 |  7  -> 7 | 12 -> =12 | 1e2 -> 100 | abc -> ! | 5abc -> !"},
	{"* mysql,* mariadb", "string", "int64", "5.6 -> 6 | 2.5 -> 3 | -2.5 -> -3"},
	{"* mysql,* mariadb", "decimal(10,2)", "int32", "5.60 -> 6 | 2.50 -> 3 | -2.50 -> -3 | 5.00 -> =5 | 99999999.90 -> 100000000"},
	{"datax mysql,datax mariadb", "float64", "int64", "2.5 -> 3"},
	{"flinkx mysql,flinkx mariadb", "float64", "int64", "2.5 -> 2 | 3.5 -> 4 | -0.5 -> 0 | -2.6 -> -3 | 1e+300 -> !"},
	// The HBase writers: asLong of DataX, intValue of a Double in FlinkX. Both wrap large numbers around.
	{"* hbase", "float64", "int32", "19.9 -> 19 | -1.5 -> -1 | 3000000000.5 -> !"},
	{"datax hbase", "decimal(10,2)", "int32", "19.90 -> 19"},
	{"flinkx hbase", "decimal(10,2)", "int32", "19.90 -> !"},
	// PostgresqlTypeConverter: Long.parseLong("5.6") fails; '5.6'::int4 does.
	{"* postgresql", "float64", "int64", "5.6 -> ! | 5 -> =5"},
	{"* postgresql", "string", "int64", "5.6 -> !"},
	// HdfsHelper: asLong of a DoubleColumn for BIGINT, Integer.valueOf for the others.
	{"datax text", "float64", "int64", "5.9 -> 5 | -5.9 -> -5"},
	{"datax text", "float64", "int32", "5.9 -> !"},
	{"flinkx text", "float64", "int64", "5.9 -> !"},
	// LongColumn.asBoolean. FlinkX writes false for every number, which loses 1.
	{"* *", "int64", "bool", "2 -> true | -1 -> true | 0 -> =false | 1 -> =true"},
	{"* *", "string", "bool", "TrUe -> true | false -> =false | maybe -> !"},
	// HdfsTextOutputFormat: getDateTimeFormatterForMillisencond, for columns of texts
	// alone. Microseconds are kept, where both tools lose them.
	{"flinkx text", "datetime(0)", "string", "2024-01-02 03:04:05 -> =2024-01-02 03:04:05.000"},
	{"flinkx text", "datetime(6)", "string", "2024-01-02 03:04:05.12 -> =2024-01-02 03:04:05.120 | 2024-01-02 03:04:05.123456 -> =2024-01-02 03:04:05.123456"},
	{"flinkx text", "date", "string", "2024-01-02 -> =2024-01-02"},
	// DateCast.asString: yyyy-MM-dd HH:mm:ss; PreparedStatement.setTimestamp.
	{"datax *,flinkx mysql", "datetime(6)", "string", "2024-01-02 03:04:05 -> =2024-01-02 03:04:05"},
	// Time.toString, DateCast.asString: HH:mm:ss, whatever the column's precision.
	{"datax *,* text,* mysql,* mariadb", "time(6)", "string", "01:02:03 -> =01:02:03 | 01:02:03.5 -> =01:02:03.500"},
	{"flinkx postgresql", "time(6)", "string", "01:02:03 -> =01:02:03+08 | 01:02:03.5 -> =01:02:03.5+08"},
	{"flinkx postgresql", "date", "string(10)", "2024-01-02 -> =2024-01-02"},
	// Double.toString.
	{"flinkx text", "float64", "string", "100 -> =100.0 | 0.1 -> =0.1 | 10000000 -> =1.0E7 | 12345678.5 -> =1.23456785E7 | 0.0001 -> =1.0E-4 | -0.5 -> =-0.5 | 0 -> =0.0"},
	{"flinkx text", "float32", "string", "1.5 -> =1.5 | 3.4028235e+38 -> =3.4028235E38"},
	{"datax text", "float64", "string", "100 -> =100"},
	// BoolColumn.asString; a BIT(1) is 1 or 0 in FlinkX.
	{"datax *", "bit(1)", "string", "1 -> =true | 0 -> =false"},
	{"flinkx *", "bit(1)", "string", "1 -> =1 | 0 -> =0"},
	// getMillSecond by digits; LongColumn.asDate. The zone is UTC+8.
	{"flinkx *", "int64", "datetime", "1704164645 -> 2024-01-02 11:04:05 | 1704164645000 -> 2024-01-02 11:04:05 | 1704164645000000 -> 2024-01-02 11:04:05 | 1704164645000000000 -> 2024-01-02 11:04:05 | 19724 -> 2024-01-02 00:00:00"},
	{"flinkx *", "int64", "date", "1704164645 -> 2024-01-02 | 20240102 -> !"}, // FlinkX: the year 57384
	{"datax *", "int64", "datetime", "1704164645000 -> 2024-01-02 11:04:05"},
	// Timestamp.getTime, DateColumn.asLong.
	{"flinkx *,datax text", "datetime(6)", "int64", "2024-01-02 11:04:05.678 -> 1704164645678"},
	{"* *", "datetime(6)", "time", "2024-01-02 03:04:05 -> 03:04:05"},
	// What the servers do with a fraction that the column does not keep.
	{"* mysql", "datetime(6)", "datetime(0)", "2024-12-31 23:59:59.5 -> 2025-01-01 00:00:00 | 2024-01-02 03:04:05.499999 -> 2024-01-02 03:04:05 | 2024-01-02 03:04:05 -> =2024-01-02 03:04:05"},
	{"* mariadb", "datetime(6)", "datetime(0)", "2024-12-31 23:59:59.9 -> 2024-12-31 23:59:59"},
	{"* postgresql", "datetime(6)", "datetime(0)", "2024-01-02 03:04:05.5 -> 2024-01-02 03:04:06 | 1960-01-02 03:04:06.5 -> 1960-01-02 03:04:06"},
	// One value counts once, whatever was done with it.
	{"* mysql", "string", "datetime(0)", "2024-1-2 3:4:5.5 -> 2024-01-02 03:04:06 | 2024-01-02 03:04:05.5 -> 2024-01-02 03:04:06"},
	// Spaces at the end are cut in every mode; anything else is "Data too long".
	{"* *", "string", "string(5)", "abcde   -> abcde | abcdef -> ! | abc -> =abc"},
	{"* *", "string", "int8", "300 -> !"},
}

func TestConversionsOfTools(t *testing.T) {
	tested := 0
	for _, c := range toolConversions {
		from, to := kindOf(t, c.from), kindOf(t, c.to)
		for _, dialect := range []Dialect{DialectFlinkX, DialectDataX} {
			for _, system := range []string{textSystem, mysqlSystem, mariadbSystem, postgresqlSystem} {
				if !covers(c.rules, string(dialect), system) {
					continue
				}
				to.Rules = RulesOf(dialect, system)
				for pair := range strings.SplitSeq(c.values, " | ") {
					value, want, _ := strings.Cut(pair, " -> ")
					if got := convertAs(t, from, to, value); got != want {
						t.Errorf("%s: %s %q as %s: got %q, want %q", to.Rules, c.from, value, c.to, got, want)
					}
					tested++
				}
			}
		}
	}
	if tested < 300 {
		t.Errorf("only %d values", tested)
	}
}

// covers says that one of the pairs "dialect system" with * for all means both.
func covers(rules, dialect, system string) bool {
	for pair := range strings.SplitSeq(rules, ",") {
		d, s, _ := strings.Cut(pair, " ")
		if (d == "*" || d == dialect) && (s == "*" || s == system) {
			return true
		}
	}
	return false
}

func kindOf(t *testing.T, name string) Column {
	t.Helper()
	switch name {
	case "bit(1)":
		return Column{Name: "c", Kind: KindUint64, Bits: 1, Length: 1}
	case "int8":
		return Column{Name: "c", Kind: KindInt64, Length: 1}
	}
	c, err := ParseType(name)
	if err != nil {
		t.Fatal(err)
	}
	c.Name = "c"
	return c
}

// convertAs returns the value as text, with "=" before it if no change was counted, or
// "!" if its row is refused.
func convertAs(t *testing.T, from, to Column, value string) string {
	t.Helper()
	c, err := NewBatchConverter([]Column{from}, []Column{to}, shanghai)
	if err != nil {
		t.Fatalf("%s: %v", to.Rules, err)
	}
	b := NewBatch([]Column{from})
	if err := ParseText(&b.Columns[0], []byte(value)); err != nil {
		t.Fatal(err)
	}
	b.EndRow(1)
	var refused Refusals
	refused.Reset(1)
	c.Convert(b, &refused)
	if refused.Len() > 0 {
		return "!"
	}
	text := string(AppendText(nil, &b.Columns[0], 0, max(to.Scale, 0)))
	var changed int64
	for _, a := range b.Adjusted.Count(nil) {
		changed += a.Values
	}
	switch changed {
	case 0:
		return "=" + text
	case 1:
		return text
	}
	return fmt.Sprintf("%s, counted %d times", text, changed)
}
