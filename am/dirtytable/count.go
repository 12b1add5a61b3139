package dirtytable

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Limits of Causes: the rows that it reads, and the causes that it names.
const maxCounted, maxNamed = 100_000, 5

// Causes returns the five most frequent causes of the units' dirty rows, by code and column:
// "too_long in column name (12 rows), null in column id (1 row)".
// It also says how many rows have other causes. It opens no more files in dir after 100,000 rows.
func Causes(ctx context.Context, from fsys.Reader, dir string, units []plugins.Manifest) (string, error) {
	counts := make(map[string]int)
	left := maxCounted
	for _, u := range units {
		if u.DirtyFile == "" || left <= 0 {
			continue
		}
		err := dirty.Each(ctx, from, path.Join(dir, u.DirtyFile), func(r dirty.Row) error {
			cause := string(r.Code)
			if r.Column != "" {
				cause += " in column " + r.Column
			}
			counts[cause]++
			left--
			return nil
		})
		if err != nil {
			return "", err
		}
	}
	causes := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	var parts []string
	otherRows := 0
	for i, cause := range causes {
		if i < maxNamed {
			parts = append(parts, cause+" ("+phrase.Plural(counts[cause], "row")+")")
		} else {
			otherRows += counts[cause]
		}
	}
	if otherRows > 0 {
		parts = append(parts, phrase.Plural(len(causes)-maxNamed, "other cause")+" ("+phrase.Plural(otherRows, "row")+")")
	}
	return strings.Join(parts, ", "), nil
}
