package ledger

// partOfRun keeps a new run from adding a table again that a failed run of many tables has completed. The refusal must stop
// all tables of the new run. If that loaded the missing ones, resuming the failed run would double them.
func (d *decision) partOfRun() *Verdict {
	if d.stored != nil { // a retry has its own rules
		return nil
	}
	last := d.lastOfFailedRun(func(l *Load) bool { return l.Reads == d.Reads })
	if last == nil {
		// The user may have changed a condition since, or the spelling of the source. A change of only the dates means another day.
		last = d.lastOfFailedRun(func(l *Load) bool { return l.Job == d.Job && (l.Series != d.Series || l.Reads == d.Reads) })
		if last != nil && !d.ask(HasSameRows, last) {
			return nil
		}
	}
	if last == nil || d.ask(IsTargetEmpty, nil) {
		return nil
	}
	return refuse(PartOfRun, last)
}

// lastOfFailedRun returns the last committed load that matches, if its run has not completed all its other tables. It returns
// nil if the target has been replaced since.
func (d *decision) lastOfFailedRun(matches func(*Load) bool) *Load {
	last := d.findLast(func(l *Load) bool {
		isOfOtherMachine := l.Local.Host != "" && l.Local.Host != d.Local.Host
		mayReadTheSame := matches(l) && !isOfOtherMachine && !d.isOtherDayThan(l)
		return l.State == Committed && l.Part == d.Part && (mayReadTheSame || l.overwritesAny([]string{AllRowsOf(d.Part)}))
	})
	if last == nil || last.FirstTable == "" || !last.HasRows || !d.ask(IsRunIncomplete, last) {
		return nil
	}
	return last
}
