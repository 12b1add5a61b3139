package jobtext

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Object is a JSON object whose members keep their order.
type Object []Member

// Block is an object with one member on each line.
type Block Object

// Member is a key of an Object, with its value.
type Member struct {
	Key   string
	Value any
}

// Ordered returns the settings in the order of keys. Others follow by name.
func Ordered(settings map[string]any, keys []string) Object {
	place := func(key string) uint { return uint(slices.Index(keys, key)) } // -1 becomes the largest
	var o Object
	for _, key := range slices.SortedFunc(maps.Keys(settings), func(a, b string) int { return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a, b)) }) {
		o = append(o, Member{key, settings[key]})
	}
	return o
}

// lineWidth is the length up to which an object or a list stays on one line.
const lineWidth = 72

// Format returns a value as JSON for people. indent is the indentation of its first line.
func Format(value any, indent string) string {
	var parts []string
	brackets, width := "[]", lineWidth
	if b, isBlock := value.(Block); isBlock {
		value, width = Object(b), 0
	}
	switch v := value.(type) {
	case plugins.Settings:
		return Format(Ordered(v, nil), indent)
	case map[string]any:
		return Format(Ordered(v, nil), indent)
	case Object:
		brackets = "{}"
		for _, m := range v {
			parts = append(parts, Format(m.Key, "")+": "+Format(m.Value, indent+"  "))
		}
	case []Object:
		for _, item := range v {
			parts = append(parts, Format(item, indent+"  "))
		}
	case Raw:
		return string(v)
	case Pairs:
		var o Object
		for i := 0; i+1 < len(v); i += 2 {
			o = append(o, Member{fmt.Sprint(v[i]), v[i+1]})
		}
		return Format(o, indent)
	case []any:
		for _, item := range v {
			parts = append(parts, Format(item, indent+"  "))
		}
	case []string:
		for _, item := range v {
			parts = append(parts, Format(item, ""))
		}
	default:
		var b bytes.Buffer
		e := json.NewEncoder(&b)
		e.SetEscapeHTML(false)
		_ = e.Encode(v) // settings are plain values, and the loader refuses a text with a gap
		return strings.TrimSpace(b.String())
	}
	if line := strings.Join(parts, ", "); len(line) <= width && !strings.Contains(line, "\n") {
		return brackets[:1] + line + brackets[1:]
	}
	inner := "\n" + indent + "  "
	return brackets[:1] + inner + strings.Join(parts, ","+inner) + "\n" + indent + brackets[1:]
}

// File returns the text of a native job with one content. It refuses a setting that is not UTF-8.
func File(name string, setting map[string]any, content Object) ([]byte, error) {
	body := Object{{"content", []Object{content}}}
	if len(setting) > 0 {
		body = append(body, Member{"setting", setting})
	}
	if err := checkUTF8("job", reflect.ValueOf(body)); err != nil {
		return nil, err
	}
	return []byte(Format(Object{{"weft", 1}, {"name", name}, {"job", body}}, "") + "\n"), nil
}

// Pairs is a new object whose members keep their order. Keys and values alternate.
type Pairs []any

// Raw is a new value that is written as it is, such as ${n}.
type Raw string

// Literal returns the string of a job file that stands for a text, even if that looks like a variable.
func Literal(text string) string { return strings.ReplaceAll(text, "${", "$${") }

// HasPlaceholder reports whether a value has {table} or {schema}.
func HasPlaceholder(value any) bool {
	text := Format(value, "")
	return strings.Contains(text, "{table}") || strings.Contains(text, "{schema}")
}
