package mem

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// upload is a multipart upload of one part.
type upload struct {
	name    string
	started time.Time
	sealed  bool
	data    []byte
	result  *node // the object, after the completion
}

// StartUpload implements fsys.ObjectStore.
func (b *Bucket) StartUpload(ctx context.Context, name string) (fsys.Uploader, error) {
	w := &uploader{b: b, ctx: context.WithoutCancel(ctx), u: fsys.Upload{Name: name}}
	err := b.request(ctx, "start upload", name, func(s *store) error {
		b.b.serial++
		w.u.ID = fmt.Sprintf("upload-%09d", b.b.serial)
		b.b.uploads[w.u.ID] = &upload{name: name, started: s.now()}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return w, nil
}

type uploader struct {
	b    *Bucket
	ctx  context.Context // never ends
	u    fsys.Upload
	data []byte
	done bool
}

func (w *uploader) ID() string { return w.u.ID }

func (w *uploader) Write(p []byte) (int, error) {
	if w.done {
		return 0, fsys.PathError("write", w.u.Name, fs.ErrClosed)
	}
	w.data = append(w.data, p...)
	return len(p), nil
}

func (w *uploader) Seal() (fsys.Upload, error) {
	if w.done {
		return fsys.Upload{}, fsys.PathError("seal", w.u.Name, fs.ErrClosed)
	}
	err := w.b.request(w.ctx, "seal", w.u.Name, func(*store) error {
		up := w.b.b.uploads[w.u.ID]
		if up == nil {
			return fs.ErrNotExist
		}
		up.sealed, up.data = true, w.data
		return nil
	})
	if err != nil {
		return fsys.Upload{}, err
	}
	w.done, w.u.Parts, w.u.Bytes = true, []string{"part-of-" + w.u.ID}, int64(len(w.data))
	return w.u, nil
}

func (w *uploader) Close() error {
	if w.done {
		return nil
	}
	w.done = true
	return w.b.Abort(w.ctx, w.u)
}

// Complete implements fsys.ObjectStore.
func (b *Bucket) Complete(ctx context.Context, u fsys.Upload) error {
	return b.request(ctx, "complete", u.Name, func(s *store) (err error) {
		up := b.b.uploads[u.ID]
		switch {
		case up == nil || up.name != u.Name:
			return fs.ErrNotExist
		case up.result != nil:
			if now, _ := s.find(u.Name); now != up.result && b.b.opts.ForgetsUploads {
				return fs.ErrNotExist
			}
			return nil
		case !up.sealed || len(u.Parts) == 0:
			return fmt.Errorf("the upload has no parts: %w", fs.ErrInvalid)
		}
		up.result, err = s.put(u.Name, up.data)
		return err
	})
}

// Abort implements fsys.ObjectStore.
func (b *Bucket) Abort(ctx context.Context, u fsys.Upload) error {
	return b.request(ctx, "abort", u.Name, func(*store) error {
		if up := b.b.uploads[u.ID]; up != nil && up.result == nil && up.name == u.Name {
			delete(b.b.uploads, u.ID)
		}
		return nil
	})
}

// Uploads implements fsys.ObjectStore.
func (b *Bucket) Uploads(ctx context.Context, dir string) (open []fsys.Upload, err error) {
	err = b.request(ctx, "uploads", dir, func(*store) error {
		prefix := strings.TrimSuffix(dir, "/") + "/"
		for id, up := range b.b.uploads {
			if up.result == nil && (up.name == dir || strings.HasPrefix(up.name, prefix)) {
				open = append(open, fsys.Upload{Name: up.name, ID: id, Started: up.started})
			}
		}
		return nil
	})
	slices.SortFunc(open, func(x, y fsys.Upload) int { return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.ID, y.ID)) })
	return open, err
}
