package sqlread

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Span is the rows after the key After, up to and with the key Last. An empty end is open. Unlike a Range, it can
// continue from the last key that a walk over the table has seen.
type Span struct {
	After Tuple `json:"after,omitempty"`
	Last  Tuple `json:"last,omitempty"`
}

// InSpans returns the predicate for the rows of one or more spans.
func (s SQL) InSpans(key []KeyColumn, spans ...Span) string {
	alternatives := make([]string, len(spans))
	for i, span := range spans {
		var ends []string
		if len(span.After) > 0 {
			ends = append(ends, s.After(key, span.After))
		}
		if len(span.Last) > 0 {
			ends = append(ends, s.AtOrBefore(key, span.Last))
		}
		alternatives[i] = strings.Join(ends, " AND ")
		if ends == nil {
			alternatives[i] = "1 = 1"
		}
	}
	return "(" + strings.Join(alternatives, " OR ") + ")"
}

// SpansPerQuery is the number of spans that servers still read as ranges of an index.
const SpansPerQuery = 32

// SplitsOfSpans returns the splits that read some spans of a table. whole has the key of the spans, and no range.
func SplitsOfSpans(whole Split, spans []Span) (list []plugins.Split) {
	for whole.Spans = range slices.Chunk(spans, SpansPerQuery) {
		data, err := json.Marshal(whole)
		if err != nil {
			panic(err) // strings always marshal
		}
		list = append(list, plugins.Split{ID: len(list), Label: "key ranges that may differ", Rows: -1, Data: data})
	}
	return list
}

// IndexedKey returns a key of the given columns, and their descriptions. It is not Indexed unless an index of the table
// begins with them, and can read their ranges. isUnique says that such an index has no further column, and is unique.
func (s SQL) IndexedKey(t Table, names []string) (key TableKey, columns []TableColumn, isUnique bool) {
	for _, index := range t.Indexes {
		if len(index.Columns) < len(names) || !slices.EqualFunc(index.Columns[:len(names)], names, s.SameName) || index.Partial {
			continue
		}
		isUnique = index.Unique && len(index.Columns) == len(names)
		index.Columns = index.Columns[:len(names)]
		key = s.uniqueKey(t, index)
		if len(key.Columns) < len(names) {
			continue
		}
		for _, name := range index.Columns {
			c := t.Columns[columnIndex(t.Columns, name)]
			columns = append(columns, c)
			key.Nullable = key.Nullable || c.Nullable
		}
		return key, columns, isUnique
	}
	return TableKey{}, nil, false
}
