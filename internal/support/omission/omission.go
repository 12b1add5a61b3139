// Package omission reads and changes the list of what a table has, and its plugins.Definition cannot express.
//
// A definition has each omission twice: as a text in Omitted, and with its kind and name in Omissions. The functions of
// this package keep both lists equal. Code decides by kind and name, and only prints the text.
package omission

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Kind says which part of a table an omission concerns.
type Kind = plugins.OmissionKind

// The kinds of omissions. Plans store these values.
const (
	// Other is only reported.
	Other Kind = "other"

	// These have no name.
	PrimaryKey Kind = "primary_key"
	ChildRows  Kind = "child_rows" // the table is read with the rows of the tables that inherit from it

	// These have the name of the object.
	Index      Kind = "index"
	ForeignKey Kind = "foreign_key"
	Check      Kind = "check"
	Column     Kind = "column"

	// These have the name of their column.
	Type       Kind = "type"
	Collation  Kind = "collation"
	Default    Kind = "default"
	Expression Kind = "expression" // of a generated column
	Sequence   Kind = "sequence"   // the account may not read its state

	// NotNull has a short list of columns as its name.
	NotNull Kind = "not_null"
)

// subjects has the words before the name in the text of each kind.
var subjects = map[Kind]string{
	PrimaryKey: "primary key",
	ChildRows:  "child tables",
	Index:      "index ",
	ForeignKey: "foreign key ",
	Check:      "check constraint ",
	Column:     "column ",
	Type:       "type of column ",
	Collation:  "collation of column ",
	Default:    "default of column ",
	Expression: "expression of column ",
	Sequence:   "counter of column ",
	NotNull:    "NOT NULL of ",
}

// New returns an omission whose text names the object and the reason: "index i: it has an expression".
func New(kind Kind, name, why string) plugins.Omission {
	return plugins.Omission{Kind: kind, Name: name, Why: why, Text: subjects[kind] + name + ": " + why}
}

// Subject names the object of an omission as its text does: "index i".
func Subject(o plugins.Omission) string { return subjects[o.Kind] + o.Name }

// Note returns an omission of the kind Other.
func Note(text string) plugins.Omission { return plugins.Omission{Kind: Other, Text: text} }

// All returns the omissions of a definition in a new list. d may be nil.
func All(d *plugins.Definition) []plugins.Omission {
	if d == nil {
		return nil
	}
	list := make([]plugins.Omission, len(d.Omitted))
	for i := range list {
		list[i] = at(d, i, "")
	}
	return list
}

// at returns omission i of a definition. likelyName helps to read a text that has no typed omission.
func at(d *plugins.Definition, i int, likelyName string) plugins.Omission {
	if i < len(d.Omissions) && d.Omissions[i].Text == d.Omitted[i] {
		return d.Omissions[i]
	}
	return readPlainText(d.Omitted[i], likelyName)
}

// Find returns the first omission of a kind that concerns a name. d may be nil.
func Find(d *plugins.Definition, kind Kind, name string) (_ plugins.Omission, isFound bool) {
	if d == nil {
		return plugins.Omission{}, false
	}
	for i := range d.Omitted {
		if o := at(d, i, name); o.Kind == kind && o.Name == name {
			return o, true
		}
	}
	return plugins.Omission{}, false
}

// Has reports whether an omission of a kind concerns a name. d may be nil.
func Has(d *plugins.Definition, kind Kind, name string) bool {
	_, isFound := Find(d, kind, name)
	return isFound
}

// HasKind reports whether a definition has any omission of a kind. d may be nil.
func HasKind(d *plugins.Definition, kind Kind) bool {
	return slices.ContainsFunc(All(d), func(o plugins.Omission) bool { return o.Kind == kind })
}

// Add appends omissions to a definition. Copies of the definition keep their lists.
func Add(d *plugins.Definition, more ...plugins.Omission) { set(d, append(All(d), more...)) }

// Remove removes the omissions of a kind that concern a name. Copies of the definition keep their lists.
func Remove(d *plugins.Definition, kind Kind, name string) {
	var kept []plugins.Omission
	for i := range d.Omitted {
		if o := at(d, i, name); o.Kind != kind || o.Name != name {
			kept = append(kept, o)
		}
	}
	set(d, kept)
}

// RemoveKind removes all omissions of a kind. Copies of the definition keep their lists.
func RemoveKind(d *plugins.Definition, kind Kind) {
	set(d, slices.DeleteFunc(All(d), func(o plugins.Omission) bool { return o.Kind == kind }))
}

func set(d *plugins.Definition, list []plugins.Omission) {
	d.Omitted, d.Omissions = nil, nil
	for _, o := range list {
		d.Omitted = append(d.Omitted, o.Text)
		d.Omissions = append(d.Omissions, o)
	}
}
