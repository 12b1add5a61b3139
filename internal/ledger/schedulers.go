package ledger

import (
	"cmp"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// This file has the rules of Decide about the tasks and the dates of schedulers. They do not ask which scheduler it is.

// endedTask gives a task a new run id if another run folder has finished this load, or if it was given up. A job that deletes
// its old rows also begins anew after a change of its text, or after another load. The writer refuses that new run if the
// deletion has left rows of this one.
func (d *decision) endedTask() *Verdict {
	e := d.stored
	if e == nil {
		return nil
	}
	isOvertaken := d.findLast(func(l *Load) bool { return l.Number > e.Number }) != nil
	isOutdated := e.IsDirect && d.DeletesFirst && (isOvertaken || !d.HasJobOf(e))
	switch {
	case e.State == Committed && e.Owner == d.Owner: // this run folder completes the run
		return nil
	case e.State == Committed, e.State == GivenUp, isOutdated:
		return &Verdict{Action: NewRun, Other: e}
	}
	return nil
}

// appendedDate keeps a scheduled run from appending the rows of a date that another run has appended, as from a shell.
// Only the last such load counts, and none before a replacement.
func (d *decision) appendedDate() *Verdict {
	if !d.AppendsDate || d.Step == AtCommit || d.HasCommit || d.Permits(question.AppendedDate) {
		return nil
	}
	last := d.findLast(func(l *Load) bool {
		isOfDate := d.hasDateOf(l) && cmp.Or(l.LogicalDate, l.FirstTry).After(d.DateBegins)
		return l.State == Committed && l.Part == d.Part && (isOfDate || l.Mode == Replace)
	})
	if last == nil || !last.AddsRows() {
		return nil
	}
	isOwnLater := d.stored != nil && d.stored.State == Committed && d.stored.Number > last.Number // the rules of --again decide
	if isOwnLater || d.repeatsDates() || d.ask(IsTargetEmpty, nil) {
		return nil
	}
	return refuse(DateAppended, last)
}

// hasDateOf reports whether another load has added the rows that this one reads. Its job may have been edited since.
func (l *Load) hasDateOf(other *Load) bool {
	isEditedJob := l.Job == other.Job && l.Reads == other.Reads || l.DatedSource != "" && l.DatedSource == other.DatedSource
	return (l.HasJobOf(other) || isEditedJob) && other.HasRows && !l.Local.differFrom(other.Local)
}

// repeatsDates reports whether the scheduler has already appended one date of this job in two runs. Such a job means to do that.
// It may load the folder of the day in each hour, and move the loaded files away.
func (d *decision) repeatsDates() bool {
	isScheduled := func(l *Load) bool {
		isOfJob := l.Job == d.Job || l.Series == d.Series
		return isOfJob && l.State == Committed && l.AddsRows() && !l.LogicalDate.IsZero()
	}
	return d.findLast(func(second *Load) bool {
		isFirst := func(l *Load) bool {
			return isScheduled(l) && l.ID != second.ID && l.Number < second.Number && l.Part == second.Part && second.hasDateOf(l)
		}
		return isScheduled(second) && !second.FoundEmpty && d.findLast(isFirst) != nil
	}) != nil
}
