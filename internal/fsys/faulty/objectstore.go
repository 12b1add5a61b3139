package faulty

import (
	"context"

	"github.com/weft-hadoop/weft/internal/fsys"
)

var _ fsys.ObjectStoreWrapper = (*FS)(nil)

// ObjectStore implements fsys.ObjectStoreWrapper.
func (f *FS) ObjectStore() fsys.ObjectStore {
	inner, ok := fsys.AsObjectStore(f.inner)
	if !ok {
		return nil
	}
	return objectStore{f, inner}
}

// objectStore is an object store with the faults of its FS.
type objectStore struct {
	*FS
	store fsys.ObjectStore
}

func (s objectStore) Put(ctx context.Context, name string, data []byte) error {
	return s.do(Op{Kind: Put, Name: name}, true, func() error { return s.store.Put(ctx, name, data) })
}

func (s objectStore) PutOnce(ctx context.Context, name string, data []byte) error {
	return s.do(Op{Kind: PutOnce, Name: name}, true, func() error { return s.store.PutOnce(ctx, name, data) })
}

func (s objectStore) CheckPutOnce(ctx context.Context, dir string) error {
	return s.do(Op{Kind: CheckPutOnce, Name: dir}, false, func() error { return s.store.CheckPutOnce(ctx, dir) })
}

func (s objectStore) StartUpload(ctx context.Context, name string) (fsys.Uploader, error) {
	u := &uploader{fs: s.FS, name: name}
	err := s.do(Op{Kind: StartUpload, Name: name}, true, func() (err error) {
		u.inner, err = s.store.StartUpload(ctx, name)
		return err
	})
	if err != nil {
		return nil, err
	}
	return u, nil
}

func (s objectStore) Complete(ctx context.Context, u fsys.Upload) error {
	return s.do(Op{Kind: Complete, Name: u.Name}, true, func() error { return s.store.Complete(ctx, u) })
}

func (s objectStore) Abort(ctx context.Context, u fsys.Upload) error {
	return s.do(Op{Kind: Abort, Name: u.Name}, true, func() error { return s.store.Abort(ctx, u) })
}

func (s objectStore) Uploads(ctx context.Context, dir string) (open []fsys.Upload, err error) {
	err = s.do(Op{Kind: Uploads, Name: dir}, false, func() (err error) {
		open, err = s.store.Uploads(ctx, dir)
		return err
	})
	return open, err
}

// uploader is an upload with the faults of its file system.
type uploader struct {
	fs     *FS
	name   string
	inner  fsys.Uploader
	broken error // the first failure
	done   bool  // sealed or closed
}

func (u *uploader) ID() string { return u.inner.ID() }

func (u *uploader) Write(p []byte) (n int, err error) {
	if u.broken == nil {
		u.broken = u.fs.do(Op{Kind: Write, Name: u.name}, false, func() (err error) {
			n, err = u.inner.Write(p)
			return err
		})
	}
	return n, u.broken
}

func (u *uploader) Seal() (sealed fsys.Upload, err error) {
	if u.broken == nil {
		u.broken = u.fs.do(Op{Kind: Seal, Name: u.name}, true, func() (err error) {
			sealed, err = u.inner.Seal()
			return err
		})
	}
	if u.broken != nil {
		return fsys.Upload{}, u.broken
	}
	u.done = true
	return sealed, nil
}

func (u *uploader) Close() error {
	if u.done {
		return nil
	}
	u.done = true
	return u.fs.do(Op{Kind: Abort, Name: u.name}, true, u.inner.Close)
}
