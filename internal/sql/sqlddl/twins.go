package sqlddl

import (
	"fmt"
	"slices"
	"strings"
)

// Twins returns the names of the indexes or checks of a table that are like the one with a name in another table. Both
// come from Dialect.Inspect. A staging table has the parts of its target, but some servers give them other names.
func (t *Table) Twins(other *Table, name string) (names []string) {
	shape, own := other.shapes()[name], t.shapes()
	for twin := range own {
		if own[twin] == shape && twin != name {
			names = append(names, twin)
		}
	}
	if slices.Sort(names); shape != "" && own[name] == shape {
		names = slices.Insert(names, 0, name)
	}
	return names
}

// shapes describes the indexes and checks without their names.
func (t *Table) shapes() map[string]string {
	shapes := map[string]string{}
	for _, index := range t.Indexes {
		shapes[index.Name] = fmt.Sprintf("%t %q %q", index.Unique, index.Method, ColumnsOf(index))
	}
	for _, r := range t.Rules {
		shapes[r.Name] = r.Kind + " " + r.Text
		if head, body, ok := strings.Cut(r.Text, " USING "); ok && r.Kind != RuleCheck { // CREATE INDEX has the names before that
			shapes[r.Name] = fmt.Sprintf("%t %s", strings.HasPrefix(head, "CREATE UNIQUE "), body)
		}
	}
	return shapes
}
