package sqlread

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// openSplit is the split that a Reader reads.
type openSplit struct {
	Split
	isOpen   bool
	behind   Tuple // the key of the last row read, or where the split was opened
	position plugins.Position
	page     page
	isBegun  bool  // there is a view
	isRead   bool  // all rows have come
	failed   error // what the next Read returns
	losses   int   // connections lost in a row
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
	firstPageRows = 20_000
	minPageRows   = 1_000
	maxPageRows   = 400_000
	pageTime      = 5 * time.Second
)

// pageSize computes the next page size from the size and duration of the last page.
func pageSize(rows int, took time.Duration) int {
	want := float64(rows) * float64(pageTime) / float64(max(took, time.Millisecond))
	return int(max(float64(min(rows, minPageRows)), min(want, float64(4*rows), maxPageRows)))
}

// Open implements plugins.Reader. The connection of the previous split is used
// again if that split was read to its end.
func (r *Reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	op := "open " + split.String()
	s, behind, err := r.Job.Parse(split, from)
	if err != nil {
		return r.db.Fault(op, err)
	}
	if r.Setup.Columns == nil {
		columns, err := r.Describe(ctx)
		if err != nil {
			return err
		}
		r.Setup.Columns = columns
	}
	r.open = openSplit{Split: s, isOpen: true, behind: behind, position: from}
	if s.Ordered {
		r.open.page.limit = r.PageRows
	}
	return r.db.Fault(op, r.send(ctx))
}

// send asks for the next page unless one is being read.
func (r *Reader) send(ctx context.Context) error {
	o := &r.open
	if o.page.isSent {
		return nil
	}
	if !o.isBegun {
		if err := r.db.Begin(ctx, o.Split); err != nil {
			return err
		}
		o.isBegun = true
	}
	if err := r.db.Send(ctx, o.Split, o.behind, o.page.limit); err != nil {
		return err
	}
	o.page = page{isSent: true, limit: o.page.limit, started: time.Now()}
	return nil
}

// Read implements plugins.Reader.
func (r *Reader) Read(ctx context.Context, b *plugins.Batch) error {
	o := &r.open
	switch {
	case !o.isOpen:
		return errors.New("read: no split is open")
	case o.failed != nil:
		return o.failed
	case ctx.Err() != nil:
		return ctx.Err()
	}
	if err := r.fill(ctx, b); err != nil {
		o.failed = r.db.Fault("read "+r.Job.Subject(o.Split), err)
		// Deliver the rows read before the connection was lost, so that every retry makes progress.
		if !o.Ordered || b.RowsRead() == 0 || ctx.Err() != nil || plugins.ClassOf(o.failed) != plugins.Transient {
			return o.failed
		}
	}
	if b.RowsRead() == 0 {
		return io.EOF
	}
	if o.Ordered {
		var err error
		if o.position, err = FormatPosition(o.behind); err != nil {
			return err
		}
	}
	b.Position = o.position
	return nil
}

// fill reads rows, over as many pages as it takes, until the batch is full or the split
// ends.
func (r *Reader) fill(ctx context.Context, b *plugins.Batch) error {
	for !b.Full() && !r.open.isRead {
		err := r.send(ctx)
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
	o, before := &r.open, b.RowsRead()
	err := r.db.Fill(ctx, b)
	if n := b.RowsRead() - before; n > 0 {
		o.page.count += n
		o.losses = 0
		if o.Ordered {
			last, lastErr := r.db.Last()
			if lastErr != nil {
				return lastErr
			}
			o.behind = last
		}
	}
	if err != io.EOF {
		return err
	}
	o.page.isSent = false
	if o.page.limit > 0 && o.page.count >= int64(o.page.limit) {
		o.page.limit = pageSize(o.page.limit, time.Since(o.page.started))
		return nil
	}
	o.isRead, o.isBegun = true, false
	return r.db.End(ctx)
}

const maxReconnects = 6

var reconnectBackoff = retry.Backoff{First: 100 * time.Millisecond}

// reconnect continues after the last complete row if cause is a lost connection. Otherwise it
// returns cause. The rows in the batch stay. Without a snapshot the rest is read in a new view. A
// reader with a snapshot joins it again, or fails.
func (r *Reader) reconnect(ctx context.Context, cause error) error {
	o := &r.open
	for try := 1; o.Ordered && o.losses < r.Reconnects && ctx.Err() == nil && plugins.ClassOf(r.db.Fault("", cause)) == plugins.Transient; try++ {
		o.losses++
		r.Setup.Log.Warn("the connection was lost; reading on", "split", r.Job.Subject(o.Split), "behind", o.behind, "err", cause)
		if err := retry.Sleep(ctx, reconnectBackoff.Pause(try)); err != nil {
			return err
		}
		r.db.Disconnect()
		o.isBegun, o.page.isSent = false, false
		if cause = r.send(ctx); cause == nil {
			return nil
		}
	}
	return cause
}

// Patience implements plugins.Pauser. It is 0 for a split without positions, which cannot
// continue.
func (r *Reader) Patience() time.Duration {
	if s, ok := r.db.(Suspender); ok && r.open.Ordered {
		return s.WaitLimit()
	}
	return 0
}

// Pause implements plugins.Pauser. Received but undelivered rows are read again.
func (r *Reader) Pause(ctx context.Context) error {
	s, ok := r.db.(Suspender)
	if !ok || !r.open.Ordered || !r.open.page.isSent {
		return nil
	}
	isOver, err := s.Suspend(ctx)
	if err != nil {
		return r.db.Fault("pause "+r.Job.Subject(r.open.Split), err)
	}
	r.open.page.isSent = false
	r.open.isBegun = !isOver
	return nil
}

// Close implements plugins.Reader. Closing the connection cancels an unfinished result.
func (r *Reader) Close() error {
	r.open = openSplit{}
	r.db.Disconnect()
	return nil
}
