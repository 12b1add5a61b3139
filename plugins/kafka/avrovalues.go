package kafka

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	"github.com/twmb/avro"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// appendAvroJSON appends a decoded value as JSON. A union has no wrapper, and bytes are base64.
func appendAvroJSON(dst []byte, node *avro.SchemaNode, value any) []byte {
	start := len(dst)
	dst, isJSON := appendAvroText(dst, node, value)
	if isJSON {
		return dst
	}
	return hivetype.AppendString(dst[:start], string(dst[start:]))
}

// appendAvroText appends the text of a decoded value. isJSON says that it needs no quotes.
func appendAvroText(dst []byte, node *avro.SchemaNode, value any) (_ []byte, isJSON bool) {
	switch v := value.(type) {
	case nil:
		return append(dst, "null"...), true
	case string:
		return append(dst, v...), false
	case bool:
		return strconv.AppendBool(dst, v), true
	case int32:
		return strconv.AppendInt(dst, int64(v), 10), true
	case int64:
		return strconv.AppendInt(dst, v, 10), true
	case float32:
		return appendFloat(dst, float64(v), 32)
	case float64:
		return appendFloat(dst, v, 64)
	case []byte:
		return base64.StdEncoding.AppendEncode(dst, v), false
	case [16]byte:
		return append(dst, uuid.UUID(v).String()...), false
	case *big.Rat:
		digits, _ := v.FloatPrec()
		return append(dst, v.FloatString(max(digits, branchOf(node, "decimal").Scale))...), true
	case time.Duration:
		return appendClock(dst, v), false
	case time.Time:
		if word := cmp.Or(infinityOf(plugins.KindDate, v.Unix()/86_400, 0), infinityOf(plugins.KindDatetime, v.UnixMilli(), time.Millisecond)); word != "" {
			return append(dst, word...), false
		}
		return v.UTC().AppendFormat(dst, layoutOf(branchOf(node, "date", "timestamp", "local-timestamp").LogicalType)), false
	case []any:
		dst = append(dst, '[')
		for _, item := range v {
			dst = append(appendAvroJSON(dst, branchOf(node, "array").Items, item), ',')
		}
		return closeList(dst, ']'), true
	case map[string]any:
		return appendAvroObject(dst, node, v), true
	}
	return fmt.Append(dst, value), false
}

// closeList replaces the comma after the last member.
func closeList(dst []byte, bracket byte) []byte {
	if dst[len(dst)-1] == ',' {
		dst = dst[:len(dst)-1]
	}
	return append(dst, bracket)
}

func appendFloat(dst []byte, x float64, bits int) (_ []byte, isJSON bool) {
	if math.IsInf(x, 0) {
		return append(dst, strings.TrimPrefix(fmt.Sprint(x), "+")+"inity"...), false
	}
	return strconv.AppendFloat(dst, x, 'g', -1, bits), !math.IsNaN(x)
}

// appendClock appends a time of day. That of MySQL may be negative, or have more than 24 hours.
func appendClock(dst []byte, d time.Duration) []byte {
	if d < 0 {
		dst, d = append(dst, '-'), -d
	}
	dst = fmt.Appendf(dst, "%02d", d/time.Hour)
	return time.Time{}.Add(d%time.Hour).AppendFormat(dst, ":04:05.999999999")
}

const localLayout = "2006-01-02T15:04:05.999999999"

func layoutOf(logicalType string) string {
	switch {
	case logicalType == "date":
		return time.DateOnly
	case strings.HasPrefix(logicalType, "local-"):
		return localLayout
	}
	return time.RFC3339Nano
}

// branchesOf returns the types that a node allows. It may be nil, as within a type that contains itself.
func branchesOf(node *avro.SchemaNode) []avro.SchemaNode {
	switch {
	case node == nil:
		return nil
	case node.Branches != nil:
		return node.Branches
	}
	return []avro.SchemaNode{*node}
}

// branchOf returns the first type of a node whose name or logical type begins with one of some words.
func branchOf(node *avro.SchemaNode, words ...string) avro.SchemaNode {
	for _, branch := range branchesOf(node) {
		if slices.ContainsFunc(words, func(word string) bool { return branch.Type == word || strings.HasPrefix(branch.LogicalType, word) }) {
			return branch
		}
	}
	return avro.SchemaNode{}
}

// appendAvroObject appends a record in the order of its fields, or a map in that of its keys.
func appendAvroObject(dst []byte, node *avro.SchemaNode, object map[string]any) []byte {
	dst = append(dst, '{')
	add := func(name string, node *avro.SchemaNode) {
		dst = append(hivetype.AppendString(dst, name), ':')
		dst = append(appendAvroJSON(dst, node, object[name]), ',')
	}
	isMissing := func(field avro.SchemaField) bool {
		_, exists := object[field.Name]
		return !exists
	}
	for _, branch := range branchesOf(node) {
		if branch.Type == "record" && len(branch.Fields) == len(object) && !slices.ContainsFunc(branch.Fields, isMissing) {
			for i := range branch.Fields {
				add(branch.Fields[i].Name, &branch.Fields[i].Type)
			}
			return closeList(dst, '}')
		}
	}
	values := branchOf(node, "map").Values
	for _, name := range slices.Sorted(maps.Keys(object)) {
		add(name, values)
	}
	return closeList(dst, '}')
}
