package follow

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// batchBytes is the size at which a batch is full. changeBytes is what a change takes beside its images.
const (
	batchBytes  = 2 << 20
	changeBytes = 256
)

// batch is a part of the log.
type batch struct {
	steps []*step
	bytes int
	// oldest is the commit of its first change.
	oldest time.Time
	// position follows it, and place is as far as the log is known to have nothing more. position is "" if the batch ends
	// within a transaction, or must not be committed for another reason.
	position cdc.Position
	place    cdc.Offset
	isLast   bool
}

// step has changes whose order matters only within each shard.
type step struct {
	changes map[int][]cdc.Change
	stepKind
	// isUncertain has the shards of which the target may have a change already.
	isUncertain map[int]bool
}

// stepKind is zero for ordinary changes. Otherwise all changes are of one shard, and reach rows that the log does not show.
type stepKind struct {
	shard                      int
	cascades, altersPartitions bool
}

// tableStart says from where on a shard takes changes.
type tableStart struct {
	place cdc.Offset
	// Before exactFrom the target may have a change already. view tells which, unless it is "".
	exactFrom cdc.Offset
	view      cdc.Snapshot
}

// collector is the cdc.StreamSink that cuts batches. Only cutEvery runs in another goroutine than the stream.
type collector struct {
	ctx     context.Context
	stream  cdc.Stream
	viewer  cdc.SnapshotChecker
	starts  []tableStart
	batches chan<- *batch
	// end is zero in an endless stream.
	end         cdc.Offset
	endPosition cdc.Position

	// mu is locked from the beginning of a transaction to its end.
	mu         sync.Mutex
	isOpen     bool
	current    *batch
	arena      []byte
	place, cut cdc.Offset // the newest one, and that of the last batch
	isSplit    bool       // the open transaction has filled a batch

	// These are read when the stream has ended.
	gaps        map[int]string
	isRedefined bool
}

// errEnded ends a stream that has not failed.
var errEnded = errors.New("the stream has come to its end")

// Begin implements cdc.Sink.
func (c *collector) Begin() {
	if !c.isOpen {
		c.mu.Lock()
		c.isOpen = true
	}
}

// release follows the end of the stream.
func (c *collector) release() {
	if c.isOpen {
		c.isOpen = false
		c.mu.Unlock()
	}
}

// Add implements cdc.Sink.
func (c *collector) Add(table int, change *cdc.Change) error {
	start := &c.starts[table]
	switch {
	case c.place < start.place || len(c.gaps) > 0:
		return nil
	case change.Op == cdc.Truncate:
		c.Gap(table, "the table was truncated")
		return nil
	}
	isCopied, isKnown := false, c.place >= start.exactFrom
	if !isKnown && start.view != "" {
		isCopied, isKnown = c.viewer.IsInSnapshot(start.view, c.place, change)
	}
	if isCopied {
		return nil
	}
	kept := *change
	kept.Before, kept.After = c.keep(change.Before), c.keep(change.After)
	b := c.current
	s := b.stepFor(table, change)
	if !isKnown {
		s.isUncertain[table] = true
	}
	s.changes[table] = append(s.changes[table], kept)
	if b.oldest.IsZero() {
		b.oldest = change.Committed
	}
	b.bytes += changeBytes + len(kept.Before) + len(kept.After)
	if b.bytes < batchBytes {
		return nil
	}
	c.isSplit = true
	return c.send("", false)
}

// stepFor begins a new step before and after changes that reach other rows. They find those as they are at that moment.
func (b *batch) stepFor(shard int, c *cdc.Change) *step {
	kind := stepKind{cascades: c.Cascades, altersPartitions: c.Op == cdc.DropPartitions || c.Op == cdc.ReshapePartitions}
	if kind != (stepKind{}) {
		kind.shard = shard
	}
	if len(b.steps) == 0 || b.steps[len(b.steps)-1].stepKind != kind {
		b.steps = append(b.steps, &step{changes: map[int][]cdc.Change{}, stepKind: kind, isUncertain: map[int]bool{}})
	}
	return b.steps[len(b.steps)-1]
}

// keep copies an image.
func (c *collector) keep(image []byte) []byte {
	const arenaBytes = 64 << 10
	if len(image) > cap(c.arena)-len(c.arena) {
		c.arena = make([]byte, 0, max(len(image), arenaBytes))
	}
	c.arena = append(c.arena, image...)
	return c.arena[len(c.arena)-len(image) : len(c.arena) : len(c.arena)]
}

// Gap implements cdc.Sink. A stream with an end reads on, so that one attempt finds all gaps.
func (c *collector) Gap(table int, why string) {
	if c.gaps[table] == "" {
		c.gaps[table] = why
	}
}

// Unordered implements cdc.Sink.
func (c *collector) Unordered(table int, why string) { c.Gap(table, why) }

// Redefined implements cdc.StreamSink.
func (c *collector) Redefined() { c.isRedefined = true }

// Reach implements cdc.StreamSink.
func (c *collector) Reach(p cdc.Offset) error {
	c.Begin()
	defer c.release()
	c.place = max(c.place, p)
	isEndless, wasSplit := c.end == 0, c.isSplit
	c.isSplit = false
	switch isAtEnd := !isEndless && c.place >= c.end; {
	case len(c.gaps) > 0 && (isEndless || isAtEnd):
		return errEnded
	case len(c.gaps) > 0:
		return nil
	case isAtEnd && c.stream.Position() == "":
		return &cdc.LostError{Why: "the log lacks the mark of the last run"}
	case isAtEnd:
		return errors.Join(c.send(c.endPosition, true), errEnded)
	case isEndless && c.isRedefined:
		return errors.Join(c.send(c.stream.Position(), true), errEnded)
	case wasSplit:
		return c.send(c.stream.Position(), false)
	}
	return nil
}

// send needs mu.
func (c *collector) send(position cdc.Position, isLast bool) error {
	b := c.current
	b.position, b.place, b.isLast = position, c.place, isLast
	c.current, c.cut = new(batch), c.place
	select {
	case c.batches <- b:
		return nil
	case <-c.ctx.Done():
		return context.Cause(c.ctx)
	}
}

// cutEvery sends what there is at each interval, until ctx ends.
func (c *collector) cutEvery(ctx context.Context, interval time.Duration) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		c.mu.Lock()
		if c.place != c.cut && len(c.gaps) == 0 && ctx.Err() == nil {
			_ = c.send(c.stream.Position(), false) // the stream notices the end of its context too
		}
		c.mu.Unlock()
	}
}
