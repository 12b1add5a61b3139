package diff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// A target has the changes up to the head of its source's log if its stored position is beyond that head. It also has them
// if the log between the two has no change of the table. The second proof serves a follower that is idle or stopped.

const (
	// standstill is how long a position must rest before the log after it is read. A follower needs its slot between two streams.
	standstill = time.Second
	// inquiryPause is the time between two questions about a resting position.
	inquiryPause = 5 * time.Second
)

// followerWaits is what the waits of all tables of one comparison share.
type followerWaits struct {
	limit time.Duration
	// stalled has the positions at which a wait has reached the limit. Other tables do not wait for them again.
	stalled sync.Map
	// readingLog lets one table at a time read the log, because a replication slot has one reader.
	readingLog sync.Mutex
}

func newFollowerWaits(limit time.Duration) *followerWaits { return &followerWaits{limit: limit} }

// followerWatch implements rowdiff.Follower for one table. It only reads, and connects at its first wait.
type followerWatch struct {
	waits     *followerWaits
	source    tableread.Table
	newWriter func() (plugins.Writer, error)

	hasOpened bool
	closers   []io.Closer
	target    tablesync.Target
	// log is nil unless the target follows it. shards is nil if the log cannot tell the changes of the source's rows.
	log    changelog.Observer
	shards []cdc.Table

	// head is what the current wait waits for.
	head  cdc.Position
	began time.Time
	// position was read last, and has not changed since movedAt.
	position tablesync.Position
	movedAt  time.Time
	// backlog is what the log has after the position. inquiredAt is zero until that is asked in the current wait.
	backlog    changelog.Backlog
	inquiredAt time.Time
	// isLastInquiry says that the wait had reached its limit at that time.
	isLastInquiry bool
	// failure says why the position or the log cannot be used.
	failure error
	// lag is set when a wait reaches its limit.
	lag time.Duration
}

// Begin implements rowdiff.Follower. A comparison needs only the right to read its tables, so it goes on after a failure.
func (w *followerWatch) Begin(ctx context.Context) (isFollowing bool, err error) {
	if !w.hasOpened {
		w.hasOpened = true
		w.failure = w.open(ctx)
	}
	if w.log == nil {
		return false, ctx.Err()
	}
	w.began, w.inquiredAt, w.isLastInquiry = time.Now(), time.Time{}, false
	w.head, err = w.log.Head(ctx)
	return true, err
}

// open connects to the log of the source, if the target has a position in it.
func (w *followerWatch) open(ctx context.Context) error {
	if w.waits.limit <= 0 || w.source.Sketch == nil || w.newWriter == nil {
		return nil
	}
	reader, err := w.source.NewReader()
	if err != nil {
		return err
	}
	w.closers = append(w.closers, reader)
	source := abilities.OfReader(reader).LogSource
	if source == nil {
		return nil
	}
	if hasPosition, err := w.openTarget(ctx, reader); !hasPosition {
		return err
	}
	log, err := source.OpenLog(ctx, "")
	if err != nil {
		return err
	}
	w.closers = append(w.closers, log)
	observer, ok := log.(changelog.Observer)
	if !ok {
		return nil
	}
	head, err := observer.Head(ctx)
	if err != nil {
		return err
	}
	if _, isInLog := log.OffsetOf(cdc.Position(w.position.Log.At), head); !isInLog {
		return errors.New("the position of the target is in the log of another server")
	}
	w.log = observer
	w.shards, _ = changelog.ShardsOf(source)
	return nil
}

// openTarget reports whether a sync by log has left a position of the reader's table in the target.
func (w *followerWatch) openTarget(ctx context.Context, reader plugins.Reader) (hasPosition bool, _ error) {
	writer, err := w.newWriter()
	if err != nil || writer == nil {
		return false, err
	}
	w.closers = append(w.closers, writer)
	if _, takesStream := tablesync.StreamTargetOf(writer); !takesStream {
		return false, nil
	}
	w.target, _ = tablesync.TargetOf(writer) // each target of a stream is one
	if err := w.readPosition(ctx); err != nil {
		return false, err
	}
	if w.position.Log == (tablesync.LogCursor{}) && w.position.WhyInvalid == "" {
		return false, nil
	}
	if isOfReader, err := w.target.HasRowsOf(ctx, w.source.Options.Spec.Reader.Plugin, reader); !isOfReader {
		return false, err
	}
	if w.position.Log.At == "" {
		return false, errors.New("the target has no position, because " + cmp.Or(w.position.WhyInvalid, "its stream has lost it"))
	}
	return true, nil
}

func (w *followerWatch) readPosition(ctx context.Context) error {
	position, err := w.target.ObservePosition(ctx)
	if err != nil {
		return err
	}
	if position.Log.At != w.position.Log.At {
		w.movedAt, w.inquiredAt, w.failure = time.Now(), time.Time{}, nil
	}
	w.position = position
	return nil
}

// Poll implements rowdiff.Follower.
func (w *followerWatch) Poll(ctx context.Context) (rowdiff.Progress, error) {
	if err := w.readPosition(ctx); err != nil {
		return rowdiff.Waiting, fmt.Errorf("read the position of the target: %w", err)
	}
	at := cdc.Position(w.position.Log.At)
	reached, isInLog := w.log.OffsetOf(at, w.head)
	if wanted, _ := w.log.OffsetOf(w.head, w.head); isInLog && reached >= wanted {
		return rowdiff.Current, nil
	}
	if _, isLost := errors.AsType[*cdc.LostError](w.failure); isLost {
		return w.ignorePosition(), nil
	}
	if isInLog && w.isInquiryDue() {
		w.inquire(ctx)
		if w.backlog.IsEmpty {
			return rowdiff.Idle, nil
		}
		return rowdiff.Waiting, ctx.Err() // the position may have moved meanwhile
	}
	if !w.isOverdue() {
		return rowdiff.Waiting, nil
	}
	if isInLog {
		w.waits.stalled.Store(at, true)
	}
	if w.failure != nil && w.position.Log.Stream == "" { // nothing shows a follower, or a change that it is missing
		return w.ignorePosition(), nil
	}
	w.lag = max(time.Since(w.began), time.Since(cmp.Or(w.backlog.Since, w.began)))
	return rowdiff.Behind, nil
}

// ignorePosition lets the target be compared as it is.
func (w *followerWatch) ignorePosition() rowdiff.Progress {
	w.log = nil
	return rowdiff.Idle
}

// isOverdue reports whether the wait has reached its limit. Outside of a stream the limit counts from the oldest change that
// the target is missing, so that nobody waits for a nightly sync.
func (w *followerWatch) isOverdue() bool {
	since := w.began
	if w.position.Log.Stream == "" && !w.backlog.Since.IsZero() && w.backlog.Since.Before(since) {
		since = w.backlog.Since
	}
	_, isStalled := w.waits.stalled.Load(cdc.Position(w.position.Log.At))
	return isStalled || time.Since(since) >= w.waits.limit
}

// isInquiryDue reports whether the log should be read. That is so now and then while the position rests, and once more
// before the wait is given up.
func (w *followerWatch) isInquiryDue() bool {
	if w.isOverdue() {
		return !w.isLastInquiry
	}
	return time.Since(w.movedAt) >= standstill && time.Since(w.inquiredAt) >= inquiryPause
}

// inquire reads the log after the position. If that is impossible, it asks the follower for a newer position.
func (w *followerWatch) inquire(ctx context.Context) {
	w.waits.readingLog.Lock()
	bounded, cancel := context.WithTimeout(ctx, max(w.waits.limit-time.Since(w.began), inquiryPause))
	p := w.position
	stored := cdc.TableState{Definition: p.Definition, Storage: p.Storage}
	w.backlog, w.failure = changelog.FindBacklog(bounded, w.log, w.shards, stored, cdc.Position(p.Log.At), w.head)
	if bounded.Err() != nil { // a long log is no failure
		w.failure = nil
	}
	cancel()
	w.waits.readingLog.Unlock()
	w.isLastInquiry = w.isOverdue()
	if slots, ok := w.log.(changelog.SlotObserver); ok && p.Log.Stream != "" && !w.backlog.IsEmpty && !w.isLastInquiry {
		w.failure = cmp.Or(w.failure, slots.AskForPosition(ctx))
	}
	w.inquiredAt = time.Now()
}

// warning says why the result of a comparison may be inexact; "" if it is exact.
func (w *followerWatch) warning(counts rowdiff.Counts) string {
	switch {
	case w.failure == nil:
		return ""
	case w.log == nil && counts.Differences() > 0:
		return "a change that is on its way counts as a difference: " + w.failure.Error()
	case counts.Pending > 0:
		return "weft cannot tell whether the log has changes for these rows: " + w.failure.Error()
	}
	return ""
}

func (w *followerWatch) close() {
	for _, c := range slices.Backward(w.closers) {
		_ = c.Close() // they have only read
	}
}
