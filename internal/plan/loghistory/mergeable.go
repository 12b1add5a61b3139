package loghistory

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// planLink ends the rows of a run with a link, if the last row of each key will be its current one.
func planLink(t table, part *changelog.Part, mark changelog.Mark) error {
	plan, why := part.History, part.Unordered
	switch {
	case len(plan.Key) == 0:
		why = "it has no primary key"
	case t.spec.Filter() != "":
		why = "a filter would hide that a row has left it"
	case slices.ContainsFunc(slices.Concat(plan.Key, history.AddedNames()), transform.Steps(t.spec.Transforms).Changes):
		why = "the transform changes its key, or a column that the history adds"
	}
	if why != "" {
		return refusal(plugins.ReasonConfig, "transform the rows when you merge them, or leave the table out and copy it whole",
			"the history of %s cannot be merged, because %s", t.sourceName, why)
	}
	plan.Seq++ // the link of the last run may have this number
	plan.HasLink, plan.Truncates, part.Next.Linked = true, plan.Copies, plan.Seq
	if !plan.Copies {
		plan.After = mark.Linked
	}
	return nil
}
