package metastore

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// Constraints are the rules that Hive's INSERT applies to a table, and the NOT NULL rules that it does not apply.
type Constraints struct {
	// Defaults has the HiveQL of each DEFAULT, by the name of its column.
	Defaults map[string]string
	NotNull  []string
	// Checks are the conditions of CHECK.
	Checks []string
	// DisabledNotNull are the columns whose NOT NULL only informs.
	DisabledNotNull []string
}

// Constraints returns the constraints of a table. Servers before Hive 3 have none.
func (c *Client) Constraints(ctx context.Context, t *Table) (Constraints, error) {
	const column, expression = 4, 5
	found := Constraints{Defaults: map[string]string{}}
	for _, kind := range []struct {
		method  string
		enabled int16
		add     func(column, expression string)
		// disabled, if not nil, gets the columns of the disabled constraints.
		disabled *[]string
	}{
		{"get_default_constraints", 7, func(column, value string) { found.Defaults[column] = value }, nil},
		{"get_not_null_constraints", 6, func(column, _ string) { found.NotNull = append(found.NotNull, column) }, &found.DisabledNotNull},
		{"get_check_constraints", 7, func(_, condition string) { found.Checks = append(found.Checks, condition) }, nil},
	} {
		r, err := c.call(ctx, "get the constraints of "+t.String(), method{kind.method, []string{metaException, noSuchObject}}, t.constraintRequest())
		if lacksMethod(err) {
			continue
		}
		if err != nil {
			return found, err
		}
		for _, s := range r.Struct(0).Structs(1) {
			name := strings.ToLower(s.String(column))
			if s.Get(kind.enabled) == true {
				kind.add(name, s.String(expression))
			} else if kind.disabled != nil {
				*kind.disabled = append(*kind.disabled, name)
			}
		}
	}
	return found, nil
}

// tableCatalog is the field of Table that names its catalog.
const tableCatalog = 17

// constraintRequest is the argument of the methods that get constraints, except for the primary key.
func (t *Table) constraintRequest() thrift.Struct {
	return thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: t.raw.String(tableCatalog)}, {ID: 2, Value: t.Database}, {ID: 3, Value: t.Name}}}}
}
