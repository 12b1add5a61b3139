package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseMisnamedMasks refuses a job that writes the mask of a column under one name, and its clear values under another.
func refuseMisnamedMasks(spec *job.Spec, source withSource) error {
	transforms := source.transforms
	if transforms == nil || spec.Dialect != plugins.DialectNative {
		return nil
	}
	if mask, original := transforms.FindMisnamedMask(); mask != "" {
		hint := remedy.Hint("give the expression the name %s, or add %s. To copy both columns, add %s",
			original, forTable(spec, remedy.Drop.To(original)), renaming(spec, original, original))
		return fault.Fatal(plugins.ReasonHiddenValues, hint,
			"the new column %q looks like a mask of %q, but the target would also get that column unchanged", mask, original)
	}
	if copied, masked := transforms.FindClearCopy(); copied != "" {
		confirm := remedy.Hint("add %s", renaming(spec, masked, masked))
		if !slices.ContainsFunc(transforms.Columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, masked) }) {
			confirm = remedy.Hint("keep %s, and replace that expression by %s", masked, renaming(spec, masked, copied))
		}
		hint := remedy.Hint("each expression reads the row of the source, so mask the value in that of %s too. To copy the clear values, %s", copied, confirm)
		return fault.Fatal(plugins.ReasonHiddenValues, hint, "the job masks %q, but column %q would get its clear values", masked, copied)
	}
	if constant, original := transforms.FindMisspelledConstant(); constant != "" {
		text := fmt.Sprintf("the constant %q is a new column, and does not replace %q", constant, original)
		source.Findings = append(source.Findings, plugins.Finding{Severity: plugins.Warn, Key: "transform", Text: text}.
			WithAdvice(remedy.Hint("if it should, correct its name. %s ends this warning", renaming(spec, original, original))))
	}
	return nil
}
