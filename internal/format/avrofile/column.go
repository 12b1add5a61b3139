package avrofile

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	"github.com/twmb/avro"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// columnReader brings the decoded values of a field into a vector.
type columnReader struct {
	column plugins.Column
	// unreadable says why weft has no type for the field; nil if it has one.
	unreadable error
	clock      hivetype.Clock
	// isLocal marks the times that the writer did not convert to UTC.
	isLocal map[*hivetype.Type]bool
	values  *hivetype.Values
	text    *hivetype.Appender
}

func newColumnReader(field avro.SchemaField, clock hivetype.Clock) *columnReader {
	r := &columnReader{clock: clock, isLocal: map[*hivetype.Type]bool{}, column: plugins.Column{Kind: plugins.KindBytes}}
	t, err := r.typeOf(&field.Type)
	if err == nil {
		t.ID = fieldID(field)
		r.values, err = hivetype.NewValues(t)
	}
	if r.unreadable = err; err == nil {
		r.column, r.text = t.Column(), hivetype.NewAppender(r.values)
	}
	r.column.Name, r.column.Nullable = field.Name, true
	return r
}

// ColumnOf returns the column for a field outside of a file. Each value that is no single one of weft is JSON.
func ColumnOf(field avro.SchemaField) plugins.Column {
	r := newColumnReader(field, hivetype.Clock{})
	if r.unreadable != nil || r.column.Kind == plugins.KindJSON {
		return plugins.Column{Name: field.Name, Kind: plugins.KindJSON, Nullable: true}
	}
	return r.column
}

func (r *columnReader) typeOf(n *avro.SchemaNode) (*hivetype.Type, error) {
	t := &hivetype.Type{}
	var parts []*avro.SchemaNode
	switch {
	case len(n.Branches) > 0:
		branches := slices.DeleteFunc(slices.Clone(n.Branches), func(b avro.SchemaNode) bool { return b.Type == "null" })
		if len(branches) > 1 {
			return nil, errors.New("it is a union of several types")
		}
		return r.typeOf(&append(branches, n.Branches[0])[0])
	case n.Type == "array":
		t.Nesting, parts = hivetype.Array, []*avro.SchemaNode{n.Items}
	case n.Type == "map":
		t.Nesting, parts = hivetype.Map, []*avro.SchemaNode{{Type: "string"}, n.Values}
	case n.Type == "record" && len(n.Fields) > 0:
		t.Nesting = hivetype.Struct
		for _, field := range n.Fields {
			t.Names, parts = append(t.Names, field.Name), append(parts, &field.Type)
		}
	default:
		return t, r.setLeaf(t, n)
	}
	for i, node := range parts {
		part, err := r.typeOf(node)
		if err != nil {
			return nil, err
		}
		if t.Nesting == hivetype.Struct {
			part.ID = fieldID(n.Fields[i])
		}
		t.Parts = append(t.Parts, part)
	}
	return t, nil
}

// fieldID returns the number that Iceberg has given a field; 0 if there is none.
func fieldID(field avro.SchemaField) int {
	text, _ := json.Marshal(field.Props["field-id"]) // it came from JSON
	id, _ := strconv.Atoi(string(text))
	return id
}

// hiveNames are the types of Hive for the primitive and logical types of Avro.
var hiveNames = map[string]string{"null": "string", "boolean": "boolean", "int": "int", "long": "bigint", "float": "float",
	"double": "double", "bytes": "binary", "fixed": "binary", "string": "string", "enum": "string", "date": "date",
	"uuid": "string", "duration": "string"}

// maxDecimalDigits limits the text of a decimal.
const maxDecimalDigits = 1000

func (r *columnReader) setLeaf(t *hivetype.Type, n *avro.SchemaNode) (err error) {
	name := n.Type
	if n.LogicalType != "" && n.OkLogicalType() {
		name = n.LogicalType
	}
	digits := 6
	if strings.HasSuffix(name, "-millis") {
		digits = 3
	}
	switch {
	case hiveNames[name] != "":
		t.Value, err = hivetype.Parse(hiveNames[name])
	case name != n.LogicalType:
		return fmt.Errorf("its type %s is empty or contains itself", name)
	case name == "decimal" && n.Precision <= maxDecimalDigits:
		t.Value = plugins.Column{Kind: plugins.KindDecimal, Precision: n.Precision, Scale: n.Scale}
	case strings.HasPrefix(name, "time-"):
		t.Value = plugins.Column{Kind: plugins.KindTime, Scale: digits}
	case strings.HasPrefix(name, "timestamp-"):
		t.Value = plugins.Column{Kind: r.clock.Kind(), Scale: digits}
	case strings.HasPrefix(name, "local-timestamp-"):
		t.Value, r.isLocal[t] = plugins.Column{Kind: plugins.KindDatetime, Scale: digits}, true
	default:
		return fmt.Errorf("its type %s is not supported", name)
	}
	t.Value.SourceType = strings.ToUpper(t.String())
	return err
}

// append appends a value as the library decoded it.
func (r *columnReader) append(dst *plugins.Vector, value any) error {
	if value == nil || r.values.Type.Nesting == hivetype.Primitive {
		return r.appendLeaf(dst, r.values.Type, value)
	}
	r.values.Reset()
	r.text.Reset()
	if err := r.appendNested(r.values, value); err != nil {
		return err
	}
	dst.Data = r.text.Append(dst.Data)
	dst.EndValue()
	return nil
}

func (r *columnReader) appendNested(dst *hivetype.Values, value any) error {
	if dst.Type.Nesting == hivetype.Primitive {
		return r.appendLeaf(&dst.Leaf, dst.Type, value)
	}
	if value == nil {
		dst.AppendNull()
		return nil
	}
	parts := partsOf(dst.Type, value)
	dst.Lengths = append(dst.Lengths, int32(len(parts)/len(dst.Parts)))
	for i, part := range parts {
		if err := r.appendNested(dst.Parts[i%len(dst.Parts)], part); err != nil {
			return err
		}
	}
	return nil
}

// partsOf returns the elements of an array, the fields of a record, or the keys and values of a
// map in the order of the keys.
func partsOf(t *hivetype.Type, value any) (parts []any) {
	switch v := value.(type) {
	case []any:
		return v
	case avro.ArrayRecord:
		return v
	case map[string]any:
		for _, name := range t.Names {
			parts = append(parts, v[name])
		}
		if t.Nesting == hivetype.Map {
			for _, key := range slices.Sorted(maps.Keys(v)) {
				parts = append(parts, key, v[key])
			}
		}
	}
	return parts
}

func (r *columnReader) appendLeaf(dst *plugins.Vector, t *hivetype.Type, value any) error {
	switch v := value.(type) {
	case nil:
		dst.AppendNull()
	case bool:
		var bit int64
		if v {
			bit = 1
		}
		dst.AppendInt(bit)
	case int32:
		dst.AppendInt(int64(v))
	case int64:
		dst.AppendInt(v)
	case float32:
		dst.AppendFloat(float64(v))
	case float64:
		dst.AppendFloat(v)
	case []byte:
		dst.AppendBytes(v)
	case string:
		dst.AppendString(v)
	case *big.Rat:
		dst.AppendString(v.FloatString(t.Value.Scale))
		fileformat.ToTextForm(dst) // writers do not check the precision
	case [16]byte:
		dst.AppendString(uuid.UUID(v).String())
	case avro.Duration:
		dst.AppendString(v.String())
	case time.Duration:
		dst.AppendInt(v.Microseconds())
	case time.Time:
		r.appendTime(dst, t, v)
	default:
		return fmt.Errorf("%.60v is not of the type %s", v, t)
	}
	return nil
}

func (r *columnReader) appendTime(dst *plugins.Vector, t *hivetype.Type, v time.Time) {
	const secondsPerDay = 86_400
	switch micros, nanos := v.UnixMicro(), v.Nanosecond()%1000; {
	case dst.Kind == plugins.KindDate:
		dst.AppendInt(r.clock.Date(v.Unix() / secondsPerDay))
	case time.UnixMicro(micros).Unix() != v.Unix():
		fileformat.AppendOutOfRange(dst, v.UnixMilli(), "milliseconds")
	case r.isLocal[t]:
		fileformat.AppendTime(dst, micros, nanos)
	default:
		fileformat.AppendTime(dst, r.clock.Time(micros), nanos)
	}
}
