package filetarget

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// An object store cannot rename. There a file is staged as an open upload under its final name, which has the
// generation and the attempt in it. So no two attempts write the same object.
//
//	<target>/
//	   part-00007-001-002-00000-<hash>    split, generation, attempt, file; invisible until it is completed
//	   .weft-<run>/<hash>/                the folder of the run; a later run with this id has another one
//	      g1/, adopted-g1.json            the fence
//	      uploads/00007-001-002-00000     the record of an upload
//
// A store does not say who began an upload, and some cannot list those of a folder. So each upload gets a
// record first. The run aborts only recorded uploads.

const (
	recordsName = "uploads"
	// requestsAtOnce limits the concurrent requests of a commit.
	requestsAtOnce = 32
	// manyRequestsAtOnce is the limit for a large commit to an object store, where a request may take 100 ms.
	manyRequestsAtOnce = 250
)

// uploadRecord is the content of a record. Without an ID it stands for all uploads of the name.
type uploadRecord struct {
	Name string `json:"name"`
	ID   string `json:"id,omitempty"`
}

func (t *Target) putRecord(ctx context.Context, key string, r uploadRecord) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return t.store.Put(ctx, path.Join(t.uploadStaging(), recordsName, key), data)
}

// uploadStaging returns the folder of the run on an object store.
func (t *Target) uploadStaging() string { return path.Join(t.inside(), t.hash()) }

// recordKey names the record of the attempt's next file.
func (a *Attempt) recordKey() string {
	return fmt.Sprintf("%05d-%03d-%03d-%05d", a.attempt.Split.ID, a.attempt.Generation, a.attempt.Number, a.next)
}

// recordKeyOf returns the recordKey in the name of a file.
func (t *Target) recordKeyOf(name string) string {
	_, key, _ := strings.Cut(strings.TrimPrefix(name, t.Prefix), "part-")
	key, _, _ = strings.Cut(key, "-"+t.hash())
	return key
}

// skipRecorded skips the numbers that the attempt has used before it was opened again.
func (a *Attempt) skipRecorded(ctx context.Context) error {
	for ; ; a.next++ {
		isUsed, err := fsys.Exists(ctx, a.target.fs, path.Join(a.target.uploadStaging(), recordsName, a.recordKey()))
		if !isUsed {
			return err
		}
	}
}

// upload begins the attempt's next file.
func (a *Attempt) upload(ctx context.Context, g Group) (*File, error) {
	t, key := a.target, a.recordKey()
	dir, isPart := a.dir, t.Single.Name != "" // the commit reads the parts of a Single
	if !isPart {
		var err error
		if dir, err = (Table{t}).uploadDir(ctx, cmp.Or(g.Partition, t.Partition)); err != nil {
			return nil, err
		}
	}
	name := path.Join(dir, t.Prefix+g.Prefix+"part-"+key+"-"+t.hash()+t.Ending)
	if err := t.putRecord(ctx, key, uploadRecord{Name: name}); err != nil {
		return nil, err
	}
	a.next++
	parts, err := t.store.StartUpload(ctx, name)
	if err != nil {
		return nil, err
	}
	return &File{target: t, name: name, staged: &openUpload{Uploader: parts, store: t.store, name: name, completes: isPart}}, nil
}

// uploadShared begins an upload under a name that others may upload to as well. Its record has the ID.
func (t *Target) uploadShared(ctx context.Context, name string, completes bool) (*File, error) {
	parts, err := t.store.StartUpload(ctx, name)
	if err != nil {
		return nil, err
	}
	if err := t.putRecord(ctx, "shared-"+rand.Text(), uploadRecord{Name: name, ID: parts.ID()}); err != nil {
		return nil, errors.Join(err, parts.Close())
	}
	return &File{target: t, name: name, staged: &openUpload{Uploader: parts, store: t.store, name: name, completes: completes}}, nil
}

// uploadDir returns the folder in which the files of a partition will be.
func (t Table) uploadDir(ctx context.Context, partition string) (string, error) {
	if t.Versioned {
		return t.versionDir(partition), nil
	}
	if location, found := t.Folders[partition]; found {
		return t.nameOf(ctx, location)
	}
	return path.Join(t.at.Name, partition), nil
}

// openUpload is a stagedFile on an object store.
type openUpload struct {
	fsys.Uploader
	store fsys.ObjectStore
	name  string
	// completes says that seal makes the object, instead of leaving that to the commit.
	completes bool
}

func (u *openUpload) seal(ctx context.Context, _ int64) (*plugins.Upload, error) {
	sealed, err := u.Seal()
	switch {
	case err != nil:
		return nil, err
	case u.completes:
		return nil, u.store.Complete(ctx, sealed)
	}
	return &plugins.Upload{ID: sealed.ID, Parts: sealed.Parts, Mark: sealed.Mark}, nil
}

func (u *openUpload) drop(context.Context) error { return u.Close() }

// uploadOf returns the upload of a sealed file with this name.
func uploadOf(name string, bytes int64, u *plugins.Upload) fsys.Upload {
	return fsys.Upload{Name: name, ID: u.ID, Parts: u.Parts, Mark: u.Mark, Bytes: bytes}
}

// copyObject copies an object into a file. The stores' own copy ends at 5 GiB.
func (t *Target) copyObject(ctx context.Context, to *File, from string) error {
	source, err := t.fs.Open(ctx, from)
	if err != nil {
		return err
	}
	_, err = io.CopyBuffer(contextWriter{ctx, to}, struct{ io.Reader }{source}, make([]byte, bufferBytes))
	return errors.Join(err, source.Close())
}

// isOpen asks the store about one upload.
func (t *Target) isOpen(ctx context.Context, u fsys.Upload) (bool, error) {
	open, err := t.store.Uploads(ctx, u.Name)
	return slices.ContainsFunc(open, func(o fsys.Upload) bool { return o.ID == u.ID }), err
}

// areOpen is isOpen for each upload. It begins with a list of the target's uploads if that saves requests.
func (t *Target) areOpen(ctx context.Context, uploads []fsys.Upload) ([]bool, error) {
	listed := map[string]bool{}
	if len(uploads) > 2*requestsAtOnce {
		all, err := t.store.Uploads(ctx, t.at.Name)
		if err != nil {
			return nil, err
		}
		for _, u := range all {
			listed[u.ID] = true
		}
	}
	open := make([]bool, len(uploads))
	return open, t.concurrently(ctx, len(uploads), func(ctx context.Context, i int) (err error) {
		if open[i] = listed[uploads[i].ID]; !open[i] {
			open[i], err = t.isOpen(ctx, uploads[i])
		}
		return err
	})
}

// discardUploads aborts the uploads that a folder of the run has recorded, and removes the folder. It skips the
// records of completed uploads.
func (t *Target) discardUploads(ctx context.Context, staging string, completed []string) error {
	dir := path.Join(staging, recordsName)
	records, err := t.fs.List(ctx, dir)
	if ignoreMissing(err) != nil {
		return err
	}
	records = slices.DeleteFunc(records, func(e fsys.Info) bool {
		_, isCompleted := slices.BinarySearch(completed, e.Name)
		return isCompleted
	})
	err = t.concurrently(ctx, len(records), func(ctx context.Context, i int) error {
		return ignoreMissing(t.abortRecorded(ctx, path.Join(dir, records[i].Name)))
	})
	if err == nil {
		err = t.fs.RemoveAll(ctx, staging)
	}
	if err != nil {
		return err
	}
	return t.removeIfEmpty(ctx, path.Dir(staging))
}

// abortRecorded aborts the uploads of a record. It removes the record, so that a call that ran out of time has made progress.
func (t *Target) abortRecorded(ctx context.Context, record string) error {
	const limitBytes = 64 << 10
	data, err := fsys.ReadFile(ctx, t.fs, record, limitBytes)
	if err != nil {
		return err
	}
	var r uploadRecord
	if err := json.Unmarshal(data, &r); err != nil {
		return fmt.Errorf("read %s: %w", record, err)
	}
	open, err := t.store.Uploads(ctx, r.Name)
	if err != nil {
		return err
	}
	for _, u := range open {
		if u.Name != r.Name || r.ID != "" && u.ID != r.ID {
			continue
		}
		if err := t.store.Abort(ctx, u); err != nil {
			return err
		}
	}
	return t.fs.Remove(ctx, record)
}

// abortUploads is Abort on an object store. The hash of the run may be unknown, so it takes every folder of this run id.
func (t *Target) abortUploads(ctx context.Context) error {
	entries, err := t.fs.List(ctx, t.inside())
	for _, e := range entries {
		if e.Name != replacedName {
			err = errors.Join(err, t.discardUploads(ctx, path.Join(t.inside(), e.Name), nil))
		}
	}
	return ignoreMissing(err)
}

func (t *Target) removeIfEmpty(ctx context.Context, dir string) error {
	if err := t.fs.Remove(ctx, dir); !errors.Is(err, fsys.ErrNotEmpty) {
		return ignoreMissing(err)
	}
	return nil
}

// concurrently calls do for 0 to n-1. It stops at the first error, and if another run has taken the lock.
func (t *Target) concurrently(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	group, running := errgroup.WithContext(ctx)
	limit := requestsAtOnce
	if t.store != nil && n >= stepsPerOp {
		limit = manyRequestsAtOnce
	}
	group.SetLimit(limit)
	var err error
	for i := 0; i < n && err == nil; i++ {
		if err = cmp.Or(running.Err(), t.checkOwner(running)); err == nil {
			group.Go(func() error { return do(running, i) })
		}
	}
	return cmp.Or(group.Wait(), err)
}
