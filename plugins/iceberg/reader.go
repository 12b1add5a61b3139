package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"

	"github.com/RoaringBitmap/roaring/v2/roaring64"
	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// reader reads one snapshot. A position is the index of a task in its split, and the number of the next row in that file.
type reader struct {
	*table
	config *ReaderConfig
	setup  plugins.Setup
	// part limits a reader of plugins.Contents to the rows that its writer loads.
	part plugins.Part

	scan    scan
	task    int
	in      *lake.FileReader // nil between tasks
	deleted *roaring64.Bitmap
	// increment is nil until findRange.
	increment *snapshotRange
	// lacksPartition is set by Splits.
	lacksPartition bool
}

var _ filesource.PartitionedReader = (*reader)(nil)

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.fullName(), Resources: r.resources, Table: func(plugins.Split) string { return r.Table }}
}

// selection is what the job reads of the table.
type selection struct {
	*metadata
	pinned *snapshot // nil if the table has never had rows
	key    []int
	fields []field
}

func (r *reader) selection(ctx context.Context) (s selection, err error) {
	if s.metadata, err = r.existing(ctx, plugins.ReasonNotFound); err != nil {
		return s, err
	}
	schema, name := s.schema(s.SchemaID), string(r.config.Snapshot)
	if s.pinned = s.snapshot(s.Current); name != "" && name != "main" {
		ref := gjson.ParseBytes(s.Refs[name])
		id, _ := strconv.ParseInt(cmp.Or(ref.Get("snapshot-id").Raw, name), 10, 64) // no snapshot has the id 0
		if s.pinned = s.snapshot(id); s.pinned == nil {
			return s, fault.Fatal(plugins.ReasonNotFound, "correct the setting snapshot", "%s has no snapshot, branch or tag %q", r.subject(), name)
		}
		if s.pinned.SchemaID != nil && ref.Get("type").Str != "branch" {
			schema = s.schema(*s.pinned.SchemaID)
		}
	}
	if s.key = schema.Identifiers; len(r.config.Column.names()) == 0 {
		s.fields = schema.Fields
	}
	for _, name := range r.config.Column.names() {
		at := indexOfName(schema.Fields, name)
		if at < 0 {
			return s, fault.Fatal(plugins.ReasonSchema, "correct the setting column", "%s has no column %q", r.subject(), name)
		}
		s.fields = append(s.fields, schema.Fields[at])
	}
	return s, nil
}

// Describe implements plugins.Describer.
func (r *reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	s, err := r.selection(ctx)
	if err != nil {
		return nil, err
	}
	_, columns, err := rowType(s.fields)
	for i := range columns {
		columns[i].IsUUID = s.fields[i].Type.name == "uuid"
	}
	return columns, err
}

// Define implements plugins.Definer. The key is the identifier of the table.
func (r *reader) Define(ctx context.Context) (*plugins.Definition, error) {
	s, err := r.selection(ctx)
	if err != nil {
		return nil, err
	}
	d := &plugins.Definition{System: "iceberg", Name: r.Table, Comment: s.Properties["comment"]}
	for _, f := range s.fields {
		if d.Columns = append(d.Columns, plugins.ColumnDefinition{Type: f.Type.name, NotNull: f.Required, Comment: f.Doc}); slices.Contains(s.key, f.ID) {
			d.Key = append(d.Key, f.Name)
		}
	}
	for _, p := range s.spec(s.SpecID).Fields {
		omission.Add(d, omission.Note("the partition "+p.Name))
	}
	if len(d.Key) != len(s.key) {
		d.Key = nil
	}
	return d, nil
}

// Splits implements plugins.Splitter.
func (r *reader) Splits(ctx context.Context, want int) (list []plugins.Split, _ error) {
	s, err := r.selection(ctx)
	if err != nil {
		return nil, err
	}
	_, columns, err := rowType(s.fields)
	isSame := func(a, b plugins.Column) bool { return a.Name == b.Name && a.SourceType == b.SourceType }
	if r.setup.Columns != nil && !slices.EqualFunc(columns, r.setup.Columns, isSame) {
		return nil, cmp.Or(err, fault.Fatal(plugins.ReasonChanged, "run the job again", "the columns of %s have changed while the run was planned", r.subject()))
	}
	limits := limitsOfFilter(r.setup, s.fields)
	files, err := r.filesOf(ctx, s, idsOf(limits))
	if err != nil {
		return nil, err
	}
	if files, err = r.readablePart(s.metadata, r.part, files); err != nil {
		return nil, err
	}
	r.lacksPartition = r.increment == nil && lacksPartition(s.metadata, files, limits)
	files = slices.DeleteFunc(files, func(file entry) bool { return isSkipped(s.metadata, file, limits) })
	all, err := newScan(s.metadata, s.fields, files)
	if err != nil {
		return nil, err
	}
	for i, part := range all.cut(want) {
		list = append(list, plugins.Split{ID: i, Label: fmt.Sprintf("%s, part %d", r.Table, i+1), Rows: part.rows(), Data: []byte(jsonOf(part))})
	}
	return list, nil
}

// Partitions implements filesource.PartitionedReader.
func (r *reader) Partitions(context.Context, []plugins.Column) (p filesource.Partitions, _ error) {
	if r.lacksPartition {
		p.Missing = "no partition of " + r.subject() + " meets the condition of the job"
	}
	return p, nil
}

// Open implements plugins.Reader.
func (r *reader) Open(_ context.Context, split plugins.Split, from plugins.Position) error {
	r.endTask()
	r.scan, r.task = scan{truncatesNanos: r.config.TruncateNanos}, 0
	if err := json.Unmarshal(split.Data, &r.scan); err != nil || from == "" {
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
		switch err := r.readChunk(ctx, b); {
		case err == io.EOF:
			r.endTask()
			r.task++
		case errors.Is(err, fs.ErrNotExist):
			return fault.Fatal(plugins.ReasonSnapshotLost, remedy.Hint("%s", remedy.NewRun), "a file of the snapshot is gone, perhaps because that has expired: %v", err)
		case err != nil:
			return err
		}
	}
	return nil
}

func (r *reader) readChunk(ctx context.Context, b *plugins.Batch) (err error) {
	if task := r.scan.Tasks[r.task]; r.in == nil {
		if r.deleted, err = r.deletedRows(ctx, &r.scan, task); err != nil {
			return err
		}
		if r.in, err = r.openTask(ctx, &r.scan, task, r.scan.Fields); err != nil {
			return err
		}
		r.deleted.AddRange(uint64(r.in.First), uint64(task.From))
	}
	if err := r.in.Next(b.MaxRows, b.MaxBytes); err != nil {
		return err
	}
	if r.in.MoveChunk(b, r.deleted); b.RowsRead() > 0 {
		b.Position = plugins.Position(fmt.Sprintf("%d:%d", r.task, r.in.Number(r.in.Chunk.Rows)))
	}
	return nil
}

func (r *reader) endTask() {
	if r.in != nil {
		r.in.Close()
		r.in = nil
	}
}

// Close implements plugins.Reader.
func (r *reader) Close() error {
	r.endTask()
	return r.catalog.close()
}
