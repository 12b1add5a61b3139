package filetarget

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// uploader is the publisher of object stores, which cannot rename. A file is staged as an open upload under its final
// name, which has the generation and the attempt in it. So no two attempts write the same object.
//
//	<target>/
//	   part-00007-001-002-00000-<hash>    split, generation, attempt, file; invisible until it is completed
//	   .weft-<run>/<hash>/                the folder of the run; a later run with this id has another one
//	      g1/, _adopted-g1.json           the fence
//	      uploads/00007-001-002-00000     the record of an upload
//
// A store does not say who began an upload, and some cannot list those of a folder. So each upload gets a
// record first. The run aborts only recorded uploads.
type uploader struct{ *Target }

func (t uploader) stagingPlaces() []string { return []string{t.uploadStaging()} }

func (t uploader) prepareNew(ctx context.Context) error { return t.prepareInside(ctx, t.listOldFiles) }

func (t uploader) eachStaging(ctx context.Context, visit func(ctx context.Context, run, staging string) error) error {
	return t.eachRunFolder(ctx, t.at.Name, func(ctx context.Context, run, folder string) error {
		entries, err := t.fs.List(ctx, folder) // one for each run with this id
		for _, e := range entries {
			if e.Dir && err == nil {
				err = ignoreUnseen(visit(ctx, run, path.Join(folder, e.Name)))
			}
		}
		return err
	})
}

// ownerDir is always inside the target, because an object needs no parent.
func (t uploader) ownerDir(context.Context) (string, error) {
	return path.Join(t.at.Name, ownerName), nil
}

const recordsName = "uploads"

// uploadRecord is the content of a record. Without an ID it stands for all uploads of the name.
type uploadRecord struct {
	Name string `json:"name"`
	ID   string `json:"id,omitempty"`
}

func (t uploader) putRecord(ctx context.Context, key string, r uploadRecord) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return t.store.Put(ctx, path.Join(t.uploadStaging(), recordsName, key), data)
}

// uploadStaging returns the folder of the run on an object store.
func (t uploader) uploadStaging() string { return path.Join(t.inside(), t.hash()) }

// recordKey names the record of the attempt's next file.
func (a *Attempt) recordKey() string {
	return fmt.Sprintf("%05d-%03d-%03d-%05d", a.attempt.Split.ID, a.attempt.Generation, a.attempt.Number, a.next)
}

// recordKeyOf returns the recordKey in the name of a file.
func (t uploader) recordKeyOf(name string) string {
	_, key, _ := strings.Cut(strings.TrimPrefix(name, t.Prefix), "part-"+t.Infix)
	key, _, _ = strings.Cut(key, "-"+t.hash())
	return key
}

// beginAttempt skips the numbers that the attempt has used before it was opened again.
func (t uploader) beginAttempt(ctx context.Context, a *Attempt) error {
	for ; ; a.next++ {
		isUsed, err := fsys.Exists(ctx, t.fs, path.Join(t.uploadStaging(), recordsName, a.recordKey()))
		if !isUsed {
			return err
		}
	}
}

func (t uploader) createFile(ctx context.Context, a *Attempt, g Group) (_ *File, err error) {
	defer func() { err = filesource.Classed("begin an upload of attempt "+attemptName(a.attempt), err) }()
	key := a.recordKey()
	dir, isPart := a.dir, t.Single.Name != "" // the commit reads the parts of a Single
	if !isPart {
		if dir, err = Table(t).uploadDir(ctx, cmp.Or(g.Partition, t.Partition)); err != nil {
			return nil, err
		}
	}
	name := path.Join(dir, t.Prefix+g.Prefix+"part-"+t.Infix+key+"-"+t.hash()+t.Extension)
	if err := t.putRecord(ctx, key, uploadRecord{Name: name}); err != nil {
		return nil, err
	}
	a.next++
	parts, err := t.store.StartUpload(ctx, name)
	if err != nil {
		return nil, err
	}
	return &File{target: t.Target, name: name, staged: &openUpload{Uploader: parts, store: t.store, name: name, completes: isPart}}, nil
}

// uploadShared begins an upload under a name that others may upload to as well. Its record has the ID.
func (t uploader) uploadShared(ctx context.Context, name string, completes bool) (*File, error) {
	parts, err := t.store.StartUpload(ctx, name)
	if err != nil {
		return nil, err
	}
	if err := t.putRecord(ctx, "shared-"+rand.Text(), uploadRecord{Name: name, ID: parts.ID()}); err != nil {
		return nil, errors.Join(err, parts.Close())
	}
	return &File{target: t.Target, name: name, staged: &openUpload{Uploader: parts, store: t.store, name: name, completes: completes}}, nil
}

func (t uploader) compose(ctx context.Context, _, name string, parts []sealedFile) (sealedFile, error) {
	file, err := t.uploadShared(ctx, path.Join(t.at.Name, name), false)
	if err != nil {
		return sealedFile{}, err
	}
	return t.join(ctx, file, name, parts)
}

func (t uploader) writeWhole(ctx context.Context, name string, data []byte) error {
	return t.store.Put(ctx, name, data)
}

func (t uploader) copyFile(ctx context.Context, from, to string, _ fs.FileMode) error {
	file, err := t.uploadShared(ctx, to, true)
	if err != nil {
		return err
	}
	_, err = fill(ctx, file, func() error { return t.copyContent(ctx, file, from) })
	return err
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

// isOpen asks the store about one upload.
func (t uploader) isOpen(ctx context.Context, u fsys.Upload) (bool, error) {
	open, err := t.store.Uploads(ctx, u.Name)
	return slices.ContainsFunc(open, func(o fsys.Upload) bool { return o.ID == u.ID }), err
}

// areOpen is isOpen for each upload. It begins with a list of the target's uploads if that saves requests.
func (t uploader) areOpen(ctx context.Context, uploads []fsys.Upload) ([]bool, error) {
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
func (t uploader) discardUploads(ctx context.Context, staging string, completed []string) error {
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
func (t uploader) abortRecorded(ctx context.Context, record string) error {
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

// abort takes every folder of this run id, because the hash of the run may be unknown.
func (t uploader) abort(ctx context.Context) error {
	entries, err := t.fs.List(ctx, t.inside())
	for _, e := range entries {
		if e.Name != replacedName {
			err = errors.Join(err, t.discardUploads(ctx, path.Join(t.inside(), e.Name), nil))
		}
	}
	return ignoreMissing(err)
}

func (t uploader) leftovers(_ context.Context, ops []plugins.Op) (dirs []string, _ error) {
	for _, dir := range t.backupFolders(ops) {
		dirs = append(dirs, path.Join(dir, replacedName)) // a later run with this id may have its records beside it
	}
	return append(dirs, t.uploadStaging()), nil
}

func (t uploader) abortAbandoned(ctx context.Context) error {
	return filesource.Classed("abort abandoned uploads", t.discardUploads(ctx, t.uploadStaging(), nil))
}
