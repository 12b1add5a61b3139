package avrofile

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// writtenCodecs has Avro's name for each value of the setting compress. Every reader has deflate.
var writtenCodecs = map[string]string{"": "deflate", "deflate": "deflate", "zlib": "deflate", "snappy": "snappy", "zstd": "zstandard", "none": "null"}

const millis, micros = "millis", "micros"

func timeUnit(o fileformat.TypedOptions) string {
	if unit, isSet := o.Settings["timestamps"]; isSet {
		return strings.ToLower(fmt.Sprint(unit))
	}
	return millis
}

func check(o fileformat.TypedOptions) error {
	if writtenCodecs[o.Compress] == "" {
		return fmt.Errorf("weft does not write Avro with the compression %q: use deflate, snappy, zstd or none", o.Compress)
	}
	for key := range o.Settings {
		if key != "timestamps" {
			return fmt.Errorf("a writer of avro has no setting %q: it has timestamps", key)
		}
	}
	if unit := timeUnit(o); unit != millis && unit != micros {
		return fmt.Errorf("avro.timestamps is %q: use millis or micros", unit)
	}
	return nil
}

// refuse refuses the rows with a time that its unit would cut.
func refuse(o fileformat.TypedOptions, c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) {
	if !isTime(c.Kind) && !strings.Contains(c.Nested, "timestamp") || timeUnit(o) == micros {
		return
	}
	isCut := func(v *plugins.Vector, i int) bool { return isTime(v.Kind) && !v.IsNull(i) && v.Ints[i]%1000 != 0 }
	for row := range hivetype.RowsWithLeaf(c, v, isCut) {
		refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowConversion,
			Cause: fmt.Sprintf("%.60q has microseconds: the writer's setting avro.timestamps=micros keeps them, but Hive then needs the type string",
				plugins.AppendText(nil, v, row, plugins.AnyScale))})
	}
}

func isTime(kind plugins.Kind) bool {
	return kind == plugins.KindDatetime || kind == plugins.KindTimestamp
}

// writer writes one file. It encodes the records itself, because the library would allocate each value.
type writer struct {
	*ocf.Writer
	// columns hold one value of a nested column at a time. next has the place of the next value in each of their parts.
	columns  []*hivetype.Values
	next     map[*hivetype.Values]int
	isMillis bool
	record   []byte
}

func create(file io.Writer, columns []plugins.Column, o fileformat.TypedOptions) (fileformat.TypedWriter, error) {
	w := &writer{isMillis: timeUnit(o) == millis, next: map[*hivetype.Values]int{}}
	row := &hivetype.Type{Nesting: hivetype.Struct}
	for _, c := range columns {
		values, err := hivetype.ValuesOf(c)
		if err != nil {
			return nil, err
		}
		w.columns = append(w.columns, values)
		row.Names, row.Parts = append(row.Names, c.Name), append(row.Parts, values.Type)
	}
	var err error
	w.Writer, err = beginFile(file, row, o)
	return w, err
}

// beginFile writes the header.
func beginFile(file io.Writer, row *hivetype.Type, o fileformat.TypedOptions) (*ocf.Writer, error) {
	builder := schemaBuilder{timeUnit: timeUnit(o)}
	record, err := builder.record(row)
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(record)
	if err != nil {
		return nil, err
	}
	schema, err := avro.Parse(string(text), avro.WithLaxNames(nil))
	if err != nil {
		return nil, err
	}
	meta := map[string][]byte{"writer.proleptic": []byte("true")}
	if !builder.hasInstant {
		meta["writer.time.zone"] = []byte("UTC") // Hive then shows each time as it is
	}
	options := []ocf.WriterOpt{ocf.WithSchema(string(text)), ocf.WithMetadata(meta)}
	codec, err := newCodec(writtenCodecs[o.Compress])
	if err != nil {
		return nil, err
	}
	if codec != nil {
		options = append(options, ocf.WithCodec(codec.(ocf.Codec)))
	}
	return ocf.NewWriter(file, schema, options...)
}

// Write implements fileformat.TypedWriter.
func (w *writer) Write(columns []plugins.Vector, from, to int) error {
	for row := from; row < to; row++ {
		w.record = w.record[:0]
		for i, values := range w.columns {
			if err := w.addColumn(values, &columns[i], row); err != nil {
				return err
			}
		}
		if _, err := w.Writer.Write(w.record); err != nil {
			return err
		}
	}
	return nil
}

// HeldBytes implements fileformat.TypedWriter. One block is too small to count.
func (w *writer) HeldBytes() int64 { return 0 }

func (w *writer) addColumn(values *hivetype.Values, v *plugins.Vector, row int) error {
	if values.Type.Nesting == hivetype.Primitive || v.IsNull(row) {
		return w.addLeaf(values.Type, v, row)
	}
	values.Reset()
	clear(w.next)
	if err := values.Parse(v.Bytes(row)); err != nil {
		return fmt.Errorf("%.100q is not of the type %s: %w", v.Bytes(row), values.Type, err)
	}
	return w.addNext(values)
}

// The branches of each union.
const nullBranch, valueBranch = 0, 1

// addNext adds the next one of some values.
func (w *writer) addNext(v *hivetype.Values) error {
	i := w.advance(v)
	switch {
	case v.Type.Nesting == hivetype.Primitive:
		return w.addLeaf(v.Type, &v.Leaf, i)
	case v.Lengths[i] == hivetype.Null:
		w.addLong(nullBranch)
		return nil
	}
	w.addLong(valueBranch)
	isList := v.Type.Nesting != hivetype.Struct
	if isList && v.Lengths[i] > 0 {
		w.addLong(int64(v.Lengths[i]))
	}
	for range v.Lengths[i] {
		parts := v.Parts
		if v.Type.Nesting == hivetype.Map {
			w.addBytes(parts[0].Leaf.Bytes(w.advance(parts[0])))
			parts = parts[1:]
		}
		for _, part := range parts {
			if err := w.addNext(part); err != nil {
				return err
			}
		}
	}
	if isList {
		w.addLong(0)
	}
	return nil
}

func (w *writer) advance(v *hivetype.Values) int {
	w.next[v]++
	return w.next[v] - 1
}

func (w *writer) addLeaf(t *hivetype.Type, v *plugins.Vector, i int) error {
	if v.IsNull(i) {
		w.addLong(nullBranch)
		return nil
	}
	w.addLong(valueBranch)
	switch kind := t.Value.Kind; {
	case kind == plugins.KindBool:
		w.record = append(w.record, byte(v.Ints[i]))
	case kind == plugins.KindFloat32:
		w.record = binary.LittleEndian.AppendUint32(w.record, math.Float32bits(float32(v.Floats[i])))
	case kind == plugins.KindFloat64:
		w.record = binary.LittleEndian.AppendUint64(w.record, math.Float64bits(v.Floats[i]))
	case kind == plugins.KindDecimal:
		return w.addDecimal(v.Bytes(i), t.Value.Scale)
	case v.InData():
		w.addBytes(v.Bytes(i))
	case isTime(kind) && w.isMillis:
		w.addLong(v.Ints[i] / 1000)
	default:
		w.addLong(v.Ints[i])
	}
	return nil
}

// addDecimal adds the shortest big-endian integer that has the digits of a decimal.
func (w *writer) addDecimal(text []byte, scale int) error {
	low, high, ok := orc.ParseDecimal(text, scale)
	if !ok {
		return fmt.Errorf("%.60q is no decimal with %d places", text, scale)
	}
	number := binary.BigEndian.AppendUint64(make([]byte, 0, 16), uint64(high))
	number = binary.BigEndian.AppendUint64(number, uint64(low))
	for len(number) > 1 && int8(number[0]) == int8(number[1])>>7 { // the first byte only repeats the sign
		number = number[1:]
	}
	w.addBytes(number)
	return nil
}

func (w *writer) addLong(n int64) { w.record = binary.AppendVarint(w.record, n) }

func (w *writer) addBytes(value []byte) {
	w.addLong(int64(len(value)))
	w.record = append(w.record, value...)
}
