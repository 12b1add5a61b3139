//go:build long

package fault

import (
	"strings"
	"testing"
)

func TestLogsOfAnActiveRunHaveEachContainerOnce(t *testing.T) {
	d := haCluster.start(t, runOptions{channels: 2, slots: 1, rowsPerSecond: 1500})
	d.awaitAttempt(t, 2)
	worker := d.weft.Containers(t, d.Rig, d.app, 1)[0]
	must(t, worker.Kill())
	living := d.weft.Containers(t, d.Rig, d.app, 1, worker.ID)[0]
	master := d.awaitMaster(t)
	must(t, master.Kill())
	d.awaitLog(t, "generation 2")

	logs := d.Weft(t, "logs", d.run, "--all") // a worker may have logged nothing itself
	logs.Want(t, 0)
	for _, id := range []string{worker.ID, master.ID, living.ID, d.awaitMaster(t).ID} {
		if n := strings.Count(logs.Stdout, id+" launch_container.sh ==="); n != 1 {
			t.Errorf("the log of %s is printed %d times\n%s", id, n, logs.Stderr)
		}
	}
	d.wantSuccess(t)
}
