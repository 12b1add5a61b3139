package tablesync

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// ownCursor is the StreamCursor of one table in a keyed store. It is in the record of that table:
//
//	{..., "position": {"log": {"at": "...", "job": "...", "stream": "NAME"}}}
//
// The table may have later changes than that. So the cursor has Seen and IsExact only after the stream.
type ownCursor struct {
	name       string
	withWriter WriterUser

	// reached is as far as the table has all changes, and next what it reaches with the next commit.
	reached, next LogCursor
	// isAhead says that the table may have changes after reached, and isChanged that it has some after the stored cursor.
	isAhead, isChanged bool
	storedAt           time.Time

	// mustJoin, edits and oldRows are what the record still lacks. nextEdits wait for the commit.
	mustJoin         bool
	edits, nextEdits []func(*record)
	oldRows          int64
}

func (a *keyedApplier) addCursor(w plugins.Writer, name string, start LogCursor, withWriter WriterUser) *ownCursor {
	c := &ownCursor{name: name, withWriter: withWriter, reached: start, next: start, storedAt: time.Now()}
	a.cursors[plugins.TargetInfoOf(w).Sync.Name] = c
	return c
}

// Join implements StreamCursor.
func (c *ownCursor) Join(context.Context, []string) error {
	c.mustJoin = true
	return nil
}

// Move implements StreamCursor. The table has asked for its fence around each write.
func (c *ownCursor) Move(_ context.Context, to LogCursor, _ []string) error {
	c.next = to
	return nil
}

func (c *ownCursor) edit(_ context.Context, _ string, change func(*record)) error {
	c.nextEdits = append(c.nextEdits, change)
	return nil
}

// commit follows the deletes of a transaction.
func (c *ownCursor) commit() {
	c.reached = c.next
	c.isChanged = c.isChanged || c.isAhead
	c.isAhead = false
	c.edits = append(c.edits, c.nextEdits...)
	c.nextEdits = nil
}

func (c *ownCursor) isDue() bool {
	return c.mustJoin || len(c.edits) > 0 || c.isChanged && time.Since(c.storedAt) >= storeChangedEvery
}

func (c *ownCursor) update(ctx context.Context, change func(*loadedRecord) error) error {
	return c.withWriter(func(w plugins.Writer) error {
		target, _ := TargetOf(w) // StreamTargetOf has found it
		return target.update(ctx, change)
	})
}

// owns reports whether a record still belongs to the stream.
func (c *ownCursor) owns(r *loadedRecord) bool {
	return r.Position != nil && r.Position.Log.Stream == c.name
}

// store leaves the table in the stream.
func (c *ownCursor) store(ctx context.Context) error {
	return c.write(ctx, LogCursor{At: c.reached.At, Job: c.reached.Job, Stream: c.name})
}

// release takes the table out of the stream.
func (c *ownCursor) release(ctx context.Context) error {
	if c.isAhead {
		return c.write(ctx, LogCursor{At: c.reached.At, Job: c.reached.Job})
	}
	return c.write(ctx, c.reached)
}

func (c *ownCursor) write(ctx context.Context, cursor LogCursor) error {
	err := c.update(ctx, func(r *loadedRecord) error {
		mayJoin := c.mustJoin && r.Position != nil && r.Position.Log == c.reached
		if !c.owns(r) && !mayJoin {
			return ErrStreamFenced
		}
		r.Position.Log = cursor
		c.keepSeen(r.Position)
		r.OldRows = c.oldRows
		for _, change := range c.edits {
			change(&r.record)
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.mustJoin, c.isChanged, c.edits = false, false, nil
	c.storedAt = time.Now()
	return nil
}

// keepSeen notes how far queries have seen, because the cursor of a table with later rows cannot say that. A cascade can be
// followed through the table only if no query has seen it. A table without a key keeps its own snapshot: no stream changes it.
func (c *ownCursor) keepSeen(p *Position) {
	hasWritten := c.isAhead || c.isChanged || changelog.BoundOf(p.Snapshot) != ""
	if !hasWritten || c.reached.Seen == "" {
		return
	}
	seen := c.reached.Seen
	if p.Snapshot == changelog.ExactSnapshot && !c.reached.IsExact { // the last run has sent no query, and no stream has committed since
		seen = c.reached.At
	}
	p.Snapshot = changelog.SnapshotBefore(cdc.Position(seen))
}

// Release implements StreamCursor. A stream that has ended in order has released the table already.
func (c *ownCursor) Release(ctx context.Context) (cursor LogCursor, _ error) {
	err := c.update(ctx, func(r *loadedRecord) error {
		if c.owns(r) {
			r.Position.Log.Stream = ""
		}
		cursor = LogCursor{}
		if r.Position != nil && r.Position.Log.Stream == "" {
			cursor = r.Position.Log
		}
		return nil
	})
	return cursor, err
}
