package ledger

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// Two jobs may load tables of the same name from two databases into one target. The second must not replace a day of the first.

// SourceTables identifies the tables that a run reads. Each list has digests of a server and the name of a table.
type SourceTables struct {
	// Name is for people.
	Name string `json:"name"`
	// Places has the address that the job names, and the running server that has answered there.
	Places []string `json:"places"`
	// Lineage has the names by which replicas know that server. Follows has such names of its own primary.
	Lineage []string `json:"lineage,omitempty"`
	Follows []string `json:"follows,omitempty"`
}

// IsSameAs reports whether two sources are one table, or replicas of one. A shared Lineage alone proves nothing, because
// a clone keeps it and then goes its own way.
func (s *SourceTables) IsSameAs(other *SourceTables) bool {
	return overlap(s.Places, other.Places) ||
		overlap(s.Follows, other.Lineage) || overlap(s.Lineage, other.Follows) || overlap(s.Follows, other.Follows)
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(text string) bool { return slices.Contains(b, text) })
}

// addedKey finds the newest archived load that has added the rows of a table to a part.
func addedKey(part string) string { return Digest("added", part) }

// otherSource keeps a load from replacing the rows that a part has from another table. Tables whose names differ only in a
// date are one source.
func (d *decision) otherSource() *Verdict {
	if d.Source == nil || d.Mode != Replace || d.Permits(question.ForeignRows) || d.HasCommit {
		return nil
	}
	whole := []string{AllRowsOf(d.Part)}
	replacesWhole := d.overwritesAny(whole)
	isForeign := func(l *Load) bool {
		isReplaced := replacesWhole && l.Part == d.Part || l.overwritesAny(d.Respects)
		isOther := l.Source != nil && l.Series != d.Series && !l.Source.IsSameAs(d.Source)
		return l.State == Committed && l.HasRows && isReplaced && isOther && !d.hasLostItsRows(l)
	}
	if other := d.findLast(isForeign); other != nil && !d.ask(IsTargetEmpty, nil) {
		return refuse(OtherSource, other)
	}
	return nil
}

// hasLostItsRows reports whether a later load has replaced the rows of a committed one, or has found none of them.
func (d *decision) hasLostItsRows(l *Load) bool {
	scopes := slices.Sorted(slices.Values(append([]string{AllRowsOf(l.Part)}, l.Overwrites...)))
	return slices.ContainsFunc(d.facts.Loads, func(later Load) bool {
		foundNone := later.Part == l.Part && (later.FoundEmpty || later.Mode == Copy)
		return later.State == Committed && later.Number > l.Number && (foundNone || later.overwritesAny(scopes))
	})
}
