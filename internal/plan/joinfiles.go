package plan

import (
	"context"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// joinByName is the remedy of a reader whose files differ in their columns.
var joinByName = remedy.Reader("missingColumns", "null")

// makeOrJoinFiles lets an inbox load files with different columns in one run, if its target has all those columns. It
// would load the same files on different nights.
func makeOrJoinFiles(ctx context.Context, o Options) (*Result, error) {
	made, refusal := makePlan(ctx, o)
	hint := remedy.OfError(refusal)
	if !o.Spec.Setting.NewFiles || !remedy.Offers(hint, joinByName) {
		return made, refusal
	}
	o.joinsFiles = true
	joined, err := makePlan(ctx, o)
	if err == nil && addsNoColumn(ctx, o, joined) {
		return joined, nil
	}
	if err != nil { // the hint to join the files would not help
		return nil, err
	}
	if o.Spec.FrontEnd().HasFile() {
		return nil, refusal
	}
	return nil, remedy.Attach(remedy.Hint("add %s to join the files by their column names", remedy.Merge), refusal)
}

// addsNoColumn is false if it cannot tell.
func addsNoColumn(ctx context.Context, o Options, made *Result) bool {
	if changes := made.Plan.SchemaChanges; changes != nil && len(changes.AddedColumns) > 0 {
		return false
	}
	if made.Plan.NewFiles.IsFirst {
		exists := false
		err := o.Spec.WithWriter(o.Registry, o.Run, o.Log, func(writer plugins.Writer) error {
			finder := abilities.OfWriter(writer).MissingFinder
			if finder == nil {
				return nil
			}
			missing, err := finder.FindMissing(ctx)
			exists = missing == ""
			return err
		})
		return exists && err == nil
	}
	return true
}
