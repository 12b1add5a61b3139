package tablefiles

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange/renames"
	"github.com/weft-hadoop/weft/plugins"
)

// Other programs take the schema of a folder from one of its files. So an append compares its columns with those of the
// newest file. It writes the types of that file, and refuses each difference that could put a value into another column.

const (
	// filesToTry limits the files that are opened. The newest one may be an upload that has not ended.
	filesToTry      = 3
	usualDelimiters = ",;|\t\x01"
)

var mixHint = remedy.Hint("write into another folder; or add %s, if all readers of this one can handle that", remedy.Writer("mixedSchemas", "true"))

var widenHint = remedy.Hint("for such values, copy the folder into a new one with a wider type, as by %s, and append there. "+
	"If the job loads only new files, first move the loaded ones out of its inbox", remedy.Column.To("NAME=cast(NAME as decimal(38,6))"))

// keptFiles returns the newest files that an append adds to. It lists the folder at its first call.
type keptFiles func() ([]filesource.File, error)

// filesToFollow returns the kept files, or else those of another day, because programs read all days as one table.
func (w *Writer) filesToFollow(ctx context.Context, kept keptFiles) ([]filesource.File, error) {
	files, err := kept()
	if err != nil || len(files) > 0 {
		return files, err
	}
	return w.NewestOfOtherDay(ctx, filesToTry, w.mayHaveFormat)
}

// followSpelling gives the columns the upper and lower case of a file's names. pandas and jq tell them apart.
func followSpelling(stored []string, target []plugins.Column) {
	own := namesOf(target)
	for i, name := range own {
		at := indexFold(stored, name)
		if at >= 0 && !slices.Contains(stored, name) && !slices.Contains(own, stored[at]) {
			target[i].NameInFiles = stored[at]
		}
	}
}

// followFolder gives target the types of the folder. source are the reader's columns.
func (w *Writer) followFolder(ctx context.Context, kept keptFiles, source, target []plugins.Column) ([]plugins.Finding, error) {
	c := w.config
	if c.MixedSchemas || c.writesWorkbook() || plugins.RulesOf(w.setup.Dialect, "text") != "" || c.typed == nil && c.RowFormat != "" {
		return nil, nil
	}
	files, err := kept()
	if err != nil {
		return nil, err
	}
	if files, err = w.widestFirst(ctx, files); err != nil {
		return nil, err
	}
	for _, f := range files {
		if c.typed != nil {
			var stored []plugins.Column
			if stored, err = c.typedSource(w.folderSource(), w.setup).ColumnsIn(ctx, f); err == nil {
				return w.followTypes(ctx, files, f, stored, source, target)
			}
		} else {
			var first []string
			if first, err = readText(ctx, w, f, w.firstFields); err == nil {
				return w.compareFirstRow(ctx, f, first, target)
			}
		}
		if plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil {
			return nil, err
		}
	}
	if err == nil {
		return nil, nil
	}
	return notCompared(err), nil
}

// widestFirst decides between the files of several runs that have the newest time. Columns come and go only at the end, so
// the file with the most columns knows the meaning of each place.
func (w *Writer) widestFirst(ctx context.Context, files []filesource.File) ([]filesource.File, error) {
	rivals := 1
	for rivals < len(files) && files[rivals].ModTime == files[0].ModTime && filetarget.RunOfFile(files[rivals].Name) != filetarget.RunOfFile(files[0].Name) {
		rivals++
	}
	if rivals == 1 {
		return files, nil
	}
	widths := map[filesource.File]int{}
	for _, f := range files[:rivals] {
		width, err := w.countColumns(ctx, f)
		if err != nil && (plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil) { // the caller passes over a broken file
			return nil, err
		}
		widths[f] = width
	}
	files = slices.Clone(files)
	slices.SortStableFunc(files[:rivals], func(a, b filesource.File) int { return widths[b] - widths[a] })
	return files, nil
}

func (w *Writer) countColumns(ctx context.Context, f filesource.File) (int, error) {
	if w.config.typed != nil {
		stored, err := w.config.typedSource(w.folderSource(), w.setup).ColumnsIn(ctx, f)
		return len(stored), err
	}
	first, err := readText(ctx, w, f, w.firstFields)
	return len(first), err
}

func notCompared(err error) []plugins.Finding {
	return []plugins.Finding{{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "path",
		Text: "the columns are not compared with those of the files in the folder: " + err.Error()}}
}

func (w *Writer) folderSource() *filesource.Source {
	return &filesource.Source{Find: w.Find, Settings: w.Files}
}

// mayHaveFormat reports whether a file has the extension of the new ones, or none as in Hive. The compression does not count.
func (w *Writer) mayHaveFormat(name string) bool {
	extensionOf := func(name string) string {
		if codec, _ := textfile.CodecOf(name); codec != textfile.Plain {
			name = strings.TrimSuffix(name, path.Ext(name))
		}
		return path.Ext(name)
	}
	own, other := extensionOf(w.Extension), extensionOf(name)
	return strings.EqualFold(own, other) || other == "" && w.config.typed != nil
}

func otherSchema[H remedy.Text](f filesource.File, hint H, format string, args ...any) error {
	difference := fmt.Errorf(format, args...)
	return question.MixedSchemas.About("", difference).Mark(filesource.Fatal(plugins.ReasonSchema, "append to the folder of "+f.Path(), hint, difference))
}

func namesOf(columns []plugins.Column) []string {
	list := make([]string, len(columns))
	for i, c := range columns {
		list[i] = c.Name
	}
	return list
}

// differAtTheEnd reports whether one list of names is the other with further names at its end, as after ADD COLUMN.
// Each value then keeps its column, whether a reader goes by names or by positions.
func differAtTheEnd(stored, own []string) bool {
	common := min(len(stored), len(own))
	return len(stored) != len(own) && slices.EqualFunc(stored[:common], own[:common], strings.EqualFold)
}

// isHistory reports whether both lists are the columns of a history. It must go on, or its log would expire.
func isHistory(stored, own []string) bool {
	return indexFold(stored, "_op") >= 0 && indexFold(own, "_op") >= 0
}

func changedColumns(f filesource.File) plugins.Finding {
	return plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "path",
		Text: "the columns have changed since " + f.Path(), Hint: "let the readers of this folder match the columns of its files by name"}
}

// otherColumns returns the first difference between the names of a file and those of the new files; nil if there is none.
// suspects are the new columns that may be renamed ones.
func otherColumns(f filesource.File, stored, own []string, suspects renames.Suspects) error {
	if slices.EqualFunc(stored, own, strings.EqualFold) {
		return nil
	}
	for _, name := range own {
		if indexFold(stored, name) < 0 {
			return otherSchema(f, adviceOnNewColumns(stored, own, suspects), "that file has no column %.100q", name)
		}
	}
	for _, name := range stored {
		if indexFold(own, name) < 0 {
			return otherSchema(f, mixHint, "that file has the column %.100q, and the new rows lack it", name)
		}
	}
	return otherSchema(f, remedy.Hint("list the columns in that order in the reader's column; or %s", mixHint),
		"that file has its columns in another order: %.300s", strings.Join(stored, ", "))
}

// followTypes is followFolder for a file with the columns stored.
func (w *Writer) followTypes(ctx context.Context, files []filesource.File, f filesource.File, stored, source, target []plugins.Column) (findings []plugins.Finding, _ error) {
	order, all := w.config.order(target)
	own, err := w.asStored(all)
	if err != nil {
		return nil, err
	}
	names := namesOf(stored)
	if len(stored) == len(own) && len(stored) > 0 && stored[0].Name == "_col0" { // early versions of Hive wrote no names
		names = namesOf(own)
	}
	if !slices.EqualFunc(names, namesOf(own), strings.EqualFold) {
		if err := w.refuseOtherTypedColumns(ctx, files, f, stored, own, target); err != nil {
			return nil, err
		}
		findings = append(findings, changedColumns(f))
	}
	for at, written := range own {
		i, place := at, indexFold(names, written.Name)
		if order != nil {
			i = order[at]
		}
		if place < 0 || i < 0 {
			continue
		}
		isMeasured := target[i].Sizing != nil
		if haveOneType(written, stored[place]) {
			if isMeasured {
				target[i].Sizing = keptSizing(target[i])
			}
			continue
		}
		to, isPossible := w.storedType(source[i], stored[place])
		if w.declaredType(i) != "" || !isPossible {
			return nil, otherSchema(f, mixHint, "column %q is %s there, and would be %s in the new files", written.Name, stored[place].SourceType, written.SourceType)
		}
		to.Name = target[i].Name
		if isMeasured {
			to.Sizing = keptSizing(to)
		}
		target[i] = to
		findings = append(findings, plugins.Finding{Severity: plugins.Note, Reason: plugins.ReasonSchema, Key: fmt.Sprintf("column[%d]", i),
			Text: fmt.Sprintf("column %q is written as %s, as in %s", to.Name, to.SourceType, f.Name)})
		if converter, _ := plugins.NewConverter(source[i], to, w.setup.Zone); converter.Lossy() != "" && to.Sizing == nil { // storedType has made it before
			last := &findings[len(findings)-1]
			last.Severity, last.Text = plugins.Warn, last.Text+": "+converter.Lossy()
			last.Hint, last.Advice = widenHint.Fields()
		}
	}
	followSpelling(names, target)
	return findings, nil
}

// asStored returns the columns that a reader finds in a new file.
func (w *Writer) asStored(columns []plugins.Column) ([]plugins.Column, error) {
	format := w.typed()
	var empty bytes.Buffer
	file, err := format.Create(&empty, columns, format.Options)
	if err == nil {
		err = file.Close()
	}
	if err != nil {
		return nil, err
	}
	read, err := format.Open(bytes.NewReader(empty.Bytes()), int64(empty.Len()), format.Options)
	if err != nil {
		return nil, err
	}
	return slices.Clone(read.Columns()), read.Close()
}

// haveOneType compares the columns of two files. The length of a text and the unit of a time do not count.
func haveOneType(a, b plugins.Column) bool {
	switch {
	case a.Kind != b.Kind:
		return false
	case a.Kind == plugins.KindInt64:
		return a.SourceType == b.SourceType
	case a.Kind == plugins.KindDecimal:
		return a.Precision == b.Precision && a.Scale == b.Scale
	}
	return strings.EqualFold(a.Nested, b.Nested)
}

// storedType returns the column of a target that has the type of a file's column. isPossible says that weft writes this
// type, and that the values of from keep their meaning in it. The converter refuses those that it would change.
func (w *Writer) storedType(from, stored plugins.Column) (to plugins.Column, isPossible bool) {
	to, err := hivetype.Parse(stored.SourceType)
	if to = hivetype.TakingArrays(to, from); err != nil || to.Nested != "" && to.List == nil {
		return to, false
	}
	if stored.Kind == plugins.KindTimestamp {
		to.Kind = stored.Kind // Parquet has one name for instants and for wall clocks
	}
	to.Name, to.IsInferred = stored.Name, from.IsInferred // so 007 does not become 7
	if written, err := w.asStored([]plugins.Column{to}); err != nil || !haveOneType(written[0], stored) {
		return to, false
	}
	isText := from.Kind == plugins.KindString || to.Kind == plugins.KindString && from.Kind != plugins.KindBytes
	isAlike := textfile.IsNumeric(from.Kind) && textfile.IsNumeric(to.Kind) || textfile.IsDated(from.Kind) && textfile.IsDated(to.Kind)
	_, err = plugins.NewConverter(from, to, w.setup.Zone)
	return to, err == nil && (isText || isAlike)
}

// readText returns what read finds in a text file of the target.
func readText[T any](ctx context.Context, w *Writer, f filesource.File, read func(*textfile.Text) (T, error)) (none T, _ error) {
	file, err := w.folderSource().OpenFile(ctx, f)
	if err != nil {
		return none, err
	}
	defer file.Close() // it is only read
	codec, err := textfile.CodecOf(f.Name)
	if err != nil {
		return none, err
	}
	text, err := textfile.Open(file, textfile.Options{Name: f.Path(), Codec: codec, Charset: w.config.charset, UnwrapsList: w.config.RowFormat == rowsJSON})
	if err != nil {
		return none, err
	}
	return read(text)
}

// firstFields returns the first row of a text, as the job's format divides it; nil if it has none.
func (w *Writer) firstFields(text *textfile.Text) (fields []string, _ error) {
	row, err := textfile.NewDecoder(text, w.config.text(), text.Start(), textfile.MaxRowBytes(w.setup)).Next()
	if _, isBroken := errors.AsType[*textfile.LineError](err); isBroken { // as when another delimiter follows a quote
		return []string{usualDelimiters}, nil
	}
	if err == io.EOF {
		return nil, nil
	}
	for _, field := range row.Fields {
		fields = append(fields, string(field))
	}
	return fields, err
}

// compareFirstRow is followFolder for a text file. Its errors quote no field that may be a value.
func (w *Writer) compareFirstRow(ctx context.Context, f filesource.File, first []string, target []plugins.Column) ([]plugins.Finding, error) {
	c := w.config
	_, all := c.order(target)
	names, hasHeader := namesOf(all), c.form.headOfNames || len(c.form.head) > 0
	for i := range names {
		names[i] = c.headerName(names[i])
	}
	if len(c.form.head) > 0 {
		text, err := textfile.Open(bytes.NewReader(c.form.head), textfile.Options{Own: true})
		if err == nil {
			names, err = w.firstFields(text)
		}
		if err != nil {
			return nil, err
		}
	}
	if c.form.plain && c.form.headOfNames {
		followSpelling(first, target)
	}
	isName := func(field string) bool { return field != "" && indexFold(names, field) >= 0 }
	switch {
	case first == nil:
	case len(first) == 1 && len(names) > 1 && strings.ContainsAny(first[0], usualDelimiters):
		at := strings.IndexAny(first[0], usualDelimiters)
		delimiter := strings.NewReplacer("\t", `\t`, "\x01", `\u0001`).Replace(first[0][at : at+1])
		hint := remedy.Hint("add %s, which that file seems to have; or %s", remedy.Writer("fieldDelimiter", delimiter), mixHint)
		return nil, otherSchema(f, hint, "%q does not divide the first line of that file", c.text().Delimiter)
	case !c.form.plain: // Hive reads rows that lack the last columns
	case hasHeader && slices.EqualFunc(first, names, strings.EqualFold):
	case hasHeader && (differAtTheEnd(first, names) || isHistory(first, names)):
		return []plugins.Finding{changedColumns(f)}, nil
	case hasHeader && slices.ContainsFunc(first, isName):
		return nil, w.refuseOtherHeader(ctx, f, first, names, target)
	case hasHeader:
		return nil, otherSchema(f, remedy.Hint("add %s if that file has no header; or %s", remedy.Writer("header", "false"), mixHint), "the first line of that file names none of the columns")
	case slices.EqualFunc(first, names, strings.EqualFold):
		return nil, otherSchema(f, remedy.Hint("add %s; or %s", remedy.Writer("header", "true"), mixHint), "that file has a header, and the new files would have none")
	case len(first) != len(all):
		return nil, otherSchema(f, mixHint, "that file has %d fields in its first row, and the new rows have %d", len(first), len(all))
	}
	return nil, nil
}
