package increment

import (
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// tablePosition is a stored position that has tables of this run.
type tablePosition struct {
	checkpoint.Position
	// tables maps the indexes of the run's tables to those of the position. It is nil if both
	// have the same list.
	tables map[int]int
	// exact is false if the names may also mean other tables.
	exact bool
}

// positionsOfTables returns all positions that share a table with this run.
func (s *search) positionsOfTables() []tablePosition {
	list := s.otherLists()
	for _, p := range s.positions {
		list = append(list, tablePosition{Position: p, exact: true})
	}
	return list
}

// otherLists returns the positions of other lists of tables that share a table with this run.
func (s *search) otherLists() (found []tablePosition) {
	tables := sourcesOf(s.Stream)
	for _, p := range s.jobPositions {
		was, sameColumn := sourcesOf(p.Stream), p.Stream.Source.Column == s.Stream.Source.Column
		if !strings.EqualFold(p.Stream.Source.Column, s.Stream.Source.Column) || sameColumn && slices.Equal(was, tables) {
			continue // another column, or a position of s.positions
		}
		if matches, exact := matchSources(tables, was); len(matches) > 0 {
			found = append(found, tablePosition{p, matches, exact && sameColumn && s.hasOneServer()})
		}
	}
	return found
}

// hasOneServer reports whether names identify the tables. Tables of two servers may have one name.
func (s *search) hasOneServer() bool { return len(s.Stream.Source.Servers) == 1 }

// watermarksFor converts a location of the position to the tables of a run.
func (p tablePosition) watermarksFor(location string, run *job.Stream) watermarks {
	if p.tables == nil {
		return watermarksOf(location, run)
	}
	was, is := watermarksOf(location, p.Stream), watermarksOf("", run)
	for at, i := range p.tables {
		is[at] = was[i]
	}
	return is
}

// watermarks has the last value that was read from each table, or "" if there is none.
type watermarks []string

// watermarksOf splits a location of a stream. A query has one watermark on each server.
func watermarksOf(location string, s *job.Stream) watermarks {
	tables := max(len(s.Source.Tables), len(s.Source.Servers), 1)
	var list watermarks
	if tables == 1 || json.Unmarshal([]byte(location), &list) != nil || len(list) != tables {
		list = make(watermarks, tables)
		list[0] = location
	}
	return list
}

// location is the inverse of watermarksOf.
func (w watermarks) location() string {
	if len(w) == 1 || slices.Max(w) == "" {
		return w[0]
	}
	text, err := json.Marshal(w)
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// exceeds reports whether w is beyond other in any table.
func (w watermarks) exceeds(other watermarks) bool {
	return !slices.EqualFunc(w, other, func(a, b string) bool { return compareValues(a, b) <= 0 })
}

// raise sets each watermark to that of other, if that is greater.
func (w watermarks) raise(other watermarks) {
	for i, value := range other {
		if compareValues(value, w[i]) > 0 {
			w[i] = value
		}
	}
}

// compareValues orders two values of one column, given as canonical text.
func compareValues(a, b string) int {
	if a == "" || b == "" { // no value is below all values
		return strings.Compare(a, b)
	}
	x, ok1 := new(big.Rat).SetString(a)
	y, ok2 := new(big.Rat).SetString(b)
	if ok1 && ok2 {
		return x.Cmp(y)
	}
	return strings.Compare(a, b)
}
