package mongodb

import (
	"math"
	"slices"
	"strconv"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
)

// A key of rowsync has one text for an _id. For a document that is found by its fields, it has the name and the text of each.

// keyOf returns the key of an _id.
func keyOf(id bson.RawValue) []byte { return rowkey.JoinKey(keyText(id)) }

// keyIn returns the key of a document. That is its _id if there are no fields, or if no row could find it by them.
func keyIn(document bson.Raw, fields []string) []byte {
	var texts []string
	for _, name := range fields {
		value := document.Lookup(name)
		if !value.IsNumber() && !slices.Contains(keyTypes, value.Type) {
			return keyOf(document.Lookup(idField))
		}
		texts = append(texts, name, keyText(value))
	}
	if texts == nil {
		return keyOf(document.Lookup(idField))
	}
	return rowkey.JoinKey(texts...)
}

// keyTypes are those that the key of a row can have, beside numbers.
var keyTypes = []bson.Type{bson.TypeString, bson.TypeBinary, bson.TypeBoolean, bson.TypeDateTime}

// keyText gives equal numbers of different types one text, because the server takes them for one value.
func keyText(value bson.RawValue) string {
	x, isDouble := value.DoubleOK()
	switch {
	case value.Type == bson.TypeInt32, value.Type == bson.TypeInt64, isDouble && x == math.Trunc(x) && math.Abs(x) < 1<<63:
		return strconv.FormatInt(value.AsInt64(), 10)
	case math.IsNaN(x): // the index does not keep its bits
		_, value.Value, _ = bson.MarshalValue(math.NaN())
	case value.Type == bson.TypeString:
		return "'" + value.StringValue()
	}
	return "#" + string([]byte{byte(value.Type)}) + string(value.Value)
}

// keyValue is the reverse of keyText.
func keyValue(text string) any {
	switch text[0] {
	case '\'':
		return text[1:]
	case '#':
		return bson.RawValue{Type: bson.Type(text[1]), Value: []byte(text[2:])}
	default:
		number, _ := strconv.ParseInt(text, 10, 64) // keyText has written it
		return number
	}
}

// fieldsOfKey returns the fields from which a key was made.
func fieldsOfKey(key string) (fields bson.D) {
	texts := rowkey.Values(key)
	if len(texts) == 1 {
		return bson.D{{Key: idField, Value: keyValue(*texts[0])}}
	}
	for pair := range slices.Chunk(texts, 2) {
		fields = append(fields, bson.E{Key: *pair[0], Value: keyValue(*pair[1])})
	}
	return fields
}

// withKeys returns a filter for the documents with some keys.
func withKeys(keys []string) bson.M {
	var terms bson.A
	lists := map[string]bson.A{}
	for _, key := range keys {
		if fields := fieldsOfKey(key); len(fields) == 1 {
			lists[fields[0].Key] = append(lists[fields[0].Key], fields[0].Value)
		} else {
			terms = append(terms, fields)
		}
	}
	filter := bson.M{idField: bson.M{"$in": bson.A{}}}
	for name, values := range lists {
		filter = bson.M{name: bson.M{"$in": values}}
		terms = append(terms, filter)
	}
	if len(terms) > 1 || len(terms) > len(lists) {
		return bson.M{"$or": terms}
	}
	return filter
}

// keyProjection selects what keyIn needs.
func (t *target) keyProjection() bson.D {
	projection := bson.D{{Key: idField, Value: 1}}
	for _, name := range t.survey.KeyFields {
		projection = append(projection, bson.E{Key: name, Value: 1})
	}
	return projection
}
