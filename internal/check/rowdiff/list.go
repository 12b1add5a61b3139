package rowdiff

import (
	"bytes"
	"time"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// listNormalizer writes the arrays of one side and the lists of the other as the same JSON.
type listNormalizer struct {
	// element is the kind of the array's elements.
	element plugins.Kind
	// isEmptyForNull says that the lists cannot be NULL, so that a sync writes the empty one.
	isEmptyForNull bool
	converter      *plugins.Converter
	one            plugins.Vector
	refused        plugins.Refusals
}

// newListNormalizer returns nil unless one column has the arrays of PostgreSQL, and the other one may have lists.
func newListNormalizer(array, list plugins.Column, zone *time.Location) *listNormalizer {
	isDeclared := func(c plugins.Column) bool { return c.IsArray() && c.List.Dimensions > 0 }
	if isDeclared(list) {
		array, list = list, array
	}
	if !isDeclared(array) || isDeclared(list) || list.Kind != plugins.KindJSON && list.List == nil {
		return nil
	}
	own := array.List.Element
	to := plugins.Column{Kind: plugins.KindJSON, Nullable: true, List: &plugins.List{Element: Widened(storedElement(own, list))}}
	converter, err := plugins.NewConverter(array, to, zone)
	if err != nil { // no list equals such an array
		return nil
	}
	return &listNormalizer{element: own.Kind, isEmptyForNull: !list.Nullable, converter: converter}
}

// storedElement returns the column into which a writer has converted the elements of an array.
func storedElement(own, list plugins.Column) plugins.Column {
	switch nested := hivetype.ListIn(list); {
	case nested != nil:
		return nested.Element
	case list.List != nil && (own.Kind != plugins.KindDate || list.List.Element.Kind == plugins.KindString):
		return list.List.Element
	}
	return own
}

// appendText appends a value that is not NULL. A store without a schema may have the text of an array in place of its list.
func (n *listNormalizer) appendText(dst []byte, v *plugins.Vector, row int) []byte {
	text := v.Bytes(row)
	switch value := gjson.ParseBytes(text); {
	case value.Type == gjson.String:
		text = []byte(value.Str)
	case v.Kind == plugins.KindJSON, value.IsArray() && gjson.ValidBytes(text):
		return appendJSON(dst, n.appendElements(nil, value))
	}
	n.one.Reset(plugins.KindString)
	n.one.AppendBytes(text)
	n.refused.Reset(1)
	if n.converter.Convert(&n.one, &n.refused); n.refused.Len() > 0 {
		return append(dst, text...)
	}
	return appendJSON(dst, n.appendElements(nil, gjson.ParseBytes(n.one.Bytes(0))))
}

// appendElements gives each time in a list one spelling.
func (n *listNormalizer) appendElements(dst []byte, value gjson.Result) []byte {
	if n.element != plugins.KindDatetime && n.element != plugins.KindTimestamp {
		return append(dst, value.Raw...)
	}
	if value.IsArray() {
		dst = append(dst, '[')
		for _, element := range value.ForEach {
			dst = append(n.appendElements(dst, element), ',')
		}
		return append(bytes.TrimSuffix(dst, []byte(",")), ']')
	}
	var parsed plugins.Vector
	if parsed.Reset(plugins.KindTimestamp); plugins.ParseText(&parsed, []byte(value.Str)) != nil {
		return append(dst, value.Raw...)
	}
	return hivetype.AppendJSON(dst, &parsed, 0)
}
