package am

import (
	"testing"

	"github.com/weft-hadoop/weft/am/sched"
)

func TestOldestTableWithAReadySplitGetsTheSlot(t *testing.T) {
	var d tableDemand
	older, newer := new(tableRun), new(tableRun)
	d.add(older)
	d.add(newer)
	d.update(newer, sched.WantSlots{Ready: 1, Open: 1})
	d.update(older, sched.WantSlots{Ready: 2, Open: 2})
	if d.next() != older {
		t.Fatal("the oldest table does not get the first slot")
	}
	d.update(older, sched.WantSlots{Open: 2})
	if d.next() != newer {
		t.Fatal("the other table must get the only slot that is still wanted")
	}
	d.update(newer, sched.WantSlots{Open: 1})
	d.remove(older)
	if d.next() != nil || d.ready != 0 || d.open != 1 || d.planning != 0 {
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
			d.update(planning[0], sched.WantSlots{Ready: splits, Open: splits})
			planning = planning[1:]
		}
		if d.ready < slots || d.begun > want+slots/100 {
			t.Errorf("tables of %d splits: %d have begun, and %d splits are ready", splits, d.begun, d.ready)
		}
	}
}
