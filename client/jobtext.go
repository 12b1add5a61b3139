package client

import (
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// JobText is the text of a job file that is being edited. A change replaces only a piece of it, so comments,
// variables, unknown keys and the layout stay. It is not safe for concurrent use.
type JobText struct {
	text jobtext.Text
}

type (
	// JobPath leads to a value. Each step is a key (a string) or an index (an int). Its method To returns a longer path.
	JobPath = jobtext.Path
	// JobNode is a value in a JobText, with its variables unexpanded: Text, Items or Members, and Start and End in bytes.
	JobNode = jsontree.Node
	// JobObject is a new object whose members keep their order. Keys and values alternate.
	JobObject = jobtext.Pairs
	// JobRaw is a new value that is written as it is, such as ${n}.
	JobRaw = jobtext.Raw
)

// ContentPath returns a path in the job's content, such as that of "reader", "parameter" or "tables", 0.
func ContentPath(steps ...any) JobPath { return jobtext.ContentPath(steps...) }

// SettingPath returns a path in job.setting.
func SettingPath(steps ...any) JobPath { return jobtext.SettingPath(steps...) }

// Literal returns the string of a job file that stands for a text, even if that looks like a variable.
func Literal(text string) string { return jobtext.Literal(text) }

// NewJobText reads a text. It may have mistakes.
func NewJobText(text string) *JobText { return &JobText{*jobtext.New(text)} }

// String returns the text.
func (t *JobText) String() string { return t.text.String() }

// IsValid reports whether the text is a JSON object without duplicate keys. Otherwise every change is refused.
func (t *JobText) IsValid() bool { return t.text.IsValid() }

// Get returns a value, or nil. A change does not update it.
func (t *JobText) Get(path JobPath) *JobNode { return t.text.Get(path) }

// Text returns a string, a number, true or false as text. It is empty for anything else.
func (t *JobText) Text(path JobPath) string { return t.text.Text(path) }

// Set replaces or adds a value, and the objects and lists above it. value is a JobObject, a JobRaw, or what
// encoding/json takes. The index after the last one adds an element.
func (t *JobText) Set(path JobPath, value any) error { return asError(t.text.Set(path, value)) }

// Insert adds an element to a list, at an index from 0 to its length.
func (t *JobText) Insert(list JobPath, index int, value any) error {
	return asError(t.text.Insert(list, index, value))
}

// Remove removes a member or an element, if it exists.
func (t *JobText) Remove(path JobPath) error { return asError(t.text.Remove(path)) }
