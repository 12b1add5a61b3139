package paimon

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// settlement is what a commit adds. It is valid while no other writer changes the rows of its partitions.
type settlement struct {
	Base  basis        `json:"base"`
	Added []entry      `json:"added"`
	Index []indexEntry `json:"index,omitempty"`
	// Replaces says that the commit removes all old files of the part.
	Replaces bool `json:"replaces,omitempty"`
}

// settler turns the files of the units into those that the table gets: one sorted run for each bucket, with a sequence
// number above those of the table.
type settler struct {
	w         *writer
	v         *view
	out       *output
	router    *router
	deletions plugins.Deletions
	// all reads all fields for a merger, and keys only those of the primary key.
	all, keys *source

	mu      sync.Mutex
	result  settlement
	changes plugins.Changes
}

// The master works on bucketsAtOnce buckets, and has mostMerged of the run's files open in each.
const bucketsAtOnce, mostMerged = 2, 8

// replacesRows reports whether the run replaces all files. A sync does if it cannot compare the old rows.
func (w *writer) replacesRows(ctx context.Context, v *view) (bool, error) {
	d, c := w.design, w.config
	if !c.syncs() || !d.hasKey() {
		return c.WriteMode == modeOverwrite || c.syncs() && w.sync.Reads == plugins.ReadsAllRows, nil
	}
	all, err := newSource(w.table, d.layout, lake.UpTo(len(d.Fields)), false)
	isInPart, scopeErr := d.scopeOf(c.part)
	for _, e := range v.live {
		if err == nil && scopeErr == nil && isInPart(string(e.Partition)) {
			_, err = all.storedFields(ctx, dataFile{Path: e.File.Name, Schema: e.File.SchemaID})
		}
	}
	switch {
	case plugins.ReasonOf(err) != plugins.ReasonSchema || w.sync.Reads != plugins.ReadsAllRows:
		return false, cmp.Or(err, scopeErr)
	case (d.hasOwnColumns() || !c.Sync.Removes()) && !w.setup.Migration.Rebuild:
		return false, fault.Fatal(plugins.ReasonLoss, remedy.Hint("the table is unchanged. To accept the loss, %s", schemachange.RebuildHint(w.setup.Migration)),
			"%s must be written again, and cannot keep the rows and columns that the source lacks: %v", w.subject(), err)
	}
	return true, nil
}

// settle builds on a view. names are the names of the stagedUnits, and units is nil unless the run is a sync.
func (w *writer) settle(ctx context.Context, v *view, names []string, units []plugins.Manifest) (s *settler, err error) {
	s = &settler{w: w, v: v}
	var staged stagedUnit
	for _, name := range names {
		var unit stagedUnit
		if err := w.readStaged(ctx, name, &unit); err != nil {
			return nil, err
		}
		staged.Files, staged.Routes = append(staged.Files, unit.Files...), append(staged.Routes, unit.Routes...)
	}
	isInPart, err := v.scopeOf(w.config.part)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(staged.Files, func(e entry) bool { return !isInPart(string(e.Partition)) }) {
		return nil, fault.Fatal(plugins.ReasonMismatch, "the table has its old rows; write the value of the partition as the table shows it",
			"some of the new files lie outside of the partition %s", w.config.part)
	}
	if s.result.Replaces, err = w.replacesRows(ctx, v); err != nil {
		return nil, err
	}
	if s.out, err = w.runOutput(); err != nil {
		return nil, err
	}
	s.router = newRouter(v, s.out.numbers, s.result.Replaces)
	if v.hasKey() {
		err = s.settleBuckets(ctx, staged, units, isInPart)
	} else {
		s.result.Added, s.changes.Inserted = staged.Files, rowsOf(staged.Files)
	}
	if err == nil && w.config.syncs() && s.result.Replaces {
		err = s.countReplaced(ctx)
	}
	s.result.Base = v.basisOf(w.dependsOn(&s.result, isInPart))
	return s, err
}

// dependsOn returns the partitions in which another writer must change no row before the commit.
func (w *writer) dependsOn(s *settlement, isInPart scope) scope {
	if s.Replaces || w.config.syncs() {
		return isInPart
	}
	isWritten := partitionsOf(s.Added)
	return func(partition string) bool { return isWritten[partition] && w.design.hasKey() }
}

func rowsOf(files []entry) (rows int64) {
	for _, e := range files {
		rows += e.File.Rows
	}
	return rows
}

// countReplaced takes the new rows of a table with a key for updates, so that they are no mass delete.
func (s *settler) countReplaced(ctx context.Context) (err error) {
	if s.changes.Deleted, err = s.w.countRows(ctx, "", math.MaxInt64); s.v.hasKey() {
		s.changes.Updated = min(s.changes.Inserted, s.changes.Deleted)
		s.changes.Inserted -= s.changes.Updated
		s.changes.Deleted -= s.changes.Updated
	}
	return err
}

func (s *settler) settleBuckets(ctx context.Context, staged stagedUnit, units []plugins.Manifest, isInPart scope) (err error) {
	v, w := s.v, s.w
	if s.all, err = newSource(v.table, v.layout, lake.UpTo(len(v.Fields)), true); err != nil {
		return err
	}
	if s.keys, err = newSource(v.table, v.layout, v.indexesOf(v.PrimaryKeys), true); err != nil {
		return err
	}
	files, err := s.reroute(ctx, staged)
	if err != nil {
		return err
	}
	fresh := byPlace(files)
	var old, noted map[place][]entry
	if !s.result.Replaces {
		old = v.filesIn(isInPart)
	}
	if w.config.syncs() && len(old) > 0 {
		if noted, err = s.noteKeys(ctx, units); err != nil {
			return err
		}
	}
	places := maps.Clone(fresh)
	maps.Copy(places, noted)
	if w.config.syncs() && w.sync.Reads == plugins.ReadsAllRows {
		maps.Copy(places, old)
	}
	err = parallel.Each(ctx, bucketsAtOnce, sortedPlaces(places), func(ctx context.Context, _ int, p place) error {
		b := &bucket{settler: s, place: p, sequence: s.router.sequences[p]}
		added, err := b.settle(ctx, fresh[p], noted[p], old[p])
		var index []indexEntry
		if err == nil && v.isDynamic() && len(added) > 0 {
			index, err = s.router.extendIndex(ctx, s.out, p, added)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.result.Added, s.result.Index = append(s.result.Added, added...), append(s.result.Index, index...)
		s.changes = *s.changes.Plus(&b.counted)
		return err
	})
	slices.SortStableFunc(s.result.Added, func(a, b entry) int { return comparePlaces(a.place(), b.place()) })
	return err
}

// reroute divides the rows of a partition anew if its index has changed since a slot has read it, or if a bucket would get
// far too many keys. The slots cannot know that.
func (s *settler) reroute(ctx context.Context, staged stagedUnit) ([]entry, error) {
	r := s.router
	isWrong, newKeys, inBucket := map[string]bool{}, map[string]int64{}, map[place]int64{}
	for _, route := range staged.Routes {
		p := place{string(route.Partition), route.Bucket}
		newKeys[p.partition] += route.NewKeys
		inBucket[p] += route.NewKeys
		isWrong[p.partition] = isWrong[p.partition] || route.Index != r.indexDigest(p.partition) || inBucket[p] > r.keysInBucket*3/2
	}
	var files []entry
	sorter := newSorter(s.out, r, s.w.config.WriteMode == modeUpsert)
	defer sorter.discard()
	for _, e := range staged.Files {
		partition := string(e.Partition)
		if !isWrong[partition] {
			files = append(files, e)
			continue
		}
		r.expected[partition] = newKeys[partition]
		described, err := s.v.dataFiles([]entry{e})
		if err == nil {
			err = s.all.eachChunk(ctx, described[0], func(b *plugins.Batch) error { return sorter.add(ctx, b.Columns, firstRows(b.Rows), rowInsert) })
		}
		if err != nil {
			return nil, err
		}
	}
	moved, err := sorter.finish(ctx)
	return append(files, moved...), err
}

func firstRows(n int) []int32 {
	rows := make([]int32, n)
	for i := range rows {
		rows[i] = int32(i)
	}
	return rows
}

// noteKeys sorts keys into files that are never committed. A key that may be deleted has the kind rowDelete there, and one
// whose row must stay has rowInsert.
func (s *settler) noteKeys(ctx context.Context, units []plugins.Manifest) (_ map[place][]entry, err error) {
	w := s.w
	if s.deletions, err = w.sync.Deletions(ctx, units); err != nil || s.deletions.Only == nil && s.deletions.Except == nil {
		return nil, err
	}
	target, err := w.design.targetFor(w.setup.Columns)
	if err != nil {
		return nil, err
	}
	key := w.keyColumns()
	keys, err := w.newConverter(pick.At(w.setup.Columns, key), pick.At(target, key), pick.At(w.design.written, key))
	if err != nil {
		return nil, err
	}
	sorter := newSorter(s.out, s.router, true)
	defer sorter.discard()
	for i, batches := range []plugins.KeyBatches{s.deletions.Only, s.deletions.Except} {
		if batches != nil && err == nil {
			err = batches(ctx, func(b *plugins.Batch) error {
				columns, rows := keys.convert(b) // the table has no row with a refused key
				return sorter.add(ctx, columns, rows, pick.If[byte](i == 0, rowDelete, rowInsert))
			})
		}
	}
	if err != nil {
		return nil, err
	}
	files, err := sorter.finish(ctx)
	return byPlace(files), err
}
