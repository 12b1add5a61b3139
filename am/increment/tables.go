package increment

import (
	"context"
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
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
func (s *search) positionsOfTables(ctx context.Context) ([]tablePosition, error) {
	positions, err := s.otherLists(ctx)
	for _, p := range s.list {
		positions = append(positions, tablePosition{Position: p, exact: true})
	}
	return positions, err
}

// otherLists returns the positions of other lists of tables that share a table with this run.
func (s *search) otherLists(ctx context.Context) ([]tablePosition, error) {
	list, err := s.Root.AllPositions(ctx, s.Spec.Name)
	if err != nil {
		return nil, err
	}
	tables := sourcesOf(s.Stream)
	var found []tablePosition
	for _, p := range list {
		was, sameColumn := sourcesOf(p.Stream), p.Stream.Source.Column == s.Stream.Source.Column
		if !strings.EqualFold(p.Stream.Source.Column, s.Stream.Source.Column) || sameColumn && slices.Equal(was, tables) {
			continue // another column, or a position of s.list
		}
		if matches, exact := matchSources(tables, was); len(matches) > 0 {
			found = append(found, tablePosition{p, matches, exact && sameColumn && s.hasOneServer()})
		}
	}
	return found, nil
}

// followName advances the tables that runs with this positionName have read in another list.
func (s *search) followName(ctx context.Context) error {
	list, err := s.otherLists(ctx)
	for _, p := range list {
		switch {
		case job.ID(p.Stream.ID) != job.ID(s.Stream.ID) || p.Location == "" || s.overrules(p.Position):
		case s.hasOneServer():
			s.advance(p.endsFor(p.Location, s.Stream))
		case s.Location == "":
			return s.refuse(progress{Step: job.Step{Source: p.Stream.Source, Location: p.Location}, position: p.Position, ends: p.endsFor(p.Location, s.Stream)})
		}
	}
	return err
}

// hasOneServer reports whether names identify the tables. Tables of two servers may have one name.
func (s *search) hasOneServer() bool { return len(s.Stream.Source.Servers) == 1 }

// endsFor converts a location of the position to the tables of a run.
func (p tablePosition) endsFor(location string, run *job.Stream) ends {
	if p.tables == nil {
		return endsOf(location, run)
	}
	was, is := endsOf(location, p.Stream), endsOf("", run)
	for at, i := range p.tables {
		is[at] = was[i]
	}
	return is
}

// ends has the last value that was read from each table, or "" if there is none.
type ends []string

// endsOf splits a location of a stream. A query has one end on each server.
func endsOf(location string, s *job.Stream) ends {
	tables := max(len(s.Source.Tables), len(s.Source.Servers), 1)
	var list ends
	if tables == 1 || json.Unmarshal([]byte(location), &list) != nil || len(list) != tables {
		list = make(ends, tables)
		list[0] = location
	}
	return list
}

// location is the inverse of endsOf.
func (e ends) location() string {
	if len(e) == 1 || slices.Max(e) == "" {
		return e[0]
	}
	text, err := json.Marshal(e)
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// exceeds reports whether e is beyond other in any table.
func (e ends) exceeds(other ends) bool {
	return !slices.EqualFunc(e, other, func(a, b string) bool { return compareValues(a, b) <= 0 })
}

// raise sets each end to that of other, if that is greater.
func (e ends) raise(other ends) {
	for i, end := range other {
		if compareValues(end, e[i]) > 0 {
			e[i] = end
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
