//go:build long

package kubernetes

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// replaceMaster ends the master by a fault. Its successor must adopt the workers.
func (r *heldRun) replaceMaster(t *testing.T, generation int, fault func(cluster.Pod)) {
	t.Helper()
	before, master := r.awaitPods(t, workers, 2), r.awaitPods(t, masters, 1)[0]
	fault(master)
	r.wantFailedExit(t, master)
	r.awaitWork(t, generation+1)
	if after := r.awaitPods(t, workers, 2); !slices.Equal(names(after), names(before)) {
		t.Errorf("the workers were %v, and are %v under the next master", names(before), names(after))
	}
}

// An eviction is no kill: the master leaves its workers and writes no result.
func TestMasterPodEvicted(t *testing.T) {
	t.Parallel()
	r := startHeld(t, sharedCluster(t), siteOptions{})
	r.wantStatusPageOnLoopback(t)
	r.replaceMaster(t, 1, func(pod cluster.Pod) { must(t, r.namespace.Evict(t.Context(), pod.Metadata.Name)) })
	r.wantSuccess(t, 2)
}

// The master stops at a point of the commit, and its pod is deleted there.
func TestMasterPodDeletedAroundTheCommit(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, point string
		skip        int
		// visible judges how many of all files readers see at the point.
		visible func(n, all int) bool
	}{
		{"before", "am.put.*.before", 0, func(n, _ int) bool { return n == 0 }},
		{"during", "am.complete.*.before", 33, func(n, all int) bool { return n > 0 && n < all }}, // 32 are completed at once
		{"after", "am.put.result.before", 0, func(n, all int) bool { return n == all }},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, sharedCluster(t), siteOptions{signalsItself: true})
			r := s.submitHeld(t, s.Table(t, dataset.Wide(), heldRows), func(job *rig.Job) { job.Setting["unitBytes"] = 80_000 })
			r.awaitWork(t, 1)
			r.points.Stop(t, c.point, c.skip)
			r.Release(t)
			r.points.AwaitHit(t, r.client, c.point)
			master := r.awaitPods(t, masters, 1)[0]
			r.delete(t, master)
			r.wantFailedExit(t, master)
			seen := len(r.visible(t))
			r.wantSuccess(t, 2)
			if all := len(r.visible(t)); !c.visible(seen, all) {
				t.Errorf("%d of %d files were visible at %s", seen, all, c.point)
			}
		})
	}
}

// The journal is on HDFS, and the target in a bucket.
func TestPodsWithRunFolderOnHDFS(t *testing.T) {
	t.Parallel()
	on := sharedCluster(t)
	hadoop, err := cluster.StartHadoop(t.Context(), cluster.HadoopOptions{HDFSOnly: true})
	must(t, err)
	t.Cleanup(func() { must(t, hadoop.Close()) })
	on.hadoop = hadoop
	r := startHeld(t, on, siteOptions{})
	r.replaceMaster(t, 1, func(pod cluster.Pod) { r.delete(t, pod) })
	r.wantSuccess(t, 2)
	if files := r.Names(t, "/user/"+hadoop.Superuser()+"/.weft/runs/"+heldRunID); !slices.Contains(files, "result.json") {
		t.Errorf("the run folder on HDFS has %v", files)
	}
}

// The target has no key, so it would take a row twice. The server compares both tables.
func TestPodsIntoADatabase(t *testing.T) {
	t.Parallel()
	s := newSite(t, sharedCluster(t), siteOptions{})
	table := s.Table(t, dataset.Bench(), 2*heldRows)
	table.Exec(t, "CREATE TABLE copy AS SELECT * FROM orders WHERE FALSE")
	r := s.submitHeld(t, table, func(job *rig.Job) {
		job.Setting = job.Setting.And(rig.Params{"verify": nil, "unitBytes": 100_000})
		job.Writer = rig.Side{Name: "mysqlwriter", Parameter: rig.Params{"username": cluster.DatabaseUser, "password": cluster.DatabasePassword,
			"column": []string{"*"}, "connection": []rig.Params{{"jdbcUrl": table.JDBC(), "table": []string{"copy"}}}}}
	})
	r.awaitWork(t, 1)
	before := r.awaitPods(t, workers, 2)
	r.delete(t, before[0])
	r.wantFailedExit(t, before[0])
	r.awaitPods(t, workers, 1, before...)
	r.awaitWork(t, 1)
	master := r.awaitPods(t, masters, 1)[0]
	r.delete(t, master)
	r.wantFailedExit(t, master)
	if result := r.finish(t); result.AMAttempts != 2 || result.Guarantee != "exactly-once" {
		t.Errorf("want two masters and exactly-once: %+v", result)
	}
	r.awaitNothingLeft(t)
	var rows, missing int64
	must(t, table.Pool.QueryRowContext(t.Context(),
		"SELECT (SELECT COUNT(*) FROM copy), COUNT(*) FROM (SELECT * FROM orders EXCEPT SELECT * FROM copy) missing").Scan(&rows, &missing))
	if rows != table.Rows || missing != 0 {
		t.Errorf("the copy has %d of %d rows, and lacks %d", rows, table.Rows, missing)
	}
}
