package tablerun

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseLostPartitions stops a replacement that would leave half of a table's partitions or more without rows. In Hive the same
// flags replace only the partitions that get rows, so the user has most likely meant one day.
func (r *Run) refuseLostPartitions(ctx context.Context) error {
	info := plugins.TargetInfoOf(r.committer)
	if info.CountLostPartitions == nil || r.Spec.Permits(question.LostPartitions) {
		return nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) { // a commit that has begun must be completed
		return err
	}
	lost, all, err := info.CountLostPartitions(ctx, r.journal.Units())
	if err != nil || lost == 0 || 2*lost < all {
		return err
	}
	hint := remedy.Hint("the table has its old rows. To replace one day, name it: %s with --partition COLUMN=VALUE. To replace the whole table, add %s",
		remedy.Replace, remedy.AllowMassDelete)
	return r.ask(ctx, question.LostPartitions.About("").Counting(int64(lost), int64(all)),
		fault.Fatal(plugins.ReasonConfig, hint, "the run replaces all of %s, so %d of its %d partitions would go without new rows", info.Target.Name, lost, all))
}
