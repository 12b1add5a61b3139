package tablerun

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseOrphans precedes the commit of a table in a subset. Without a snapshot of the run, its rows are younger than the
// keys of the subset, and may refer to other parents. A target without foreign keys would not notice that.
func (r *Run) refuseOrphans(ctx context.Context) error {
	if r.Spec.Table == nil || r.Spec.Table.Orphans == "" {
		return nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit that has begun must be completed
		return err
	}
	hasOrphan := false
	err := retry.Insist(ctx, r.Log, step.PlanDeadline, "look for rows whose parents are not in the subset", func(ctx context.Context) (err error) {
		reader, err := r.newReader()
		if err != nil {
			return err
		}
		defer job.Close("reader", reader, &err)
		source := abilities.OfReader(reader).SQL.Shared() // only such a source has subsets
		source.PreferSnapshotOfRun(string(r.subsetMoment))
		hasOrphan, err = source.HasRowWith(ctx, r.Spec.Table.Orphans)
		return err
	})
	if err != nil || !hasOrphan {
		return err
	}
	hint := remedy.Hint("%s with a new run id and with %s", remedy.Repeat, remedy.Replace)
	if r.Spec.OnlySyncs() {
		hint = remedy.Hint("%s with a new run id", remedy.Repeat)
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Op: "subset",
		Err: errors.New("the source has changed during the run: a row now refers to a parent that is not in the subset")}).WithAdvice(hint)
}
