package mongodb

import (
	"bytes"
	"fmt"
	"uuid"

	"github.com/tidwall/gjson"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// ownValueOf is valueOf for a column that may have lists or UUIDs.
func ownValueOf(c *plugins.Column, v *plugins.Vector, row int) (any, error) {
	switch {
	case v.IsNull(row):
	case c.IsUUID:
		var id uuid.UUID
		if err := id.UnmarshalText(v.Bytes(row)); err != nil {
			return nil, fmt.Errorf("%.60q is no UUID", v.Bytes(row))
		}
		return bson.Binary{Subtype: bson.TypeBinaryUUID, Data: id[:]}, nil
	case c.List != nil && c.List.TextForMisfit && c.List.Element.Kind != plugins.KindJSON && v.Bytes(row)[0] == '[':
		return arrayOf(&c.List.Element, gjson.ParseBytes(v.Bytes(row)))
	}
	return valueOf(v, row)
}

// arrayOf gives each element of a list the type that a single value would get.
func arrayOf(element *plugins.Column, value gjson.Result) (any, error) {
	if value.Type == gjson.Null {
		return nil, nil
	}
	if !value.IsArray() {
		var one plugins.Vector
		one.Reset(element.Kind)
		if err := plugins.ParseText(&one, hivetype.Unquote([]byte(value.Raw))); err != nil {
			return nil, err
		}
		return ownValueOf(element, &one, 0)
	}
	array := bson.A{}
	for _, item := range value.ForEach {
		converted, err := arrayOf(element, item)
		if err != nil {
			return nil, err
		}
		array = append(array, converted)
	}
	return array, nil
}

// appendStoredList reads a field that a writer has filled from arrays. A string is one for which it had no list.
func appendStoredList(v *plugins.Vector, c *plugins.Column, value bson.RawValue) error {
	if c.Kind == plugins.KindString && value.Type == bson.TypeString {
		return appendString(v, value)
	}
	element := &c.List.Element
	if value.Type == bson.TypeString {
		element = &plugins.Column{Kind: plugins.KindString}
	}
	text, err := appendElements(nil, element, value)
	if err == nil {
		v.AppendBytes(text)
	}
	return err
}

// appendElements undoes arrayOf.
func appendElements(dst []byte, element *plugins.Column, value bson.RawValue) ([]byte, error) {
	switch value.Type {
	case bson.TypeNull:
		return append(dst, "null"...), nil
	case bson.TypeArray:
		items, err := value.Array().Values()
		dst = append(dst, '[')
		for i := 0; i < len(items) && err == nil; i++ {
			dst, err = appendElements(dst, element, items[i])
			dst = append(dst, ',')
		}
		return append(bytes.TrimSuffix(dst, []byte(",")), ']'), err
	}
	var one plugins.Vector
	one.Reset(element.Kind)
	if err := appendValue(&one, element, value); err != nil {
		return dst, err
	}
	return plugins.AppendListElement(dst, &one, 0), nil
}

// stringTypeOf returns the type in which the values of a string column are stored.
func stringTypeOf(c *plugins.Column) bson.Type {
	if c.IsUUID {
		return bson.TypeBinary
	}
	return bson.TypeString
}
