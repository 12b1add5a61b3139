package sqlread

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// QueueProber is a Database in which an ALTER waits for the readers of its table, and all later statements wait for that ALTER.
type QueueProber interface {
	// HasQueue reports whether a new query of a split's table would have to wait. It needs no privilege, and keeps no lock.
	// It may change the session.
	HasQueue(ctx context.Context, s Split) (bool, error)
}

// HasQueueAt asks the QueueProber. It returns errors.ErrUnsupported if there is none, or if the job must not read a split twice.
func (r *Reader) HasQueueAt(ctx context.Context, split plugins.Split) (bool, error) {
	prober, ok := r.db.(QueueProber)
	if !ok || r.MayHaveEffects() {
		return false, errors.ErrUnsupported
	}
	s, _, err := r.Job.ParseSplit(split, "")
	if err != nil {
		return false, err
	}
	return prober.HasQueue(ctx, s)
}

// IgnoreNewColumns lets the next splits go on although their table has got columns that the plan lacks.
func (r *Reader) IgnoreNewColumns(does bool) { r.ignoresNewColumns = does }

// IgnoresNewColumns returns the argument of IgnoreNewColumns.
func (r *Reader) IgnoresNewColumns() bool { return r.ignoresNewColumns }

// writerTurn is how long a reader leaves a file alone. The slots of one process share their lock, so all must be out at once.
const writerTurn = 50 * time.Millisecond

// giveWayInFile ends the view of a split that keeps a writer from its commit. The split goes on after its last row.
func (r *Reader) giveWayInFile(ctx context.Context) error {
	file := r.sharedFile()
	if file == nil || !r.namesViews || r.view.lasts || !r.open.Ordered || !r.open.page.isSent || !file.HasWaitingWriter(r.open.Split) {
		return nil
	}
	if err := r.Pause(ctx); err != nil {
		return err
	}
	return retry.Sleep(ctx, writerTurn)
}
