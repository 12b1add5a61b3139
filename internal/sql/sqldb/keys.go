package sqldb

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// KeyNamed returns the keys with exactly these columns. It ignores case if there is no exact
// match.
func KeyNamed(keys [][]string, names []string) [][]string {
	for _, equal := range []func(a, b string) bool{func(a, b string) bool { return a == b }, strings.EqualFold} {
		found := slices.DeleteFunc(slices.Clone(keys), func(key []string) bool {
			// A key of SQLite may have a column twice.
			return len(sqlconfig.Distinct(key)) != len(sqlconfig.Distinct(names)) || slices.ContainsFunc(key, func(a string) bool {
				return !slices.ContainsFunc(names, func(b string) bool { return equal(a, b) })
			})
		})
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// KeyOf returns the column indexes of the first key that is written completely, or nil.
func KeyOf(keys [][]string, target []plugins.Column) []int {
	for _, key := range keys {
		indexes := make([]int, len(key))
		for i, name := range key {
			indexes[i] = slices.IndexFunc(target, func(c plugins.Column) bool { return c.Name == name })
		}
		if !slices.Contains(indexes, -1) {
			return indexes
		}
	}
	return nil
}

// CanMatch reports whether written rows can have the key of an existing row. An omitted key column
// must have a default.
func (t *Table) CanMatch(target []plugins.Column) bool {
	return slices.ContainsFunc(t.Keys, func(key []string) bool {
		return !slices.ContainsFunc(key, func(name string) bool {
			c, _ := t.Column(name)
			return c.OmittedIsUnique && !slices.ContainsFunc(target, func(t plugins.Column) bool { return t.Name == c.Name })
		})
	})
}
