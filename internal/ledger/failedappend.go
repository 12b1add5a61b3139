package ledger

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// RowDoubler is a writer that may add rows at once, and stores no checkpoints that would show them to another run.
type RowDoubler interface {
	// DoublesRows reports whether a row that the plan sends again is certain to be there twice.
	DoublesRows() bool
}

// failedAppend keeps a new run from adding the rows that a stopped one has left in the target of a RowDoubler.
func (d *decision) failedAppend() *Verdict {
	if !d.DoublesRows {
		return nil
	}
	last := d.unfinishedAppend()
	if last == nil || !last.IsDirect {
		return nil
	}
	if !d.ask(HasAcceptedRows, last) || d.ask(IsTargetEmpty, nil) || d.ask(IsRunning, last) {
		return nil
	}
	return refuse(PartOfRows, last)
}

// unrecordedAppend keeps a new run from adding the rows of a commit that has stopped after its last step. That step removes
// the marks by which the target shows an unfinished run, so only the ledger still knows that the run has not succeeded.
func (d *decision) unrecordedAppend() *Verdict {
	if !d.AddsWholeSource || d.Mode != Append || d.Step != AtBegin {
		return nil
	}
	last := d.unfinishedAppend()
	if last == nil || last.State != Committing || d.ask(IsRunning, last) || !d.ask(HasAddedAllRows, last) {
		return nil
	}
	return refuse(AllRows, last)
}

// sameFiles keeps a new run from adding the files of the last load again. That may be the retry of a run that was killed after
// its commit. A run id of the user's choice says that the load is another one.
func (d *decision) sameFiles() *Verdict {
	if d.Files == "" || d.IsNamed || d.Permits(question.SecondCopy) || d.Step != AtBegin || d.stored != nil || d.HasCommit {
		return nil
	}
	last := d.findLast(func(l *Load) bool { return l.Part == d.Part && l.State != Aborted && !l.IsUntouched })
	if last == nil || last.State != Committed || !last.HasRows || last.Files != d.Files || !d.hasRowsOf(last) || d.ask(IsTargetEmpty, last) {
		return nil
	}
	return refuse(SameFiles, last)
}

// unfinishedAppend returns the earlier load that has added the rows of this new one, and has not ended; nil if there is none.
// Only the last load of the same rows counts, so a failure that later runs have passed stops nothing.
func (d *decision) unfinishedAppend() *Load {
	if d.stored != nil || d.HasCommit {
		return nil
	}
	last := d.findLast(func(l *Load) bool {
		readsTheSame := d.hasSourceOf(l) && !d.isOtherDayThan(l) && l.State != Aborted
		hasReplaced := l.State == Committed && l.overwritesAny([]string{AllRowsOf(d.Part)})
		return l.Part == d.Part && (readsTheSame || hasReplaced || l.FoundEmpty)
	})
	if last == nil || !last.IsUnfinished() || !last.AddsRows() {
		return nil
	}
	if !d.hasSourceOf(last) || d.isOtherDayThan(last) || !last.FirstTry.Before(d.FirstTry) {
		return nil
	}
	return last
}

// laterAppend keeps a resumed append from adding the rows that a later run has loaded in its place. Two runs with chosen
// ids may each add the same source. That does not hold for a failed run of many tables, whose missing tables users load by hand.
func (d *decision) laterAppend() *Verdict {
	if !d.AddsWholeSource || d.Mode != Append {
		return nil
	}
	if d.Step != AtBegin || d.HasCommit || d.Permits(question.RepeatedRun) {
		return nil
	}
	if d.stored != nil && d.stored.State == Committed { // the rules of --again have admitted it
		return nil
	}
	later := d.findLast(func(l *Load) bool {
		areBothWanted := d.IsNamed && l.IsNamed && d.FirstTable == ""
		isLater := l.State == Committed && l.FirstTry.After(d.FirstTry)
		return isLater && l.HasRows && l.Part == d.Part && d.hasRowsOf(l) && !areBothWanted
	})
	if later == nil || d.ask(IsTargetEmpty, nil) {
		return nil
	}
	return refuse(LoadedSince, later)
}

// replacedCommit keeps a stopped commit from adding its rows to those of a later replacement. It would double them, or meet
// a folder that is no longer its own. An append of another source may still be wanted.
func (d *decision) replacedCommit() *Verdict {
	e := d.stored
	isStopped := d.Step == AtBegin && e != nil && e.State == Committing && !e.IsDirect
	if !d.AddsWholeSource || !isStopped || d.Permits(question.RepeatedRun) {
		return nil
	}
	replacer := d.replacer()
	if replacer == nil || d.Mode == Append && !d.hasRowsOf(replacer) {
		return nil
	}
	if d.HasCommit && d.ask(IsPublished, nil) { // only steps such as postSql are left
		return nil
	}
	return refuse(Overwritten, replacer)
}

// hasRowsOf reports whether another load has read the same source for the same day.
func (d *decision) hasRowsOf(l *Load) bool {
	hasSource := l.Reads == d.Reads || slices.Contains(d.EqualReads, l.Reads)
	return hasSource && !d.Local.differFrom(l.Local) && !d.isOtherDayThan(l)
}
