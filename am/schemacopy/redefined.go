package schemacopy

import (
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// A sync by log plans no table that is idle or streamed. So it must be told which tables have got another index, check,
// default or partition.

// tableState compares the parts of one table.
type tableState struct {
	// parts has a digest of each part in the source.
	parts                  []string
	lacksPart, lacksColumn bool
	// parents are the tables to which its foreign keys lead.
	parents []*object
}

func (c *comparison) tableStates() map[*object]*tableState {
	states := map[*object]*tableState{}
	for _, part := range c.wanted.ordered {
		table := c.source.rootOf(part)
		if part.Role != sqlschema.TablePart || !c.scope.copies(table) {
			continue
		}
		if states[table] == nil {
			states[table] = new(tableState)
		}
		t, isLacked := states[table], c.target.byID[part.ID] == nil
		t.parts = append(t.parts, digest(append([]string{part.String(), part.Definition}, part.Create...)...))
		t.lacksPart = t.lacksPart || isLacked
		t.lacksColumn = t.lacksColumn || isLacked && part.Kind == sqlschema.KindColumn
		for _, need := range part.Needs {
			if other := c.source.byID[need]; other != nil && other.Role == sqlschema.TablePart {
				t.parents = append(t.parents, c.source.rootOf(other))
			}
		}
	}
	for _, t := range states {
		slices.Sort(t.parts)
	}
	return states
}

// redefinedTables returns the tables that need a run, each with the record that follows it:
//
//   - those whose parts have changed in the source since their last run;
//   - their children, because a table that is built anew loses the foreign keys that lead to it;
//   - those that lack a part. A table that lacks a column may lack its indexes for good, as with a transform that drops it.
func (s *session) redefinedTables() map[string]record {
	states := s.tableStates()
	hasChanged := map[*object]bool{}
	for table, t := range states {
		hasChanged[table] = s.records[table.ID].Parts != digest(t.parts...)
	}
	redefined := map[string]record{}
	for table, t := range states {
		if hasChanged[table] || t.lacksPart && !t.lacksColumn || slices.ContainsFunc(t.parents, func(parent *object) bool { return hasChanged[parent] }) {
			r := s.recordOf(table)
			r.Parts, r.Origin = digest(t.parts...), s.source.Origin
			redefined[s.scope.nameInJob(table)] = r
		}
	}
	return redefined
}

// MarkRedefined returns a copy of a list in which Table.IsRedefined is set. It follows the first Sync.
func (c *Copier) MarkRedefined(tables []job.Table) []job.Table {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.redefined = maps.Clone(c.memory.redefined)
	marked := slices.Clone(tables)
	for i, t := range marked {
		_, marked[i].IsRedefined = c.redefined[t.Name]
	}
	return marked
}

// NotePlanned names the tables whose runs have succeeded. The next Sync stores that they have followed their source.
func (c *Copier) NotePlanned(tables []job.Table) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range tables {
		r, wasAsked := c.redefined[t.Name]
		if wasAsked {
			c.planned = append(c.planned, r)
		}
		if wasAsked && c.memory.redefined[t.Name] == r { // otherwise it has changed once more
			delete(c.memory.redefined, t.Name)
		}
	}
}
