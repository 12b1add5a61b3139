//go:build long

package fault

import (
	"fmt"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// hiveLoad overwrites the dynamic partitions of an ORC table on HDFS.
type hiveLoad struct {
	*faultPointRun
	hive rig.Params
}

func newHiveLoad(t *testing.T) *hiveLoad {
	t.Helper()
	p := newFaultPointRun(t, 6_000)
	h, err := cluster.StartHive(t.Context(), cluster.HiveOptions{Version: cluster.Hive3})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.Close() })
	return &hiveLoad{p, rig.Params{"table": "orders", "metastore": h.MetastoreURI()}}
}

func (l *hiveLoad) writer(more rig.Params) rig.Side {
	writer := l.hive.And(rig.Params{"partition": "state", "writeMode": "overwrite", "maxOpenFiles": 2})
	if !*withKerberos { // this metastore cannot log in to HDFS, and keeps the table on the local disk then
		writer["location"] = l.target
	}
	return rig.Side{Name: "hive", Parameter: writer.And(more)}
}

// changeSource changes the table, so that the comparison detects rows of an earlier load.
func (l *hiveLoad) changeSource(t *testing.T, id string) {
	t.Helper()
	l.table.Exec(t, "UPDATE orders SET title = '"+id+"'")
}

// start submits a slow load that is held.
func (l *hiveLoad) start(t *testing.T, id, commit string, rowsPerSecond int) *slowRun {
	t.Helper()
	l.changeSource(t, id)
	l.Hold(t)
	return submitSlow(t, l.Rig, l.table, runOptions{channels: 2, slots: 1, rowsPerSecond: rowsPerSecond, run: l.table.Schema + id, hive: l, writer: rig.Params{"commit": commit}})
}

func (l *hiveLoad) call(t *testing.T, verb, id string) rig.Call {
	t.Helper()
	l.changeSource(t, id)
	job := l.table.Job("", 2, nil)
	job.Writer, job.Setting["unitBytes"] = l.writer(nil), 300_000
	args := []string{verb, job.File(t), "--run-id", l.table.Schema + id, "-o", "json"}
	if verb == "run" {
		args = append(args, "--state-dir", t.TempDir())
	}
	return rig.Call{Args: args}
}

// wantSuccess compares the Hive table with the source.
func (l *hiveLoad) wantSuccess(t *testing.T, got rig.Ran) rig.Result {
	t.Helper()
	got.Want(t, 0)
	result := got.Result(t)
	if result.RowsWritten != l.table.Rows {
		t.Errorf("want %d rows written: %+v", l.table.Rows, result)
	}
	if left := l.Names(t, l.target+"/.weft-"+result.RunID); len(left) > 0 && !slices.Equal(left, []string{"replaced"}) {
		t.Errorf("the folder of the run holds %v", left)
	}
	out, columns := t.TempDir(), []rig.Params{}
	scales := map[string]string{"wall": "timestamp(0)", "instant": "timestamp(0)", "instant3": "timestamp(3)"}
	for _, name := range dataset.Wide().Columns() {
		columns = append(columns, rig.Params{"name": name, "type": scales[name]})
	}
	export := rig.Job{Name: "export", Reader: rig.Side{Name: "hive", Parameter: l.hive.And(rig.Params{"column": dataset.Wide().Columns()})},
		Writer: rig.Text("file://"+out, rig.Params{"column": columns})}
	l.Weft(t, "run", export.File(t)).Want(t, 0)
	l.table.Equal(t, compare.Local(out))
	return result
}

// The faults share one metastore and one table.
func TestORCInDynamicPartitions(t *testing.T) {
	l := newHiveLoad(t)
	t.Run("processes", l.survivesKills)
	t.Run("NameNode", l.survivesNameNode)
	l.table = l.Table(t, dataset.Wide(), slowRows) // enough for two containers
	losses := map[string]func(*testing.T){
		"node": func(t *testing.T) { l.start(t, "node", "rename", 600).survivesLostNode(t, (*slowRun).freezeNode) },
		"node of the master": func(t *testing.T) {
			l.start(t, "master", "switch", 1500).survivesLostNodeOfMaster(t, (*slowRun).freezeNode)
		},
	}
	for _, name := range rig.Sample([]string{"node of the master"}, "node") {
		t.Run(name, losses[name])
	}
}

// survivesKills kills containers around a seal, ApplicationMasters in the commit and `weft run` at random operations, and uses up a quota.
func (l *hiveLoad) survivesKills(t *testing.T) {
	random := newRandom(t)
	for i, points := range [][]string{
		{"container.close.staged.after", "am.rename.data.after"},
		{"container.offer.unit.before", "am.rename.replaced.after"},
		{"container.offer.unit.after", "am.rename.data.before"},
	} {
		l.points.Kill(t, points[0], 0)
		l.points.Kill(t, points[1], random.IntN(4))
		l.wantSuccess(t, l.Run(t, l.call(t, "submit", fmt.Sprint("yarn", i))))
		if !l.points.Hit(points[0]) || !l.points.Hit(points[1]) {
			t.Errorf("nobody died at one of %v", points)
		}
	}
	for i := range max(2, *kills/4) {
		call := l.call(t, "run", fmt.Sprint("here", i))
		l.points.Kill(t, []string{"run.*.staged.*", "run.rename.staged.*"}[i%2], random.IntN([]int{25, 5}[i%2])) // a run has at least five files
		l.Run(t, call).Want(t, -1)
		l.wantSuccess(t, l.Run(t, call))
	}
	if !*withKerberos {
		call := l.call(t, "run", "quota")
		l.NameQuota(t, l.target, l.countNames(t, l.target)+20)
		l.Run(t, call).Want(t, 1, "raise the quota")
		l.NameQuota(t, l.target, 1<<30)
		l.wantSuccess(t, l.Run(t, call))
	}
}

// survivesNameNode kills the NameNode while rows move, and again between the two renames that replace a partition.
func (l *hiveLoad) survivesNameNode(t *testing.T) {
	const rename = "am.rename.data.before"
	l.points.Stop(t, rename, 1)
	d := l.start(t, "namenode", "rename", 1000)
	d.awaitJournalFiles(t, 2)
	restart(t, d.Hadoop, cluster.NameNode)
	d.Release(t)
	l.points.AwaitHit(t, d.weft, rename)
	master := d.weft.StoppedMaster(t, d.Rig, d.app)
	if err := d.Hadoop.Kill(cluster.NameNode); err != nil {
		t.Fatal(err)
	}
	must(t, master.Resume())
	startDaemon(t, d.Hadoop, cluster.NameNode)
	d.wantUndisturbed(t)
}

// countNames counts a folder and all that is below it.
func (l *hiveLoad) countNames(t *testing.T, dir string) int64 {
	t.Helper()
	entries, err := l.Entries(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	n := int64(1 + len(entries))
	for _, e := range entries {
		if e.Type == "DIRECTORY" {
			n += l.countNames(t, dir+"/"+e.Name) - 1
		}
	}
	return n
}
