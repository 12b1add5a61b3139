//go:build long

package fault

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// overwriteInBucket returns a job that replaces two old files in a folder of a bucket.
func overwriteInBucket(t *testing.T, table *rig.Table, b *cluster.Bucket, folder string) rig.Job {
	t.Helper()
	for _, name := range []string{"000000_0", "000001_0"} {
		must(t, b.Put(t.Context(), folder+"/"+name, []byte("old\n")))
	}
	job := table.Job(b.URI(folder), 2, rig.Params{"writeMode": "overwrite", "writeSuccessFile": true, "hadoopConfig": b.Store.HadoopConfig()})
	job.Setting["unitBytes"] = 200_000
	return job
}

// wantInBucket checks that a run has succeeded, that the folder has exactly the rows of the table, and that nothing else is left.
func wantInBucket(t *testing.T, got rig.Ran, table *rig.Table, b *cluster.Bucket, folder string) rig.Result {
	t.Helper()
	got.Want(t, 0)
	result := got.Result(t)
	if result.RowsWritten != table.Rows || result.Verify != "checksum" || result.Guarantee != "exactly-once" {
		t.Errorf("want %d verified rows: %+v", table.Rows, result)
	}
	dir := t.TempDir()
	must(t, b.Download(t.Context(), folder+"/", dir))
	table.Equal(t, compare.Local(dir))
	keys, err := b.Keys(t.Context(), folder+"/")
	must(t, err)
	others := slices.DeleteFunc(keys, func(key string) bool { return strings.HasPrefix(path.Base(key), "part-") || key == folder+"/" })
	open, err := b.OpenUploads(t.Context())
	if err != nil || len(open) > 0 || !slices.Equal(others, []string{folder + "/_SUCCESS"}) {
		t.Errorf("beside its files the run has left %v and the uploads %v (%v)", others, open, err)
	}
	return result
}

// `weft run` is killed before and after each kind of durable request to the store, and at random ones. The same
// command then finishes the run.
func TestKilledRunsIntoAnObjectStore(t *testing.T) {
	random := newRandom(t)
	k := newShortJob(t, 4_000)
	for _, kind := range []cluster.StoreKind{cluster.MinIO, cluster.SeaweedFS} {
		t.Run(string(kind), func(t *testing.T) {
			b, runs := noCluster.Bucket(t, kind), 0
			start := func() (rig.Call, string) {
				runs++
				id := fmt.Sprint(kind, runs)
				return rig.Call{Args: []string{"run", overwriteInBucket(t, k.table, b, id).File(t), "--run-id", id, "--state-dir", k.state, "-o", "json"}}, id
			}
			call, folder := start()
			k.points.Trace(t)
			wantInBucket(t, k.Run(t, call), k.table, b, folder)
			passed := k.points.Passed(t, "run")
			places := []string{"run.seal.data.after", "run.complete.data.after", "run.remove.data.after"}
			if kind == cluster.MinIO {
				places = append(places, "run.upload.data.before", "run.upload.data.after", "run.seal.data.before", "run.complete.data.before",
					"run.remove.data.before", "run.put.success.before", "run.put.success.after")
			}
			for _, place := range places {
				call, folder := start()
				times := len(slices.DeleteFunc(slices.Clone(passed), func(p string) bool { return p != place }))
				k.points.Kill(t, place, times/2)
				if !k.wasKilled(t, k.Run(t, call)) {
					t.Fatalf("nobody died at %s", place)
				}
				wantInBucket(t, k.Run(t, call), k.table, b, folder)
			}
			for range *kills / 2 { // each store gets half of them
				call, folder := start()
				for range 1 + random.IntN(3) {
					k.points.Kill(t, "run.*", random.IntN(len(passed)))
					k.wasKilled(t, k.Run(t, call))
					k.points.Disarm(t)
				}
				wantInBucket(t, k.Run(t, call), k.table, b, folder)
			}
		})
	}
}

// A container dies with a sealed upload that nobody has accepted. Then the ApplicationMaster dies between two completions.
func TestF05MasterDiesWhileItCompletesUploads(t *testing.T) {
	r, points := singleCluster.rigWithPoints(t)
	table, b := r.Table(t, dataset.Wide(), 6_000), singleCluster.Bucket(t, cluster.MinIO)
	places := []string{"container.seal.data.after", "am.complete.data.after"}
	for _, place := range places {
		points.Kill(t, place, 1)
	}
	got := r.Run(t, rig.Call{Args: []string{"submit", overwriteInBucket(t, table, b, "out").File(t), "--run-id", table.Schema, "-o", "json"}})
	if result := wantInBucket(t, got, table, b, "out"); result.AMAttempts != 2 || !points.Hit(places[0]) || !points.Hit(places[1]) {
		t.Errorf("want a death at each of %v: %+v", places, result)
	}
}
