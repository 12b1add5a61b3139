package knowncolumns

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Source has the columns that a table has now, and what the job does with them.
type Source struct {
	columns []plugins.Column
	steps   transform.Steps
	// entries has those of the columns, and then the absent names.
	entries []entry
	// places has the index of each column, and concealed each name that the job hides, by their hashes.
	places    map[string]int
	concealed map[string]string

	// MayPass, if not nil, names the columns that a person has let pass. They count like those with an expression.
	MayPass func(column string) bool

	earlier []entry
	roles   map[string]role // of earlier
}

// NewSource trusts all shown columns, as the first run of a job does.
func NewSource(columns []plugins.Column, steps transform.Steps) *Source {
	s := &Source{columns: columns, steps: steps, places: map[string]int{}, concealed: map[string]string{}}
	for i, c := range columns {
		s.places[hashOf(c.Name)] = i
		s.entries = append(s.entries, entry{hashOf(c.Name), trusted})
	}
	for _, name := range steps.Concealed() {
		hash := hashOf(name)
		if i, ok := s.places[hash]; ok {
			s.entries[i].role = hiddenRole(columns[i])
		} else if s.concealed[hash] == "" {
			s.entries = append(s.entries, entry{hash, absent})
		}
		s.concealed[hash] = name
	}
	return s
}

// List returns what the next run must know.
func (s *Source) List() List { return listOf(s.entries) }

func (s *Source) shows(i int) bool {
	c := s.columns[i]
	return c.Constant == nil && !s.steps.Hides(c.Name) && (s.MayPass == nil || !s.MayPass(c.Name))
}

// Resembles reports whether the source has more than half of the shown columns of a list.
func (s *Source) Resembles(other List) bool {
	shown, shared := 0, 0
	for _, e := range other.entries() {
		if e.role.isHidden() || e.role == absent {
			continue
		}
		shown++
		if _, ok := s.places[e.hash]; ok {
			shared++
		}
	}
	return shown == 0 || 2*shared > shown
}

// Follow tells the source what an earlier run has known. The columns that have come since then are not trusted.
func (s *Source) Follow(earlier List) {
	s.earlier = earlier.entries()
	s.roles = map[string]role{}
	for _, e := range s.earlier {
		s.roles[e.hash] = e.role
	}
	for i, c := range s.columns {
		isAtRisk := func(e entry) bool { return e.role.isHidden() && canHold(c, e.role) }
		was := s.roles[s.entries[i].hash]
		if was != unknown && was != empty && was != constant && was != sparse || !s.shows(i) {
			continue
		}
		if slices.ContainsFunc(s.earlier, isAtRisk) {
			s.entries[i].role = empty
			if was == constant || was == sparse {
				s.entries[i].role = was
			}
		}
	}
}

func (s *Source) isNew(i int) bool { return s.roles[s.entries[i].hash] == unknown && s.shows(i) }

// Suspicion names the columns that may show hidden values, and says why.
type Suspicion struct {
	Columns []string
	Why     string
}

// FindRenamed looks for a hidden column that is gone, or has left its place to a new one. It returns nil if there is none.
// After Scan it also finds a column that was empty or constant while the hidden one existed.
func (s *Source) FindRenamed() *Suspicion {
	for at, e := range s.earlier {
		if !e.role.isHidden() {
			continue
		}
		name := s.concealed[e.hash]
		now, exists := s.places[e.hash]
		if exists && name != "" && s.hasTakenPlace(at, now) && s.hasMovedBack(at, now) {
			return s.placeTaken(at, now)
		}
		if exists || name == "" && !s.hasMovedMaskElsewhere() {
			continue
		}
		why := "a column that the job has hidden is gone, and may have been renamed"
		if name != "" {
			why = fmt.Sprintf("the hidden column %s is gone, and may have been renamed", name)
		}
		if heirs := s.heirsOf(e.role); heirs != nil {
			return &Suspicion{heirs, why}
		}
	}
	return nil
}

// heirsOf returns the columns that may have got the values of a hidden one.
func (s *Source) heirsOf(hidden role) (names []string) {
	for i, c := range s.columns {
		was := s.roles[s.entries[i].hash]
		isFilled := (was == empty || was == constant) && s.entries[i].role != was && s.shows(i)
		if (s.isNew(i) || isFilled) && canHold(c, hidden) {
			names = append(names, c.Name)
		}
	}
	return names
}

// hasMovedMaskElsewhere reports whether the job hides new names, of which this table has none. Otherwise the user has
// removed the mask on purpose, or has given it the column's new name.
func (s *Source) hasMovedMaskElsewhere() bool {
	isMoved := false
	for _, e := range s.entries {
		was := s.roles[e.hash]
		if e.role.isHidden() && !was.isHidden() {
			return false
		}
		isMoved = isMoved || e.role == absent && was == unknown
	}
	return isMoved
}

// hasTakenPlace reports whether column i is new, and stands where a hidden column stood.
func (s *Source) hasTakenPlace(i, hidden int) bool {
	return i < hidden && i < len(s.earlier) && s.earlier[i].hash == s.entries[hidden].hash &&
		s.isNew(i) && canHold(s.columns[i], s.earlier[i].role)
}

// mayBeRenamedInFile reports whether column i is new, and could be the name of a hidden one in some of the joined files.
func (s *Source) mayBeRenamedInFile(i, hidden int) bool {
	return s.columns[i].IsInferred && s.isNew(i) && canHold(s.columns[i], s.entries[hidden].role)
}

// hasMovedBack reports whether a column now stands behind one that has followed it.
func (s *Source) hasMovedBack(from, to int) bool {
	return slices.ContainsFunc(s.earlier[from+1:], func(e entry) bool {
		place, exists := s.places[e.hash]
		return exists && place < to
	})
}

func (s *Source) placeTaken(i, hidden int) *Suspicion {
	return &Suspicion{[]string{s.columns[i].Name},
		fmt.Sprintf("the hidden column %s seems to be renamed, and another one has got its name", s.columns[hidden].Name)}
}

// ShownOf returns the columns that would show what a job has hidden in another table, if this is that table.
func (s *Source) ShownOf(other List) (names []string) {
	s.Follow(other)
	for _, e := range s.earlier {
		i, exists := s.places[e.hash]
		switch {
		case !e.role.isHidden():
		case !exists:
			names = append(names, s.heirsOf(e.role)...)
		case s.shows(i):
			names = append(names, s.columns[i].Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
