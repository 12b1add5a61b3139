//go:build long

package fault

import (
	"context"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// A run with fastLoad loses all its ApplicationMasters. It is resumed and killed. It is resumed again and loses its
// ApplicationMaster in the commit. The settings of the index are restored each time.
func TestF40MasterDiesDuringFastLoad(t *testing.T) {
	singleCluster.acquire(t)
	r, points := rig.New(t, singleCluster.Hadoop(t), nil, &singleCluster.withPoints), singleCluster.withPoints.PointsFor(t)
	node, err := cluster.StartSearch(t.Context(), cluster.OpenSearch2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { node.Close() })
	call := func(method, path, body string) gjson.Result {
		answer, err := node.Call(t.Context(), method, "/orders"+path, body)
		if err != nil {
			t.Fatal(err)
		}
		return gjson.Parse(answer)
	}
	wantSettings := func(when, want string) {
		if got := call("GET", "", "").Get("orders.settings.index.[refresh_interval,number_of_replicas]").Raw; got != want {
			t.Fatalf("%s the settings are %s, want %s", when, got, want)
		}
	}
	const run, rows, own, fast = "fast-load", 2000, `["7s","2"]`, `["-1","0"]`
	call("PUT", "", `{"settings":{"refresh_interval":"7s","number_of_replicas":2}}`)
	job := rig.Job{Name: "orders",
		Reader:  rig.Side{Name: "stream", Parameter: rig.Params{"rows": rows, "column": []rig.Params{{"name": "id", "type": "id"}}}},
		Writer:  rig.Side{Name: "elasticsearch", Parameter: rig.Params{"address": node.Addr, "index": "orders", "idColumn": []string{"id"}, "fastLoad": true}},
		Setting: rig.Params{"speed": rig.Params{"channel": 2}, "verify": "checksum", "yarn": rig.Params{"maxMasterAttempts": 2}}}.File(t)

	t.Cleanup(func() {
		apps, _ := r.Apps(context.Background(), run)
		for i := 0; t.Failed() && i < len(apps); i++ {
			t.Log((&slowRun{Rig: r, app: apps[i].ID}).logs(t))
		}
	})

	const beforeCommit = "am.create.commit.before"
	points.Stop(t, beforeCommit, 0)
	weft := r.Start(t, rig.Call{Args: []string{"submit", job, "--run-id", run}})
	app := weft.Application(t, r, run)
	points.AwaitHit(t, weft, beforeCommit)
	wantSettings("during the load", fast)
	points.Kill(t, beforeCommit, 0) // its successor
	must(t, weft.StoppedMaster(t, r, app).Kill())
	weft.Wait(t).Want(t, 1, "weft resume "+run)
	wantSettings("after the death of the last ApplicationMaster", own)

	points = singleCluster.withPoints.PointsFor(t)
	points.Stop(t, beforeCommit, 0)
	weft = r.Start(t, rig.Call{Args: []string{"resume", run}})
	points.AwaitHit(t, weft, beforeCommit)
	wantSettings("after weft resume", fast)
	weft.Kill(t)
	r.Weft(t, "kill", run).Want(t, 7)
	wantSettings("after weft kill", own)

	points.Kill(t, "am.rename.commit.after", 0)
	got := r.Weft(t, "resume", run, "-o", "json")
	got.Want(t, 0)
	wantSettings("after a death in the commit", own)
	result := got.Result(t)
	if result.RowsWritten != rows || result.AMAttempts != 5 || result.Verify != "checksum" {
		t.Errorf("want %d verified rows and 5 ApplicationMasters: %+v", rows, result)
	}
	hits := call("GET", "/_search?size=10000&sort=id", "").Get("hits.hits.#._source.id").Array()
	for i, id := range hits {
		if id.Int() != int64(i+1) {
			t.Fatalf("document %d has the id %s", i+1, id)
		}
	}
	if len(hits) != rows {
		t.Errorf("%d documents, want %d", len(hits), rows)
	}
	r.AwaitNoContainers(t, result.ApplicationID)
}
