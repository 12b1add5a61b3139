package jobtext

import (
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// GrowthKey is the setting that makes a reader incremental.
const GrowthKey = "increColumn"

// FirstText returns the first of some settings that has a value. Of a list it returns the first element.
func FirstText(settings *jsontree.Node, paths ...string) string {
	for _, path := range paths {
		if n := cmp.Or(settings.At(path+"[0]"), settings.At(path)); n != nil && n.Kind != jsontree.Null && n.Text != "" {
			return n.Text
		}
	}
	return ""
}

// EditedSettings returns the settings of a side for one rule. It ignores edits that do not fit, because a run refuses those.
func EditedSettings(side job.Side, edits job.Edits) *jsontree.Node {
	settings, _ := jsontree.Parse(side.Config, jsontree.Standard) // the loader has written it
	if edited, err := edits.Apply(settings); err == nil {
		return edited
	}
	return settings
}

// HasCondition reports whether the reader of a job has the setting where.
func HasCondition(spec *job.Spec) bool {
	return New(string(spec.Reader.Config)).Text(Path{"where"}) != ""
}

// HasIncrements reports whether a job reads some table by a column that grows.
func HasIncrements(spec *job.Spec) bool {
	grows := func(r job.Rule) bool { return r.Reader["/"+GrowthKey] != nil }
	return New(string(spec.Reader.Config)).Text(Path{GrowthKey}) != "" || slices.ContainsFunc(spec.Rules, grows)
}
