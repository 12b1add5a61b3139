package sqoop

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// noMarker is a text for NULL that no file has.
const noMarker = "\x00unused\x00"

// extraField names the first field that a line must not have.
const extraField = "extra field"

// readText sets the reader of --export-dir. Fields go into the columns by position, and missing ones are NULL.
//
// Sqoop drops the fields after the last column. But a value with the delimiter also adds a field, and moves the later values
// into wrong columns. So such a row is dirty. The reader of "*" does that if the first lines have a field for each column.
// Otherwise an expression does it, which is slower, and hides the values of a dirty row.
func (t *translation) readText(ctx context.Context, load *Load, path string, columns []column) ([]exportedValue, error) {
	form, err := t.formOfCommand()
	if err != nil {
		return nil, err
	}
	files := Side{"hdfs", Settings{"path": []string{path}, "fieldDelimiter": form.delimiter}}
	if err := t.fitToFiles(ctx, &form, files, columns); err != nil {
		return nil, err
	}
	files = files.with(form.settings())
	load.Reader = files.with(Settings{"missingColumns": "null"})
	load.Writer.Settings["emptyAsNull"] = true
	fields, err := t.chooseFields(ctx, load, files, columns)
	if err != nil {
		return nil, err
	}
	ofReader := form.nullOfReader(columns, load.Where != "")
	load.Reader.Settings["nullFormat"] = ofReader
	values := make([]exportedValue, len(columns))
	for i, c := range columns {
		c.Name = fields[i]
		values[i] = exportedValue{source: c, expression: form.fieldValue(c, i, ofReader), selected: textField(c.Name, i)}
	}
	return values, nil
}

// textForm says how the files of an export spell their values.
type textForm struct {
	delimiter, escape string
	// quote and rowFormat are empty for fields without quotes.
	quote, rowFormat string
	// ofString and ofOther are the command's texts for NULL.
	ofString, ofOther string
	// ofTable is the text for NULL of the Hive table that has the files; nil if the command alone counts.
	ofTable *string
	// escapesNull says that Sqoop has written files. It escapes its text for NULL like a value, which weft and Hive do not.
	escapesNull bool
	encoding    string
	headerLines int
	// base64Fields has the places of the fields in which a binary value may be Base64, as in a BINARY column of Hive.
	base64Fields []int
}

// formOfCommand returns the form that the options describe.
func (t *translation) formOfCommand() (form textForm, err error) {
	if err := t.checkLineEnd(t.inputOption("lines-terminated-by")); err != nil {
		return form, err
	}
	if form, err = t.formOf(t.inputOption); err != nil {
		return form, err
	}
	for _, name := range []string{"null-string", "null-non-string"} {
		if t.has(name) && !t.has("input-"+name) {
			t.warn("use --input-"+name, "--%s has no effect in an export, as in Sqoop", name)
		}
	}
	if form.ofString, err = t.javaText("input-null-string", sqoopNull); err != nil {
		return form, err
	}
	form.ofOther, err = t.javaText("input-null-non-string", sqoopNull)
	return form, err
}

// quoteOptions are named like their row formats. The later one counts.
var quoteOptions = []string{"optionally-enclosed-by", "enclosed-by"}

// formOf returns the delimiter, the escape character and the quote. option returns the option that counts for one of an import.
func (t *translation) formOf(option func(string) string) (form textForm, err error) {
	if form.delimiter, err = t.character(option("fields-terminated-by"), ","); err != nil {
		return form, err
	}
	if name := option("escaped-by"); !noCharacter().MatchString(t.Options[name]) {
		form.escape, err = t.character(name, "")
	}
	for _, ofImport := range quoteOptions {
		if name := option(ofImport); err == nil && t.has(name) && !noCharacter().MatchString(t.Options[name]) {
			form.rowFormat = strings.TrimSuffix(ofImport, "-by")
			form.quote, err = t.character(name, "")
		}
	}
	return form, err
}

// noCharacter matches the character with the code 0, which means none in Sqoop.
var noCharacter = lazyregexp.New(`^\\0x?0*$`)

// settings returns the settings with which the reader finds the fields of a line.
func (f textForm) settings() Settings {
	settings := Settings{}
	if f.escape != "" {
		settings["escapeChar"] = f.escape
	}
	if f.quote != "" {
		settings["rowFormat"], settings["quoteChar"] = f.rowFormat, f.quote
	}
	if f.encoding != "" {
		settings["encoding"] = f.encoding
	}
	if f.headerLines > 0 {
		settings["headerLines"] = f.headerLines
	}
	return settings
}

// nullOfReader returns the text of which the reader makes NULL. Expressions look for the others.
func (f textForm) nullOfReader(columns []column, checksExtraField bool) string {
	text := f.ofString
	if f.ofTable != nil {
		text = *f.ofTable
	}
	// The reader must not make NULL of an extra field, nor of an empty binary value. But only the reader can tell NULL from
	// the same text with an escape character in it.
	hidesField := checksExtraField && (f.escape == "" || f.quote != "")
	hidesBytes := text == "" && slices.ContainsFunc(columns, func(c column) bool { return c.Kind == plugins.KindBytes })
	if hidesField || hidesBytes {
		return strings.ReplaceAll(noMarker, f.delimiter, "")
	}
	return text
}

func textField(name string, place int) Settings {
	return Settings{"name": name, "index": place, "type": "string"}
}

// chooseFields gives the reader its columns, and returns their names.
func (t *translation) chooseFields(ctx context.Context, load *Load, files Side, columns []column) (fields []string, err error) {
	if t.DropsExtraFields {
		return listFields(load, columns), nil
	}
	if fields, err = t.site.Fields(ctx, load.Reader); err != nil {
		return nil, err
	}
	width := countFields(fields)
	if width < len(columns) {
		load.Where = fmt.Sprintf("cast(concat('x', `%s`) as int) is null", extraField) // the cast fails for each text
		load.Drop = []string{extraField}
		return listFields(load, append(slices.Clone(columns), column{Column: plugins.Column{Name: extraField}})), nil
	}
	load.Reader.Settings["column"] = []string{"*"}
	load.Drop, load.Rename = fields[len(columns):], Settings{}
	for i, c := range columns {
		load.Rename[fields[i]] = c.Name
	}
	return fields, t.checkWidth(ctx, files, width, len(columns))
}

// listFields lets the reader take one field for each column, and returns their names.
func listFields(load *Load, columns []column) (names []string) {
	var listed []any
	for i, c := range columns {
		names = append(names, c.Name)
		listed = append(listed, textField(c.Name, i))
	}
	load.Reader.Settings["column"] = listed
	return names
}

// countFields returns how many of the columns of "*" are fields of a line. Those of partition folders follow them.
func countFields(names []string) (count int) {
	for count < len(names) && names[count] == fmt.Sprint("c", count) {
		count++
	}
	return count
}

// checkWidth refuses lines with more fields than columns. Only --columns may leave out fields, and only those that most of
// the first lines have.
func (t *translation) checkWidth(ctx context.Context, files Side, width, columns int) error {
	if width <= columns {
		return nil
	}
	const hint = "--drop-extra-fields loads the first fields of each line, as Sqoop does"
	switch usual, err := t.site.Fields(ctx, files); {
	case err != nil:
		return err
	case countFields(usual) != width:
		return refuse("--export-dir", "a value may have the delimiter; "+hint, "its first line has %d fields, but most others have %d", width, countFields(usual))
	case !t.has("columns"):
		return refuse("--export-dir", "add the missing columns to the table; or "+hint, "its lines have %d fields, but the table has %d columns", width, columns)
	}
	t.warn("--drop-extra-fields turns this warning off", "the lines have %d fields, and --columns takes the first %d, as in Sqoop", width, columns)
	return nil
}

// inputOption returns the option that counts in an export. One for output stands in for a missing one for input.
func (t *translation) inputOption(name string) string {
	if t.has("input-" + name) {
		return "input-" + name
	}
	return name
}

// fieldValue returns the expression that reads a field as Sqoop does, except that an empty binary value stays one. The
// reader has already made NULL of ofReader.
func (f textForm) fieldValue(c column, place int, ofReader string) string {
	value, marker := c.name(), f.ofOther
	if c.isString {
		marker = f.ofString
	}
	var markers []string
	if isBlankNull := marker == "" && !c.isString && c.Kind != plugins.KindBytes; !isBlankNull { // emptyAsNull does that
		markers = append(markers, marker)
	}
	if f.ofString != "" { // as the reader does if it has this text
		markers = append(markers, f.ofString)
	}
	if f.ofTable != nil {
		markers = append(markers, *f.ofTable)
	}
	for i, text := range markers {
		// Sqoop writes \N as \\N. From weft and Hive that is a value, but only a string can have it.
		isEscaped := f.escape != "" && strings.Contains(text, f.escape) && (f.escapesNull || !c.isString)
		if (text != ofReader || isEscaped) && !slices.Contains(markers[:i], text) {
			value = fmt.Sprintf("nullif(%s, %s)", value, textLiteral(text))
		}
	}
	switch {
	case c.Kind == plugins.KindBytes && slices.Contains(f.base64Fields, place):
		return fmt.Sprintf("case when %s rlike '%s' then %s else unbase64(%[1]s) end", value, hexBytes, fromHex(value))
	case c.Kind == plugins.KindBytes:
		return fromHex(value)
	case c.isBoolean:
		return fromFlag(value)
	}
	return value
}

// hexBytes matches a binary value as Sqoop writes it. No text in Base64 looks like that, because it has a multiple of four
// characters, and no space.
const hexBytes = `^[0-9a-f]{2}( [0-9a-f]{2})*$`

func fromHex(text string) string { return fmt.Sprintf("unhex(replace(%s, ' ', ''))", text) }

// fromFlag returns the expression that makes 1 and 0 of Sqoop's words for a flag.
func fromFlag(text string) string {
	return fmt.Sprintf("case when lower(%s) in ('true', 't', 'yes', 'on') then '1' when lower(%[1]s) in ('false', 'f', 'no', 'off') then '0' else nullif(%[1]s, '') end", text)
}
