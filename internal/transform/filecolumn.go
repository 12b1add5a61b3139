package transform

import (
	"slices"
	"strings"
)

// FileColumn returns the column of the result that has exactly the value of source_file(); "" if there is none.
func (steps Steps) FileColumn() (name string) {
	isIt := func(other string) bool { return strings.EqualFold(other, name) }
	for _, step := range steps {
		if len(step.Keep) > 0 && !slices.ContainsFunc(step.Keep, isIt) || step.IsSelect {
			name = ""
		}
		for _, c := range step.Columns {
			if strings.EqualFold(strings.ReplaceAll(c.Expression, " ", ""), "source_file()") {
				name = c.Name
			} else if isIt(c.Name) {
				name = ""
			}
		}
		if slices.ContainsFunc(step.Drop, isIt) {
			name = ""
		}
		if at := slices.IndexFunc(step.Rename, func(r Rename) bool { return isIt(r.From) }); at >= 0 {
			name = step.Rename[at].To
		}
	}
	return name
}
