package client

import (
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// JobObject is a new object whose members keep their order. Keys and values alternate.
type JobObject []any

// JobRaw is a new value that is written as it is, such as ${n}.
type JobRaw string

// Literal returns the string of a job file that stands for a text, even if that looks like a variable.
func Literal(text string) string { return jobtext.Literal(text) }

// JobText is the text of a job file that is being edited. A change replaces only a piece of it, so comments,
// variables, unknown keys and the layout stay. It is not safe for concurrent use.
type JobText struct {
	text jobtext.Text
}

// JobNode is a value in a JobText, with its variables unexpanded: Text, Items or Members, and Start and End in bytes.
type JobNode = jsontree.Node

// JobPath leads to a value. Each step is a key (a string) or an index (an int).
type JobPath []any

// To returns a longer path.
func (p JobPath) To(steps ...any) JobPath { return JobPath(jobtext.Path(p).To(steps...)) }

// ContentPath returns a path in the job's content, such as that of "reader", "parameter" or "tables", 0.
func ContentPath(steps ...any) JobPath { return JobPath(jobtext.ContentPath(steps...)) }

// SettingPath returns a path in job.setting.
func SettingPath(steps ...any) JobPath { return JobPath(jobtext.SettingPath(steps...)) }

// NewJobText reads a text. It may have mistakes.
func NewJobText(text string) *JobText { return publicJobText(jobtext.New(text)) }

// String returns the text.
func (t *JobText) String() string { return t.text.String() }

// IsValid reports whether the text is a JSON object without duplicate keys. Otherwise every change is refused.
func (t *JobText) IsValid() bool { return t.text.IsValid() }

// IsYAML reports whether the text is YAML, which can be changed only as text.
func (t *JobText) IsYAML() bool { return t.text.IsYAML() }

// IsNative reports whether the job is in weft's own dialect.
func (t *JobText) IsNative() bool { return t.text.IsNative() }

// Get returns a value, or nil. A change does not update it.
func (t *JobText) Get(path JobPath) *JobNode { return t.text.Get(jobtext.Path(path)) }

// Text returns a string, a number, true or false as text. It is empty for anything else.
func (t *JobText) Text(path JobPath) string { return t.text.Text(jobtext.Path(path)) }

// Raw returns a value as it is written, or nothing.
func (t *JobText) Raw(path JobPath) JobRaw { return JobRaw(t.text.Raw(jobtext.Path(path))) }

// Set replaces or adds a value, and the objects and lists above it. value is a JobObject, a JobRaw, or what
// encoding/json takes. The index after the last one adds an element.
func (t *JobText) Set(path JobPath, value any) error {
	return exported(t.text.Set(jobtext.Path(path), internalValue(value)))
}

// Insert adds an element to a list, at an index from 0 to its length.
func (t *JobText) Insert(list JobPath, index int, value any) error {
	return exported(t.text.Insert(jobtext.Path(list), index, internalValue(value)))
}

// Remove removes a member or an element, if it exists.
func (t *JobText) Remove(path JobPath) error {
	return exported(t.text.Remove(jobtext.Path(path)))
}

// String returns the path as diagnostics name it: job.content[0].reader.
func (p JobPath) String() string { return jobtext.Path(p).String() }

func publicJobText(t *jobtext.Text) *JobText { return &JobText{*t} }

// internalValue replaces each JobObject and JobRaw in a new value by the type that package jobtext knows.
func internalValue(value any) any {
	switch v := value.(type) {
	case JobRaw:
		return jobtext.Raw(v)
	case JobObject:
		return jobtext.Pairs(convertAll(v, internalValue))
	case []any:
		return convertAll(v, internalValue)
	case plugins.Settings:
		return internalValue(map[string]any(v))
	case map[string]any:
		converted := make(map[string]any, len(v))
		for key, member := range v {
			converted[key] = internalValue(member)
		}
		return converted
	}
	return value
}
