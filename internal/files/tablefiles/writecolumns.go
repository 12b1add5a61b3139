package tablefiles

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/spreadsheet"
	"github.com/weft-hadoop/weft/plugins"
)

// Map implements plugins.Mapper. An append takes the names and types of the files in its folder.
func (w *Writer) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	target, findings, err := w.mapByJob(source)
	if err != nil {
		return nil, nil, err
	}
	if _, err := w.config.newPartitioner(target); err != nil {
		return nil, nil, err
	}
	if err := w.refuseOtherLayout(ctx); err != nil {
		return nil, nil, err
	}
	kept := w.keptFiles(ctx)
	instants, err := w.keepInstants(ctx, kept, source, target)
	if err != nil {
		return nil, nil, err
	}
	findings = withoutWallClocks(findings, instants)
	followed, err := w.followFolder(ctx, kept, source, target)
	if findings = append(findings, followed...); err == nil {
		followed, err = w.followEarlierNumbers(ctx, kept, source, target)
		findings = append(findings, followed...)
	}
	if err == nil {
		followed, err = w.followJSON(ctx, kept, source, target)
		findings = append(findings, followed...)
	}
	if err == nil {
		err = w.followTimeForm(ctx, kept, target)
	}
	if !w.config.writesWorkbook() {
		w.noteBetterTypes(source, target)
	}
	return target, append(findings, w.warnOfJSONTexts(source, target)...), err
}

func (w *Writer) keptFiles(ctx context.Context) keptFiles {
	return sync.OnceValues(func() ([]filesource.File, error) { return w.NewestKept(ctx, filesToTry, w.mayHaveFormat) })
}

// mapByJob matches the job's columns with the reader's by position. If the job lists none, it uses the reader's names
// with Hive types.
func (w *Writer) mapByJob(source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	specs, findings, err := w.listedColumns(source)
	if err != nil {
		return nil, nil, err
	}
	findings = slices.Concat(findings, w.SyncFindings(), w.chooseTypes(source))
	if c := w.config; c.NestedJSON && (c.typed == nil || c.writesWorkbook()) && c.RowFormat != rowsJSON {
		findings = append(findings, plugins.Finding{Severity: plugins.Warn, Key: "nestedJson", Hint: "remove it", Text: "nestedJson has no effect on delimited text and workbooks"})
	}
	target := make([]plugins.Column, len(source))
	for i, column := range source {
		text, remark := w.typeOf(column)
		name, isDeclared := column.Name, w.declaredType(i) != ""
		if len(specs) > 0 {
			name = specs[i].Name
		}
		var sizing *plugins.Sizing
		if isDeclared {
			text, remark = w.declaredType(i), ""
		} else if measured := w.measuredType(column); measured != nil {
			text, _ = hivetype.Of(measured.Column)
			remark, sizing = "", &measured.Sizing
			if measured.IsText {
				text = "STRING"
			}
		}
		to, err := hivetype.Parse(text)
		if err != nil {
			return nil, nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "match columns",
				Err: fmt.Errorf("column %q: %w", name, err)}
		}
		if column.IsInferred && !isDeclared && w.config.typed == nil {
			to, remark = w.config.formOfInferred(column, to), ""
		}
		if w.config.NestedJSON && w.config.RowFormat == rowsJSON && !isDeclared && !column.IsInferred && (column.IsArrayText() || column.Kind == plugins.KindJSON && column.Nested == "") {
			to, remark = plugins.Column{Kind: plugins.KindJSON, Nullable: true, SourceType: "JSON", IsInline: true}, ""
		}
		if w.showsOffset(column) && (!isDeclared || to.Kind == plugins.KindString || to.Kind == plugins.KindTimestamp) {
			to, remark = plugins.Column{Kind: plugins.KindString, Length: to.Length, Nullable: true, SourceType: "STRING", ShowsOffset: true}, ""
		}
		to.Name, to.Rules = name, plugins.RulesOf(w.setup.Dialect, "text")
		if to.Kind == plugins.KindTimestamp && w.config.typed == nil {
			to.Kind = plugins.KindDatetime // text has no zone, and is read in that of the job
		}
		target[i] = hivetype.TakingArrays(w.fit(to, column), column)
		if w.config.typed != nil {
			if column.Kind == plugins.KindBytes {
				remark = "" // only text needs base64
			}
			target[i] = typedfile.Target(w.config.typed, w.setup.Dialect, target[i])
		}
		if w.config.writesWorkbook() && !isDeclared {
			target[i], remark = workbookColumn(column)
			target[i].Name = name
		}
		target[i].Sizing = sizing
		target[i].HasStandardTimes = w.prefersStandardTimes() && parquetfile.HasTimes(target[i])
		if w.keepsKeys() {
			target[i].NameInFiles = name
		}
		if w.config.writesWorkbook() {
			spreadsheet.Watch(&target[i])
		}
		converter, err := plugins.NewConverter(column, target[i], w.setup.Zone)
		if err != nil {
			return nil, nil, err
		}
		lossy := converter.Lossy()
		if target[i].IsInline || sizing != nil { // an array of the server always has a form in JSON, and the plan watches measured numbers
			lossy = ""
		}
		findings = append(findings, remarks(i, target[i], remark, lossy, converter.ReportsLosses())...)
	}
	if w.config.writesWorkbook() {
		return target, findings, w.acceptsWorkbook(target)
	}
	if w.config.typed != nil {
		return target, findings, w.typed().Accepts(target)
	}
	rows, err := w.config.rowFormat(target, true)
	if err != nil {
		return nil, nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "match columns", Err: err}
	}
	if f := w.config.form; rows != nil && (f.dates != nil || f.quote != 0 || f.crlf) {
		findings = append(findings, plugins.Finding{Severity: plugins.Warn, Key: "collectionDelimiter", Hint: "remove it, and nested columns become JSON",
			Text: "each of dateFormat, fileFormat and lineDelimiter has no effect on rows with nested columns"})
	}
	if w.setup.Dialect == plugins.DialectFlinkX && rows == nil && w.config.form.dates == nil && w.config.form.quote == 0 && w.config.text().Null != "" {
		for i, c := range target {
			target[i].KeepsEmpty = c.Kind != plugins.KindString && c.Kind != plugins.KindBytes && c.Kind != plugins.KindJSON
		}
	}
	isText := func(c plugins.Column) bool { return c.Kind == plugins.KindString }
	if w.config.policy == textfile.Keep && w.config.form.quote == 0 && slices.ContainsFunc(source, isText) {
		findings = append(findings, plugins.Finding{Severity: plugins.Note, Key: "onDelimiter", Hint: `set "onDelimiter" to dirty, escape or replace to prevent this`,
			Text: "text with a delimiter or line end in it is written unchanged, as the tool of this job does: readers of the files see too many fields or rows"})
	}
	return target, findings, nil
}

// listedColumns returns the job's columns that get a value of the reader. DataX writes as many fields as a record has, so
// its jobs may list more columns.
func (w *Writer) listedColumns(source []plugins.Column) ([]textfile.ColumnSpec, []plugins.Finding, error) {
	specs := w.config.Column
	switch {
	case len(specs) == 0 || len(specs) == len(source):
		return specs, nil, nil
	case len(specs) > len(source) && w.setup.Dialect == plugins.DialectDataX:
		text := fmt.Sprintf("the reader delivers only %d columns, so the files lack %s. Hive reads NULL there, as after DataX",
			len(source), strings.Join(names(specs[len(source):]), ", "))
		return specs[:len(source)], []plugins.Finding{{Severity: plugins.Warn, OnlyInChecks: true, Reason: plugins.ReasonSchema, Key: "column", Text: text}}, nil
	}
	delivered := make([]string, len(source))
	for i, c := range source {
		delivered[i] = c.Name
	}
	return nil, nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "match columns",
		Err:  fmt.Errorf("the reader delivers %d columns, the writer's column lists %d", len(source), len(specs)),
		Hint: "list one column for each of these, in this order: " + strings.Join(delivered, ", ")}
}

// formOfInferred returns the column of a text file that keeps the texts of an inferred column. usual is that
// of its type. JSON keeps its own types, and numbers keep their places.
func (c *WriterConfig) formOfInferred(from, usual plugins.Column) plugins.Column {
	switch isJSON := c.RowFormat == rowsJSON; {
	case c.form.dates != nil && textfile.IsDated(from.Kind):
		return usual
	case isJSON && from.Kind == plugins.KindDecimal:
		return plugins.Column{Kind: plugins.KindDecimal, Nullable: true, SourceType: "DECIMAL"}
	case isJSON && from.Kind == plugins.KindJSON && c.form.plain:
		return plugins.Column{Kind: plugins.KindJSON, Nullable: true, SourceType: "JSON"}
	case isJSON && (from.Kind == plugins.KindBool || from.Kind == plugins.KindInt64 || from.Kind == plugins.KindFloat64):
		return usual
	}
	return plugins.Column{Kind: plugins.KindString, Nullable: true, SourceType: "STRING"}
}

// showsOffset reports whether a column has instants whose texts may end with their offset. Hive cannot read
// that, and FlinkX and DataX do not write it.
func (w *Writer) showsOffset(from plugins.Column) bool {
	c := w.config
	return from.Kind == plugins.KindTimestamp && c.form.plain && c.typed == nil && c.form.dates == nil && plugins.RulesOf(w.setup.Dialect, "text") == ""
}

// typeOf returns the type of a column for which the job names none.
func (w *Writer) typeOf(c plugins.Column) (text, remark string) {
	switch {
	case c.IsArray() && w.config.NestedJSON && w.config.typed != nil:
		return hivetype.ListOf(c).String(), ""
	case c.Kind == plugins.KindBytes && w.config.form.bytesAsText:
		return "STRING", ""
	case c.Kind == plugins.KindTime && w.setup.Dialect == plugins.DialectDataX && w.config.form.dates != nil:
		return "time(6)", "" // DataX applies dateFormat to that time on 1970-01-01
	case c.Bits == 1 && w.setup.Dialect == plugins.DialectDataX:
		return "BOOLEAN", ""
	case (c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64) && w.setup.Dialect == plugins.DialectDataX && w.config.typed == nil:
		return "STRING", "" // DataX passes on the text that its reader got
	}
	return hivetype.Of(c)
}

// fit sets length and scale of the target column. FlinkX and DataX write texts of any length, and
// times with the digits that each value needs. FlinkX writes all places of a decimal into text files.
func (w *Writer) fit(to, from plugins.Column) plugins.Column {
	if to.Rules == "" {
		return fitScale(to, from)
	}
	if c := w.config; w.setup.Dialect == plugins.DialectFlinkX && c.form.plain && c.typed == nil && c.RowFormat == "" && c.form.dates == nil {
		to = asFlinkXFTP(to, from.Typed())
	}
	switch to.Kind {
	case plugins.KindString:
		to.Length = 0
	case plugins.KindDatetime:
		to.Scale = plugins.AnyScale
	case plugins.KindDecimal:
		if w.setup.Dialect == plugins.DialectFlinkX && w.config.typed == nil && to.Precision > 0 {
			more := max(placesOf(from)-to.Scale, 0) // Hive rounds when it reads the file
			to.Precision, to.Scale = to.Precision+more, to.Scale+more
		}
	}
	return to
}

// asFlinkXFTP returns the type that gives the text of FlinkX's ftpwriter. Unlike hdfswriter, it adds no
// milliseconds to a time in a string, and writes a decimal with the places that the value has.
func asFlinkXFTP(to, from plugins.Column) plugins.Column {
	switch {
	case to.Kind == plugins.KindString && (from.Kind == plugins.KindDatetime || from.Kind == plugins.KindTimestamp):
		to.Kind, to.Length = plugins.KindDatetime, 0
	case to.Kind != plugins.KindDecimal:
	case from.Kind == plugins.KindDecimal:
		to.Kind, to.Precision, to.Scale = plugins.KindString, 0, 0
	case from.Kind == plugins.KindFloat32 || from.Kind == plugins.KindFloat64:
		to.Kind, to.Precision, to.Scale, to.Rules = from.Kind, 0, 0, textfile.BigDecimalRules
	default:
		to.Precision, to.Scale, to.Rules = 0, 0, textfile.BigDecimalRules
	}
	return to
}

// placesOf returns how many digits after the point a HiveDecimal keeps of the values of c.
func placesOf(c plugins.Column) int {
	const most = 38
	switch {
	case c.Kind == plugins.KindInt64, c.Kind == plugins.KindUint64:
		return 0
	case c.Kind == plugins.KindDecimal && c.Precision > 0:
		return min(c.Scale, most)
	}
	return most
}

// fitScale limits the fractional seconds to those of the source, to avoid trailing zeros.
func fitScale(to, from plugins.Column) plugins.Column {
	if to.Kind != plugins.KindDatetime {
		return to
	}
	switch from.Kind {
	case plugins.KindDate:
		to.Scale = 0
	case plugins.KindDatetime, plugins.KindTimestamp:
		if from.Scale != plugins.AnyScale || to.Scale == 6 {
			to.Scale = min(to.Scale, from.Scale)
		}
	}
	return to
}

func remarks(i int, to plugins.Column, remark, lossy string, isReported bool) []plugins.Finding {
	var findings []plugins.Finding
	key := fmt.Sprintf("column[%d]", i)
	if remark != "" {
		findings = append(findings, plugins.Finding{Severity: plugins.Note, Reason: plugins.ReasonSchema, Key: key,
			Text: fmt.Sprintf("column %q: %s", to.Name, remark), Subject: "column " + to.Name, Detail: remark})
	}
	if lossy != "" {
		findings = append(findings, plugins.Finding{Severity: plugins.Warn, OnlyInChecks: isReported, Reason: plugins.ReasonSchema, Key: key,
			Text: fmt.Sprintf("column %q: %s", to.Name, lossy), Subject: "column " + to.Name, Detail: lossy})
	}
	return findings
}
