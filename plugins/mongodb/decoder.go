package mongodb

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/plugins"
)

const millisPerDay = 86_400_000

// decoder turns documents into rows.
type decoder struct {
	columns  []plugins.Column
	paths    []fieldpath.Path
	maxBytes int
	// hasIDTexts is that of all columns of the plan, of which a decoder may have only some.
	hasIDTexts, isCanonical bool
	isStrict                bool        // that of the reader
	old                     *oldDecoder // nil in native jobs
}

func (r *reader) newDecoder(columns []plugins.Column) *decoder {
	d := &decoder{columns: columns, maxBytes: r.setup.MaxRowBytes, hasIDTexts: hasIDTexts(r.setup.Columns), isCanonical: r.config.JSONFormat == canonical,
		isStrict: r.isStrict}
	for _, c := range columns {
		d.paths = append(d.paths, fieldpath.Parse(c.Name))
	}
	return d
}

func (d *decoder) decode(b *plugins.Batch, document bson.Raw) {
	if len(document) > d.maxBytes {
		cause := fmt.Sprintf("document %s has %d bytes; maxRowBytes is %d", document.Lookup(idField), len(document), d.maxBytes)
		b.Refuse(plugins.RowError{Code: plugins.RowTooLarge, Cause: cause, Values: d.keyOf(document)}, len(document))
		return
	}
	d.appendRow(b, document)
}

func (d *decoder) appendRow(b *plugins.Batch, document bson.Raw) {
	for i := range d.columns {
		if err := d.appendField(&b.Columns[i], i, document); err != nil {
			refusal := plugins.RowError{Column: d.columns[i].Name, Code: plugins.RowConversion, Cause: err.Error(), Raw: document.String(), Values: d.keyOf(document)}
			b.Refuse(refusal, len(document))
			return
		}
	}
	d.countReplacedBytes(b, document)
	b.EndRow(len(document))
}

// keyOf returns plugins.RowError.Values.
func (d *decoder) keyOf(document bson.Raw) string {
	i := slices.IndexFunc(d.columns, func(c plugins.Column) bool { return c.Name == idField })
	if i < 0 {
		return ""
	}
	key := plugins.NewBatch(d.columns[i : i+1])
	if d.appendField(&key.Columns[0], i, document) != nil {
		return ""
	}
	return plugins.RawOf(d.columns[i:i+1], key.Columns, 0)
}

func (d *decoder) appendField(v *plugins.Vector, i int, document bson.Raw) error {
	c := &d.columns[i]
	value := bson.RawValue{Type: bson.TypeEmbeddedDocument, Value: document}
	switch {
	case d.old != nil:
		return d.old.appendField(v, c, i, document)
	case c.Name == bsonColumn && c.Kind == plugins.KindBytes:
		v.AppendBytes(document)
		return nil
	case c.Name == idField && d.hasIDTexts:
		return appendID(v, document.Lookup(idField))
	case c.Name != documentColumn:
		field, exists, err := fieldpath.Find(fields{}, value, d.paths[i])
		if err != nil && !d.isStrict && (c.Kind == plugins.KindString || c.Kind == plugins.KindJSON) { // the path has met an array
			field, exists, err = gather(value, strings.Split(c.Name, "."))
		}
		if err != nil {
			return err
		}
		value = field
		if !exists || value.Type == bson.TypeNull {
			v.AppendNull()
			return nil
		}
	}
	if c.List != nil {
		return appendStoredList(v, c, value)
	}
	if c.Kind != plugins.KindJSON && c.Name != idField && !d.isStrict {
		return d.appendMixed(v, c, value)
	}
	if c.Kind != plugins.KindJSON || !d.isCanonical {
		return appendValue(v, c, value)
	}
	text, err := extendedJSON(value, true)
	if err == nil {
		v.AppendString(text)
	}
	return err
}

func appendValue(v *plugins.Vector, c *plugins.Column, value bson.RawValue) error {
	isInteger := value.Type == bson.TypeInt32 || value.Type == bson.TypeInt64
	switch kind := c.Kind; {
	case kind == plugins.KindJSON:
		text, err := relaxedJSON(value)
		if err != nil {
			return err
		}
		v.AppendString(text)
	case kind == plugins.KindString:
		return appendString(v, value)
	case kind == plugins.KindBool && value.Type == bson.TypeBoolean:
		v.AppendInt(int64(value.Value[0]))
	case kind == plugins.KindInt64 && isInteger:
		v.AppendInt(value.AsInt64())
	case kind == plugins.KindFloat64 && value.Type == bson.TypeDouble:
		v.AppendFloat(value.Double())
	case kind == plugins.KindFloat64 && isInteger && value.AsInt64() >= -1<<53 && value.AsInt64() <= 1<<53:
		v.AppendFloat(float64(value.AsInt64()))
	case kind == plugins.KindFloat32 && value.Type == bson.TypeDouble && fitsFloat32(value.Double()):
		v.AppendFloat(value.Double())
	case kind == plugins.KindBytes && value.Type == bson.TypeBinary:
		_, data := value.Binary()
		v.AppendBytes(data)
	case kind == plugins.KindTime && value.Type == bson.TypeString:
		return plugins.ParseText(v, []byte(value.StringValue()))
	case value.Type == bson.TypeDateTime && (kind == plugins.KindDate || kind == plugins.KindDatetime || kind == plugins.KindTimestamp):
		return appendDate(v, value.DateTime())
	case value.IsNumber() && (kind == plugins.KindInt64 || kind == plugins.KindUint64 || kind == plugins.KindDecimal):
		return appendExact(v, c, value)
	default:
		return fmt.Errorf("a value of the type %s does not fit %s", value.Type, kind)
	}
	return nil
}

func fitsFloat32(x float64) bool { return float64(float32(x)) == x || math.IsNaN(x) }

func appendString(v *plugins.Vector, value bson.RawValue) error {
	subtype, data, _ := value.BinaryOK()
	switch {
	case value.Type == bson.TypeString:
		text := value.StringValue()
		if !utf8.ValidString(text) {
			return errors.New("the text is no UTF-8")
		}
		v.AppendString(text)
	case value.Type == bson.TypeObjectID:
		v.AppendString(value.ObjectID().Hex())
	case value.Type == bson.TypeDecimal128:
		v.AppendString(value.Decimal128().String())
	case subtype == bson.TypeBinaryUUID && len(data) == 16:
		v.AppendString(binaryText(subtype, data))
	default:
		return fmt.Errorf("a value of the type %s is no string; give the column the type of its values, or json", value.Type)
	}
	return nil
}

func appendDate(v *plugins.Vector, millis int64) error {
	switch year := time.UnixMilli(millis).UTC().Year(); {
	case year < 1 || year > 9999:
		return fmt.Errorf("the year %d is not between 1 and 9999", year)
	case v.Kind != plugins.KindDate:
		v.AppendInt(millis * 1000)
	case millis%millisPerDay != 0:
		return errors.New("the date has a time of day")
	default:
		v.AppendInt(millis / millisPerDay)
	}
	return nil
}

// appendExact appends a number to an integer or decimal column, unless that would change it.
func appendExact(v *plugins.Vector, c *plugins.Column, value bson.RawValue) error {
	var text string
	switch value.Type {
	case bson.TypeDecimal128:
		text = value.Decimal128().String()
	case bson.TypeDouble:
		text = strconv.FormatFloat(value.Double(), 'f', -1, 64)
		if !strings.Contains(text, ".") { // all digits of a large integer
			text = strconv.FormatFloat(value.Double(), 'f', 0, 64)
		}
	default:
		text = strconv.FormatInt(value.AsInt64(), 10)
	}
	number, ok := new(big.Rat).SetString(text)
	if !ok {
		return fmt.Errorf("%s is no finite number", text)
	}
	needed, _ := number.FloatPrec()
	scale := c.Scale
	if c.Kind == plugins.KindDecimal && c.Precision == 0 && scale <= 0 {
		scale = needed
	}
	plain := number.FloatString(scale)
	whole, _, _ := strings.Cut(strings.TrimLeft(plain, "-0"), ".")
	if needed > scale || c.Precision > 0 && len(whole) > c.Precision-scale {
		return fmt.Errorf("%s has more digits than the column", text)
	}
	return plugins.ParseText(v, []byte(plain))
}
