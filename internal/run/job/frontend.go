package job

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// SqoopArgument begins Spec.Arguments in a job that weft sqoop has built.
const SqoopArgument = "<(weft sqoop "

// FrontEnd returns the way in which the user has described the job.
func (s *Spec) FrontEnd() remedy.FrontEnd {
	switch {
	case s.WritesPipe():
		return remedy.Pipe
	case s.IsCommand():
		return remedy.CommandLine
	case strings.HasPrefix(s.Arguments, SqoopArgument):
		return remedy.Sqoop
	}
	return remedy.JobFile
}

// IsOfOtherTool reports whether the job was written for FlinkX, DataX or Sqoop. It must give the result of that tool.
func (s *Spec) IsOfOtherTool() bool {
	return s.Dialect == plugins.DialectFlinkX || s.Dialect == plugins.DialectDataX || s.FrontEnd() == remedy.Sqoop
}

// Remedies returns the hint of the run as data.
func (r *Result) Remedies() plugins.Advice { return remedy.Of(r.Hint, r.Advice) }

// Remedies returns the hint of the table as data.
func (t TableResult) Remedies() plugins.Advice { return remedy.Of(t.Hint, t.Advice) }

// Remedies returns the hint of the warning as data.
func (w Warning) Remedies() plugins.Advice { return remedy.Of(w.Hint, w.Advice) }

// Spelled returns the warning with its hint in the words of a front end.
func (w Warning) Spelled(f remedy.FrontEnd) Warning {
	w.Hint, w.Advice = f.Respell(w.Hint, w.Advice)
	return w
}

// Masked returns the warning without secrets.
func (w Warning) Masked(mask func(string) string) Warning {
	w.Message = mask(w.Message)
	w.Hint, w.Advice = remedy.Masked(w.Hint, w.Advice, mask)
	return w
}

// Spell puts all hints of a result into the words of a front end. It changes no list that the result shares with others.
func (r *Result) Spell(f remedy.FrontEnd) {
	r.Hint, r.Advice = f.Respell(r.Hint, r.Advice)
	if r.State == StateSucceeded && r.RowsDirty > 0 { // the summary has advice on dirty rows
		r.Facts.FrontEnd = f
	}
	r.Warnings, r.Tables, r.Lacks = slices.Clone(r.Warnings), slices.Clone(r.Tables), SpellLacks(r.Lacks, f)
	r.SchemaChanges = spellChanges(r.SchemaChanges, f)
	for i, w := range r.Warnings {
		r.Warnings[i] = w.Spelled(f)
	}
	for i := range r.Tables {
		t := &r.Tables[i]
		t.Hint, t.Advice = f.Respell(t.Hint, t.Advice)
		t.SchemaChanges = spellChanges(t.SchemaChanges, f)
	}
}

// SpellLacks returns a copy of a list, with its hints in the words of a front end.
func SpellLacks(list []Lack, f remedy.FrontEnd) []Lack {
	list = slices.Clone(list)
	for i := range list {
		list[i].Hint, list[i].Advice = f.Respell(list[i].Hint, list[i].Advice)
	}
	return list
}

func spellChanges(changes *plugins.SchemaChanges, f remedy.FrontEnd) *plugins.SchemaChanges {
	if changes == nil || len(changes.BetterTypes) == 0 {
		return changes
	}
	spelled := *changes
	spelled.BetterTypes = slices.Clone(changes.BetterTypes)
	for i := range spelled.BetterTypes {
		t := &spelled.BetterTypes[i]
		t.Hint, t.Advice = f.Respell(t.Hint, t.Advice)
	}
	return &spelled
}
