//go:build long

package fault

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// The only node that is large enough for the container is lost. The run waits for timeout.cluster and then fails with
// the sizes and a hint. It can continue when the node is back.
func TestContainerLargerThanTheNodesLeft(t *testing.T) {
	d := singleCluster.start(t, runOptions{channels: 1, slots: 1, rowsPerSecond: 1500, more: rig.Params{
		"yarn": rig.Params{"slots": 1, "containerMemoryMiB": 2048}, "timeout": rig.Params{"cluster": "15s"}}})
	d.awaitJournalFiles(t, 2)
	lost := otherNode(t, d.Hadoop, d.awaitMaster(t).Node)
	d.freezeNode(t, lost)
	if err := d.Hadoop.WaitNode(t.Context(), lost, "LOST"); err != nil {
		t.Fatal(err)
	}
	d.awaitLog(t, "no container can be given")
	d.wantFailure(t, 1, "error[E6003]", "no container within 15s", "a container of 2048 MiB", "1024 MiB beside the 1024 MiB of the ApplicationMaster",
		"weft resume "+d.run+" --memory N")
	d.thawNode(t, lost)
	d.weft = d.Start(t, d.call())
	d.wantSuccess(t)
}

// The run needs larger containers than the queue allows.
func TestContainerLargerThanTheQueueAllows(t *testing.T) {
	r := singleCluster.rig(t)
	target := r.Target(t)
	job := r.Table(t, dataset.Wide(), 100).Job(target, 1, nil)
	job.Setting["yarn"] = rig.Params{"slots": 1, "containerMemoryMiB": 2048, "queue": cluster.SecondQueue}
	job.Setting["timeout"] = rig.Params{"cluster": "5s"}
	got := r.Run(t, rig.Call{Args: []string{"submit", job.File(t), "-o", "json"}})
	got.Want(t, 2, "error[E6003]", "refuses containers of 2048 MiB", "1536", "--memory N")
	r.NothingVisible(t, target)
}
