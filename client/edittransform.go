package client

import "github.com/weft-hadoop/weft/client/internal/jobedit"

// ColumnEdit is what a transform says about one column, with its variables unexpanded.
type ColumnEdit struct {
	// Expression replaces the values, and NewName the name. Both may be empty.
	Expression, NewName string
	Dropped             bool
}

// TransformEditor reads and changes one transform in a text.
type TransformEditor struct {
	editor *jobedit.TransformEditor
}

// Transform returns the editor for the transform of a rule, or for that of the job if rule is -1.
func (t *JobText) Transform(rule int, m *ColumnMap) *TransformEditor {
	var names []string
	for _, c := range m.Columns {
		if c.Source != nil {
			names = append(names, c.Source.Name)
		}
	}
	return &TransformEditor{jobedit.Transform(&t.text, rule, names)}
}

// Names returns the names in "columns", "rename", "drop" or "keep", as they are written.
func (e *TransformEditor) Names(part string) (names []string) { return e.editor.Names(part) }

// Strays returns the names in the transform that mean none of the columns that it gets: new columns, and mistakes.
func (e *TransformEditor) Strays() (names []string) { return e.editor.Strays() }

// Column returns what the transform says about a column. The name is written as in a job; see Literal.
func (e *TransformEditor) Column(name string) ColumnEdit {
	return ColumnEdit(e.editor.Column(name))
}

// SetColumn changes what the transform says about a column. A dropped one loses its expression and its new name.
func (e *TransformEditor) SetColumn(name string, to ColumnEdit) error {
	return exported(e.editor.SetColumn(name, jobedit.ColumnEdit(to)))
}

// Filter returns the condition for rows.
func (e *TransformEditor) Filter() string { return e.editor.Filter() }

// SetFilter changes the condition for rows. An empty one keeps all.
func (e *TransformEditor) SetFilter(condition string) error {
	return exported(e.editor.SetFilter(condition))
}

// Mask is a usual way to hide the values of a column. Kind is all, last, first, sha256, md5, hmac, unique or null.
// Key names the key of hmac and unique.
type Mask struct {
	Kind, Key, Expression string
}

// Masks returns the usual masks for a column. keys are those of the job.
func Masks(column string, keys []string) []Mask {
	return convertAll(jobedit.Masks(column, keys), publicMask)
}

func publicMask(v jobedit.Mask) Mask { return Mask(v) }
