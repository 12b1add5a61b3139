package decide

import (
	"cmp"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// findGap returns the first reason for which the changes in the log are not enough, as far as the events tell.
func (t Table) findGap() Reason {
	return cmp.Or(t.gapInPosition(), t.gapInLog(), t.gapInPlan(), t.refused)
}

// gapInPosition needs only the inspection.
func (t Table) gapInPosition() Reason {
	stored, source := t.inspected.Stored, t.inspected.Source
	switch {
	case source.Unlogged != "":
		return notLogged(source)
	case !stored.Invalid.IsZero():
		return stored.Invalid
	case stored.At == "" && !stored.IsInStream:
		return ReasonNoPosition
	}
	return Reason{}
}

// notLogged says why the log never has all changes of a table.
func notLogged(source cdc.TableState) Reason {
	if source.Unlogged == "" {
		return Reason{}
	}
	return Reason{Code: NotLogged, Text: source.Unlogged, Remedy: source.Remedy}
}

// gapInLog looks at the spooled range. A classification of the schema changes takes the place of the digests.
func (t Table) gapInLog() Reason {
	s, stored := t.spooled, t.inspected.Stored
	switch {
	case s == nil:
		return Reason{}
	case stored.At != s.From:
		return Because(InvalidPosition, "the position in the target has changed since the log was read")
	case stored.MayOverlap && s.Changes > 0:
		return Because(InvalidPosition, "the table has no key and may have changed during its copy, so rows could count twice")
	case s.Gap != "":
		return Because(LostChanges, s.Gap)
	case s.DDL != nil && s.DDL.Gap != "":
		return Because(SchemaChanged, s.DDL.Gap)
	case s.IsTruncated:
		return reasonTruncated
	}
	if changed := changedDigest(stored.Source, t.inspected.Source); !changed.IsZero() && s.DDL == nil {
		return changed
	}
	if s.Changes == 0 && t.planned == nil { // no order matters, so the table may be idle
		return Reason{}
	}
	return Because(Unordered, s.Unordered)
}

// changedDigest compares two descriptions of a source table. Stored Dependencies that are unknown count as unchanged.
func changedDigest(stored, now cdc.TableState) Reason {
	switch {
	case stored.Definition != now.Definition:
		return Because(SchemaChanged, "the columns or keys of the source have changed")
	case stored.Storage != now.Storage:
		return Because(SchemaChanged, "the table was rewritten, or its partitions or its publication have changed")
	case stored.Dependencies != "" && stored.Dependencies != now.Dependencies:
		return Because(SchemaChanged, "a type of its columns has changed, or it may have left its publication for a while")
	}
	return Reason{}
}

// gapInPlan accepts other columns only if the source has proved that its schema changes have kept all values.
func (t Table) gapInPlan() Reason {
	p := t.planned
	if p == nil {
		return Reason{}
	}
	hasKeptValues := t.spooled != nil && t.spooled.DDL != nil && p.KeepsRows
	switch {
	case hasKeptValues:
	case p.AltersTarget:
		return ReasonTargetAltered
	case p.Fingerprint != t.inspected.Stored.Fingerprint:
		return ReasonJobChanged
	}
	if t.inspected.Stored.IsInStream { // the master ends the stream for a comparison
		return Reason{}
	}
	return t.dueComparison()
}

// dueComparison returns the reason for which a sync checks the table by an ordinary comparison now.
func (t Table) dueComparison() Reason {
	state, now := t.inspected.Stored.Audit, t.inspected.Now
	staysInAudit := t.inspected.IsAudited && t.inspected.Stream != NoStreamOffered && t.left.IsZero()
	switch turn := t.job.Audit.Turn(state, now); {
	case t.job.Kind != Sync || turn.IsZero():
		return Reason{}
	case state.NeedsComparison != "":
		return Because(ComparisonDue, state.NeedsComparison)
	case now.Before(turn) || staysInAudit:
		return Reason{}
	}
	return Because(ComparisonDue, "its comparison is due, once in "+t.job.Audit.PeriodText())
}
