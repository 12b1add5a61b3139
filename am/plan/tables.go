package plan

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"

	"github.com/weft-hadoop/weft/internal/checkpoint"
	"github.com/weft-hadoop/weft/internal/job"
	"github.com/weft-hadoop/weft/plugins"
)

// tableByTable makes a new position for a job whose list of tables has changed. A table that
// earlier runs have moved to the same target continues after their position. The other tables
// start at the beginning. found is false if no table was moved before.
func (s *search) tableByTable(ctx context.Context) (found bool, err error) {
	tables := s.Stream.Source.Tables
	if len(tables) == 0 || len(s.Stream.Source.Servers) != 1 { // tables of two servers may have one name
		return false, nil
	}
	list, err := s.Root.AllPositions(ctx, s.Spec.Name)
	if err != nil {
		return false, err
	}
	ends := make([]string, len(tables))
	var unclear *checkpoint.Position
	for _, p := range list {
		was := p.Stream.Source
		if was.Column != s.Stream.Source.Column || !slices.ContainsFunc(was.Tables, func(t string) bool { return slices.Contains(tables, t) }) {
			continue
		}
		relation, err := s.relateTables(ctx, p)
		if err != nil {
			return false, err
		}
		if relation == plugins.Unclear && p.Location != "" {
			unclear = &p
		}
		if relation != plugins.Same && relation != plugins.Within {
			continue
		}
		for i, end := range endsOf(p.Location, len(was.Tables)) {
			if at := slices.Index(tables, was.Tables[i]); at >= 0 && later(end, ends[at]) {
				ends[at], found = end, true
			}
		}
	}
	if !found && unclear != nil {
		return false, s.refuse(*unclear)
	}
	if !found {
		return false, nil
	}
	s.Location = ends[0]
	if len(ends) > 1 {
		text, err := json.Marshal(ends)
		if err != nil {
			return false, fmt.Errorf("put positions of tables together: %w", err)
		}
		s.Location = string(text)
	}
	s.Why = fmt.Sprintf("position %s: the list of tables has changed; each table continues from its own position: %s", s.Stream.ID, s.Location)
	return true, nil
}

// relateTables is relate for the position of another list of tables.
func (s *search) relateTables(ctx context.Context, p checkpoint.Position) (plugins.Relation, error) {
	switch {
	case s.Stream.Source.Name == "":
		p.Location = "" // the reader knows only locations of its own list
		return s.relate(ctx, p)
	case job.ID(p.Stream.ID) == job.ID(s.Stream.ID):
		return plugins.Same, nil
	}
	return plugins.Apart, nil
}

// endsOf splits the location of several tables into one for each table.
func endsOf(location string, tables int) []string {
	var ends []string
	if tables > 1 && json.Unmarshal([]byte(location), &ends) == nil && len(ends) == tables {
		return ends
	}
	if tables == 1 {
		return []string{location}
	}
	return nil
}

// later reports whether a is greater than b. Both are values of one column as canonical text.
func later(a, b string) bool {
	x, ok1 := new(big.Rat).SetString(a)
	y, ok2 := new(big.Rat).SetString(b)
	if ok1 && ok2 {
		return x.Cmp(y) > 0
	}
	return a > b
}
