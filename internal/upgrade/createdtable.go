package upgrade

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/plugins"
)

// This file knows the tables that earlier releases have created, and the marks that they have left on them.

// CreatedChoice is a type that the user has chosen for a column.
type CreatedChoice struct{ Column, Type string }

// CreatedChoicesInSQL returns the choices that a mark of _weft_created has outside of its field "choices". weft 0.5.0 has stored
// only the names of their columns.
func CreatedChoicesInSQL(mark []byte) (choices []CreatedChoice) {
	names := gjson.GetBytes(mark, "overridden").Array()
	if len(names) == 0 {
		return nil
	}
	types := gjson.GetBytes(mark, "types").Map()
	for _, name := range names {
		choices = append(choices, CreatedChoice{Column: name.String(), Type: types[name.String()].String()})
	}
	return choices
}

// CreatedChoicesInHive has the choices that weft 0.5.0 has stored with a table of Hive, by the name of the column.
type CreatedChoicesInHive map[string]struct {
	Type      string `json:"type"`
	InPlaceOf string `json:"for"`
}

// Find returns the type that was chosen for a column. The choice holds only while weft would give the column the same type
// without it. That is its former type, if it has one.
func (c CreatedChoicesInHive) Find(column, unchosenType string) (chosen string, isFound bool) {
	choice, isFound := c[column]
	return choice.Type, isFound && choice.InPlaceOf == unchosenType
}

// CreatedNameByColumns returns what weft 0.7.0 and earlier releases took for the name of a constraint in SQLite. It returns ""
// for another source, and if some constraint still has that name. suffix is idx, fk or chk.
func CreatedNameByColumns(source *plugins.Definition, suffix string, columns []string) string {
	if source.System != "sqlite" || suffix == "chk" {
		return ""
	}
	name := source.Name + "_" + strings.Join(columns, "_") + map[string]string{"idx": "_key", "fk": "_fkey"}[suffix]
	isIndex := slices.ContainsFunc(source.Indexes, func(index plugins.Index) bool { return strings.EqualFold(index.Name, name) })
	if isIndex || slices.ContainsFunc(source.ForeignKeys, func(k plugins.ForeignKey) bool { return strings.EqualFold(k.Name, name) }) {
		return ""
	}
	return name
}
