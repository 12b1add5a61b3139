package mongodb

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// A field may have another type in each document. So a column of texts takes every value, and a column of another type
// also takes the texts that spell one of its values. That is not so for _id, because 1 and "1" would become one key.

// appendMixed appends a value of any type, if the column can hold it without a loss.
func (d *decoder) appendMixed(v *plugins.Vector, c *plugins.Column, value bson.RawValue) error {
	text, isText := value.StringValueOK()
	switch {
	case c.Kind == plugins.KindString && !hasOwnText(value):
		return d.appendAsText(v, value)
	case c.Kind == plugins.KindString:
		return appendString(v, value)
	case isText:
		if spelled := spelledValue(text, c.Kind); spelled != nil {
			value.Type, value.Value, _ = bson.MarshalValue(spelled) // each of these types has an encoder
		}
	}
	if err := appendValue(v, c, value); err != nil {
		return fmt.Errorf("%w; the type string takes every value", err)
	}
	return nil
}

// hasOwnText reports whether appendString takes the type of a value.
func hasOwnText(value bson.RawValue) bool {
	subtype, data, _ := value.BinaryOK()
	return value.Type == bson.TypeString || value.Type == bson.TypeObjectID || value.Type == bson.TypeDecimal128 || subtype == bson.TypeBinaryUUID && len(data) == 16
}

// appendAsText writes numbers, booleans and dates as people do, and all else as Extended JSON.
func (d *decoder) appendAsText(v *plugins.Vector, value bson.RawValue) (err error) {
	var text string
	switch at, isDate := value.TimeOK(); {
	case value.Type == bson.TypeInt32 || value.Type == bson.TypeInt64:
		text = strconv.FormatInt(value.AsInt64(), 10)
	case value.Type == bson.TypeDouble:
		text = doubleText(value.Double())
	case isDate && at.UTC().Year() >= 1 && at.UTC().Year() <= 9999:
		text = at.UTC().Format(time.RFC3339Nano)
	default:
		text, err = extendedJSON(value, d.isCanonical)
	}
	if err == nil {
		v.AppendString(text)
	}
	return err
}

// doubleText gives a whole number the text that it has as an integer. The shell stores most numbers as doubles.
func doubleText(x float64) string {
	if text, err := json.Marshal(x); err == nil {
		return string(text)
	}
	return strings.NewReplacer("+Inf", "Infinity", "Inf", "Infinity").Replace(fmt.Sprint(x))
}

// plainNumber has no zero at its start, which would be lost.
var plainNumber = lazyregexp.New(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?$`)

// spelledValue returns the value that a text spells for a kind of column; nil if there is none.
func spelledValue(text string, kind plugins.Kind) any {
	switch kind {
	case plugins.KindBool:
		if text == "true" || text == "false" {
			return text == "true"
		}
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal:
		if number, err := bson.ParseDecimal128(text); err == nil && plainNumber().MatchString(text) {
			return number
		}
	case plugins.KindFloat32, plugins.KindFloat64:
		if !plainNumber().MatchString(text) {
			return nil
		}
		if strings.Contains(text, ".") {
			text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
		}
		if x, err := strconv.ParseFloat(text, 64); err == nil && strconv.FormatFloat(x, 'f', -1, 64) == text {
			return x
		}
	case plugins.KindDate:
		if day, err := time.Parse(time.DateOnly, text); err == nil {
			return bson.NewDateTimeFromTime(day)
		}
	case plugins.KindDatetime, plugins.KindTimestamp:
		if at, err := time.Parse(time.RFC3339, text); err == nil && at.Nanosecond()%int(time.Millisecond) == 0 {
			return bson.NewDateTimeFromTime(at)
		}
	}
	return nil
}

// gather follows a path through arrays. An array gives the list of what the rest of the path finds in its items.
func gather(value bson.RawValue, steps []string) (_ bson.RawValue, exists bool, err error) {
	if len(steps) == 0 {
		return value, true, nil
	}
	if _, isItem := fieldpath.Item(steps[0]); isItem || value.Type != bson.TypeArray {
		if value, exists = (fields{}).Child(value, steps[0]); !exists {
			return value, false, nil
		}
		return gather(value, steps[1:])
	}
	items, err := value.Array().Values()
	list := bson.A{}
	for _, item := range items {
		found, exists, failure := gather(item, steps)
		if err = errors.Join(err, failure); exists {
			list = append(list, found)
		}
	}
	kind, data, failure := bson.MarshalValue(list)
	return bson.RawValue{Type: kind, Value: data}, true, errors.Join(err, failure)
}

// countReplacedBytes counts the values of the last row in whose JSON the driver has replaced bytes that are no UTF-8.
func (d *decoder) countReplacedBytes(b *plugins.Batch, document bson.Raw) {
	for i := range d.columns {
		v := &b.Columns[i]
		if v.Kind != plugins.KindJSON && v.Kind != plugins.KindString || v.IsNull(b.Rows) || !bytes.Contains(v.Bytes(b.Rows), []byte(`\ufffd`)) {
			continue
		}
		if hasInvalidText(bson.RawValue{Type: bson.TypeEmbeddedDocument, Value: document}) {
			b.Adjusted.Add(b.Rows, d.columns[i].Name, "bytes that are no UTF-8 replaced by U+FFFD")
		}
	}
}

func hasInvalidText(value bson.RawValue) bool {
	if text, isText := value.StringValueOK(); isText {
		return !utf8.ValidString(text)
	}
	if value.Type != bson.TypeEmbeddedDocument && value.Type != bson.TypeArray {
		return false
	}
	elements, _ := bson.Raw(value.Value).Elements() // the server has sent it
	return slices.ContainsFunc(elements, func(e bson.RawElement) bool { return !utf8.ValidString(e.Key()) || hasInvalidText(e.Value()) })
}
