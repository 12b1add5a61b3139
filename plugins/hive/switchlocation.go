package hive

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// switchLocations enters the new folders of the partitions in the metastore, with their format and
// statistics. One call changes the rows of all of them.
func (w *writer) switchLocations(ctx context.Context, client *metastore.Client, t *metastore.Table, entries []entry) error {
	stored, err := partitionsOf(ctx, client, t, entryNames(entries))
	if err != nil {
		return err
	}
	if err := clearTableRowCount(ctx, client, t); err != nil {
		return err
	}
	// The metastore cannot add and alter in one call. If both are needed, new partitions begin empty.
	areAllNew := len(stored) == 0
	err = w.addMissing(ctx, client, t, entries, stored, func(e entry) string {
		if areAllNew {
			return e.Version
		}
		return e.Location
	})
	if err != nil {
		return err
	}
	var switched []*metastore.Partition
	copiedFrom := map[string]string{} // by version
	for _, e := range entries {
		p := stored[e.Name]
		isDone, err := w.isInLaterVersion(ctx, e, p)
		if err != nil {
			return err
		}
		if isDone {
			continue
		}
		if old := p.Storage.Location; w.keepsFiles(e) && !sameLocation(old, e.Version) {
			if err := w.completeVersion(ctx, t, e, p); err != nil {
				return err
			}
			copiedFrom[e.Version] = old
		}
		e.describe(p, t, e.Version)
		switched = append(switched, p)
	}
	if err := w.store(ctx, client, t, switched); err != nil {
		return err
	}
	for version, old := range copiedFrom { // another run may have appended during the copy
		if err := w.folder.CopyKept(ctx, old, version); err != nil {
			return err
		}
	}
	return w.storeCorrections(ctx, client, t, switched)
}

// keepsFiles says that old files of the partition belong into its version.
func (w *writer) keepsFiles(e entry) bool {
	return !e.IsLoaded || w.config.mode != filetarget.Overwrite
}

// isInLaterVersion reports whether this run has switched the partition, and a later run has
// taken the files into its own version. If the partition has moved without them, that is an
// error, except in append mode.
func (w *writer) isInLaterVersion(ctx context.Context, e entry, p *metastore.Partition) (bool, error) {
	now := p.Storage.Location
	if sameLocation(now, e.Location) || sameLocation(now, e.Version) || sameLocation(now, w.folder.Placeholder(e.Name)) {
		return false, nil
	}
	hasFiles, err := w.folder.HasFilesOfRun(ctx, now)
	if err != nil || hasFiles || w.config.mode == filetarget.Append {
		return hasFiles, err
	}
	return false, w.fatalWith(plugins.ReasonChanged, remedy.Hint("to replace those rows, submit the job %s", remedy.Resubmit),
		"somebody else has loaded %s since this commit began", now)
}

// completeVersion copies the old files that stay into the version of a partition.
func (w *writer) completeVersion(ctx context.Context, t *metastore.Table, e entry, p *metastore.Partition) error {
	if e.IsLoaded {
		if err := w.checkAppend(t, e.Name, p); err != nil {
			return err
		}
	}
	if err := w.folder.RemoveStaleCopies(ctx, p.Storage.Location, e.Version); err != nil {
		return err
	}
	return w.folder.CopyKept(ctx, p.Storage.Location, e.Version)
}

// commitNote tells the user what a query sees during the commit.
func (w *writer) commitNote() string {
	if !w.folder.Versioned && isOnObjectStore(w.planned.Location) {
		return `the files appear one after the other, so a query during the commit may see some new rows beside the old ones; with "commit": "switch" it sees the old or the new rows`
	}
	if !w.folder.Versioned {
		return `a query during the commit may miss rows; with "commit": "switch" it sees the old or the new rows`
	}
	note := fmt.Sprintf("the commit sets new locations in %s/_weft-<hash>; old files stay until weft clean", w.planned.Location)
	if w.config.mode == filetarget.Append {
		note += ", and are copied to the new locations"
	}
	return note
}
