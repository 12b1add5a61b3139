package plan

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The type of an array does not tell its dimensions, its first index, or whether it has infinity. If a list that weft has
// chosen refuses an array, the table is planned again, and that column becomes a text.

// giveUpLists hides from the writer that the refused columns of earlier plans have arrays.
func (s *numberSizer) giveUpLists() (found []plugins.Finding) {
	for i, c := range s.columns {
		if !slices.ContainsFunc(s.misfits(), func(m job.Misfit) bool { return slices.Contains(m.Arrays, c.Name) }) {
			continue
		}
		s.columns[i] = c.AsText()
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Reason: plugins.ReasonSchema,
			Text: fmt.Sprintf("column %q: the arrays become text, because a list cannot hold one of them", c.Name)}.
			WithAdvice(remedy.Hint("look for %s, other dimensions, and a first index other than 1. After you have changed these, %s brings the lists back",
				oddElements(c), remedy.Rebuild)))
	}
	return found
}

// oddElements names the elements that the lists for a column of arrays refuse.
func oddElements(c plugins.Column) string {
	if !c.IsArray() || c.List.Element.Kind != plugins.KindDecimal {
		return "elements such as infinity"
	}
	if c.List.Element.Precision != 0 {
		return "NaN"
	}
	element := hivetype.ElementOf(c)
	return fmt.Sprintf("numbers with more than %d digits after the point or %d before it (--type can give the list more), NaN",
		element.Scale, element.Precision-element.Scale)
}

// watchLists leaves plugins.List.MayBecomeText only in a run that can be planned again.
func (s *numberSizer) watchLists(writer *abilities.Writer) error {
	isWatched := func(c plugins.Column) bool { return c.List != nil && c.List.MayBecomeText }
	if !slices.ContainsFunc(s.plan.Target, isWatched) {
		return nil
	}
	source, err := s.inspectSource()
	if err != nil || s.MayReplan && !source.mayHaveEffects && s.canDiscard(writer, source) {
		return err
	}
	for _, c := range s.plan.Target {
		if isWatched(c) {
			c.List.MayBecomeText = false
		}
	}
	return nil
}
