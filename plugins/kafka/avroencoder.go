package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/big"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	avroName   = lazyregexp.New(`^[A-Za-z_]\w*$`)
	notInNames = lazyregexp.New(`\W|^\d`)
)

// uint64Digits is the precision of the decimal that takes an unsigned number.
const uint64Digits = 20

// avroTypeOf returns the type of a column's values. JSON, and a decimal without a precision, are strings.
func avroTypeOf(c plugins.Column) any {
	logical := func(base, name string) any { return map[string]any{"type": base, "logicalType": name} }
	decimal := func(precision, scale int) any {
		return map[string]any{"type": "bytes", "logicalType": "decimal", "precision": precision, "scale": scale}
	}
	if isList(c) {
		return map[string]any{"type": "array", "items": []any{"null", avroTypeOf(itemsOf(c))}}
	}
	switch c.Kind {
	case plugins.KindBool:
		return "boolean"
	case plugins.KindInt64:
		if c.Length > 0 && c.Length <= 4 {
			return "int"
		}
		return "long"
	case plugins.KindUint64:
		if isSmallUnsigned(c) {
			return "long"
		}
		return decimal(uint64Digits, 0)
	case plugins.KindFloat32:
		return "float"
	case plugins.KindFloat64:
		return "double"
	case plugins.KindBytes:
		return "bytes"
	case plugins.KindDate:
		return logical("int", "date")
	case plugins.KindTime:
		return logical("long", "time-micros")
	case plugins.KindDatetime:
		return logical("long", "local-timestamp-micros")
	case plugins.KindTimestamp:
		return logical("long", "timestamp-micros")
	}
	if hasFixedScale(c) {
		return decimal(c.Precision, c.Scale)
	}
	return "string"
}

func isSmallUnsigned(c plugins.Column) bool { return c.Length > 0 && c.Length < 8 }

func hasFixedScale(c plugins.Column) bool {
	return c.Kind == plugins.KindDecimal && c.Precision > 0 && c.Scale >= 0 && c.Scale <= c.Precision
}

// avroSchemaOf returns the schema of the records. Each field may be null, and has that default. So columns can come and go
// under each rule of compatibility. A further version keeps the name of the record.
func (w *writer) avroSchemaOf(ctx context.Context, e *encoder) (_ sr.Schema, isFirst bool, _ error) {
	fields := []any{}
	for _, i := range e.fields {
		c := e.columns[i]
		if !avroName().MatchString(c.Name) {
			return sr.Schema{}, false, fault.Fatal(plugins.ReasonSchema, remedy.Hint("give it another name with %s and %s",
				remedy.Column, remedy.Drop), "a field of Avro has a name of ASCII letters, digits and _, so it cannot be %q", c.Name)
		}
		fields = append(fields, map[string]any{"name": c.Name, "type": []any{"null", avroTypeOf(c)}, "default": nil})
	}
	g, err := w.openRegistry()
	if err != nil {
		return sr.Schema{}, false, err
	}
	record := map[string]any{"type": "record", "name": notInNames().ReplaceAllString(w.Topic, "_") + "_value", "fields": fields}
	earlier, err := g.versions(ctx, w.Topic+"-value")
	if len(earlier) > 0 && earlier[len(earlier)-1].root.Name != "" {
		last := earlier[len(earlier)-1].root
		record["name"] = last.Name
		if last.Namespace != "" {
			record["namespace"] = last.Namespace
		}
	}
	return sr.Schema{Schema: jsonOf(record)}, len(earlier) == 0, err
}

var incompatibleHint = remedy.Hint("give the columns the types of the subject with %s, change its compatibility, or write another topic", remedy.Column)

// checkAvroSchema changes nothing.
func (w *writer) checkAvroSchema(ctx context.Context, e *encoder) error {
	schema, isFirst, err := w.avroSchemaOf(ctx, e)
	if err != nil || isFirst {
		return err
	}
	const latestVersion = -1
	subject := w.Topic + "-value"
	result, err := w.registry.client.CheckCompatibility(sr.WithParams(ctx, sr.Verbose), subject, latestVersion, schema)
	if err != nil || result.Is {
		return w.registry.failure("check the schema for "+subject, err)
	}
	return fault.Fatal(plugins.ReasonSchema, incompatibleHint, "the columns do not fit the subject %s of the schema registry. %.500s", subject, strings.Join(result.Messages, "; "))
}

// registerAvroSchema returns the id of the schema. It may be repeated.
func (w *writer) registerAvroSchema(ctx context.Context, e *encoder) (int, error) {
	schema, _, err := w.avroSchemaOf(ctx, e)
	if err != nil {
		return 0, err
	}
	const chosenByRegistry = -1
	id, err := w.registry.client.RegisterSchema(ctx, w.Topic+"-value", schema, chosenByRegistry, chosenByRegistry)
	return id, w.registry.failure("register the schema for "+w.Topic+"-value", err)
}

func (e *encoder) appendAvro(dst []byte, b *plugins.Batch, row int) (_ []byte, err error) {
	dst = appendFrame(dst, e.schemaID)
	for _, i := range e.fields {
		if dst, err = e.appendOptionalAvro(dst, e.columns[i], &b.Columns[i], row); err != nil {
			return dst, fmt.Errorf("column %q: %w", e.columns[i].Name, err)
		}
	}
	return dst, nil
}

// appendOptionalAvro appends a union of null and the type of a column.
func (e *encoder) appendOptionalAvro(dst []byte, c plugins.Column, v *plugins.Vector, row int) ([]byte, error) {
	const nullBranch, valueBranch = 0, 2
	switch {
	case v.IsNull(row):
		return append(dst, nullBranch), nil
	case isList(c):
		return e.appendAvroList(append(dst, valueBranch), c, v.Bytes(row))
	}
	return e.appendAvroValue(append(dst, valueBranch), c, v, row)
}

const microsPerDay = 86_400_000_000

func (e *encoder) appendAvroValue(dst []byte, c plugins.Column, v *plugins.Vector, row int) ([]byte, error) {
	appendSized := func(data []byte) []byte { return append(binary.AppendVarint(dst, int64(len(data))), data...) }
	v, row, err := e.parsed(v, row)
	switch {
	case err != nil:
		return dst, err
	case hasFixedScale(c), c.Kind == plugins.KindUint64 && !isSmallUnsigned(c):
		unscaled, err := unscaledBytes(plugins.AppendText(nil, v, row, plugins.AnyScale), c.Scale)
		return appendSized(unscaled), err
	case v.InData():
		return appendSized(v.Bytes(row)), nil
	case c.Kind == plugins.KindBool:
		return append(dst, byte(v.Ints[row])), nil
	case c.Kind == plugins.KindFloat32:
		return binary.LittleEndian.AppendUint32(dst, math.Float32bits(float32(v.Floats[row]))), nil
	case c.Kind == plugins.KindFloat64:
		return binary.LittleEndian.AppendUint64(dst, math.Float64bits(v.Floats[row])), nil
	case c.Kind == plugins.KindTime && (v.Ints[row] < 0 || v.Ints[row] >= microsPerDay):
		return dst, errors.New("a time of Avro is within one day; cast the column as string")
	case c.Kind == plugins.KindInt64 && c.Length > 0 && c.Length <= 4 && v.Ints[row] != int64(int32(v.Ints[row])):
		return dst, fmt.Errorf("%d is no int", v.Ints[row])
	}
	return binary.AppendVarint(dst, v.Ints[row]), nil
}

// unscaledBytes returns the digits of a decimal with a scale, as Java's BigInteger has them in bytes.
func unscaledBytes(text []byte, scale int) ([]byte, error) {
	whole, fraction, _ := strings.Cut(string(text), ".")
	fraction = strings.TrimRight(fraction, "0")
	number, ok := new(big.Int).SetString(whole+fraction+strings.Repeat("0", max(0, scale-len(fraction))), 10)
	if !ok || len(fraction) > scale {
		return nil, fmt.Errorf("%.50s is no decimal with %d digits after the point", text, scale)
	}
	isNegative := number.Sign() < 0
	if isNegative {
		number.Not(number)
	}
	data := number.FillBytes(make([]byte, number.BitLen()/8+1))
	for i := 0; isNegative && i < len(data); i++ {
		data[i] = ^data[i]
	}
	return data, nil
}
