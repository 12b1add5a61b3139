package follow

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Somebody may alter a target table at any time, and no log shows that. So a plan is kept only for a while, and an endless
// stream looks at its open tables in turn.

// planLife is about how long such a change may stay unnoticed.
const planLife = 10 * time.Minute

// keptPlans has a keptPlan for each planOwner. It belongs to the process, because each round has its own containers.
// Planning 200 tables again would hold the stream up for seconds.
var keptPlans sync.Map

type planOwner struct{ consumer, table string }

type keptPlan struct {
	key     string
	plan    *job.StreamedPlan
	expires time.Time
}

func (f *Follower) ownerOf(t *table) planOwner { return planOwner{f.o.Task.Consumer, t.Table.Name} }

// planOf returns the plan of an earlier attempt if it has not expired, and the master says that it still holds.
func (f *Follower) planOf(ctx context.Context, t *table, spec *job.Spec) (*job.StreamedPlan, error) {
	found, _ := keptPlans.Load(f.ownerOf(t))
	if kept, ok := found.(keptPlan); ok && kept.key == t.PlanKey && time.Now().Before(kept.expires) {
		return kept.plan, nil
	}
	plan, err := f.o.Plan(ctx, spec, f.o.Registry, job.TableRun(f.o.Run, t.Table.Name), t.now, f.o.Log.With("table", t.Table.Name))
	if err == nil && t.PlanKey != "" {
		life := planLife/2 + rand.N(planLife) // the plans of many tables must not expire together
		keptPlans.Store(f.ownerOf(t), keptPlan{t.PlanKey, plan, time.Now().Add(life)})
	}
	return plan, err
}

// checkOpenTables looks at the next few tables, between two transactions. It returns errEnded if one has been altered, so
// that the next attempt plans it again.
func (f *Follower) checkOpenTables(ctx context.Context) error {
	finder, ok := f.applier.(changelog.AlterationFinder)
	if !ok || f.open.isBegun {
		return nil
	}
	var open []*table
	for _, t := range f.tables {
		if t.target != nil {
			open = append(open, t)
		}
	}
	const turns = int(planLife / choreInterval)
	for range (len(open) + turns - 1) / turns {
		t := open[f.checkedTables%len(open)]
		f.checkedTables++
		isAltered, err := finder.IsAltered(ctx, t.target)
		if err != nil {
			return blame(ctx, t, err)
		}
		if isAltered {
			t.log.Info("the target table has been altered, so the stream starts again")
			keptPlans.Delete(f.ownerOf(t))
			return errEnded
		}
	}
	return nil
}
