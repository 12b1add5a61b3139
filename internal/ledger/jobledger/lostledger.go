package jobledger

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// needsEarlierLoads returns ledger.Request.NeedsEarlierLoads. The position of an increment does that work from its second run on.
func (t *Target) needsEarlierLoads(l *ledger.Load) bool {
	switch {
	case !SharesPositions(t.Spec) || t.Spec.HasPositionOfCall():
		return false
	case l.TakesNewFiles:
		return true
	case l.IsIncremental:
		return l.Mode == ledger.Append && t.Plan.PositionBefore() == "" && t.Spec.Range == nil
	}
	return l.Mode == ledger.Append && l.IsNamed
}

// Refresh keeps the texts of a perishable ledger young. It returns the head as it is afterwards.
func (t *Target) Refresh(ctx context.Context, h *ledger.Head) (*ledger.Head, error) {
	if !t.IsInTarget || t.FindPerishable == nil || !h.NeedsRefresh(time.Now()) {
		return h, nil
	}
	store, err := t.FindPerishable(ctx)
	if store == nil || err != nil {
		return h, err
	}
	if err := t.Ledger().Refresh(ctx, h, *store, time.Now()); err != nil {
		return h, err
	}
	return t.Read(ctx)
}

// findLostLoads compares the stamp of the target with a head that was read before.
func (t *Target) findLostLoads(ctx context.Context, h *ledger.Head) (bool, error) {
	if t.hasLostLoads != nil || t.FindStamp == nil || !t.IsInTarget {
		return t.hasLostLoads != nil && *t.hasLostLoads, nil
	}
	stamp, err := t.FindStamp(ctx)
	if stamp != nil && !h.Stamp().Follows(*stamp) && err == nil { // another load may have ended since
		h, err = t.Read(ctx)
	}
	if err != nil {
		return false, err
	}
	t.hasLostLoads = new(stamp != nil && !h.Stamp().Follows(*stamp))
	return *t.hasLostLoads, nil
}

func (t *Target) lostLedgerError(r ledger.Request) error {
	way := "restore the ledger if you have a backup"
	if r.TakesNewFiles {
		way += ". Otherwise first move away the files whose rows the target has"
	}
	return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s; %s", remedy.NothingChanged, way),
		"the target has rows of loads that the ledger in %s does not know, so that was deleted or restored: this run could add rows a second time", t.Store.Place())
}

func (t *Target) closedLedgerError() error {
	return fault.Fatal(plugins.ReasonPermission,
		remedy.Hint("%s; give the ledger a place that this account may write. If all runs of the job have one state folder, %s is enough",
			remedy.NothingChanged, remedy.Setting("allowLocalLedger", "true")),
		"this account cannot keep a ledger in the target, so a run with another state folder would add the rows again: %v", t.whyClosed())
}

// Refusal is the function of that name, and also explains the verdicts that are about the ledger itself.
func (t *Target) Refusal(r ledger.Request, v ledger.Verdict) error {
	switch v.Reason {
	case ledger.Lost:
		return job.NeedsPerson.Mark(questionOf(r, v).Mark(t.lostLedgerError(r)))
	case ledger.Closed:
		return job.NeedsPerson.Mark(questionOf(r, v).Mark(t.closedLedgerError()))
	}
	return Refusal(r, v)
}
