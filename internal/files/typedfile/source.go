package typedfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Source reads the columns of a job from files of a typed format.
type Source struct {
	*fileformat.TypedFormat
	Options fileformat.TypedOptions
	// Files opens files.
	Files *filesource.Source
	// Columns is the job's list of columns. They match by name, ignoring case, or else by index. With
	// MissingIsNull or "*", a named column matches by index only if the file has no column names.
	Columns []textfile.ColumnSpec
	// ParseType reads a type of the job.
	ParseType func(string) (plugins.Column, error)
	Dialect   plugins.Dialect
	Zone      *time.Location
	// NullText, if not nil, is read as NULL where the file has a string, as in DataX.
	NullText *string
	// MissingIsNull: a column that a file does not have is NULL, as in Hive.
	MissingIsNull bool
	// FoldersFill gives such a column the value of the partition folder of its name instead, if there is one.
	FoldersFill bool
	// NanosHint says how the job can cut nanoseconds. It is empty if the reader has the setting truncateNanos at its top.
	NanosHint string
	// Findings are the warnings of Describe.
	Findings []plugins.Finding
}

// Field is where the values of a column come from.
type Field struct {
	// Column is what the reader delivers.
	plugins.Column
	// In is the name of the column in the file, Index its place if there is no such name; -1 for none.
	In    string
	Index int
	// Constant and Part replace a column of the file. Constant is a fixed text. Part selects a folder
	// "name=value" by its name.
	Constant *string
	Part     string
	// DateFormat is the pattern of dates that the file has as text.
	DateFormat string
	// Cast, if not nil, converts the values of a column of a file as Hive does.
	Cast func(from plugins.Column) (Caster, error)
}

// Caster converts the values of one column in place, as plugins.Converter does.
type Caster interface {
	Convert(v *plugins.Vector, refused *plugins.Refusals)
}

// everything says that all columns are wanted.
func (s *Source) everything() bool {
	return len(s.Columns) == 0 || len(s.Columns) == 1 && s.Columns[0].Name == "*"
}

// Fields returns the fields of the job. known are the columns of a file, or of the plan if there is one;
// they give types and names where the job has none.
func (s *Source) Fields(known []plugins.Column, isPlan bool) ([]Field, error) {
	if s.everything() {
		fields := make([]Field, len(known))
		for i, c := range known {
			if !isPlan {
				c = s.withToolType(textfile.Starred(c, s.Dialect), c)
			}
			fields[i] = Field{Column: withHiveType(c), In: c.Name, Index: i}
		}
		return fields, nil
	}
	fields := make([]Field, len(s.Columns))
	indexed := indexColumns(known)
	byPosition := true
	for _, spec := range s.Columns {
		byPosition = byPosition && spec.Index < 0 && spec.Name == ""
	}
	for i, spec := range s.Columns {
		f := Field{In: spec.Name, Index: spec.Index, Constant: spec.Value, DateFormat: spec.Format}
		if byPosition {
			f.Index = i
		}
		f.Part = spec.Part()
		if isPlan {
			f.Column = known[i]
			fields[i] = f
			continue
		}
		var err error
		f.Column, err = s.typeOf(spec, &f, indexed)
		if err != nil {
			return nil, fmt.Errorf("column %d: %w", i, err)
		}
		if f.Column.Name = spec.Name; spec.Name == "" {
			f.Column.Name = fmt.Sprintf("c%d", i)
		}
		f.Column.Nullable = true
		fields[i] = f
	}
	return fields, nil
}

// PlannedDecoder returns the decoder of the plan's columns.
func (s *Source) PlannedDecoder(columns []plugins.Column) (fileformat.Decoder, error) {
	fields, err := s.Fields(columns, true)
	if err != nil {
		return nil, filesource.Fatal(plugins.ReasonConfig, "open source", "", err)
	}
	return &decoder{source: s, fields: fields, isStar: s.everything()}, nil
}

// typeOf returns the type of a column: that of the job, or that of the file.
func (s *Source) typeOf(spec textfile.ColumnSpec, f *Field, known *fileColumns) (plugins.Column, error) {
	text := spec.Type
	if text == "" && (f.Constant != nil || f.Part != "") {
		text = "string"
	}
	at := s.place(f, known)
	if text != "" {
		c, err := s.ParseType(text)
		if c.Kind == plugins.KindString {
			c.Length = 0 // what is in the file is read, whatever a table declares
		}
		if c = textfile.Typed(c, s.Dialect); at >= 0 && f.Constant == nil && f.Part == "" {
			c = s.withToolType(c, known.list[at])
		}
		return c, err
	}
	if at < 0 {
		err := missing(f, known.list)
		if s.MissingIsNull {
			err = fmt.Errorf("%w: give it a type", err)
		}
		return plugins.Column{}, err
	}
	return s.withToolType(withHiveType(known.list[at]), known.list[at]), nil
}

// withToolType returns c, or the column of the file if the tool delivers that. The ORC reader of
// FlinkX applies the type in the job only to texts.
func (s *Source) withToolType(c, inFile plugins.Column) plugins.Column {
	if inFile.Kind == plugins.KindString {
		return textfile.OfText(c)
	}
	if s.Dialect != plugins.DialectFlinkX || s.Name != "orc" {
		return c
	}
	switch inFile.Kind {
	case plugins.KindBytes, plugins.KindJSON:
		return c
	case plugins.KindDecimal:
		if c.Kind != inFile.Kind {
			c = plugins.Column{Kind: plugins.KindDecimal, SourceType: inFile.SourceType} // other files may have more digits
		}
		c.Rules = plugins.FlinkXHiveDecimal
	case plugins.KindInt64:
		inFile.Length = 0 // other files may have wider integers
	}
	if c.Kind == inFile.Kind {
		return c
	}
	return textfile.Typed(inFile, s.Dialect)
}

// fileColumns are the columns of a file, with an index of their names.
type fileColumns struct {
	list         []plugins.Column
	exact, lower map[string]int
	isNameless   bool
}

func indexColumns(list []plugins.Column) *fileColumns {
	x := &fileColumns{list: list, exact: map[string]int{}, lower: map[string]int{}, isNameless: nameless(list)}
	for i, c := range slices.Backward(list) { // the first of equal names counts
		x.exact[c.Name], x.lower[strings.ToLower(c.Name)] = i, i
	}
	return x
}

// withHiveType makes a nested column plain JSON if Hive has no such type, such as a struct with a colon
// in the name of a field.
func withHiveType(c plugins.Column) plugins.Column {
	if _, err := hivetype.TypeOf(c); err != nil && c.Nested != "" {
		c.Nested, c.SourceType = "", "STRING"
	}
	return c
}

// place returns where a field is among the columns of a file; -1 if it is not there.
func (s *Source) place(f *Field, columns *fileColumns) int {
	hasIndex := f.Index >= 0 && f.Index < len(columns.list)
	if hasIndex && (f.In == "" || columns.list[f.Index].Name == f.In) { // two columns may have one name
		return f.Index
	}
	at, found := columns.exact[f.In]
	if !found {
		at, found = columns.lower[strings.ToLower(f.In)]
	}
	if found && f.In != "" {
		return at
	}
	byNameAlone := s.MissingIsNull || s.everything() && !nameless([]plugins.Column{f.Column})
	if hasIndex && (!byNameAlone || columns.isNameless) {
		return f.Index
	}
	return -1
}

// nameless reports whether the columns have only the placeholder names _col0, _col1 ... that early
// versions of Hive wrote.
func nameless(columns []plugins.Column) bool {
	for _, c := range columns {
		number, ok := strings.CutPrefix(c.Name, "_col")
		if _, err := strconv.ParseUint(number, 10, 31); !ok || err != nil {
			return false
		}
	}
	return true
}

func missing(f *Field, columns []plugins.Column) error {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
	}
	what := fmt.Sprintf("%q", f.In)
	if f.In == "" {
		what = fmt.Sprintf("number %d", f.Index)
	}
	return fmt.Errorf("%w %s; it has %.300s", errNoColumn, what, strings.Join(names, ", "))
}

var (
	errNoColumn    = errors.New("the file has no column")
	errOtherColumn = errors.New("the file has the column")
)

// mismatch is the error of a file whose columns do not fit the job.
func (s *Source) mismatch(op string, err error) error {
	hint := remedy.None
	if errors.Is(err, errNoColumn) && !s.MissingIsNull {
		hint = remedy.JobHint("if the file is older than the column, add %s", remedy.Reader("missingColumns", "null"))
	}
	if (errors.Is(err, errOtherColumn) || errors.Is(err, errOtherType)) && !s.MissingIsNull {
		hint = filesource.JoinHint
	}
	return filesource.Fatal(plugins.ReasonSchema, op, hint, err)
}

// open reads the footer of a file.
func (s *Source) open(ctx context.Context, f filesource.File) (fileformat.TypedFile, io.Closer, error) {
	raw, err := s.Files.OpenFile(ctx, f)
	if err != nil {
		return nil, nil, err
	}
	typed, err := s.openTyped(raw)
	if err != nil {
		return nil, nil, filesource.Classed("open "+f.Path(), errors.Join(named("open "+f.Path(), err), raw.Close()))
	}
	return typed, raw, nil
}

// named adds the operation to an error of a format, which does not know the file's name.
func named(op string, err error) error {
	if classed, ok := errors.AsType[*plugins.Error](err); ok && classed.Op == "" {
		classed.Op = op
	}
	return err
}

func (s *Source) openTyped(file io.Reader) (fileformat.TypedFile, error) {
	at, isAt := file.(io.ReaderAt)
	seeker, isSeeker := file.(io.Seeker)
	if !isAt || !isSeeker {
		return nil, filesource.Fatal(plugins.ReasonConfig, "", "copy the file to HDFS or to a local disk",
			fmt.Errorf("%s files can only be read from a file system that reads at any place", s.Name))
	}
	size, err := seeker.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	typed, err := s.Open(at, size, s.Options)
	if err != nil {
		if other := detect(at); other != "" && other != s.Name {
			err = filesource.Fatal(plugins.ReasonSchema, "", fmt.Sprintf(`set "fileType" to %q`, other), fmt.Errorf("the file is %s, not %s", other, s.Name))
		}
	}
	return typed, err
}

// Describe returns the columns that the reader delivers.
func (s *Source) Describe(ctx context.Context, files *filesource.FileList) ([]plugins.Column, error) {
	if err := s.checkSettings(); err != nil {
		return nil, filesource.Fatal(plugins.ReasonConfig, "open source", "", err)
	}
	if s.joinsByName() {
		if columns, err := s.columnsOfAll(ctx, files); err != nil || len(columns) > 0 {
			fields, _ := s.Fields(columns, false) // only a list of columns can be wrong
			return columnsOf(fields), err
		}
	}
	for f := range files.All() {
		fields, err := s.inspect(ctx, f, nil)
		if err != nil {
			return nil, err
		}
		if fields != nil {
			return s.widenForSample(ctx, files, columnsOf(fields))
		}
	}
	if fields, err := s.Fields(nil, false); err == nil && len(fields) > 0 {
		return columnsOf(fields), nil
	}
	return nil, filesource.Fatal(plugins.ReasonNotFound, "describe columns", "list the columns with their types", errors.New("there is no file with columns"))
}

// checkSettings finds settings of the format that a reader does not have.
func (s *Source) checkSettings() error {
	known := append([]string{truncateNanos}, s.ReaderSwitches...)
	others := map[string]any{}
	for key, value := range s.Options.Settings {
		if _, isBool := value.(bool); !slices.Contains(known, key) {
			others[key] = value
		} else if !isBool {
			return fmt.Errorf("%s.%s is %#v: use true or false, without quotes", s.Name, key, value)
		}
	}
	// Settings of the writer are ignored, so that both sides of a job can have the same ones.
	if len(others) > 0 && s.Check(fileformat.TypedOptions{Settings: others}) != nil {
		return fmt.Errorf("a reader of %s has no settings %q: it has %s", s.Name, slices.Sorted(maps.Keys(others)), strings.Join(known, " and "))
	}
	return nil
}

func columnsOf(fields []Field) (columns []plugins.Column) {
	for _, f := range fields {
		columns = append(columns, f.Column)
	}
	return columns
}

// Inspect opens some of the files, so that a job that cannot read them is refused before any row
// moves.
func (s *Source) Inspect(ctx context.Context, files *filesource.FileList) (err error) {
	var fields []Field
	for f := range files.Sample() {
		if fields, err = s.inspect(ctx, f, fields); err != nil {
			return err
		}
	}
	return nil
}

// inspect checks that the fields can be read from a file, and returns them. If they are nil it takes
// them from the job and the file. It skips the files without bytes or columns that Hive leaves for
// empty buckets.
func (s *Source) inspect(ctx context.Context, f filesource.File, fields []Field) (_ []Field, err error) {
	if f.Size == 0 {
		return fields, nil
	}
	typed, raw, err := s.open(ctx, f)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, typed.Close(), raw.Close()) }()
	if len(typed.Columns()) == 0 || fields != nil && len(typed.Groups()) == 0 {
		return fields, nil
	}
	if fields == nil {
		fields, err = s.Fields(typed.Columns(), false)
	}
	var bound *binding
	if err == nil {
		bound, err = s.bind(fields, typed.Columns(), f.Path(), s.everything() && !s.joinsByName())
	}
	if err != nil {
		return nil, s.mismatch("read "+f.Path(), err)
	}
	if len(typed.Groups()) > 0 {
		err = named("read "+f.Path(), typed.Seek(bound.places, 0, 0))
	}
	return fields, filesource.Classed("read "+f.Path(), err)
}

// minPieceBytes is the minimum size of a split. A row group is seldom smaller.
const minPieceBytes = 8 << 20

// Splits makes about want splits of files. A split has the groups of rows that begin in its part of a
// file.
func (s *Source) Splits(files *filesource.FileList, want int) ([]plugins.Split, error) {
	splitter := filesource.Splitter{Traits: (&Format{}).Traits(), MinPieceBytes: minPieceBytes,
		Codec: func(filesource.File) (string, error) { return "", nil }}
	return splitter.Split(files, want)
}
