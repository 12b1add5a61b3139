package tables

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// Order says which tables wait for which. A table is known by its place in the list.
type Order struct {
	// Parents has the tables that must be loaded before a table. It has no cycles.
	Parents map[int][]int
	// Later has the server's names of the parents for which a table cannot wait, because they close a cycle.
	Later map[int][]string
}

// FindOrder asks the target for the dependencies of the tables.
func FindOrder(ctx context.Context, o Options, list []job.Table) (Order, error) {
	if len(list) < 2 {
		return Order{}, nil
	}
	ctx = parallel.Sweep(ctx, len(list))
	places, named := map[string][]int{}, make([][]string, len(list))
	own := make([]string, len(list))
	for i, t := range list {
		one, err := o.Spec.ForTable(t)
		if err != nil || t.Refusal != "" {
			continue // the table's run reports it
		}
		writer, err := one.NewWriter(o.Registry, o.Run, nil, o.Log)
		if err != nil {
			continue
		}
		finder := abilities.OfWriter(writer).ParentFinder
		if finder != nil {
			own[i], named[i], err = finder.FindParents(ctx)
			places[own[i]] = append(places[own[i]], i)
		}
		job.Close("writer", writer, &err)
		if err != nil && plugins.ClassOf(err) == plugins.Transient {
			return Order{}, err
		}
		if finder == nil || plugins.ReasonOf(err) == plugins.ReasonAuth { // more tries could lock the account
			return Order{}, nil
		}
	}
	parents := map[int][]int{}
	for i, names := range named {
		for _, name := range names {
			if len(places[name]) > 0 {
				parents[i] = append(parents[i], places[name]...)
			}
		}
		slices.Sort(parents[i]) // a resumed run breaks each cycle at the same key
	}
	later := map[int][]string{}
	breakCycles(parents, len(list), func(child, parent int) { later[child] = append(later[child], own[parent]) })
	return Order{Parents: parents, Later: later}, nil
}

// breakCycles drops each dependency that closes a cycle.
func breakCycles(parents map[int][]int, tables int, dropped func(child, parent int)) {
	isOnPath, isDone := make([]bool, tables), make([]bool, tables)
	var visit func(int)
	visit = func(child int) {
		if isDone[child] || parents[child] == nil {
			return
		}
		isOnPath[child] = true
		parents[child] = slices.DeleteFunc(parents[child], func(parent int) bool {
			if isOnPath[parent] {
				dropped(child, parent)
				return true
			}
			visit(parent)
			return false
		})
		isOnPath[child], isDone[child] = false, true
	}
	for i := range tables {
		visit(i)
	}
}
