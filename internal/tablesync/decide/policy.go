package decide

import "cmp"

// afterGap is the only rule in which a sync, a topic and a history differ.
func (t Table) afterGap(gap Reason) (State, Action) {
	switch t.job.Kind {
	case Topic:
		return t.replayTopic(gap)
	case History:
		return t.stopHistory(gap)
	}
	return t.compareTable(gap)
}

func stop(why Reason) (State, Action)    { return Stopped, Action{Do: Stop, Why: why} }
func compare(why Reason) (State, Action) { return Comparing, Action{Do: Compare, Why: why} }

// compareTable is the policy of a sync. --on-gap fail allows only the comparisons that the user has asked for.
func (t Table) compareTable(gap Reason) (State, Action) {
	isWanted := gap.isInitialLoad() || gap.Code == ComparisonDue || t.job.Rebuilds
	if t.job.OnGap == FailOnGap && !isWanted {
		return stop(gap)
	}
	return compare(gap)
}

// replayTopic is the policy of a topic. That may have deleted the records of rows that still exist, and a comparison would
// delete those rows. So the sync compares only an empty target, and after a truncate. Otherwise it applies all changes again.
func (t Table) replayTopic(gap Reason) (State, Action) {
	spooled := cmp.Or(t.spooled, new(Spooled))
	switch {
	case gap.Code == NotLogged:
		return stop(gap)
	case spooled.Gap != "" && gap.Code != NewTarget && t.job.OnGap != SkipGap:
		return stop(Because(LostChanges, spooled.Gap))
	case !t.refused.IsZero():
		return stop(t.refused)
	case spooled.IsTruncated:
		return compare(reasonTruncated)
	case t.target == nil:
		return Replaying, Action{Do: InspectTarget, Why: gap}
	case !t.target.HasRows:
		return compare(gap)
	case t.target.Refusal != "":
		return stop(Because(InvalidPosition, t.target.Refusal))
	case t.replayed == nil:
		return Replaying, Action{Do: Replay, Why: gap}
	case t.replayed.Gap != "":
		return stop(Because(LostChanges, t.replayed.Gap))
	case t.replayed.IsTruncated:
		return compare(reasonTruncated)
	}
	return Replaying, Action{Do: Apply, Why: gap}
}

// stopHistory is the policy of a history. No comparison can bring back a lost change, so it stops unless the user has chosen
// a restart or accepts the gap. A truncate and the order of keys are no gaps, because the history only records them.
func (t Table) stopHistory(gap Reason) (State, Action) {
	spooled := cmp.Or(t.spooled, new(Spooled))
	if gap.Code == NoPosition && spooled.Gap != "" { // a job of FlinkX begins in the log
		gap = Because(LostChanges, spooled.Gap)
	}
	if gap.isInitialLoad() || gap.Code == Truncated || gap.Code == Unordered {
		if t.refused.IsZero() {
			return CatchingUp, Action{Do: Apply}
		}
		gap = t.refused
	}
	a := Action{Why: gap}
	a.AppliesChanges, a.Why.Text = t.changesBefore(gap)
	onGap := t.job.OnGap
	if onGap == "" && t.job.IsMergeable && t.hasNewSchema() { // the merge needs only the rows of today
		onGap = RestartOnGap
	}
	switch onGap {
	case RestartOnGap:
		a.Do = Compare
		return Comparing, a
	case SkipGap:
		a.Do = PassGap
		return CatchingUp, a
	}
	a.Do = Stop
	return Stopped, a
}

// changesBefore reports whether a history can write the spooled changes before its gap. It also completes the text of the gap.
func (t Table) changesBefore(gap Reason) (areWritten bool, text string) {
	spooled := cmp.Or(t.spooled, new(Spooled))
	ddl := cmp.Or(spooled.DDL, new(DDL))
	switch {
	case gap == t.refused:
		return true, gap.Text
	case gap.Code == InvalidPosition || t.inspected.Stored.At == "":
		return false, gap.Text
	case t.job.IsMergeable && ddl.Gap != "":
		// The catalog does not always tell which changes came after the gap. A merge of those would mix old rows with new ones.
		return false, gap.Text
	case !ddl.IsReadable && spooled.Changes > 0:
		return false, gap.Text + ". The changes since the last run do not fit the new columns, and are lost"
	}
	return true, gap.Text
}

// hasNewSchema reports whether the catalog shows a change of the table since its position.
func (t Table) hasNewSchema() bool {
	stored := t.inspected.Stored
	if t.spooled == nil || t.spooled.IsLost || stored.At == "" || !stored.Invalid.IsZero() {
		return false
	}
	return t.spooled.DDL != nil && t.spooled.DDL.Gap != "" || stored.Source.Definition != t.inspected.Source.Definition
}
