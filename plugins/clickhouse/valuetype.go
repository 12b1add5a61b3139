package clickhouse

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// layout is how RowBinary stores a value.
type layout uint8

const (
	integerLayout layout = iota // also Bool and dates
	floatLayout
	decimalLayout // also integers of more than 64 bits
	timeLayout
	stringLayout
	enumLayout
	uuidLayout
	addressLayout
	arrayLayout
	mapLayout
	tupleLayout
	jsonLayout // a text, with the settings of json.go
)

// valueType is a type of ClickHouse. Its Column has the values in weft.
type valueType struct {
	plugins.Column
	layout layout
	// size is the number of bytes; 0 if that varies.
	size       int
	isUnsigned bool
	// zeroForNull says that the plan allows NULL, although the type does not.
	zeroForNull bool
	// takesDefault says that the server stores the DEFAULT of the column for a NULL.
	takesDefault bool
	// lowest and highest limit an integer, the days of a date, or the microseconds of a time.
	lowest, highest int64
	digits          int // of a time's fraction
	zone            *time.Location
	labels          map[int64]string
	numbers         map[string]int64
	parts           []*valueType
	names           []string // of a tuple's parts; nil if they have none

	leaf plugins.Vector // one value inside a nested one
	// fromText, if not nil, converts the strings that a nested value has in place of this number.
	fromText *plugins.Converter
	refused  plugins.Refusals
}

const microsPerDay = 86_400_000_000

// The days of Date32 and DateTime64 are at least 1900-01-01 to 2299-12-31; see fardates.go.
const firstDay, lastDay = -25567, 120529

var integerName = lazyregexp.New(`^(U?)Int(8|16|32|64|128|256)$`)

// parseType reads a type as DESCRIBE spells it. zone is that of the server.
func parseType(text string, zone *time.Location) (t *valueType, err error) {
	name, rest, _ := strings.Cut(strings.TrimSpace(text), "(")
	args := arguments(strings.TrimSuffix(rest, ")"))
	t = &valueType{zone: zone}
	switch name {
	case "Nullable", "LowCardinality", "SimpleAggregateFunction":
		if t, err = parseType(args[len(args)-1], zone); err != nil {
			return nil, err
		}
		t.Nullable = t.Nullable || name == "Nullable"
	case "Array", "Map", "Tuple":
		err = t.setNested(name, args)
	case "Nested":
		err = t.setNested("Array", []string{"Tuple(" + rest})
	case "DateTime", "DateTime64":
		err = t.setTime(name, args)
	case "Enum8", "Enum16":
		t.set(plugins.KindString, enumLayout, int(integer(name[len("Enum"):])/8))
		t.labels, t.numbers = map[int64]string{}, map[string]int64{}
		for _, pair := range args {
			at := strings.LastIndex(pair, " = ")
			label, number := unquoted(pair[:at]), integer(pair[at+len(" = "):])
			t.labels[number], t.numbers[label] = label, number
		}
	default:
		err = t.setPlain(name, args)
	}
	t.SourceType = text
	return t, err
}

func (t *valueType) set(kind plugins.Kind, l layout, size int) {
	t.Kind, t.layout, t.size = kind, l, size
}

func (t *valueType) setPlain(name string, args []string) error {
	switch m := integerName().FindStringSubmatch(name); {
	case m != nil:
		t.setInteger(m[1] == "U", int(integer(m[2])))
	case name == "Bool":
		t.Kind, t.size, t.highest = plugins.KindBool, 1, 1
	case name == "Date":
		t.Kind, t.size, t.isUnsigned, t.highest = plugins.KindDate, 2, true, math.MaxUint16
	case name == "Date32":
		t.Kind, t.size, t.lowest, t.highest = plugins.KindDate, 4, firstDay, lastDay
	case name == "Float32":
		t.set(plugins.KindFloat32, floatLayout, 4)
	case name == "Float64":
		t.set(plugins.KindFloat64, floatLayout, 8)
	case name == "Decimal" && len(args) == 2:
		t.Precision, t.Scale = int(integer(args[0])), int(integer(args[1]))
		width, _ := slices.BinarySearch([]int{9, 18, 38}, t.Precision)
		t.set(plugins.KindDecimal, decimalLayout, 4<<width)
	case name == "String", name == "Nothing":
		t.set(plugins.KindString, stringLayout, 0)
	case name == "FixedString":
		t.set(plugins.KindString, stringLayout, int(integer(args[0])))
	case name == "JSON":
		t.set(plugins.KindJSON, jsonLayout, 0)
	case name == "UUID":
		t.set(plugins.KindString, uuidLayout, 16)
	case name == "IPv4":
		t.set(plugins.KindString, addressLayout, 4)
	case name == "IPv6":
		t.set(plugins.KindString, addressLayout, 16)
	default:
		return fmt.Errorf("weft does not support the type %s", name)
	}
	return nil
}

func (t *valueType) setInteger(isUnsigned bool, bits int) {
	t.set(plugins.KindInt64, integerLayout, bits/8)
	t.isUnsigned, t.lowest, t.highest = isUnsigned, math.MinInt64, math.MaxInt64
	if bits > 64 {
		t.Kind, t.layout, t.Precision = plugins.KindDecimal, decimalLayout, 39*bits/128
		return
	}
	if t.Length = t.size; isUnsigned {
		t.Kind = plugins.KindUint64
	}
	if bits < 64 && isUnsigned {
		t.lowest, t.highest = 0, 1<<bits-1
	} else if bits < 64 {
		t.lowest, t.highest = -1<<(bits-1), 1<<(bits-1)-1
	}
}

func (t *valueType) setTime(name string, args []string) (err error) {
	t.set(plugins.KindTimestamp, timeLayout, 4)
	if t.isUnsigned, t.highest = true, math.MaxUint32*1_000_000; name == "DateTime64" {
		t.size, t.digits, args = 8, int(integer(args[0])), args[1:]
		t.Scale, t.lowest, t.highest = min(t.digits, 6), firstDay*microsPerDay, (lastDay+1)*microsPerDay-1
	}
	if t.digits == 9 {
		t.highest = math.MaxInt64 / 1000
	}
	if len(args) > 0 {
		t.zone, err = time.LoadLocation(unquoted(args[0]))
	}
	return err
}

var namedPart = lazyregexp.New("(?s)^(\\w+|`(?:[^`\\\\]|\\\\.)*`) (.+)$")

func (t *valueType) setNested(name string, args []string) error {
	t.set(plugins.KindJSON, map[string]layout{"Array": arrayLayout, "Map": mapLayout, "Tuple": tupleLayout}[name], 0)
	for _, text := range args {
		if m := namedPart().FindStringSubmatch(text); m != nil {
			t.names, text = append(t.names, unquoted(m[1])), m[2]
		}
		part, err := parseType(text, t.zone)
		if err != nil {
			return err
		}
		t.parts = append(t.parts, part)
	}
	if t.parts == nil || t.layout == mapLayout && t.parts[0].parts != nil {
		return errors.New("weft supports neither empty tuples nor maps with nested keys")
	}
	return nil
}

// arguments splits a list at the commas outside of quotes and parentheses.
func arguments(text string) []string { return splitOutside(text, ',') }

func splitOutside(text string, separator byte) (list []string) {
	var quote byte
	depth, start := 0, 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '\'' || c == '`':
			quote = c
		case c == '(' || c == '[':
			depth++
		case c == ')' || c == ']':
			depth--
		case c == separator && depth == 0:
			list, start = append(list, strings.TrimSpace(text[start:i])), i+1
		}
	}
	if text == "" {
		return nil
	}
	return append(list, strings.TrimSpace(text[start:]))
}

func unquoted(text string) string {
	if len(text) > 1 && (text[0] == '\'' || text[0] == '`') && text[len(text)-1] == text[0] {
		return unescape(text[1 : len(text)-1])
	}
	return text
}

// typeOf returns the type of a column, with its name.
func (c *client) typeOf(of column) (*valueType, error) {
	t, err := parseType(of.typeName, c.zone)
	if err == nil && t.hasJSON() && !c.isAtLeast(24, 10) {
		err = errors.New("the type JSON needs version 24.10 of the server")
	}
	if err != nil {
		hint := remedy.Hint("leave it out with %s. A query can read it with toString or finalizeAggregation", remedy.Drop.To(of.name))
		return nil, fault.Fatal(plugins.ReasonSchema, hint, "column %q: %v", of.name, err)
	}
	t.Name = of.name
	element, _ := t.element()
	if value := cmp.Or(element, t); value.layout == stringLayout && of.comment == binaryComment {
		value.Kind = plugins.KindBytes
	}
	return t, nil
}

// plannedTypes returns the types of columns of the plan. RowBinary has no types, so the table must still have these.
func (c *client) plannedTypes(planned []plugins.Column, current []column) (types []*valueType, _ error) {
	for _, want := range planned {
		at := indexOf(current, want.Name)
		if at < 0 || compact(current[at].typeName) != compact(want.SourceType) {
			return nil, fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "the column %q of %s is no longer of the type %s", want.Name, c.subject(), want.SourceType)
		}
		t, err := c.typeOf(current[at])
		if err != nil {
			return nil, err
		}
		t.Kind, t.zeroForNull = want.Kind, c.isOld() && want.Nullable && !t.Nullable
		t.takesDefault = !c.isOld() && want.Nullable && !t.Nullable
		if element, _ := t.element(); element != nil && want.List != nil {
			element.Kind = want.List.Element.Kind
		}
		t.setDays(firstFarDay, lastFarDay) // limitDates corrects that before a row is written
		types = append(types, t)
	}
	return types, nil
}

func compact(typeName string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(typeName, "`", "")), "")
}
