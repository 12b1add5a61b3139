package ledger

import (
	"github.com/weft-hadoop/weft/internal/support/question"
)

// An empty ledger may be a lost one. A load that needs the earlier loads leaves a Stamp with its rows, by which the next one
// can tell.

// Stamp names the state of the ledger under which a target has got rows.
type Stamp struct {
	// Ledger is Head.ID, and Revision is Head.Number.
	Ledger   string
	Revision int64
}

// Stamp returns the id and the present revision of the ledger.
func (h *Head) Stamp() Stamp { return Stamp{Ledger: h.ID, Revision: h.Number} }

// Follows reports whether a ledger in this state knows all that it knew in an earlier one.
func (s Stamp) Follows(earlier Stamp) bool {
	return s.Ledger == earlier.Ledger && s.Revision >= earlier.Revision
}

// lostLedger keeps a load from taking a ledger that knows nothing for the proof of a first run.
func (d *decision) lostLedger() *Verdict {
	if !d.NeedsEarlierLoads || d.Step != AtBegin || !d.IsNewPlan || d.stored != nil {
		return nil
	}
	if d.facts.IsClosed && len(d.facts.Loads) == 0 && !d.Permits(question.ClosedLedger) {
		return refuse(Closed, nil)
	}
	if d.Permits(question.LostLedger) || !d.facts.IsIncomplete && !d.ask(HasLostLoads, nil) {
		return nil
	}
	if d.Part == "" && d.ask(IsTargetEmpty, nil) { // an empty partition says nothing about the others
		return nil
	}
	return refuse(Lost, nil)
}
