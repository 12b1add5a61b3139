package csvreader

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// With missingColumns, files are joined by the names in their headers. The table has the columns of all files, and a
// column is NULL in the rows of a file that lacks it.

// absent is the place of such a column.
const absent = -2

// joinsByName reports whether a file may lack columns.
func (c *Config) joinsByName() bool { return c.MissingColumns != "" }

// SelectMerged returns the edits for tables that are read as one. Files that infer their columns are joined by name,
// as the tables of a database are.
func (s *Saved) SelectMerged(catalogue filesource.Catalogue, tables []plugins.Table, columns []textfile.ColumnSpec) (plugins.Edits, error) {
	edits, err := catalogue.Select(tables)
	if err == nil && len(tables) > 1 && s.Infer && len(columns) == 0 {
		edits["/missingColumns"] = "null"
	}
	return edits, err
}

// addNewColumns adds the columns of a header that no earlier file has.
func (t *typeSample) addNewColumns(f *file) error {
	isFirst := len(t.columns) == 0
	added := t.union.Add(t.found.respell(f.header))
	if isFirst {
		return nil
	}
	if len(t.columns)+len(added) > maxColumns {
		return filesource.Fatal(plugins.ReasonSchema, "infer the types of "+f.path, "list the columns to read in column",
			fmt.Errorf("the files have more than %d columns", maxColumns))
	}
	var names []string
	for _, column := range t.columns {
		names = append(names, column.Name)
	}
	for _, place := range added {
		names = append(names, f.header[place])
		t.found.Fields, t.found.Places = append(t.found.Fields, f.header[place]), append(t.found.Places, place)
	}
	if len(added) == len(f.header) {
		return noCommonColumn(f)
	}
	for _, name := range infer.Names(names)[len(t.columns):] {
		t.addColumn(textfile.ColumnSpec{Name: name})
	}
	return nil
}

// respell returns a header in which order_id has become OrderID, if an earlier file has that name and the job has snakeCase.
func (f *inferred) respell(names []string) []string {
	if !f.MatchesSnakeCase || names == nil || f.Fields == nil {
		return names
	}
	own, known := newHeader(names), newHeader(f.Fields)
	missing := map[string]string{}
	for _, field := range f.Fields {
		if field != "" && own.places(field) == nil {
			missing[spelling.SnakeCase(field)] = field
		}
	}
	names = slices.Clone(names)
	for i, name := range names {
		key := spelling.SnakeCase(name)
		if missing[key] != "" && name != "" && known.places(name) == nil {
			names[i] = missing[key]
			delete(missing, key)
		}
	}
	return names
}

const otherTableHint = "check that it has a header, and the delimiter of the other files; or read it in another job"

// hintForOtherHeader offers to join the files only if that can work.
func (l *layout) hintForOtherHeader(names *header) plugins.Advice {
	isThere := func(name string) bool { return name != "" && names.places(name) != nil }
	if names != nil && l.config.found != nil && !slices.ContainsFunc(l.config.found.Fields, isThere) {
		return remedy.Hint(otherTableHint)
	}
	return filesource.JoinHint
}

// noCommonColumn refuses a file that is probably no part of the table.
func noCommonColumn(f *file) error {
	return filesource.Fatal(plugins.ReasonSchema, "open "+f.name(), otherTableHint,
		fmt.Errorf("its header (%s) has none of the columns", newHeader(f.header)))
}

// checkJoined refuses a file whose rows would have nothing but NULL.
func checkJoined(f *file, places []int) error {
	if slices.Contains(places, absent) && slices.Max(places) < 0 {
		return noCommonColumn(f)
	}
	return nil
}

// refuseUnread refuses a header with a column that a job for all columns would drop.
func refuseUnread(names *header, places []int) error {
	isRead := make([]bool, len(names.names))
	for _, place := range places {
		if place >= 0 {
			isRead[place] = true
		}
	}
	for place, name := range names.names {
		if !isRead[place] && name != "" {
			return fmt.Errorf("the header has the column %q, unlike the first file", name)
		}
	}
	return nil
}
