package am

import (
	"testing"

	"github.com/weft-hadoop/weft/am/sched"
)

func TestTableIsLentNoMoreSlotsThanItHasSplits(t *testing.T) {
	var d tableDemand
	older, newer := new(tableRun), new(tableRun)
	d.add(older)
	d.add(newer)
	d.update(newer, sched.WantSlots{Ready: 1, Open: 1}, 0)
	d.update(older, sched.WantSlots{Ready: 2, Open: 2}, 0)
	if first, second := d.lend(), d.lend(); first != older || second != older {
		t.Fatal("the oldest table does not get the first slots")
	}
	d.update(older, sched.WantSlots{Ready: 1, Open: 2}, 1) // it has seen only the first of them
	if d.lend() != newer || d.lend() != nil {
		t.Fatal("the other table must get the only slot that is still wanted")
	}
	d.remove(older)
	if d.ready != 0 || d.open != 1 || d.planning != 0 {
		t.Errorf("demand %+v, want only one open split", d)
	}
}

func TestNoMoreTablesArePlannedThanTheSlotsNeed(t *testing.T) {
	const slots = 2000
	for splits, want := range map[int]int{100: blindTables, 1: slots} {
		var d tableDemand
		var planning []*tableRun
		for {
			for d.needsTable(slots) {
				planning = append(planning, new(tableRun))
				d.add(planning[len(planning)-1])
			}
			if len(planning) == 0 {
				break
			}
			d.update(planning[0], sched.WantSlots{Ready: splits, Open: splits}, 0)
			planning = planning[1:]
		}
		if d.ready < slots || d.begun > want+slots/100 {
			t.Errorf("tables of %d splits: %d have begun, and %d splits are ready", splits, d.begun, d.ready)
		}
	}
}
