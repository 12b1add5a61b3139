package start

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// FindNewerLoad asks the ledgers what they would tell a run for the date o.Now. It names a run whose newer rows keep that one
// from a table; "" if there is none. It may name one together with the error of another table.
func FindNewerLoad(ctx context.Context, env *operation.Env, file string, o jobload.Options, runID string, on operation.Backend) (string, error) {
	j, err := jobload.Load(env, file, o)
	if err != nil {
		return "", err
	}
	j.Spec.Start = job.Start{IsNamed: true, FirstTry: time.Now().UTC(), LogicalDate: cmp.Or(o.Now, time.Now()).UTC(), ClockDates: j.ClockDates}
	runs, err := askLedgers(ctx, env, j, runID, on, func(ctx context.Context, target *jobledger.Target) (string, error) {
		v, err := decideBegin(ctx, target) // after an error the run fails only this table, so the others must be asked
		if err == nil && v.Action == ledger.Refuse && v.Reason == ledger.Overwritten {
			return v.Other.Run, nil
		}
		return "", nil
	})
	return job.WithoutTableRuns(cmp.Or(runs...)), err
}

// decideBegin asks what the next master of a run would be told about a new plan. The source may not have the rows of the day
// yet, so the plan has only what the job says. A whole one is made if the verdict depends on it.
func decideBegin(ctx context.Context, t *jobledger.Target) (ledger.Verdict, error) {
	t.Plan = &job.Plan{Run: t.Run, Created: time.Now().UTC(), MayHaveVersions: true}
	if t.HasPosition() {
		t.Plan.SourceKey = "any"
	}
	if t.Spec.Setting.NewFiles {
		t.Plan.NewFiles = new(job.NewFiles)
	}
	t.HasVersions = func(ctx context.Context) (bool, error) {
		o := plan.Options{Spec: t.Spec, Registry: t.Registry, Run: t.Run, Log: t.Log}
		made, err := plan.Make(ctx, o)
		if err != nil || !made.Plan.MayHaveVersions {
			return false, err
		}
		return plan.HasVersions(ctx, o, made.Plan)
	}
	r, err := t.NewRequest(ctx)
	if err != nil {
		return ledger.Verdict{}, err
	}
	whole, _ := t.Root.Run(t.Run).Parent()
	if stored, err := whole.Spec(ctx); err == nil { // a retry keeps its place in the order of loads
		r.FirstTry = cmp.Or(stored.Start.FirstTry, r.FirstTry)
	}
	r.IsNewPlan, r.Generation = true, math.MaxInt64
	return t.DecideNow(ctx, r)
}
