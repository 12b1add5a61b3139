package iceberg

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

// The load "second" has followed the load "first". The other snapshots have small ids.
func TestWhichLoadIsRolledBack(t *testing.T) {
	loads := []ledger.Load{
		{Run: "first", State: ledger.Committed, Number: 3, Counters: plugins.Counters{RowsWritten: 1}},
		{Run: "second", State: ledger.Committed, Seen: 3, Number: 6, Counters: plugins.Counters{RowsWritten: 1}},
	}
	first, second := snapshotIDOf("d.t", "first", loads[0].Planned), snapshotIDOf("d.t", "second", loads[1].Planned)
	for name, c := range map[string]struct {
		// snapshots end with the current one.
		snapshots snapshotList
		want      bool
	}{
		"their common parent has expired": {snapshotList{{ID: second, Parent: &first}, {ID: 1, Parent: &first}}, true},
		"a cherry-pick": {snapshotList{{ID: first}, {ID: second, Parent: &first},
			{ID: 1, Parent: &first, Summary: map[string]string{pickedSummary: fmt.Sprint(second)}}}, false},
		"another name of the table":            {snapshotList{{ID: first}, {ID: 1, Parent: &first, Summary: map[string]string{runSummary: "second"}}}, false},
		"PyIceberg has forgotten both parents": {snapshotList{{ID: second, Sequence: 2}, {ID: 1, Sequence: 4}}, false},
		"a gap in version 1":                   {snapshotList{{ID: second, Parent: &first}, {ID: 2, Parent: new(int64(1))}}, false},
	} {
		m := &metadata{Snapshots: c.snapshots, Current: c.snapshots[len(c.snapshots)-1].ID}
		if lost := m.rolledBack("d.t", loads); (len(lost) > 0) != c.want || len(lost) > 0 && lost[0].Run != "second" {
			t.Errorf("%s: %+v", name, lost)
		}
	}
}
