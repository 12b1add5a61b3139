package formats

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/big"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const instant = "timestamp with local time zone"

var primitives = []string{"boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "decimal", "decimal(38,10)",
	"string", "char(12)", "varchar(20)", "binary", "date", "timestamp"}

func primitivesBut(names ...string) []string {
	return slices.DeleteFunc(slices.Clone(primitives), func(name string) bool { return slices.Contains(names, name) })
}

// limits are what a format or a peer cannot hold. The zero value makes 200 rows of everything.
type limits struct {
	rows int
	// types replaces primitives.
	types []string
	// firstYear and lastYear limit timestamps, and firstDateYear limits dates.
	firstYear, lastYear, firstDateYear int
	// without are characters that texts do not have.
	without string

	flat, noNull, noNaN, millis, stringKeys, stringID bool
	// noOldMicros leaves out the times before 1970 that lie less than a millisecond after a whole second.
	noOldMicros bool
	// oftenNaN makes every second float NaN, so that a table of few rows has one.
	oftenNaN bool
	// someNull makes every column have NULL and other values.
	someNull bool
	// noInnerStruct leaves out structs in other nested types.
	noInnerStruct bool
	// noEmpty leaves out empty arrays and maps. fullElements leaves out empty and NULL values in them.
	noEmpty, fullElements bool
}

func (t *Type) String() string {
	if t.Parts == nil {
		return t.Name
	}
	parts := make([]string, len(t.Parts))
	for i, part := range t.Parts {
		if parts[i] = part.String(); t.Fields != nil {
			parts[i] = t.Fields[i] + ":" + parts[i]
		}
	}
	return t.Name + "<" + strings.Join(parts, ",") + ">"
}

func (t *Type) add(part *Type) {
	t.Fields, t.Parts = append(t.Fields, fmt.Sprint("c", len(t.Parts))), append(t.Parts, part)
}

// table has rows as values of JSON, in which all primitive values are strings.
type table struct {
	*Type
	rows []any
}

type generator struct {
	*rand.Rand
	limits
}

func pick[T any](g generator, choices ...T) T { return choices[g.IntN(len(choices))] }

// newTable returns a table with a row number, each primitive type, and some nested ones.
func newTable(r *rand.Rand, l limits) table {
	if l.types == nil {
		l.types = primitives
	}
	g := generator{r, l}
	t := table{Type: &Type{Name: "struct", Fields: []string{"id"}, Parts: []*Type{{Name: "bigint"}}}}
	if l.stringID {
		t.Parts[0].Name = "string"
	}
	for _, i := range g.Perm(len(l.types)) {
		t.add(g.primitive(l.types[i]))
	}
	for i := 0; i < 3 && !l.flat; i++ {
		t.add(g.nested(1+i, false))
	}
	for id := range cmp.Or(l.rows, 200) {
		t.rows = append(t.rows, map[string]any{"id": strconv.Itoa(id)})
	}
	for i, name := range t.Fields[1:] {
		for id, value := range g.column(t.Parts[i+1], len(t.rows)) {
			t.rows[id].(map[string]any)[name] = value
		}
	}
	return t
}

func (g generator) primitive(name string) *Type {
	if precision := 1 + g.IntN(38); name == "decimal" {
		name = fmt.Sprintf("decimal(%d,%d)", precision, g.IntN(precision+1))
	}
	return &Type{Name: name}
}

func (g generator) nested(depth int, isInner bool) *Type {
	if depth == 0 {
		return g.primitive(pick(g, g.types...))
	}
	t := &Type{Name: pick(g, "array", "map", "struct")}
	switch {
	case t.Name == "struct" && isInner && g.noInnerStruct:
		t.Name = "array"
	case t.Name == "struct":
		t.add(g.nested(depth-1, true))
		t.add(g.nested(0, true))
		return t
	case t.Name == "map" && g.stringKeys:
		t.Parts = []*Type{{Name: "string"}}
	case t.Name == "map":
		t.Parts = []*Type{{Name: pick(g, "string", "int")}}
	}
	t.Parts = append(t.Parts, g.nested(depth-1, true))
	return t
}

// column returns values with patterns that make writers choose different encodings.
func (g generator) column(t *Type, rows int) []any {
	values := make([]any, rows)
	nulls, repeats, distinct := pick(g, 0, 0, 0.1, 0.1, 0.7), pick(g, 0, 0, 0.8), pick(g, 10, rows, rows)
	isSmall := strings.HasSuffix(t.Name, "int") && g.IntN(2) == 0
	for i := range values {
		switch {
		case g.someNull && i == 0:
			values[i] = g.value(t)
		case g.someNull && i == rows-1:
		case i > 0 && g.Float64() < repeats:
			values[i] = values[i-1]
		case !g.noNull && g.Float64() < nulls:
		case i >= distinct:
			values[i] = values[g.IntN(distinct)]
		case isSmall && g.IntN(40) > 0:
			values[i] = strconv.Itoa(g.IntN(100) - 20)
		default:
			values[i] = g.value(t)
		}
	}
	return values
}

func (g generator) element(t *Type) any {
	if !g.fullElements && g.IntN(6) == 0 {
		return nil
	}
	g.noEmpty = g.noEmpty || g.fullElements
	for {
		if v := g.value(t); !g.fullElements || canonical(t, v) != "" {
			return v
		}
	}
}

func (g generator) value(t *Type) any {
	n, list, object := g.IntN(4), []any{}, map[string]any{}
	if g.noEmpty {
		n++
	}
	switch t.Name {
	case "array":
		for range n {
			list = append(list, g.element(t.Parts[0]))
		}
		return list
	case "map":
		for range n {
			object[g.leaf(t.Parts[0].Name)] = g.element(t.Parts[1])
		}
	case "struct":
		for i, name := range t.Fields {
			object[name] = g.element(t.Parts[i])
		}
	default:
		return g.leaf(t.Name)
	}
	return object
}

func (g generator) leaf(typeName string) string {
	switch name, _, _ := strings.Cut(typeName, "("); name {
	case "boolean":
		return pick(g, "true", "false")
	case "tinyint", "smallint", "int", "bigint":
		bits := 8 << slices.Index([]string{"tinyint", "smallint", "int", "bigint"}, name)
		x := int64(g.Uint64())
		return fmt.Sprint(pick(g, x, x>>g.IntN(bits), x>>g.IntN(bits), pick[int64](g, math.MinInt64, math.MaxInt64)) >> (64 - bits))
	case "float", "double":
		if !g.noNaN && g.oftenNaN && g.IntN(2) == 0 {
			return "NaN"
		}
		if !g.noNaN && g.IntN(20) == 0 {
			return pick(g, "NaN", "Infinity", "-Infinity")
		}
		return canonicalLeaf(name, fmt.Sprint(g.NormFloat64()*math.Pow10(g.IntN(60)-30)))
	case "decimal":
		var precision, scale int
		fmt.Sscanf(typeName, "decimal(%d,%d)", &precision, &scale)
		x, _ := new(big.Rat).SetString(fmt.Sprintf("%s0%s.0e-%d", pick(g, "", "-"), g.text("0123456789", precision), scale))
		return x.FloatString(scale)
	case "binary":
		return base64.StdEncoding.EncodeToString([]byte(g.text("\x00\x01\nazé", 9) + pick(g, "", "\xff")))
	case "date":
		return g.moment(g.firstDateYear, 0).Format(time.DateOnly)
	case "timestamp", instant:
		return g.moment(g.firstYear, g.lastYear).Format(time.DateTime + ".000000")
	}
	return g.text("abcnN019 ,;'\"\\\t\r\n\x01\x02\x03é中😀", 12)
}

func (g generator) text(alphabet string, most int) string {
	var text []rune
	letters := []rune(alphabet)
	for range g.IntN(most + 1) {
		if c := pick(g, letters...); !strings.ContainsRune(g.without, c) {
			text = append(text, c)
		}
	}
	return string(text)
}

// moment leaves out the hours in which clocks were changed, and the days that only one calendar has.
func (g generator) moment(firstYear, lastYear int) time.Time {
	firstYear, lastYear = cmp.Or(firstYear, 2), cmp.Or(lastYear, 9999)
	year := pick(g, firstYear+g.IntN(lastYear-firstYear+1), max(firstYear, 1950)+g.IntN(80))
	if year == 1582 {
		year++
	}
	micros := pick(g, 0, 1000*g.IntN(1000), g.IntN(1000), g.IntN(1e6))
	if g.millis || g.noOldMicros && year < 1970 && micros < 1000 {
		micros -= micros % 1000
	}
	return time.Date(year, 1, 1+g.IntN(365), 4+g.IntN(18), g.IntN(60), g.IntN(60), 1000*micros, time.UTC)
}

// canonical returns a value in one spelling, whichever program printed it.
func canonical(t *Type, value any) any {
	switch v := value.(type) {
	case nil:
		return nil
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = canonical(t.Parts[0], v[i])
		}
		return list
	case map[string]any:
		object := map[string]any{}
		for key := range v {
			part := 1
			if t.Name == "struct" {
				part = slices.Index(t.Fields, key)
			}
			object[key] = canonical(t.Parts[part], v[key])
		}
		return object
	}
	return canonicalLeaf(t.Name, fmt.Sprint(value))
}

func canonicalLeaf(typeName, text string) string {
	switch name, _, _ := strings.Cut(typeName, "("); name {
	case "float", "double":
		bits := map[string]int{"float": 32, "double": 64}[name]
		if x, err := strconv.ParseFloat(text, bits); err == nil {
			return strconv.FormatFloat(x, 'g', -1, bits)
		}
	case "decimal":
		if x, ok := new(big.Rat).SetString(text); ok {
			return x.String()
		}
	case "timestamp", instant:
		if strings.Contains(text, ".") {
			return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
		}
	case "char":
		return strings.TrimRight(text, " ")
	}
	return text
}

// save writes the rows as JSON lines.
func (tb table) save(t *testing.T, path string) {
	t.Helper()
	var lines bytes.Buffer
	for _, row := range tb.rows {
		must(t, json.NewEncoder(&lines).Encode(row))
	}
	must(t, os.WriteFile(path, lines.Bytes(), 0o644))
}

// expect compares JSON lines with the rows. It reports the first difference of each column.
func (tb table) expect(t *testing.T, lines []byte) {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(lines))
	d.UseNumber()
	seen, differs := map[int]bool{}, map[string]bool{}
	for {
		var row map[string]any
		err := d.Decode(&row)
		if err == io.EOF {
			break
		}
		must(t, err)
		id, err := strconv.Atoi(fmt.Sprint(row["id"]))
		if err != nil || id < 0 || id >= len(tb.rows) || seen[id] {
			t.Fatalf("the row %v is unknown, or there twice", row)
		}
		seen[id] = true
		for i, name := range tb.Fields {
			got, want := row[name], tb.rows[id].(map[string]any)[name]
			if !differs[name] && !reflect.DeepEqual(canonical(tb.Parts[i], got), canonical(tb.Parts[i], want)) {
				t.Errorf("row %d, %s: %q, want %q", id, tb.Parts[i], got, want)
				differs[name] = true
			}
		}
	}
	if len(seen) != len(tb.rows) {
		t.Errorf("%d rows, want %d", len(seen), len(tb.rows))
	}
}
