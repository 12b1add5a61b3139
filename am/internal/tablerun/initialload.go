package tablerun

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// The first plan of a large new table may build its key after the rows, and read blocks in a snapshot. If either fails, the
// run drops its staging table, and the master plans the table again. That plan has the key in place, and reads in its order.

// refuseOldBlocks gives up the plan of an earlier master if some of its blocks are unread. Their snapshot has ended with that master.
func (r *Run) refuseOldBlocks(state *checkpoint.State) error {
	if r.plan.BlockSnapshot == "" || r.hasMadePlan {
		return nil
	}
	for id := range r.SplitCount() {
		if !state.Split(id).Done() {
			r.mustLoadAgain.Store(true)
			return sqlread.LostBlockSnapshot(errors.New("it has ended with the process that took it"))
		}
	}
	return nil
}

// noteLostBlocks looks at the end of an attempt. After the class Lost, the slot only joins the snapshot of the run again.
func (r *Run) noteLostBlocks(ended sched.AttemptEnded) {
	if ended.Reason == plugins.ReasonSnapshotLost && ended.Class == plugins.Fatal && r.plan.BlockSnapshot != "" {
		r.mustLoadAgain.Store(true)
	}
}

// releaseSnapshot lets the source clean up its old rows again.
func (r *Run) releaseSnapshot() {
	if r.snapshotHolder != nil {
		_ = r.snapshotHolder.Close() // it has only read
		r.snapshotHolder = nil
	}
}

// buildKey precedes the commit plan, because a stored commit plan must be completed.
func (r *Run) buildKey(ctx context.Context) error {
	r.releaseSnapshot()
	if !r.plan.BuildsKeyLater {
		return nil
	}
	if _, err := r.Folder.Commit(ctx); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	target := r.committer.LaterKeyBuilder // only such a writer gets that plan
	err := retry.Insist(ctx, r.Log, sqldb.AllRowsTimeout, "build the key", func(ctx context.Context) error {
		if err := r.o.Host.ConfirmCurrent(ctx); err != nil {
			return err
		}
		return target.BuildKey(ctx)
	})
	if errors.Is(err, sqldb.ErrKeyRefused) {
		r.mustLoadAgain.Store(true)
	}
	return err
}
