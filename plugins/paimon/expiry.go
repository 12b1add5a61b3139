package paimon

import (
	"context"
	"maps"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// expire removes the oldest snapshots as the options of the table say, and then the files that only they have needed. A kill
// in between leaves files that nobody reads, but no snapshot without its files.
func (o *output) expire(ctx context.Context) error {
	for name := range o.Options {
		if strings.HasPrefix(name, "changelog.") { // such a table keeps its changes beyond its snapshots
			return nil
		}
	}
	expired, oldest, err := o.chooseExpired(ctx)
	if len(expired) == 0 || err != nil {
		return err
	}
	files, err := o.filesOnlyIn(ctx, expired, oldest)
	if err != nil {
		return err
	}
	for _, s := range expired {
		if err := o.RemoveAll(ctx, o.snapshotFile(s.ID)); err != nil {
			return err
		}
	}
	if err := o.writeHint(ctx, "EARLIEST", oldest.ID); err != nil {
		return err
	}
	isNeeded, err := o.neededNames(ctx, oldest) // it comes last, so that it sees a tag that was just created
	if err != nil {
		return err
	}
	const deletesAtOnce = 8
	return parallel.Each(ctx, deletesAtOnce, slices.Collect(maps.Keys(files)), func(ctx context.Context, _ int, file string) error {
		if isNeeded[path.Base(file)] {
			return nil
		}
		return o.RemoveAll(ctx, file)
	})
}

// chooseExpired also returns the oldest snapshot that stays. The time of a snapshot runs from when it was replaced, because
// a query may have begun just before.
func (o *output) chooseExpired(ctx context.Context) (expired []snapshot, oldest snapshot, _ error) {
	ids, err := o.numbersIn(ctx, o.root+"/snapshot", "snapshot-")
	if int64(len(ids)) <= o.leastKept || err != nil {
		return nil, oldest, err
	}
	latest := ids[len(ids)-1]
	needed, err := o.neededByConsumers(ctx)
	if err != nil {
		return nil, oldest, err
	}
	for _, id := range ids {
		s, err := o.readSnapshot(ctx, o.snapshotFile(id))
		if err != nil || s.ID == 0 { // another writer is expiring them
			return nil, oldest, err
		}
		if oldest.ID != 0 {
			isOld := time.Now().UnixMilli()-s.Time >= o.keptMillis || latest-oldest.ID >= o.mostKept
			if !isOld || latest-oldest.ID < o.leastKept || oldest.ID >= needed {
				break
			}
			expired = append(expired, oldest)
		}
		oldest = s
	}
	return expired, oldest, nil
}

// neededByConsumers returns the first snapshot that a streaming reader has yet to read.
func (t *table) neededByConsumers(ctx context.Context) (int64, error) {
	needed := int64(math.MaxInt64)
	files, err := t.filesWith(ctx, t.root+"/consumer", "consumer-")
	for i := 0; i < len(files) && err == nil; i++ {
		var consumer struct{ NextSnapshot int64 }
		err = t.readJSON(ctx, files[i], &consumer)
		needed = min(needed, consumer.NextSnapshot)
	}
	return needed, err
}

// filesWith returns the locations in a folder whose names have a prefix.
func (t *table) filesWith(ctx context.Context, folder, prefix string) (files []string, _ error) {
	entries, err := t.ListFolder(ctx, folder)
	for _, e := range entries {
		if strings.HasPrefix(e.Name, prefix) {
			files = append(files, folder+"/"+e.Name)
		}
	}
	return files, err
}

// filesOnlyIn returns the locations of the files that may go with some snapshots.
func (o *output) filesOnlyIn(ctx context.Context, expired []snapshot, oldest snapshot) (map[string]bool, error) {
	files, v := map[string]bool{}, &view{table: o.table, layout: o.layout}
	for _, s := range expired {
		names, index, err := o.metadataOf(ctx, s)
		for _, name := range names {
			files[o.manifestFile(name)] = true
		}
		for i := 0; i < len(index) && err == nil; i++ {
			var file string
			file, err = v.pathOfIndex(index[i])
			files[file] = true
		}
		if err != nil {
			return nil, err
		}
	}
	for _, s := range append(slices.Clone(expired[1:]), oldest) {
		delta, err := o.deltaOf(ctx, s)
		if err != nil {
			return nil, err
		}
		for _, e := range slices.DeleteFunc(delta, func(e entry) bool { return e.Kind != entryDeletes || e.File.External != nil }) {
			for _, name := range append([]string{e.File.Name}, e.File.ExtraFiles...) {
				file, err := v.pathOf(e.place(), name, nil)
				if files[file] = true; err != nil {
					return nil, err
				}
			}
		}
	}
	return files, nil
}

// metadataOf returns the names that a snapshot has in the folder manifest, and its index files.
func (t *table) metadataOf(ctx context.Context, s snapshot) (names []string, index []indexEntry, _ error) {
	lists, err := t.readLists(ctx, s.Base, s.Delta)
	if err != nil {
		return nil, nil, err
	}
	names = slices.DeleteFunc([]string{s.Base, s.Delta, s.IndexManifest}, func(name string) bool { return name == "" })
	for _, m := range lists {
		names = append(names, m.Name)
	}
	index, err = t.readIndex(ctx, s.IndexManifest)
	return names, index, err
}

// neededNames returns the files of the snapshots that stay, of all tags, and of all branches.
func (t *table) neededNames(ctx context.Context, oldest snapshot) (map[string]bool, error) {
	latest, err := t.latestSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	pinned, err := t.pinnedSnapshots(ctx)
	if err != nil {
		return nil, err
	}
	return t.namesIn(ctx, append(pinned, oldest, latest)...)
}

// namesIn returns the names of all files that some snapshots need.
func (t *table) namesIn(ctx context.Context, snapshots ...snapshot) (map[string]bool, error) {
	isNamed := map[string]bool{}
	for _, s := range snapshots {
		names, index, err := t.metadataOf(ctx, s)
		if err != nil {
			return nil, err
		}
		lists, err := t.readLists(ctx, s.Base, s.Delta)
		if err != nil {
			return nil, err
		}
		live, err := t.liveFiles(ctx, lists)
		if err != nil {
			return nil, err
		}
		for _, e := range index {
			names = append(names, e.Name)
		}
		for _, e := range live {
			names = append(append(names, e.File.Name), e.File.ExtraFiles...)
		}
		for _, name := range names {
			isNamed[name] = true
		}
	}
	return isNamed, nil
}

// pinnedSnapshots returns the tags, and the snapshots and tags of the other branches.
func (t *table) pinnedSnapshots(ctx context.Context) ([]snapshot, error) {
	branches, err := t.filesWith(ctx, t.root+"/branch", "branch-")
	if err != nil {
		return nil, err
	}
	kinds := []string{t.root + "/tag"}
	for _, branch := range branches {
		kinds = append(kinds, branch+"/tag", branch+"/snapshot")
	}
	return t.snapshotsIn(ctx, kinds...)
}

// allSnapshots returns the snapshots of all branches, and all tags.
func (t *table) allSnapshots(ctx context.Context) ([]snapshot, error) {
	pinned, err := t.pinnedSnapshots(ctx)
	if err != nil {
		return nil, err
	}
	own, err := t.snapshotsIn(ctx, t.root+"/snapshot")
	return append(pinned, own...), err
}

// snapshotsIn reads some folders with the name tag or snapshot.
func (t *table) snapshotsIn(ctx context.Context, folders ...string) (all []snapshot, _ error) {
	for _, folder := range folders {
		files, err := t.filesWith(ctx, folder, path.Base(folder)+"-")
		for i := 0; i < len(files) && err == nil; i++ {
			var s snapshot
			s, err = t.readSnapshot(ctx, files[i])
			all = append(all, s)
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}
