package decide

import (
	"cmp"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Action is what the caller must do next with a table.
type Action struct {
	Do Verb
	// Why is zero for Stream, Skip and Plan, and for an Apply that continues the position.
	Why Reason
	// AppliesChanges says that a history first writes the spooled changes, which precede its gap.
	AppliesChanges bool
	// Maintenance is nil unless a stream must also follow the partitions of the table.
	Maintenance *Maintenance
}

// Maintenance is a change of partitions that a stream follows.
type Maintenance struct {
	// Dropped has the ranges that are gone without a trace in the log.
	Dropped []cdc.Range
}

// Verb is the kind of an Action.
type Verb string

// The verbs.
const (
	// Stream gives the table to the stream. The answer is Streamed or LeftStream.
	Stream Verb = "stream"
	// Spool writes the changes into the run folder, if the table has a position. The answer is Spooled.
	Spool Verb = "spool"
	// Skip leaves the table alone, because it has all changes.
	Skip Verb = "skip"
	// Plan gives the table a run of its own. The answer is Planned.
	Plan Verb = "plan"
	// Apply writes the changes.
	Apply Verb = "apply"
	// Compare reads all rows of the source. A history writes a truncate row and a new copy.
	Compare Verb = "compare"
	// InspectTarget asks whether the target of a topic has rows. The answer is TargetInspected.
	InspectTarget Verb = "inspect target"
	// Replay spools all changes that a topic still has. The answer is Replayed.
	Replay Verb = "replay"
	// PassGap lets a history go on without the lost changes.
	PassGap Verb = "pass the gap"
	// Stop fails the table, because a person must decide.
	Stop Verb = "stop"
)

// Decide adds an event to a table, and returns the next action. Each event is valid in each state.
func Decide(t Table, e Event) (Table, Action) {
	e.addTo(&t)
	var a Action
	t.State, a = t.choose()
	return t, a
}

// After is Decide for several events. It returns the action after the last one.
func After(t Table, events ...Event) (_ Table, a Action) {
	for _, e := range events {
		t, a = Decide(t, e)
	}
	return t, a
}

func (t Table) choose() (State, Action) {
	if t.isStreamed {
		return Following, Action{Do: Skip}
	}
	if t.spooled == nil && t.planned == nil {
		return t.chooseReader()
	}
	if gap := t.findGap(); !gap.IsZero() {
		return t.afterGap(gap)
	}
	switch {
	case t.planned != nil || t.job.Kind == History: // the plan of a history does not depend on its position
		return CatchingUp, Action{Do: Apply}
	case t.spooled.Changes == 0 && t.whyNeedsRun().IsZero() && t.hasStoredSource():
		return Following, Action{Do: Skip}
	}
	return CatchingUp, Action{Do: Plan}
}

// chooseReader decides between the stream and the spool, before the log is read.
func (t Table) chooseReader() (State, Action) {
	in := t.inspected
	if gap := t.gapInPosition(); !gap.IsZero() {
		state, _ := t.afterGap(gap)
		return state, Action{Do: Spool, Why: gap}
	}
	stored, maintenance := in.Stored.Source, (*Maintenance)(nil)
	if !stored.Partitioning.Equal(in.Source.Partitioning) {
		maintenance = new(Maintenance)
	}
	if dropped, ok := in.Source.Partitioning.DroppedSince(stored.Partitioning); ok && maintenance != nil {
		maintenance.Dropped = dropped
		stored.Storage, stored.Dependencies = in.Source.Storage, in.Source.Dependencies
	}
	why := cmp.Or(t.left, WhyLeavesStream(stored, in.Source), t.whyNeedsRun())
	switch {
	case !why.IsZero():
	case in.Stream == NoStreamOffered || !t.job.TakesStream():
		why = Because(NoStream, "the job or its target takes no stream")
	case t.remembered.isResting():
		why = Because(NoStream, "a stream would cost more than it saves")
	case in.Stream == EndlessStream && maintenance != nil:
		why = Because(NeedsRun, "its partitions have changed")
	case in.Stored.IsSourceUnknown:
		why = Because(NeedsRun, "its record does not name its source yet")
	default:
		return CatchingUp, Action{Do: Stream, Maintenance: maintenance}
	}
	return CatchingUp, Action{Do: Spool, Why: why}
}

// whyNeedsRun returns the work that a table has even without a change in the log.
func (t Table) whyNeedsRun() Reason {
	stored := t.inspected.Stored
	switch {
	case !stored.IsOfJob:
		return Because(NeedsRun, "no run of this job has succeeded yet")
	case t.job.HasOneTable && !t.job.TakesStream(): // such as preSql and the verification
		return Because(NeedsRun, "each run of the job has work of its own")
	case t.inspected.IsRedefined:
		return Because(NeedsRun, "its indexes or constraints have changed")
	case t.job.Rebuilds || t.job.Prunes && stored.HasStaleColumns:
		return Because(NeedsRun, "the job asks for a change of the target table")
	case !stored.DirtyRowsTried.IsZero() && stored.DirtyRowsTried.Before(t.job.RetriesBefore):
		return Because(NeedsRun, "its dirty rows are tried again")
	}
	return t.dueComparison()
}

// hasStoredSource reports whether the position describes the source table as it is now. Otherwise a run must store that.
func (t Table) hasStoredSource() bool {
	stored, now := t.inspected.Stored.Source, t.inspected.Source
	return changedDigest(stored, now).IsZero() && (stored.Partitioning == nil || stored.Partitioning.Equal(now.Partitioning))
}
