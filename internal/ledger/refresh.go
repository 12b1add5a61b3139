package ledger

import (
	"context"
	"errors"
	"time"
)

// Some cleaners remove each file or record of a certain age. A ledger outlasts them if its texts stay young.

// Perishable describes a store from which a cleaner may remove old texts.
type Perishable struct {
	// Names has the name of each text in the store.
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
		h.Refreshed = now.UTC()
		if isLost {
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
