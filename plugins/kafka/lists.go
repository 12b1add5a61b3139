package kafka

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// withLists returns the columns as the records have them. With nestedJson an array becomes a list, unless it is in the key.
func (e *encoder) withLists() []plugins.Column {
	columns := slices.Clone(e.columns)
	for _, i := range e.fields {
		c := &columns[i]
		if !e.config.NestedJSON || !c.IsArray() || slices.Contains(e.key, i) {
			continue
		}
		list := plugins.List{Element: c.List.Element, Dimensions: c.List.Dimensions}
		if e.config.Format == formatJSON { // it has no schema
			list.Dimensions, list.TextForMisfit = 0, true
		}
		c.Kind, c.List = plugins.KindJSON, &list
	}
	return columns
}

func isList(c plugins.Column) bool {
	return c.Kind == plugins.KindJSON && c.List != nil && c.List.Dimensions > 0
}

// itemsOf returns the column of the items of a list: its elements, or the lists of its next dimension.
func itemsOf(list plugins.Column) plugins.Column {
	if list.List.Dimensions == 1 {
		return list.List.Element
	}
	return plugins.Column{Kind: plugins.KindJSON, List: &plugins.List{Element: list.List.Element, Dimensions: list.List.Dimensions - 1}}
}

// parseItems returns the items of a list that a converter has made.
func parseItems(items plugins.Column, list []byte) (*plugins.Vector, error) {
	v := new(plugins.Vector)
	v.Reset(items.Kind)
	for _, item := range gjson.ParseBytes(list).ForEach {
		text := []byte(item.Raw)
		if items.Kind != plugins.KindJSON {
			text = hivetype.Unquote(text)
		}
		if item.Type == gjson.Null {
			v.AppendNull()
		} else if err := plugins.ParseText(v, text); err != nil {
			return nil, err
		}
	}
	return v, nil
}

// appendAvroList writes one block of items, and the empty one that ends an array.
func (e *encoder) appendAvroList(dst []byte, c plugins.Column, list []byte) ([]byte, error) {
	items := itemsOf(c)
	v, err := parseItems(items, list)
	if err != nil {
		return dst, err
	}
	if v.Len() > 0 {
		dst = binary.AppendVarint(dst, int64(v.Len()))
	}
	for i := 0; i < v.Len() && err == nil; i++ {
		dst, err = e.appendOptionalAvro(dst, items, v, i)
	}
	return append(dst, 0), err
}

// appendList writes each item as Debezium writes a value of its type.
func (e *debeziumEncoder) appendList(dst []byte, t *connectType, c plugins.Column, list []byte) ([]byte, error) {
	items := itemsOf(c)
	v, err := parseItems(items, list)
	dst = append(dst, '[')
	for i := 0; err == nil && i < v.Len(); i++ {
		dst, err = e.appendField(dst, t.Items, items, v, i)
		dst = append(dst, ',')
	}
	return append(bytes.TrimSuffix(dst, []byte(",")), ']'), err
}

// appendField is appendValue for a column that may have lists.
func (e *debeziumEncoder) appendField(dst []byte, t *connectType, c plugins.Column, v *plugins.Vector, row int) ([]byte, error) {
	if isList(c) && !v.IsNull(row) {
		return e.appendList(dst, t, c, v.Bytes(row))
	}
	return e.appendValue(dst, t, v, row)
}

// fieldTypeOf is connectTypeOf for a column that may have lists.
func fieldTypeOf(c plugins.Column, decimals string) connectType {
	if !isList(c) {
		return connectTypeOf(c, decimals)
	}
	items := fieldTypeOf(itemsOf(c), decimals)
	items.Field = ""
	return connectType{Type: "array", Items: &items, Optional: true, Field: c.Name}
}
