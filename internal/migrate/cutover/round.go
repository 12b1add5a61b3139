package cutover

import (
	"context"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// A follower and a cut-over share one replication slot. A round that went on beside the cut-over could store a position
// that the slot has passed. So the follower ends its round when a cut-over begins, and the cut-over waits for that.

// Round is the follower's side of that agreement. Admit begins it.
type Round struct {
	interrupted chan struct{}
	ended       chan struct{}
	interrupt   sync.Once
	watching    sync.WaitGroup
}

// NewRound does no I/O.
func NewRound() *Round {
	return &Round{interrupted: make(chan struct{}), ended: make(chan struct{})}
}

// Interrupted is closed when a cut-over waits for the end of the round.
func (r *Round) Interrupted() <-chan struct{} { return r.interrupted }

// End follows the last change that the round makes in either database.
func (r *Round) End() {
	close(r.ended)
	r.watching.Wait()
}

// watchPause is the time between two looks for a cut-over. It is a part of the downtime.
const watchPause = 500 * time.Millisecond

// begin takes a database that has announced the round.
func (r *Round) begin(ctx context.Context, database *sqldb.Database) {
	watching, stop := context.WithCancel(context.WithoutCancel(ctx))
	r.watching.Go(func() {
		<-r.ended
		stop()
	})
	r.watching.Go(func() {
		defer database.Close()
		defer database.UntagBeforeClose()
		for pause := watchPause; retry.Sleep(watching, pause) == nil; {
			isActive, err := database.IsCutoverActive(watching)
			if isActive {
				r.interrupt.Do(func() { close(r.interrupted) })
			}
			pause = pick.If(err == nil, watchPause, time.Minute) // refused logins could lock the account
		}
	})
}

// roundWait limits the wait for a follower that hangs, or that compares a large table.
const roundWait = 30 * time.Second

// awaitRound follows the announcement of the cut-over. After roundWait its sync takes the tables from the follower. That
// is safe for the rows, but some tables may then need a comparison.
func (c *cutover) awaitRound(ctx context.Context, database *sqldb.Database) error {
	tell := sync.OnceFunc(func() { c.Step("waiting for the follower to end its round") })
	for began := time.Now(); time.Since(began) < roundWait; {
		if isActive, err := database.IsRoundActive(ctx); !isActive {
			return err
		}
		tell()
		if err := retry.Sleep(ctx, watchPause/10); err != nil {
			return err
		}
	}
	return nil
}
