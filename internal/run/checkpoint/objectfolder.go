package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// IsOnObjectStore reports whether the folder is on an object store.
func (f Folder) IsOnObjectStore() bool {
	_, ok := fsys.AsObjectStore(f.FS)
	return ok
}

// CheckStore refuses an object store without a working conditional write, or with late listings. It accepts every file system.
func (f Folder) CheckStore(ctx context.Context) error {
	store, ok := fsys.AsObjectStore(f.FS)
	if !ok {
		return nil
	}
	err := store.CheckPutOnce(ctx, f.Dir)
	if errors.Is(err, fsys.ErrUnsupported) {
		return (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Op: "keep a run folder on this object store", Err: err}).
			WithAdvice(remedy.Hint("%s; without conditional writes two masters could write the same rows. A bucket with versions may be the cause. "+
				"Use a store or a version that honours If-None-Match, or keep the run folder on HDFS or a local disk. "+
				"Sources and targets may stay on this store", remedy.NothingChanged))
	}
	if errors.Is(err, fsys.ErrListsLate) {
		return (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Op: "keep a run folder on this object store", Err: err}).
			WithAdvice(remedy.Hint("%s; a new master could miss the end of the journal, and write rows twice. "+
				"Keep the run folder on another store, on HDFS or on a local disk. Sources and targets may stay on this store",
				remedy.NothingChanged))
	}
	if err != nil {
		return fmt.Errorf("test the conditional write of the object store: %w", err)
	}
	return nil
}

// ErrRemoving means that Remove was interrupted, or is still at work.
var ErrRemoving error = (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: errors.New("it is partly removed")}).
	WithAdvice(remedy.Hint("%s; weft clean --yes removes the rest. A new %s starts a new run", remedy.NothingChanged, remedy.RunID))

// Remove removes the folder of a run. An object store removes one object after the other, so the format
// file says meanwhile that nobody may use the rest.
func (f Folder) Remove(ctx context.Context) error {
	if f.IsOnObjectStore() {
		if err := f.put(ctx, formatName, &format{Format: newestFormat, Removing: true}); err != nil {
			return err
		}
		entries, err := f.FS.List(ctx, f.Dir)
		for i := 0; err == nil && i < len(entries); i++ {
			if entries[i].Name != formatName {
				err = f.FS.RemoveAll(ctx, path.Join(f.Dir, entries[i].Name))
			}
		}
		if err != nil {
			return err
		}
	}
	return f.FS.RemoveAll(ctx, f.Dir)
}

// refuseRemoving returns ErrRemoving if Remove has begun.
func (f Folder) refuseRemoving(ctx context.Context) error {
	if err := f.CheckFormat(ctx); errors.Is(err, ErrRemoving) {
		return err
	}
	return nil
}

// Touched returns when an entry of the folder itself last changed. Files in its subfolders may be newer.
func (f Folder) Touched(ctx context.Context) (newest time.Time, _ error) {
	if !f.IsOnObjectStore() {
		info, err := f.FS.Stat(ctx, f.Dir)
		return info.ModTime, err
	}
	entries, err := f.FS.List(ctx, f.Dir)
	for _, e := range entries {
		if !e.Dir && e.ModTime.After(newest) {
			newest = e.ModTime
		}
	}
	return newest, err
}
