package remote

import (
	"context"
	"io"
	"io/fs"
	"sync"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// reader is a file that is open for reading. The file ends at the size that it had when it
// was opened. A transfer that ends earlier is never taken for the end of the file.
type reader struct {
	pool      *pool
	name, raw string
	size      int64
	offset    int64 // of the next Read

	mu       sync.Mutex // ReadAt may be called by several goroutines
	conn     Conn       // nil if it was lost
	download Download
	// progressed says that conn has delivered bytes, so another connection is worth a try.
	progressed bool
	closed     bool
}

// Open implements fsys.Reader.
func (f *FS) Open(ctx context.Context, name string) (fsys.File, error) {
	r := &reader{pool: &f.pool, name: name}
	err := f.call(ctx, "open", name, fsys.ErrUnavailable, func(c Conn, raw string) (err error) {
		r.raw = raw
		r.size, err = fileSize(c, raw)
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := r.connect(ctx); err != nil {
		return nil, fsys.PathError("open", name, err)
	}
	return r, nil
}

func (r *reader) connect(ctx context.Context) error {
	c, err := r.pool.take(ctx)
	if err != nil {
		return err
	}
	err = during(ctx, c, func() (err error) {
		r.download, err = c.Open(r.raw, r.size)
		return err
	})
	if err != nil {
		r.pool.give(c, err)
		return r.pool.explain(ctx, err, fsys.ErrUnavailable)
	}
	r.conn, r.progressed = c, false
	return nil
}

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	n, err := r.ReadAt(p, r.offset)
	r.offset += int64(n)
	if n > 0 && err == io.EOF {
		err = nil
	}
	return n, err
}

// ReadAt implements io.ReaderAt. After a lost connection it continues at the same byte.
func (r *reader) ReadAt(p []byte, offset int64) (n int, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.closed:
		return 0, fsys.PathError("read", r.name, fs.ErrClosed)
	case offset < 0:
		return 0, fsys.PathError("read", r.name, fs.ErrInvalid)
	}
	ctx := context.Background() // the connection has a timeout
	for want := int(min(int64(len(p)), r.size-offset)); n < want; {
		if r.conn == nil {
			if err := r.connect(ctx); err != nil {
				return n, fsys.PathError("read", r.name, err)
			}
		}
		got, err := r.download.ReadAt(p[n:want], offset+int64(n))
		n += got
		r.progressed = r.progressed || got > 0
		if IsBroken(err) {
			r.pool.give(r.conn, err)
			if r.conn = nil; r.progressed {
				continue
			}
		}
		if err != nil {
			return n, fsys.PathError("read", r.name, r.pool.explain(ctx, err, fsys.ErrUnavailable))
		}
	}
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// Seek implements io.Seeker.
func (r *reader) Seek(offset int64, whence int) (_ int64, err error) {
	r.offset, err = fsys.SeekOffset(r.name, r.offset, r.size, offset, whence)
	return r.offset, err
}

func (r *reader) Write([]byte) (int, error) { return 0, fsys.PathError("write", r.name, fsys.ErrMode) }
func (r *reader) Sync() error               { return fsys.PathError("sync", r.name, fsys.ErrMode) }

// Close never fails: the bytes that were read are correct.
func (r *reader) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.conn != nil {
		r.pool.give(r.conn, r.download.Close())
	}
	r.conn, r.closed = nil, true
	return nil
}
