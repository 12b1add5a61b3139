package plugins

import (
	"bytes"
	"encoding/json"
	"slices"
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
	var item []byte
	return func(_ *Converter, dst, src *Vector, i int) problem {
		text, list := src.Bytes(i), bytes.NewBuffer(dst.Data)
		if !bytes.HasPrefix(text, []byte("{")) {
			return noForm
		}
		for len(text) > 0 {
			if at := strings.IndexByte("{},", text[0]); at >= 0 {
				list.WriteByte("[],"[at])
				text = text[1:]
				continue
			}
			isQuoted := text[0] == '"'
			item, text = cutElement(item[:0], text)
			switch {
			case !isQuoted && string(item) == "NULL":
				list.WriteString("null")
			case element == "boolean":
				list.WriteString(map[bool]string{true: "true", false: "false"}[string(item) == "t"])
			case isBare && json.Compact(list, item) == nil: // NaN and Infinity become strings
			default:
				writeJSONString(list, item)
			}
		}
		if !json.Valid(list.Bytes()[len(dst.Data):]) {
			return noForm
		}
		dst.Data = list.Bytes()
		dst.EndValue()
		return fine
	}
}

// cutElement appends the first element of the rest of an array, without its quotes and escapes.
func cutElement(dst, text []byte) (element, rest []byte) {
	if text[0] != '"' {
		end := bytes.IndexAny(text, ",}")
		if end < 0 {
			end = len(text)
		}
		return append(dst, text[:end]...), text[end:]
	}
	for i := 1; i < len(text); i++ {
		if text[i] == '"' {
			return dst, text[i+1:]
		}
		if text[i] == '\\' && i+1 < len(text) {
			i++
		}
		dst = append(dst, text[i])
	}
	return dst, nil
}

func writeJSONString(to *bytes.Buffer, text []byte) {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(string(text)) // a string into memory
	to.Truncate(to.Len() - len("\n"))
}
