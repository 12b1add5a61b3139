package elasticsearch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// scalarColumn returns the column for a field type whose values are single texts or
// numbers. Documents keep all digits that were sent, so every float is a float64.
func scalarColumn(typ string) (c plugins.Column, ok bool) {
	switch typ {
	case "boolean":
		c.Kind = plugins.KindBool
	case "byte":
		c.Kind, c.Length = plugins.KindInt64, 1
	case "short":
		c.Kind, c.Length = plugins.KindInt64, 2
	case "integer":
		c.Kind, c.Length = plugins.KindInt64, 4
	case "long":
		c.Kind = plugins.KindInt64
	case "unsigned_long":
		c.Kind = plugins.KindUint64
	case "half_float", "float", "double", "scaled_float":
		c.Kind = plugins.KindFloat64
	case "keyword", "constant_keyword", "wildcard", "text", "match_only_text", "search_as_you_type", "semantic_text", "token_count", "ip", "version":
		c.Kind = plugins.KindString
	case "binary":
		c.Kind = plugins.KindBytes
	case "date", "date_nanos":
		c.Kind, c.Scale = plugins.KindTimestamp, plugins.AnyScale
	}
	return c, c.Kind != plugins.KindInvalid
}

func holdsJSON(typ string) bool {
	_, scalar := scalarColumn(typ)
	return !scalar
}

func holdsText(typ string) bool {
	c, _ := scalarColumn(typ)
	return c.Kind == plugins.KindString
}

var (
	// textOrJSONTypes take a text, such as "52.5,13.4", as well as an object or a list.
	textOrJSONTypes = []string{"geo_point", "geo_shape", "ip_range", "completion", "join"}
	jsonTypes       = []string{"object", "nested", "flattened", "flat_object", "dense_vector", "knn_vector",
		"integer_range", "long_range", "float_range", "double_range", "date_range"}
)

func isFieldType(name string) bool {
	return !holdsJSON(name) || slices.Contains(textOrJSONTypes, name) || slices.Contains(jsonTypes, name)
}

// fieldTypeNamed returns the field type that a job means. Old jobs also use types of SQL.
func fieldTypeNamed(name string) (string, error) {
	if name == "" || isFieldType(name) {
		return name, nil
	}
	c, err := plugins.ParseType(name)
	if err != nil {
		return "", fmt.Errorf("type %q is not supported: use a field type such as keyword, text, long, double, boolean, date, binary or object", name)
	}
	return fieldTypeOf(c), nil
}

// keywordLength is the length up to which the server's own mappings index a text as a keyword.
const keywordLength = 256

// fieldTypeOf returns the field type for a column, among those that all versions have.
func fieldTypeOf(c plugins.Column) string {
	switch c.Kind {
	case plugins.KindBool:
		return "boolean"
	case plugins.KindInt64:
		return "long"
	case plugins.KindUint64:
		if c.Length > 0 && c.Length < 8 {
			return "long"
		}
	case plugins.KindFloat32:
		return "float"
	case plugins.KindFloat64, plugins.KindDecimal:
		return "double"
	case plugins.KindString:
		if !c.IsUUID && (c.Length == 0 || c.Length > keywordLength) {
			return "text"
		}
	case plugins.KindBytes:
		return "binary"
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		return "date"
	case plugins.KindJSON:
		return "object"
	}
	return "keyword"
}

func (f field) isDate() bool { return f.typ == "date" || f.typ == "date_nanos" }

func (f field) hasDefaultFormat() bool { return f.format == "" || f.format == defaultDateFormat }

func (f field) isFloat() bool { return f.typ == "double" || strings.HasSuffix(f.typ, "float") }

func isDateType(name string) bool {
	typ, _ := fieldTypeNamed(name)
	return field{typ: typ}.isDate()
}

func isDated(k plugins.Kind) bool {
	return k == plugins.KindDate || k == plugins.KindDatetime || k == plugins.KindTimestamp
}

func isNumber(k plugins.Kind) bool { return k >= plugins.KindInt64 && k <= plugins.KindDecimal }
