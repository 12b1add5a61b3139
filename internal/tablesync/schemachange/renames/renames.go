// Package renames asks the old rows whether a new column is a lost one under another name.
//
// A rename keeps the values. So a row that has a value under the old name in the target has it under the new name in the
// source. An added column has NULL or its default in such a row. Any other value proves nothing, because the row may have
// changed since.
//
// A new column is a suspect only if it has the place of a lost one, and the same kind of values. So a rename that also
// changes one of these passes as a new column. So does that of the last column of a table that the user has created.
package renames

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Suspects has the new columns that may be renamed ones, each with the old names that it may have had.
type Suspects map[string][]string

// Source is the source of a run, without the job's transforms.
type Source struct {
	Table
	// Results has the index in the job's result for each column; -1 if the job changes or drops the column.
	Results []int
	// HasOptionalKeys is the answer of a KeyedSource.
	HasOptionalKeys bool
}

// KeyedSource is a reader whose columns may be the keys that some objects happen to have, as in JSON.
type KeyedSource interface {
	// HasOptionalKeys reports whether that is so. It does no I/O.
	HasOptionalKeys() bool
}

// Target has old rows.
type Target struct {
	Table
	// Written has the target's name for each column of the job's result.
	Written []string
	// IsWhole says that the Table has all rows of the target, and not only a partition or some files.
	IsWhole bool
}

// searchTime limits the whole search. A search that ends early leaves the suspects as they are.
const searchTime = 30 * time.Second

// Review returns the suspects that the old rows do not clear. It fails only with an error that a retry may end.
func Review(ctx context.Context, suspects Suspects, source Source, target Target) (Suspects, error) {
	if source.HasOptionalKeys {
		return suspects.respelled(), nil
	}
	limited, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	s := newSearch(suspects, source, target)
	err := s.run(limited)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil && limited.Err() == nil && plugins.ClassOf(err) == plugins.Transient {
		return nil, err
	}
	left := Suspects{}
	for added, candidates := range suspects {
		isRenamed := func(old string) bool { return s.tallies[pair{old, added}].isRename() }
		isOpen := func(old string) bool { return !s.isUnused[old] && !s.tallies[pair{old, added}].isNoRename() }
		if proven := slices.DeleteFunc(slices.Clone(s.lost), func(old string) bool { return !isRenamed(old) }); len(proven) > 0 {
			left[added] = proven
		} else if slices.ContainsFunc(s.lost, isOpen) { // the guess may have paired the wrong columns
			left[added] = candidates
		}
	}
	return left, nil
}

// respelled returns the suspects that are an old name in another spelling, as customerId is for customer_id. Optional keys
// come and go, so any other pair is only a guess.
func (s Suspects) respelled() Suspects {
	letters := strings.NewReplacer("_", "", "-", "", " ", "", ".", "").Replace
	left := Suspects{}
	for added, candidates := range s {
		if at := slices.IndexFunc(candidates, func(old string) bool { return strings.EqualFold(letters(old), letters(added)) }); at >= 0 {
			left[added] = candidates[at : at+1]
		}
	}
	return left
}

// IsUnused reports whether a column has no value in any row. It is false if weft cannot read all rows in time.
func (t Target) IsUnused(ctx context.Context, name string) bool {
	at := indexOf(t.Columns, name)
	if at < 0 || !t.IsWhole {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	hasRows, hasValue := false, false
	err := side{t.Table, t.Columns[at : at+1]}.each(ctx, nil, nil, func(r row) bool {
		hasRows, hasValue = true, r[0] != ""
		return !hasValue
	})
	return err == nil && hasRows && !hasValue
}

type pair struct{ old, added string }

// tally counts the rows that have a value under the old name. blank are those with NULL or the default under the new name.
type tally struct{ rows, equal, blank int }

func (t tally) isRename() bool   { return 2*t.equal > t.rows }
func (t tally) isNoRename() bool { return t.equal == 0 && 2*t.blank > t.rows }

// search is the state of Review. The rows of both sides begin with the shared columns. Those of the source end with the
// added ones, and those of the target with the lost ones.
type search struct {
	source, target side
	shared         int
	added, lost    []string
	isWhole        bool
	// key has indexes into the shared columns. Without isUnique, two rows are the same only if all their values are.
	key      []int
	isUnique bool
	defaults []string // of added

	tallies  map[pair]tally
	isUnused map[string]bool // the lost columns without any value
}

func newSearch(suspects Suspects, source Source, target Target) *search {
	s := &search{source: side{Table: source.Table}, target: side{Table: target.Table}, isWhole: target.IsWhole,
		tallies: map[pair]tally{}, isUnused: map[string]bool{}}
	var added []plugins.Column
	for i, c := range source.Columns {
		if source.Results[i] < 0 {
			continue
		}
		name := target.Written[source.Results[i]]
		if _, isAdded := suspects[name]; isAdded {
			s.added, added = append(s.added, name), append(added, c)
		} else if at := indexOf(target.Columns, name); at >= 0 && hasOneSpelling(c) {
			s.source.read, s.target.read = append(s.source.read, c), append(s.target.read, target.Columns[at])
		}
	}
	s.shared = len(s.source.read)
	s.source.read = append(s.source.read, added...)
	s.lost = slices.Compact(slices.Sorted(slices.Values(slices.Concat(slices.Collect(maps.Values(suspects))...))))
	for _, name := range s.lost {
		if at := indexOf(target.Columns, name); at >= 0 {
			s.target.read = append(s.target.read, target.Columns[at])
		}
	}
	return s
}

func indexOf(columns []plugins.Column, name string) int {
	return slices.IndexFunc(columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
}

// hasOneSpelling reports whether each target returns the values of a column as it has got them. A time may get another zone.
func hasOneSpelling(c plugins.Column) bool {
	return slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindString, plugins.KindBool}, c.Kind)
}

// run looks up rows of the target in the source. The source may have deleted those, so it then tries the other direction.
func (s *search) run(ctx context.Context) error {
	if len(s.target.read) != s.shared+len(s.lost) {
		return nil
	}
	hasOldValue := func(r row) bool {
		return slices.ContainsFunc(r[s.shared:], func(value string) bool { return value != "" })
	}
	stored, isAll, err := s.target.sample(ctx, hasOldValue)
	for n, name := range s.lost {
		s.isUnused[name] = err == nil && isAll && s.isWhole && !slices.ContainsFunc(stored, func(r row) bool { return r[s.shared+n] != "" })
	}
	if err != nil && len(stored) == 0 || s.source.Open == nil || s.shared == 0 || len(s.added) == 0 {
		return err
	}
	if err := s.readCatalog(ctx); err != nil {
		return err
	}
	err = s.source.lookUp(ctx, s.key, spread(stored), func(stored, current row) { s.count(stored, current) })
	if err != nil || len(s.tallies) > 0 {
		return err
	}
	current, _, err := s.source.sample(ctx, func(row) bool { return true })
	if err != nil {
		return err
	}
	return s.target.lookUp(ctx, s.key, spread(current), func(current, stored row) { s.count(stored, current) })
}

// readCatalog finds the key of the source, and the defaults of its added columns.
func (s *search) readCatalog(ctx context.Context) error {
	s.key, s.defaults = []int{0}, make([]string, len(s.added))
	table, err := s.source.define(ctx)
	if table == nil || len(table.Columns) != len(s.source.read) {
		return err
	}
	for n, c := range table.Columns[s.shared:] {
		if c.Default != nil && c.Default.Literal != nil && hasOneSpelling(s.source.read[s.shared+n]) {
			s.defaults[n] = plainText(*c.Default.Literal, s.source.read[s.shared+n].Kind)
		}
	}
	var key []int
	for _, name := range table.Key {
		key = append(key, indexOf(s.source.read[:s.shared], name))
	}
	if len(key) > 0 && !slices.Contains(key, -1) {
		s.key, s.isUnique = key, true
	}
	return nil
}

// count takes two rows with one key.
func (s *search) count(stored, current row) {
	if !s.areSame(stored, current) {
		return
	}
	for m, old := range s.lost {
		before := stored[s.shared+m]
		for n := 0; n < len(s.added) && before != ""; n++ {
			now, t := current[s.shared+n], s.tallies[pair{old, s.added[n]}]
			t.rows++
			if areEqual(before, now) {
				t.equal++
			} else if now == "" || areEqual(now, s.defaults[n]) {
				t.blank++
			}
			s.tallies[pair{old, s.added[n]}] = t
		}
	}
}

// areSame tells a changed row from another one. A table that is filled anew each day may use its keys again.
func (s *search) areSame(stored, current row) bool {
	equal, different := 0, 0
	for i := range s.shared {
		switch {
		case slices.Contains(s.key, i), stored[i] == "" && current[i] == "":
		case areEqual(stored[i], current[i]):
			equal++
		default:
			different++
		}
	}
	return different == 0 || s.isUnique && equal >= different
}
