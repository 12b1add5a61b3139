package hive

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/test/cluster"
)

// randomTable makes the HiveQL of a table, of its changes and of its rows from a seed.
type randomTable struct {
	*rand.Rand
	name    string
	isHive4 bool
	// kind is one of tableKinds.
	kind          string
	columns, keys []randomColumn
	// serde and properties are SERDEPROPERTIES and TBLPROPERTIES.
	serde, properties map[string]string
	names             int // how many were made
}

type randomColumn struct {
	name string
	typ  *hivetype.Type
}

func (c randomColumn) String() string { return quoteName(c.name) + " " + c.typ.String() }

const multiDelimited = "multi"

var tableKinds = []string{text, text, text, sequence, multiDelimited, csvRows, jsonRows, jsonRows, orc, orc, orc, parquet, parquet, avro, avro}

func pick[T any](r *randomTable, choices ...T) T { return choices[r.IntN(len(choices))] }

func (r *randomTable) oneIn(n int) bool { return r.IntN(n) == 0 }

func newRandomTable(seed uint64, version cluster.HiveVersion) *randomTable {
	r := &randomTable{Rand: rand.New(rand.NewPCG(seed, uint64(version[0]))), name: fmt.Sprint("t", seed), isHive4: version == cluster.Hive4,
		kind: tableKinds[seed%uint64(len(tableKinds))], serde: map[string]string{}, properties: map[string]string{}}
	if r.kind == multiDelimited && !r.isHive4 { // the test server lacks hive-contrib
		r.kind = text
	}
	for range 3 + r.IntN(6) {
		r.columns = append(r.columns, r.newColumn())
	}
	for i := range pick(r, 0, 0, 1, 1, 1, 2) {
		r.keys = append(r.keys, randomColumn{fmt.Sprint("Key", i), mustType(pick(r, "string", "string", "int", "date", "varchar(9)", "decimal(5,2)"))})
	}
	if r.kind == multiDelimited {
		r.serde["field.delim"] = pick(r, "||", "~|~", "§")
	}
	for range r.IntN(5) {
		if key, value := r.property(); key == "skip.header.line.count" || r.oneIn(4) {
			r.properties[key] = value
		} else {
			r.serde[key] = value
		}
	}
	return r
}

// property returns a setting of the table's format.
func (r *randomTable) property() (key, value string) {
	encoding := []string{"serialization.encoding", "GBK", "ISO-8859-1", "UTF-8", "windows-1252"}
	header := []string{"skip.header.line.count", "1", "1", "2"}
	formats := []string{"timestamp.formats", "yyyy/MM/dd HH:mm:ss", "millis", "yyyy-dd-MM HH:mm:ss", "dd.MM.yyyy,yyyy-MM-dd'T'HH:mm:ss.SSSXXX"}
	var choices [][]string
	switch r.kind {
	case text, sequence, multiDelimited:
		choices = [][]string{encoding, header, formats, {"escape.delim", `\`, `\`, "^"}, {"serialization.escape.crlf", "true"},
			{"serialization.null.format", "", "NULL", "-"}, {"collection.delim", ";", "#"}, {"mapkey.delim", "=", "@"}}
		if delimiter := []string{"field.delim", ",", ",", "|", "\t", " ", "9", "ab", `\`}; r.kind != multiDelimited {
			choices = append(choices, delimiter, delimiter, []string{"serialization.last.column.takes.rest", "true"})
		}
	case csvRows:
		choices = [][]string{encoding, header, {"separatorChar", ";", "\t", "|"}, {"quoteChar", "'", "`"}, {"escapeChar", `\`, "^", `"`}}
	case jsonRows:
		choices = [][]string{encoding, header, formats, {"json.binary.format", "rawstring", "base64"}, {"text.null.empty.line", "true"}}
	case orc:
		choices = [][]string{{"orc.compress", "NONE", "SNAPPY", "ZLIB"}, {"orc.force.positional.evolution", "true", "false"}, {"orc.schema.evolution.case.sensitive", "false"}}
	case parquet:
		choices = [][]string{{"parquet.compression", "GZIP", "SNAPPY"}, {"parquet.enable.dictionary", "false"}, {"parquet.column.index.access", "true", "false"}}
	default:
		choices = [][]string{{"avro.schema.doc", "text"}}
	}
	choice := pick(r, choices...)
	return choice[0], pick(r, choice[1:]...)
}

func mustType(name string) *hivetype.Type {
	t, err := hivetype.ParseType(name)
	if err != nil {
		panic(err)
	}
	return t
}

func (r *randomTable) newName() string {
	r.names++
	if r.kind == avro || !r.oneIn(3) {
		return fmt.Sprint(pick(r, "c", "Name", "UP_"), r.names)
	}
	return fmt.Sprint(pick(r, "_", "a b", "列", "select", "x-", "é$"), r.names)
}

func (r *randomTable) newColumn() randomColumn {
	return randomColumn{r.newName(), mustType(r.newType(0))}
}

func (r *randomTable) newType(depth int) string {
	switch {
	case r.kind == csvRows: // Hive shows all its columns as strings
		return "string"
	case depth < 2 && r.oneIn(4) && r.kind != multiDelimited:
		switch r.IntN(4) {
		case 0:
			return "array<" + r.newType(depth+1) + ">"
		case 1:
			if r.kind == avro {
				return "map<string," + r.newType(depth+1) + ">"
			}
			return "map<" + pick(r, "string", "int") + "," + r.newType(depth+1) + ">"
		}
		name := fmt.Sprintf("struct<a:%s,%s:%s>", r.newType(depth+1), pick(r, "b", "b", "b", "userId"), r.newType(depth+1))
		if r.kind == avro { // Hive loses fields with capitals after ALTER TABLE
			return strings.ToLower(name)
		}
		return name
	case depth == 0 && r.kind == text && r.isHive4 && r.oneIn(15): // Hive 3 shows 1970 for them after ALTER TABLE
		return localZoneType
	}
	return pick(r, "string", "string", "string", "int", "int", "tinyint", "smallint", "bigint", "float", "double", "boolean",
		"decimal(10,2)", "decimal(38,10)", "date", "timestamp", "varchar(5)", "char(4)", "binary")
}

// create returns the CREATE TABLE.
func (r *randomTable) create() string {
	const serde2 = "org.apache.hadoop.hive.serde2."
	serde, stored := serde2+"lazy.LazySimpleSerDe", "TEXTFILE"
	switch r.kind {
	case sequence:
		stored = "SEQUENCEFILE"
	case multiDelimited:
		serde = serde2 + "MultiDelimitSerDe"
	case csvRows:
		serde = serde2 + "OpenCSVSerde"
	case jsonRows:
		serde = serde2 + "JsonSerDe"
	case orc:
		serde, stored = "org.apache.hadoop.hive.ql.io.orc.OrcSerde", "ORC"
	case parquet:
		serde, stored = "org.apache.hadoop.hive.ql.io.parquet.serde.ParquetHiveSerDe", "PARQUET"
	case avro:
		serde, stored = serde2+"avro.AvroSerDe", "AVRO"
	}
	statement := fmt.Sprintf("CREATE TABLE %s (%s)", r.name, declare(r.columns))
	if r.keys != nil {
		statement += " PARTITIONED BY (" + declare(r.keys) + ")"
	}
	if statement += " ROW FORMAT SERDE " + quoteText(serde); len(r.serde) > 0 {
		statement += " WITH SERDEPROPERTIES " + propertyList(r.serde)
	}
	if statement += " STORED AS " + stored; len(r.properties) > 0 {
		statement += " TBLPROPERTIES " + propertyList(r.properties)
	}
	return statement
}

func declare(columns []randomColumn) string {
	var list []string
	for _, c := range columns {
		list = append(list, c.String())
	}
	return strings.Join(list, ", ")
}

// alter returns an ALTER TABLE. Hive refuses many of them. The caller calls done if it did not.
func (r *randomTable) alter() (statement string, done func()) {
	columns, at := slices.Clone(r.columns), r.IntN(len(r.columns))
	old, c := columns[at], &columns[at]
	change := func() string { return "CHANGE " + quoteName(old.name) + " " + c.String() }
	switch r.IntN(9) {
	case 0, 1:
		columns = append(columns, r.newColumn())
		statement = "ADD COLUMNS (" + columns[len(columns)-1].String() + ")"
	case 2:
		if columns = slices.Delete(columns, at, at+1); len(columns) < 2 || r.oneIn(2) {
			columns = slices.Insert(columns, at, randomColumn{r.newName(), old.typ})
		}
		statement = "REPLACE COLUMNS (" + declare(columns) + ")"
	case 3:
		c.name = r.newName()
		statement = change()
	case 4:
		statement = change() + " FIRST"
		columns = slices.Insert(slices.Delete(columns, at, at+1), 0, old)
	case 5:
		key, value := r.property()
		if r.oneIn(3) {
			return "ALTER TABLE " + r.name + " SET TBLPROPERTIES " + propertyList(map[string]string{key: value}), func() { r.properties[key] = value }
		}
		return "ALTER TABLE " + r.name + " SET SERDEPROPERTIES " + propertyList(map[string]string{key: value}), func() { r.serde[key] = value }
	default:
		c.typ = r.retype(c.typ)
		statement = change()
	}
	if r.keys != nil && r.oneIn(2) {
		statement += " CASCADE"
	}
	return "ALTER TABLE " + r.name + " " + statement, func() { r.columns = columns }
}

// retype returns a type to which users change a column.
func (r *randomTable) retype(t *hivetype.Type) *hivetype.Type {
	if t.Nesting != hivetype.Primitive {
		changed := &hivetype.Type{Nesting: t.Nesting, Names: slices.Clone(t.Names), Parts: slices.Clone(t.Parts)}
		switch last := len(t.Parts) - 1; {
		case t.Nesting != hivetype.Struct || r.oneIn(4):
			changed.Parts[last] = r.retype(t.Parts[last])
		case r.oneIn(3) && last > 0:
			changed.Names, changed.Parts = changed.Names[:last], changed.Parts[:last]
		case r.oneIn(2):
			changed.Names[last] = fmt.Sprint("f", r.IntN(1000))
		default:
			changed.Names, changed.Parts = append(changed.Names, fmt.Sprint("f", r.IntN(1000))), append(changed.Parts, mustType("int"))
		}
		return changed
	}
	name, _, _ := strings.Cut(t.String(), "(")
	wider := map[string][]string{"tinyint": {"int", "string"}, "smallint": {"bigint", "float"}, "int": {"bigint", "double", "decimal(12,1)", "string", "smallint"},
		"bigint": {"decimal(20,0)", "double", "string", "int"}, "float": {"double", "string"}, "double": {"string", "decimal(10,2)", "float"},
		"decimal": {"decimal(20,4)", "decimal(8,1)", "double", "string"}, "string": {"varchar(3)", "double", "int"}, "varchar": {"string", "varchar(2)"},
		"char": {"string", "varchar(9)"}, "date": {"string", "timestamp"}, "timestamp": {"string", "date"}, "boolean": {"string"}}[name]
	if r.kind == avro && name == "decimal" { // as a string, Hive shows its bytes
		wider = wider[:2]
	}
	// Hive 3 shifts these by the zone of the server when it converts them in ORC.
	if wider == nil || r.kind == csvRows || r.kind == orc && !r.isHive4 && (name == "timestamp" || name == "date") {
		return t
	}
	return mustType(pick(r, wider...))
}

// partition returns one of a few partitions as "PARTITION (...)"; "" if the table has none.
func (r *randomTable) partition() string {
	var list []string
	for _, key := range r.keys {
		values := map[string][]string{"int": {"1", "-7"}, "date": {"2024-02-29", "1999-12-31"}, "decimal(5,2)": {"1.5", "3"}}[key.typ.String()]
		if values == nil {
			values = []string{"a", "X/y=z %"}
		}
		list = append(list, key.name+"="+quoteText(pick(r, values...)))
	}
	if list == nil {
		return ""
	}
	return "PARTITION (" + strings.Join(list, ", ") + ")"
}

// selectRows returns a SELECT of n random rows with the columns of the table.
func (r *randomTable) selectRows(n int) string {
	var rows []string
	for range n {
		var fields []string
		for i, c := range r.columns {
			fields = append(fields, fmt.Sprintf("'c%d', %s", i, r.expression(c.typ, false)))
		}
		rows = append(rows, "named_struct("+strings.Join(fields, ", ")+")")
	}
	return "SELECT inline(array(" + strings.Join(rows, ", ") + "))"
}

// expression returns a random value in HiveQL.
func (r *randomTable) expression(t *hivetype.Type, isNested bool) string {
	var parts []string
	switch t.Nesting {
	case hivetype.Primitive:
		if r.oneIn(7) {
			return "CAST(NULL AS " + t.String() + ")"
		}
		value := r.leaf(t, isNested)
		if r.kind == parquet && value == "2147483647" { // Hive rounds an INT to a FLOAT when its column has become a DOUBLE
			value = "2147483520"
		}
		return "CAST(" + quoteText(value) + " AS " + t.String() + ")"
	case hivetype.Array:
		for range 1 + r.IntN(2) {
			parts = append(parts, r.expression(t.Parts[0], true))
		}
	case hivetype.Map:
		for i := range 1 + r.IntN(2) {
			parts = append(parts, fmt.Sprintf("CAST('%d' AS %s)", i, t.Parts[0]), r.expression(t.Parts[1], true))
		}
	default:
		for i, name := range t.Names {
			parts = append(parts, quoteText(name), r.expression(t.Parts[i], true))
		}
	}
	value := [...]string{hivetype.Array: "array", hivetype.Map: "map", hivetype.Struct: "named_struct"}[t.Nesting] + "(" + strings.Join(parts, ", ") + ")"
	if r.oneIn(8) {
		return "IF(rand() < 0, " + value + ", NULL)"
	}
	return value
}

// leaf returns the text of a random value of a primitive type.
func (r *randomTable) leaf(t *hivetype.Type, isNested bool) string {
	switch name, _, _ := strings.Cut(t.String(), "("); name {
	case "tinyint":
		return pick(r, "0", "-128", "127", "7")
	case "smallint":
		return pick(r, "0", "-32768", "32767", "300")
	case "int":
		return pick(r, "0", "-2147483648", "2147483647", "42", "-1")
	case "bigint":
		return pick(r, "0", "-9223372036854775808", "9223372036854775807", "5000000000", "12")
	case "float", "double":
		return pick(r, "0", "0.1", "-1.5", "1e10", "1.25e-7", "3.4e38", "123456.789", "100", "NaN", "-Infinity")
	case "decimal":
		return pick(r, "0", "1.5", "-0.05", "99999.99", "100", "12.345")
	case "boolean":
		return pick(r, "true", "true", "")
	case "date":
		return pick(r, "2024-02-29", "1970-01-01", "1969-12-31", "0001-01-01", "1582-10-04", "9999-12-31", "1988-04-17")
	case "timestamp":
		return pick(r, "2024-01-02 03:04:05", "2024-11-30 23:59:59.123456", "1970-01-01 00:00:00", "1950-06-01 12:00:00.12", "1988-07-01 10:00:00",
			"1899-12-31 00:00:00", "1000-01-01 00:00:00", "9999-12-31 23:59:59")
	case localZoneType:
		return pick(r, "2024-01-02 03:04:05", "1988-07-01 10:00:00.5 UTC")
	case "binary":
		if isNested { // HiveServer2 shows them without quotes
			return pick(r, "abc", "abcd", "x")
		}
	}
	return pick(r, "", "a", "plain text", " padded ", "café", "中文字符串很长", "😀", `back\slash`, `\N`, "NULL", `say "hi"`, "it's", "a,b;c|d", "tab\there",
		"two\nlines", "12", "1.50", "^\x01\x02")
}
