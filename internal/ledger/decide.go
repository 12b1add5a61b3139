package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// Decide says what a run may do to its target. The first row that matches counts.
//
//	the ledger has                                                result
//	------------------------------------------------------------  ---------------------------------------------
//	less of this load than its run folder, as after a restore     ReadAgain if no row can double; else Refuse
//	this load, committed by this run folder                       Finish
//	this load, committed, and the run has a new key of --again    Refuse if rows would double; else go on
//	this id, committed with other settings or local files         Refuse
//	this load, committed, and a later one has replaced its rows   Report
//	this load, committed, but its target has been emptied         Refuse; a command of Sqoop goes on
//	this load, committed                                          Report; a sync goes on
//	this append, unfinished, and a later replacement              Refuse
//	this stopped commit of new rows, and a later replacement      Refuse
//	this load of another run folder, alive                        Wait for its commit; else Refuse
//	this load of another run folder, with visible rows            Adopt; Refuse if it is not saved
//	a newer load whose rows this one would overwrite              ReadAgain if both read one source; else Refuse
//	rows of another table in the part that this load replaces     Refuse
//	a later snapshot than the day whose rows this load replaces   Refuse
//	this load of another run folder                               Abort it
//	this plan, aborted or given up                                ReadAgain; Refuse if it was given up, or has new files
//	this plan, revoked, and the run wants to commit               Refuse
//	another unfinished load of new files, as this one is          Refuse if it is alive or has added rows; else Abort it
//	a conflicting commit that is alive                            Wait
//	a conflicting load that is alive, and one of both is direct   Refuse
//	an older conflicting load that is dead and staged             Abort it
//	a stopped copy of the same files, in a staging table          Abort it
//	a copy that has filled the target that this one needs empty   Refuse
//	the same direct increment, alive                              Refuse
//	another try of the same append, both without a chosen id      Abort the earlier one, or Refuse it
//	the same append, stopped with rows that no checkpoint shows   Refuse
//	the rows of this append, added by a run that began later      Refuse
//	the rows of the date of this append, added by another run     Refuse
//	a new file of this plan, in its list of loaded files          Replan; ReadAgain if the plan has begun
//	nothing, because the account may not keep it in the target    Refuse if the load needs the earlier ones
//	less than the stamp with the rows says                        Refuse if the load needs the earlier ones
//	anything, and the target shows a commit that has stopped      Refuse
//	the same append, stopped after the last step of its commit    Refuse
//	these files in its last load, and the run has no chosen id    Refuse
//	a conflicting direct load that is taken for dead              Revoke it
//	otherwise                                                     Proceed
//
// A new append of many tables asks before it plans the first one. It gets Refuse if a failed run has committed one of them.
// A task without a run id gets NewRun if it cannot continue this load. A back-fill asks only for the rows of its date.
// A check has no plan, so it leaves each load that has begun to the master.
// A run that meets its load in the hands of another run folder gets Replan first.
func Decide(r Request, f Facts) Verdict {
	d := &decision{Request: r, facts: f, stored: Newest(f.Loads, r.ID)}
	d.inherit()
	v := Verdict{Action: Proceed}
	rules := []func() *Verdict{d.lostCommit, d.committedBefore, d.replacedRows, d.replacedCommit, d.begunElsewhere, d.newerRows,
		d.otherSource, d.oldSnapshot, d.earlierTry, d.otherLoads, d.failedAppend, d.laterAppend, d.appendedDate, d.filesLoadedSince,
		d.lostLedger, d.stoppedCommit, d.unrecordedAppend, d.sameFiles, d.silentLoad}
	switch r.Step {
	case AtCheck:
		rules = []func() *Verdict{d.objection, d.stoppedCommit}
	case AtList:
		rules = []func() *Verdict{d.partOfRun}
	case AtTask:
		rules = []func() *Verdict{d.endedTask}
	case AtDate:
		rules = []func() *Verdict{d.appendedDate}
	case AtReport:
		rules = []func() *Verdict{d.oldSuccess}
	}
	for _, rule := range rules {
		if found := rule(); found != nil {
			v = *found
			break
		}
	}
	if d.unanswered != nil {
		v = *d.unanswered
	}
	v.Entry = d.Load
	v.HasOwnRows = d.hasOwnRows() && d.HasJobOf(d.stored)
	return v
}

// decision is the state of one call of Decide. Its Load becomes Verdict.Entry.
type decision struct {
	Request
	facts Facts
	// stored is the newest entry of the same run id; nil if there is none.
	stored *Load
	// lacksEarlier says that the plan does not know all earlier successes of its run id.
	lacksEarlier bool
	// isAskedAgain says that the run folder knows the committed entry, and runs it again on purpose.
	isAskedAgain bool
	// silent is a direct load of another run id whose master the rules have taken for dead; nil if there is none.
	silent *Load
	// unanswered has the first question without an answer. The verdict of the rules does not count then.
	unanswered *Verdict
}

func (d *decision) ask(kind QuestionKind, about *Load) bool {
	q := Question{Kind: kind}
	if about != nil {
		q.Load = about.Number
	}
	answer, isKnown := d.facts.Answers[q]
	if !isKnown && d.unanswered == nil {
		d.unanswered = &Verdict{Action: Ask, Question: q, Other: about}
	}
	return answer
}

// hasVisibleRows reports whether the target may have rows of an unfinished direct load.
func (d *decision) hasVisibleRows(l *Load) bool { return !l.IsUntouched && d.ask(HasVisibleRows, l) }

// isRival reports whether the load of another run id is alive.
func (d *decision) isRival(other *Load) bool {
	isRunning := d.ask(IsRunning, other)
	if !isRunning && other.IsDirect && other.Holder != nil {
		d.silent = other
	}
	return isRunning
}

// silentLoad keeps a master that only hangs from writing beside this one. The slots of a dead master may also go on.
func (d *decision) silentLoad() *Verdict {
	if d.silent == nil {
		return nil
	}
	return &Verdict{Action: Revoke, Other: d.silent}
}

func refuse(why Reason, other *Load) *Verdict {
	return &Verdict{Action: Refuse, Reason: why, Other: other}
}

// isForeign reports whether another run folder has written the stored entry. A restored folder lacks its generation.
func (d *decision) isForeign() bool {
	return d.stored != nil && (d.stored.Owner != d.Owner || d.stored.Generation > d.Generation)
}

func (d *decision) hasStoredPlan() bool { return d.stored != nil && d.stored.Planned.Equal(d.Planned) }

func (d *decision) hasNewKey() bool { return d.Again != "" && d.Again != d.stored.Again }

// rereads reports whether the rest of a resumed load is as new as the moment at which it resumes.
func (d *decision) rereads() bool { return d.Mode == Upsert && d.IsDirect && !d.HasFiles }

// inherit gives the entry its state and its times.
func (d *decision) inherit() {
	d.State = Open
	if d.Step == AtCommit || d.HasCommit {
		d.State = Committing
		d.HasBegunCommit = true
	}
	d.ReadAt = d.Planned // for a plan of a release without ledgers
	if d.hasStoredPlan() {
		d.ReadAt = d.stored.ReadAt
		d.Seen = d.stored.Seen
		d.FoundEmpty = d.stored.FoundEmpty
		d.Notes = d.stored.Notes
		d.Local = cmp.Or(d.Local, d.stored.Local) // a client does not look at the files
	}
	if d.Step == AtBegin && (d.IsNewPlan || d.rereads()) {
		d.ReadAt = d.afterFutureTimes(d.facts.Now, func(l *Load) time.Time { return l.ReadAt })
	}
	d.FirstTry = d.afterFutureTimes(d.FirstTry, func(l *Load) time.Time { return l.FirstTry })
	e := d.stored
	if e == nil {
		return
	}
	earlier := e.Earlier
	if e.State == Committed {
		d.isAskedAgain = slices.ContainsFunc(d.Earlier, e.Planned.Equal) && !d.isForeign()
		earlier = append(slices.Clone(earlier), e.Planned)
	} else {
		d.HasRestarted = e.HasRestarted
		d.HasBegunCommit = d.HasBegunCommit || e.HasBegunCommit
	}
	if e.State != Committed || !d.hasNewKey() {
		d.FirstTry = e.FirstTry
	}
	if d.Again == "" {
		d.Again = e.Again
	}
	for _, planned := range earlier {
		if d.Mode != Sync && !slices.ContainsFunc(d.Earlier, planned.Equal) {
			d.Earlier = append(slices.Clone(d.Earlier), planned)
			d.lacksEarlier = true
		}
	}
}

// afterFutureTimes moves a time behind those that a machine with a fast clock has stored. That machine would otherwise
// keep all others from loading the target.
func (d *decision) afterFutureTimes(own time.Time, timeOf func(*Load) time.Time) time.Time {
	for i := range d.facts.Loads {
		if other := timeOf(&d.facts.Loads[i]); !other.Before(d.facts.Now) && !own.After(other) {
			own = other.Add(time.Microsecond)
		}
	}
	return own.UTC()
}

// findLast returns the newest entry of another load that matches; nil if there is none.
func (d *decision) findLast(matches func(*Load) bool) (last *Load) {
	for i := range d.facts.Loads {
		l := &d.facts.Loads[i]
		if l.ID != d.ID && (last == nil || l.Number > last.Number) && matches(l) {
			last = l
		}
	}
	return last
}

// hasOwnRows reports whether an unfinished try of this run id has written rows by their keys, and no other load has begun since.
func (d *decision) hasOwnRows() bool {
	e := d.stored
	if e == nil || e.State == Committed || e.State == GivenUp || !e.IsDirect || e.Mode != Upsert {
		return false
	}
	return d.findLast(func(l *Load) bool { return l.Part == e.Part && l.Number > e.Seen }) == nil
}

// objection lets a retry pass the check. What the check has found in the target may come from an earlier try.
func (d *decision) objection() *Verdict {
	switch {
	case !d.HasObjection:
		return nil
	case d.HasCommit || d.stored != nil && d.stored.State != Aborted || d.hasOwnRows():
		return &Verdict{Action: Proceed}
	}
	return refuse(Objection, nil)
}

// committedBefore has the rules for a run id whose load has committed.
func (d *decision) committedBefore() *Verdict {
	e := d.stored
	switch {
	case e == nil || e.State != Committed || d.isAskedAgain:
		return nil
	case d.hasStoredPlan() && !d.isForeign() && (d.HasCommit || d.Step == AtCommit):
		return &Verdict{Action: Finish, Other: e}
	case d.Step == AtCommit:
		return refuse(TakenOver, e)
	case !d.IsNewPlan:
		return d.replan()
	case d.hasNewKey():
		mayDouble := d.AddsRows() && !d.IsIncremental && !d.Permits(question.RepeatedRun)
		if mayDouble && d.ask(WouldDouble, e) {
			return refuse(Doubles, e)
		}
		return d.needsNewPlan()
	case d.IsRepeatable && d.newerLoad() == nil && (d.Mode == Sync || !d.ask(HasRunSucceeded, e)):
		return d.needsNewPlan()
	case d.Local.differFrom(e.Local):
		return refuse(OtherFiles, e)
	case !d.HasJobOf(e):
		return refuse(OtherJob, e)
	}
	v := d.reportUnlessGone()
	if v.Action == ReadAgain {
		return d.needsNewPlan()
	}
	return v
}

// reportUnlessGone looks for the rows of the committed load.
func (d *decision) reportUnlessGone() *Verdict {
	e := d.stored
	if replacer := d.replacer(); replacer != nil {
		return &Verdict{Action: Report, Reason: Overwritten, Other: replacer}
	}
	witness := d.findLast(func(l *Load) bool { return l.FoundEmpty && l.Part == e.Part && l.Seen >= e.Number })
	isGone := e.HasRows && (witness != nil || d.ask(IsTargetEmpty, e))
	if !isGone {
		return &Verdict{Action: Report, Other: e}
	}
	return d.refillOrRefuse(e, witness)
}

// refillOrRefuse decides about a load whose target has been emptied. witness is the load that has filled it since, or nil.
func (d *decision) refillOrRefuse(e, witness *Load) *Verdict {
	if d.RefillsEmptied && witness == nil {
		return &Verdict{Action: ReadAgain, Reason: Emptied, Other: e}
	}
	return refuse(Emptied, e)
}

// replacer returns the load that has replaced all rows since the last change of the stored entry; nil if there is none.
func (d *decision) replacer() *Load {
	whole := []string{AllRowsOf(d.stored.Part)}
	return d.findLast(func(l *Load) bool {
		return l.State == Committed && l.Number > d.stored.Number && l.overwritesAny(whole)
	})
}

// replacedRows keeps an append from going on after a replacement. Its checkpoints take equal new rows for its own.
func (d *decision) replacedRows() *Verdict {
	e := d.stored
	isResumed := d.Step == AtBegin && (d.hasStoredPlan() || d.isForeign())
	if !isResumed || e.State != Open || !e.IsDirect || !e.AddsRows() || d.Permits(question.RepeatedRun) {
		return nil
	}
	if replacer := d.replacer(); replacer != nil && d.hasVisibleRows(e) {
		return refuse(Replaced, replacer)
	}
	return nil
}

func (d *decision) replan() *Verdict {
	d.Saved = ""
	return &Verdict{Action: Replan, Other: d.stored}
}

// needsNewPlan returns nil if the run may take the place of the stored entry with the plan that it has.
func (d *decision) needsNewPlan() *Verdict {
	isFenced := d.stored.State == Committed || d.Generation > d.stored.Generation
	if d.IsNewPlan && !d.hasStoredPlan() && isFenced && !d.lacksEarlier {
		return nil
	}
	return d.replan()
}

// begunElsewhere has the rules for a load that another run folder has left unfinished.
func (d *decision) begunElsewhere() *Verdict {
	e := d.stored
	switch {
	case !d.isForeign() || e.State == Committed:
		return nil
	case d.Step == AtCommit:
		return refuse(TakenOver, e)
	case e.IsUnfinished() && d.ask(IsRunning, e):
		return waitOrRefuse(e)
	case e.State == Aborted || !e.MustBeContinued():
		return d.needsNewPlan()
	case e.State == GivenUp && (e.HasBegunCommit || d.hasSuccessor(e)): // its files have stayed, or another run has added its rows
		return refuse(Ended, e)
	case e.State != Committing && !(e.IsDirect && d.hasVisibleRows(e)):
		return d.needsNewPlan()
	case e.State == GivenUp:
		return refuse(Ended, e)
	case e.Saved == "" || !d.HasJobOf(e):
		return refuse(Unfinished, e)
	case d.Local.differFrom(e.Local):
		return refuse(OtherFiles, e)
	case e.IsIncremental && !(e.IsDirect && e.AddsRows()) && d.ask(IsOvertaken, e):
		return d.needsNewPlan()
	}
	d.Saved = e.Saved
	if d.IsNewPlan && d.hasStoredPlan() && d.Generation > e.Generation {
		return &Verdict{Action: Adopt, Other: e}
	}
	return &Verdict{Action: Replan, Other: e}
}

// hasSuccessor reports whether another run has added all rows of the same source since a load was given up.
func (d *decision) hasSuccessor(e *Load) bool {
	if e.IsIncremental || e.TakesNewFiles { // a new plan reads only what is missing
		return false
	}
	return d.findLast(func(l *Load) bool {
		return l.State == Committed && l.Number > e.Number && l.Part == e.Part && l.Reads == d.Reads
	}) != nil
}

func waitOrRefuse(running *Load) *Verdict {
	if running.State == Committing {
		return &Verdict{Action: Wait, Reason: Running, Other: running}
	}
	return refuse(Running, running)
}

// conflictsWith reports whether a load overwrites rows of this one. Different files of one day may be upserted side by side.
func (d *decision) conflictsWith(l *Load) bool {
	isPeer := d.Mode == Upsert && l.Reads == d.Reads && d.Local.differFrom(l.Local) && !d.isOtherDayThan(l)
	isOtherFileOfDay := d.Mode == Upsert && l.Mode == Upsert && l.Series != d.Series && !d.isOtherDayThan(l) && d.RepairsAt.IsZero()
	return !isPeer && !isOtherFileOfDay && l.overwritesAny(d.Respects)
}

// overwritesLaterDay reports whether another load has brought a later day of the same source in another mode. The names of the
// sources must show that. A job name is not enough, because a weekly replacement has an older logical date than the daily changes.
func (d *decision) overwritesLaterDay(l *Load) bool {
	isOtherDayOfSource := l.Part == d.Part && l.Series == d.Series && l.Reads != d.Reads
	isLater := d.isOtherDayThan(l) && l.LogicalDate.After(d.LogicalDate) || l.IsManualLoadAfter(&d.Load)
	haveOtherKeys := d.Mode == Upsert && l.Mode == Append // an upsert may repair one day of a table that gets each day appended
	return isOtherDayOfSource && isLater && !haveOtherKeys && slices.Contains(d.Respects, AllRowsOf(d.Part))
}

// newerLoad returns a load with newer rows in a scope of this one; nil if there is none. It prefers one that reads another
// source, because no new plan helps against that.
func (d *decision) newerLoad() *Load {
	isNewer := func(l *Load) bool {
		hasRows := l.State == Committed || l.State == Committing || l.HasBegunCommit && !d.hasSourceOf(l)
		isRemoved := d.FoundEmpty && l.State == Committed && l.HasRows && l.Number <= d.Seen
		if !hasRows || isRemoved || !d.conflictsWith(l) && !d.overwritesLaterDay(l) {
			return false
		}
		if !d.RepairsAt.IsZero() {
			return l.Planned.After(d.RepairsAt)
		}
		return l.isNewerThan(&d.Load)
	}
	if other := d.findLast(func(l *Load) bool { return !d.hasSourceOf(l) && isNewer(l) }); other != nil && !d.Permits(question.OlderLoad) {
		return other
	}
	return d.findLast(func(l *Load) bool { return d.hasSourceOf(l) && isNewer(l) })
}

// newerRows keeps a load from overwriting newer rows.
func (d *decision) newerRows() *Verdict {
	newer := d.newerLoad()
	isAborted := d.hasStoredPlan() && !d.stored.IsUnfinished()
	isCommitting := d.HasCommit && !isAborted
	switch {
	case newer == nil:
		return nil
	case isCommitting && (d.IsDirect || d.ask(IsPublished, nil)): // only steps such as postSql are left
		return nil
	case !d.hasSourceOf(newer):
		if d.IsNewPlan && !d.FoundEmpty && newer.HasRows && d.ask(IsTargetEmpty, nil) { // the user has removed the newer rows
			d.FoundEmpty = true
			return d.newerRows()
		}
		return refuse(Overwritten, newer)
	case d.Mode == Sync && !d.HasCommit: // the record of a sync tells it of later ones
		return nil
	case isCommitting && !d.ask(IsStaged, nil):
		return refuse(Overwritten, newer)
	}
	return &Verdict{Action: ReadAgain, Reason: Overwritten, Other: newer}
}

// earlierTry has the rules for the stored entry of a run that may go on.
func (d *decision) earlierTry() *Verdict {
	e := d.stored
	switch {
	case e == nil || e.State == Committed:
		return nil
	case d.isForeign():
		if e.IsUnfinished() {
			return &Verdict{Action: Abort, Other: e}
		}
		return nil
	case !d.hasStoredPlan():
		if d.lacksEarlier {
			return d.replan()
		}
		return nil
	case e.State == GivenUp:
		return refuse(Ended, e)
	case e.State == Aborted && d.TakesNewFiles:
		return refuse(FilesLoaded, nil)
	case e.State == Aborted && d.SupersedesTwins:
		return refuse(Twin, nil)
	case e.State == Aborted:
		return &Verdict{Action: ReadAgain, Reason: Ended, Other: e}
	case d.Step == AtCommit && d.Holder != nil && e.Holder == nil:
		return refuse(Revoked, e)
	case d.Mode != Upsert || d.IsNewPlan || d.State == Committing || d.Permits(question.OlderLoad):
		return nil
	}
	// An older day may have overwritten the rows that this one had written before it stopped.
	between := d.findLast(func(l *Load) bool {
		isOlderDay := !d.hasSourceOf(l) && d.isNewerThan(l)
		return isOlderDay && l.Number > e.Number && d.conflictsWith(l)
	})
	if between != nil {
		return &Verdict{Action: ReadAgain, Reason: Interleaved, Other: between}
	}
	return nil
}

// otherLoads has the rules for the loads of other run ids that overlap with this one in time.
func (d *decision) otherLoads() *Verdict {
	for i := range d.facts.Loads {
		other := &d.facts.Loads[i]
		if other.ID == d.ID {
			continue
		}
		for _, rule := range []func(*Load) *Verdict{d.otherNewFiles, d.sameScope, d.sameEmptyTarget, d.sameIncrement, d.sameCommand} {
			if v := rule(other); v != nil {
				return v
			}
		}
	}
	return nil
}

// sameScope lets one load at a time change the rows of a scope. Loads with staged rows may read side by side.
func (d *decision) sameScope(other *Load) *Verdict {
	ordersItself := d.Mode == Sync || other.Mode == Sync // by the record of the target
	isExempt := d.Permits(question.OlderLoad) && d.Mode == Upsert && !d.hasSourceOf(other)
	hasWritten := d.IsDirect && d.State == Committing
	if ordersItself || isExempt || hasWritten {
		return nil
	}
	if !other.IsUnfinished() || !d.conflictsWith(other) {
		return nil
	}
	writesNow := d.IsDirect || d.Step == AtCommit
	otherWrites := other.IsDirect || other.State == Committing
	isOlder := d.isNewerThan(other)
	if writesNow && d.isRival(other) {
		if otherWrites && (isOlder || !d.HasCommit) { // of two commits, only the newer one waits
			return waitOrRefuse(other)
		}
		return nil
	}
	isOutdated := isOlder && d.Mode == Replace && !other.IsDirect
	switch {
	case !isOutdated:
		return nil
	case other.State == Committing && !(writesNow && d.CanAbortCommits && d.ask(IsStaged, other)):
		return nil
	case writesNow || d.ask(HasStopped, other):
		return &Verdict{Action: Abort, Other: other}
	}
	return nil
}

// sameEmptyTarget lets only one of two copies fill a target that both have found empty.
func (d *decision) sameEmptyTarget(other *Load) *Verdict {
	areRivals := d.Mode == Copy && other.Mode == Copy && other.Part == d.Part
	hasWritten := d.HasCommit || d.IsDirect && d.Step == AtCommit
	if !areRivals || hasWritten {
		return nil
	}
	isStagedTry := other.State == Open && !other.IsDirect && other.HasFiles && d.HasFiles && d.IsNewPlan && d.CanAbortCommits
	if isStagedTry && other.Reads == d.Reads && !d.ask(IsRunning, other) { // nobody else would remove its staging table
		return &Verdict{Action: Abort, Other: other}
	}
	writesNow := d.IsDirect || d.Step == AtCommit
	otherWrites := other.State == Committing || other.State == Open && other.IsDirect
	if writesNow && otherWrites && d.isRival(other) {
		return waitOrRefuse(other)
	}
	hasFilled := other.State == Committed && other.HasRows && other.Number > d.Seen
	if hasFilled && (d.IsNewPlan || d.Step == AtCommit) && !d.ask(IsTargetEmpty, nil) {
		return refuse(Filled, other)
	}
	return nil
}

// sameIncrement lets one run at a time add the new rows of a source directly. The position stops the second one only at its
// commit, when both have added them.
func (d *decision) sameIncrement(other *Load) *Verdict {
	addsDirectly := func(l *Load) bool { return l.IsIncremental && l.IsDirect && l.AddsRows() }
	areRivals := addsDirectly(&d.Load) && addsDirectly(other) && other.Part == d.Part && d.HasJobOf(other) && d.hasSourceOf(other)
	if areRivals && d.Step == AtBegin && !d.HasCommit && other.IsUnfinished() && d.isRival(other) {
		return refuse(Running, other)
	}
	return nil
}

// sameCommand lets only one try of an append add its rows. An application goes on when its client is killed, and a scheduler
// that gives no run id starts a second one.
func (d *decision) sameCommand(other *Load) *Verdict {
	isTwin := d.SupersedesTwins && !other.IsNamed && d.HasJobOf(other) && d.hasSourceOf(other)
	if !isTwin || d.HasCommit {
		return nil
	}
	switch {
	case other.State == Committing && d.ask(IsRunning, other):
		return waitOrRefuse(other)
	case other.State == Committed && other.Changed.After(d.FirstTry) && other.Changed.Before(d.facts.Now):
		return refuse(Twin, other)
	case other.State != Open:
		return nil
	case other.FirstTry.After(d.FirstTry):
		return refuse(Twin, other)
	}
	return &Verdict{Action: Abort, Other: other}
}

// stoppedCommit keeps a load from adding rows that another commit has added in part. The target shows such a commit also if
// its run has used no ledger, or another one. The rules before this one have dealt with the tries that the ledger can continue.
func (d *decision) stoppedCommit() *Verdict {
	isBeforeWriting := d.Step == AtBegin && d.IsNewPlan || d.Step == AtCheck || d.Step == AtCommit
	if d.HasCommit || !isBeforeWriting || !d.ask(HasStoppedCommit, nil) {
		return nil
	}
	v := refuse(InCommit, nil)
	v.Stopped = d.facts.Stopped
	for i, l := range d.facts.Loads {
		if l.Run == v.Stopped.Run {
			v.Other = &d.facts.Loads[i]
		}
	}
	return v
}
