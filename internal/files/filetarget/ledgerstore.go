package filetarget

import (
	"context"
	"errors"
	"sync"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
)

// tryWrite implements ledger.Home.TryWrite. Only an object store must be tried, because a file system shows its rights.
func (p *ledgerPlace) tryWrite(ctx context.Context) error {
	if _, err := p.find(ctx); err != nil || p.found != nil {
		return err
	}
	places, err := p.freePlaces(ctx)
	for _, f := range places {
		if err = f.CheckStore(ctx); !errors.Is(err, ledger.ErrUnusable) {
			break
		}
	}
	return err
}

// triedStores has a key for each store that warnOfStore has tried. A run may have a thousand tables there.
var triedStores sync.Map

// warnOfStore tries the store of an existing ledger, which may have been begun without that test. That ledger must stay in
// use, because only it knows the earlier loads.
func (p *ledgerPlace) warnOfStore(ctx context.Context) {
	if p.hasTriedStore || p.log == nil || !isObjectStore(p.found.FS) {
		return
	}
	p.hasTriedStore = true
	root := p.found.Table
	root.Name = "/"
	if _, isTried := triedStores.LoadOrStore(root.String(), true); isTried {
		return
	}
	if err := p.found.CheckStore(ctx); errors.Is(err, fsys.ErrUnsupported) || errors.Is(err, fsys.ErrListsLate) {
		p.log.Warn("the store cannot keep the entries of two runs apart in the ledger "+p.found.Location()+": "+err.Error(), "subject", "writer",
			"hint", "let only one run at a time load this table. Otherwise a retry may load its rows a second time")
	}
}
