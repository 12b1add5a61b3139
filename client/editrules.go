package client

import (
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/outline"
)

// RuleEditor changes the rules in a text. It adds and removes names of tables, but leaves the patterns and the settings
// of rules as they are. After an error the text may be half changed.
type RuleEditor struct {
	Text      *JobText
	Catalogue *Catalogue
	// Load reads the text. It is called again after changes.
	Load func(*JobText) (*Outline, error)
}

// Select makes the job move the tables with these labels.
func (e *RuleEditor) Select(labels []string) error {
	return exported(e.internal().Select(labels))
}

// Deselect makes the job leave out the tables with these labels. A rule with settings stays and becomes optional, so
// that a table has its masks again when it is selected again.
func (e *RuleEditor) Deselect(labels []string) error {
	return exported(e.internal().Deselect(labels))
}

// SelectAll selects or leaves out all tables, also future ones, by the pattern "*". It selects no views.
func (e *RuleEditor) SelectAll(selects bool) error {
	return exported(e.internal().SelectAll(selects))
}

// SelectFuture says whether the job takes the tables that the source gets later. The present ones stay as they are.
func (e *RuleEditor) SelectFuture(selects bool) error {
	return exported(e.internal().SelectFuture(selects))
}

// TakesFuture reports whether a rule for "*" takes the tables that the source gets later.
func (o *Outline) TakesFuture() bool { return jobedit.TakesFuture(o.outline.Rules()) }

// AddPattern adds a rule for a list of names and patterns, as CopyOptions.Tables has them. One that skips comes before
// all rules that it would otherwise follow in vain. One that selects comes last.
func (e *RuleEditor) AddPattern(list string, skips bool) error {
	return exported(e.internal().AddPattern(list, skips))
}

// RemoveRule removes a rule with its settings.
func (e *RuleEditor) RemoveRule(index int) error {
	return exported(e.internal().RemoveRule(index))
}

// OwnRule returns the index of a rule for this table alone, or for the tables that are merged with it. If there is none,
// it adds one with the settings that the table has, before the rule that takes it.
func (e *RuleEditor) OwnRule(label string) (int, error) {
	result, err := e.internal().OwnRule(label)
	return result, exported(err)
}

// SourceSchema returns the schema that the last rule names plainly. It is empty for that of the connection.
func (t *JobText) SourceSchema() string { return jobedit.SourceSchema(&t.text) }

// SelectSchema replaces the rules by one for all tables of a schema. It refuses to drop masks and filters.
func (t *JobText) SelectSchema(schema string) error {
	return exported(jobedit.SelectSchema(&t.text, schema))
}

// HasTableTransforms reports whether a rule changes columns or filters rows.
func (t *JobText) HasTableTransforms() bool { return jobedit.HasTableTransforms(&t.text) }

// internal returns an editor for one change. Each change begins by loading the text, so the editor keeps nothing.
func (e *RuleEditor) internal() *jobedit.RuleEditor {
	return &jobedit.RuleEditor{Text: &e.Text.text, Catalogue: convertPointer(e.Catalogue, Catalogue.internal),
		Load: func() (*outline.Outline, error) {
			loaded, err := e.Load(e.Text)
			if err != nil {
				return nil, err
			}
			return loaded.outline, nil
		}}
}
