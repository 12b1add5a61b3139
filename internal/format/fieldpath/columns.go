package fieldpath

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Column returns the column for a field that a job lists. A time without a size takes each fraction of a second.
func Column(name, declared string) (plugins.Column, error) {
	if name == "" || name == "*" {
		return plugins.Column{}, errors.New("each column needs the name of one field")
	}
	c, err := plugins.ParseType(cmp.Or(declared, "string"))
	if err != nil {
		return c, fmt.Errorf("column %s: %w", name, err)
	}
	hasFraction := slices.Contains([]plugins.Kind{plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp}, c.Kind)
	if hasFraction && !strings.Contains(declared, "(") {
		c.Scale = plugins.AnyScale
	}
	c.Name, c.Nullable = name, true
	return c, nil
}

// WarnOfMissing names the fields that the first rows of a source lack, because a misspelt one is only NULL.
func WarnOfMissing(columns []plugins.Column, first *plugins.Batch, isField func(plugins.Column) bool, what string) (found []plugins.Finding) {
	for i, c := range columns {
		if first.Rows > 0 && first.Columns[i].Nulls == first.Rows && isField(c) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "column", Hint: "check its spelling and its case",
				Text: fmt.Sprintf("the field %q is missing or NULL in the first %d %s", c.Name, first.Rows, what)})
		}
	}
	return found
}
