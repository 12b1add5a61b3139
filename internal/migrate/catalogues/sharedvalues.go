package catalogues

import (
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Conceals reports whether a job hides columns in a way that weft guards.
func Conceals(one *job.Spec) bool {
	return one.Dialect == plugins.DialectNative && len(transform.Steps(one.Transforms).Concealed()) > 0
}

// RefuseSharedValues refuses a job that masks or drops a column if another column of the same row shows its values.
// program has its steps, compiled for the columns of the source.
func RefuseSharedValues(one *job.Spec, program *transform.Program, columns []plugins.Column, layouts []plugins.Layout) error {
	if len(layouts) == 0 {
		return nil
	}
	r := sourceRow{hidden: program.Hidden(), isReplaced: map[int]bool{}}
	concealed := transform.Steps(one.Transforms).Concealed()
	for i, c := range columns {
		r.names = append(r.names, c.Name)
		if !r.shows(c.Name) && hasName(concealed, c.Name) {
			r.secrets = append(r.secrets, i)
		}
	}
	for i := range program.Columns {
		r.isReplaced[program.SourceOf(i)] = program.IsComputed(i)
	}
	for _, layout := range layouts {
		for _, secret := range r.secrets {
			if other, how := r.findShown(layout, secret); other != "" {
				return leak(r.names[secret], AdviceToDecide(one, other), "the column %s %s", other, how)
			}
		}
	}
	return nil
}

// AdviceToDecide says how the job of one table hides some columns, or keeps them.
func AdviceToDecide(one *job.Spec, columns ...string) plugins.Advice {
	table := ""
	if one.Table != nil && len(one.Table.Sources) == 1 {
		table = one.Table.Sources[0].Name
	}
	var keeps []plugins.Advice
	for _, name := range columns {
		keeps = append(keeps, remedy.Hint("%s", keepColumn(table, name)))
	}
	return remedy.Hint("mask or drop %s too. %s: %s", strings.Join(columns, ", "), asItIs, remedy.Join(" ", keeps...))
}

// sourceRow has the columns of a reader, and what the job does to them.
type sourceRow struct {
	names []string
	// hidden are dropped, or have any expression. secrets are the indexes of those that are dropped, masked or blanked.
	hidden     []string
	secrets    []int
	isReplaced map[int]bool
}

func (r sourceRow) shows(name string) bool {
	return slices.Contains(r.names, name) && !slices.Contains(r.hidden, name)
}

// findShown returns a column that shows values of a secret one, and how it gets them; "" if there is none.
func (r sourceRow) findShown(layout plugins.Layout, secret int) (name, how string) {
	for i, path := range layout.Paths {
		switch own := layout.Paths[secret]; {
		case !contains(path, own) && !contains(own, path), !r.shows(r.names[i]):
		case len(path) == len(own):
			return r.names[i], "reads the same field"
		case len(path) < len(own):
			return r.names[i], "contains it"
		case r.hidesParts(layout.Paths, secret):
			return r.names[i], "is a part of it"
		}
	}
	var generated []inventory.Object
	for _, name := range slices.Sorted(maps.Keys(layout.Generated)) {
		generated = append(generated, inventory.Object{Name: name, Detail: layout.Generated[name]})
	}
	computed := generatedFrom(generated, r.names[secret])
	if layout.Query != "" {
		query := newWays()
		query.add([]inventory.Object{{Kind: inventory.Views, Detail: layout.Query}}, true)
		computed = append(computed, query.computedFrom(keyOf("", ""), r.names[secret], r.names, !layout.PicksByName)...)
	}
	if at := slices.IndexFunc(computed, r.shows); at >= 0 {
		return computed[at], "is computed from it"
	}
	return "", ""
}

// hidesParts reports whether all fields inside a secret column are secret too. They are not if the job says which of
// them are, or if it only drops the whole record from which it takes them.
func (r sourceRow) hidesParts(paths [][]string, secret int) bool {
	own := paths[secret]
	isDroppedWhole := len(own) == 1 && !r.isReplaced[secret]
	return !isDroppedWhole && !slices.ContainsFunc(r.secrets, func(other int) bool {
		return len(paths[other]) > len(own) && contains(own, paths[other])
	})
}

// contains reports whether a path leads to another one, or is equal to it.
func contains(outer, inner []string) bool {
	return len(outer) > 0 && len(outer) <= len(inner) && slices.Equal(outer, inner[:len(outer)])
}
