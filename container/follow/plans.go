package follow

import (
	"context"
	"sync"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// keptPlans has a keptPlan for each planOwner. It belongs to the process, because each round has its own containers.
// Planning 200 tables again would hold the stream up for seconds.
var keptPlans sync.Map

type planOwner struct{ consumer, table string }

type keptPlan struct {
	key  string
	plan *job.StreamedPlan
}

func (f *Follower) ownerOf(t *table) planOwner { return planOwner{f.o.Task.Consumer, t.Table.Name} }

// planOf returns the plan of an earlier attempt if the master says that it still holds.
func (f *Follower) planOf(ctx context.Context, t *table) (*job.StreamedPlan, error) {
	if kept, ok := keptPlans.Load(f.ownerOf(t)); ok && kept.(keptPlan).key == t.PlanKey {
		return kept.(keptPlan).plan, nil
	}
	plan, err := f.o.Plan(ctx, t.spec, f.o.Registry, job.TableRun(f.o.Run, t.Table.Name), t.now, t.log)
	if err == nil && t.PlanKey != "" {
		keptPlans.Store(f.ownerOf(t), keptPlan{t.PlanKey, plan})
	}
	return plan, err
}
