//go:build long

package kubernetes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/rig"
)

// The label selectors of weft's pods.
const (
	masters = "weft/role=master"
	workers = "weft/role=worker"
)

// site is what one test has for itself: a namespace with weft's Role, a bucket, a site file and fault points.
type site struct {
	*rig.Rig
	servers
	namespace *cluster.Namespace
	bucket    *cluster.Bucket
	points    rig.Points
	// env leads weft to all of this.
	env []string
}

// siteOptions change a site.
type siteOptions struct {
	quota map[string]string
	// kubernetes overrides keys of this part of the site file.
	kubernetes rig.Params
	// signalsItself is for fault points that kill or stop a process. Process 1 of a container cannot do that to itself.
	signalsItself bool
}

func newSite(t *testing.T, on servers, o siteOptions) *site {
	t.Helper()
	own := program.ForPods(t)
	s := &site{Rig: rig.New(t, on.hadoop, shared.MariaDB(t), own), servers: on, points: own.PointsFor(t)}
	var err error
	s.bucket, err = s.store.NewBucket(t.Context())
	must(t, err)
	s.namespace, err = s.kube.NewNamespace(t.Context(), o.quota)
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			s.report(t)
		}
		must(t, s.namespace.Close())
	})

	template := jsonFile(t, "pod.json", rig.Params{"apiVersion": "v1", "kind": "Pod", "spec": rig.Params{
		"shareProcessNamespace": o.signalsItself,
		"volumes":               []rig.Params{{"name": "points", "hostPath": rig.Params{"path": filepath.Dir(own.Path(t))}}},
		"containers": []rig.Params{{"name": "weft", "env": []rig.Params{{"name": "AWS_EC2_METADATA_DISABLED", "value": "true"}},
			"volumeMounts": []rig.Params{{"name": "points", "mountPath": filepath.Dir(program.Path(t))}}}},
	}})
	settings := rig.Params{"image": s.image, "masterCpu": "10m", "workerCpu": "10m", "masterTemplate": template, "workerTemplate": template}
	if s.hadoop == nil {
		settings["staging"] = s.bucket.URI("staging")
	}
	file := jsonFile(t, "weft-site.json", rig.Params{"cluster": "kubernetes", "kubernetes": settings.And(o.kubernetes), "yarn": rig.Params{"masterMemoryMiB": 512}})
	s.env = append(s.store.Environ(), "KUBECONFIG="+s.namespace.Kubeconfig, "WEFT_CONF_DIR="+filepath.Dir(file))
	role := s.weft(t, "role")
	role.Want(t, 0)
	s.kubectl(t, role.Stdout, "apply", "--validate=false", "-f", "-")
	return s
}

func jsonFile(t *testing.T, name string, content any) string {
	t.Helper()
	text, err := json.Marshal(content)
	must(t, err)
	return rig.File(t, name, string(text))
}

// call returns a call of weft at this site.
func (s *site) call(args ...string) rig.Call {
	return rig.Call{Args: args, Env: s.env, Concurrent: true}
}

// weft calls weft at this site and waits.
func (s *site) weft(t *testing.T, args ...string) rig.Ran {
	t.Helper()
	return s.Run(t, s.call(args...))
}

// kubectl runs kubectl in the namespace, as the administrator.
func (s *site) kubectl(t *testing.T, input string, args ...string) string {
	t.Helper()
	out, err := s.kube.Kubectl(t.Context(), input, append([]string{"--namespace", s.namespace.Name}, args...)...)
	must(t, err)
	return out
}

// report logs what explains a failure: the objects, the events, and the end of each log.
func (s *site) report(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	out, err := s.kube.Kubectl(ctx, "", "--namespace", s.namespace.Name, "get", "jobs,pods,secrets,leases,events")
	t.Log(out, err)
	last := func(name, text string, err error) {
		lines := strings.Split(text, "\n")
		t.Logf("%s: %v\n%s", name, err, strings.Join(lines[max(0, len(lines)-40):], "\n"))
	}
	pods, _ := s.namespace.Pods(ctx, "") // kubectl has shown the error
	for _, pod := range pods {
		text, err := s.namespace.Log(ctx, pod.Metadata.Name)
		last(pod.Metadata.Name, text, err)
	}
	keys, err := s.bucket.Keys(ctx, "staging/")
	for _, key := range keys {
		if strings.Contains(key, "/logs/") && !slices.ContainsFunc(pods, func(p cluster.Pod) bool { return strings.Contains(key, p.Metadata.Name) }) {
			text, err := s.bucket.Get(ctx, key)
			last(key, string(text), err)
		}
	}
	if err != nil {
		t.Log(err)
	}
}

// folder returns a folder of the bucket for the package compare.
func (s *site) folder(name string) compare.Objects {
	return compare.Objects{Bucket: s.bucket, Prefix: name + "/"}
}

// wantSucceeded checks the output of `weft submit -o json` for a run that has moved this number of rows.
func wantSucceeded(t *testing.T, got rig.Ran, rows int64) rig.Result {
	t.Helper()
	got.Want(t, 0)
	r := got.Result(t)
	if r.State != "SUCCEEDED" || r.RowsRead != rows || r.RowsWritten != rows || r.RowsDirty+r.RowsFiltered != 0 {
		t.Errorf("want %d rows read and written: %+v", rows, r)
	}
	return r
}

// awaitNoPods waits until ended runs have left no worker, no running pod and no Secret with a key.
func (s *site) awaitNoPods(t *testing.T) {
	t.Helper()
	must(t, await(t, "the end of all parts of the run", func(ctx context.Context) error {
		var left []string
		pods, err := s.namespace.Pods(ctx, "")
		for _, pod := range pods {
			if pod.Metadata.Labels["weft/role"] == "worker" || pod.Status.Phase != "Succeeded" && pod.Status.Phase != "Failed" {
				left = append(left, "pod "+pod.Metadata.Name)
			}
		}
		var secrets struct {
			Items []struct{ Metadata struct{ Name string } }
		}
		err = errors.Join(err, s.kube.Call(ctx, "GET", s.namespace.Path("secrets?labelSelector=weft/role"), nil, &secrets))
		for _, secret := range secrets.Items {
			left = append(left, "Secret "+secret.Metadata.Name)
		}
		if len(left) > 0 {
			return fmt.Errorf("left: %v", left)
		}
		return err
	}))
}

// awaitNothingLeft is awaitNoPods, and wants no open upload and no hidden object outside the staging folder and the ledgers.
func (s *site) awaitNothingLeft(t *testing.T) {
	t.Helper()
	s.awaitNoPods(t)
	uploads, err := s.bucket.OpenUploads(t.Context())
	must(t, err)
	keys, err := s.bucket.Keys(t.Context(), "")
	must(t, err)
	keys = slices.DeleteFunc(keys, func(key string) bool {
		return strings.HasPrefix(key, "staging/") || !strings.Contains("/"+key, "/.") || strings.Contains(key, ".weft-ledger-")
	})
	if len(uploads)+len(keys) > 0 {
		t.Errorf("the run has left the open uploads %v and the objects %v", uploads, keys)
	}
}

// await waits until cond returns nil.
func await(t *testing.T, what string, cond func(context.Context) error) error {
	return cluster.Await(t.Context(), 2*rig.Timeout, what, paced(cond))
}

// paced makes a condition wait after each failure, because asking costs a process or a server some time. Many tests wait at
// once, so the pause grows with that time.
func paced(cond func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		asked := time.Now()
		err := cond(ctx)
		if err != nil {
			<-time.After(min(500*time.Millisecond+4*time.Since(asked), 2*time.Second))
		}
		return err
	}
}
