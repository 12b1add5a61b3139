package oldjobs

import "strings"

// null stands for NULL in probes and results.
const null = "<null>"

// column is a source type with its values.
type column struct {
	typ string
	// into lists kinds of targets. Each target names its type for a kind, if it has one.
	into   string
	values []string
	// only is the one tool that can read these values; "" for both. The other one fails the job.
	only string
}

func of(typ, into, values string) column {
	return column{typ: typ, into: into, values: strings.Split(values, ";")}
}

func (c column) in(tool string) column {
	c.only = tool
	return c
}

const (
	doubles   = "100;19.99;-0.5;12345678.9;0.00000012;0.0001;1e15;123456789012345;1e21;1.2345678901234567e-20;0;" + null
	floats    = "100;19.99;1234567.8;0.00001;1e10;" + null
	datetimes = "2024-01-02 03:04:05;2024-01-02 00:00:00;2024-01-02 03:04:05.5;2024-01-02 03:04:05.123456;1988-07-01 12:00:00;1900-01-01 00:00:00;9999-12-31 23:59:59;" + null
	dates     = "2024-01-02;1988-07-01;1900-01-01;9999-12-31;" + null
	texts     = `abc;; a b ;中文😀;null;\N;a"b;#a;a\b;a,b;` + null
	// Texts that look like values of other types.
	numberTexts = "5;007;+5;5.0;5.6;1e3; 7 ;abc;;" + null
	boolTexts   = "true;FALSE;1;0;yes;;" + null
	timeTexts   = "2024-01-02 03:04:05;2024-01-02;2024-01-02 03:04:05.5;20240102;2024-1-2 3:4:5;2024-01-02T03:04:05;2024/01/02;2020-13-45;;" + null
)

// converted are text columns whose values go into other types.
func converted(typ string) []column {
	return []column{of(typ, "int bigint double decimal", numberTexts), of(typ, "boolOfText", boolTexts), of(typ, "date datetime", timeTexts)}
}

var mysqlColumns = append([]column{
	of("tinyint(1)", "text int bool", "1;0;5;"+null),
	of("int", "text int bigint double decimal", "5;-2147483648;"+null),
	of("int(5) zerofill", "text", "42"),
	of("bigint", "text int bigint double", "5;9223372036854775807"),
	of("bigint unsigned", "text", "5;18446744073709551615"),
	of("bigint unsigned", "bigint", "5;18446744073709551615").in(dataX),
	of("decimal(20,4)", "text int bigint float double decimal", "5;12.5;-0.005;0;9999999999999999.9999;"+null),
	of("decimal(20,10)", "text", "1;0;0.00000012"),
	of("double", "text bigint float double decimal", doubles),
	of("double(10,2)", "text double", "5;12.5"),
	of("float", "text float double decimal", floats),
	of("float(7,2)", "text double", "5;19.99"),
	of("bit(1)", "text bool", "1;0;"+null),
	of("bit(8)", "text", "1;5"),
	of("year", "text int", "2024;"+null),
	of("varchar(40)", "text", texts),
	of("char(5)", "text", "ab"),
	of("enum('a','b')", "text", "b"),
	of("json", "text", `{"a": 1.0}`),
	of("varbinary(20)", "text bytes", "abc;;"+null),
	of("date", "text date datetime instant", dates+";0000-00-00"),
	of("time(3)", "text time", "03:04:05;03:04:05.5;"+null),
	of("datetime", "text date datetime instant", "2024-01-02 03:04:05;0000-00-00 00:00:00"),
	of("datetime(6)", "text date datetime seconds", datetimes),
	of("timestamp NULL", "text date datetime instant", "2024-01-02 23:04:05;"+null),
}, converted("varchar(40)")...)

var postgresColumns = append([]column{
	of("boolean", "text bool tinyint", "true;false;"+null),
	of("integer", "text int bigint double decimal", "5;-2147483648;"+null),
	of("bigint", "text int bigint double", "5;9223372036854775807"),
	of("numeric(20,4)", "text int bigint float double decimal", "5;12.5;-0.005;0;9999999999999999.9999;"+null),
	of("numeric", "text double decimal", "1;1.50;0.00000012;100"),
	of("float8", "text bigint float double decimal", doubles+";NaN;-Infinity"),
	of("real", "text float double decimal", floats),
	of("varchar(40)", "text", texts),
	of("char(5)", "text", "ab"),
	of("uuid", "text", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11").in(flinkX),
	of("jsonb", "text", `{"a": 1.0}`).in(flinkX),
	of("bytea", "text bytes", "abc;;"+null).in(dataX),
	of("date", "text date datetime instant", dates),
	of("time", "text time", "03:04:05;03:04:05.5;"+null),
	of("timestamp", "text date datetime seconds instant", datetimes),
	of("timestamptz", "text date datetime instant", "2024-01-02 23:04:05+00;"+null),
}, converted("varchar(40)")...)

// textColumns are fields of a text file, with the type that the job gives them.
var textColumns = append([]column{
	of("long", "text int bigint double", "5;007;+5; 7 ;9223372036854775807;;"+null),
	of("long", "text int bigint double", "5;5.0;5.6;1e3;abc").in(dataX),
	of("double", "text bigint float double decimal", "100;19.99;12.50;99999999999999.99;1e3;0.00000012;.5;+5;NaN;;"+null),
	of("double", "text", "100;abc").in(dataX),
	of("float", "text double", "100;19.99").in(flinkX),
	of("decimal", "text double decimal", "100;12.50").in(flinkX),
	of("boolean", "text bool tinyint", boolTexts),
	of("string", "text", `abc;; a b ;中文😀;null;NULL;"a";"a"b;a"b;#a;a\b;`+null),
	of("date", "text date datetime instant", timeTexts),
	of("date:dd/MM/yyyy HH:mm", "text datetime", "02/01/2024 03:04;2/1/2024 3:04;02/01/2024 03:04:05;32/01/2024 03:04"),
	of("timestamp", "text date datetime", timeTexts).in(flinkX),
}, converted("string")...)

// starColumns are fields of a text file that the job reads with "*".
var starColumns = []column{of("string", "text", `abc;; a b ;null;"a";`+null), of("string", "int double", "5;5.0;;"+null)}

// typedColumns are columns of an ORC or Parquet file. The type that the job gives them follows ">".
var typedColumns = []column{
	of("boolean>boolean", "text bool tinyint", "true;false;"+null),
	of("int>long", "text int bigint double", "5;-2147483648;"+null),
	of("bigint>string", "text bigint", "5;9223372036854775807"),
	of("float>double", "text float double decimal", floats),
	of("float>string", "text", floats),
	of("double>double", "text bigint float double decimal", doubles),
	of("double>string", "text double", doubles),
	of("double>long", "text", "100;5.6").in(dataX),
	of("decimal(20,4)>double", "text bigint double decimal", "5;12.5;100;0;9999999999999999.9999;"+null),
	of("decimal(20,4)>string", "text decimal", "5;12.5;100;0"),
	of("string>string", "text", texts),
	of("string>long", "text", "5;007;"),
	of("string>long", "text", "5;5.6").in(dataX),
	of("string>double", "text", "5;12.50;99999999999999.99"),
	of("date>date", "text date datetime", dates),
	of("date>string", "text date", "2024-01-02"),
	of("timestamp>date", "text date datetime", datetimes),
	of("timestamp>string", "text datetime", datetimes),
}

// typedStarColumns are columns of an ORC or Parquet file that the job reads with "*".
var typedStarColumns = []column{
	of("boolean", "text boolOfText", "true;"+null),
	of("bigint", "text bigint", "5;"+null),
	of("float", "text double", floats),
	of("double", "text double decimal", doubles),
	of("decimal(20,4)", "text decimal", "5;12.5;100;0"),
	of("string", "text", texts),
	of("date", "text date", "2024-01-02"),
	of("timestamp", "text datetime", datetimes),
}

// constantColumns are constants of the stream reader. They share one row, so all must fit.
var constantColumns = []column{
	of("long", "text int", "5"),
	of("double", "text double decimal", "12.50"),
	of("double", "text", "100"),
	of("string", "text", "a b"),
	of("bool", "text bool", "true").in(dataX),
	of("boolean", "text bool", "true").in(flinkX),
	of("date", "text date datetime", "2024-01-02 03:04:05"),
	of("bytes", "text", "abc").in(dataX),
}

// probe is one value on its way into one column.
type probe struct {
	column int
	value  string
}

// pair is a source type with a target type.
type pair struct {
	column
	to string
}

// probesOf returns the columns and rows of a job.
func probesOf(tool string, from source, to target) (pairs []pair, probes []probe) {
	seen := map[[3]string]bool{}
	for _, c := range from.columns {
		for kind := range strings.FieldsSeq(c.into) {
			if typ, ok := to.types[kind]; ok && (c.only == "" || c.only == tool) {
				for _, value := range c.values {
					if tool == flinkX && value == "20240102" {
						continue // FlinkX reads a year, and writes ORC files that cannot be read
					}
					if key := [...]string{c.typ, value, typ}; !seen[key] {
						probes, seen[key] = append(probes, probe{len(pairs), value}), true
					}
				}
				pairs = append(pairs, pair{c, typ})
			}
		}
	}
	return pairs, probes
}
