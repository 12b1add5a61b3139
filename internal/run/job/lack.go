package job

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Lack is one kind of objects that the source of a copy has, and its target has not.
type Lack struct {
	// Kind is one of: schemas, tables, columns, views, triggers, routines, events, policies, system versioning, keys, foreign keys,
	// indexes, checks, not-null constraints, limits of types, rules of keys, generated columns, defaults, enums, automatic timestamps,
	// sequences, collations of keys, deferred constraints, partitions. With the kind unknown, Names say why a catalog could not be
	// compared.
	Kind string `json:"kind"`
	// Count counts the missing objects. Names has up to 1,000 of them, as the source calls them.
	Count int      `json:"count"`
	Names []string `json:"names"`
	// Hint says how to get them.
	Hint string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// IsKnown says that the job's last run has reported all these names. For schemas, it has reported any.
	IsKnown bool `json:"known,omitempty"`
	// IsUnasked says that the job does not ask for these objects, and that no row is lost or revealed without them.
	IsUnasked bool `json:"unasked,omitempty"`
}

// LackUnknown is the Kind of what could not be compared, and LackSchemas names schemas that the job leaves out.
const (
	LackUnknown = "unknown"
	LackSchemas = "schemas"
)

// LacksBeyond returns the names that one list has, and another has not. The names of each kind must be sorted.
func LacksBeyond(list, others []Lack) (beyond []Lack) {
	for _, l := range list {
		if at := slices.IndexFunc(others, func(other Lack) bool { return other.Kind == l.Kind }); at >= 0 {
			other := others[at]
			l.Names = slices.DeleteFunc(slices.Clone(l.Names), func(name string) bool {
				place, isKnown := slices.BinarySearch(other.Names, name)
				return isKnown || place == len(other.Names) && other.Count > len(other.Names) // it may be among those without names
			})
			l.Count = len(l.Names)
		}
		if l.Count > 0 {
			beyond = append(beyond, l)
		}
	}
	return beyond
}

// Some joins the first names, and counts the others.
func (l Lack) Some() string {
	const shown = 8
	text := strings.Join(l.Names[:min(len(l.Names), shown)], ", ")
	if l.Count > shown {
		text += fmt.Sprintf(" and %d more", l.Count-shown)
	}
	return text
}

// MaskLacks removes secrets from the errors that a list quotes.
func MaskLacks(list []Lack, mask func(string) string) []Lack {
	for _, l := range list {
		for i, text := range l.Names {
			if l.Kind == LackUnknown {
				l.Names[i] = mask(text)
			}
		}
	}
	return list
}
