package jobtext

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// Text is the text of a job file that is being edited. A change replaces only a piece of it, so comments,
// variables, unknown keys and the layout stay. It is not safe for concurrent use.
type Text struct {
	Bytes []byte
	Root  *jsontree.Node
	valid bool
}

// Path leads to a value. Each step is a key (a string) or an index (an int).
type Path []any

// To returns a longer path.
func (p Path) To(steps ...any) Path { return slices.Concat(p, steps) }

// ContentPath returns a path in the job's content, such as that of "reader", "parameter" or "tables", 0.
func ContentPath(steps ...any) Path { return Path{"job", "content", 0}.To(steps...) }

// SettingPath returns a path in job.setting.
func SettingPath(steps ...any) Path { return Path{"job", "setting"}.To(steps...) }

// New reads a text. It may have mistakes.
func New(text string) *Text {
	t := &Text{Bytes: []byte(text)}
	var problems []jsontree.Problem
	t.Root, problems = jsontree.Parse(t.Bytes, jsontree.Lenient)
	t.valid = len(problems) == 0 && t.Root.Kind == jsontree.Object
	return t
}

// String returns the text.
func (t *Text) String() string { return string(t.Bytes) }

// IsValid reports whether the text is a JSON object without duplicate keys. Otherwise every change is refused.
func (t *Text) IsValid() bool { return t.valid }

// IsYAML reports whether the text is YAML, which can be changed only as text.
func (t *Text) IsYAML() bool { return yamltext.IsYAML(t.Bytes) }

// IsNative reports whether the job is in weft's own dialect.
func (t *Text) IsNative() bool { return t.Root.Get("weft") != nil }

// Get returns a value, or nil. A change does not update it.
func (t *Text) Get(path Path) *jsontree.Node {
	if n, rest := t.nearest(path); len(rest) == 0 {
		return n
	}
	return nil
}

// Text returns a string, a number, true or false as text. It is empty for anything else.
func (t *Text) Text(path Path) string {
	if n := t.Get(path); n != nil {
		return n.Text
	}
	return ""
}

// Raw returns a value as it is written, or nothing.
func (t *Text) Raw(path Path) Raw {
	if n := t.Get(path); n != nil {
		return Raw(t.Bytes[n.Start:n.End])
	}
	return ""
}

func (t *Text) nearest(path Path) (*jsontree.Node, Path) {
	n := t.Root
	for ; len(path) > 0; path = path[1:] {
		i := indexOf(n, path[0])
		switch {
		case i < 0:
			return n, path
		case n.Kind == jsontree.Array:
			n = n.Items[i]
		default:
			n = n.Members[i].Value
		}
	}
	return n, nil
}

// indexOf returns the index of the element or member that a step names, or -1.
func indexOf(n *jsontree.Node, step any) int {
	if i, isIndex := step.(int); isIndex && i >= 0 && i < len(n.Items) {
		return i
	}
	return slices.IndexFunc(n.Members, func(m jsontree.Member) bool { return m.Key == step })
}

// Set replaces or adds a value, and the objects and lists above it. value is Pairs, Raw, or what
// encoding/json takes. The index after the last one adds an element.
func (t *Text) Set(path Path, value any) error {
	if raw, isRaw := value.(Raw); isRaw && New(`{"": [`+string(raw)+"]}").Get(Path{""}).Len() != 1 {
		return refuseEdit(path, "the new value is not one JSON value")
	}
	n, rest := t.nearest(path)
	isNull := n.Kind == jsontree.Null
	for i := len(rest) - 1; i > 0 || i == 0 && isNull; i-- {
		if key, isKey := rest[i].(string); isKey {
			value = Object{{key, value}}
		} else if rest[i] == 0 {
			value = []any{value}
		} else {
			return refuseEdit(path, "the list is shorter")
		}
	}
	if len(rest) == 0 || isNull {
		return t.change(path, func() []byte { return jsontree.Replace(t.Bytes, n, Format(value, "")) })
	}
	entry := Format(value, "")
	if key, isKey := rest[0].(string); isKey && n.Kind == jsontree.Object {
		entry = Format(key, "") + ": " + entry
	} else if n.Kind != jsontree.Array || rest[0] != n.Len() {
		return refuseEdit(path, fmt.Sprintf("%s has no place for %v", n.Kind, rest[0]))
	}
	return t.change(path, func() []byte { return jsontree.Insert(t.Bytes, n, n.Len(), entry) })
}

// Insert adds an element to a list, at an index from 0 to its length.
func (t *Text) Insert(list Path, index int, value any) error {
	n := t.Get(list)
	if n == nil || index < 0 || index >= len(n.Items) {
		return t.Set(list.To(index), value)
	}
	return t.change(list, func() []byte { return jsontree.Insert(t.Bytes, n, index, Format(value, "")) })
}

// Remove removes a member or an element, if it exists.
func (t *Text) Remove(path Path) error {
	if len(path) == 0 || t.Get(path) == nil {
		return nil
	}
	parent := t.Get(path[:len(path)-1])
	return t.change(path, func() []byte { return jsontree.Remove(t.Bytes, parent, indexOf(parent, path[len(path)-1])) })
}

// change carries out an edit. It keeps the result only if that is valid.
func (t *Text) change(path Path, edit func() []byte) error {
	if !t.valid {
		return refuseEdit(path, "the text of the job is not valid JSON")
	}
	changed := New(string(edit()))
	if !changed.valid {
		return refuseEdit(path, "the new value is not valid JSON")
	}
	*t = *changed
	return nil
}

// String returns the path as diagnostics name it: job.content[0].reader.
func (p Path) String() string {
	var b strings.Builder
	for _, step := range p {
		if i, isIndex := step.(int); isIndex {
			fmt.Fprintf(&b, "[%d]", i)
		} else {
			fmt.Fprintf(&b, ".%v", step)
		}
	}
	return strings.TrimPrefix(b.String(), ".")
}

func refuseEdit(path Path, why string) error {
	return apierror.From(errcode.New(errcode.Usage, "change "+path.String(), errors.New(why)), nil)
}

// RemoveEmpty removes an object or a list that has nothing in it.
func (t *Text) RemoveEmpty(path Path) error {
	if n := t.Get(path); n != nil && (n.Kind == jsontree.Object || n.Kind == jsontree.Array) && n.Len() == 0 {
		return t.Remove(path)
	}
	return nil
}
