package paimon

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"
	"uuid"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// output creates files in the folder of a table. Each name has a mark, so that those which no snapshot gets can be found.
type output struct {
	*table
	*layout
	numbers
	mark string
	// notes is the folder that lists each folder with such files. It is empty if nobody looks for them after a kill.
	notes   string
	entered sync.Map
}

func (t *table) newOutput(l *layout, mark, notes string) (o *output, err error) {
	o = &output{table: t, layout: l, mark: mark, notes: notes}
	o.numbers, err = l.numbers()
	return o, err
}

func (o *output) newName(prefix string) string { return prefix + o.mark + "-" + uuid.NewV4().String() }

// enter prepares a folder of the table for new files. It is safe for concurrent use.
func (o *output) enter(ctx context.Context, folder string) error {
	if _, isEntered := o.entered.Load(folder); isEntered {
		return nil
	}
	if o.notes != "" {
		if err := o.ReplaceFile(ctx, o.notes+"/"+digestOf(folder), []byte(folder)); err != nil {
			return err
		}
	}
	if err := o.MakeFolder(ctx, o.root+"/"+folder); err != nil {
		return err
	}
	o.entered.Store(folder, true)
	return nil
}

func digestOf(text string) string { return fmt.Sprintf("%.12x", sha256.Sum256([]byte(text))) }

// removeMarked removes the files with the mark from some folders, except those that are kept.
func (o *output) removeMarked(ctx context.Context, folders []string, isKept map[string]bool) error {
	for _, folder := range folders {
		entries, err := o.ListFolder(ctx, o.root+"/"+folder)
		for _, e := range entries {
			if err == nil && strings.Contains(e.Name, o.mark+"-") && !isKept[e.Name] {
				err = o.RemoveAll(ctx, o.root+"/"+folder+"/"+e.Name)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *layout) fileOptions(shares int) fileformat.TypedOptions {
	codec := strings.Replace(strings.ToLower(l.option("file.compression", "zstd")), "uncompressed", "none", 1)
	if !slices.Contains([]string{"snappy", "gzip", "none"}, codec) {
		codec = "zstd"
	}
	return fileformat.TypedOptions{Compress: codec, CompressesFast: l.is("file.compression.zstd-level", "1"), Shares: shares,
		Settings: map[string]any{"timestamps": "int64"}, Zone: time.UTC}
}

// fileWriter writes the files of one bucket. Its rows have all fields of the table. With a key they must come in its order,
// and have two more columns: the sequence number and the kind.
type fileWriter struct {
	*output
	place place
	level int
	// shares is the number of such writers that share the memory of one.
	shares int
	// all reads such rows. stored is the struct of a file.
	all    *source
	stored *hivetype.Type
	batch  *plugins.Batch
	closed []entry

	file         fsys.File // nil between files
	out          fileformat.TypedWriter
	meta         fileMeta
	keys, values *bounds
}

func (o *output) newFileWriter(p place, shares int) (w *fileWriter, err error) {
	w = &fileWriter{output: o, place: p, shares: shares}
	if w.all, err = newSource(o.table, o.layout, lake.UpTo(len(o.Fields)), o.hasKey()); err != nil {
		return nil, err
	}
	var system []field
	for _, f := range pick.At(o.Fields, o.key.columns) {
		system = append(system, field{ID: firstKeyID + f.ID, Name: keyPrefix + f.Name, Type: f.Type})
	}
	if o.hasKey() {
		system = append(system, sequenceField, kindField)
	}
	if w.stored, _, err = rowType(slices.Concat(system, o.Fields)); err != nil {
		return nil, err
	}
	for _, t := range w.stored.Parts[:len(system)] {
		t.IsRequired = true
	}
	w.batch = plugins.NewBatch(w.all.columns)
	return w, nil
}

// countedFile adds the written bytes to a number.
type countedFile struct {
	io.Writer
	bytes *int64
}

func (c countedFile) Write(p []byte) (int, error) {
	*c.bytes += int64(len(p))
	return c.Writer.Write(p)
}

// mostBoundBytes keeps long texts out of the manifests.
const mostBoundBytes = 64

func (w *fileWriter) begin(ctx context.Context) error {
	folder, err := w.folderOf(w.place)
	if err = cmp.Or(err, w.enter(ctx, folder)); err != nil {
		return err
	}
	w.meta = fileMeta{Name: w.newName(w.option("data-file.prefix", "data-")) + ".parquet", SchemaID: newSchemaID, Level: w.level,
		ExtraFiles: []string{}, Created: new(time.Now().UnixMilli()), Deletes: new(int64), Source: new(0), StatsOf: &[]string{}}
	var bounded tuple
	for i, f := range w.Fields {
		mode := strings.ToLower(w.option("fields."+f.Name+".stats-mode", w.option("metadata.stats-mode", "")))
		if f.Type.parts == nil && mode != "none" && mode != "counts" {
			bounded.types, bounded.columns = append(bounded.types, w.all.row.Parts[i]), append(bounded.columns, i)
			*w.meta.StatsOf = append(*w.meta.StatsOf, f.Name)
		}
	}
	w.keys, w.values = newBounds(w.key), newBounds(bounded)
	w.values.mostBytes = mostBoundBytes
	if w.file, err = w.CreateFile(ctx, w.root+"/"+folder+"/"+w.meta.Name); err != nil {
		return err
	}
	w.out, err = parquetfile.CreateRows(countedFile{w.file, &w.meta.Bytes}, w.stored, w.fileOptions(w.shares))
	return filesource.Classed(w.meta.Name, err)
}

// write adds rows. A file ends at the size that the table asks for.
func (w *fileWriter) write(ctx context.Context, columns []plugins.Vector, rows int) error {
	if rows == 0 {
		return nil
	}
	if w.file == nil {
		if err := w.begin(ctx); err != nil {
			return err
		}
	}
	if w.meta.Rows == 0 {
		w.meta.MinKey = w.key.appendStored(nil, columns, 0)
	}
	w.meta.MaxKey = w.key.appendStored(w.meta.MaxKey[:0], columns, rows-1)
	w.keys.add(columns, rows)
	w.values.add(columns, rows)
	fields, system := columns[:len(w.Fields)], columns[len(w.Fields):]
	if w.hasKey() {
		w.countSystem(system[0].Ints, system[1].Ints)
	}
	w.meta.Rows += int64(rows)
	if err := w.out.Write(slices.Concat(pick.At(columns, w.key.columns), system, fields), 0, rows); err != nil {
		return filesource.Classed(w.meta.Name, err)
	}
	garbage.Limit()
	if w.meta.Bytes+w.heldBytes() >= w.fileBytes {
		return w.endFile()
	}
	return nil
}

func (w *fileWriter) countSystem(sequences, kinds []int64) {
	if w.meta.Rows == 0 {
		w.meta.MinSequence, w.meta.MaxSequence = sequences[0], sequences[0]
	}
	w.meta.MinSequence, w.meta.MaxSequence = min(w.meta.MinSequence, slices.Min(sequences)), max(w.meta.MaxSequence, slices.Max(sequences))
	for _, kind := range kinds {
		if kind == rowDelete || kind == rowRetraction {
			*w.meta.Deletes++
		}
	}
}

func (w *fileWriter) heldBytes() int64 {
	if w.out == nil {
		return 0
	}
	return w.out.HeldBytes()
}

func (w *fileWriter) endFile() error {
	if w.file == nil {
		return nil
	}
	if err := errors.Join(w.out.Close(), w.discard()); err != nil {
		return filesource.Classed(w.meta.Name, err)
	}
	w.meta.KeyStats, w.meta.ValueStats = w.keys.stats(), w.values.stats()
	w.closed = append(w.closed, entry{Version: manifestVersion, Partition: []byte(w.place.partition), Bucket: w.place.bucket,
		Buckets: w.buckets, File: w.meta})
	return nil
}

// discard only closes the open file. The end of the run removes all that no snapshot has.
func (w *fileWriter) discard() error {
	file := w.file
	if w.file, w.out = nil, nil; file == nil {
		return nil
	}
	return file.Close()
}

// appendFields begins a row with the values of a cursor. A field that its source does not read is NULL.
func (w *fileWriter) appendFields(s *source, c *cursor) {
	for i, at := range s.columnOf {
		if at < 0 {
			w.batch.Columns[i].AppendNull()
		} else {
			w.batch.Columns[i].Append(&c.Chunk.Columns[at], c.row)
		}
	}
}

// copyRow adds the row of a cursor.
func (w *fileWriter) copyRow(ctx context.Context, s *source, c *cursor, sequence, kind int64) error {
	if err := c.Refusal(c.row); err != nil {
		return err
	}
	w.appendFields(s, c)
	return w.endRow(ctx, c.rowBytes(), sequence, kind)
}

func (w *fileWriter) endRow(ctx context.Context, bytes int, sequence, kind int64) error {
	w.batch.Columns[len(w.Fields)].AppendInt(sequence)
	w.batch.Columns[len(w.Fields)+1].AppendInt(kind)
	if w.batch.EndRow(bytes); !w.batch.Full() {
		return nil
	}
	return w.flush(ctx)
}

func (w *fileWriter) flush(ctx context.Context) error {
	defer w.batch.Reset(w.all.columns)
	return w.write(ctx, w.batch.Columns, w.batch.Rows)
}

// writeFiles returns the files with the rows that fill adds.
func (o *output) writeFiles(ctx context.Context, p place, level int, fill func(*fileWriter) error) ([]entry, error) {
	w, err := o.newFileWriter(p, bucketsAtOnce)
	if err != nil {
		return nil, err
	}
	defer w.discard()
	w.level = level
	if err := fill(w); err != nil {
		return nil, err
	}
	if err := w.flush(ctx); err != nil {
		return nil, err
	}
	err = w.endFile()
	return w.closed, err
}
