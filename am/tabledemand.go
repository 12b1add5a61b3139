package am

import (
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/am/sched"
)

// tableDemand adds up what the active tables want. Thousands may be active, so no call visits all of them.
type tableDemand struct {
	ready, open int         // splits of the tables that have a plan
	planning    int         // tables without one
	withReady   []*tableRun // the tables with ready splits, the oldest first
	begun       int         // tables of this generation
	// planned counts the tables that have got a plan, and plannedSplits their open splits at that time.
	planned, plannedSplits int
}

// tableWant is the part of one table in the demand.
type tableWant struct {
	number    int // counts the tables in the order in which they began
	isPlanned bool
	want      sched.WantSlots
}

const (
	// tablesAhead is the least number of tables that may be planned at the same time. It hides the delays of
	// catalogs and of HDFS.
	tablesAhead = 4
	// blindTables is the number of tables that may be planned at the same time, whatever they will yield.
	blindTables = 32
)

// needsTable reports whether another table should begin, so that a number of splits is ready. A table that is being
// planned counts as one split. Beyond blindTables it counts as an average table, and the number can only double.
func (d *tableDemand) needsTable(splits int) bool {
	if d.planning < blindTables {
		return d.ready+d.planning < splits
	}
	return d.planning < d.planned && d.ready+d.planning*max(d.plannedSplits/d.planned, 1) < splits
}

// add adds a table that begins.
func (d *tableDemand) add(run *tableRun) {
	d.begun++
	d.planning++
	run.number = d.begun
}

// update notes what a table wants.
func (d *tableDemand) update(run *tableRun, want sched.WantSlots) {
	if !run.isPlanned {
		run.isPlanned = true
		d.planning--
		d.planned++
		d.plannedSplits += want.Open
	}
	d.set(run, want)
}

// remove removes a table that has ended.
func (d *tableDemand) remove(run *tableRun) {
	if !run.isPlanned {
		d.planning--
	}
	d.set(run, sched.WantSlots{})
}

// next returns the oldest table with a ready split; nil if there is none.
func (d *tableDemand) next() *tableRun {
	if len(d.withReady) == 0 {
		return nil
	}
	return d.withReady[0]
}

func (d *tableDemand) set(run *tableRun, want sched.WantSlots) {
	d.ready, d.open = d.ready+want.Ready-run.want.Ready, d.open+want.Open-run.want.Open
	run.want = want
	i, isListed := slices.BinarySearchFunc(d.withReady, run, func(a, b *tableRun) int { return cmp.Compare(a.number, b.number) })
	switch {
	case want.Ready > 0 && !isListed:
		d.withReady = slices.Insert(d.withReady, i, run)
	case want.Ready == 0 && isListed:
		d.withReady = slices.Delete(d.withReady, i, i+1)
	}
}
