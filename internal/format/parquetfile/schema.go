package parquetfile

import (
	"fmt"

	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// element describes a group or a leaf of the schema.
func element(name string, repetition format.FieldRepetitionType) format.SchemaElement {
	return format.SchemaElement{Name: name, RepetitionType: thrift.New(repetition)}
}

// leafElement describes the values of a primitive type.
func leafElement(name string, repetition format.FieldRepetitionType, t *hivetype.Type, o options) (format.SchemaElement, error) {
	e, c := element(name, repetition), t.Value
	e.FieldID = int32(t.ID)
	physical := func(t format.Type) { e.Type = thrift.New(t) }
	converted := func(t deprecated.ConvertedType) { e.ConvertedType = thrift.New(t) }
	if t.FixedBytes > 0 {
		physical(format.FixedLenByteArray)
		if e.TypeLength = thrift.New(int32(t.FixedBytes)); c.Kind == plugins.KindString {
			e.LogicalType.Value = &format.UUIDType{}
		}
		return e, nil
	}
	millis := format.TimeUnit{Value: &format.MilliSeconds{}}
	switch {
	case t.Times == hivetype.InInt96:
		physical(format.Int96)
		return e, nil
	case t.Times == hivetype.InMillis && c.Kind == plugins.KindTime:
		physical(format.Int32)
		e.LogicalType.Value = &format.TimeType{IsAdjustedToUTC: true, Unit: millis}
		return e, nil
	case t.Times == hivetype.InMillis:
		physical(format.Int64)
		e.LogicalType.Value = &format.TimestampType{IsAdjustedToUTC: c.Kind == plugins.KindTimestamp, Unit: millis}
		return e, nil
	}
	if c.Kind == plugins.KindTime && t.ID != 0 { // Hive cannot read it
		physical(format.Int64)
		e.LogicalType.Value = &format.TimeType{Unit: format.TimeUnit{Value: &format.MicroSeconds{}}}
		return e, nil
	}
	switch c.Kind {
	case plugins.KindBool:
		physical(format.Boolean)
	case plugins.KindInt64:
		physical(format.Int32)
		switch c.Length {
		case 1:
			converted(deprecated.Int8)
			e.LogicalType.Value = &format.IntType{BitWidth: 8, IsSigned: true}
		case 2:
			converted(deprecated.Int16)
			e.LogicalType.Value = &format.IntType{BitWidth: 16, IsSigned: true}
		case 3, 4:
		default:
			physical(format.Int64)
		}
	case plugins.KindFloat32:
		physical(format.Float)
	case plugins.KindFloat64:
		physical(format.Double)
	case plugins.KindDecimal:
		if c.Precision < 1 || c.Precision > maxPrecision {
			return e, fmt.Errorf("column %q: a decimal in Parquet has 1 to %d digits, not %d", name, maxPrecision, c.Precision)
		}
		physical(format.FixedLenByteArray)
		converted(deprecated.Decimal)
		precision, scale := int32(c.Precision), int32(c.Scale)
		e.TypeLength, e.Precision, e.Scale = thrift.New(int32(decimalBytes(c.Precision))), thrift.New(precision), thrift.New(scale)
		e.LogicalType.Value = &format.DecimalType{Precision: precision, Scale: scale}
	case plugins.KindString, plugins.KindJSON:
		physical(format.ByteArray)
		converted(deprecated.UTF8)
		e.LogicalType.Value = &format.StringType{}
	case plugins.KindBytes:
		physical(format.ByteArray)
	case plugins.KindDate:
		physical(format.Int32)
		converted(deprecated.Date)
		e.LogicalType.Value = &format.DateType{}
	case plugins.KindDatetime, plugins.KindTimestamp:
		physical(format.Int96)
		if isInstant := c.Kind == plugins.KindTimestamp; o.int64Times || isInstant { // INT96 cannot mark a value as an instant
			physical(format.Int64)
			if isInstant {
				converted(deprecated.TimestampMicros)
			}
			e.LogicalType.Value = &format.TimestampType{IsAdjustedToUTC: isInstant, Unit: format.TimeUnit{Value: &format.MicroSeconds{}}}
		}
	default:
		return e, fmt.Errorf("column %q: Parquet has no type for %s", name, c.Kind)
	}
	return e, nil
}

// schemaOf appends the schema of a column and returns the node that writes it.
func (w *writer) schemaOf(name string, repetition format.FieldRepetitionType, t *hivetype.Type, above levels, path []string) (*node, error) {
	path = append(path[:len(path):len(path)], name)
	n := &node{Type: t, levels: above}
	if t.IsRequired {
		repetition = format.Required
	}
	if repetition == format.Optional {
		n.definition++
	}
	if t.Nesting == hivetype.Primitive {
		e, err := leafElement(name, repetition, t, w.options)
		if err != nil {
			return nil, err
		}
		w.schema = append(w.schema, e)
		n.column = w.newColumn(e, t.Value, n.levels, path)
		n.column.isInMillis = t.Times == hivetype.InMillis
		w.columns = append(w.columns, n.column)
		return n, nil
	}
	e := element(name, repetition)
	e.FieldID = int32(t.ID)
	group := func(e format.SchemaElement, children int) {
		e.NumChildren = thrift.New(int32(children))
		w.schema = append(w.schema, e)
	}
	part := func(name string, repetition format.FieldRepetitionType, t *hivetype.Type, above levels, path []string) error {
		p, err := w.schemaOf(name, repetition, t, above, path)
		n.parts = append(n.parts, p)
		return err
	}
	if t.Nesting == hivetype.Struct {
		if len(t.Parts) == 0 {
			return nil, fmt.Errorf("column %q: Parquet has no struct without fields", path[0])
		}
		group(e, len(t.Parts))
		for i, field := range t.Parts {
			if err := part(t.Names[i], format.Optional, field, n.levels, path); err != nil {
				return nil, err
			}
		}
		return n, nil
	}
	inside := levels{definition: n.definition + 1, repetition: n.repetition + 1}
	if t.Nesting == hivetype.Array {
		e.ConvertedType = thrift.New(deprecated.List)
		e.LogicalType.Value = &format.ListType{}
		group(e, 1)
		group(element("list", format.Repeated), 1)
		return n, part("element", format.Optional, t.Parts[0], inside, append(path, "list"))
	}
	e.ConvertedType = thrift.New(deprecated.Map)
	e.LogicalType.Value = &format.MapType{}
	group(e, 1)
	group(element("key_value", format.Repeated), 2)
	path = append(path, "key_value")
	if err := part("key", format.Required, t.Parts[0], inside, path); err != nil {
		return nil, err
	}
	return n, part("value", format.Optional, t.Parts[1], inside, path)
}
