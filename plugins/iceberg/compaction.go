package iceberg

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// A compaction by another engine fails if one of its files was removed meanwhile, or has got a position delete. It also
// needs each snapshot since its start. So a sync into a table with compactionProperty removes no file, and deletes rows
// by their keys. These equality deletes also apply to the compacted files, which get the sequence number of the start.
//
// Not all readers know equality deletes. So the first sync without the property replaces those of weft.

const compactionProperty = "weft.allow-compaction"

func (m *metadata) allowsCompaction() bool {
	return strings.EqualFold(m.Properties[compactionProperty], "true")
}

// allowCompactionByDefault completes the properties of a new table. One that weft does not fold needs another engine for that.
func (m *metadata) allowCompactionByDefault() {
	if m.Properties[foldsProperty] == "false" && m.Properties[compactionProperty] == "" {
		m.Properties[compactionProperty] = "true"
	}
}

// warnOfEqualityDeletes warns in the run that gives the table the property.
func (w *writer) warnOfEqualityDeletes() []plugins.Finding {
	d := w.design
	if isNew := d.file == "" || d.properties[compactionProperty] != ""; !isNew || !d.allowsCompaction() || d.key == nil {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Warn, Key: "properties",
		Text: w.subject() + " allows a compaction beside its syncs, so it gets equality deletes, which PyIceberg cannot read",
		Hint: `"` + compactionProperty + `": "false" in the writer's properties brings position deletes back`}}
}

// neededByCompaction counts the newest snapshots of a line that a running compaction may need.
func (m *metadata) neededByCompaction(line []*snapshot) int64 {
	oldestStart := m.now() - m.setting(graceProperty, time.Hour.Milliseconds())
	if at := slices.IndexFunc(line, func(s *snapshot) bool { return s.Time <= oldestStart }); at >= 0 {
		return int64(at + 1)
	}
	return int64(len(line))
}

// canDeleteByKey reports whether equality deletes would hit exactly the changed rows.
func (c *comparison) canDeleteByKey() bool {
	d := c.design
	isUnfit := func(t *hivetype.Type) bool { return t.Nesting != hivetype.Primitive || lake.IsFloat(t.Value.Kind) }
	return d.allowsCompaction() && !d.copiesOnWrite() && d.key != nil && !c.hasRepeatedKeys && !slices.ContainsFunc(pick.At(d.row.Parts, d.key), isUnfit)
}

// deleteByKey writes one file of equality deletes for each partition. It leaves the other changed rows to writeDeletes.
func (c *comparison) deleteByKey(ctx context.Context, added *[]entry) error {
	if !c.canDeleteByKey() {
		return nil
	}
	// A compaction moves the rows of an earlier partitioning into other partitions, where their deletes would not apply.
	files := map[partition][]int{}
	for i := c.fresh; i < len(c.files); i++ {
		if p := c.scan.Tasks[i].partition; p.spec == c.design.SpecID && !c.files[i].changed.IsEmpty() {
			files[p] = append(files[p], i)
		}
	}
	needsData := !slices.ContainsFunc(*added, func(e entry) bool { return e.Content == contentData })
	for p, changed := range files {
		if needsData {
			needsData = false
			if err := c.writeEmptyFile(ctx, p, added); err != nil {
				return err
			}
		}
		if err := c.writeKeys(ctx, p, changed, added); err != nil {
			return err
		}
	}
	return nil
}

// writeEmptyFile gives a data file to a snapshot that only deletes. A compaction by Iceberg's Java library drops the
// deletes that are older than each data file that stays, and forgets to count its own new files. So the rows would come back.
func (c *comparison) writeEmptyFile(ctx context.Context, p partition, added *[]entry) error {
	out := &fileWriter{w: c.writer, row: c.design.row, closed: added}
	defer out.Discard(nil)
	out.begin(contentData, p)
	if err := out.Write(ctx, new(plugins.Batch)); err != nil {
		return err
	}
	_, err := out.EndGroup(ctx)
	return err
}

// writeKeys deletes the changed rows of some files of one partition.
func (c *comparison) writeKeys(ctx context.Context, p partition, files []int, added *[]entry) error {
	key := pick.At(c.design.fields, c.design.key)
	row, columns, err := rowType(key)
	if err != nil {
		return err
	}
	out := &fileWriter{w: c.writer, row: row, given: lake.UpTo(len(key)), closed: added}
	defer out.Discard(nil)
	out.begin(contentEquality, p)
	var ids []any
	for _, f := range key {
		ids = append(ids, int64(f.ID))
	}
	out.entry.details["equality_ids"] = ids
	b := plugins.NewBatch(columns)
	for _, i := range files {
		changed, part := c.files[i].changed, c.scan.Tasks[i]
		part.From, part.To = int64(changed.Minimum()), int64(changed.Maximum())+1
		err := c.eachRow(ctx, c.scan, part, key, func(in *lake.FileReader, row int) (err error) {
			if !changed.Contains(in.Number(row)) {
				return nil
			}
			if b.Full() {
				err = out.Write(ctx, b)
				b.Reset(columns)
			}
			for column := range columns {
				b.Columns[column].Append(&in.Chunk.Columns[column], row)
			}
			b.EndRow(int(in.Chunk.BytesRead) / in.Chunk.Rows)
			return cmp.Or(err, in.Refusal(row))
		})
		if err != nil {
			return err
		}
		c.files[i].changed = roaring64.New()
	}
	if err := out.Write(ctx, b); err != nil {
		return err
	}
	_, err = out.EndGroup(ctx)
	return err
}

// retireEqualityDeletes counts the rows that weft has deleted by key among the changed ones, unless the table still allows
// compaction. It returns the files that the commit can then remove: those of the deletes, and the empty ones.
//
// That belongs into the snapshot of the changes. A compaction that still runs looks for no position deletes in a
// snapshot of the kind replace, and would bring the rows back.
func (c *comparison) retireEqualityDeletes(ctx context.Context, live []entry) (removed []string, err error) {
	d := c.design
	if d.allowsCompaction() || d.isRebuilt() {
		return nil, nil
	}
	for _, e := range live {
		if (e.Content == contentEquality || e.Rows == 0) && d.isFileOfWeft(e.Path) {
			removed = append(removed, e.Path)
		}
	}
	retired := setOf(removed)
	isRetired := func(i int) bool { return retired[c.scan.Deletes[i].Path] }
	for i := c.fresh; i < len(c.files); i++ {
		f, task := &c.files[i], c.scan.Tasks[i]
		if !slices.ContainsFunc(task.Deletes, isRetired) {
			continue
		}
		if err := c.loadDeleted(ctx, i); err != nil {
			return nil, err
		}
		all := f.deleted
		task.Deletes = slices.DeleteFunc(slices.Clone(task.Deletes), isRetired)
		if f.deleted, err = c.deletedRows(ctx, c.scan, task); err != nil {
			return nil, err
		}
		f.deletedRows = int64(f.deleted.GetCardinality())
		f.changed.Or(roaring64.AndNot(all, f.deleted))
	}
	return removed, nil
}

// noteReplanned says that the table may have other files of the run than those of the stored plan.
const noteReplanned = "snapshot-replanned"

// followCompaction returns a new plan for a sync that a compaction has overtaken: the rows are the same, but in other
// files. Otherwise it returns the same plan. Only the writer that has planned the commit has the units for that.
func (w *writer) followCompaction(ctx context.Context, plan *commitPlan) (*commitPlan, error) {
	d := w.design
	isOutdated := d.Current != plan.Base || d.allowsCompaction() != plan.AllowsCompaction
	if !isOutdated || !w.config.syncs() || w.planAgain == nil || d.basis() != plan.Basis || !d.hasRowsOf(plan.Base) {
		return plan, nil
	}
	if err := w.note(ctx, noteReplanned); err != nil {
		return nil, err
	}
	next, err := w.planAgain(ctx)
	if err != nil {
		return nil, err
	}
	next.record = plan.record
	return next, nil
}
