package hive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// splitData is the Data of a split.
type splitData struct {
	// Keys are the partition columns.
	Keys    []string `json:"keys,omitempty"`
	Layouts []layout `json:"layouts,omitempty"`
	Parts   []part   `json:"parts"`
	// Export is set in place of the others until the rows are exported. No stored plan has it.
	Export *export `json:"export,omitempty"`

	starts []int64 // the bytes before each part, for Progress
}

// part is some files of one partition.
type part struct {
	Partition string `json:"partition,omitempty"`
	// Layout is an index of splitData.Layouts.
	Layout int `json:"layout"`
	// Files is a filesource.FileList.
	Files json.RawMessage `json:"files"`
}

// fileReader reads those columns that are in the files of a partition.
type fileReader struct {
	plugins.Reader
	columns []plugins.Column
}

// partReader reads the parts of a split one after the other. It adds the partition columns, and NULL for
// columns that are newer than a partition. A position is "<part>/<position in its files>".
type partReader struct {
	columns []plugins.Column
	// newFiles returns the reader for a layout of the open split.
	newFiles func(ctx context.Context, layout int) (fileReader, error)

	split  splitData
	at     int // the open part
	layout int // that of files
	files  fileReader
	// from has the index of each column in the files. If it is -1, the value is in fixed.
	from    []int
	fixed   []*plugins.Vector
	vectors []plugins.Vector

	keepsFilesApart bool
}

// Open implements plugins.Reader.
func (r *partReader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	inner, err := r.locate(split, from)
	if err != nil {
		return err
	}
	return r.openPart(ctx, inner)
}

// locate goes to the part of a position without opening it, and returns the position in its files.
func (r *partReader) locate(split plugins.Split, from plugins.Position) (plugins.Position, error) {
	if err := r.Close(); err != nil {
		return "", err
	}
	r.split, r.at, r.layout = splitData{}, 0, -1
	err := json.Unmarshal(split.Data, &r.split)
	number, inner, _ := strings.Cut(string(from), "/")
	if err == nil && from != "" {
		if r.at, err = strconv.Atoi(number); err != nil || r.at < 0 || r.at >= len(r.split.Parts) {
			err = fmt.Errorf("position %q is none of this split", from)
		}
	}
	if r.split.Export != nil {
		err = errors.New("the rows are not exported yet")
	}
	if err != nil {
		return "", filesource.Fatal(plugins.ReasonConfig, "open "+split.String(), "", err)
	}
	return plugins.Position(inner), nil
}

func (r *partReader) openPart(ctx context.Context, from plugins.Position) (err error) {
	if r.at == len(r.split.Parts) {
		return nil
	}
	p := r.split.Parts[r.at]
	if p.Layout != r.layout {
		if err := r.Close(); err != nil {
			return err
		}
		if r.files, err = r.newFiles(ctx, p.Layout); err != nil {
			return err
		}
		if files, ok := r.files.Reader.(plugins.FileNamer); ok && r.keepsFilesApart {
			files.KeepFilesApart()
		}
		r.layout, r.from, r.vectors = p.Layout, nil, make([]plugins.Vector, len(r.files.columns))
		for _, c := range r.columns {
			r.from = append(r.from, slices.IndexFunc(r.files.columns, func(f plugins.Column) bool { return f.Name == c.Name }))
		}
	}
	values := metastore.ValuesOf(p.Partition)
	r.fixed = make([]*plugins.Vector, len(r.columns))
	for i, c := range r.columns {
		if r.from[i] >= 0 {
			continue
		}
		value := metastore.DefaultPartition
		if at := slices.Index(r.split.Keys, c.Name); at >= 0 {
			value = values[at]
		}
		if r.fixed[i], err = parseValue(c, value); err != nil {
			return filesource.Fatal(plugins.ReasonSchema, "read partition "+p.Partition, "leave it out with partitionFilter", err)
		}
	}
	return r.explained(r.files.Open(ctx, plugins.Split{Label: p.Partition, Data: p.Files}, from))
}

// KeepFilesApart implements plugins.FileNamer.
func (r *partReader) KeepFilesApart() { r.keepsFilesApart = true }

// LastFile implements plugins.FileNamer.
func (r *partReader) LastFile() string {
	if files, ok := r.files.Reader.(plugins.FileNamer); ok {
		return files.LastFile()
	}
	return ""
}

// Bounds is plugins.SourceInfo.Bounds: the values of the partition columns are in labels and paths.
func (r *partReader) Bounds(split plugins.Split) []string {
	var data struct {
		Keys []string `json:"keys"`
	}
	_ = json.Unmarshal(split.Data, &data) // Open reports it
	return data.Keys
}

// explained says what a missing file of an export means.
func (r *partReader) explained(err error) error {
	if !errors.Is(err, fs.ErrNotExist) || !r.split.Layouts[r.layout].Reading.IsExport {
		return err
	}
	return filesource.Fatal(plugins.ReasonGone, "the export of HiveServer2 was removed, as it is when the run succeeds",
		remedy.Hint("a run that has not succeeded exports again with: %s", remedy.FromScratch.Of(remedy.AnyRun)), err)
}

// Read implements plugins.Reader. A batch has rows of one part.
func (r *partReader) Read(ctx context.Context, b *plugins.Batch) error {
	for r.at < len(r.split.Parts) {
		if err := r.readPart(ctx, b); err != io.EOF {
			return err
		}
		r.at++
		if err := r.openPart(ctx, ""); err != nil {
			return err
		}
	}
	return io.EOF
}

func (r *partReader) readPart(ctx context.Context, b *plugins.Batch) error {
	all := b.Columns
	b.Columns = r.vectors
	b.Reset(r.files.columns)
	err := r.files.Read(ctx, b)
	r.vectors, b.Columns = b.Columns, all
	if err != nil {
		return r.explained(err)
	}
	for i, at := range r.from {
		if at >= 0 {
			all[i], r.vectors[at] = r.vectors[at], all[i]
			continue
		}
		for range b.Rows {
			all[i].Append(r.fixed[i], 0)
		}
	}
	if name := r.split.Parts[r.at].Partition; name != "" {
		for i := range b.Refused {
			b.Refused[i].Cause += " (partition " + name + ")"
		}
	}
	b.Position = plugins.Position(strconv.Itoa(r.at)) + "/" + b.Position
	return nil
}

// Close implements plugins.Reader.
func (r *partReader) Close() error {
	if r.files.Reader == nil {
		return nil
	}
	return r.files.Close()
}
