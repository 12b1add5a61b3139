package subset

import (
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// keySet has the different values that some columns of one table have in some rows.
type keySet struct {
	columns []plugins.Column
	key     rowkey.Key
	has     map[string]bool
	// fresh are the keys that take has not returned yet.
	fresh []string
	// hasNull says that a row had NULL in one of the columns. Such a row refers to nothing, so it has no key here.
	hasNull bool
}

// withoutKeys returns an empty set for the same columns.
func (s *keySet) withoutKeys() *keySet {
	return &keySet{columns: s.columns, key: s.key, has: map[string]bool{}}
}

// add adds the keys of a batch.
func (s *keySet) add(b *plugins.Batch) {
	var key []byte
	for row := range b.Rows {
		if slices.ContainsFunc(s.key, func(c rowkey.KeyColumn) bool { return b.Columns[c.Index].IsNull(row) }) {
			s.hasNull = true
		} else if key = s.key.Append(key[:0], b, row); !s.has[string(key)] {
			text := string(key)
			s.has[text], s.fresh = true, append(s.fresh, text)
		}
	}
}

// take returns each key once.
func (s *keySet) take() (keys []string) {
	keys, s.fresh = s.fresh, nil
	return keys
}

// sorted returns all keys, in an order that is the same in each run.
func (s *keySet) sorted() []string { return slices.Sorted(maps.Keys(s.has)) }
