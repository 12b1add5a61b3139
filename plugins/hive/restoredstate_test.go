//go:build long

package hive

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// The partitions of a table share its position, so the run of a new day needs no state folder. Without the ledger it is refused.
func TestLostStateFolderAndViewOfTheTarget(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	source := w.Table(t, dataset.Bench(), 3).Reader(params{"column": []string{"id", "status"}, "increColumn": "id"})
	day := func(day string) rig.Side { return w.side("days", params{"partition": []string{"dt=" + day}}) }
	dynamic := w.side("statuses", params{"partition": []string{"status"}})
	w.move(source, day("2026-03-01"))
	w.move(source, dynamic)
	w.state = t.TempDir()
	w.try(source, day("2026-03-02")).Want(t, 0)
	w.try(source, dynamic).Want(t, 0)
	w.want(w.query("SELECT id FROM days"), "1", "2", "3")
	w.want(w.query("SELECT id FROM statuses"), "1", "2", "3")

	w.state = t.TempDir()
	w.loseLedger("days")
	w.loseLedger("statuses")
	w.refused(w.try(source, day("2026-03-02")), "the state folder does not know that run", "--at 3")
	w.refused(w.try(source, dynamic), "the state folder does not know that run")

	w.query("CREATE VIEW v AS SELECT * FROM statuses WHERE id > 1", "CREATE VIEW outer_v AS SELECT * FROM v")
	self := jobOf(w.served("outer_v", nil), dynamic)
	self.Setting = params{"requireEmptyTarget": true}
	w.refused(w.Run(t, w.call(self)), "which is where it writes")
}
