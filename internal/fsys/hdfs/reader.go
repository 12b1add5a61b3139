package hdfs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"sync"
	"time"

	lib "github.com/colinmarc/hdfs/v2"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
)

// reopenTries limits the tries of a read that makes no progress. Each retry fetches new locations
// and block tokens, and the library tries every replica.
const reopenTries = 4

// takeClient returns an idle client, or a new one.
func (f *FS) takeClient() (*readClient, error) {
	l, ok := f.clientPool.take()
	switch {
	case !ok:
		return nil, fs.ErrClosed
	case l != nil:
		return l, nil
	}
	return f.newReadClient()
}

// withoutPath removes the PathError that the library wraps around an error.
func withoutPath(err error) error {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return pathErr.Err
	}
	return err
}

// Open implements fsys.Reader.
func (f *FS) Open(ctx context.Context, name string) (fsys.File, error) {
	if err := fsys.CheckCall(ctx, "open", name); err != nil {
		return nil, err
	}
	l, err := f.takeClient()
	if err != nil {
		return nil, wrap(ctx, "open", name, err, readOnly)
	}
	stop := context.AfterFunc(ctx, func() { l.bridge.Close() })
	file, err := f.openOn(ctx, l, name)
	if !stop() && err == nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		l.drop()
		return nil, wrap(ctx, "open", name, withoutPath(err), readOnly)
	}
	return file, nil
}

func (f *FS) openOn(ctx context.Context, l *readClient, name string) (*readFile, error) {
	r, status, err := l.open(name, 0)
	if err != nil {
		return nil, err
	}
	cipher, err := f.cipherOf(ctx, status.Encryption)
	if err != nil {
		return nil, err
	}
	return &readFile{fs: f, name: name, id: status.FileID, size: status.Length, cipher: cipher, readClient: l, r: r}, nil
}

// open opens a file and fetches its block locations. The file id must be the same before and after
// that, and equal to id unless id is 0. A path by inode would be safer, but a federation router sends
// it to an arbitrary name service. The status has the length that the reader knows.
func (l *readClient) open(name string, id uint64) (r io.ReadSeekCloser, after nn.Status, err error) {
	names := nn.NewWith(l.bridge.rpc)
	file, before, err := l.openInLibrary(name)
	isErasureCoded := errors.Is(err, lib.ErrErasureCoded)
	if isErasureCoded {
		before, err = names.Stat(l.bridge.ctx, name)
	}
	switch {
	case err != nil:
	case id != 0 && before.FileID != id:
		err = errReplaced
	case isErasureCoded:
		r, err = openStriped(l.bridge.ctx, names, name, before.Length, l.readBlock)
	default:
		r, err = file, l.bridge.locate(name, before.Length)
	}
	if err != nil {
		return nil, after, err
	}
	if after, err = names.Stat(l.bridge.ctx, name); err != nil {
		return nil, after, err
	}
	if after.FileID != before.FileID {
		return nil, after, errReplaced
	}
	after.Length = before.Length
	return r, after, nil
}

// openInLibrary opens a replicated file. The status has only its id and its length.
func (l *readClient) openInLibrary(name string) (*lib.FileReader, nn.Status, error) {
	file, err := l.client.Open(name)
	if err != nil {
		return nil, nn.Status{}, l.bridge.cause(err)
	}
	status, ok := file.Stat().Sys().(*lib.FileStatus)
	switch {
	case !ok:
		return nil, nn.Status{}, fmt.Errorf("status is a %T", file.Stat().Sys())
	case file.Stat().IsDir():
		return nil, nn.Status{}, fsys.ErrIsDir
	}
	return file, nn.Status{FileID: status.GetFileId(), Length: file.Stat().Size()}, nil
}

var errReplaced = errors.New("another file has taken its name meanwhile")

// readFile reads the bytes that a file had when it was opened. If the file is replaced, it reads
// the old blocks while the DataNodes have them, and then fails.
type readFile struct {
	fs   *FS
	name string
	id   uint64
	size int64

	mu         sync.Mutex  // io.ReaderAt allows concurrent calls
	cipher     *fileCipher // nil outside of encryption zones
	readClient *readClient
	r          io.ReadSeekCloser
	at         int64 // offset of r
	off        int64 // where the next Read starts
	done       bool
}

var (
	_ fsys.File   = (*readFile)(nil)
	_ io.Seeker   = (*readFile)(nil)
	_ io.ReaderAt = (*readFile)(nil)
)

// Read implements fsys.File.
func (r *readFile) Read(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n, err := r.readAt(p, r.off)
	r.off += int64(n)
	return n, err
}

// ReadAt implements io.ReaderAt.
func (r *readFile) ReadAt(p []byte, off int64) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	total := 0
	for total < len(p) {
		n, err := r.readAt(p[total:], off+int64(total))
		total += n
		if err != nil {
			return total, err
		}
	}
	return total, nil
}

// readAt reads once, at least one byte unless it fails.
func (r *readFile) readAt(p []byte, off int64) (int, error) {
	switch {
	case r.done:
		return 0, r.failed(fs.ErrClosed)
	case off < 0:
		return 0, r.failed(fs.ErrInvalid)
	case off >= r.size:
		return 0, io.EOF
	case len(p) == 0:
		return 0, nil
	}
	backoff := retry.Backoff{First: 100 * time.Millisecond, Factor: 3}
	for try := 1; ; try++ {
		n, err := r.readOnce(p[:min(int64(len(p)), r.size-off)], off)
		if n > 0 {
			r.cipher.apply(p[:n], off)
			return n, nil
		}
		if err == nil || err == io.EOF {
			err = io.ErrUnexpectedEOF // before the size that the NameNode reported
		}
		if try == reopenTries {
			return 0, r.failed(fmt.Errorf("at byte %d, after %d tries: %w", off, try, err))
		}
		_ = retry.Sleep(r.readClient.bridge.ctx, backoff.Pause(try)) // closing the client only ends the pause
		if err := r.reopen(); err != nil {
			return 0, r.failed(err)
		}
	}
}

// readOnce seeks to off and reads. Each seek goes to the end of the file first, which closes the
// connection. Otherwise the library compares a file offset with a block offset, and may return
// bytes of the wrong block.
func (r *readFile) readOnce(p []byte, off int64) (int, error) {
	if r.at != off {
		if _, err := r.r.Seek(0, io.SeekEnd); err != nil {
			return 0, err
		}
		if _, err := r.r.Seek(off, io.SeekStart); err != nil {
			return 0, err
		}
		r.at = off
	}
	n, err := r.r.Read(p)
	r.at += int64(n)
	return n, err
}

// reopen fetches new block locations and tokens.
func (r *readFile) reopen() error {
	fresh, _, err := r.readClient.open(r.name, r.id)
	if err != nil {
		return withoutPath(err)
	}
	r.r.Close()
	r.r, r.at = fresh, 0
	return nil
}

func (r *readFile) failed(err error) error {
	return wrap(context.Background(), "read", r.name, err, readOnly)
}

// Seek implements io.Seeker; places beyond the end are allowed and read io.EOF.
func (r *readFile) Seek(off int64, whence int) (_ int64, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.off, err = fsys.SeekOffset(r.name, r.off, r.size, off, whence)
	return r.off, err
}

// Write implements fsys.File.
func (r *readFile) Write([]byte) (int, error) {
	return 0, &fs.PathError{Op: "write", Path: r.name, Err: fsys.ErrMode}
}

// Sync implements fsys.File.
func (r *readFile) Sync() error {
	return &fs.PathError{Op: "sync", Path: r.name, Err: fsys.ErrMode}
}

// Close implements fsys.File.
func (r *readFile) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.done {
		return nil
	}
	r.done = true
	r.r.Close() // an error here does not affect the data that was read
	r.fs.clientPool.put(r.readClient)
	return nil
}
