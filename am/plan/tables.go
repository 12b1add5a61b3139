package plan

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/checkpoint"
	"github.com/weft-hadoop/weft/internal/job"
	"github.com/weft-hadoop/weft/plugins"
)

// tableByTable makes a new position for a job whose list of tables has changed. A table that
// earlier runs have moved to the same target continues after their position. The other tables
// start at the beginning. If a position is already chosen, it advances the tables that runs with
// another list have read since. found reports whether it changed the location.
func (s *search) tableByTable(ctx context.Context) (found bool, err error) {
	tables := sourcesOf(s.Stream)
	if len(tables) == 0 || len(s.Stream.Source.Servers) != 1 { // tables of two servers may have one name
		return false, nil
	}
	list, err := s.Root.AllPositions(ctx, s.Spec.Name)
	if err != nil {
		return false, err
	}
	ends := make([]string, len(tables))
	copy(ends, endsOf(s.Location, len(tables)))
	var unclear *checkpoint.Position
	for _, p := range list {
		was, sameColumn := sourcesOf(p.Stream), p.Stream.Source.Column == s.Stream.Source.Column
		if !strings.EqualFold(p.Stream.Source.Column, s.Stream.Source.Column) || sameColumn && slices.Equal(was, tables) {
			continue // another column, or a position of s.list
		}
		matches, exact := matchSources(tables, was)
		if len(matches) == 0 {
			continue
		}
		relation, err := s.relateTables(ctx, p)
		if err != nil {
			return false, err
		}
		if (!exact || !sameColumn) && relation != plugins.Apart && s.Stream.Source.Name == "" {
			relation = plugins.Unclear
		}
		if relation == plugins.Unclear && p.Location != "" {
			unclear = &p
		}
		if relation != plugins.Same && relation != plugins.Within {
			continue
		}
		reached := endsOf(p.Location, len(was))
		for at, i := range matches {
			if i < len(reached) && later(reached[i], ends[at]) {
				ends[at], found = reached[i], true
			}
		}
	}
	if !found && unclear != nil && s.Location == "" {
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

// isAhead reports whether a has read further than b in any table. Both have the same tables.
func isAhead(a, b checkpoint.Position) bool {
	tables := max(len(a.Stream.Source.Tables), 1)
	return a.Location != "" && !slices.EqualFunc(endsOf(a.Location, tables), endsOf(b.Location, tables), func(x, y string) bool { return !later(x, y) })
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
