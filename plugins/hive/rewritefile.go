package hive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// converter gives the rows of an ORC or Parquet file the columns of its table.
type converter struct {
	*writer
	columns []metastore.Column
	layout  layout
	typed   *fileformat.TypedFormat
	output  *tablefiles.Writer
	// mayDrop says that a file may lose the columns that its table lacks. A rewrite that has begun has decided that.
	mayDrop bool
}

func (w *writer) newConverter(t *metastore.Table) (c *converter, err error) {
	c = &converter{writer: w, columns: t.Storage.Columns, mayDrop: w.setup.Migration.Prune || t.Parameters[rewritingProperty] != ""}
	if c.layout, err = w.layoutOfTable(t); err != nil {
		return nil, err
	}
	c.layout.Reading.IsJulian = w.planned.HasOldCalendar
	if c.typed, _, err = typedfile.Find(c.layout.Format.FileType); err != nil {
		return nil, err
	}
	d := *w.planned
	d.Columns, d.Written, d.Defaults = c.columns, c.columns, nil
	config, err := w.filesConfig(&d)
	if err != nil {
		return nil, err
	}
	c.output, err = tablefiles.NewWriter(config, w.setup, w.find)
	return c, err
}

// conversionOf returns nil for a file that has the first columns of the table.
func (c *converter) conversionOf(ctx context.Context, f filesource.File) (*filetarget.Conversion, error) {
	if f.Size == 0 {
		return nil, nil
	}
	stored, err := c.columnsIn(ctx, f)
	if err != nil {
		return nil, err
	}
	// The file is read in its own types. So the old values are converted by the same rules as the new ones.
	read := slices.Clone(c.columns)
	isOutdated := false
	for i, column := range stored {
		at := indexOf(c.columns, column.Name)
		if at < 0 && !c.mayDrop {
			return nil, c.fatalWith(plugins.ReasonSchema, remedy.Hint("add that column to the table, or give its values up with %s", remedy.Prune),
				"the file has a column %q that the table lacks, and the converted file would lose it", column.Name)
		}
		isOutdated = isOutdated || at != i
		if at < 0 || column.Nested != "" {
			continue
		}
		declared, err := columnOf(c.columns[at])
		if err != nil {
			return nil, err
		}
		have, _ := hivetype.Of(column)
		if want, _ := hivetype.Of(declared); have != want {
			read[at].Type = have
			isOutdated = true
		}
	}
	if !isOutdated {
		return nil, nil
	}
	var written digest
	return &filetarget.Conversion{File: f, Goal: fmt.Sprint(designOf(c.columns).Columns),
		Write: func(to io.Writer) (err error) {
			written, err = c.convert(ctx, f, read, to)
			return err
		},
		Check: func(converted filesource.File) error {
			found, err := c.convert(ctx, converted, c.columns, nil)
			if err == nil && found != written {
				return c.fatal(plugins.ReasonMismatch, "", "the converted file has other rows than were written")
			}
			return err
		}}, nil
}

// columnsIn returns the columns of a file, with the names that they have in the table.
func (c *converter) columnsIn(ctx context.Context, f filesource.File) ([]plugins.Column, error) {
	source := c.source(c.setup.Run)
	raw, err := source.OpenFile(ctx, f)
	if err != nil {
		return nil, err
	}
	defer raw.Close()
	file, err := c.typed.Open(raw.(io.ReaderAt), f.Size, fileformat.TypedOptions{})
	if err != nil {
		return nil, err
	}
	defer file.Close()
	named, err := c.layout.rename(file, nil)
	if err != nil {
		return nil, err
	}
	return named.Columns(), nil
}

// openFile returns a reader of one file.
func (c *converter) openFile(ctx context.Context, f filesource.File, columns []metastore.Column) (r *reader, err error) {
	r = c.newContentsReader(c.setup)
	if r.columns, err = r.columnsOf(columns); err != nil {
		return nil, err
	}
	var list filesource.FileList
	list.Add(f)
	files, err := json.Marshal(&list)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(splitData{Layouts: []layout{c.layout}, Parts: []part{{Files: files}}})
	if err != nil {
		return nil, err
	}
	return r, r.Open(ctx, plugins.Split{Data: data}, "")
}

// digest describes the rows of a file in the types of the table.
type digest struct {
	rows int
	hash uint64
}

// convert reads a file as these columns. It writes the rows in the types of the table, unless to is nil.
func (c *converter) convert(ctx context.Context, f filesource.File, columns []metastore.Column, to io.Writer) (sum digest, err error) {
	r, err := c.openFile(ctx, f, columns)
	if err != nil {
		return sum, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	source := slices.Clone(r.columns)
	for i, column := range source {
		if column.Kind == plugins.KindDatetime { // its text gets no zeros that Hive has not shown
			source[i].Scale = plugins.AnyScale
		}
	}
	target, _, err := c.output.Map(ctx, source)
	if err != nil {
		return sum, err
	}
	encoder, err := c.output.Format().NewEncoder(plugins.Attempt{Columns: source, Target: target})
	if err != nil {
		return sum, err
	}
	var content io.WriteCloser
	if to != nil {
		if content, err = encoder.File(to); err != nil {
			return sum, err
		}
		defer func() { err = errors.Join(err, content.Close()) }()
	}
	var refused plugins.Refusals
	var buf []byte
	for b := plugins.NewBatch(r.columns); ; b.Reset(r.columns) {
		if err := r.Read(ctx, b); err == io.EOF {
			return sum, nil
		} else if err != nil {
			return sum, err
		}
		refused.Reset(b.Rows)
		encoder.Begin(b, &refused)
		if len(b.Refused) > 0 || refused.Len() > 0 || len(b.Adjusted.Count(nil)) > 0 {
			return sum, c.fatal(plugins.ReasonSchema, "", "the file has a value that weft cannot keep exactly, such as a time with nanoseconds")
		}
		sum.rows += b.Rows
		for _, hash := range plugins.HashRows(nil, b) {
			sum.hash += hash
		}
		for row := 0; row < b.Rows && content != nil; {
			buf, row = encoder.Append(buf[:0], row, plugins.DefaultBatchBytes)
			if _, err := content.Write(buf); err != nil {
				return sum, err
			}
		}
	}
}
