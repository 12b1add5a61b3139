package matrix

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig"
)

const null = "<null>"

// column is a column of the generated table.
type column struct {
	name, typ string
	random    func(*rand.Rand) string
	// edges are values at the limits of the type, or easily confused with something else.
	edges []string
	// canonical gives all spellings of a value the same text.
	canonical func(string) string
}

var columns = []column{
	{"id", "bigint", digits(""), nil, number},
	{"c_bool", "bool", func(r *rand.Rand) string { return fmt.Sprint(r.IntN(2) == 0) }, nil, strings.NewReplacer("1", "true", "0", "false").Replace},
	{"c_int", "int", digits("-#####"), []string{"0", "-2147483648", "2147483647"}, number},
	{"c_long", "bigint", digits("############"), []string{"-9223372036854775808", "9223372036854775807", "9007199254740993"}, number},
	{"c_unsigned", "uint64", digits("######"), []string{"0", "18446744073709551615"}, number},
	{"c_float", "float", digits("##.25"), []string{"0", "0.1", "3.4028235e38", "-1.5e-30"}, float(32)},
	{"c_double", "double", digits("#.############"), []string{"0.30000000000000004", "-1.7976931348623157e308", "2.2250738585072014e-308", "NaN", "-Infinity"}, float(64)},
	{"c_decimal", "decimal(30,10)", digits("#####.##"), []string{"0", "-0.0000000001", "99999999999999999999.9999999999"}, number},
	{"c_string", "string(200)", digits("text ####"), []string{"", " blanks ", "NULL", `\N`, "中文😀e\u0301", `it's "quoted", \`, "a\tb\x01c\nd\r\ne", "007", strings.Repeat("长", 200)}, strings.Clone},
	{"c_bytes", "bytes(200)", digits("AB##CD##"), []string{"", base64.StdEncoding.EncodeToString([]byte("\x00\xff\xfe\n\\\x01\x00"))}, strings.Clone},
	{"c_date", "date", digits("20##-0#-1#"), []string{"1000-01-01", "1969-12-31", "2024-02-29", "9999-12-31"}, moment},
	{"c_time", "time(6)", digits("1#:2#:3#.######"), []string{"00:00:00", "23:59:59.999999"}, moment},
	{"c_datetime", "datetime(6)", digits("19##-0#-1# 0#:1#:2#.######"), []string{"1000-01-01 00:00:00", "1969-12-31 23:59:58.999999", "2024-03-31 02:30:00", "9999-12-31 23:59:59.999999"}, moment},
	{"c_timestamp", "timestamp(6)", digits("201#-0#-1# 0#:1#:2#.######"), []string{"1970-01-01 00:00:01", "2038-01-19 03:14:07.999999"}, moment},
	{"c_json", "json", digits(`{"a": [#, null, "x#"]}`), []string{"[]", "null", `"中\n"`, "12345678901234567890.5"}, compactJSON},
}

// digits replaces each # by a digit from 1 to 9.
func digits(pattern string) func(*rand.Rand) string {
	return func(r *rand.Rand) string {
		return strings.Map(func(c rune) rune {
			if c == '#' {
				return '1' + r.Int32N(9)
			}
			return c
		}, pattern)
	}
}

func number(text string) string {
	if n, ok := new(big.Rat).SetString(text); ok {
		return n.RatString()
	}
	return text
}

func float(bits int) func(string) string {
	return func(text string) string {
		if x, err := strconv.ParseFloat(text, bits); err == nil {
			return strconv.FormatFloat(x, 'g', -1, bits)
		}
		return text
	}
}

// moment does not tell instants from wall-clock times: the jobs run in UTC.
func moment(text string) string {
	for _, layout := range []string{time.DateTime, time.DateOnly, time.TimeOnly} {
		if t, err := time.Parse(layout, strings.TrimSuffix(text, "Z")); err == nil {
			return t.Format(time.RFC3339Nano)
		}
	}
	return text
}

func compactJSON(text string) string {
	var out bytes.Buffer
	if json.Compact(&out, []byte(text)) != nil {
		return text
	}
	return out.String()
}

// table has the values of rows by their id.
type table map[string][]string

const ordinaryRows = 100

// generate returns ordinary rows, and one row for each edge value and each NULL. edgeOf
// has the column of the edge value by id: only there may a system differ.
func generate(r *rand.Rand) (rows table, edgeOf map[string]int) {
	rows, edgeOf = table{}, map[string]int{}
	add := func() []string {
		row := []string{strconv.Itoa(len(rows) + 1)}
		for _, c := range columns[1:] {
			row = append(row, c.random(r))
		}
		rows[row[0]] = row
		return row
	}
	for range ordinaryRows {
		add()
	}
	for i := 1; i < len(columns); i++ {
		add()[i] = null
		for _, edge := range columns[i].edges {
			row := add()
			row[i], edgeOf[row[0]] = edge, i
		}
	}
	return rows, edgeOf
}

// csvReader writes the table to a file and returns its reader.
func (rows table) csvReader(t *testing.T) rig.Side {
	var text strings.Builder
	for id := range len(rows) {
		var fields []string
		for _, value := range rows[strconv.Itoa(id+1)] {
			if value != null {
				value = `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
			}
			fields = append(fields, value)
		}
		text.WriteString(strings.Join(fields, ",") + "\n")
	}
	return rig.Side{Name: "csv", Parameter: rig.Params{"path": []string{rig.File(t, "table.csv", text.String())}, "nullFormat": null, "column": typedColumns("")}}
}

// typedColumns is the setting column. types has a word for each column; "" means weft's types.
func typedColumns(types string) []rig.Params {
	var list []rig.Params
	for i, c := range columns {
		if types != "" {
			c.typ = strings.ReplaceAll(strings.Fields(types)[i], "~", " ")
		}
		list = append(list, rig.Params{"name": c.name, "type": c.typ})
	}
	return list
}

// createTable returns the statement for a table with these types, in which ~ is a space.
func createTable(name, types string) string {
	var list []string
	for _, c := range typedColumns(types) {
		list = append(list, fmt.Sprint(c["name"], " ", c["type"]))
	}
	return fmt.Sprintf("CREATE TABLE %s (%s)", name, strings.Join(list, ", "))
}
