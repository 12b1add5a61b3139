package paimon

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// snapshotChange is what one snapshot does.
type snapshotChange struct {
	user, kind     string
	schemaID       int64
	added, removed []entry
	// emptied, if not nil, selects partitions that lose all their files.
	emptied scope
	// index has files that replace those of their buckets.
	index      []indexEntry
	properties map[string]string
}

// manifestsToMerge is Paimon's default for manifest.merge-min-count.
const manifestsToMerge = 30

// commit creates the snapshot after that of a view, or returns lake.ErrConflict. It returns the zero snapshot if no file
// changes. It calls beforeSending when only that step is left.
func (o *output) commit(ctx context.Context, v *view, c snapshotChange, beforeSending func() error) (_ snapshot, err error) {
	delta, err := o.deltaFor(ctx, v, c)
	if len(delta) == 0 || err != nil {
		return snapshot{}, err
	}
	last := v.snapshot
	s := snapshot{Version: formatVersion, ID: last.ID + 1, SchemaID: c.schemaID, User: c.user, Identifier: math.MaxInt64, Kind: c.kind,
		LogOffsets: last.LogOffsets, Watermark: last.Watermark, NextRowID: last.NextRowID,
		Statistics: pick.If(last.SchemaID == c.schemaID, last.Statistics, "")}
	if s.Properties, err = v.propertiesFor(ctx, c); err != nil {
		return snapshot{}, err
	}
	for _, e := range delta {
		s.DeltaRows += pick.If(e.Kind == entryAdds, e.File.Rows, -e.File.Rows)
	}
	s.TotalRows = rowsOf(v.live) + s.DeltaRows
	base := v.lists
	if len(base) >= manifestsToMerge+len(v.live)/entriesInManifest {
		inOrder := slices.SortedStableFunc(slices.Values(v.live), func(a, b entry) int { return comparePlaces(a.place(), b.place()) })
		if base, err = o.writeManifests(ctx, inOrder, c.schemaID); err != nil {
			return snapshot{}, err
		}
	}
	if s.Base, s.BaseBytes, err = writeRecords(ctx, o, "manifest-list-", listSchema(), base); err != nil {
		return snapshot{}, err
	}
	list, err := o.writeManifests(ctx, delta, c.schemaID)
	if err != nil {
		return snapshot{}, err
	}
	if s.Delta, s.DeltaBytes, err = writeRecords(ctx, o, "manifest-list-", listSchema(), list); err != nil {
		return snapshot{}, err
	}
	if s.IndexManifest, err = o.writeIndex(ctx, v, c); err != nil {
		return snapshot{}, err
	}
	if err := cmp.Or(o.MakeFolder(ctx, o.root+"/snapshot"), beforeSending()); err != nil {
		return snapshot{}, err
	}
	// The next id is also free if its snapshot has expired, or if the table was rolled back.
	if now, err := o.latestSnapshot(ctx); err != nil || now.ID != last.ID || now.Delta != last.Delta {
		return snapshot{}, cmp.Or(err, lake.ErrConflict)
	}
	s.Time = max(time.Now().UnixMilli(), last.Time)
	if err := o.publish(ctx, o.snapshotFile(s.ID), jsonOf(s)); err != nil {
		return snapshot{}, err
	}
	return s, o.writeHint(ctx, "LATEST", s.ID)
}

func (t *table) writeHint(ctx context.Context, name string, id int64) error {
	return t.ReplaceFile(ctx, t.root+"/snapshot/"+name, strconv.AppendInt(nil, id, 10))
}

// deltaFor returns the entries of a snapshot. It fails if a new file is gone.
func (o *output) deltaFor(ctx context.Context, v *view, c snapshotChange) (delta []entry, _ error) {
	delta = slices.Clone(c.removed)
	if c.emptied != nil {
		delta = slices.DeleteFunc(slices.Clone(v.live), func(e entry) bool { return !c.emptied(string(e.Partition)) })
	}
	for i := range delta {
		delta[i].Kind = entryDeletes
	}
	var files []string
	sequences := newRouter(v, o.numbers, false).sequences
	for _, e := range c.added {
		if e.File.SchemaID == newSchemaID {
			e.File.SchemaID = c.schemaID
		}
		if !v.hasKey() && c.kind != kindCompact { // the numbers only order the files
			e.File.MinSequence = sequences[e.place()]
			e.File.MaxSequence = e.File.MinSequence + e.File.Rows - 1
			sequences[e.place()] += e.File.Rows
		}
		file, err := v.pathOf(e.place(), e.File.Name, e.File.External)
		if err != nil {
			return nil, err
		}
		delta, files = append(delta, e), append(files, file)
	}
	return delta, o.requireFiles(ctx, files)
}

// writeIndex returns the index manifest of a snapshot.
func (o *output) writeIndex(ctx context.Context, v *view, c snapshotChange) (name string, err error) {
	isReplaced := map[place]bool{}
	for _, e := range c.index {
		isReplaced[e.place()] = true
	}
	kept := slices.DeleteFunc(slices.Clone(v.index), func(e indexEntry) bool {
		return c.emptied != nil && c.emptied(string(e.Partition)) || e.Type == indexOfHashes && isReplaced[e.place()]
	})
	if len(kept) == len(v.index) && len(c.index) == 0 {
		return v.snapshot.IndexManifest, nil
	}
	name, _, err = writeRecords(ctx, o, "index-manifest-", indexSchema(), append(kept, c.index...))
	return name, err
}
