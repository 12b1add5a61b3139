package hbase

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*writer)(nil)

// Contents implements plugins.ComparableWriter.
func (w *writer) Contents(context.Context) (c plugins.Contents, _ error) {
	if w.config.writesVersions() {
		return c, fmt.Errorf("the job writes versions of cells: %w", plugins.ErrNotReadable)
	}
	l, err := newLayout(w.config, w.setup.Columns, w.setup.Zone)
	if err != nil {
		return c, err
	}
	config := &ReaderConfig{Config: w.config.Config}
	c.Names = make([]string, len(l.source))
	for _, f := range l.cells {
		field := f.readAs(f.cell.String())
		switch {
		case f.cell.IsFamily():
			return c, fmt.Errorf("column %q is a whole family: %w", l.source[f.source].Name, plugins.ErrNotReadable)
		case strings.EqualFold(w.config.NullMode, "empty") && !field.emptyIsNull && l.source[f.source].Nullable:
			return c, fmt.Errorf("nullMode empty stores NULL in %s as an empty value: %w", f.cell, plugins.ErrNotReadable)
		}
		config.fields = append(config.fields, field)
		c.Names[f.source] = field.column.Name
	}
	for _, f := range l.keyFields {
		if c.Names[f.source] == "" {
			if len(l.key) > 1 || l.key[0].field != f {
				return c, fmt.Errorf("column %q is only a part of the row key: %w", l.source[f.source].Name, plugins.ErrNotReadable)
			}
			c.Names[f.source] = "rowkey"
			config.fields = append(config.fields, f.readAs("rowkey"))
		}
		c.Key = append(c.Key, c.Names[f.source])
	}
	c.NewReader = func(setup plugins.Setup) (plugins.Reader, error) {
		r, err := newReader(config, setup, w.find)
		return &contentsReader{reader: r}, err
	}
	return c, nil
}

// contentsReader reads the whole table, or only some rows.
type contentsReader struct {
	*reader
	// rows has a range for each; nil for all.
	rows []hbaseclient.Range
}

var _ rowsync.KeySearcher = (*contentsReader)(nil)

// SearchKeys implements rowsync.KeySearcher.
func (r *contentsReader) SearchKeys(_ context.Context, keys []string) error {
	r.rows = nil
	for _, key := range keys {
		row := *rowkey.Values(key)[0]
		r.rows = append(r.rows, hbaseclient.Range{Start: []byte(row), Stop: []byte(row + "\x00")})
	}
	return nil
}

// Splits implements plugins.Splitter.
func (r *contentsReader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	if r.rows == nil {
		return r.reader.Splits(ctx, want)
	}
	return splitsOf(r.rows, "")
}

// readAs returns the field that decodes what f has encoded.
func (f *writeField) readAs(name string) readField {
	column := f.column
	column.Name, column.Nullable = name, true
	canBeEmpty := column.Kind == plugins.KindString || column.Kind == plugins.KindBytes
	return readField{column: column, cell: f.cell, binary: f.binary, charset: f.charset, emptyIsNull: !canBeEmpty}
}
