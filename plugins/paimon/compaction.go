package paimon

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// maintain follows a commit. It only warns of an error, because the table has the rows.
func (w *writer) maintain(ctx context.Context) {
	v, err := w.latestView(ctx)
	if err == nil && (v == nil || !v.isOn(maintainedOption) || v.isOn("write-only")) {
		return
	}
	var o *output
	if err == nil {
		o, err = w.newOutput(v.layout, newMark(), "")
	}
	if err == nil {
		err = errors.Join(o.compact(ctx, v), o.expire(ctx))
	}
	if err != nil && w.setup.Log != nil {
		w.setup.Log.Warn(fmt.Sprintf("the rows are committed, but the maintenance of %s has failed: %v", w.subject(), err), "subject", "writer",
			"hint", "the next run tries again")
	}
}

// compaction replaces some files of one bucket.
type compaction struct {
	place          place
	removed, added []entry
	// levels has the files of the bucket above level 0. They must not change before the commit, because the files of a level
	// must not overlap.
	levels []entry
}

// compact commits one snapshot for all buckets that need it.
func (o *output) compact(ctx context.Context, v *view) error {
	if v.isOn(vectorsOption) || !v.hasKey() && v.buckets > 0 { // the positions of these rows count
		return nil
	}
	buckets := byPlace(v.live)
	places := sortedPlaces(buckets)
	done := make([]compaction, len(places))
	err := parallel.Each(ctx, bucketsAtOnce, places, func(ctx context.Context, i int, p place) error {
		done[i] = compaction{place: p, levels: aboveLevelZero(buckets[p])}
		return pick.If(v.hasKey(), o.mergeRuns, o.joinSmallFiles)(ctx, v, &done[i], buckets[p])
	})
	done = slices.DeleteFunc(done, func(c compaction) bool { return c.removed == nil })
	var committed snapshot
	if err == nil && len(done) > 0 {
		err = commitBackoff.Do(ctx, isConflict, func() (err error) {
			committed, err = o.commitCompactions(ctx, done)
			return err
		})
		if err != nil {
			return err // the outcome may be unknown, so the files stay
		}
	}
	isKept, namesErr := o.namesIn(ctx, committed)
	if namesErr != nil {
		return namesErr
	}
	var folders []string
	for folder := range o.entered.Range {
		folders = append(folders, folder.(string))
	}
	return errors.Join(err, o.removeMarked(ctx, folders, isKept))
}

func aboveLevelZero(files []entry) []entry {
	return slices.DeleteFunc(slices.Clone(files), func(e entry) bool { return e.File.Level == 0 })
}

// commitCompactions leaves out the buckets that another writer has compacted or replaced meanwhile.
func (o *output) commitCompactions(ctx context.Context, done []compaction) (snapshot, error) {
	v, err := o.latestView(ctx)
	if v == nil || err != nil {
		return snapshot{}, err
	}
	buckets, isLive := byPlace(v.live), map[fileID]bool{}
	for _, e := range v.live {
		isLive[e.id()] = true
	}
	change := snapshotChange{user: o.mark, kind: kindCompact, schemaID: v.ID}
	for _, c := range done {
		hasLostFiles := slices.ContainsFunc(slices.Concat(c.removed, c.levels), func(e entry) bool { return !isLive[e.id()] })
		if !hasLostFiles && len(aboveLevelZero(buckets[c.place])) == len(c.levels) && !v.isOn(vectorsOption) {
			change.removed, change.added = append(change.removed, c.removed...), append(change.added, c.added...)
		}
	}
	return o.commit(ctx, v, change, func() error { return nil })
}

// isSmall reports whether a file is worth writing again only for its size.
func (o *output) isSmall(e entry) bool { return e.File.Bytes < o.fileBytes/8 }

// chooseRuns returns the files to merge, and their new level; none if the bucket has few sorted runs. Each file of level 0
// is such a run, and so is each other level. As in Paimon, a level joins the newer rows if it is not much larger than they.
func (o *output) chooseRuns(files []entry) (chosen []entry, level int, isAll bool) {
	levels := map[int][]entry{}
	for _, e := range files {
		levels[e.File.Level] = append(levels[e.File.Level], e)
	}
	chosen = levels[0]
	delete(levels, 0)
	if len(chosen) == 0 || int64(len(chosen)+len(levels)) < max(o.runsToCompact, int64(len(levels)+2)) {
		return nil, 0, false
	}
	level = int(o.levels) - 1
	for _, next := range slices.Sorted(maps.Keys(levels)) {
		if next > 1 && bytesOf(levels[next]) > 2*bytesOf(chosen) {
			return chosen, next - 1, false
		}
		chosen, level = append(chosen, levels[next]...), max(level, next)
	}
	return chosen, level, true
}

// mergeRuns writes only the files again that overlap, are small, or have deletes that can go. Others change only their level.
func (o *output) mergeRuns(ctx context.Context, v *view, c *compaction, bucket []entry) error {
	chosen, level, isAll := o.chooseRuns(bucket)
	files, err := v.dataFiles(bucket)
	if err != nil {
		return err
	}
	// The files of a first load become one sorted run at once. Otherwise they would let a small change rewrite the bucket.
	isFirstLoad := len(c.levels) == 0 && len(files) > 1 && len(sections(files)) == len(files)
	if isFirstLoad {
		level, isAll = int(o.levels)-1, true
	} else {
		files, err = v.dataFiles(chosen)
	}
	if len(files) == 0 || err != nil {
		return err
	}
	all, err := newSource(o.table, o.layout, lake.UpTo(len(o.Fields)), true)
	if err != nil {
		return err
	}
	var rest []dataFile
	flush := func() error {
		merged, err := o.writeFiles(ctx, c.place, level, func(out *fileWriter) error {
			m := all.newMerger(rest)
			m.skipsDeletes = isAll // no older version is left that they could hide
			return m.each(ctx, func(at *cursor) error { return out.copyRow(ctx, all, at, at.sequence(), at.kind()) })
		})
		for _, f := range rest {
			c.removed = append(c.removed, *f.entry)
		}
		c.added, rest = append(c.added, o.asCompacted(merged)...), nil
		return err
	}
	for _, section := range sections(files) {
		e := *section[0].entry
		if len(section) > 1 || isAll && section[0].HasDeletes || o.isSmall(e) && !isFirstLoad {
			rest = append(rest, section...)
			continue
		}
		if err := flush(); err != nil {
			return err
		}
		if e.File.Level != level {
			c.removed = append(c.removed, e)
			e.File.Level = level
			c.added = append(c.added, e)
		}
	}
	return flush()
}

func (o *output) asCompacted(files []entry) []entry {
	for i := range files {
		files[i].File.SchemaID, files[i].File.Source = o.ID, new(1)
	}
	return files
}

// joinSmallFiles compacts a table without a key. It leaves the files of the last commit alone, which weft verify may read.
func (o *output) joinSmallFiles(ctx context.Context, v *view, c *compaction, bucket []entry) error {
	newest := v.snapshot.User
	small := slices.DeleteFunc(slices.Clone(bucket), func(e entry) bool { return !o.isSmall(e) || strings.Contains(e.File.Name, newest) })
	if int64(len(small)) < o.filesToCompact {
		return nil
	}
	files, err := v.dataFiles(small)
	if err != nil {
		return err
	}
	joined, err := o.writeFiles(ctx, c.place, 0, func(out *fileWriter) (err error) {
		for i := 0; i < len(files) && err == nil; i++ {
			err = out.all.eachChunk(ctx, files[i], func(b *plugins.Batch) error { return out.write(ctx, b.Columns, b.Rows) })
		}
		return err
	})
	for i := range joined {
		joined[i].File.MinSequence, joined[i].File.MaxSequence = small[0].File.MinSequence, small[len(small)-1].File.MaxSequence
	}
	c.removed, c.added = small, o.asCompacted(joined)
	return err
}
