package paimon

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// bucket settles the rows of one bucket.
type bucket struct {
	*settler
	place    place
	sequence int64
	counted  plugins.Changes
}

// settle returns the files that the bucket gets. fresh has those of the run, and noted the result of noteKeys.
func (b *bucket) settle(ctx context.Context, fresh, noted, old []entry) ([]entry, error) {
	mode := b.w.config.WriteMode
	oldFiles, err := b.v.dataFiles(old)
	if err != nil {
		return nil, err
	}
	if fresh, err = b.narrow(ctx, fresh, mode == modeUpsert); err != nil {
		return nil, err
	}
	if len(old) > 0 && (mode == modeSync || mode == modeUpsert && b.w.design.hasOwnColumns()) {
		return b.join(ctx, fresh, noted, oldFiles)
	}
	added, err := b.straighten(ctx, fresh)
	if b.counted.Inserted = rowsOf(added); err == nil && mode == modeAppend {
		err = b.refuseOldKeys(ctx, added, oldFiles)
	}
	return added, err
}

// newMerger merges files of the run. The version in a later file wins, if a key may repeat.
func (b *bucket) newMerger(s *source, files []dataFile, mayRepeat bool) *merger {
	m := s.newMerger(files)
	m.ignoresSequences = true
	if !mayRepeat {
		m.onRepeat = repeatedKey
	}
	return m
}

func (b *bucket) merge(ctx context.Context, files []dataFile, mayRepeat bool) ([]entry, error) {
	return b.out.writeFiles(ctx, b.place, 0, func(out *fileWriter) error {
		return b.newMerger(b.all, files, mayRepeat).each(ctx, func(c *cursor) error { return out.copyRow(ctx, b.all, c, b.sequence, c.kind()) })
	})
}

// narrow merges neighboring files until a merger can have all open that overlap.
func (b *bucket) narrow(ctx context.Context, entries []entry, mayRepeat bool) ([]entry, error) {
	for {
		files, err := b.v.dataFiles(entries)
		if err != nil || depthOf(files) <= mostMerged {
			return entries, err
		}
		var next []entry
		for len(files) > 0 {
			n := min(mostMerged, len(files))
			for n < len(files) && depthOf(files[:n+1]) <= mostMerged {
				n++
			}
			merged, err := b.merge(ctx, files[:n], mayRepeat)
			if err != nil {
				return nil, err
			}
			next, files = append(next, merged...), files[n:]
		}
		entries = next
	}
}

// straighten returns files that do not overlap. It writes only those again that do, or whose sequence number is too low.
func (b *bucket) straighten(ctx context.Context, fresh []entry) (added []entry, _ error) {
	files, err := b.v.dataFiles(fresh)
	if err != nil {
		return nil, err
	}
	var rest []dataFile
	flush := func() error {
		merged, err := b.merge(ctx, rest, b.w.config.WriteMode == modeUpsert)
		added, rest = append(added, merged...), nil
		return err
	}
	for _, section := range sections(files) {
		if len(section) > 1 || section[0].entry.File.MinSequence < b.sequence {
			rest = append(rest, section...)
		} else if err := flush(); err != nil {
			return nil, err
		} else {
			added = append(added, *section[0].entry)
		}
	}
	err = flush()
	return added, err
}

// refuseOldKeys fails if an appended row would replace one of the table.
func (b *bucket) refuseOldKeys(ctx context.Context, added []entry, oldFiles []dataFile) error {
	files, err := b.v.dataFiles(added)
	if err != nil {
		return err
	}
	files = slices.DeleteFunc(files, func(f dataFile) bool {
		return !slices.ContainsFunc(oldFiles, func(old dataFile) bool {
			return bytes.Compare(old.Min, f.Max) <= 0 && bytes.Compare(f.Min, old.Max) <= 0
		})
	})
	old := b.keys.newMerger(oldFiles)
	old.skipsDeletes = true
	defer old.close()
	return b.keys.newMerger(files).each(ctx, func(c *cursor) error {
		if err := old.seek(ctx, c.key); err != nil || old.at == nil || !bytes.Equal(old.at.key, c.key) {
			return err
		}
		return fault.Fatal(plugins.ReasonRepeatedKey, remedy.Hint("the table is unchanged. To replace such rows, use %s", remedy.Upsert),
			"%s already has a row with the key %s", b.w.subject(), old.keyColumns.text(c.Chunk.Columns, c.row))
	})
}

// joiner goes through the new and the old rows of a bucket in the order of their keys.
type joiner struct {
	*bucket
	fresh, noted, old *merger
	files             *fileWriter
	// mark is the field that marks deleted rows; -1 if there is none.
	mark int
}

// join returns files with the rows that differ. The rows of a log differ anyway, so it mostly reads only the old keys for them.
func (b *bucket) join(ctx context.Context, fresh, noted []entry, oldFiles []dataFile) ([]entry, error) {
	d := b.w.design
	noted, err := b.narrow(ctx, noted, true)
	if err != nil {
		return nil, err
	}
	freshFiles, freshErr := b.v.dataFiles(fresh)
	notedFiles, notedErr := b.v.dataFiles(noted)
	if err := cmp.Or(freshErr, notedErr); err != nil {
		return nil, err
	}
	j := &joiner{bucket: b, mark: -1, fresh: b.newMerger(b.all, freshFiles, !b.w.config.syncs()), noted: b.newMerger(b.keys, notedFiles, true)}
	if name := b.w.config.Sync.MarkColumn(); name != "" && b.w.config.syncs() {
		j.mark = indexOfName(d.Fields, name)
	}
	isRequired := func(f field) bool { return f.Type.notNull && !slices.Contains(d.PrimaryKeys, f.Name) } // also in a delete
	needsValues := b.w.sync.Reads != plugins.ReadsLoggedRows || d.hasOwnColumns() || j.mark >= 0 || slices.ContainsFunc(d.Fields, isRequired)
	j.old = pick.If(needsValues, b.all, b.keys).newMerger(oldFiles)
	j.old.skipsDeletes = true
	defer j.fresh.close()
	defer j.noted.close()
	defer j.old.close()
	return b.out.writeFiles(ctx, b.place, 0, func(files *fileWriter) error {
		j.files = files
		return j.run(ctx)
	})
}

func (j *joiner) run(ctx context.Context) error {
	readsAll := j.w.config.syncs() && j.w.sync.Reads == plugins.ReadsAllRows
	leaders := []*merger{j.fresh, j.noted}
	if readsAll {
		leaders = append(leaders, j.old)
	}
	for _, m := range leaders {
		if err := m.start(ctx); err != nil {
			return err
		}
	}
	var key []byte
	for {
		var first *cursor
		for _, m := range leaders {
			if m.at != nil && (first == nil || bytes.Compare(m.at.key, first.key) < 0) {
				first = m.at
			}
		}
		if first == nil {
			return nil
		}
		key = append(key[:0], first.key...)
		if err := j.old.seek(ctx, key); err != nil {
			return err
		}
		if err := j.decide(ctx, j.fresh.versionOf(key), j.noted.versionOf(key), j.old.versionOf(key)); err != nil {
			return err
		}
		for _, m := range leaders {
			if m.versionOf(key) == nil {
				continue
			}
			if err := m.next(ctx); err != nil {
				return err
			}
		}
	}
}

// versionOf returns nil unless the merger is at a key.
func (m *merger) versionOf(key []byte) *cursor {
	if m.at == nil || !bytes.Equal(m.at.key, key) {
		return nil
	}
	return m.at
}

// decide looks at one key. Each cursor may be nil.
func (j *joiner) decide(ctx context.Context, fresh, noted, old *cursor) error {
	switch {
	case fresh != nil && old == nil:
		j.counted.Inserted++
		return j.files.copyRow(ctx, j.all, fresh, j.sequence, rowInsert)
	case fresh != nil && j.isUnchanged(fresh, old):
		j.counted.Unchanged++
		return nil
	case fresh != nil && !j.w.design.hasOwnColumns():
		j.counted.Updated++
		return j.files.copyRow(ctx, j.all, fresh, j.sequence, rowInsert)
	case fresh != nil:
		j.counted.Updated++
		return j.rewrite(ctx, old, j.w.design.written, func(v *plugins.Vector, at int) { v.Append(&fresh.Chunk.Columns[at], fresh.row) })
	case old == nil, j.deletions.IsOff, noted != nil && !noted.isDelete(), j.mark >= 0 && !old.Chunk.Columns[j.mark].IsNull(old.row):
		return nil
	}
	j.counted.Deleted++
	if j.mark < 0 {
		return j.files.copyRow(ctx, j.old.source, old, j.sequence, rowDelete)
	}
	return j.rewrite(ctx, old, []int{j.mark}, func(v *plugins.Vector, _ int) { v.AppendInt(time.Now().Truncate(time.Second).UnixMicro()) })
}

func (j *joiner) isUnchanged(fresh, old *cursor) bool {
	if j.old.source != j.all || old.Refused.Has(old.row) {
		return false
	}
	for _, at := range j.w.design.written {
		if !isEqual(&fresh.Chunk.Columns[at], fresh.row, &old.Chunk.Columns[at], old.row) {
			return false
		}
	}
	return true
}

// rewrite adds an old row again, with new values in some fields.
func (j *joiner) rewrite(ctx context.Context, old *cursor, fields []int, appendValue func(v *plugins.Vector, field int)) error {
	if err := old.Refusal(old.row); err != nil {
		return err
	}
	j.files.appendFields(j.all, old)
	for _, at := range fields {
		v := &j.files.batch.Columns[at]
		v.Truncate(v.Len() - 1)
		appendValue(v, at)
	}
	return j.files.endRow(ctx, old.rowBytes(), j.sequence, rowInsert)
}
