//go:build long

package kubernetes

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// withOwnKubernetes replaces the cluster by one that only this test uses.
func (s servers) withOwnKubernetes(t *testing.T, o cluster.KubernetesOptions) servers {
	t.Helper()
	kube, err := cluster.StartKubernetes(t.Context(), o)
	must(t, err)
	t.Cleanup(func() { must(t, kube.Close()) })
	s.kube = kube
	s.image, err = kube.ImportWeft(t.Context(), program.Path(t))
	must(t, err)
	return s
}

// heldRun is a run with two workers that cannot end before Release. Its units are small, so a fault finds both accepted
// and unfinished ones.
type heldRun struct {
	*site
	table  *rig.Table
	client *rig.Running
}

const (
	heldRunID  = "held"
	heldRows   = 12_000 // a smaller table is not split
	heldTarget = "orders"
)

// submitHeld submits a held run. change may be nil.
func (s *site) submitHeld(t *testing.T, table *rig.Table, change func(*rig.Job)) *heldRun {
	t.Helper()
	job := table.Job(s.bucket.URI(heldTarget), 2, nil)
	job.Reader = plainReader(t, table)
	job.Setting = job.Setting.And(rig.Params{"speed": rig.Params{"channel": 2, "record": 1000}, "unitBytes": 300_000, "yarn": rig.Params{"slots": 1}})
	if change != nil {
		change(&job)
	}
	s.Hold(t)
	return &heldRun{site: s, table: table, client: s.Start(t, s.call("submit", job.File(t), "--run-id", heldRunID, "-o", "json"))}
}

// plainReader logs in without the privilege PROCESS. With it, weft would see the open transactions of the other held runs.
// If one of them began in the second in which the table was filled, one connection would read the whole table.
func plainReader(t *testing.T, table *rig.Table) rig.Side {
	t.Helper()
	user := table.Schema + "p"
	table.Exec(t, fmt.Sprintf("CREATE USER IF NOT EXISTS '%s'@'127.0.0.1' IDENTIFIED BY 'plain'", user),
		fmt.Sprintf("GRANT SELECT ON %s.* TO '%s'@'127.0.0.1'", table.Schema, user))
	return table.Reader(rig.Params{"username": user, "password": "plain"})
}

// startHeld submits a held run at a new site, and waits until it works.
func startHeld(t *testing.T, on servers, o siteOptions) *heldRun {
	t.Helper()
	s := newSite(t, on, o)
	r := s.submitHeld(t, s.Table(t, dataset.Wide(), heldRows), nil)
	r.awaitWork(t, 1)
	return r
}

func (r *heldRun) until(t *testing.T, what string, cond func(context.Context) error) {
	t.Helper()
	r.client.Until(t, 2*rig.Timeout, what, paced(cond))
}

// awaitWork waits until the master of a generation reports accepted rows and two running splits.
func (r *heldRun) awaitWork(t *testing.T, generation int) {
	t.Helper()
	r.until(t, fmt.Sprint("work under generation ", generation), func(context.Context) error {
		var status struct {
			Attempt int
			Running int   `json:"splits_running"`
			Rows    int64 `json:"rows_written"`
		}
		got := r.weft(t, "status", heldRunID, "-o", "json")
		if err := json.Unmarshal([]byte(got.Stdout), &status); err != nil || status.Attempt < generation || status.Running < 2 || status.Rows == 0 {
			return fmt.Errorf("status says %s%s", got.Stdout, got.Stderr)
		}
		return nil
	})
}

// awaitPods waits for at least this number of running pods that are not being deleted, other than those of except.
func (r *heldRun) awaitPods(t *testing.T, selector string, n int, except ...cluster.Pod) (pods []cluster.Pod) {
	t.Helper()
	r.until(t, "pods with "+selector, func(ctx context.Context) (err error) {
		pods, err = r.namespace.Pods(ctx, selector)
		pods = slices.DeleteFunc(pods, func(p cluster.Pod) bool {
			return p.Metadata.DeletionTimestamp != "" || slices.Contains(names(except), p.Metadata.Name) || p.Process() == 0
		})
		if err == nil && len(pods) < n {
			err = fmt.Errorf("%d of %d run", len(pods), n)
		}
		return err
	})
	return pods
}

func names(pods []cluster.Pod) (all []string) {
	for _, p := range pods {
		all = append(all, p.Metadata.Name)
	}
	return all
}

// delete deletes a pod, which has one second to end.
func (r *heldRun) delete(t *testing.T, pod cluster.Pod) {
	t.Helper()
	must(t, r.kube.Call(t.Context(), "DELETE", r.namespace.Path("pods/"+pod.Metadata.Name+"?gracePeriodSeconds=1"), nil, nil))
}

// wantFailedExit waits for the end of a pod's process, which must not look like a success. It returns the kubelet's reason.
func (r *heldRun) wantFailedExit(t *testing.T, pod cluster.Pod) string {
	t.Helper()
	pod, err := r.namespace.AwaitExit(t.Context(), pod)
	must(t, err)
	end := pod.Status.ContainerStatuses[0].State.Terminated
	if end.ExitCode == 0 {
		t.Errorf("%s has ended with %+v", pod.Metadata.Name, end)
	}
	return end.Reason
}

// visible returns the files that readers of the target see.
func (r *heldRun) visible(t *testing.T) []string {
	t.Helper()
	files, err := r.folder(heldTarget).List(t.Context())
	must(t, err)
	return files
}

// finish releases the run and checks its result.
func (r *heldRun) finish(t *testing.T) rig.Result {
	t.Helper()
	r.Release(t)
	return wantSucceeded(t, r.client.Wait(t), r.table.Rows)
}

// wantSuccess is finish for a run with this number of masters. It also compares source and target, and looks for remains.
func (r *heldRun) wantSuccess(t *testing.T, generations int) rig.Result {
	t.Helper()
	result := r.finish(t)
	if result.AMAttempts != generations {
		t.Errorf("%d masters, want %d", result.AMAttempts, generations)
	}
	r.awaitNothingLeft(t)
	r.table.Equal(t, r.folder(heldTarget))
	return result
}

// letPass lets the time of a fault pass.
func letPass(d time.Duration) { <-time.After(d) }
