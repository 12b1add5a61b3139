package sqoop

import (
	"context"
	"fmt"
	"slices"
	"strings"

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
func (t *translation) readText(ctx context.Context, load *Load, columns []column) error {
	path, err := t.site.Path(ctx, t.Options["export-dir"])
	if err != nil {
		return err
	}
	if err := t.checkLineEnd(t.inputOption("lines-terminated-by")); err != nil {
		return err
	}
	delimiter, err := t.character(t.inputOption("fields-terminated-by"), ",")
	if err != nil {
		return err
	}
	var markers [2]string
	for i, name := range []string{"null-string", "null-non-string"} {
		if t.has(name) && !t.has("input-"+name) {
			t.warn("use --input-"+name, "--%s has no effect in an export, as in Sqoop", name)
		}
		if markers[i], err = t.javaText("input-"+name, sqoopNull); err != nil {
			return err
		}
	}
	files := Side{"hdfs", Settings{"path": []string{path}, "fieldDelimiter": delimiter}}
	load.Reader = files.with(Settings{"missingColumns": "null"})
	load.Writer.Settings["emptyAsNull"] = true
	fields, err := t.chooseFields(ctx, load, files, columns)
	if err != nil {
		return err
	}
	// The reader must not make NULL of an extra field, nor of an empty binary value.
	ofReader := markers[0]
	if load.Where != "" || ofReader == "" && slices.ContainsFunc(columns, func(c column) bool { return c.Kind == plugins.KindBytes }) {
		ofReader = strings.ReplaceAll(noMarker, delimiter, "")
	}
	load.Reader.Settings["nullFormat"] = ofReader
	for i, c := range columns {
		c.Name = fields[i]
		load.replace(c, fieldValue(c, markers[0], markers[1], ofReader))
	}
	return nil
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
		listed = append(listed, Settings{"name": c.Name, "index": i, "type": "string"})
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

// fieldValue returns the expression that reads a field as Sqoop does, except that an empty binary value stays one. ofString
// and ofOther are the texts for NULL. The reader has already made NULL of ofReader.
func fieldValue(c column, ofString, ofOther, ofReader string) string {
	value, marker := c.name(), ofOther
	if c.isString {
		marker = ofString
	}
	isBlankNull := marker == "" && !c.isString && c.Kind != plugins.KindBytes // emptyAsNull does that
	if marker != ofReader && !isBlankNull {
		value = fmt.Sprintf("nullif(%s, %s)", value, textLiteral(marker))
	}
	if ofString != marker && ofString != ofReader && ofString != "" { // as the reader does if it has this text
		value = fmt.Sprintf("nullif(%s, %s)", value, textLiteral(ofString))
	}
	switch {
	case c.Kind == plugins.KindBytes:
		return fmt.Sprintf("unhex(replace(%s, ' ', ''))", value)
	case c.isBoolean:
		return fmt.Sprintf("case when lower(%s) in ('true', 't', 'yes', 'on') then '1' when lower(%[1]s) in ('false', 'f', 'no', 'off') then '0' else nullif(%[1]s, '') end", value)
	}
	return value
}
