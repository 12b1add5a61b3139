package tablefiles

import (
	"context"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// typed returns the format of the files that the job writes, which is not text.
func (w *Writer) typed() *typedfile.Format {
	c := w.config
	options := c.Options(c.typed, c.Compress, w.setup.Zone)
	options.IsJulian = c.IsJulian
	return &typedfile.Format{TypedFormat: c.typed, Options: options, Zone: w.setup.Zone,
		All: c.all(), InFolders: c.inFolders(w.setup.Columns), BlankIsNull: w.setup.Dialect == plugins.DialectFlinkX, Times: c.Times, Watch: w.farTimeWatcher()}
}

// all returns the columns of fullColumnName with their types; nil without it.
func (c *WriterConfig) all() []plugins.Column {
	var columns []plugins.Column
	for i, name := range c.FullColumnName {
		column := plugins.Column{Kind: plugins.KindString}
		if i < len(c.FullColumnType) {
			if known, err := hivetype.Parse(c.FullColumnType[i]); err == nil {
				column = typedfile.Target(c.typed, c.dialect, known)
			}
		}
		column.Name, column.Nullable = name, true
		columns = append(columns, column)
	}
	return columns
}

// typedSource returns what reads files of a typed format.
func (p *Place) typedSource(files *filesource.Source, setup plugins.Setup) *typedfile.Source {
	return &typedfile.Source{TypedFormat: p.typed, Options: p.Options(p.typed, "", setup.Zone), Files: files, NanosHint: typedfile.NanosHint(setup, p.typed),
		ParseType: hivetype.Parse, Dialect: setup.Dialect, Zone: setup.Zone}
}

// typedRereader is fileRereader for a typed format.
func (w *Writer) typedRereader(columns []plugins.Column) *filesource.Reader {
	s := w.config.typedSource(nil, w.setup)
	return filesource.NewReader(sourceOf(&w.config.Place, w.setup, w.find), func(context.Context) (fileformat.Decoder, error) {
		fields := make([]typedfile.Field, len(columns))
		for i, c := range columns {
			fields[i] = typedfile.Field{Column: c, In: c.Name, Index: -1}
			fields[i].Rules = ""
		}
		return s.NewDecoder(fields), nil
	})
}
