package tablefiles

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// format is the fileformat.Format of the job's text files.
type format struct {
	config *WriterConfig
	setup  plugins.Setup
	zip    textfile.Compressor // serves one file after the other; nil for none
}

// Traits implements fileformat.Format.
func (f *format) Traits() fileformat.Traits {
	t := f.config.text().Traits()
	t.Appendable = len(f.config.form.head) == 0 && !f.config.form.headOfNames && f.config.charset.Mark() == "" && !f.config.form.isArray
	return t
}

// NewEncoder implements fileformat.Format.
func (f *format) NewEncoder(a plugins.Attempt) (fileformat.Encoder, error) {
	converter, err := plugins.NewBatchConverter(a.Columns, a.Target, f.setup.Zone)
	if err != nil {
		return nil, err
	}
	text, policy := f.config.text(), f.config.policy
	switch {
	case policy == textfile.Keep && a.Target[0].Rules == "": // the stored plan lacks the conversion rules of FlinkX and DataX
		policy = textfile.Refuse
		text.Null = cmp.Or(text.Null, textfile.Hive().Null)
	case f.setup.Dialect == plugins.DialectFlinkX:
		converter.BlankIsNull()
	}
	order, columns := f.config.order(a.Target)
	e := &encoder{format: f, target: a.Target, converter: converter, empty: newEmptyFields(a)}
	if f.config.form.escapesFormulas {
		e.formulas = make(formulaEscaper, len(a.Target))
	}
	e.lineEncoder, err = f.config.newLineEncoder(a.Target, textfile.EncoderOptions{
		Format:      text,
		OnDelimiter: policy,
		Replacement: f.config.Replacement,
		Dates:       f.config.form.dates,
		Columns:     columns,
		From:        order,
	})
	if err == nil {
		e.head, err = f.config.head(columns)
	}
	if err != nil {
		return nil, filesource.Fatal(plugins.ReasonConfig, "open target", "", err)
	}
	if f.zip == nil {
		f.zip, err = textfile.NewCompressor(f.config.codec)
	}
	return e, err
}

// encoder converts rows to the types of the target and writes them as text.
type encoder struct {
	lineEncoder
	format    *format
	target    []plugins.Column
	converter *plugins.BatchConverter
	empty     emptyFields
	formulas  formulaEscaper
	head      []byte
}

// Begin implements fileformat.Encoder.
func (e *encoder) Begin(b *plugins.Batch, refused *plugins.Refusals) {
	e.empty.find(b)
	e.converter.Convert(b, refused)
	if !e.format.config.form.plain {
		hivetype.CheckYears(e.target, b, refused)
	}
	if times := e.format.config.Times; times != nil {
		times.Check(e.target, b, refused)
	}
	e.format.config.charset.Refuse(b, e.target, refused)
	e.formulas.escape(b)
	e.lineEncoder.Begin(e.empty.restore(b), refused)
}

// File implements fileformat.Encoder.
func (e *encoder) File(w io.Writer) (io.WriteCloser, error) {
	if e.format.config.form.isArray {
		file, err := textfile.NewOutput(w, e.format.config.charset, e.format.zip, []byte(arrayStart))
		return newArrayWriter(file), err
	}
	return textfile.NewOutput(w, e.format.config.charset, e.format.zip, e.head)
}

// order returns the index in target of each file column, and the file's columns. The index is -1
// for a column of fullColumnName that is always NULL.
func (c *WriterConfig) order(target []plugins.Column) ([]int, []plugins.Column) {
	full := c.FullColumnName
	if len(c.inFolders(target)) > 0 {
		full = namesOf(c.inFiles(target))
	}
	if len(full) == 0 {
		return nil, target
	}
	from := make([]int, len(full))
	columns := make([]plugins.Column, len(full))
	for i, name := range full {
		from[i] = slices.IndexFunc(target, func(t plugins.Column) bool { return strings.EqualFold(t.Name, name) })
		if from[i] >= 0 {
			columns[i] = target[from[i]]
		} else {
			columns[i] = plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true}
		}
	}
	return from, columns
}
