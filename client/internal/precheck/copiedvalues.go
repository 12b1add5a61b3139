package precheck

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/hiddenvalues"
	"github.com/weft-hadoop/weft/plugins"
)

// Applications copy values into other columns: the name of a customer into the shipping name of an order, or an address into a
// tsvector. No catalog shows that, so the first run of a job with masks looks at a sample. Its warnings show no value.

// valueSample limits what is read of each table.
var valueSample = plan.PreviewLimits{Rows: 1000, Bytes: 4 << 20, ValueBytes: 1024, Splits: 4}

// Shorter values, and fewer matches, occur by chance.
const leastValueBytes, leastMatches = 5, 3

// hiddenValues has the sampled values of the masked and dropped columns, as their words in lower case.
type hiddenValues struct {
	// columnOf names a column that has the value, as TABLE.COLUMN. count has the number of values of each.
	columnOf map[string]string
	count    map[string]int
}

func warnOfCopiedValues(ctx context.Context, op *operation.Op, sketches []sourceSketch) {
	hidden := hiddenValues{columnOf: map[string]string{}, count: map[string]int{}}
	for _, s := range sketches {
		concealed := transform.Steps(s.options.Spec.Transforms).Concealed()
		s.sampleTexts(ctx, func(column string) bool {
			return slices.ContainsFunc(concealed, func(name string) bool { return strings.EqualFold(name, column) })
		}, func(column string, values []string) {
			hidden.add(s.options.Spec.TableName()+"."+column, values)
		})
	}
	for _, s := range sketches {
		table := s.options.Spec.TableName()
		isShown := func(column string) bool { return len(hidden.count) > 0 && !s.options.Spec.Hides(column) }
		s.sampleTexts(ctx, isShown, func(column string, values []string) {
			if origin := hidden.originOf(values); origin != "" {
				op.Log.Warn(fmt.Sprintf("the job hides %s, but a sample of %s.%s has the same values, and that column is copied as it is", origin, table, column),
					"subject", "transform", "hint", remedy.Hint("if they are the same data, add %s or %s", remedy.Mask.To(column).For(table), remedy.Drop.To(column).For(table)))
			}
		})
	}
}

// sampleTexts passes the first values of some columns of an SQL table to use. The run reports a table that cannot be read.
func (s sourceSketch) sampleTexts(ctx context.Context, isWanted func(column string) bool, use func(column string, values []string)) {
	isSampled := func(c plugins.Column) bool {
		return (c.Kind == plugins.KindString || c.Kind == plugins.KindJSON) && isWanted(c.Name)
	}
	spec := s.options.Spec
	isTable := spec.ReaderTraits(s.options.Registry).IsSQLDatabase && !spec.ReadsHistory(s.options.Registry)
	if !isTable || s.sketch == nil || !slices.ContainsFunc(s.sketch.Source, isSampled) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, outline.PreviewTime)
	defer cancel()
	rows, err := plan.PreviewWithin(ctx, s.options, s.sketch, valueSample)
	for i, c := range s.sketch.Source {
		if err != nil || !isSampled(c) {
			continue
		}
		var values []string
		for _, row := range rows {
			if row.Before != nil && row.Before[i] != nil {
				values = append(values, *row.Before[i])
			}
		}
		use(c.Name, values)
	}
}

func (h hiddenValues) add(column string, values []string) {
	for _, value := range values {
		if key := strings.Join(hiddenvalues.Words(value), " "); len(key) >= leastValueBytes && h.columnOf[key] == "" {
			h.columnOf[key] = column
			h.count[column]++
		}
	}
}

// originOf names a hidden column whose values appear in some texts, whole or inside them; "" if there is none.
func (h hiddenValues) originOf(texts []string) string {
	isSeen, matches := map[string]bool{}, map[string]int{}
	look := func(words []string) {
		if key := strings.Join(words, " "); h.columnOf[key] != "" && !isSeen[key] {
			isSeen[key] = true
			matches[h.columnOf[key]]++
		}
	}
	for _, text := range texts {
		for phrase := range hiddenvalues.Phrases(hiddenvalues.Words(text)) {
			look(phrase)
		}
	}
	for _, column := range slices.Sorted(maps.Keys(matches)) {
		const leastShare = 10 // a few people are named like a town or a product
		if matches[column] >= max(min(leastMatches, h.count[column]), min(h.count[column], len(texts))/leastShare) {
			return column
		}
	}
	return ""
}
