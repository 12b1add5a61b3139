package jobledger

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
)

// scheduleScope is the scope that the upserts of all days of a job share.
func scheduleScope(l *ledger.Load) string { return ledger.SomeRowsOf(l.Part, "job "+l.Job) }

// decideByVersions lets the days of an upsert run in any order if its source table has one row for each key. Each day then
// reads the present values. It asks the source only if that changes the verdict.
func (t *Target) decideByVersions(ctx context.Context, h *ledger.Head, r ledger.Request, facts ledger.Facts) (ledger.Verdict, error) {
	ordered, err := t.decideWithAnswers(ctx, h, r, facts)
	at := slices.Index(r.Respects, scheduleScope(&r.Load))
	if err != nil || t.HasVersions == nil || r.HasFiles || at < 0 || ordered.Action == ledger.Proceed {
		return ordered, err
	}
	r.Respects = slices.Delete(slices.Clone(r.Respects), at, at+1)
	unordered, err := t.decideWithAnswers(ctx, h, r, facts)
	if err != nil || unordered.Action == ordered.Action && unordered.Other == ordered.Other {
		return ordered, err
	}
	if t.hasVersions == nil {
		found, err := t.HasVersions(ctx)
		if err != nil {
			return ordered, err
		}
		t.hasVersions = &found
	}
	if *t.hasVersions {
		return ordered, nil
	}
	return unordered, nil
}
