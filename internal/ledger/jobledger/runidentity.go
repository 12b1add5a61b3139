package jobledger

import (
	"context"
	"errors"
	"io/fs"
	"sync/atomic"

	"github.com/weft-hadoop/weft/internal/ledger"
)

// RunIdentity keeps what each load says about its run folder. That does not change while a master runs, so only the first
// tables read it. The zero value is ready, and safe for concurrent use.
type RunIdentity struct {
	known atomic.Pointer[identity]
}

// identity has the fields Owner and Again of a ledger.Load.
type identity struct {
	owner, again string
}

func (t *Target) identify(ctx context.Context) (*identity, error) {
	shared := t.Identity
	if shared == nil {
		shared = new(RunIdentity)
	}
	if known := shared.known.Load(); known != nil {
		return known, nil
	}
	owner, err := t.owner(ctx)
	if err != nil {
		return nil, err
	}
	whole, _ := t.Root.Run(t.Run).Parent()
	_, submission, err := whole.NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	found := &identity{owner: owner, again: submission.Next().Again}
	shared.known.Store(found)
	return found, nil
}

// owner returns ledger.Load.Owner. The key of a run folder is random, and stays when the run starts again.
func (t *Target) owner(ctx context.Context) (string, error) {
	whole, _ := t.Root.Run(t.Run).Parent()
	key, err := whole.Key(ctx)
	if errors.Is(err, fs.ErrNotExist) { // a program that starts the master by itself may have stored none
		return ledger.Digest(whole.Dir), nil
	}
	return ledger.Digest("owner", string(key)), err
}
