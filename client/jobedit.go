package client

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/yamltext"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// JobText is the text of a job file that is being edited. A change replaces only a piece of it, so comments,
// variables, unknown keys and the layout stay. It is not safe for concurrent use.
type JobText struct {
	text    []byte
	root    *JobNode
	isValid bool
}

// JobNode is a value in a JobText, with its variables unexpanded: Text, Items or Members, and Start and End in bytes.
type JobNode = jsontree.Node

// JobPath leads to a value. Each step is a key (a string) or an index (an int).
type JobPath []any

// To returns a longer path.
func (p JobPath) To(steps ...any) JobPath { return slices.Concat(p, steps) }

// ContentPath returns a path in the job's content, such as that of "reader", "parameter" or "tables", 0.
func ContentPath(steps ...any) JobPath { return JobPath{"job", "content", 0}.To(steps...) }

// SettingPath returns a path in job.setting.
func SettingPath(steps ...any) JobPath { return JobPath{"job", "setting"}.To(steps...) }

// JobObject is a new object whose members keep their order. Keys and values alternate.
type JobObject []any

// JobRaw is a new value that is written as it is, such as ${n}.
type JobRaw string

// Literal returns the string of a job file that stands for a text, even if that looks like a variable.
func Literal(text string) string { return strings.ReplaceAll(text, "${", "$${") }

// NewJobText reads a text. It may have mistakes.
func NewJobText(text string) *JobText {
	t := &JobText{text: []byte(text)}
	var problems []jsontree.Problem
	t.root, problems = jsontree.Parse(t.text, jsontree.Lenient)
	t.isValid = len(problems) == 0 && t.root.Kind == jsontree.Object
	return t
}

// String returns the text.
func (t *JobText) String() string { return string(t.text) }

// IsValid reports whether the text is a JSON object without duplicate keys. Otherwise every change is refused.
func (t *JobText) IsValid() bool { return t.isValid }

// IsYAML reports whether the text is YAML, which can be changed only as text.
func (t *JobText) IsYAML() bool { return yamltext.IsYAML(t.text) }

// IsNative reports whether the job is in weft's own dialect.
func (t *JobText) IsNative() bool { return t.root.Get("weft") != nil }

// Get returns a value, or nil. A change does not update it.
func (t *JobText) Get(path JobPath) *JobNode {
	if n, rest := t.nearest(path); len(rest) == 0 {
		return n
	}
	return nil
}

// Text returns a string, a number, true or false as text. It is empty for anything else.
func (t *JobText) Text(path JobPath) string {
	if n := t.Get(path); n != nil {
		return n.Text
	}
	return ""
}

// Raw returns a value as it is written, or nothing.
func (t *JobText) Raw(path JobPath) JobRaw {
	if n := t.Get(path); n != nil {
		return JobRaw(t.text[n.Start:n.End])
	}
	return ""
}

func (t *JobText) nearest(path JobPath) (*JobNode, JobPath) {
	n := t.root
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
func indexOf(n *JobNode, step any) int {
	if i, isIndex := step.(int); isIndex && i >= 0 && i < len(n.Items) {
		return i
	}
	return slices.IndexFunc(n.Members, func(m jsontree.Member) bool { return m.Key == step })
}

// Set replaces or adds a value, and the objects and lists above it. value is a JobObject, a JobRaw, or what
// encoding/json takes. The index after the last one adds an element.
func (t *JobText) Set(path JobPath, value any) error {
	if raw, isRaw := value.(JobRaw); isRaw && NewJobText(`{"": [`+string(raw)+"]}").Get(JobPath{""}).Len() != 1 {
		return refuseEdit(path, "the new value is not one JSON value")
	}
	n, rest := t.nearest(path)
	isNull := n.Kind == jsontree.Null
	for i := len(rest) - 1; i > 0 || i == 0 && isNull; i-- {
		if key, isKey := rest[i].(string); isKey {
			value = object{{key, value}}
		} else if rest[i] == 0 {
			value = []any{value}
		} else {
			return refuseEdit(path, "the list is shorter")
		}
	}
	if len(rest) == 0 || isNull {
		return t.change(path, func() []byte { return jsontree.Replace(t.text, n, jobText(value, "")) })
	}
	entry := jobText(value, "")
	if key, isKey := rest[0].(string); isKey && n.Kind == jsontree.Object {
		entry = jobText(key, "") + ": " + entry
	} else if n.Kind != jsontree.Array || rest[0] != n.Len() {
		return refuseEdit(path, fmt.Sprintf("%s has no place for %v", n.Kind, rest[0]))
	}
	return t.change(path, func() []byte { return jsontree.Insert(t.text, n, n.Len(), entry) })
}

// Insert adds an element to a list, at an index from 0 to its length.
func (t *JobText) Insert(list JobPath, index int, value any) error {
	n := t.Get(list)
	if n == nil || index < 0 || index >= len(n.Items) {
		return t.Set(list.To(index), value)
	}
	return t.change(list, func() []byte { return jsontree.Insert(t.text, n, index, jobText(value, "")) })
}

// Remove removes a member or an element, if it exists.
func (t *JobText) Remove(path JobPath) error {
	if len(path) == 0 || t.Get(path) == nil {
		return nil
	}
	parent := t.Get(path[:len(path)-1])
	return t.change(path, func() []byte { return jsontree.Remove(t.text, parent, indexOf(parent, path[len(path)-1])) })
}

// change keeps the result of an edit only if it is valid.
func (t *JobText) change(path JobPath, edit func() []byte) error {
	if !t.isValid {
		return refuseEdit(path, "the text of the job is not valid JSON")
	}
	changed := NewJobText(string(edit()))
	if !changed.isValid {
		return refuseEdit(path, "the new value is not valid JSON")
	}
	*t = *changed
	return nil
}

// String returns the path as diagnostics name it: job.content[0].reader.
func (p JobPath) String() string {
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

func refuseEdit(path JobPath, why string) error {
	return publicError(errcode.New(errcode.Usage, "change "+path.String(), errors.New(why)), nil)
}
