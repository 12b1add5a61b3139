//go:build long

package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The keys exist only on the submitting machine: in its variables, in its site files, or in the user's files.
func TestKeysOfAStoreReachTheContainers(t *testing.T) {
	t.Parallel()
	r, b := newHoldableRig(t), shared.Bucket(t, cluster.MinIO)
	if err := b.Put(t.Context(), "in/part", []byte("a\nb\nc\n")); err != nil {
		t.Fatal(err)
	}
	for place, env := range map[string][]string{
		"variables": b.Store.Environ(),
		"site file": {"HADOOP_CONF_DIR=" + r.ConfWith(t, "fs.s3a.endpoint", b.Store.URL,
			"fs.s3a.access.key", cluster.StoreAccessKey, "fs.s3a.secret.key", cluster.StoreSecretKey)},
		"profile": {"AWS_ENDPOINT_URL=" + b.Store.URL, "AWS_CONFIG_FILE=" + rig.File(t, "config",
			fmt.Sprintf("[default]\naws_access_key_id=%s\naws_secret_access_key=%s\n", cluster.StoreAccessKey, cluster.StoreSecretKey))},
	} {
		t.Run(place, func(t *testing.T) {
			target, run := r.Target(t), "keys-"+strings.Fields(place)[0]
			job := rig.Job{Name: "keys", Writer: rig.Text(target, nil), Setting: rig.Params{}, Reader: rig.Side{Name: "hdfs", Parameter: rig.Params{
				"path": b.URI("in"), "fileType": "text", "column": []rig.Params{{"index": 0, "name": "a", "type": "string"}}}}}
			r.Hold(t)
			w := r.Start(t, rig.Call{Args: []string{"submit", job.File(t), "--run-id", run, "-o", "json"}, Env: append(env, "AWS_EC2_METADATA_DISABLED=true")})
			for _, c := range w.Containers(t, r, w.Application(t, r, run), 1) {
				wantNoSecretIn(t, fmt.Sprintf("/proc/%d/", c.PID))
			}
			r.Release(t)
			r.Succeeded(t, w.Wait(t), target, 3)
		})
	}
}

// wantNoSecretIn searches what a container was started with, and the site files that it got from the run folder.
func wantNoSecretIn(t *testing.T, process string) {
	for _, name := range []string{"environ", "cmdline", "cwd/launch_container.sh", "cwd/conf/core-site.xml"} {
		if text, err := os.ReadFile(process + name); err != nil || strings.Contains(string(text), cluster.StoreSecretKey) {
			t.Errorf("%s has the secret key, or cannot be read: %v", name, err)
		}
	}
}
