package mem

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// BucketOptions select the behaviour of an object store.
type BucketOptions struct {
	// IgnoresCondition makes a conditional write replace an existing object, as some servers do.
	IgnoresCondition bool
	// NoCheck makes CheckPutOnce accept any store. A test uses it to show why the check is needed.
	NoCheck bool
	// LosesAnswers makes PutOnce behave as if each answer was lost: it succeeds if the object exists
	// and has the same data.
	LosesAnswers bool
	// ForgetsUploads makes the server answer a second completion with 404. Complete then succeeds only
	// while the object is the result of that upload.
	ForgetsUploads bool
	// Request, if not nil, is called before each request, without a lock. It can count, wait or crash
	// the client. The operations are open, list, stat, mkdir, put, put once, remove, remove all,
	// start upload, seal, complete, abort and uploads. RemoveAll also calls it with "remove next"
	// before each object.
	Request func(op, name string)
	// Now is the clock of modification times; nil is time.Now.
	Now func() time.Time
}

// Bucket is one client of an object store: one process. It is safe for concurrent use.
type Bucket struct {
	c *FS // of a store whose tree holds the objects; a folder's named flag is its marker
	b *bucket
}

var _ fsys.ObjectStore = (*Bucket)(nil)

// bucket is what all clients share, beside the tree. The lock of the tree guards it.
type bucket struct {
	opts    BucketOptions
	uploads map[string]*upload // by id
	serial  int                // of uploads
}

// NewBucket makes an empty object store and returns its first client.
func NewBucket(opts BucketOptions) *Bucket {
	return &Bucket{c: New(Options{Now: opts.Now}), b: &bucket{opts: opts, uploads: map[string]*upload{}}}
}

// Client makes another client of the same store, as a second process would be.
func (b *Bucket) Client() *Bucket { return &Bucket{c: b.c.Client(), b: b.b} }

// Crash ends this client as kill -9 would. Its open files never appear, and its uploads stay open.
func (b *Bucket) Crash() { b.c.Crash() }

func (b *Bucket) announce(op, name string) {
	if b.b.opts.Request != nil {
		b.b.opts.Request(op, name)
	}
}

func (b *Bucket) request(ctx context.Context, op, name string, call func(*store) error) error {
	b.announce(op, name)
	return b.c.do(ctx, op, name, func() error { return call(b.c.s) })
}

// Open implements fsys.Reader.
func (b *Bucket) Open(ctx context.Context, name string) (fsys.File, error) {
	b.announce("open", name)
	return b.c.Open(ctx, name)
}

// List implements fsys.Reader.
func (b *Bucket) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	b.announce("list", dir)
	return b.c.List(ctx, dir)
}

// Stat implements fsys.Reader.
func (b *Bucket) Stat(ctx context.Context, name string) (fsys.Info, error) {
	b.announce("stat", name)
	return b.c.Stat(ctx, name)
}

// folder returns the folder dir, which it creates with its parents, without markers.
func (s *store) folder(dir string) (*node, error) {
	n := s.root
	for part := range strings.SplitSeq(dir, "/") {
		if part == "" {
			continue
		}
		child := n.children[part]
		if child == nil {
			child = &node{perm: 0o777, children: map[string]*node{}}
			n.children[part], child.parent = child, n
		}
		if n = child; !n.dir() {
			return nil, fsys.ErrNotDir
		}
	}
	return n, nil
}

// put stores an object. It keeps data.
func (s *store) put(name string, data []byte) (*node, error) {
	if old, err := s.find(name); err == nil && old.dir() {
		return nil, fsys.ErrIsDir
	}
	dir, err := s.folder(path.Dir(name))
	if err != nil {
		return nil, err
	}
	n := &node{perm: 0o666, mod: s.now(), data: data, named: true, parent: dir}
	dir.children[path.Base(name)] = n
	return n, nil
}

// erase removes an object or a marker. Folders without a marker vanish with their last object.
func (s *store) erase(name string) {
	n, err := s.find(name)
	if err != nil {
		return
	}
	for n.named = false; name != "/" && !n.named && len(n.children) == 0; n, name = n.parent, path.Dir(name) {
		delete(n.parent.children, path.Base(name))
	}
}

// Put implements fsys.ObjectStore.
func (b *Bucket) Put(ctx context.Context, name string, data []byte) error {
	return b.request(ctx, "put", name, func(s *store) error {
		_, err := s.put(name, bytes.Clone(data))
		return err
	})
}

// PutOnce implements fsys.ObjectStore.
func (b *Bucket) PutOnce(ctx context.Context, name string, data []byte) error {
	return b.request(ctx, "put once", name, func(s *store) error {
		if old, err := s.find(name); err == nil && !b.b.opts.IgnoresCondition {
			if b.b.opts.LosesAnswers && !old.dir() && bytes.Equal(old.data, data) {
				return nil
			}
			return fs.ErrExist
		}
		_, err := s.put(name, bytes.Clone(data))
		return err
	})
}

// CheckPutOnce implements fsys.ObjectStore. It leaves no object behind, so it writes none.
func (b *Bucket) CheckPutOnce(ctx context.Context, dir string) error {
	return b.request(ctx, "put once", dir, func(*store) error {
		if b.b.opts.IgnoresCondition && !b.b.opts.NoCheck {
			return fmt.Errorf("the store ignores the condition of a write: %w", fsys.ErrUnsupported)
		}
		return nil
	})
}

// Create implements fsys.Creator.
func (b *Bucket) Create(ctx context.Context, name string, _ fs.FileMode) (fsys.File, error) {
	return b.create(ctx, name, false)
}

// CreateExclusive implements fsys.Creator. Only Close reports that the object exists.
func (b *Bucket) CreateExclusive(ctx context.Context, name string, _ fs.FileMode) (fsys.File, error) {
	return b.create(ctx, name, true)
}

func (b *Bucket) create(ctx context.Context, name string, isExclusive bool) (fsys.File, error) {
	put := b.Put
	if isExclusive {
		put = b.PutOnce
	}
	if err := b.c.do(ctx, "create", name, func() error {
		if n, err := b.c.s.find(name); err == nil && n.dir() && !isExclusive {
			return fsys.ErrIsDir
		}
		return nil
	}); err != nil {
		return nil, err
	}
	ctx = context.WithoutCancel(ctx)
	return &newObject{name: name, put: func(data []byte) error { return put(ctx, name, data) }}, nil
}

// newObject is a file that becomes an object at Close.
type newObject struct {
	name string
	data []byte
	put  func([]byte) error // nil after Close
}

func (o *newObject) Read([]byte) (int, error) { return 0, fsys.PathError("read", o.name, fsys.ErrMode) }

func (o *newObject) Write(p []byte) (int, error) {
	if o.put == nil {
		return 0, fsys.PathError("write", o.name, fs.ErrClosed)
	}
	o.data = append(o.data, p...)
	return len(p), nil
}

func (o *newObject) Sync() error {
	_, err := o.Write(nil)
	return err
}

func (o *newObject) Close() error {
	put := o.put
	if o.put = nil; put == nil {
		return nil
	}
	return put(o.data)
}

// Mkdir implements fsys.Creator. It writes a marker, and needs no parent.
func (b *Bucket) Mkdir(ctx context.Context, name string, _ fs.FileMode) error {
	return b.request(ctx, "mkdir", name, func(s *store) error {
		if _, err := s.find(name); err == nil {
			return fs.ErrExist
		}
		n, err := s.folder(name)
		if err == nil {
			n.named = true
		}
		return err
	})
}

// Rename implements fsys.Mover. An object store cannot rename.
func (b *Bucket) Rename(ctx context.Context, from, to string) error {
	return cmp.Or(fsys.CheckCall(ctx, "rename", from), fsys.CheckName("rename", to), fsys.PathError("rename", from, fsys.ErrUnsupported))
}

// RenameNoReplace implements fsys.Mover. An object store cannot rename.
func (b *Bucket) RenameNoReplace(ctx context.Context, from, to string) error {
	return b.Rename(ctx, from, to)
}

// Remove implements fsys.Remover.
func (b *Bucket) Remove(ctx context.Context, name string) error {
	return b.request(ctx, "remove", name, func(s *store) error {
		n, err := s.find(name)
		if err == nil && len(n.children) > 0 {
			err = fsys.ErrNotEmpty
		}
		if err == nil {
			s.erase(name)
		}
		return err
	})
}

// RemoveAll implements fsys.Remover. It lists the objects, and removes them one after the other in the
// order of their names.
func (b *Bucket) RemoveAll(ctx context.Context, name string) error {
	var names []string
	err := b.request(ctx, "remove all", name, func(s *store) error {
		if name == "/" {
			return fs.ErrInvalid
		}
		if n, err := s.find(name); err == nil {
			names = n.objects(name, nil)
		}
		return nil
	})
	slices.Sort(names)
	for i := 0; err == nil && i < len(names); i++ {
		err = b.request(ctx, "remove next", names[i], func(s *store) error {
			s.erase(names[i])
			return nil
		})
	}
	return err
}

// objects appends the names of the objects and markers at and below n.
func (n *node) objects(name string, names []string) []string {
	if n.named {
		names = append(names, name)
	}
	for base, child := range n.children {
		names = child.objects(path.Join(name, base), names)
	}
	return names
}

// RecoverLease implements fsys.Recoverer. An object is always closed.
func (b *Bucket) RecoverLease(ctx context.Context, name string) (bool, error) {
	return b.IsClosed(ctx, name)
}

// IsClosed implements fsys.Recoverer.
func (b *Bucket) IsClosed(ctx context.Context, name string) (bool, error) {
	b.announce("stat", name)
	return b.c.IsClosed(ctx, name)
}

// SyncDurable implements fsys.Describer.
func (b *Bucket) SyncDurable() bool { return false }

// Space implements fsys.Describer. An object store does not tell its free space.
func (b *Bucket) Space(ctx context.Context, dir string) (fsys.Space, error) {
	return fsys.Space{}, cmp.Or(fsys.CheckCall(ctx, "space", dir), fsys.PathError("space", dir, fsys.ErrUnsupported))
}
