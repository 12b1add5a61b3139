package csvreader

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// file is an open file of rows.
type file struct {
	io.Closer // nil if the file belongs to a filesource.Reader
	rows      *textfile.Decoder
	// charset is what the file is saved in.
	charset textfile.Charset
	// header are the names in the first line; nil without header, or if the
	// file is empty.
	header []string
	// isEmpty says that the file ends where its header should be.
	isEmpty bool
	// path is the full location of the file.
	path string
	text *textfile.Text
	// width is the number of fields a row must have; 0 for as many as the columns need.
	width     int
	delimiter string
}

// name returns the name of the file for messages, with the entry if it is an archive.
func (f *file) name() string {
	if f.text != nil {
		return f.text.Name
	}
	return f.path
}

// openFile opens a file after its header line, to look at it.
func (r *Reader) openFile(ctx context.Context, s filesource.File) (*file, error) {
	if err := r.Unchanged(ctx, s); err != nil {
		return nil, err
	}
	raw, err := r.OpenFile(ctx, s)
	if err != nil {
		return nil, err
	}
	f, err := r.layout(r.config, nil).open(raw, s.Piece())
	if err != nil {
		return nil, errors.Join(filesource.Classed("open "+s.Path(), err), raw.Close())
	}
	f.Closer = raw
	return f, nil
}

// layout maps the fields of files to the job's columns.
type layout struct {
	config      *Config
	maxRowBytes int
	columns     []plugins.Column
	// setup spells the hints in the causes of dirty rows.
	setup  *plugins.Setup
	reader *Reader

	// The rest describes the open file. The unused fields must be empty.
	delimiter string
	width     int
	fields    []field
	unused    []int
	// header is nil if the file has none, and in the jobs of other tools, which read a repeated one as a row.
	header []string
	// paddedFields is the buffer of padded.
	paddedFields [][]byte
}

func (r *Reader) layout(c *Config, columns []plugins.Column) *layout {
	return &layout{config: c, maxRowBytes: textfile.MaxRowBytes(r.setup), columns: columns, setup: &r.setup, reader: r}
}

// Traits implements textfile.Layout. Each file is read by its own header, and only some
// can be cut.
func (l *layout) Traits() fileformat.Traits {
	t := l.config.format().Traits()
	t.Splittable = false
	return t
}

// Options implements textfile.Layout.
func (l *layout) Options(p fileformat.Piece) (textfile.Options, error) {
	codec, err := l.config.codec(p.Path)
	if err != nil {
		return textfile.Options{}, filesource.Fatal(plugins.ReasonConfig, "open "+p.Path, "", err)
	}
	c := l.config
	o := textfile.Options{Name: p.Path, Codec: codec, Charset: c.charset, FooterLines: c.SkipLastLines,
		OnUTF8: l.reader.onUTF8, OnFooter: l.skipCheck(p.Path).textFoot}
	if c.FileType == jsonLines {
		o.UnwrapsList = c.found != nil && c.found.HasLists
		o.RowsPath = c.RowsPath
		o.Explode, o.MaxObjectBytes = c.Explode, l.maxRowBytes
		o.Lines, o.HeaderLines = !o.UnwrapsList && c.Explode == "", c.SkipLines
	} else if c.found != nil {
		o.BrokenHint = "; check quote, escapeChar and fieldDelimiter"
		o.RefusesDocuments = !c.Has("fileType") && !c.Has("fieldDelimiter") && !c.Has("skipLines")
		o.RefusesTotal = c.judgesLastRows()
		if c.endsWithTotal(p.Path) {
			o.FooterLines, o.OnFooter = 1, nil
		}
	}
	return o, nil
}

func (l *layout) skipCheck(name string) skipCheck { return skipCheck{l.reader, l.config, name} }

// open begins to read a file after its header line.
func (l *layout) open(raw io.Reader, p fileformat.Piece) (*file, error) {
	o, err := l.Options(p)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Open(raw, o)
	if err != nil {
		return nil, err
	}
	return l.start(text, p.Path)
}

// maxNameBytes limits a name in a header. Names are copied into the plan and into each dirty row.
const maxNameBytes = 1 << 20

// start finds out how a file is written, and reads its header.
func (l *layout) start(text *textfile.Text, path string) (*file, error) {
	f := &file{charset: text.Charset, path: path, text: text}
	format := l.config.format()
	continuesArchive := l.config.isDataX && text.ContinuesArchive() // it must precede each look at the text
	if l.config.isNative() {
		separator, err := text.Separator()
		if err != nil {
			return nil, err
		}
		if separator != "" {
			format.Delimiter = separator
		}
	}
	if !continuesArchive {
		if err := l.skipCheck(text.Name).textHead(text, format); err != nil {
			return nil, err
		}
	}
	f.rows, f.delimiter = textfile.NewDecoder(text, format, text.Start(), l.maxRowBytes), format.Delimiter
	if err := f.rows.SkipTitles(l.config.SkipLines); err != nil {
		return nil, err
	}
	found := l.config.found
	if found != nil {
		f.width = found.Width
	}
	// DataX reads an archive as one text with one header. weft also skips the repetitions of that header.
	if !l.config.Header || continuesArchive {
		return f, nil
	}
	namesCount := l.config.isNative() // otherwise the header line is only skipped
	row, err := f.rows.Next()
	passesBlanks := found != nil || l.config.SkipLines > 0 || l.config.HeaderFollowsBlanks || format.Comment != ""
	for err == nil && (row.IsComment || passesBlanks && isEmpty(row.Fields)) {
		row, err = f.rows.Next()
	}
	var broken *textfile.LineError
	switch {
	case err == io.EOF:
		f.isEmpty = true
		return f, nil
	case errors.As(err, &broken) && namesCount:
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "read the header of " + path, Err: err,
			Hint: "repair the first line, or set header to false and give each column its index"}
	case err != nil && broken == nil:
		return nil, fmt.Errorf("header: %w", err)
	}
	if found != nil && l.reader.config.infersQuote() {
		unwrapFormulas(row)
	}
	f.header = make([]string, len(row.Fields))
	for i, name := range row.Fields {
		if len(name) > maxNameBytes && namesCount {
			return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "read the header of " + path,
				Err:  fmt.Errorf("the name of column %d has %d bytes, more than %d", i+1, len(name), maxNameBytes),
				Hint: "check fieldDelimiter; if the first line is not a header, set header to false"}
		}
		f.header[i] = string(trim(name[:min(len(name), maxNameBytes)]))
	}
	if namesCount {
		f.width = len(f.header)
	}
	if found != nil {
		f.width = max(1, f.width+found.Surplus)
	}
	return f, nil
}

// Begin implements textfile.Layout. It finds the columns in the file.
func (l *layout) Begin(text *textfile.Text, p fileformat.Piece) (*textfile.Decoder, error) {
	f, err := l.start(text, p.Path)
	if err != nil {
		return nil, err
	}
	if f.isEmpty {
		return f.rows, nil // there is no row to look for
	}
	return f.rows, l.bind(f)
}

// IsBlank implements textfile.Layout.
func (l *layout) IsBlank(row textfile.Row) bool {
	switch {
	case len(row.Fields) != 1 || l.config.keepsEmpty:
		return false
	case len(l.fields) > 1 || l.width > 1:
		return len(trim(row.Raw)) == 0
	}
	return l.config.skipsEmpty && len(row.Raw) == 0
}

// Plain implements textfile.Layout.
func (l *layout) Plain() *textfile.PlainLayout {
	if len(l.unused) > 0 || l.hasFormulas() {
		return nil
	}
	plain := &textfile.PlainLayout{MinFields: l.width, MaxFields: l.width, SkipsEmptyRows: l.config.SkipEmptyRows}
	if l.header != nil {
		plain.FirstName = &l.header[0]
	}
	for _, f := range l.fields {
		column := textfile.PlainColumn{Field: f.index, IsText: !f.trim}
		switch {
		case f.index < 0 && f.Constant == nil:
			return nil
		case f.index < 0:
			column.Constant = new(plugins.Vector)
			column.Constant.Reset(plugins.KindString)
			column.Constant.AppendString(*f.Constant)
		case f.fallback != nil || f.pattern != nil || f.speller != nil || f.ambiguousMarks != "" || f.Kind == plugins.KindBytes || f.ReadAs != nil:
			return nil
		}
		plain.Columns, plain.MinFields = append(plain.Columns, column), max(plain.MinFields, f.index+1)
	}
	return plain
}

func (l *layout) hasFormulas() bool { return l.config.found != nil && l.config.found.HasFormulas }

// These describe a row for which infer.JoinsRows is true.
const (
	joinedRows     = "quotes join several lines, each of which has the fields of a row"
	joinedRowsHint = `set quote to "" if each line is a row, or to "\"" if the value has line ends`
)

// Append implements textfile.Layout.
func (l *layout) Append(b *plugins.Batch, row textfile.Row) *plugins.RowError {
	row.Fields = l.padded(row.Fields)
	if l.config.SkipEmptyRows && len(row.Fields) > 1 && isEmpty(row.Fields) {
		return &plugins.RowError{Filtered: true}
	}
	if l.repeatsHeader(row.Fields) {
		return l.refuseHeader()
	}
	if l.width > 0 && len(row.Fields) != l.width {
		cause := fmt.Sprintf("the row has %d fields instead of %d", len(row.Fields), l.width)
		if l.config.CommentPrefix == "" && bytes.HasPrefix(row.Raw, []byte("#")) {
			cause += remedy.InCause(*l.setup, "; %s skips comments", remedy.Reader("commentPrefix", "#"))
		} else if len(row.Fields) == 1 || l.width == 1 {
			cause += "; check fieldDelimiter, or skip titles and totals with skipLines and skipLastLines"
		} else if len(row.Fields) < l.width && l.config.Infer && !l.config.dividesAtBlanks() {
			cause += remedy.InCause(*l.setup, "; %s reads the missing fields as NULL", remedy.Reader("shortRows", "true"))
		}
		return &plugins.RowError{Code: plugins.RowFormat, Cause: cause}
	}
	if found := l.config.found; found != nil && found.HasOneLineRows && infer.JoinsRows(row, l.delimiter) {
		return &plugins.RowError{Code: plugins.RowFormat, Cause: joinedRows + ": " + joinedRowsHint}
	}
	if l.hasFormulas() {
		unwrapFormulas(row)
	}
	for _, place := range l.unused {
		if len(trim(row.Fields[place])) > 0 {
			return &plugins.RowError{Code: plugins.RowFormat,
				Cause: fmt.Sprintf("field %d has a value, but no name and no value in the first rows: name it in the header, or set inferRows to 0", place+1)}
		}
	}
	for i := range l.fields {
		if l.config.FileType != workbook { // there only cells of text are in doubt
			if e := l.fields[i].refuseAmbiguous(row.Fields); e != nil {
				return e
			}
		}
		if e := l.fields[i].append(&b.Columns[i], row.Fields); e != nil {
			return e
		}
	}
	return nil
}
