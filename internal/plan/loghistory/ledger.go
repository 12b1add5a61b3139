package loghistory

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// The position of all tables of a history is one text in the ledger of one of their targets, the home. Each change goes there
// first, by compare-and-set, so of two machines only one goes on. The state folder then keeps it too. What that folder has counts
// if the ledger lacks the position, or is behind it after a restore. A job of another tool has only the state folder.

// home is the text of the position, as this process has last seen it.
type home struct {
	table    table
	revision int64
	// position is nil if the ledger has none.
	position *checkpoint.LogPosition
}

// withLedger does not call use if the target has no place for a ledger, or none yet.
func (h *History) withLedger(ctx context.Context, t table, use func(store ledger.Store, name string) error) error {
	if !jobledger.SharesPositions(t.spec) || t.spec.WritesPipe() {
		return nil
	}
	err := t.spec.WithWriter(h.o.Registry, h.o.Run, h.o.Log, func(writer plugins.Writer) error {
		keeper := abilities.OfWriter(writer).LedgerKeeper
		if keeper == nil {
			return nil
		}
		found, err := keeper.LedgerHome(ctx)
		if found == nil || err != nil {
			return err
		}
		return use(found.Store, "history-"+ledger.Digest(job.ID(h.o.Spec.Name), h.SourceKey(), found.Table))
	})
	if errors.Is(err, ledger.ErrUnusable) || errors.Is(err, ledger.ErrNotPrepared) {
		return nil
	}
	return err
}

// findHome returns the newest position in the ledgers, or else the place for a new one. It asks each target only if the state
// folder does not know the home.
func (h *History) findHome(ctx context.Context, kept *checkpoint.LogPosition) (*home, error) {
	tables := h.tables
	if at := slices.IndexFunc(tables, func(t table) bool { return t.name == kept.Home }); at >= 0 && kept.ID != "" {
		tables = tables[at : at+1]
	}
	found := make([]home, len(tables))
	err := parallel.Each(ctx, tablesAtOnce, tables, func(ctx context.Context, i int, t table) error {
		found[i].table = t
		return h.withLedger(ctx, t, func(store ledger.Store, name string) (err error) {
			found[i].revision, err = ledger.Get(ctx, store, name, &found[i].position)
			return err
		})
	})
	numberOf := func(h home) int64 { return cmp.Or(h.position, new(checkpoint.LogPosition)).Number }
	return new(slices.MaxFunc(found, func(a, b home) int { return cmp.Compare(numberOf(a), numberOf(b)) })), err
}

// load reads the position. It asks the ledger only once, because each later change of another machine makes store fail.
func (h *History) load(ctx context.Context) error {
	kept, damage := h.o.Root.LogPosition(ctx, h.o.Spec.Name, h.SourceKey())
	if err := checkpoint.IgnoreDamage(damage); err != nil {
		return err
	}
	if h.home != nil && damage == nil && kept.ID != "" {
		h.position = kept
		return nil
	}
	found, err := h.findHome(ctx, kept)
	if err != nil {
		return err
	}
	if damage != nil { // without a position in a ledger, the rows in the targets refuse the run as on a new machine
		if err := h.o.Root.MoveLogPositionAside(ctx, h.o.Spec.Name, h.SourceKey()); err != nil {
			return err
		}
	}
	h.position = kept
	if inLedger := found.position; inLedger != nil {
		isAhead := inLedger.ID == kept.ID && inLedger.Number > kept.Number
		if kept.Token == "" && kept.EndBefore == "" {
			isVoid, err := h.areTargetsEmptied(ctx, inLedger)
			if err != nil {
				return err
			}
			isAhead = !isVoid
		}
		if isAhead {
			h.position, h.isFromLedger = inLedger, true
			return h.keep(ctx, found)
		}
	}
	h.home = found
	return nil
}

// areTargetsEmptied reports whether the rows of a position are gone. A user who has also removed the state folder begins again.
func (h *History) areTargetsEmptied(ctx context.Context, p *checkpoint.LogPosition) (areEmptied bool, _ error) {
	for _, t := range h.tables {
		if !p.Marks[t.name].IsFilled || t.settings.HistoryName != "" {
			continue
		}
		err := t.spec.WithWriter(h.o.Registry, h.o.Run, h.o.Log, func(writer plugins.Writer) error {
			target, err := targetOf(ctx, writer)
			info := plugins.TargetInfoOf(writer)
			areEmptied = false
			if err == nil && info.FindRows != nil && target == p.Marks[t.name].Target { // the folder of a new day is always empty
				areEmptied, err = info.IsWiped(ctx)
			}
			return err
		})
		if !areEmptied || err != nil {
			return false, err
		}
	}
	return areEmptied, nil
}

// store follows load. After an error, the next load asks the ledger again.
func (h *History) store(ctx context.Context) error {
	at, p := h.home, h.position
	h.home = nil
	p.ID, p.Home = cmp.Or(p.ID, rand.Text()), at.table.name
	p.Number++
	err := h.withLedger(ctx, at.table, func(store ledger.Store, name string) error {
		err := ledger.Put(ctx, store, name, p, at.revision)
		if errors.Is(err, ledger.ErrChanged) { // the text may have been stored all the same
			var now checkpoint.LogPosition
			if _, err = ledger.Get(ctx, store, name, &now); err == nil && (now.Token != p.Token || now.Number != p.Number) {
				return job.Overlap.Mark(refusal(job.ReasonRunning, "run the job again when that run has ended",
					"a run of job %s with another state folder has just changed the position of the history", h.o.Spec.Name))
			}
		}
		if err == nil {
			at.revision++
		}
		return err
	})
	if err != nil {
		return err
	}
	return h.keep(ctx, at)
}

// keep stores the position in the state folder.
func (h *History) keep(ctx context.Context, at *home) error {
	err := h.o.Root.SetLogPosition(ctx, h.o.Spec.Name, h.SourceKey(), h.position)
	if err == nil {
		h.home = at
	}
	return err
}
