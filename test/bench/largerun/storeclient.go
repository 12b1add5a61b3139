package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// files is the client of a Store that is like HDFS.
type files struct {
	send func(*Call, *Reply) error
}

// objects is the client of a Store that is an object store.
type objects struct{ files }

var _ fsys.ObjectStore = objects{}

func newClient(kind string, send func(*Call, *Reply) error) fsys.FS {
	if kind == "s3" {
		return objects{files{send}}
	}
	return files{send}
}

func (f files) call(c Call) (*Reply, error) {
	r := new(Reply)
	switch err := f.send(&c, r); {
	case err != nil:
		return r, err
	case r.Kind > 0:
		return r, fmt.Errorf("%s: %w", r.Error, errorKinds[r.Kind-1])
	case r.Error != "":
		return r, errors.New(r.Error)
	}
	return r, nil
}

func (f files) change(c Call) error {
	_, err := f.call(c)
	return err
}

// Open implements fsys.FS.
func (f files) Open(_ context.Context, name string) (fsys.File, error) {
	r, err := f.call(Call{Op: "open", Name: name})
	if err != nil {
		return nil, err
	}
	return &stream{files: f, handle: r.Handle, piece: r.Data, hasMore: r.Yes, ending: "drop"}, nil
}

// List implements fsys.FS.
func (f files) List(_ context.Context, dir string) ([]fsys.Info, error) {
	r, err := f.call(Call{Op: "list", Name: dir})
	return r.Infos, err
}

// Stat implements fsys.FS.
func (f files) Stat(_ context.Context, name string) (fsys.Info, error) {
	r, err := f.call(Call{Op: "stat", Name: name})
	if err != nil {
		return fsys.Info{}, err
	}
	return r.Infos[0], nil
}

func (f files) create(op, name string) (*stream, error) {
	r, err := f.call(Call{Op: op, Name: name})
	return &stream{files: f, handle: r.Handle, ending: "close", uploadID: string(r.Data)}, err
}

// Create implements fsys.FS.
func (f files) Create(_ context.Context, name string, _ fs.FileMode) (fsys.File, error) {
	return f.create("create", name)
}

// CreateExclusive implements fsys.FS.
func (f files) CreateExclusive(_ context.Context, name string, _ fs.FileMode) (fsys.File, error) {
	return f.create("create exclusive", name)
}

// Mkdir implements fsys.FS.
func (f files) Mkdir(_ context.Context, name string, _ fs.FileMode) error {
	return f.change(Call{Op: "mkdir", Name: name})
}

// Rename implements fsys.FS.
func (f files) Rename(_ context.Context, from, to string) error {
	return f.change(Call{Op: "replace", Name: from, To: to})
}

// RenameNoReplace implements fsys.FS.
func (f files) RenameNoReplace(_ context.Context, from, to string) error {
	return f.change(Call{Op: "rename", Name: from, To: to})
}

// Remove implements fsys.FS.
func (f files) Remove(_ context.Context, name string) error {
	return f.change(Call{Op: "remove", Name: name})
}

// RemoveAll implements fsys.FS.
func (f files) RemoveAll(_ context.Context, name string) error {
	return f.change(Call{Op: "remove all", Name: name})
}

// RecoverLease implements fsys.FS.
func (f files) RecoverLease(_ context.Context, name string) (bool, error) {
	r, err := f.call(Call{Op: "recover lease", Name: name})
	return r.Yes, err
}

// IsClosed implements fsys.FS.
func (f files) IsClosed(_ context.Context, name string) (bool, error) {
	r, err := f.call(Call{Op: "is closed", Name: name})
	return r.Yes, err
}

// SyncDurable implements fsys.FS.
func (files) SyncDurable() bool { return false }

// Space implements fsys.FS.
func (files) Space(context.Context, string) (fsys.Space, error) {
	return fsys.Space{}, fsys.ErrUnsupported
}

// Put implements fsys.ObjectStore.
func (o objects) Put(_ context.Context, name string, data []byte) error {
	return o.put("put", name, data)
}

// PutOnce implements fsys.ObjectStore.
func (o objects) PutOnce(_ context.Context, name string, data []byte) error {
	return o.put("put once", name, data)
}

func (o objects) put(op, name string, data []byte) error {
	if len(data) <= pieceBytes {
		return o.change(Call{Op: op, Name: name, Data: data})
	}
	s, err := o.create("begin put", name)
	if err == nil {
		_, err = s.Write(data)
	}
	if err != nil {
		return err
	}
	return o.change(Call{Op: op, Name: name, Handle: s.handle, Data: s.piece})
}

// CheckPutOnce implements fsys.ObjectStore. It makes the calls of a real check.
func (o objects) CheckPutOnce(ctx context.Context, dir string) error {
	name := dir + "/.check"
	_, _ = o.PutOnce(ctx, name, []byte("1")), o.PutOnce(ctx, name, []byte("2")) // the store is known to refuse the second
	return o.Remove(ctx, name)
}

// StartUpload implements fsys.ObjectStore.
func (o objects) StartUpload(_ context.Context, name string) (fsys.Uploader, error) {
	return o.create("start upload", name)
}

// Complete implements fsys.ObjectStore.
func (o objects) Complete(_ context.Context, u fsys.Upload) error {
	return o.change(Call{Op: "complete", Upload: u})
}

// Abort implements fsys.ObjectStore.
func (o objects) Abort(_ context.Context, u fsys.Upload) error {
	return o.change(Call{Op: "abort", Upload: u})
}

// Uploads implements fsys.ObjectStore.
func (o objects) Uploads(_ context.Context, dir string) ([]fsys.Upload, error) {
	r, err := o.call(Call{Op: "uploads", Name: dir})
	return r.Uploads, err
}

// stream is an open file or upload.
type stream struct {
	files
	handle   int    // 0 if the store holds nothing for it
	ending   string // the operation of Close
	piece    []byte // what is not read or sent yet
	hasMore  bool
	uploadID string
}

// Read implements io.Reader.
func (s *stream) Read(p []byte) (int, error) {
	if len(s.piece) == 0 && s.hasMore {
		r, err := s.call(Call{Op: "read piece", Handle: s.handle})
		if err != nil {
			return 0, err
		}
		s.piece, s.hasMore = r.Data, r.Yes
	}
	if len(s.piece) == 0 {
		return 0, io.EOF
	}
	n := copy(p, s.piece)
	s.piece = s.piece[n:]
	return n, nil
}

// Write implements io.Writer.
func (s *stream) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		n := min(len(rest), pieceBytes-len(s.piece))
		if s.piece, rest = append(s.piece, rest[:n]...), rest[n:]; len(s.piece) == pieceBytes {
			if err := s.change(Call{Op: "write piece", Handle: s.handle, Data: s.piece}); err != nil {
				return 0, err
			}
			s.piece = s.piece[:0]
		}
	}
	return len(p), nil
}

// Sync implements fsys.File.
func (*stream) Sync() error { return nil }

// Seal implements fsys.Uploader.
func (s *stream) Seal() (fsys.Upload, error) {
	r, err := s.call(Call{Op: "put part", Handle: s.handle, Data: s.piece})
	if s.handle = 0; err != nil {
		return fsys.Upload{}, err
	}
	return r.Uploads[0], nil
}

// Close implements io.Closer.
func (s *stream) Close() error {
	c := Call{Op: s.ending, Handle: s.handle}
	if s.handle = 0; c.Handle == 0 {
		return nil
	}
	if c.Op == "close" {
		c.Data = s.piece
	}
	return s.change(c)
}

// ID implements fsys.Uploader.
func (s *stream) ID() string { return s.uploadID }
