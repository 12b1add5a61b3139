package sqoop

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// isFlag reports whether Sqoop holds a column as a Boolean, and so writes true and false.
func (t *translation) isFlag(c plugins.Column) (bool, error) {
	if t.system.plugin != mysql || !strings.HasPrefix(c.SourceType, "tinyint(1)") { // it may be unsigned
		isComputedBit := c.Bits < 0 && !strings.Contains(c.SourceType, "var") // PostgreSQL tells no length for an expression
		return c.Kind == plugins.KindBool || c.List == nil && (c.Bits == 1 || isComputedBit), nil
	}
	value, isSet := t.exactParameters()["tinyInt1isBit"]
	switch strings.ToLower(value) {
	case "true", "yes":
		return true, nil
	case "false", "no":
		return false, nil
	}
	if isSet && value != "" {
		return false, refuse("tinyInt1isBit in --connect", "write true or false", "Sqoop's driver does not take the value %q", value)
	}
	if _, isMisspelled := t.urlParameters()["tinyint1isbit"]; isMisspelled && !isSet {
		t.warn("write it as tinyInt1isBit", "the name of tinyInt1isBit in --connect has another case, so it has no effect, as in Sqoop")
	}
	return true, nil
}

// inDigits returns a flag that is written as 1 and 0.
func (c column) inDigits() column {
	c.isBoolean, c.isString = false, c.Kind == plugins.KindString
	return c
}

// rowsToTry limits the rows in which the spelling of a flag is searched. It may be NULL in all of them.
const rowsToTry = 100_000

// keepDigitsOfFolder lets an append write a flag as 1 and 0 if the oldest files of its folder do, because no
// reader of the folder would understand both spellings.
func (t *translation) keepDigitsOfFolder(ctx context.Context, folder string, columns []column) error {
	mayHaveDigits := func(c column) bool { return c.isBoolean && c.Kind != plugins.KindBool }
	if t.usesDump() || !slices.ContainsFunc(columns, mayHaveDigits) {
		return nil
	}
	entries, err := t.site.List(ctx, folder)
	if err != nil {
		return err
	}
	files := slices.DeleteFunc(entries, func(entry fsys.Info) bool { return entry.Dir || !IsData(entry) })
	slices.SortStableFunc(files, func(a, b fsys.Info) int { return a.ModTime.Compare(b.ModTime) })
	var paths []string
	for _, file := range files[:min(len(files), filesToTry)] {
		paths = append(paths, strings.TrimSuffix(folder, "/")+"/"+file.Name)
	}
	for i, c := range columns {
		if !mayHaveDigits(c) {
			continue
		}
		hasDigits, err := t.hasDigits(ctx, paths, c, i)
		if err != nil {
			return err
		}
		if hasDigits {
			columns[i] = c.inDigits()
			class := map[bool]string{true: "String", false: "Integer"}[columns[i].isString]
			t.warn("--map-column-java "+c.Name+"="+class+" turns this warning off, and a new folder gets Sqoop's true and false",
				"column %s stays 1 and 0, as in the oldest files of %s", c.Name, folder)
		}
	}
	return nil
}

// hasDigits reports whether the first value of a flag in these files is a number. place is the position of its field.
func (t *translation) hasDigits(ctx context.Context, paths []string, c column, place int) (hasDigits bool, err error) {
	if t.fileType() != "" && len(paths) > 0 {
		stored, err := t.site.Columns(ctx, Side{"hdfs", Settings{"path": paths[:1], "fileType": t.fileType(), "column": []string{"*"}}})
		i := findColumn(stored, c.Name)
		return i >= 0 && stored[i].Kind != plugins.KindBool, err
	}
	form, err := t.formOfImport()
	if err != nil {
		return false, err
	}
	reader := Side{"hdfs", form}.with(Settings{"column": []any{textField(c.Name, place)}, "missingColumns": "null"})
	if _, reader.Settings["nullFormat"], err = t.nullTexts(sqoopNull); err != nil { // it may be 0
		return false, err
	}
	rows, isKnown := 0, false
	for _, path := range paths {
		err := t.site.Scan(ctx, Load{Reader: reader.with(Settings{"path": []string{path}})}, func(row [][]byte) bool {
			text := string(row[0])
			hasDigits = text == "0" || text == "1"
			isKnown = hasDigits || text == "true" || text == "false"
			rows++
			return !isKnown && rows < rowsToTry
		})
		if err != nil || isKnown || rows >= rowsToTry {
			return hasDigits, err
		}
	}
	return false, nil
}
