package plan

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spreadsheet"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// A spreadsheet skips the texts in a column of numbers or dates. So if a cell cannot hold one value, the table is planned
// again, and the whole column becomes a text.

// sizeCells changes the columns of a workbook that earlier plans had no room in.
func (s *numberSizer) sizeCells(writer *abilities.Writer, target []plugins.Column) (found []plugins.Finding, _ error) {
	for i, c := range target {
		name := s.columns[i].Name
		if !slices.ContainsFunc(s.misfits(), func(m job.Misfit) bool { return slices.Contains(m.Cells, name) }) {
			continue
		}
		target[i] = plugins.Column{Name: c.Name, Kind: plugins.KindString, Nullable: true, SourceType: "text"}
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Reason: plugins.ReasonSchema,
			Text: fmt.Sprintf("column %q: all its cells are text, because it has %s", c.Name, spreadsheet.Misfits(c.Kind))}.
			WithAdvice(hintForCells(name, c.Kind)))
	}
	source, err := s.inspectSource()
	s.canRepeat = s.MayReplan && !source.mayHaveEffects && s.canDiscard(writer, source)
	return found, err
}

func hintForCells(column string, kind plugins.Kind) plugins.Advice {
	const leavesOut = "%s leaves such cells empty, and keeps the kind of the others"
	name := expr.Quote(column)
	switch kind {
	case plugins.KindFloat32, plugins.KindFloat64:
		return remedy.Hint(leavesOut, columnFlag(column, fmt.Sprintf("if(abs(%[1]s) < 1e307, %[1]s, NULL)", name)))
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		return remedy.Hint(leavesOut, columnFlag(column, fmt.Sprintf("if(year(%[1]s) > 1900, %[1]s, NULL)", name)))
	case plugins.KindTime:
		return remedy.Hint("to compute with it, let a query deliver its seconds")
	}
	return remedy.Hint("to sum it, %s rounds it to numbers", columnFlag(column, "cast("+name+" as double)"))
}

// columnFlag gives a column an expression.
func columnFlag(column, expression string) remedy.Remedy {
	return remedy.Column.To(column + "=" + expression)
}
