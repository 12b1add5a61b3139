package expr

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"unsafe"

	"github.com/tidwall/gjson"
)

// step is a part of a JSON path: a key, or an index if isIndex is set. The index -1 is [*].
type step struct {
	key     string
	index   int
	isIndex bool
}

// parsePath reads $ followed by .key, ['key'], [index] and [*].
func parsePath(path string) (steps []step, ok bool) {
	rest, ok := strings.CutPrefix(path, "$")
	for ok && rest != "" {
		var s step
		switch {
		case rest[0] == '.':
			end := 1 + strings.IndexAny(rest[1:]+".", ".[")
			s.key, rest = rest[1:end], rest[end:]
			ok = s.key != "" && s.key != "*"
		case strings.HasPrefix(rest, "['"), strings.HasPrefix(rest, `["`):
			s.key, rest, ok = strings.Cut(rest[2:], rest[1:2]+"]")
		case strings.HasPrefix(rest, "[*]"):
			s, rest = step{index: -1, isIndex: true}, rest[3:]
		case rest[0] == '[':
			digits, after, closed := strings.Cut(rest[1:], "]")
			index, err := strconv.ParseUint(digits, 10, 31)
			s, rest, ok = step{index: int(index), isIndex: true}, after, closed && err == nil
		default:
			ok = false
		}
		steps = append(steps, s)
	}
	return steps, ok && len(steps) <= maxDepth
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

// follow takes one step. A key applies to each element of an array and gives an array, as in Hive.
func (s step) follow(from gjson.Result) (to gjson.Result) {
	switch {
	case !from.IsArray():
		if !s.isIndex {
			to = member(from, s.key)
		}
	case s.isIndex:
		n := 0
		from.ForEach(func(_, element gjson.Result) bool {
			if n == s.index || s.index < 0 {
				to = element
			}
			n++
			return n != s.index+1
		})
		if s.index < 0 && n > 1 {
			return from
		}
	default:
		var found []byte
		add := func(_, value gjson.Result) bool {
			found = append(append(found, ','), value.Raw...)
			return true
		}
		from.ForEach(func(_, element gjson.Result) bool {
			if value := member(element, s.key); value.IsArray() {
				value.ForEach(add)
			} else if value.Type != gjson.Null {
				add(value, value)
			}
			return true
		})
		if len(found) > 0 {
			to = gjson.Parse("[" + string(found[1:]) + "]")
		}
	}
	return to
}

func getJSONObject(c *compiler, args []*node) *node {
	a := args[0]
	steps, ok := parsePath(c.fixedText(args, 1, "path", "$"))
	if !ok {
		return c.refuse(args[1].at, "a JSON path is $ followed by at most %d of .key, ['key'], [0] and [*]", maxDepth)
	}
	var compact bytes.Buffer
	return c.strict(nullable(typeString), args[:1], func(n *node, rows []row) {
		for _, i := range rows {
			text := a.text(i)
			if !json.Valid(text) {
				n.setNull(i)
				continue
			}
			// The text does not change while the results are in use.
			value := gjson.Parse(unsafe.String(unsafe.SliceData(text), len(text)))
			for _, s := range steps {
				value = s.follow(value)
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
