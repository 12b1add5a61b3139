//go:build long

package kubernetes

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestRepeatedSyncKeepsItsWorkerAndForgivesItsMaster(t *testing.T) {
	t.Parallel()
	s := newSite(t, sharedCluster(t), siteOptions{})
	table := s.Table(t, dataset.Wide(), 10)
	table.Exec(t, "CREATE TABLE a (id int PRIMARY KEY)", "CREATE TABLE b LIKE a", "INSERT INTO a VALUES (1), (2)")
	side := func(more rig.Params) rig.Params {
		return rig.Params{"name": "mysql", "parameter": rig.Params{"url": table.JDBC(), "username": "test", "password": "test"}.And(more)}
	}
	file := jsonFile(t, "job.json", rig.Params{"weft": 1, "job": rig.Params{
		"setting": rig.Params{"every": "1s", "speed": rig.Params{"channel": 1}, "yarn": rig.Params{"maxMasterAttempts": 2}},
		"content": []rig.Params{{"reader": side(rig.Params{"table": "a"}), "writer": side(rig.Params{"table": "b", "mode": "sync"})}}}})
	r := &heldRun{site: s, client: s.Start(t, s.call("submit", file, "--run-id", "loop"))}
	awaitRows := func(want string) {
		r.until(t, "the rows "+want, func(ctx context.Context) error {
			var got string
			if err := table.Pool.QueryRowContext(ctx, "SELECT group_concat(id ORDER BY id) FROM b").Scan(&got); err != nil || got == want {
				return err
			}
			return fmt.Errorf("the target has %s", got)
		})
	}
	awaitRows("1,2")
	before, master := r.awaitPods(t, workers, 1), r.awaitPods(t, masters, 1)[0]
	r.delete(t, master)
	r.wantFailedExit(t, master)
	table.Exec(t, "UPDATE a SET id = 3 WHERE id = 1")
	awaitRows("2,3")
	rig.AwaitRound(t, "SUCCEEDED", func() rig.Ran { return s.weft(t, "status", "loop", "-o", "json") })
	if after := r.awaitPods(t, workers, 1); !slices.Equal(names(before), names(after)) {
		t.Errorf("the workers were %v, and are %v", names(before), names(after))
	}
	r.until(t, "a new attempt for the Job", func(context.Context) error {
		if limit := s.kubectl(t, "", "get", "jobs", "-o", "jsonpath={.items[*].spec.backoffLimit}"); limit != "2" {
			return fmt.Errorf("backoffLimit is %q", limit)
		}
		return nil
	})
	s.weft(t, "kill", "loop").Want(t, 7)
	if got := r.client.Wait(t); !strings.Contains(got.Stdout, "KILLED") {
		t.Errorf("the client says:\n%s%s", got.Stdout, got.Stderr)
	}
	s.awaitNoPods(t)
}

func TestStreamOutlivesItsWorkerAndItsMaster(t *testing.T) {
	t.Parallel()
	s := newSite(t, sharedCluster(t), siteOptions{})
	logged := *s.Rig
	logged.DB = shared.LoggedMariaDB(t)
	source, target := logged.Table(t, dataset.Wide(), 1), s.Table(t, dataset.Wide(), 1)
	source.Exec(t, "CREATE TABLE a (n int)", "INSERT INTO a VALUES (1)") // without a key, a repeated change would show
	side := func(table *rig.Table, more rig.Params) rig.Params {
		return rig.Params{"name": "mysql", "parameter": rig.Params{"url": table.JDBC(), "username": "test", "password": "test"}.And(more)}
	}
	file := jsonFile(t, "job.json", rig.Params{"weft": 1, "job": rig.Params{
		"setting": rig.Params{"every": "200ms", "speed": rig.Params{"channel": 1}},
		"content": []rig.Params{{"reader": side(source, nil), "tables": []rig.Params{{"match": "a"}},
			"writer": side(target, rig.Params{"mode": "sync", "sync": rig.Params{"by": "log", "onGap": "fail"}})}}}})
	r := &heldRun{site: s, client: s.Start(t, s.call("submit", file, "--run-id", "loop"))}
	awaitRows := func(want string) {
		r.until(t, "the rows "+want, func(ctx context.Context) error {
			var got string
			if err := target.Pool.QueryRowContext(ctx, "SELECT group_concat(n ORDER BY n) FROM a").Scan(&got); err != nil || got == want {
				return err
			}
			return fmt.Errorf("the target has %s", got)
		})
	}
	awaitRows("1")
	source.Exec(t, "INSERT INTO a VALUES (2)")
	awaitRows("1,2")
	r.until(t, "the state of the table", func(context.Context) error {
		if got := s.weft(t, "status", "loop").Stdout; !strings.Contains(got, "streaming") {
			return fmt.Errorf("the status is:\n%s", got)
		}
		return nil
	})
	for _, worker := range r.awaitPods(t, workers, 1) {
		r.delete(t, worker)
	}
	source.Exec(t, "INSERT INTO a VALUES (3)")
	awaitRows("1,2,3")
	r.delete(t, r.awaitPods(t, masters, 1)[0])
	source.Exec(t, "UPDATE a SET n = 4 WHERE n = 1")
	awaitRows("2,3,4")
	s.weft(t, "kill", "loop").Want(t, 7)
	r.client.Wait(t)
	s.awaitNoPods(t)
}
