//go:build long

package kubernetes

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/scripts/image/oci"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// wantJob waits for the end of the site's only Job, which must have this condition.
func (s *site) wantJob(t *testing.T, condition string) {
	t.Helper()
	var ended string
	must(t, await(t, "the end of the Job", func(ctx context.Context) error {
		var jobs struct {
			Items []struct {
				Status struct {
					Conditions []struct{ Type, Status string }
				}
			}
		}
		err := s.kube.Call(ctx, "GET", s.namespace.Path("jobs"), nil, &jobs)
		for _, job := range jobs.Items {
			for _, c := range job.Status.Conditions {
				if c.Status == "True" && (c.Type == "Complete" || c.Type == "Failed") {
					ended = c.Type
					return nil
				}
			}
		}
		return errors.Join(err, fmt.Errorf("the Jobs are %+v", jobs.Items))
	}))
	if ended != condition {
		t.Errorf("the Job is %s, want %s", ended, condition)
	}
}

// The Job has attempts left. It does not use them, and its pod keeps the cause.
func TestJobOfAFailedRunFails(t *testing.T) {
	t.Parallel()
	s := newSite(t, sharedCluster(t), siteOptions{})
	r := s.submitHeld(t, s.Table(t, dataset.Wide(), heldRows), func(job *rig.Job) {
		job.Setting = job.Setting.And(rig.Params{"timeout": rig.Params{"run": "5s"}})
	})
	got := r.client.Wait(t)
	s.wantJob(t, "Failed")
	pods, err := s.namespace.Pods(t.Context(), masters)
	if must(t, err); len(pods) != 1 {
		t.Fatalf("the masters are %v", names(pods))
	}
	if end := pods[0].Status.ContainerStatuses[0].State.Terminated; end.ExitCode != got.Code || got.Code == 0 || !strings.Contains(end.Message, "timeout.run") {
		t.Errorf("the client has ended with %d, and the master with %+v", got.Code, end)
	}
}

func TestMasterThatFindsItsResultOnlyCleansUp(t *testing.T) {
	t.Parallel()
	const point = "am.put.result.after"
	r := startHeld(t, sharedCluster(t), siteOptions{signalsItself: true})
	r.points.Kill(t, point, 0)
	r.Release(t)
	r.wantJob(t, "Complete")
	if !r.points.Hit(point) {
		t.Error("the first master was not killed")
	}
	r.wantSuccess(t, 1)
}

func TestMaxMasterAttemptsHoldsForPods(t *testing.T) {
	t.Parallel()
	s := newSite(t, sharedCluster(t), siteOptions{kubernetes: rig.Params{"workerLease": "30s"}})
	r := s.submitHeld(t, s.Table(t, dataset.Wide(), heldRows), func(job *rig.Job) {
		job.Setting = job.Setting.And(rig.Params{"yarn": rig.Params{"slots": 1, "maxMasterAttempts": 2}})
	})
	var ended []cluster.Pod
	for generation := 1; generation <= 2; generation++ {
		r.awaitWork(t, generation)
		ended = append(ended, r.awaitPods(t, masters, 1, ended...)[0])
		r.delete(t, ended[generation-1])
	}
	r.client.Wait(t).Want(t, 1)
	s.wantJob(t, "Failed")
	r.client = s.Start(t, s.call("resume", heldRunID, "-o", "json"))
	if result := r.finish(t); result.AMAttempts != 3 {
		t.Errorf("%d masters, want 3", result.AMAttempts)
	}
	r.table.Equal(t, r.folder(heldTarget))
}

// wantStatusPageOnLoopback checks that other pods can reach only the master's umbilical, which asks for a key.
func (r *heldRun) wantStatusPageOnLoopback(t *testing.T) {
	t.Helper()
	const listening, loopback = "0A", "0100007F"
	var open, own []string
	for _, table := range []string{"tcp", "tcp6"} {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/%s", r.awaitPods(t, masters, 1)[0].Process(), table))
		if table == "tcp" { // a machine may lack IPv6
			must(t, err)
		}
		for line := range strings.Lines(string(text)) {
			f := strings.Fields(line)
			if host, port, _ := strings.Cut(f[1], ":"); f[3] == listening && host == loopback {
				own = append(own, port)
			} else if f[3] == listening {
				open = append(open, port)
			}
		}
	}
	if page, umbilical := fmt.Sprintf("%04X", 4040), fmt.Sprintf("%04X", 4041); !slices.Contains(own, page) || !slices.Equal(open, []string{umbilical}) {
		t.Errorf("the master listens on the ports %v, and on loopback on %v", open, own)
	}
}

// The tag of the image moves to another program while the run works. With the policy Never the master cannot pin the digest.
func TestTagOfTheImageMoves(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"IfNotPresent", "Never"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			on := sharedCluster(t)
			on.image = "localhost/weft:moving-" + strings.ToLower(policy)
			on.importWithSuffix(t, policy)
			r := startHeld(t, on, siteOptions{kubernetes: rig.Params{"imagePullPolicy": policy}})
			before, master := r.awaitPods(t, workers, 2), r.awaitPods(t, masters, 1)[0]
			on.importWithSuffix(t, policy+" moved")
			r.delete(t, before[0])
			if policy == "Never" {
				r.until(t, "the refusal", func(ctx context.Context) error { return wantInLog(ctx, r.site, master, "but its master is weft") })
			} else {
				r.awaitPods(t, workers, 1, before...)
				r.awaitWork(t, 1)
			}
			r.wantSuccess(t, 1)
		})
	}
}

// importWithSuffix gives the name of the image to the program with some more bytes before its trailer.
func (s servers) importWithSuffix(t *testing.T, suffix string) {
	t.Helper()
	binary, err := os.ReadFile(program.Path(t))
	must(t, err)
	file, err := os.Create(filepath.Join(t.TempDir(), "weft.tar"))
	must(t, err)
	binary = slices.Insert(binary, bytes.LastIndex(binary, faultpoint.Trailer("")), []byte(suffix)...)
	image := oci.Weft{Architecture: runtime.GOARCH, Version: "moving", Binary: binary}.Image()
	_, err = oci.Archive{Name: s.image, Created: time.Unix(0, 0), Images: []oci.Image{image}, Uncompressed: true}.Write(file)
	must(t, errors.Join(err, file.Close()))
	must(t, cluster.ImportImage(t.Context(), s.kube.WorkDir(), file.Name()))
}
