package ledger

import "github.com/weft-hadoop/weft/internal/support/question"

// A job may replace one day with all rows of its source. That day is a snapshot, and the source cannot give its rows back.

// oldSnapshot keeps a replacement from putting today's rows into an old day. The evidence is a later day that has read the source
// with the same settings. A job that selects the rows of its day has other settings each day. A missing day may be filled.
func (d *decision) oldSnapshot() *Verdict {
	if d.IsLaterDay == nil || d.Permits(question.OldSnapshot) || d.HasCommit {
		return nil
	}
	own := d.findLast(func(l *Load) bool { return l.Part == d.Part && l.State == Committed && l.HasRows })
	switch e := d.stored; {
	case e == nil:
	case e.State == Committed && d.hasNewKey():
		own = e
	case e.State == Committed, e.HasBegunCommit, e.IsDirect: // an earlier try has replaced the rows, so this one must end its work
		return nil
	}
	if own == nil || d.Permits(question.ForeignRows) && own.Reads != d.Reads { // the day has the rows of another source, and a person has given them up
		return nil
	}
	later := d.findLast(func(l *Load) bool { return l.State == Committed && l.Reads == d.Reads && d.IsLaterDay(l) })
	if later == nil || d.ask(IsTargetEmpty, nil) {
		return nil
	}
	return &Verdict{Action: Refuse, Reason: OldSnapshot, Other: own, LaterDay: later.Part}
}
