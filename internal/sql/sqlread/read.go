package sqlread

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// openSplit is the split that a Reader reads.
type openSplit struct {
	Split
	isOpen        bool
	lastKey       Tuple // the key of the last row read, or where the split was opened
	position      plugins.Position
	page          page
	inTransaction bool     // BeginSplit has opened a read view
	isOnePage     bool     // OpenPage has opened it
	isExhausted   bool     // all rows have come
	err           error    // what the next Read returns
	reconnects    int      // connections lost in a row
	sighting      Sighting // of the rows that have come
}

// page is the result of one query. A split with positions is read in pages, so that a slow writer
// never keeps a statement open for long. Servers cancel blocking statements
// (max_standby_streaming_delay in PostgreSQL), and proxies close idle connections.
type page struct {
	isSent  bool
	limit   int // rows asked for; 0: all there are
	count   int64
	started time.Time
}

// Page sizes in rows. The first page is small because the writer's speed is unknown. Later pages
// are sized to take pageTime.
const (
	firstPageRows   = 20_000
	previewPageRows = 20
	minPageRows     = 1_000
	maxPageRows     = 400_000
	pageTime        = 5 * time.Second
)

// pageSize computes the next page size from the size and duration of the last page.
func pageSize(rows int, took time.Duration) int {
	want := float64(rows) * float64(pageTime) / float64(max(took, time.Millisecond))
	return int(max(float64(min(rows, minPageRows)), min(want, float64(4*rows), maxPageRows)))
}

// Open implements plugins.Reader. The connection of the previous split is used
// again if that split was read to its end.
func (r *Reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	return r.openRows(ctx, split, from, 0)
}

// OpenPage implements changelog.PageReader.
func (r *Reader) OpenPage(ctx context.Context, split plugins.Split, after plugins.Position, rows int) error {
	return r.openRows(ctx, split, after, rows)
}

// openRows opens one page with so many rows, or the whole split if that is 0.
func (r *Reader) openRows(ctx context.Context, split plugins.Split, from plugins.Position, rows int) error {
	op := "open " + split.String()
	s, after, err := r.Job.ParseSplit(split, from)
	if err != nil {
		return r.db.WrapError(op, err)
	}
	if rows > 0 {
		key, err := r.markLossy(ctx, s.Key)
		if err != nil {
			return err
		}
		if !s.Ordered || slices.ContainsFunc(key, func(c KeyColumn) bool { return c.IsLossy }) {
			return changelog.ErrNoOrder
		}
	}
	if r.Setup.Columns == nil {
		columns, err := r.Describe(ctx)
		if err != nil {
			return err
		}
		r.Setup.Columns = columns
	}
	r.open = openSplit{Split: s, isOpen: true, lastKey: after, position: from, isOnePage: rows > 0}
	if s.Ordered {
		r.open.page.limit = cmp.Or(rows, r.PageRows)
		if r.Job.preview > 0 {
			r.open.page.limit = min(r.PageRows, previewPageRows)
		}
	}
	return r.db.WrapError(op, r.requestPage(ctx))
}

// requestPage asks for the next page unless one is being read.
func (r *Reader) requestPage(ctx context.Context) error {
	split := &r.open
	if split.page.isSent {
		return nil
	}
	if !split.inTransaction {
		if err := r.beginSplit(ctx); err != nil {
			return err
		}
		split.inTransaction = true
	}
	if err := r.db.StartQuery(ctx, split.Split, split.lastKey, split.page.limit); err != nil {
		return err
	}
	split.page = page{isSent: true, limit: split.page.limit, started: time.Now()}
	return nil
}

// Read implements plugins.Reader.
func (r *Reader) Read(ctx context.Context, b *plugins.Batch) error {
	split := &r.open
	switch {
	case !split.isOpen:
		return errors.New("read: no split is open")
	case split.err != nil:
		return split.err
	case ctx.Err() != nil:
		return ctx.Err()
	}
	if err := r.fillFiltered(ctx, b); err != nil {
		split.err = r.db.WrapError("read "+r.Job.Subject(split.Split), err)
		// Deliver the rows read before the connection was lost, so that every retry makes progress.
		if !split.Ordered || b.RowsRead() == 0 || ctx.Err() != nil || plugins.ClassOf(split.err) != plugins.Transient {
			return split.err
		}
	}
	if b.RowsRead() == 0 {
		return io.EOF
	}
	if split.Ordered {
		var err error
		if split.position, err = FormatPosition(split.lastKey); err != nil {
			return err
		}
	}
	b.Position = split.position
	return nil
}

// fillFiltered is fill without the rows that the filter of an increment leaves out.
func (r *Reader) fillFiltered(ctx context.Context, b *plugins.Batch) error {
	increment := r.open.Increment
	for {
		if err := r.fill(ctx, b); err != nil || increment == nil || increment.Filter == nil {
			return err
		}
		increment.Filter.Apply(b)
		if b.RowsRead() > 0 || r.open.isExhausted {
			return nil
		}
		b.Reset(r.Setup.Columns)
	}
}

// fill reads rows, over as many pages as it takes, until the batch is full or the split
// ends.
func (r *Reader) fill(ctx context.Context, b *plugins.Batch) error {
	if err := r.giveWayInFile(ctx); err != nil {
		return err
	}
	for !b.Full() && !r.open.isExhausted {
		err := r.requestPage(ctx)
		if err == nil {
			err = r.fillFromPage(ctx, b)
		}
		if err == nil {
			continue
		}
		if err := r.reconnect(ctx, err); err != nil {
			return err
		}
	}
	return nil
}

func (r *Reader) fillFromPage(ctx context.Context, b *plugins.Batch) error {
	split, before := &r.open, b.RowsRead()
	err := r.db.FetchRows(ctx, b)
	if n := b.RowsRead() - before; n > 0 {
		split.page.count += n
		split.reconnects, split.sighting = 0, split.sighting.Then(r.view.Sighting)
		if split.Ordered {
			last, lastErr := r.db.LastKey()
			if lastErr != nil {
				return lastErr
			}
			split.lastKey = last
		}
	}
	if err != io.EOF {
		return err
	}
	split.page.isSent = false
	if !split.isOnePage && split.page.limit > 0 && split.page.count >= int64(split.page.limit) {
		split.page.limit = pageSize(split.page.limit, time.Since(split.page.started))
		return nil
	}
	split.isExhausted, split.inTransaction = true, false
	return r.endSplit(ctx)
}

const maxReconnects = 6

var reconnectBackoff = retry.Backoff{First: 100 * time.Millisecond}

// reconnect continues after the last complete row if cause is a lost connection. Otherwise it
// returns cause. The rows in the batch stay. Without a snapshot the rest is read in a new view. A
// reader with a snapshot joins it again, or fails.
func (r *Reader) reconnect(ctx context.Context, cause error) error {
	split := &r.open
	for try := 1; split.Ordered && split.reconnects < r.Reconnects && ctx.Err() == nil && plugins.ClassOf(r.db.WrapError("", cause)) == plugins.Transient; try++ {
		split.reconnects++
		r.Setup.Log.Warn("the connection was lost; reading on", "split", r.Job.Subject(split.Split), "err", cause)
		if err := retry.Sleep(ctx, reconnectBackoff.Pause(try)); err != nil {
			return err
		}
		r.db.Disconnect()
		r.view = view{}
		split.inTransaction, split.page.isSent = false, false
		if cause = r.requestPage(ctx); cause == nil {
			return nil
		}
	}
	return cause
}

// Patience implements plugins.Pauser. It is 0 for a split without positions, which cannot
// continue.
func (r *Reader) Patience() time.Duration {
	if s, ok := r.db.(Suspender); ok && r.open.Ordered {
		return s.IdleLimit()
	}
	return 0
}

// Pause implements plugins.Pauser. Received but undelivered rows are read again.
func (r *Reader) Pause(ctx context.Context) error {
	s, ok := r.db.(Suspender)
	if !ok || !r.open.Ordered || !r.open.page.isSent {
		return nil
	}
	txEnded, err := s.Suspend(ctx)
	if err != nil {
		return r.db.WrapError("pause "+r.Job.Subject(r.open.Split), err)
	}
	r.open.page.isSent = false
	r.open.inTransaction = !txEnded
	return nil
}

// Close implements plugins.Reader. Closing the connection cancels an unfinished result.
func (r *Reader) Close() error {
	r.open, r.view = openSplit{}, view{}
	r.db.Disconnect()
	return nil
}
