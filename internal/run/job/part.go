package job

import (
	"encoding/json"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// AddPartSteps ends the transforms of each table with a transform.Part, if its writer has KEY=VALUE in the setting partition.
// The loader calls it once. The writer reports a mistake in that setting.
func (s *Spec) AddPartSteps(place plugins.PartPlace) {
	if place == "" || s.Dialect != plugins.DialectNative {
		return
	}
	if !s.HasTables() {
		s.Transforms = append(s.Transforms, partSteps(s.Writer, nil, place)...)
	}
	for i := range s.Rules {
		if rule := &s.Rules[i]; !rule.Skip {
			rule.Transforms = append(rule.Transforms, partSteps(s.Writer, rule.Writer, place)...)
		}
	}
}

// partSteps returns one step, or none.
func partSteps(writer Side, edits Edits, place plugins.PartPlace) []Transform {
	var settings struct{ Partition jobsetting.Strings }
	edited, err := writer.edited(edits)
	if err != nil || json.Unmarshal(edited.JSON(), &settings) != nil {
		return nil
	}
	part, _, err := plugins.SplitPartition(settings.Partition)
	if err != nil || len(part) == 0 {
		return nil
	}
	return []Transform{{Part: &transform.Part{Values: part, Place: place}}}
}

// Part returns the last step of a job with one table that loads a part of its target; nil for other jobs.
func (s *Spec) Part() *transform.Part { return transform.Steps(s.Transforms).Part() }

// LoadsPartOfTable reports whether a target table of the job keeps other parts beside the one that the job loads.
func (s *Spec) LoadsPartOfTable() bool {
	isInRows := func(steps transform.Steps) bool {
		return steps.Part() != nil && steps.Part().Place == plugins.PartInRows
	}
	return isInRows(s.Transforms) || slices.ContainsFunc(s.Rules, func(r Rule) bool { return isInRows(r.Transforms) })
}
