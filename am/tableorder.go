package am

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// tableOrder holds back the tables whose targets depend on tables that have not succeeded yet.
type tableOrder struct {
	held     map[int]*heldTable // by its index in the list
	children map[int][]int
}

type heldTable struct {
	waitingTable
	parents int // that have not succeeded
}

// orderTables moves the waiting tables that have unfinished parents into t.order.
func (t *tableList) orderByForeignKeys(ctx context.Context, o tables.Options) error {
	if len(t.waiting) < 2 {
		return nil
	}
	var order tables.Order
	err := retry.Insist(ctx, o.Log, step.PlanDeadline, "look up the foreign keys of the target", func(ctx context.Context) (err error) {
		order, err = tables.FindOrder(ctx, o, t.list.Tables)
		return err
	})
	isUnfinished := make([]bool, len(t.list.Tables))
	for i, w := range t.waiting {
		isUnfinished[w.index], t.waiting[i].laterParents = true, order.Later[w.index]
	}
	t.order = tableOrder{held: map[int]*heldTable{}, children: map[int][]int{}}
	t.waiting = slices.DeleteFunc(t.waiting, func(w waitingTable) bool {
		held := &heldTable{waitingTable: w}
		for _, parent := range order.Parents[w.index] {
			if isUnfinished[parent] {
				held.parents++
				t.order.held[w.index], t.order.children[parent] = held, append(t.order.children[parent], w.index)
			}
		}
		return held.parents > 0
	})
	return err
}

// release returns the tables that may begin now that a table has succeeded.
func (o tableOrder) release(parent int) (ready []waitingTable) {
	for _, child := range o.children[parent] {
		held := o.held[child]
		if held.parents--; held.parents == 0 {
			ready = append(ready, held.waitingTable)
			delete(o.held, child)
		}
	}
	return ready
}
