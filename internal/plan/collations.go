package plan

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// noteCollations gives the masked texts of a table their collations, if their pseudonyms depend on those.
func noteCollations(ctx context.Context, o Options, columns []plugins.Column) (err error) {
	steps := transform.Steps(o.Spec.Transforms)
	isMasked := func(c plugins.Column) bool { return c.Kind == plugins.KindString && steps.UniqueMaskKey(c.Name) != "" }
	if steps.Pseudonyms() == transform.FirstPseudonyms || !slices.ContainsFunc(columns, isMasked) {
		return nil
	}
	unmasked := *o.Spec
	unmasked.Transforms = nil
	reader, err := unmasked.NewReader(o.Registry, o.Run, &job.Plan{Run: o.Run, Columns: columns}, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	definer := abilities.OfReader(reader).Definer
	if definer == nil {
		return nil
	}
	definition, err := definer.Define(ctx)
	if err != nil || definition == nil {
		return err
	}
	for i, c := range definition.Columns {
		collation := pick.If(columns[i].SourceType == "citext", "citext", c.Collation)
		if isMasked(columns[i]) && expr.IgnoresCase(collation) {
			columns[i].Collation = collation
		}
	}
	return nil
}
