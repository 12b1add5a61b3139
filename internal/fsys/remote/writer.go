package remote

import (
	"context"
	"io"
	"io/fs"
	"sync"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// A goroutine sends blocks while the caller encodes the next rows.
const (
	blockBytes   = 256 << 10
	queuedBlocks = 8
)

var blocks = sync.Pool{New: func() any { return new([blockBytes]byte) }}

// writer is a file that is open for writing.
type writer struct {
	name   string
	block  []byte // being filled
	queue  chan []byte
	done   chan struct{} // closed when the transfer has ended
	err    error         // of the transfer; valid after done
	closed bool
}

// Create implements fsys.Creator.
func (f *FS) Create(ctx context.Context, name string, _ fs.FileMode) (fsys.File, error) {
	return f.create(ctx, name, false)
}

// CreateExclusive implements fsys.Creator.
func (f *FS) CreateExclusive(ctx context.Context, name string, _ fs.FileMode) (fsys.File, error) {
	return f.create(ctx, name, true)
}

func (f *FS) create(ctx context.Context, name string, exclusive bool) (fsys.File, error) {
	if err := ctx.Err(); err != nil {
		return nil, fsys.PathError("create", name, err)
	}
	w := &writer{name: name, queue: make(chan []byte, queuedBlocks), done: make(chan struct{})}
	source := &content{queue: w.queue, started: make(chan struct{})}
	transfer, cancel := context.WithCancel(context.WithoutCancel(ctx)) // the file outlives ctx
	go func() {
		defer close(w.done)
		defer cancel()
		w.err = f.call(transfer, "upload", name, fsys.ErrUnavailable, func(c Conn, raw string) error {
			return f.store(c, raw, exclusive, source)
		})
	}()
	select {
	case <-source.started:
		return w, nil
	case <-w.done:
		close(w.queue)
		return nil, w.err
	case <-ctx.Done():
		cancel()
		close(w.queue)
		<-w.done
		return nil, fsys.PathError("create", name, ctx.Err())
	}
}

// store sends a file and compares its size: some servers confirm a file whose end they lost.
func (f *FS) store(c Conn, name string, exclusive bool, source *content) error {
	if exclusive && !f.server.Exclusive {
		if err := needFree(c, name); err != nil {
			return err
		}
	}
	if err := c.Store(name, exclusive, source); err != nil {
		select {
		case <-source.started:
			return err
		default:
			return whyNotMade(c, name, exclusive, err)
		}
	}
	size, err := fileSize(c, name)
	if err == nil && size != source.bytes {
		return Refuse(fsys.ErrUnavailable, "the server has stored %d bytes, %d were sent", size, source.bytes)
	}
	return err
}

// Write implements io.Writer.
func (w *writer) Write(p []byte) (n int, err error) {
	if w.closed {
		return 0, fsys.PathError("write", w.name, fs.ErrClosed)
	}
	for n < len(p) && err == nil {
		if w.block == nil {
			w.block = blocks.Get().(*[blockBytes]byte)[:0]
		}
		part := p[n:min(len(p), n+blockBytes-len(w.block))]
		w.block = append(w.block, part...)
		if n += len(part); len(w.block) == blockBytes {
			err = w.Sync()
		}
	}
	return n, err
}

// Sync hands the current block to the transfer.
func (w *writer) Sync() error {
	if w.closed {
		return fsys.PathError("sync", w.name, fs.ErrClosed)
	}
	if w.block == nil {
		return nil
	}
	select {
	case w.queue <- w.block:
		w.block = nil
		return nil
	case <-w.done:
		return w.err
	}
}

func (w *writer) Read([]byte) (int, error) { return 0, fsys.PathError("read", w.name, fsys.ErrMode) }

// Close waits until the server has the whole file.
func (w *writer) Close() error {
	if w.closed {
		return nil
	}
	_ = w.Sync() // its error is w.err
	w.closed = true
	close(w.queue)
	<-w.done
	return w.err
}

// content reads the blocks of a writer.
type content struct {
	queue       <-chan []byte
	started     chan struct{} // closed by the first read
	start       sync.Once
	block, rest []byte
	bytes       int64
}

// next waits for the next block; false at the end.
func (c *content) next() bool {
	c.start.Do(func() { close(c.started) })
	if c.block != nil {
		blocks.Put((*[blockBytes]byte)(c.block[:blockBytes]))
	}
	c.block = <-c.queue
	c.rest = c.block
	c.bytes += int64(len(c.block))
	return c.block != nil
}

func (c *content) Read(p []byte) (int, error) {
	if len(c.rest) == 0 && !c.next() {
		return 0, io.EOF
	}
	n := copy(p, c.rest)
	c.rest = c.rest[n:]
	return n, nil
}

// WriteTo implements io.WriterTo, which saves a copy.
func (c *content) WriteTo(w io.Writer) (total int64, err error) {
	for err == nil && (len(c.rest) > 0 || c.next()) {
		var n int
		n, err = w.Write(c.rest)
		c.rest = c.rest[n:]
		total += int64(n)
	}
	return total, err
}
