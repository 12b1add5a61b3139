package iceberg

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"hash/maphash"
	"math"
	"slices"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/plugins"
)

// comparison finds the rows in which the files of a run differ from those of the table. It groups their keys on the
// local disk. Rows without a key are their own key, and may repeat.
type comparison struct {
	*writer
	// scan has the files of the run, and then those of the table.
	scan      *scan
	files     []comparedFile
	fresh     int // the number of the run's files
	mark      int // the field of Settings.MarkColumn; -1 if there is none
	deletions plugins.Deletions

	rows spill.Groups
	// wanted has hashes of the keys of a unit, or of a run that reads only recent rows; otherwise it is nil.
	wanted *roaring64.Bitmap
	seed   maphash.Seed
	// limits has the wanted values of the key's columns; nil if all files must be read.
	limits  []*limit
	changes plugins.Changes
	oldRows int64
	// hasRepeatedKeys says that the table has one of the compared keys twice.
	hasRepeatedKeys bool
	// freshSum adds the hashes of the run's rows. changedSum is what the changes add to those of the table.
	freshSum, changedSum uint64
	// unfit names, for each old row of the current chunk, a column whose new type cannot hold its value.
	unfit []string
}

type comparedFile struct {
	// deleted are the rows that were deleted before, which is nil in a skipped file. changed are those that the table
	// gets, or loses.
	deleted, changed *roaring64.Bitmap
	deletedRows      int64
	// ignored, if not nil, takes the place of deleted in the comparison.
	ignored *roaring64.Bitmap
	// equal are the old rows that the run has delivered as they are. equalSum adds their hashes.
	equal    *roaring64.Bitmap
	equalSum uint64
	// copied, if not nil, are old rows that get into a new file together with the changes.
	copied *roaring64.Bitmap
	// folded, if not nil, are the rows that get into a new file after the changes. The commit then removes this one.
	folded *roaring64.Bitmap
	// merged are the changed rows whose new version has values of both sides.
	merged *roaring64.Bitmap
	// Only a rebuild has these. kept are the old rows that stay, and orphaned those of them that the run has not
	// delivered. unmatched are the old rows that the new key does not identify.
	kept, orphaned, unmatched *roaring64.Bitmap
}

// rowNote is a value of comparison.rows.
type rowNote struct {
	file         int
	number, hash uint64
	isMarked     bool
}

// These stand in the place of a rowNote, for a key that the log has changed and for one whose row must stay.
const loggedKey, keptKey = "logged", "kept"

func (n rowNote) append(dst []byte) []byte {
	dst = binary.LittleEndian.AppendUint32(dst, uint32(n.file))
	dst = binary.LittleEndian.AppendUint64(dst, n.number)
	dst = binary.LittleEndian.AppendUint64(dst, n.hash)
	if n.isMarked {
		return append(dst, 1)
	}
	return dst
}

func noteOf(value string) rowNote {
	b := []byte(value)
	return rowNote{int(lake.IntegerOf(b[:4])), uint64(lake.IntegerOf(b[4:12])), uint64(lake.IntegerOf(b[12:20])), len(b) > 20}
}

// newComparison compares some files with a snapshot, whose files it also returns.
func (w *writer) newComparison(ctx context.Context, fresh []entry, with *snapshot) (_ *comparison, live []entry, err error) {
	d := w.design
	var keyIDs []int
	for _, f := range pick.At(d.fields, d.key) {
		keyIDs = append(keyIDs, f.ID)
	}
	if live, err = w.liveFiles(ctx, d.metadata, with, keyIDs...); err != nil {
		return nil, nil, err
	}
	if live, err = w.readablePart(d.metadata, w.config.part, live); err != nil {
		return nil, nil, err
	}
	all := slices.Concat(fresh, live)
	for i := range fresh {
		all[i].sequence = math.MaxInt64 // no delete applies to them
	}
	c := &comparison{writer: w, fresh: len(fresh), mark: indexOfName(d.fields, w.config.Sync.MarkColumn()), seed: maphash.MakeSeed()}
	if c.scan, err = newScan(d.metadata, d.fields, all); err != nil {
		return nil, nil, err
	}
	for _, task := range c.scan.Tasks {
		c.files = append(c.files, comparedFile{changed: roaring64.New(), merged: roaring64.New(), equal: roaring64.New(), kept: roaring64.New(),
			orphaned: roaring64.New(), unmatched: roaring64.New(), deletedRows: c.scan.countDeleted(task)})
	}
	return c, live, nil
}

// wantOnlyDelivered leaves the old rows out whose keys neither the run nor its log has.
func (c *comparison) wantOnlyDelivered() {
	c.wanted = roaring64.New()
	for _, at := range c.design.key {
		c.limits = append(c.limits, &limit{id: c.design.fields[at].ID, of: c.design.row.Parts[at], points: [][]byte{}})
	}
}

// addFresh adds all that the run says.
func (c *comparison) addFresh(ctx context.Context) error {
	if err := c.addKeys(ctx, c.deletions.Only, loggedKey); err != nil {
		return err
	}
	if err := c.addKeys(ctx, c.deletions.Except, keptKey); err != nil {
		return err
	}
	for i := range c.fresh {
		if err := c.addFile(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

// compareOld follows addFresh.
func (c *comparison) compareOld(ctx context.Context) error {
	for i := c.fresh; i < len(c.files); i++ {
		task := c.scan.Tasks[i]
		if !c.isSkipped(task) {
			if err := c.addFile(ctx, i); err != nil {
				return err
			}
		}
		c.oldRows += task.Rows - c.files[i].deletedRows
	}
	return c.rows.Each(c.decide)
}

func (c *comparison) loadDeleted(ctx context.Context, file int) (err error) {
	f := &c.files[file]
	if f.deleted != nil {
		return nil
	}
	if f.deleted, err = c.deletedRows(ctx, c.scan, c.scan.Tasks[file]); err != nil {
		return err
	}
	f.deletedRows = int64(f.deleted.GetCardinality())
	return nil
}

// want notes a key that the run has.
func (c *comparison) want(key []byte) {
	c.wanted.Add(c.hashOf(key))
	if c.limits == nil {
		return
	}
	for i, value := range splitTuple(string(key)) {
		if value == nil {
			c.limits = nil
			return
		}
		if l := c.limits[i]; canLimit(l.of) {
			l.add(value)
		}
	}
}

// isSkipped reports whether an old file can have none of the wanted keys.
func (c *comparison) isSkipped(file task) bool {
	limits := slices.DeleteFunc(slices.Clone(c.limits), func(l *limit) bool { return !canLimit(l.of) })
	isNoneWanted := c.wanted != nil && (c.wanted.IsEmpty() || c.design.key == nil) // changes without a key only add rows
	return isNoneWanted || isSkipped(c.design.metadata, entry{partition: file.partition, bounds: file.bounds}, limits)
}

func (c *comparison) hashOf(key []byte) uint64 { return maphash.Bytes(c.seed, key) >> 32 }

// addKeys gives each of some keys a label. batches may be nil.
func (c *comparison) addKeys(ctx context.Context, batches plugins.KeyBatches, label string) error {
	if batches == nil {
		return nil
	}
	d := c.design
	row, target, err := rowType(pick.At(d.fields, d.key))
	if err != nil {
		return err
	}
	converter, err := c.format().NewEncoder(plugins.Attempt{Columns: pick.At(c.setup.Columns, c.SyncKey()), Target: target})
	if err != nil {
		return err
	}
	var refused plugins.Refusals
	columns := lake.UpTo(len(target))
	return batches(ctx, func(keys *plugins.Batch) (err error) {
		refused.Reset(keys.Rows)
		converter.Begin(keys, &refused)
		for i := 0; i < keys.Rows && err == nil; i++ {
			if !refused.Has(i) {
				key := appendTuple(nil, row, keys, i, columns)
				if c.wanted != nil {
					c.want(key)
				}
				err = c.rows.Add(key, []byte(label))
			}
		}
		return err
	})
}

// wantedPart narrows a file of the table to the rows that may have wanted keys. It reads only the key.
func (c *comparison) wantedPart(ctx context.Context, file task) (task, error) {
	part, columns := file, lake.UpTo(len(c.design.key))
	part.From, part.To = file.To, 0
	var key []byte
	err := c.eachRow(ctx, c.scan, file, pick.At(c.design.fields, c.design.key), func(in *lake.FileReader, row int) error {
		if key = appendTuple(key[:0], in.Row, &in.Chunk, row, columns); c.wanted.Contains(c.hashOf(key)) {
			part.From, part.To = min(part.From, int64(in.Number(row))), int64(in.Number(row))+1
		}
		return nil
	})
	return part, err
}

func (c *comparison) addFile(ctx context.Context, file int) (err error) {
	d, task, isFresh := c.design, c.scan.Tasks[file], file < c.fresh
	if c.wanted != nil && !isFresh {
		if task, err = c.wantedPart(ctx, task); err != nil || task.To == 0 {
			return err
		}
	}
	if err := c.loadDeleted(ctx, file); err != nil {
		return err
	}
	ignored := cmp.Or(c.files[file].ignored, c.files[file].deleted)
	var key, value []byte
	var hashes []uint64
	keyColumns, all, mark := c.SyncKey(), lake.UpTo(len(d.written)), slices.Index(d.written, c.mark)
	return c.eachCompared(ctx, file, task, pick.At(d.fields, d.written), func(in *lake.FileReader, row int) error {
		if row == 0 {
			hashes = plugins.HashRows(hashes, &in.Chunk)
		}
		if ignored.Contains(in.Number(row)) {
			return nil
		} else if err := in.Refusal(row); err != nil {
			return err
		}
		key = appendTuple(key[:0], in.Row, &in.Chunk, row, keyColumns)
		if keyColumns == nil {
			value = appendTuple(value[:0], in.Row, &in.Chunk, row, all)
			sum := sha256.Sum256(value)
			key = append(key, sum[:16]...)
		}
		if c.wanted != nil && isFresh {
			c.want(key)
		} else if c.wanted != nil && !c.wanted.Contains(c.hashOf(key)) {
			return nil
		}
		note := rowNote{file, in.Number(row), hashes[row], mark >= 0 && !in.Chunk.Columns[mark].IsNull(row)}
		if !isFresh && d.isRebuilt() && c.lacksKey(in, row) {
			return c.giveUp(note)
		}
		value = note.append(value[:0])
		return c.rows.Add(key, value)
	})
}

// decide looks at all rows with one key.
func (c *comparison) decide(key string, values []string) (err error) {
	fresh, old := make([]rowNote, 0, 1), make([]rowNote, 0, 1)
	isComplete := c.wanted == nil // the run has read all that the source has of the key
	stays := c.deletions.IsOff
	for _, value := range values {
		if value == loggedKey {
			isComplete = true
		} else if value == keptKey {
			stays = true
		} else if note := noteOf(value); note.file < c.fresh {
			fresh = append(fresh, note)
		} else {
			old = append(old, note)
		}
	}
	if len(fresh) > 1 && c.design.key != nil {
		var texts []string
		for i, value := range splitTuple(key) {
			texts = append(texts, lake.TextOf(c.design.row.Parts[c.design.key[i]], value))
		}
		return fault.Fatal(plugins.ReasonRepeatedKey, remedy.Hint("name a key that is unique in all rows, with %s", remedy.Key.Named("key")), "several rows of the source have the key %.60q", texts)
	}
	c.hasRepeatedKeys = c.hasRepeatedKeys || len(old) > 1
	hasOwnColumns, isRebuilt := c.design.hasOwnColumns(), c.design.isRebuilt()
	if isRebuilt {
		if old, err = c.singleOut(fresh, old); err != nil {
			return err
		}
	}
	for i, row := range fresh {
		c.freshSum += row.hash
		switch {
		case i >= len(old):
			c.changes.Inserted++
			c.change(row, false)
		case old[i].hash == row.hash:
			c.changes.Unchanged++
			c.files[old[i].file].equal.Add(old[i].number)
			c.files[old[i].file].equalSum += row.hash
			if isRebuilt && hasOwnColumns {
				c.files[old[i].file].kept.Add(old[i].number)
			} else if isRebuilt {
				c.change(row, false)
			}
		default:
			c.changes.Updated++
			c.change(row, hasOwnColumns)
			c.change(old[i], hasOwnColumns)
		}
	}
	for _, row := range old[min(len(fresh), len(old)):] {
		if row.isMarked {
			c.oldRows--
		}
		isSurplus := len(fresh) > 0
		if isRebuilt && !isSurplus && (stays || c.mark >= 0) {
			c.files[row.file].kept.Add(row.number)
			c.files[row.file].orphaned.Add(row.number)
		}
		if isSurplus || isComplete && !stays && !row.isMarked {
			c.changes.Deleted++
			c.change(row, c.mark >= 0 && !isSurplus)
		}
	}
	return nil
}

func (c *comparison) change(row rowNote, isMerged bool) {
	c.files[row.file].changed.Add(row.number)
	if row.file < c.fresh {
		c.changedSum += row.hash
	} else {
		c.changedSum -= row.hash
	}
	if isMerged {
		c.files[row.file].merged.Add(row.number)
	}
}
