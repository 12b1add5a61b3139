package jsontree

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"slices"
	"strconv"
	"strings"
)

// Kind says what a Node is.
type Kind uint8

// The kinds of JSON values.
const (
	Null Kind = iota
	Bool
	Number
	String
	Array
	Object
)

// String returns the kind as an error message names it.
func (k Kind) String() string {
	return [...]string{"null", "true or false", "a number", "a string", "a list", "an object"}[k]
}

// Node is one value of a JSON text.
type Node struct {
	// Kind says which of the other fields count.
	Kind Kind
	// Text is the value of a String (decoded), the literal of a Number, and
	// "true" or "false".
	Text string
	// Items are the elements of an Array.
	Items []*Node
	// Members are the members of an Object in their order, duplicates
	// included.
	Members []Member
	// Start and End bound the value in the text parsed, in bytes.
	Start, End int
}

// Member is one name and value of an object.
type Member struct {
	// Key is the decoded name; KeyStart and KeyEnd bound it in the text.
	Key              string
	KeyStart, KeyEnd int
	// Value is never nil.
	Value *Node
}

// Get returns the value of the last member called key, or nil if there is
// none or n is no object. It may be called on nil.
func (n *Node) Get(key string) *Node {
	if m := n.Member(key); m != nil {
		return m.Value
	}
	return nil
}

// Member returns the last member called key, or nil.
func (n *Node) Member(key string) *Member {
	if n == nil {
		return nil
	}
	for i := len(n.Members) - 1; i >= 0; i-- {
		if n.Members[i].Key == key {
			return &n.Members[i]
		}
	}
	return nil
}

// MembersByKey returns the result of Member for all keys, in linear time.
func (n *Node) MembersByKey() map[string]*Member {
	members := make(map[string]*Member, len(n.Members))
	for i := range n.Members {
		members[n.Members[i].Key] = &n.Members[i]
	}
	return members
}

// At follows a path of names and indices, "connection[0].table", and returns
// what stands there, or nil.
func (n *Node) At(path string) *Node {
	found, rest := n.Nearest(path)
	if rest != "" {
		return nil
	}
	return found
}

// Nearest follows path as far as possible. It returns the last node and the rest of the
// path, which is "" if all was found.
func (n *Node) Nearest(path string) (found *Node, rest string) {
	for path != "" {
		step, after := cutStep(path)
		next := n.step(step)
		if next == nil {
			return n, path
		}
		n, path = next, after
	}
	return n, ""
}

// cutStep takes "name" or "[3]" off a path, with the dot that follows.
func cutStep(path string) (step, rest string) {
	if path[0] == '[' {
		if end := strings.IndexByte(path, ']'); end > 0 {
			return path[:end+1], strings.TrimPrefix(path[end+1:], ".")
		}
	}
	for i := 0; i < len(path); i++ {
		switch {
		case path[i] == '.':
			return path[:i], path[i+1:]
		case path[i] == '[' && i > 0:
			return path[:i], path[i:]
		}
	}
	return path, ""
}

func (n *Node) step(step string) *Node {
	if n == nil {
		return nil
	}
	if n.Kind == Array && strings.HasPrefix(step, "[") {
		i, err := strconv.Atoi(strings.Trim(step, "[]"))
		if err != nil || i < 0 || i >= len(n.Items) {
			return nil
		}
		return n.Items[i]
	}
	return n.Get(step)
}

// Scalar reports whether the node is neither list nor object.
func (n *Node) Scalar() bool { return n.Kind != Array && n.Kind != Object }

// AppendJSON appends the node as standard JSON without white space. Of
// duplicate members the last one is written, at the place of the first.
func (n *Node) AppendJSON(dst []byte) []byte {
	switch n.Kind {
	case Bool:
		return append(dst, n.Text...)
	case Number:
		return append(dst, n.Text...)
	case String:
		return appendString(dst, n.Text)
	case Array:
		dst = append(dst, '[')
		for i, item := range n.Items {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = item.AppendJSON(dst)
		}
		return append(dst, ']')
	case Object:
		return n.appendObject(dst)
	}
	return append(dst, "null"...)
}

func (n *Node) appendObject(dst []byte) []byte {
	dst = append(dst, '{')
	unwritten := n.MembersByKey()
	for i, m := range n.Members {
		last := unwritten[m.Key]
		if last == nil {
			continue
		}
		if i > 0 {
			dst = append(dst, ',')
		}
		delete(unwritten, m.Key)
		dst = append(appendString(dst, m.Key), ':')
		dst = last.Value.AppendJSON(dst)
	}
	return append(dst, '}')
}

// JSON returns the node as standard JSON.
func (n *Node) JSON() json.RawMessage { return n.AppendJSON(nil) }

// storedEscapes respells some control characters. Targets store digests of a job's settings, which depend on these bytes.
var storedEscapes = strings.NewReplacer(`\\`, `\\`, `\b`, `\u0008`, `\f`, `\u000c`, `\r`, `\u000d`, "\x7f", `\u007f`)

// appendString quotes s for JSON. A byte that is no UTF-8 becomes U+FFFD, so the error about it is ignored.
func appendString(dst []byte, s string) []byte {
	start := len(dst)
	dst, _ = jsontext.AppendQuote(dst, s)
	if bytes.ContainsAny(dst[start:], "\\\x7f") {
		return append(dst[:start], storedEscapes.Replace(string(dst[start:]))...)
	}
	return dst
}

// Quote returns s as a JSON string without its quotes, to be put inside one.
func Quote(s string) string {
	quoted := appendString(nil, s)
	return string(quoted[1 : len(quoted)-1])
}

// Value returns the node as plain Go values: nil, bool, json.Number, string,
// []any, map[string]any.
func (n *Node) Value() any {
	switch n.Kind {
	case Bool:
		truth, _ := strconv.ParseBool(n.Text)
		return truth
	case Number:
		return json.Number(n.Text)
	case String:
		return n.Text
	case Array:
		list := make([]any, 0, len(n.Items))
		for _, item := range n.Items {
			list = append(list, item.Value())
		}
		return list
	case Object:
		object := make(map[string]any, len(n.Members))
		for _, m := range n.Members {
			object[m.Key] = m.Value.Value()
		}
		return object
	}
	return nil
}

// JoinPath appends a key to a path such as "job.setting", which may be empty.
func JoinPath(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}

// IsEmpty reports whether a value means "not set" in FlinkX and DataX jobs.
func IsEmpty(n *Node) bool {
	return n.Kind == Null || n.Text == "" && len(n.Items)+len(n.Members) == 0
}

// WithMember returns a copy of members that ends with m, in place of those with its key. A null is left out.
func WithMember(members []Member, m Member) []Member {
	members = slices.DeleteFunc(slices.Clone(members), func(other Member) bool { return other.Key == m.Key })
	if m.Value == nil || m.Value.Kind == Null {
		return members
	}
	return append(members, m)
}
