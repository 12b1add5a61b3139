package plugins

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
)

// This file fills a column with Column.IsInline.

// IsArrayText reports whether a column has the texts of PostgreSQL's arrays. Those of boxes have another delimiter.
func (c Column) IsArrayText() bool {
	return c.Kind == KindString && strings.HasSuffix(c.SourceType, "[]") && c.SourceType != "box[]"
}

// inlineRule returns nil if the usual rule applies.
func inlineRule(from, to Column) func(*Converter, *Vector, *Vector, int) problem {
	switch {
	case !to.IsInline:
		return nil
	case from.IsArrayText():
		element, _, _ := strings.Cut(strings.TrimSuffix(from.SourceType, "[]"), "(")
		return arrayToJSON(element)
	case from.Kind == KindJSON:
		return jsonToLine
	}
	return nil
}

// jsonToLine takes the null of JSON for NULL, as the readers of the line will.
func jsonToLine(_ *Converter, dst, src *Vector, i int) problem {
	line := bytes.NewBuffer(dst.Data)
	switch {
	case json.Compact(line, src.Bytes(i)) != nil:
		return noForm
	case string(line.Bytes()[len(dst.Data):]) == "null":
		dst.AppendNull()
	default:
		dst.Data = line.Bytes()
		dst.EndValue()
	}
	return fine
}

// arrayToJSON refuses an array that does not begin at 1, because a list cannot say so.
func arrayToJSON(element string) func(*Converter, *Vector, *Vector, int) problem {
	isBare := slices.Contains([]string{"smallint", "integer", "bigint", "oid", "numeric", "real", "double precision", "json", "jsonb"}, element)
	appendElement := func(dst []byte, v *Vector, i int) []byte {
		if element == "boolean" {
			return strconv.AppendBool(dst, string(v.Bytes(i)) == "t")
		}
		if list := bytes.NewBuffer(dst); isBare && json.Compact(list, v.Bytes(i)) == nil { // NaN and Infinity become strings
			return list.Bytes()
		}
		return appendJSONText(dst, string(v.Bytes(i)))
	}
	var array arrayText
	return func(_ *Converter, dst, src *Vector, i int) problem {
		if !array.parse(src.Bytes(i)) {
			return noForm
		}
		dst.Data = array.appendList(dst.Data, &array.elements, appendElement)
		dst.EndValue()
		return fine
	}
}
