package iceberg

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

func (w *writer) syncInfo() plugins.SyncInfo {
	info := plugins.SyncInfo{IsOn: w.config.syncs(), Name: w.subject(), CommitsRecord: true, CountRows: w.countLiveRows, HasMarks: w.mayHaveMarks}
	info.SyncAbilities = plugins.SyncAbilities{WithKey: plugins.SyncDifferences, WithoutKey: plugins.SyncDifferences, IsAtomic: true}
	if d := w.design; d != nil {
		info.Table = plugins.SyncTable{HasKey: d.key != nil, Key: w.SyncKey(), IsNew: w.survey.UUID == "", IsAltered: d.changes != nil || d.isRebuilt()}
	}
	return info
}

var _ rowsync.Appender = (*writer)(nil)

// AppendsInserts implements rowsync.Appender. The added rows and the record are one commit.
func (w *writer) AppendsInserts() {}

// SyncKey returns the indexes of the key among the written columns.
func (w *writer) SyncKey() (columns []int) {
	for _, at := range w.design.key {
		columns = append(columns, slices.Index(w.design.written, at))
	}
	return columns
}

// countLiveRows is exact after a comparison. Before that it also counts the rows that delete files hide.
func (w *writer) countLiveRows(ctx context.Context, most int64) (int64, error) {
	if w.comparedRows != nil {
		return *w.comparedRows, nil
	}
	return w.countRows(ctx, most)
}

// mayHaveMarks reports whether the table still has a column. Only a scan could tell more.
func (w *writer) mayHaveMarks(_ context.Context, column string) (bool, error) {
	base := w.design.base
	return indexOfName(base.schema(base.SchemaID).Fields, column) >= 0, nil
}

// checkSync refuses a table that cannot take the changes of a sync.
func (w *writer) checkSync() error {
	d := w.design
	if d.Version == 1 {
		return fault.Fatal(plugins.ReasonSchema, remedy.Hint("set its property format-version to 2, or use %s", remedy.Command("copy", "--replace")), "%s has version 1, which has no deletes", w.subject())
	}
	_, err := w.config.Sync.FindMark(pick.At(d.columns, d.written))
	return err
}

// planSync turns the plan that would add all files of the run into one that makes the table equal to them.
func (w *writer) planSync(ctx context.Context, plan *commitPlan, units []plugins.Manifest, fresh []entry) (*plugins.Changes, error) {
	d := w.design
	if d.isRebuilt() && w.sync.Reads != plugins.ReadsAllRows {
		return nil, w.schemaChanged()
	}
	c, live, err := w.compareRun(ctx, units, fresh)
	if err != nil {
		return nil, err
	}
	w.comparedRows = &c.oldRows
	before, err := w.stored(ctx, d.base)
	if err != nil {
		return nil, err
	}
	plan.Digest = c.digestAfter(before.Digest)
	retired, err := c.retireEqualityDeletes(ctx, live)
	if err != nil {
		return nil, err
	}
	if err := c.chooseFolded(ctx); err != nil {
		return nil, err
	}
	added, err := c.writeChangedRows(ctx, fresh)
	if err != nil {
		return nil, err
	}
	var removed []string
	if d.isRebuilt() {
		removed = c.finishRebuild(live)
	} else if err := c.deleteByKey(ctx, &added); err != nil {
		return nil, err
	} else if removed, err = c.writeDeletes(ctx, live, &added); err != nil {
		return nil, err
	}
	if plan.stagedChange, err = w.stage(ctx, added, append(removed, retired...)); err != nil {
		return nil, err
	}
	plan.Folding, err = c.fold(ctx, slices.Concat(live, added))
	return &c.changes, err
}

// compareRun also returns the files of the table.
func (w *writer) compareRun(ctx context.Context, units []plugins.Manifest, fresh []entry) (_ *comparison, live []entry, _ error) {
	found, err := w.loadFindings(ctx, units)
	if err != nil {
		return nil, nil, err
	}
	var borrowed []entry
	if !found.isComplete {
		if borrowed, err = w.borrowedFiles(ctx, found); err != nil {
			return nil, nil, err
		}
	}
	c, live, err := w.newComparison(ctx, slices.Concat(fresh, borrowed), w.design.snapshot(w.design.Current))
	if err != nil {
		return nil, nil, err
	}
	defer c.rows.Close()
	for i, e := range borrowed {
		c.files[len(fresh)+i].ignored = roaring64.Flip(found.borrowed[i].rows, 0, uint64(e.Rows))
	}
	if w.sync.Reads != plugins.ReadsAllRows {
		c.wantOnlyDelivered()
	}
	if c.deletions, err = w.sync.Deletions(ctx, units); err != nil {
		return nil, nil, err
	}
	if err := c.addFresh(ctx); err != nil {
		return nil, nil, err
	}
	if found.isComplete {
		return c, live, c.addUpFindings(ctx, found)
	}
	return c, live, c.compareOld(ctx)
}

// rowSink writes whole rows of the table into new data files.
type rowSink struct {
	*filetarget.Router
	files   *dataFiles
	batch   *plugins.Batch
	columns []plugins.Column
	// fileBytes is the size at which a file ends.
	fileBytes int64
}

func (w *writer) openRowSink(ctx context.Context) (*rowSink, error) {
	d := w.design
	files, err := w.newDataFiles(lake.UpTo(len(d.fields)))
	if err != nil {
		return nil, err
	}
	sink := &rowSink{files.newRouter(), files, plugins.NewBatch(d.columns), d.columns, d.targetBytes()}
	if _, err := sink.Open(ctx, plugins.Attempt{Columns: d.columns, Target: d.columns}); err != nil {
		return nil, errors.Join(err, sink.Close())
	}
	return sink, nil
}

func (s *rowSink) endRow(ctx context.Context, bytes int) error {
	if s.batch.EndRow(bytes); !s.batch.Full() {
		return nil
	}
	return s.flush(ctx, false)
}

func (s *rowSink) copyRow(ctx context.Context, in *lake.FileReader, row int) error {
	for column := range s.columns {
		s.batch.Columns[column].Append(&in.Chunk.Columns[column], row)
	}
	return s.endRow(ctx, int(in.Chunk.BytesRead)/in.Chunk.Rows)
}

func (s *rowSink) flush(ctx context.Context, isLast bool) error {
	err := s.Write(ctx, s.batch)
	if s.batch.Reset(s.columns); err == nil && (isLast || s.UnitBytes() > s.fileBytes) {
		_, err = s.Seal(ctx, plugins.Unit{})
	}
	return err
}

// writeChangedRows returns the data files that the table gets. A file of the run whose rows are all needed stays as it is.
func (c *comparison) writeChangedRows(ctx context.Context, fresh []entry) (added []entry, _ error) {
	d, all := c.design, lake.UpTo(len(c.design.fields))
	sink, err := c.openRowSink(ctx)
	if err != nil {
		return nil, err
	}
	defer sink.Close()
	var versions spill.Groups // whole rows by their keys. A last byte says whether the run has written them.
	defer versions.Close()
	for i, f := range c.files {
		isFresh := i < c.fresh
		if err := c.carryRows(ctx, i, sink); err != nil {
			return nil, err
		}
		if err := c.copyRows(ctx, i, f.copied, sink); err != nil {
			return nil, err
		}
		if f.changed.IsEmpty() || !isFresh && f.merged.IsEmpty() {
			continue
		} else if i < len(fresh) && f.merged.IsEmpty() && int64(f.changed.GetCardinality()) == fresh[i].Rows {
			added = append(added, fresh[i])
			continue
		}
		err := c.eachCompared(ctx, i, c.scan.Tasks[i], d.fields, func(in *lake.FileReader, row int) error {
			if f.merged.Contains(in.Number(row)) {
				version := append(appendTuple(nil, d.row, &in.Chunk, row, all), map[bool]byte{true: 1}[isFresh])
				return cmp.Or(in.Refusal(row), versions.Add(appendTuple(nil, d.row, &in.Chunk, row, d.key), version))
			} else if !isFresh || !f.changed.Contains(in.Number(row)) {
				return nil
			}
			return sink.copyRow(ctx, in, row)
		})
		if err != nil {
			return nil, err
		}
	}
	if err := versions.Each(func(_ string, rows []string) error { return c.merge(ctx, sink, rows) }); err != nil {
		return nil, err
	}
	err = sink.flush(ctx, true)
	return append(added, sink.files.closed...), err
}

// merge writes a row of the table again: with the values of the run, or else with the mark of a deleted row.
func (c *comparison) merge(ctx context.Context, sink *rowSink, versions []string) error {
	d, first, last := c.design, versions[0], versions[len(versions)-1]
	values := splitTuple(last[:len(last)-1])
	if isFresh := first[len(first)-1] == 1; isFresh {
		fresh := splitTuple(first[:len(first)-1])
		for _, i := range d.written {
			values[i] = fresh[i]
		}
	} else {
		values[c.mark] = lake.AppendInteger(nil, d.row.Parts[c.mark], time.Now().Truncate(time.Second).UnixMicro())
	}
	for i, value := range values {
		lake.LoadValue(&sink.batch.Columns[i], d.row.Parts[i], value)
	}
	return sink.endRow(ctx, len(first)+len(last))
}

// writeDeletes gives each changed file of the table one delete file, which replaces its earlier ones. A file without
// rows is removed instead, and so is one whose other rows were copied.
func (c *comparison) writeDeletes(ctx context.Context, live []entry, added *[]entry) (removed []string, _ error) {
	row, columns, err := rowType(positionFields())
	if err != nil {
		return nil, err
	}
	out := &fileWriter{w: c.writer, row: row, given: lake.UpTo(len(columns)), closed: added}
	defer out.Discard(nil)
	b, changed := plugins.NewBatch(columns), map[string]bool{}
	for i := c.fresh; i < len(c.files); i++ {
		f, task := c.files[i], c.scan.Tasks[i]
		if _, isRepeated := changed[task.Path]; isRepeated { // a delete would hit both
			return nil, fault.Fatal(plugins.ReasonMismatch, remedy.Hint("load it again with %s", remedy.Command("copy", "--replace")), "%s lists the file %s twice", c.subject(), task.Path)
		}
		changed[task.Path] = !f.changed.IsEmpty()
		if !changed[task.Path] {
			continue
		}
		f.deleted.Or(f.changed)
		if isEmpty := int64(f.deleted.Rank(uint64(task.Rows-1))) == task.Rows; f.copied != nil || isEmpty && !c.design.allowsCompaction() {
			removed = append(removed, task.Path)
			continue
		}
		out.begin(contentPositions, task.partition)
		out.entry.referenced = task.Path
		for numbers := f.deleted.Iterator(); numbers.HasNext(); {
			for b.Reset(columns); numbers.HasNext() && !b.Full(); b.EndRow(len(task.Path)) {
				b.Columns[0].AppendString(task.Path)
				b.Columns[1].AppendInt(int64(numbers.Next()))
			}
			if err := out.Write(ctx, b); err != nil {
				return nil, err
			}
		}
		if _, err := out.EndGroup(ctx); err != nil {
			return nil, err
		}
	}
	for _, e := range live {
		if e.Content == contentPositions && changed[e.referenced] {
			removed = append(removed, e.Path)
		}
	}
	return removed, nil
}
