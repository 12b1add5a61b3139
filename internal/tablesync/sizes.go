package tablesync

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// An owner may declare a column narrower than its source. A sync leaves it so until the column of the source grows. To see
// that, the record of such a table has the sizes that the source had.

// sizes has a word for each column: a hash of its name, and the two numbers of schemachange.SizeOf, as in "3fa09c:10.2".
type sizes string

func sizesOf(columns []plugins.Column) sizes {
	words := make([]string, len(columns))
	for i, c := range columns {
		whole, fraction := schemachange.SizeOf(c)
		words[i] = fmt.Sprintf("%s:%d.%d", sizeKey(c), whole, fraction)
	}
	return sizes(strings.Join(words, " "))
}

func sizeKey(c plugins.Column) string { return digest(c.Name)[:6] }

// hasGrown reports whether a column had a smaller type. It is false for a column that the list lacks.
func (s sizes) hasGrown(c plugins.Column) bool {
	_, numbers, isKnown := strings.Cut(string(s), sizeKey(c)+":")
	var oldWhole, oldFraction int
	if _, err := fmt.Sscanf(numbers, "%d.%d", &oldWhole, &oldFraction); !isKnown || err != nil {
		return false
	}
	whole, fraction := schemachange.SizeOf(c)
	return !c.IsInferred && (whole > oldWhole || fraction > oldFraction)
}

// MarkGrown follows Map. It sets HasGrown in the columns that the table of an owner should follow. If there are such
// columns, Map must be called again. It reads the record only if the table has narrow columns.
func MarkGrown(ctx context.Context, writer any, columns []plugins.Column) (hasGrown bool, _ error) {
	target, canSync := TargetOf(writer)
	narrow := plugins.TargetInfoOf(writer).SchemaChanges.NarrowColumns
	if len(narrow) == 0 || !canSync {
		return false, nil
	}
	last, err := target.lastSizes(ctx)
	for i, c := range columns {
		columns[i].HasGrown = last.hasGrown(c)
		hasGrown = hasGrown || columns[i].HasGrown && slices.ContainsFunc(narrow, func(name string) bool { return strings.EqualFold(name, c.Name) })
	}
	return hasGrown, err
}

// lastSizes returns the sizes that the last sync has stored. A new day has no record yet, so it reads the newest other day.
func (t Target) lastSizes(ctx context.Context) (sizes, error) {
	own, err := t.load(ctx)
	if own.Sizes != "" || err != nil {
		return own.Sizes, err
	}
	series, err := t.seriesOf(ctx)
	if err != nil {
		return "", err
	}
	for day, err := range otherDays(ctx, series, false) {
		if day.Sizes != "" || err != nil {
			return day.Sizes, err
		}
	}
	return "", nil
}
