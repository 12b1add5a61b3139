package plugintest

import (
	"context"

	"github.com/weft-hadoop/weft/internal/ledger"
)

// memLedger is the ledger of a memStore. It holds one text.
type memLedger struct{ store *memStore }

func (w *memWriter) LedgerHome(context.Context) (*ledger.Home, error) {
	return &ledger.Home{Store: memLedger{w.store}}, nil
}

func (memLedger) Place() string { return "memory" }

func (l memLedger) Get(context.Context, string) (string, int64, error) {
	return l.store.ledger, l.store.revision, nil
}

func (l memLedger) Put(_ context.Context, _, text string, revision int64) error {
	if revision != l.store.revision && l.store.fault != "overwrites a newer ledger" {
		return ledger.ErrChanged
	}
	l.store.ledger = text
	l.store.revision++
	return nil
}
