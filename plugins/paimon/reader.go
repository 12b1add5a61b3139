package paimon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// reader reads one snapshot. A position is the index of a task in its split, and the number of the next row or key there.
type reader struct {
	*table
	config *ReaderConfig
	setup  plugins.Setup
	// part limits a reader of plugins.Contents to the rows that its writer loads.
	part plugins.Part

	scan   scan
	layout *layout
	task   int
	// in or merger reads the task. Both are nil between tasks.
	in      *lake.FileReader
	deleted *roaring64.Bitmap
	merger  *merger
	keys    int64
}

var _ interface {
	plugins.Describer
	plugins.Definer
	plugins.Splitter
	plugins.Checker
	rowsync.Searcher
} = (*reader)(nil)

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.fullName(), Resources: r.resources, Bounds: plugins.NoBounds,
		Table: func(plugins.Split) string { return r.Table }}
}

// selection is what the job reads of the table.
type selection struct {
	*schema
	pinned snapshot
	wanted []int
}

func (r *reader) selection(ctx context.Context) (s selection, err error) {
	if s.schema, err = r.latestSchema(ctx); s.schema == nil {
		return s, cmp.Or(err, fault.Fatal(plugins.ReasonNotFound, "check its name and its catalog", "%s does not exist", r.subject()))
	}
	if err := cmp.Or(s.check(r.subject(), "", slices.Concat(limitsOfAll, limitsOfReader)...), s.checkClassified(r.subject())); err != nil {
		return s, err
	}
	if s.pinned, err = r.findSnapshot(ctx); err != nil {
		return s, err
	}
	if r.config.Snapshot != "" || s.pinned.SchemaID > s.ID {
		if s.schema, err = r.readSchema(ctx, s.pinned.SchemaID); err != nil {
			return s, err
		}
	}
	names := []string(r.config.Column)
	if len(names) == 0 || slices.Equal(names, []string{"*"}) {
		s.wanted = lake.UpTo(len(s.Fields))
		return s, nil
	}
	s.wanted = s.indexesOf(names)
	if i := slices.Index(s.wanted, -1); i >= 0 {
		return s, fault.Fatal(plugins.ReasonSchema, "correct the setting column", "%s has no column %q", r.subject(), names[i])
	}
	return s, nil
}

// findSnapshot looks for a tag first, as Paimon does.
func (r *reader) findSnapshot(ctx context.Context) (snapshot, error) {
	name := string(r.config.Snapshot)
	if name == "" {
		return r.latestSnapshot(ctx)
	}
	for _, prefix := range []string{"/tag/tag-", "/snapshot/snapshot-"} {
		if s, err := r.readSnapshot(ctx, r.root+prefix+name); s.ID != 0 || err != nil {
			return s, err
		}
	}
	return snapshot{}, fault.Fatal(plugins.ReasonNotFound, "correct the setting snapshot", "%s has no snapshot or tag %q", r.subject(), name)
}

func (s selection) columns() ([]plugins.Column, error) {
	fields := pick.At(s.Fields, s.wanted)
	_, columns, err := rowType(fields)
	for i := range columns {
		columns[i].Nullable = !slices.Contains(s.PrimaryKeys, fields[i].Name) && !fields[i].Type.notNull
		columns[i].SourceType = cmp.Or(columns[i].Nested, fields[i].Type.name)
	}
	return columns, err
}

// Describe implements plugins.Describer.
func (r *reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	s, err := r.selection(ctx)
	if err != nil {
		return nil, err
	}
	return s.columns()
}

// Define implements plugins.Definer.
func (r *reader) Define(ctx context.Context) (*plugins.Definition, error) {
	s, err := r.selection(ctx)
	if err != nil {
		return nil, err
	}
	d := &plugins.Definition{System: "paimon", Name: r.Table, Comment: s.Comment}
	for _, f := range pick.At(s.Fields, s.wanted) {
		d.Columns = append(d.Columns, plugins.ColumnDefinition{Type: f.Type.String(), NotNull: f.Type.notNull, Comment: f.Comment})
	}
	if !slices.ContainsFunc(s.indexesOf(s.PrimaryKeys), func(at int) bool { return !slices.Contains(s.wanted, at) }) && s.hasKey() {
		d.Key = s.PrimaryKeys
	}
	for _, name := range s.PartitionKeys {
		omission.Add(d, omission.Note("the partition "+name))
	}
	return d, nil
}

// Narrow implements rowsync.Searcher. It reads only the columns of the search, in the whole table.
func (r *reader) Narrow(_ context.Context, s rowsync.Search) error {
	r.config.Column, r.part = s.Columns, nil
	return nil
}

// Splits implements plugins.Splitter.
func (r *reader) Splits(ctx context.Context, want int) (list []plugins.Split, _ error) {
	s, err := r.selection(ctx)
	if err != nil {
		return nil, err
	}
	columns, err := s.columns()
	isSame := func(a, b plugins.Column) bool { return a.Name == b.Name && a.SourceType == b.SourceType }
	if err != nil || r.setup.Columns != nil && !slices.EqualFunc(columns, r.setup.Columns, isSame) {
		return nil, cmp.Or(err, fault.Fatal(plugins.ReasonChanged, "run the job again", "the columns of %s have changed while the run was planned", r.subject()))
	}
	tasks, err := r.tasksOf(ctx, s)
	if err != nil {
		return nil, err
	}
	for i, part := range cutTasks(tasks, want) {
		split := plugins.Split{ID: i, Label: fmt.Sprintf("%s, part %d", r.Table, i+1), Data: jsonOf(scan{r.root, s.schema, s.wanted, part})}
		for _, t := range part {
			split.Rows += t.To - t.From
		}
		list = append(list, split)
	}
	return list, nil
}

// tasksOf also refuses the files that weft cannot read.
func (r *reader) tasksOf(ctx context.Context, s selection) ([]task, error) {
	v, err := r.viewOf(ctx, s.schema, s.pinned)
	if err != nil {
		return nil, err
	}
	isInPart, err := v.scopeOf(r.part)
	if err != nil {
		return nil, err
	}
	mayPass := v.scopeOfFilter(r.setup)
	tasks, err := v.tasks(func(partition string) bool { return isInPart(partition) && mayPass(partition) })
	if err != nil {
		return nil, err
	}
	rows, err := newSource(r.table, v.layout, s.wanted, false)
	for i := 0; i < len(tasks) && err == nil; i++ {
		err = rows.checkFiles(ctx, tasks[i].Files)
	}
	return tasks, err
}

// checkFiles returns the error of storedFields for the first file that has one.
func (s *source) checkFiles(ctx context.Context, files []dataFile) error {
	for _, f := range files {
		if _, err := s.storedFields(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// Open implements plugins.Reader.
func (r *reader) Open(_ context.Context, split plugins.Split, from plugins.Position) (err error) {
	r.endTask()
	r.scan, r.task = scan{}, 0
	if err := json.Unmarshal(split.Data, &r.scan); err != nil {
		return err
	}
	r.root = r.scan.Root
	if r.layout, err = newLayout(r.scan.Schema); err != nil || from == "" {
		return err
	}
	var row int64
	if _, err := fmt.Sscanf(string(from), "%d:%d", &r.task, &row); err != nil || r.task < 0 || r.task >= len(r.scan.Tasks) {
		return fmt.Errorf("%s has no position %q", split, from)
	}
	if t := &r.scan.Tasks[r.task]; row < t.To {
		t.From = row
	} else {
		r.task++
	}
	return nil
}

// Read implements plugins.Reader.
func (r *reader) Read(ctx context.Context, b *plugins.Batch) error {
	for b.RowsRead() == 0 {
		if err := ctx.Err(); err != nil {
			return err
		} else if r.task == len(r.scan.Tasks) {
			return io.EOF
		}
		t := r.scan.Tasks[r.task]
		next, err := pick.If(t.IsMerged, r.readMerged, r.readChunk)(ctx, t, b)
		switch {
		case err == io.EOF:
			r.endTask()
			r.task++
		case errors.Is(err, fs.ErrNotExist):
			return fault.Fatal(plugins.ReasonSnapshotLost, remedy.Hint("%s", remedy.NewRun),
				"a file of the snapshot is gone, perhaps because that has expired: %v", err)
		case err != nil:
			return err
		case b.RowsRead() > 0:
			b.Position = plugins.Position(fmt.Sprintf("%d:%d", r.task, next))
		}
	}
	return nil
}

func (r *reader) sourceOf(t task) (*source, error) {
	s, err := newSource(r.table, r.layout, r.scan.Fields, t.IsMerged)
	s.truncatesNanos = r.config.TruncateNanos
	return s, err
}

// readChunk reads rows of a single file, and returns the number of the next one.
func (r *reader) readChunk(ctx context.Context, t task, b *plugins.Batch) (int64, error) {
	if r.in == nil {
		s, err := r.sourceOf(t)
		if err != nil {
			return 0, err
		}
		if r.deleted, err = s.deletedRows(ctx, t.Files[0]); err != nil {
			return 0, err
		}
		if r.in, err = s.open(ctx, t.Files[0], t.From, t.To, 1); err != nil {
			return 0, err
		}
		r.deleted.AddRange(uint64(r.in.First), uint64(t.From))
	}
	if err := r.in.Next(b.MaxRows, b.MaxBytes); err != nil {
		return 0, err
	}
	r.in.MoveChunk(b, r.deleted)
	return int64(r.in.Number(r.in.Chunk.Rows)), nil
}

// readMerged reads the newest versions of some keys, and returns how many the task has passed.
func (r *reader) readMerged(ctx context.Context, t task, b *plugins.Batch) (int64, error) {
	if r.merger == nil {
		s, err := r.sourceOf(t)
		if err != nil {
			return 0, err
		}
		for i := range t.Files {
			t.Files[i].rank = i
		}
		r.merger, r.keys = s.newMerger(t.Files), 0
		r.merger.skipsDeletes = true
		if err := r.merger.start(ctx); err != nil {
			return 0, err
		}
	}
	if r.merger.at == nil {
		return 0, io.EOF
	}
	for ; r.merger.at != nil && !b.Full(); r.keys++ {
		if r.keys >= t.From {
			takeRow(b, r.merger.at)
		}
		if err := r.merger.next(ctx); err != nil {
			return 0, err
		}
	}
	return r.keys, nil
}

func takeRow(b *plugins.Batch, c *cursor) {
	if c.Refused.Has(c.row) {
		refused := c.Refused.Rows()
		b.Refuse(refused[slices.IndexFunc(refused, func(e plugins.RowError) bool { return e.Index == c.row })], 0)
		return
	}
	for i := range b.Columns {
		b.Columns[i].Append(&c.Chunk.Columns[i], c.row)
	}
	b.EndRow(c.rowBytes())
}

// rowBytes is the mean size of a row in the chunk.
func (c *cursor) rowBytes() int { return int(c.Chunk.BytesRead) / c.Chunk.Rows }

func (r *reader) endTask() {
	if r.in != nil {
		r.in.Close()
	}
	if r.merger != nil {
		r.merger.close()
	}
	r.in, r.merger = nil, nil
}

// Close implements plugins.Reader.
func (r *reader) Close() error {
	r.endTask()
	return r.Disconnect()
}
