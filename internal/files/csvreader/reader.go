package csvreader

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads the rows of files. Opening and reading are those of filesource.Reader.
type Reader struct {
	*filesource.Reader
	config *Config
	setup  plugins.Setup
	typed  *typedfile.Source // nil for text
	// minPiece is the least size of a piece of a file; 0 for the usual. Tests change it.
	minPiece int64
	// inferredColumns and findings are set if this reader has inferred the settings itself.
	inferredColumns []plugins.Column
	findings        []plugins.Finding
	learned         memory
	// sampledKeys is nil unless this reader has sampled JSON.
	sampledKeys *sampledKeys
	// recall is nil if the reader knows no earlier files.
	recall func(context.Context) (json.RawMessage, error)
	// isLearning says that the sampler does not know yet what the files have in their skipped lines.
	isLearning bool
}

var (
	_ plugins.Reader    = (*Reader)(nil)
	_ plugins.Describer = (*Reader)(nil)
	_ plugins.Inferrer  = (*Reader)(nil)
	_ plugins.Splitter  = (*Reader)(nil)
	_ plugins.Checker   = (*Reader)(nil)
)

// NewReader implements filesource.Config.
func (c *Config) NewReader(setup plugins.Setup, find fsys.Find, markers filesource.Markers) plugins.Reader {
	r := &Reader{config: c, setup: setup}
	r.Reader = filesource.NewReader(filesource.Source{Find: find, Run: setup.Run, Markers: markers,
		Settings: fsys.Settings{DefaultFS: c.DefaultFS, Hadoop: jobsetting.FlattenHadoopConfig(c.HadoopConfig)}}, r.newDecoder)
	r.setup = r.SplitColumns(setup)
	r.use(c)
	return r
}

// use gives the reader its settings.
func (r *Reader) use(config *Config) {
	r.config = config
	if setup := r.setup; config.typed != nil {
		r.typed = &typedfile.Source{TypedFormat: config.typed, Options: config.Options(config.typed, "", setup.Zone), Files: &r.Source, Columns: config.Column,
			NanosHint: typedfile.NanosHint(setup, config.typed),
			ParseType: plugins.ParseType, Dialect: setup.Dialect, Zone: setup.Zone, MissingIsNull: config.MissingColumns != "",
			FoldersFill: setup.Dialect == plugins.DialectNative}
	}
}

// Describe implements plugins.Describer.
func (r *Reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	columns, err := r.describeFiles(ctx)
	if err != nil || !r.config.everything() || r.setup.Dialect != plugins.DialectNative {
		return columns, err
	}
	return r.WithFolderColumns(columns), nil
}

// describeFiles returns the columns of the files. If the job lists none, they come from the header or the first rows of
// the first non-empty file, or from the headers of all files if these are joined by name.
func (r *Reader) describeFiles(ctx context.Context) ([]plugins.Column, error) {
	if err := r.settle(ctx); err != nil {
		return nil, err
	}
	if r.config.Infer && r.typed == nil {
		if r.inferredColumns == nil { // the settings are from the plan
			return r.setup.Columns, nil
		}
		return slices.Clone(r.inferredColumns), nil
	}
	if r.typed != nil {
		files, err := r.ListFiles(ctx)
		if err != nil {
			return nil, err
		}
		return r.typed.Describe(ctx, files)
	}
	if r.config.everything() {
		return r.discover(ctx)
	}
	var columns []plugins.Column
	for i, c := range r.config.Column {
		column, err := describe(c, i)
		if err != nil {
			return nil, filesource.Fatal(plugins.ReasonConfig, "describe columns", "", err)
		}
		if r.config.isFlinkX && c.Index >= 0 {
			column.Constant = nil
		}
		columns = append(columns, textfile.Typed(column, r.setup.Dialect))
	}
	return columns, nil
}

func (r *Reader) discover(ctx context.Context) ([]plugins.Column, error) {
	files, err := r.ListFiles(ctx)
	if err != nil {
		return nil, err
	}
	cause := fmt.Errorf("%w, and the job lists no columns", plugins.ErrNoRows)
	var columns []plugins.Column
	var union filesource.ColumnUnion
	for s := range files.All() {
		names, err := r.namesOf(ctx, s)
		if broken, ok := errors.AsType[*textfile.LineError](err); ok && !r.config.Header {
			cause = fmt.Errorf("the job lists no columns, and no row can be read: %s: %w", s.Path(), broken)
		} else if err != nil {
			return nil, err
		}
		isFirst, added := len(columns) == 0, union.Add(names)
		for i, name := range names {
			if isFirst || slices.Contains(added, i) {
				columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true, SourceType: "text"})
			}
		}
		if len(columns) > 0 && !r.config.joinsByName() {
			break
		}
	}
	if len(columns) > 0 {
		return columns, nil
	}
	return nil, filesource.Fatal(plugins.ReasonSchema, "describe columns", "list the columns in column", cause)
}

// namesOf returns the names of a file's columns; none if it is empty.
func (r *Reader) namesOf(ctx context.Context, s filesource.File) (names []string, err error) {
	f, err := r.openFile(ctx, s)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if f.width > 0 {
		return f.header, nil
	}
	width := 0
	l := r.layout(r.config, nil)
	for entry := f; err == nil; {
		if _, width, err = textfile.Widths(entry.rows.Next, func(row textfile.Row) int { return len(row.Fields) }); width > 0 || err != nil {
			break
		}
		var text *textfile.Text
		if text, err = entry.text.NextEntry(); err == nil {
			entry, err = l.start(text, s.Path())
		}
	}
	if err == io.EOF {
		return nil, nil
	}
	if len(f.header) == width { // else the skipped line was a title
		return f.header, filesource.Classed("read "+s.Path(), err)
	}
	for i := range width {
		names = append(names, "c"+strconv.Itoa(i))
	}
	return names, filesource.Classed("read "+s.Path(), err)
}

// newDecoder returns the decoder of the plan's columns.
func (r *Reader) newDecoder(ctx context.Context) (fileformat.Decoder, error) {
	if err := r.settle(ctx); err != nil {
		return nil, err
	}
	if r.typed != nil {
		return r.typed.PlannedDecoder(r.setup.Columns)
	}
	columns, err := r.columns(ctx)
	if err != nil {
		return nil, err
	}
	texts := make([]plugins.Column, len(columns))
	for i, c := range columns {
		texts[i] = plugins.Column{Name: c.Name, Kind: plugins.KindString, Nullable: true}
	}
	l := r.layout(r.config, columns)
	if r.config.FileType == workbook {
		typing, err := textfile.NewTyping(texts, columns, r.setup.Zone)
		if err != nil {
			return nil, err
		}
		r.guard(typing, columns)
		return &sheetDecoder{layout: l, typing: typing}, nil
	}
	d, err := textfile.NewBatchDecoder(l.ofFileType(), texts, columns, r.setup.Zone)
	if err != nil {
		return nil, err
	}
	r.guard(d.Typing(), columns)
	return d, nil
}

// ofFileType returns the layout of delimited text or of JSON Lines.
func (l *layout) ofFileType() textfile.Layout {
	if l.config.found != nil && l.config.found.HasDocuments {
		return &documentLayout{jsonLayout{layout: l}}
	}
	if l.config.FileType == jsonLines {
		return &jsonLayout{layout: l}
	}
	return l
}

// guard keeps inferred types from changing values.
func (r *Reader) guard(typing *textfile.Typing, columns []plugins.Column) {
	if r.config.found == nil {
		return
	}
	for _, i := range r.config.found.Guarded {
		typing.Wrap(i, func(next textfile.Converter) textfile.Converter { return &infer.Guard{Column: columns[i], Next: next} })
	}
}

// columns returns the plan's columns; before there is a plan, those it will have.
func (r *Reader) columns(ctx context.Context) ([]plugins.Column, error) {
	if r.setup.Columns != nil {
		return r.setup.Columns, nil
	}
	return r.describeFiles(ctx)
}
