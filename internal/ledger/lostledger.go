package ledger

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// An empty ledger may be a lost one. A load that needs the earlier loads leaves a Stamp with its rows, by which the next one
// can tell. Some cleaners remove each file or record of a certain age. A ledger outlasts them if its texts stay young.

// Stamp names the state of the ledger under which a target has got rows.
type Stamp struct {
	// Ledger is Head.ID, and Revision is Head.Number.
	Ledger   string
	Revision int64
}

// Stamp returns that of the head as it is now.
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

// Perishable describes a store from which a cleaner may remove old texts.
type Perishable struct {
	// Names are those of all texts.
	Names []string
	// HasLostTexts says that the store has certainly removed some. They may have been outdated revisions.
	HasLostTexts bool
}

const (
	// refreshPause is far shorter than the week after which Trino and Kafka remove files and records by default.
	refreshPause = 24 * time.Hour
	// witnessName is a text that Refresh writes first. So it is the first that a cleaner removes.
	witnessName = "oldest"
)

// NeedsRefresh reports whether Refresh is due.
func (h *Head) NeedsRefresh(now time.Time) bool { return now.Sub(h.Refreshed).Abs() >= refreshPause }

// Refresh writes each text again as it is. It sets Head.IsIncomplete if a cleaner has been faster.
func (l Ledger) Refresh(ctx context.Context, h *Head, store Perishable, now time.Time) error {
	isLost := h.Number == 0 && store.HasLostTexts
	if h.Number == 0 && !isLost {
		return nil
	}
	revision, err := Get(ctx, l.Store, l.NamePrefix()+witnessName, new(time.Time))
	if err != nil {
		return err
	}
	isLost = isLost || revision == 0 && !h.Refreshed.IsZero()
	if !isLost { // otherwise the missing witness must last until the head has the loss
		if err := l.refreshTexts(ctx, revision, store.Names, now); err != nil {
			return err
		}
	}
	return UntilStored(func() error {
		h, err := l.Read(ctx)
		if err != nil {
			return err
		}
		if h.Refreshed = now.UTC(); isLost {
			h.IsIncomplete, h.Refreshed = true, time.Time{}
		}
		return l.Write(ctx, h)
	})
}

// refreshTexts skips a text that another run changes at the same time.
func (l Ledger) refreshTexts(ctx context.Context, witness int64, names []string, now time.Time) error {
	if err := Put(ctx, l.Store, l.NamePrefix()+witnessName, now.UTC(), witness); err != nil && !errors.Is(err, ErrChanged) {
		return err
	}
	for _, name := range names {
		if name == l.NamePrefix()+witnessName || name == l.HeadName() {
			continue
		}
		text, revision, err := l.Store.Get(ctx, name)
		if err == nil && revision > 0 {
			err = l.Store.Put(ctx, name, text, revision)
		}
		if err != nil && !errors.Is(err, ErrChanged) {
			return err
		}
	}
	return nil
}
