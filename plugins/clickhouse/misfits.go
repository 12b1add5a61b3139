package clickhouse

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// offerCast lets a failed run name the cast for times that have more digits than their column.
func (w *writer) offerCast(source plugins.Column, stored *valueType) {
	kind := map[plugins.Kind]string{plugins.KindDatetime: "datetime", plugins.KindTimestamp: "timestamp"}[source.Kind]
	hasMoreDigits := source.Scale > stored.Scale || stored.Scale < 6 && (source.Scale == plugins.AnyScale || source.IsInferred)
	if kind == "" || stored.layout != timeLayout || !hasMoreDigits || w.isOld() {
		return
	}
	cast := remedy.Column.To(fmt.Sprintf("%s=cast(%s as %s(%d))", source.Name, expr.Quote(source.Name), kind, stored.Scale))
	t := plugins.ChosenType{SourceColumn: source.Name, Column: stored.Name}
	t.Hint, t.Advice = remedy.Hint("column %q is %s. To cut off the further digits of a second, add %s", stored.Name, stored.SourceType, cast).Fields()
	w.design.Changes.ChosenTypes = append(w.design.Changes.ChosenTypes, t)
}

// alterToTake is plugins.TargetInfo.AlterToTake. The server changes no column of a key or an index.
func (w *writer) alterToTake(ctx context.Context, name string, values plugins.Column) (string, error) {
	t, err := w.findTable(ctx, w.Table)
	if t == nil || err != nil {
		return "", err
	}
	at := indexOf(t.columns, name)
	if at < 0 || t.feedsViews || parseDefinition(t.definition).dependsOn(name) {
		return "", nil
	}
	c := t.columns[at]
	next := withoutNull(c.typeName)
	if !values.Nullable {
		next = typeToTake(next, typeFor(values))
	}
	if values.Nullable || c.isNullable() {
		next = withNull(next)
	}
	if next == c.typeName {
		return "", nil
	}
	return fmt.Sprintf("ALTER TABLE %s MODIFY COLUMN %s %s", tableName{w.Database, w.Table}.quoted(), identifier(name), next), nil
}

// typeToTake returns a type that holds the values of two others, and to which the server converts the first without a loss.
// It returns the first if there is none.
func typeToTake(own, other string) string {
	switch wider := grown(own, other); {
	case holds(own, other):
	case integerName().MatchString(own) && integerName().MatchString(other): // the values may be negative
		for _, typeName := range []string{other, "Int16", "Int32", "Int64", "Int128"} {
			if holds(typeName, own) && holds(typeName, other) {
				return typeName
			}
		}
	case wider != "":
		return wider
	case (own == "DateTime" || strings.HasPrefix(own, "DateTime(")) && strings.HasPrefix(other, "DateTime"): // it lacks the years before 1970
		return withDigits(own, 0)
	case holds(other, own), other == "String" && withNull(own) != own, own == "Date" && strings.HasPrefix(other, "Date"):
		return other
	}
	return own
}
