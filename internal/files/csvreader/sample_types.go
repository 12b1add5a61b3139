package csvreader

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// typeSample collects the values of the sampled rows.
type typeSample struct {
	*sampler
	config *Config
	types  *infer.Types
	// isAsked says for each column that its values are looked at. specs are what the job says about it.
	isAsked []bool
	specs   []textfile.ColumnSpec
	// rowsLeft and bytesLeft are what the open file may still give.
	rowsLeft, bytesLeft int64
	// hasLineEnds says that a value of a delimited file has one. joining names a file in which quotes may join rows.
	hasLineEnds bool
	joining     string
	// firstBroken describes a line of JSON that could not be read. The files then do not count as empty.
	firstBroken error
	// union has the names in the headers, if the files are joined by them.
	union filesource.ColumnUnion
}

// findTypes finds the columns, their types, and the spelling of numbers and dates.
func (s *sampler) findTypes(ctx context.Context, c *Config) error {
	if s.found.HasDocuments {
		return nil
	}
	t, err := s.collect(ctx, c)
	if err != nil {
		return err
	}
	switch {
	case c.FileType == jsonLines || c.FileType == workbook || !s.config.infersQuote() || t.hasLineEnds:
	case t.joining != "":
		return unclear("the quote of "+t.joining, &infer.Unclear{Why: joinedRows, Hint: joinedRowsHint})
	default:
		t.found.HasOneLineRows = true
	}
	if len(t.columns) == 0 {
		cause := cmp.Or(t.firstBroken, plugins.ErrNoRows)
		return filesource.Fatal(plugins.ReasonSchema, "describe columns", "list the columns in column", fmt.Errorf("%w, and the job lists no columns", cause))
	}
	if err := t.checkEachFile(ctx); err != nil {
		return err
	}
	t.findings = append(t.findings, t.union.Findings()...)
	return t.decide()
}

// collect reads the columns and the values of the sample.
func (s *sampler) collect(ctx context.Context, c *Config) (*typeSample, error) {
	t := &typeSample{sampler: s, config: c, types: infer.NewTypes(c.Spelling)}
	if !c.everything() {
		for _, spec := range c.Column {
			t.addColumn(spec)
		}
	}
	read := t.readText
	switch c.FileType {
	case jsonLines:
		read = t.readJSON
	case workbook:
		read = t.readSheet
	}
	for _, f := range s.sample {
		t.rowsLeft, t.bytesLeft = int64(max(c.InferRows/len(s.sample), min(c.InferRows, leastRows))), s.bytesPerFile()
		if c.Has("inferRows") {
			t.bytesLeft = math.MaxInt64
		}
		if c.InferRows == 0 {
			t.rowsLeft = math.MaxInt64
		}
		if err := read(ctx, f); err != nil {
			return nil, err
		}
	}
	if c.FileType == jsonLines && c.everything() {
		return t, t.addKeyColumns()
	}
	return t, nil
}

// addColumn adds a column of text. If the job has no type for it, decide gives it one.
func (t *typeSample) addColumn(spec textfile.ColumnSpec) {
	column, _ := describe(textfile.ColumnSpec{Name: spec.Name, Value: spec.Value}, len(t.columns)) // it has no type that could be wrong
	spec.Type = cmp.Or(spec.Type, t.config.FieldTypes[column.Name])
	typed, _ := plugins.ParseType(spec.Type)
	hasSpelling := textfile.IsDated(typed.Kind) || textfile.IsNumeric(typed.Kind)
	t.isAsked = append(t.isAsked, spec.Value == nil && spec.Part() == "" && spec.Format == "" && (spec.Type == "" || hasSpelling))
	t.types.Name(len(t.columns), column.Name)
	t.columns, t.specs = append(t.columns, column), append(t.specs, spec)
}

// begin finds the columns in a file. Without a list, the first file gives them, and later ones may add some.
func (t *typeSample) begin(f *file) (*layout, error) {
	if t.config.joinsByName() && t.config.everything() && f.header != nil {
		if err := t.addNewColumns(f); err != nil {
			return nil, err
		}
	}
	if len(t.columns) == 0 {
		if f.width > maxColumns {
			return nil, filesource.Fatal(plugins.ReasonSchema, "infer the types of "+f.path, "check fieldDelimiter", fmt.Errorf("the file has more than %d columns", maxColumns))
		}
		t.found.Fields = make([]string, f.width)
		copy(t.found.Fields, f.header)
		for i, name := range infer.Names(t.found.Fields) {
			t.found.Places = append(t.found.Places, i)
			t.addColumn(textfile.ColumnSpec{Name: name})
		}
	}
	l := t.layout(t.config, t.columns)
	return l, l.bind(f)
}

// take counts a row, and reports whether the open file may give more.
func (t *typeSample) take(size int) bool {
	t.rows, t.rowsLeft, t.bytesLeft = t.rows+1, t.rowsLeft-1, t.bytesLeft-int64(size)
	return t.rowsLeft > 0 && t.bytesLeft > 0
}

// remark says how much a row looks like a total or a remark.
type remark int

const (
	noRemark remark = iota
	// possibleRemark lacks a value, and has a word in a column of numbers or dates.
	possibleRemark
	// likelyRemark also begins with that word, and has little else.
	likelyRemark
)

// add adds the values of a row. origins may be nil.
func (t *typeSample) add(l *layout, fields [][]byte, origins []infer.Origin) (looks remark) {
	hasGap := false
	for i := range l.fields {
		at := l.fields[i].index
		hasGap = hasGap || at >= 0 && at < len(fields) && len(fields[at]) == 0
	}
	for i := range l.fields {
		f := &l.fields[i]
		if !t.isAsked[i] || f.index < 0 || f.index >= len(fields) {
			continue
		}
		origin := infer.Untyped
		if origins != nil {
			origin = origins[f.index]
		}
		if hasGap && t.types.Breaks(i, fields[f.index]) {
			if looks = max(looks, possibleRemark); infer.IsLabel(fields, f.index) {
				looks = likelyRemark
			}
		}
		t.types.Add(i, fields[f.index], origin)
	}
	return looks
}

// addTo is add for a row that is far from the end of its file.
func (t *typeSample) addTo(buffer *infer.Buffer, l *layout, fields [][]byte) {
	for i := range l.fields {
		if at := l.fields[i].index; t.isAsked[i] && at >= 0 && at < len(fields) {
			buffer.Add(i, fields[at])
		}
	}
}

func (t *typeSample) readText(ctx context.Context, source filesource.File) error {
	mayHaveTotal := false // beyond the sample
	err := t.withText(ctx, t.config, source, func(text *textfile.Text) (bool, error) {
		f, err := t.layout(t.config, nil).start(text, source.Path())
		if err != nil || f.isEmpty || f.width == 0 && t.config.everything() {
			return true, err
		}
		l, err := t.begin(f)
		var footer infer.Footer
		var buffer *infer.Buffer // nil unless the sample ends before the last rows, which may be totals
		if text.CanBeCut(textfile.Format{}) && source.Size/2 > t.bytesLeft {
			buffer = t.types.NewBuffer()
			defer buffer.Flush()
		}
		looks, hasOtherWidth := noRemark, false // of the last row
		wasShort, shortRows := false, 0
		for err == nil {
			var row textfile.Row
			row, err = f.rows.Next()
			row.Fields = l.padded(row.Fields)
			switch _, isBroken := errors.AsType[*textfile.LineError](err); {
			case isBroken:
				err = nil
			case err == io.EOF:
				if hasOtherWidth && t.config.judgesLastRows() {
					t.warn("skipLastLines", textfile.FooterHint(), "the last line of %s has other fields than the rows, and may be a total", text.Name)
				}
				if t.found.SkipLastLines > 0 && buffer == nil {
					format := t.config.format()
					format.Delimiter = f.delimiter
					return true, t.checkSkippedTotal(text.Name, &footer, footerFields(text, format))
				}
				return true, t.checkFooter(text.Name, &footer, looks)
			case err != nil:
				continue
			case row.IsComment, l.hasNoValues(row.Fields):
				continue
			case l.repeatsHeader(row.Fields) && !t.hasFilter():
				// Its words would make all columns text. Only a filter needs that, to compare a column with its name.
			case l.width == 0 || len(row.Fields) == l.width:
				t.noteFormulas(text.Name, row)
				if buffer != nil {
					t.addTo(buffer, l, row.Fields)
				} else {
					looks = t.add(l, row.Fields, nil)
					footer.Add(row.Fields)
				}
				if infer.JoinsRows(row, f.delimiter) {
					t.joining = text.Name
				} else if bytes.IndexByte(row.Raw, '\n') >= 0 {
					t.hasLineEnds = true
				}
			}
			if wasShort && len(row.Fields) == l.width { // so that was no total
				t.warnOfShortRows(text.Name)
			}
			wasShort = len(row.Fields) > 1 && len(row.Fields) < l.width
			if wasShort {
				shortRows++
			}
			if shortRows > maxTotals {
				t.warnOfShortRows(text.Name)
			}
			hasOtherWidth = l.width > 0 && len(row.Fields) != l.width
			if !t.take(len(row.Raw)) {
				if text.RefusesTotal && text.FooterLines == 0 {
					mayHaveTotal, err = mayEndWithTotal(t.config, f, source.Size)
				}
				return false, err
			}
			err = ctx.Err()
		}
		return false, err
	})
	if err != nil || !mayHaveTotal {
		return err
	}
	return t.checkLargeFile(ctx, source)
}

// isEmpty reports whether all fields of a row are blank.
func isEmpty(fields [][]byte) bool {
	return !slices.ContainsFunc(fields, func(field []byte) bool { return len(bytes.TrimSpace(field)) > 0 })
}

// hasNoValues reports whether a row is blank, and gives its columns no values. Reading trims only spaces and tabs.
// So another blank, such as a no-break space, is a value if its row is read.
func (l *layout) hasNoValues(fields [][]byte) bool {
	if !isEmpty(fields) {
		return false
	}
	isLeftOut := l.config.SkipEmptyRows && len(fields) > 1
	hasOtherWidth := l.width > 0 && len(fields) != l.width
	hasOtherBlanks := slices.ContainsFunc(fields, func(field []byte) bool { return len(trim(field)) > 0 })
	return isLeftOut || hasOtherWidth || !hasOtherBlanks
}

// checkRepeatedNames names the columns that got a number. It refuses one that would escape the mask of its name.
func (t *typeSample) checkRepeatedNames() error {
	steps, _ := t.setup.Transform.(transform.Steps)
	first := map[string]string{}
	for i, field := range t.found.Fields {
		key := strings.ToLower(strings.TrimSpace(field))
		name, isRepeated := first[key]
		second := t.columns[i].Name
		if !isRepeated || key == "" {
			first[key] = second
			continue
		}
		isMasked := slices.ContainsFunc(steps.Masked(), func(masked string) bool { return strings.EqualFold(masked, name) })
		if isMasked && !steps.Hides(second) {
			return filesource.Fatal(plugins.ReasonHiddenValues, "describe columns", "mask or drop "+second+" too",
				fmt.Errorf("the masked name %q is there twice, so %s would reach the target without a mask", name, second))
		}
		t.warn("infer", remedy.Hint("a transform must name both columns"), "the name %q is there twice, so the second column is %q", name, second)
	}
	return nil
}

// form returns what the format says about numbers. Programs write Hive's delimiter, and spreadsheets the line sep=.
func (t *typeSample) form() infer.Form {
	if t.config.FileType == jsonLines || t.config.FileType == workbook {
		return infer.Form{PointIsUsual: true, HasLiterals: true}
	}
	delimiter := strings.TrimSpace(t.config.format().Delimiter)
	return infer.Form{CommasDivide: delimiter == ",", PointIsUsual: delimiter == "," && !t.hasSeparatorLine || delimiter == textfile.Hive().Delimiter}
}

// maxTypeWarnings keeps a wide file from filling the screen.
const maxTypeWarnings = 5

// warnOfTypes reports the columns that a setting would give another type. Beyond the first ones it makes notes.
func (t *typeSample) warnOfTypes(notes []infer.Note) {
	var others []string
	for i, note := range slices.DeleteFunc(notes, func(n infer.Note) bool { return t.specs[n.Column].Type != "" }) {
		if note.Misfit != "" && t.mayShow(t.columns[note.Column].Name) {
			note.Why += fmt.Sprintf(": %.40q does not fit", note.Misfit)
		}
		t.warn("infer", note.Remedies(), "%s", note.Why)
		if note.Misfit != "" {
			t.findings[len(t.findings)-1].Subject = "column " + t.columns[note.Column].Name
		}
		if i >= maxTypeWarnings {
			t.findings[len(t.findings)-1].Severity = plugins.Note
			others = append(others, t.columns[note.Column].Name)
		}
	}
	if others != nil {
		t.warn("infer", remedy.Hint("%s gives the reason for each", remedy.Command("describe")), "the types of further columns are in doubt: %s", newHeader(others))
	}
}

// mayShow reports whether a message may have a value of a column.
func (t *typeSample) mayShow(column string) bool {
	steps, isKnown := t.setup.Transform.(transform.Steps)
	return t.setup.Transform == nil || isKnown && !steps.Hides(column)
}

// decide gives the columns their types. It drops those that have neither a name nor a value.
func (t *typeSample) decide() error {
	c := t.config
	result, err := t.decideWithEarlier()
	if err != nil {
		return unclear("the types", err)
	}
	t.warnOfTypes(result.Notes)
	if c.DecimalSeparator == "" {
		t.found.DecimalSeparator = result.Spelling.DecimalSeparator
	}
	if c.ThousandsSeparator == "" {
		t.found.ThousandsSeparator = result.Spelling.ThousandsSeparator
	}
	if c.Currency == "" {
		t.found.Currency = result.Spelling.Currency
	}
	if c.Century == 0 {
		t.found.Century = result.Spelling.Century
	}
	if c.DateOrder == "" {
		t.found.DateOrder = result.Spelling.DateOrder
	}
	all, fields, unknown := t.columns, t.found.Fields, maps.Clone(c.FieldTypes)
	t.columns, t.found.Fields, t.found.Places = nil, nil, nil
	parents := c.parentsOf(fields)
	t.found.AmbiguousMarks = map[int]string{}
	for i, spec := range t.specs {
		delete(unknown, all[i].Name)
		if c.everything() {
			if (c.Header && fields[i] == "" || parents[fields[i]]) && t.types.IsEmpty(i) && spec.Type == "" {
				continue
			}
			place := i
			if c.FileType == jsonLines { // a dropped key leaves no gap
				place = len(t.found.Fields)
			}
			t.found.Fields, t.found.Places = append(t.found.Fields, fields[i]), append(t.found.Places, place)
		}
		dialect := t.setup.Dialect
		isInferred := spec.Type == "" && t.isAsked[i]
		if isInferred {
			spec.Type, dialect = result.Types[i], plugins.DialectNative // no tool's rules may round a value
		}
		column, err := describe(spec, i)
		if err != nil {
			return filesource.Fatal(plugins.ReasonConfig, "describe columns", "", err)
		}
		if at := slices.IndexFunc(result.Doubts, func(n infer.Note) bool { return n.Column == i }); at >= 0 {
			t.found.Doubts = append(t.found.Doubts, infer.Note{Column: len(t.columns), Unclear: result.Doubts[at].Unclear})
		}
		if marks := result.AmbiguousMarks[i]; marks != "" {
			t.found.AmbiguousMarks[len(t.columns)] = marks
		}
		if column.IsInferred = isInferred; isInferred && column.Kind != plugins.KindString {
			t.found.Guarded = append(t.found.Guarded, len(t.columns))
		}
		if isInferred && column.Kind == plugins.KindString && t.types.MayBeBase64(i) {
			t.found.Base64 = append(t.found.Base64, len(t.columns))
		}
		column.HasFirstValues = isInferred && t.earlier.HasNoRows
		column.HasCodes = isInferred && column.Kind == plugins.KindString && t.types.HasCodes(i)
		if isInferred && column.Kind == plugins.KindDecimal {
			column.SampledDigits = result.Digits[i]
		}
		t.columns = append(t.columns, textfile.Typed(column, dialect))
	}
	if err := t.checkRepeatedNames(); err != nil {
		return err
	}
	if len(unknown) > 0 {
		names := make([]string, len(t.columns))
		for i, column := range t.columns {
			names[i] = column.Name
		}
		return filesource.Fatal(plugins.ReasonConfig, "describe columns", "",
			fmt.Errorf("fieldTypes has %q, which is none of the columns (%s)", slices.Min(slices.Collect(maps.Keys(unknown))), newHeader(names)))
	}
	return nil
}
