package postgresql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// withCasts casts every field to a type with a decoder. Plain names are cast in place. Otherwise the
// list is unchanged, and outer wraps the query of a page, ordered by the first keys columns.
func withCasts(s sqlread.Selection, fields []field, keys int) (_ sqlread.Selection, outer func(query string) string) {
	names, list := make([]string, len(fields)), make([]string, len(fields))
	needed, inPlace := false, len(s.List) == len(fields)
	for i, f := range fields {
		names[i] = fmt.Sprintf("c%d", i+1)
		shape := shapeOf(f.oid)
		list[i] = shape.before + names[i] + shape.after
		if shape.before == "" {
			continue
		}
		needed = true
		if inPlace {
			_, inPlace = quotes.Unquote(s.List[i])
		}
	}
	switch {
	case !needed:
		return s, nil
	case inPlace:
		own := slices.Clone(s.List)
		for i, f := range fields {
			shape := shapeOf(f.oid)
			own[i] = shape.before + own[i] + shape.after
		}
		s.List = own
		return s, nil
	}
	order := ""
	if keys > 0 {
		order = " ORDER BY weft_rows." + strings.Join(names[:keys], ", weft_rows.")
	}
	return s, func(query string) string {
		return "SELECT " + strings.Join(list, ", ") + " FROM " + sqltext.Parenthesize(query) + " AS weft_rows (" + strings.Join(names, ", ") + ")" + order
	}
}

// match compares the columns of the result with those of the plan: every table
// of the job must be like the first, and no table may have changed since.
func (r *Reader) match(fields []field, outs []int) ([]resultColumn, error) {
	if len(fields) != len(outs) {
		return nil, fatal("", plugins.ReasonChanged, "", "the result has %d columns, the plan %d", len(fields), len(outs))
	}
	columns := make([]resultColumn, len(fields))
	for i, f := range fields {
		c := resultColumn{name: f.name, column: columnOf(f, r.special()), out: outs[i], special: r.special(), decode: shapeOf(f.oid).decode, oid: f.oid}
		if c.out >= 0 {
			want := r.Setup.Columns[c.out]
			if err := sameColumn(c.column, want); err != nil {
				return nil, fatal("", plugins.ReasonChanged, "all tables of a job need the same columns, and they must not change while it runs",
					"column %s: %w", want.Name, err)
			}
			c.column.SourceType = want.SourceType
		}
		columns[i] = c
	}
	return columns, nil
}

func sameColumn(got, want plugins.Column) error {
	if got.Kind != want.Kind {
		return fmt.Errorf("it is %s here and %s (%s) in the plan", got.Kind, want.SourceType, want.Kind)
	}
	loose := got.Kind == plugins.KindDecimal && got.Precision == 0 && got.Scale == 0
	exact := want.Kind == plugins.KindDecimal && want.Precision > 0
	if loose && exact || got.Kind == plugins.KindDecimal && exact && got.Scale != want.Scale || isFractional(got.Kind) && got.Scale > want.Scale {
		return fmt.Errorf("it has a scale of %d here and of %d in the plan", got.Scale, want.Scale)
	}
	return nil
}

func isFractional(k plugins.Kind) bool {
	return k == plugins.KindTime || k == plugins.KindDatetime || k == plugins.KindTimestamp
}
