package hive

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fileformat"
	"github.com/weft-hadoop/weft/internal/filesource"
	"github.com/weft-hadoop/weft/internal/tablefiles"
	"github.com/weft-hadoop/weft/internal/textfile"
	"github.com/weft-hadoop/weft/internal/typedfile"
	"github.com/weft-hadoop/weft/plugins"
)

// layout is how the files of a partition were written.
type layout struct {
	Format format `json:"format"`
	// Columns are in the order of the partition, and have the names that the table has now.
	Columns []string `json:"columns"`
}

func (l layout) equal(m layout) bool {
	return l.Format == m.Format && slices.Equal(l.Columns, m.Columns)
}

// renamed returns the present names of old columns. A column was renamed if its name is gone and a new
// name stands in its place.
func renamed(old, present []string) []string {
	names := slices.Clone(old)
	for i := range min(len(old), len(present)) {
		if old[i] != present[i] && !slices.Contains(present, old[i]) && !slices.Contains(old, present[i]) {
			names[i] = present[i]
		}
	}
	return names
}

// newDecoder returns the decoder of a layout and the columns that it reads.
func (r *reader) newDecoder(ctx context.Context, l layout, keys []string) (fileformat.Decoder, []plugins.Column, error) {
	hasNames := l.Format.isTyped() || l.Format.Rows == jsonRows
	columns := slices.DeleteFunc(slices.Clone(r.columns), func(c plugins.Column) bool {
		return slices.Contains(keys, c.Name) || !hasNames && !slices.Contains(l.Columns, c.Name)
	})
	if l.Format.isTyped() {
		decoder, err := r.typedDecoder(l, columns)
		return decoder, columns, err
	}
	c := tablefiles.NewReaderConfig()
	l.Format.configure(&c.Place, r.Address)
	c.Path, c.HeaderLines, c.MissingColumns = tablefiles.Paths{"/"}, l.Format.HeaderLines, "null" // splits name the files
	for at, column := range columns {
		if !hasNames {
			at = slices.Index(l.Columns, column.Name)
		}
		c.Column = append(c.Column, textfile.ColumnSpec{Name: column.Name, Type: column.SourceType, Index: at})
	}
	if len(columns) == 0 { // the lines are only counted, by a constant
		columns, c.Column = []plugins.Column{{Kind: plugins.KindString}}, []textfile.ColumnSpec{{Name: "line", Value: new(string)}}
	}
	if err := r.valid(c); err != nil {
		return nil, nil, err
	}
	setup := r.setup
	setup.Columns, setup.Dialect = columns, plugins.DialectNative
	files, err := tablefiles.NewReader(c, setup, r.find)
	if err != nil {
		return nil, nil, err
	}
	decoder, err := files.NewDecoder(ctx)
	return decoder, columns, err
}

func (r *reader) typedDecoder(l layout, columns []plugins.Column) (fileformat.Decoder, error) {
	typed, hint, err := typedfile.Find(l.Format.FileType)
	if err != nil {
		return nil, r.fatal(plugins.ReasonConfig, hint, "%w", err)
	}
	renaming := *typed
	renaming.Open = func(raw io.ReaderAt, size int64, o fileformat.TypedOptions) (fileformat.TypedFile, error) {
		file, err := typed.Open(raw, size, o)
		if err != nil {
			return nil, err
		}
		return l.rename(file)
	}
	fields := make([]typedfile.Field, len(columns))
	for i, c := range columns {
		fields[i] = typedfile.Field{Column: c, In: c.Name, Index: 1 << 30} // never found by position
	}
	source := &typedfile.Source{TypedFormat: &renaming, Options: fileformat.TypedOptions{Zone: r.setup.Zone}, Zone: r.setup.Zone, MissingIsNull: true}
	source.Options.Settings = map[string]any{"truncateNanos": r.config.TruncateNanos}
	if l.Format.IsProleptic {
		source.Options.Settings["prolepticDefault"] = true
	}
	return source.NewDecoder(fields), nil
}

// renamedFile is a file whose columns have the names of the table.
type renamedFile struct {
	fileformat.TypedFile
	columns []plugins.Column
}

// Columns implements fileformat.TypedFile.
func (f renamedFile) Columns() []plugins.Column { return f.columns }

// rename refuses a file that has no column of the table: all its rows would be NULL.
func (l layout) rename(file fileformat.TypedFile) (fileformat.TypedFile, error) {
	columns := slices.Clone(file.Columns())
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = strings.ToLower(c.Name)
	}
	if l.Format.ByPosition {
		copy(names, l.Columns)
	} else if l.Format.followsRenames() {
		names = renamed(names, l.Columns)
	}
	if len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return slices.Contains(l.Columns, name) }) {
		return nil, filesource.Fatal(plugins.ReasonSchema, "", "move the file out of the table",
			fmt.Errorf("the file has none of the table's columns; it has %.300s", strings.Join(names, ", ")))
	}
	for i := range columns {
		columns[i].Name = names[i]
	}
	return renamedFile{file, columns}, nil
}

// intern returns the place of a layout in a list, and adds it if it is new.
func intern(list *[]layout, l layout) int {
	if at := slices.IndexFunc(*list, l.equal); at >= 0 {
		return at
	}
	*list = append(*list, l)
	return len(*list) - 1
}
