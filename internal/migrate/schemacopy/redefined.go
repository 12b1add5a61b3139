package schemacopy

import (
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// A sync by log plans no table that is idle or streamed. So it must be told which tables have got another index, check,
// default or partition.

// tableState has the parts of one table of the job.
type tableState struct {
	parts []*object
	// digest changes whenever a part of the source's table changes, such as an index.
	digest string
	// parents are the names of the tables to which its foreign keys lead.
	parents []string
}

// tableStates groups some parts by the names of their tables in the job. nameOf returns "" for the part of another table.
func (c *catalogue) tableStates(parts []*object, nameOf func(part *object) string) map[string]*tableState {
	states := map[string]*tableState{}
	for _, part := range parts {
		name := nameOf(part)
		if name == "" {
			continue
		}
		if states[name] == nil {
			states[name] = new(tableState)
		}
		t := states[name]
		t.parts = append(t.parts, part)
		for _, need := range part.Needs {
			if other := c.byID[need]; other != nil && other.Role == sqlschema.TablePart {
				t.parents = append(t.parents, nameOf(other))
			}
		}
	}
	for _, t := range states {
		var digests []string
		for _, part := range t.parts {
			digests = append(digests, digest(append([]string{part.String(), part.Definition}, part.Create...)...))
		}
		slices.Sort(digests)
		t.digest = digest(digests...)
	}
	return states
}

// changedTables finds the tables whose parts have changed in the source since their last run. It adds their children,
// because a table that is built anew loses the foreign keys that lead to it.
func changedTables(states map[string]*tableState, recordOf func(name string) record) map[string]bool {
	hasChanged := func(name string) bool { return states[name] != nil && recordOf(name).Parts != states[name].digest }
	changed := map[string]bool{}
	for name, t := range states {
		changed[name] = hasChanged(name) || slices.ContainsFunc(t.parents, hasChanged)
	}
	return changed
}

// redefinedTables returns the tables that need a run within one system, each with the record that follows it. These are
// the changed tables, and those that lack a part. A table that lacks a column may lack its indexes for good, as with a
// transform that drops it.
func (s *session) redefinedTables() map[string]record {
	states := s.source.tableStates(s.wanted.ordered, func(part *object) string {
		return pick.If(part.Role == sqlschema.TablePart, s.scope.nameInJob(s.source.rootOf(part)), "")
	})
	recordOf := func(name string) record { return s.recordOf(s.source.rootOf(states[name].parts[0])) }
	isLacked := func(part *object) bool { return s.target.byID[part.ID] == nil }
	isLackedColumn := func(part *object) bool { return part.Kind == sqlschema.KindColumn && isLacked(part) }
	changed, redefined := changedTables(states, recordOf), map[string]record{}
	for name, t := range states {
		if changed[name] || slices.ContainsFunc(t.parts, isLacked) && !slices.ContainsFunc(t.parts, isLackedColumn) {
			r := recordOf(name)
			r.Parts, r.Origin = t.digest, s.source.Origin
			redefined[name] = r
		}
	}
	return redefined
}

// MarkRedefined returns a copy of a list in which Table.IsRedefined is set. It follows the first Sync. If that has
// not read the source, a cut-over plans all tables, because no later run could.
func (c *Copier) MarkRedefined(tables []job.Table) []job.Table {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.redefined = maps.Clone(c.memory.redefined)
	marked := slices.Clone(tables)
	for i, t := range marked {
		_, isRedefined := c.redefined[t.Name]
		marked[i].IsRedefined = isRedefined || c.redefined == nil && c.o.Spec.IsOfCutover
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
