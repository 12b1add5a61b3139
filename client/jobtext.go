package client

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// object is a JSON object whose members keep their order.
type object []member

// block is an object with one member on each line.
type block object

type member struct {
	key   string
	value any
}

// ordered returns the settings in the order of keys. Others follow by name.
func ordered(settings map[string]any, keys []string) object {
	place := func(key string) uint { return uint(slices.Index(keys, key)) } // -1 becomes the largest
	var o object
	for _, key := range slices.SortedFunc(maps.Keys(settings), func(a, b string) int { return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a, b)) }) {
		o = append(o, member{key, settings[key]})
	}
	return o
}

// lineWidth is the length up to which an object or a list stays on one line.
const lineWidth = 72

// jobText returns a value as JSON for people. indent is that of its first line.
func jobText(value any, indent string) string {
	var parts []string
	brackets, width := "[]", lineWidth
	if b, isBlock := value.(block); isBlock {
		value, width = object(b), 0
	}
	switch v := value.(type) {
	case plugins.Settings:
		return jobText(ordered(v, nil), indent)
	case map[string]any:
		return jobText(ordered(v, nil), indent)
	case object:
		brackets = "{}"
		for _, m := range v {
			parts = append(parts, jobText(m.key, "")+": "+jobText(m.value, indent+"  "))
		}
	case []object:
		for _, item := range v {
			parts = append(parts, jobText(item, indent+"  "))
		}
	case JobRaw:
		return string(v)
	case JobObject:
		var o object
		for i := 0; i+1 < len(v); i += 2 {
			o = append(o, member{fmt.Sprint(v[i]), v[i+1]})
		}
		return jobText(o, indent)
	case []any:
		for _, item := range v {
			parts = append(parts, jobText(item, indent+"  "))
		}
	case []string:
		for _, item := range v {
			parts = append(parts, jobText(item, ""))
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

// jobFile returns the text of a native job with one content.
func jobFile(name string, setting map[string]any, content object) []byte {
	body := object{{"content", []object{content}}}
	if len(setting) > 0 {
		body = append(body, member{"setting", setting})
	}
	return []byte(jobText(object{{"weft", 1}, {"name", name}, {"job", body}}, "") + "\n")
}
