package clickhouse

import (
	"fmt"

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
