//go:build long

package kubernetes

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// podWithoutMetadata is a template whose pods ask no metadata address.
const podWithoutMetadata = "spec: {containers: [{name: weft, env: [{name: AWS_EC2_METADATA_DISABLED, value: 'true'}]}]}"

// newStrictSite returns a site whose namespace enforces the level restricted of Pod Security, and whose user has only the privileges
// that weft role prints. Its pods have no fault points.
func newStrictSite(t *testing.T, o siteOptions) *site {
	t.Helper()
	template := rig.File(t, "pod.yaml", podWithoutMetadata)
	o.kubernetes = rig.Params{"masterTemplate": template, "workerTemplate": template}.And(o.kubernetes)
	s := newSite(t, sharedCluster(t), o)
	s.kubectl(t, "", "label", "namespace", s.namespace.Name, "pod-security.kubernetes.io/enforce=restricted")
	kubeconfig, err := s.namespace.KubeconfigOf(t.Context(), "weft-submit")
	must(t, err)
	s.env = append(slices.DeleteFunc(s.env, func(pair string) bool { return strings.HasPrefix(pair, "KUBECONFIG=") }), "KUBECONFIG="+kubeconfig)
	return s
}

// generatedJob returns the file of a job that needs no server. With a rate of 10 it outlasts any test.
func generatedJob(t *testing.T, name string) string {
	return jsonFile(t, "job.json", rig.Params{"weft": 1, "name": name, "job": rig.Params{
		"setting": rig.Params{"speed": rig.Params{"record": "${rate:-0}"}, "unitInterval": "1s"},
		"content": []rig.Params{{"writer": rig.Params{"name": "null"},
			"reader": rig.Params{"name": "stream", "parameter": rig.Params{"rows": generatedRows, "column": []rig.Params{{"name": "id", "type": "id"}}}}}}}})
}

const generatedRows = 50_000

// awaitOutput repeats a command until it prints a text, and returns that call.
func (s *site) awaitOutput(t *testing.T, text string, args ...string) (got rig.Ran) {
	t.Helper()
	must(t, await(t, text, func(context.Context) error {
		if got = s.weft(t, args...); !strings.Contains(got.Stdout+got.Stderr, text) {
			return fmt.Errorf("weft %s says %s%s", args[0], got.Stdout, got.Stderr)
		}
		return nil
	}))
	return got
}

// wantOutput checks the exit code, and looks for texts in both streams.
func wantOutput(t *testing.T, got rig.Ran, code int, texts ...string) {
	t.Helper()
	got.Want(t, code)
	for _, text := range texts {
		if !strings.Contains(got.Stdout+got.Stderr, text) {
			t.Errorf("%q is missing in:\n%s%s", text, got.Stdout, got.Stderr)
		}
	}
}

func (s *site) jobs(t *testing.T) []string {
	t.Helper()
	return strings.Fields(s.kubectl(t, "", "get", "jobs", "-o", "jsonpath={.items[*].metadata.name}"))
}

func TestLifeOfARunWithTheSmallestRights(t *testing.T) {
	t.Parallel()
	const run, name = "Dag/任务 2026-03-01T00:00:00+00:00/-1", "Bestellungen für März"
	s, job := newStrictSite(t, siteOptions{}), generatedJob(t, name)
	wantOutput(t, s.weft(t, "check", job, "--connect"), 0, "accepts the Job")
	detached := s.weft(t, "submit", job, "--run-id", run, "-p", "rate=10", "--detach")
	detached.Want(t, 0)
	first := strings.TrimSpace(detached.Stdout)
	wantOutput(t, s.awaitOutput(t, "(1 running)", "status", run), 0, first, "in namespace "+s.namespace.Name, "port-forward")
	wantOutput(t, s.weft(t, "submit", job, "--run-id", run, "-p", "rate=10", "--detach"), 0, first, "attached")
	wantOutput(t, s.weft(t, "submit", job, "--run-id", run, "--no-attach"), 11)
	wantOutput(t, s.weft(t, "resume", run, "--from-scratch", "--staging", "s3://"+s.bucket.Name+"/staging/"), 11, "it is active, as "+first)
	wantOutput(t, s.weft(t, "list"), 0, name, "RUNNING", first, "system:serviceaccount:")
	wantOutput(t, s.weft(t, "logs", first), 0, "=== "+first+"-worker-1 ", "generation 1 starts")
	wantOutput(t, s.weft(t, "clean", "--yes", "-D", "clean.runs=0s"), 0, "removed 0 files")
	wantOutput(t, s.weft(t, "resume", run, "-D", "kubernetes.namespace=default"), 6, `cannot list resource "jobs"`)
	admin := s.call("resume", run, "-D", "kubernetes.namespace=default")
	admin.Env = append(slices.Clone(admin.Env), "KUBECONFIG="+s.namespace.Kubeconfig)
	wantOutput(t, s.Run(t, admin), 11, "namespace "+s.namespace.Name, first)
	wantOutput(t, s.weft(t, "run", job, "--run-id", run, "--state-dir", s.bucket.URI("staging")), 11, "submitted to kubernetes", first)

	wantOutput(t, s.weft(t, "kill", run, "--reason", "wrong day"), 7, "wrong day", "weft resume")
	wantOutput(t, s.weft(t, "status", first), 7, "wrong day")
	s.awaitNothingLeft(t)
	wantOutput(t, s.weft(t, "logs", run, "--container", first+"-worker-1"), 0, "attempt ended")

	second := wantSucceeded(t, s.weft(t, "submit", job, "--run-id", run, "-o", "json"), generatedRows)
	wantOutput(t, s.weft(t, "resume", run), 0, "has succeeded before")
	wantOutput(t, s.weft(t, "kill", run), 0, "SUCCEEDED")
	wantOutput(t, s.weft(t, "list", "--all"), 0, "KILLED", "SUCCEEDED")
	wantOutput(t, s.weft(t, "status", "other"), 8, "no Job of that run")
	if jobs := s.jobs(t); second.AMAttempts != 2 || len(jobs) != 2 {
		t.Errorf("%d masters, and the Jobs %v", second.AMAttempts, jobs)
	}
	s.awaitNothingLeft(t)
	wantOutput(t, s.weft(t, "clean", "--yes", "-D", "clean.runs=0s"), 0, "removed  run")
	if jobs := s.jobs(t); len(jobs) > 0 {
		t.Errorf("weft clean has left %v", jobs)
	}
}

func TestCopyVerifyAndPositions(t *testing.T) {
	t.Parallel()
	s := newStrictSite(t, siteOptions{})
	table := s.Table(t, dataset.Wide(), 500)
	job := table.Job(s.bucket.URI("orders"), 1, rig.Params{"writeMode": "append"})
	job.Reader = table.Reader(rig.Params{"increColumn": "id"})
	file := job.File(t)
	wantSucceeded(t, s.weft(t, "submit", file, "--run-id", "first", "-o", "json"), 500)
	table.Equal(t, s.folder("orders"))
	wantOutput(t, s.weft(t, "verify", "first"), 0)
	wantOutput(t, s.weft(t, "dirty", "first"), 0)
	wantOutput(t, s.weft(t, "position", "list", "--cluster=kubernetes"), 0, "first")
	wantOutput(t, s.weft(t, "plan", file), 0, "weft submit")

	copied := s.weft(t, "copy", s.bucket.URI("in.csv"), s.bucket.URI("copy")+"/", "--cluster", "kubernetes")
	wantOutput(t, copied, 2, "--cluster needs --submit")
	must(t, s.bucket.Put(t.Context(), "in.csv", []byte("id,name\n1,a\n2,b\n")))
	wantSucceeded(t, s.weft(t, "copy", s.bucket.URI("in.csv"), s.bucket.URI("copy")+"/", "--submit", "-o", "json"), 2)
}

// Detach is the way of weft ui.
func TestGoAPI(t *testing.T) {
	t.Parallel()
	s := newStrictSite(t, siteOptions{})
	c, err := client.New(client.Options{Environ: append(slices.Clone(s.env), "HOME="+t.TempDir()), Program: program.Path(t)})
	must(t, err)
	job, err := c.Load(generatedJob(t, "api"), client.LoadOptions{})
	must(t, err)
	run, err := c.Start(t.Context(), job, client.StartOptions{Backend: client.Kubernetes, Detach: true})
	must(t, err)
	result, err := run.Wait(t.Context(), client.WaitOptions{})
	must(t, err)
	rows, err := c.List(t.Context(), client.ListOptions{States: []client.State{client.Succeeded}})
	must(t, err)
	if run.Backend != client.Kubernetes || result.RowsWritten != generatedRows || len(rows) != 1 || rows[0].ApplicationID != result.ApplicationID {
		t.Errorf("%+v\n%+v\n%+v", run, result, rows)
	}
}

func TestDoctor(t *testing.T) {
	t.Parallel()
	s := newStrictSite(t, siteOptions{})
	wantOutput(t, s.weft(t, "doctor", "--container"), 0, "may submit, follow and kill", "you may not list nodes", "has started a master and a worker")
	wantOutput(t, s.weft(t, "doctor", "--container", "--wait", "15s", "-D", "kubernetes.image=localhost/none:1", "-D", "kubernetes.imagePullPolicy=Never"), 2,
		"localhost/none:1", "check kubernetes.image")
	keys, err := s.bucket.Keys(t.Context(), "staging/doctor")
	if jobs := s.jobs(t); len(keys)+len(jobs) > 0 || err != nil {
		t.Errorf("weft doctor has left %v and %v: %v", keys, jobs, err)
	}
	wantOutput(t, s.weft(t, "doctor", "-D", "kubernetes.namespace=default"), 6, "may not create jobs")
	wantOutput(t, s.weft(t, "doctor", "-D", "kubernetes.context=none"), 2, `"none"`)
	wantOutput(t, s.weft(t, "doctor", "-D", "kubernetes.staging=file:///tmp"), 2, "on a local disk")

	admin := newSite(t, sharedCluster(t), siteOptions{quota: map[string]string{"pods": "7"}})
	wantOutput(t, admin.weft(t, "doctor", "-D", "yarn.masterMemoryMiB=9000000"), 0, "has the privileges of a master", "pods 0 of 7", "none of 2 ready nodes has 9000000 MiB")
	wantOutput(t, admin.weft(t, "doctor", "-D", "kubernetes.serviceAccount=default"), 6, "default may not create pods")
}

func TestDryRunPrintsWhatTheServerAccepts(t *testing.T) {
	t.Parallel()
	s := newStrictSite(t, siteOptions{})
	got := s.weft(t, "submit", generatedJob(t, "dry"), "--dry-run", "-o", "json")
	got.Want(t, 0)
	var list struct{ Items []struct{ Kind string } }
	must(t, json.Unmarshal([]byte(got.Stdout), &list))
	if kinds := fmt.Sprint(list.Items); kinds != "[{Job} {Secret} {Secret} {Pod}]" {
		t.Errorf("got %s", kinds)
	}
	s.kubectl(t, s.weft(t, "submit", generatedJob(t, "dry"), "--dry-run").Stdout, "create", "--dry-run=server", "--warnings-as-errors", "-f", "-")
	misspelt := rig.File(t, "pod.yaml", "spec: {nodeSelecter: {a: b}}")
	wantOutput(t, s.weft(t, "submit", generatedJob(t, "dry"), "-D", "kubernetes.workerTemplate="+misspelt), 2, "kubernetes.workerTemplate", "nodeSelecter")
	if keys, err := s.bucket.Keys(t.Context(), ""); len(keys)+len(s.jobs(t)) > 0 || err != nil {
		t.Errorf("something was created: %v, %v", keys, err)
	}
}
