package ledger

// partOfRun keeps a new run from adding a table again that a failed run of many tables has completed. The refusal must stop
// all tables of the new run. If that loaded the missing ones, resuming the failed run would double them.
func (d *decision) partOfRun() *Verdict {
	if d.stored != nil { // a retry has its own rules
		return nil
	}
	last := d.findLast(func(l *Load) bool {
		isOfOtherMachine := l.Local.Host != "" && l.Local.Host != d.Local.Host
		readsTheSame := l.Reads == d.Reads && !isOfOtherMachine && !d.isOtherDayThan(l)
		return l.State == Committed && l.Part == d.Part && (readsTheSame || l.overwritesAny([]string{AllRowsOf(d.Part)}))
	})
	if last == nil || last.FirstTable == "" || !last.HasRows {
		return nil
	}
	if !d.ask(IsRunIncomplete, last) || d.ask(IsTargetEmpty, nil) {
		return nil
	}
	return refuse(PartOfRun, last)
}
