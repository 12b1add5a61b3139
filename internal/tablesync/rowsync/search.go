package rowsync

import (
	"context"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Searcher is a reader of plugins.Contents that can leave out what a search in the target does not
// need. Any other reader delivers the whole target.
type Searcher interface {
	// Narrow precedes Splits. The reader then delivers exactly the columns of the search, and at least its rows. It must
	// see all rows that were written before.
	Narrow(ctx context.Context, s Search) error
}

// KeySearcher is a reader of plugins.Contents whose writer is an AuditedStore.
type KeySearcher interface {
	// SearchKeys precedes Splits, and may be repeated. The reader then delivers the rows with some keys of the KeyFinder.
	SearchKeys(ctx context.Context, keys []string) error
}

// ValueSearcher is a Searcher whose server can look for lists of values.
type ValueSearcher interface {
	// SearchValues follows Narrow. The reader may leave out a row whose value is not in the list of its column.
	SearchValues(lists []plugins.Comparison)
}

// Search says what a sync needs of its target. It names the columns as the reader does.
type Search struct {
	// KeepsPart says that the reader of an SQL target stays within the partition of its job.
	KeepsPart bool
	Columns   []string
	// AnyOf selects the rows that pass one of its entries. It is nil for all rows.
	AnyOf []Numbers
}

// Numbers selects the rows that have one of some values in a column of integers.
type Numbers struct {
	Column string
	Values []int64
}

// Condition returns AnyOf in SQL; "" for all rows.
func (s Search) Condition(quote func(name string) string) string {
	var terms []string
	for _, n := range s.AnyOf {
		texts := make([]string, len(n.Values))
		for i, value := range n.Values {
			texts[i] = strconv.FormatInt(value, 10)
		}
		terms = append(terms, quote(n.Column)+" IN ("+strings.Join(texts, ", ")+")")
	}
	return strings.Join(terms, " OR ")
}
