package tablefiles

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*Writer)(nil)

// Contents implements plugins.ComparableWriter. The files are read in the form that the job writes.
func (w *Writer) Contents(ctx context.Context) (c plugins.Contents, _ error) {
	if err := w.CheckRereadable(); err != nil {
		return c, err
	}
	if w.config.form.escapesFormulas {
		return c, fmt.Errorf("escapeFormulas changes values: %w", plugins.ErrNotReadable)
	}
	codec := ""
	if w.config.typed == nil {
		codec = string(w.config.codec)
	}
	columns, _, err := w.mapByJob(w.setup.Columns)
	if err != nil {
		return c, err
	}
	for _, column := range columns {
		c.Names = append(c.Names, column.Name)
	}
	list, err := w.VisibleFiles(ctx, codec)
	if err == nil {
		err = w.readAsStored(ctx, columns)
	}
	if err != nil {
		return c, err
	}
	files, err := json.Marshal(list)
	c.NewReader = func(plugins.Setup) (plugins.Reader, error) {
		return contentsReader{Reader: w.Rereader(columns), columns: columns, files: files}, nil
	}
	return c, err
}

// contentsReader reads a list of files with known columns.
type contentsReader struct {
	plugins.Reader
	columns []plugins.Column
	files   json.RawMessage
}

// Describe implements plugins.Describer.
func (r contentsReader) Describe(context.Context) ([]plugins.Column, error) {
	return slices.Clone(r.columns), nil
}

// Splits implements plugins.Splitter.
func (r contentsReader) Splits(context.Context, int) ([]plugins.Split, error) {
	return []plugins.Split{{Label: "all files", Rows: -1, Data: r.files}}, nil
}
