package sqlwrite

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkOtherMeanings refuses the pairs of types in a data-only sync whose values an application stores in another form in
// each system. The server would take such a value, and give it a wrong meaning.
func (m *Mapper) checkOtherMeanings(source, target []plugins.Column) (found []plugins.Finding) {
	if !m.Config.DataOnly {
		return nil
	}
	for i, to := range target {
		from := source[i]
		computed := func(expression string) remedy.Remedy {
			return remedy.Column.To(to.Name + "=" + fmt.Sprintf(expression, `"`+to.Name+`"`)).For(m.Setup.Table)
		}
		switch {
		case isNumber(from) && hasType(to, "interval"):
			found = append(found, sqlddl.Failure(remedy.Hint("name the unit. Django stores microseconds: %s", computed("cast(%s as varchar) || ' microseconds'")),
				"column %q is an interval, and the source has a number without a unit", to.Name))
		case hasType(from, "interval") && isNumber(to):
			found = append(found, sqlddl.Failure(remedy.Hint("name the unit. Django stores microseconds: %s", computed("interval_micros(%s)")),
				"column %q is a number without a unit, and the source has an interval", to.Name))
		case hasType(from, "tsvector") != hasType(to, "tsvector"):
			found = append(found, sqlddl.Failure(remedy.Hint("leave it out with %s, or its whole table with %s. Let the application build its search index again after the move",
				remedy.Drop.To(to.Name).For(m.Setup.Table), remedy.Exclude.To(m.Setup.Table)),
				"column %q is a search index (tsvector) on only one side, so a search would not find the moved rows", to.Name))
		}
	}
	return found
}

func isNumber(c plugins.Column) bool {
	return slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindFloat32, plugins.KindFloat64}, c.Kind)
}

// hasType reports whether a column has a type of PostgreSQL, with any modifier.
func hasType(c plugins.Column, name string) bool {
	return c.Kind == plugins.KindString && strings.HasPrefix(c.SourceType, name)
}
