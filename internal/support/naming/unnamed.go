package naming

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// This file finds the columns of a table for the fields of a file without a header. They go by position, as in COPY
// of PostgreSQL and LOAD DATA of MySQL.

// CountUnnamed returns how many columns at the beginning of a source are called c0, c1 and so on. The readers of files give these
// names to fields that have none.
func CountUnnamed(source []plugins.Column) (n int) {
	for n < len(source) && source[n].Name == fmt.Sprintf("c%d", n) {
		n++
	}
	return n
}

// PlaceUnnamed returns the table's name for each column of a source. columns are those of the table that can be written, in their
// order. A column that the job adds after the fields keeps its name, and the fields take all other columns.
//
// The result is nil if the source has no unnamed fields, if the table has one of their names, or if the numbers differ.
func PlaceUnnamed(source []plugins.Column, columns []string) []string {
	fields, names := CountUnnamed(source), slices.Clone(columns)
	for i, c := range source {
		at := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, c.Name) })
		if (at >= 0) != (i >= fields) {
			return nil
		}
		if at >= 0 {
			names = slices.Delete(names, at, at+1)
		}
	}
	if fields == 0 || len(names) != fields {
		return nil
	}
	for _, c := range source[fields:] {
		names = append(names, c.Name)
	}
	return names
}

// NameByPosition returns a source whose columns have the names that Place gives them. It returns the source itself if Place finds none,
// or if that is no file of a native job.
func NameByPosition(setup plugins.Setup, source []plugins.Column, columns []string) []plugins.Column {
	names := PlaceUnnamed(source, columns)
	if names == nil || setup.Definition != nil || setup.Dialect == plugins.DialectFlinkX || setup.Dialect == plugins.DialectDataX {
		return source
	}
	source = slices.Clone(source)
	for i, name := range names {
		source[i].Name = name
	}
	return source
}
