package expr

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"unsafe"

	"github.com/tidwall/gjson"
)

// step is a part of a JSON path: a key, or else indices that follow each other.
type step struct {
	key     string
	indices []int
}

// everyIndex stands for [*].
const everyIndex = -1

// parsePath reads $ followed by .key, ['key'], [index] and [*].
func parsePath(path string) (steps []step, ok bool) {
	rest, ok := strings.CutPrefix(path, "$")
	for parts := 1; ok && rest != ""; parts++ {
		var s step
		switch {
		case rest[0] == '.':
			end := 1 + strings.IndexAny(rest[1:]+".", ".[")
			s.key, rest = rest[1:end], rest[end:]
			ok = s.key != "" && s.key != "*"
		case strings.HasPrefix(rest, "['"), strings.HasPrefix(rest, `["`):
			s.key, rest, ok = strings.Cut(rest[2:], rest[1:2]+"]")
		case strings.HasPrefix(rest, "[*]"):
			s, rest = step{indices: []int{everyIndex}}, rest[3:]
		case rest[0] == '[':
			digits, after, closed := strings.Cut(rest[1:], "]")
			index, err := strconv.ParseUint(digits, 10, 31)
			s, rest, ok = step{indices: []int{int(index)}}, after, closed && err == nil
		default:
			ok = false
		}
		if last := len(steps) - 1; last >= 0 && s.indices != nil && steps[last].indices != nil {
			steps[last].indices = append(steps[last].indices, s.indices...)
		} else {
			steps = append(steps, s)
		}
		ok = ok && parts <= maxDepth
	}
	return steps, ok
}

// member returns the last member of an object with the key.
func member(object gjson.Result, key string) (found gjson.Result) {
	if object.IsObject() {
		object.ForEach(func(name, value gjson.Result) bool {
			if name.Str == key {
				found = value
			}
			return true
		})
	}
	return found
}

// matches collects the values that a step finds.
type matches struct {
	count int
	first gjson.Result
	// list has a comma in front of each value.
	list []byte
}

func (m *matches) add(value gjson.Result) {
	if m.count++; m.count == 1 {
		m.first = value
	}
	m.list = append(append(m.list, ','), value.Raw...)
}

// addElements adds the elements of nested arrays at the indices.
func (m *matches) addElements(from gjson.Result, indices []int) {
	if len(indices) == 0 {
		m.add(from)
	} else if from.IsArray() {
		n := -1
		from.ForEach(func(_, element gjson.Result) bool {
			if n++; n == indices[0] || indices[0] == everyIndex {
				m.addElements(element, indices[1:])
			}
			return n != indices[0]
		})
	}
}

// follow takes one step. As in Hive, indices give an array if they find several values, and a key
// applies to each element of an array and gives an array.
func (m *matches) follow(from gjson.Result, s step) gjson.Result {
	*m = matches{list: m.list[:0]}
	switch {
	case s.indices != nil:
		if m.addElements(from, s.indices); m.count == 1 {
			return m.first
		}
	case from.IsArray():
		from.ForEach(func(_, element gjson.Result) bool {
			if value := member(element, s.key); value.IsArray() {
				m.addElements(value, []int{everyIndex})
			} else if value.Type != gjson.Null {
				m.add(value)
			}
			return true
		})
	default:
		return member(from, s.key)
	}
	if m.count == 0 {
		return gjson.Result{}
	}
	return gjson.Parse("[" + string(m.list[1:]) + "]")
}

// maxJSONDepth is the limit of json.Valid. gjson.Valid is faster, but recurses without a limit.
const maxJSONDepth = 10_000

func getJSONObject(c *compiler, args []*node) *node {
	a := args[0]
	steps, ok := parsePath(c.fixedText(args, 1, "path", "$"))
	if !ok {
		return c.refuse(args[1].at, "a JSON path is $ followed by at most %d of .key, ['key'], [0] and [*]", maxDepth)
	}
	var found matches
	var compact bytes.Buffer
	return c.strict(nullable(typeString), args[:1], func(n *node, rows []row) {
		for _, i := range rows {
			text := a.text(i)
			// The text does not change while the results are in use.
			document := unsafe.String(unsafe.SliceData(text), len(text))
			if short := len(text) <= maxJSONDepth; short && !gjson.Valid(document) || !short && !json.Valid(text) {
				n.setNull(i)
				continue
			}
			value := gjson.Parse(document)
			for _, s := range steps {
				value = found.follow(value, s)
			}
			switch compact.Reset(); {
			case value.Type == gjson.Null:
				n.setNull(i)
			case value.Type == gjson.String:
				n.put(i, append(n.data, value.Str...))
			case value.Type == gjson.JSON && json.Compact(&compact, []byte(value.Raw)) == nil:
				n.put(i, append(n.data, compact.Bytes()...))
			default:
				n.put(i, append(n.data, value.Raw...))
			}
		}
	})
}
