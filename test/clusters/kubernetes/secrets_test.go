//go:build long

package kubernetes

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestPlantedSecretsAppearNowhere(t *testing.T) {
	t.Parallel()
	const mounted, typed = "planted-in-a-Secret-4711", "planted-in-a-variable-0815"
	s := newStrictSite(t, siteOptions{})
	table := s.Table(t, dataset.Wide(), 2000)
	secrets := []string{mounted, typed}
	for _, pair := range s.env {
		if key, ok := strings.CutPrefix(pair, "AWS_SECRET_ACCESS_KEY="); ok {
			secrets = append(secrets, key)
		}
	}
	reader, writer := table.Schema+"r", table.Schema+"w"
	for user, password := range map[string]string{reader: mounted, writer: typed} {
		table.Exec(t, fmt.Sprintf("CREATE USER '%s'@'127.0.0.1' IDENTIFIED BY '%s'", user, password),
			fmt.Sprintf("GRANT ALL ON %s.* TO '%s'@'127.0.0.1'", table.Schema, user))
	}
	table.Exec(t, "CREATE TABLE copied LIKE "+table.Name)
	s.kubectl(t, "", "create", "secret", "generic", "shop", "--from-literal=password="+mounted+"\n")
	job := rig.Job{Name: "planted", Reader: table.Reader(rig.Params{"username": reader, "password": "${kubernetes:shop/password}"}),
		Writer:  rig.Side{Name: "mysql", Parameter: rig.Params{"url": table.JDBC(), "table": "copied", "username": writer, "password": "${env:PLANTED}"}},
		Setting: rig.Params{"speed": rig.Params{"record": "${rate:-0}"}}}.File(t)
	s.env = append(s.env, "PLANTED="+typed)

	places := map[string]string{}
	note := func(got rig.Ran, code int, texts ...string) {
		t.Helper()
		wantOutput(t, got, code, texts...)
		places[fmt.Sprint("command ", len(places))] = got.Stdout + got.Stderr
	}
	note(s.weft(t, "submit", job, "--dry-run"), 0, "path: shop/password")
	note(s.weft(t, "submit", job, "--run-id", "r", "-p", "rate=5", "--detach", "-v"), 0, "checked by the master")
	note(s.awaitOutput(t, "(1 running)", "status", "r"), 0)
	places["objects"] = s.kubectl(t, "", "get", "jobs,pods,leases,events,configmaps", "-o", "yaml")
	places["metadata of Secrets"] = s.kubectl(t, "", "get", "secrets", "-o", "jsonpath={.items[*].metadata}")
	if spec := s.kubectl(t, "", "get", "pods", "-l", workers, "-o", "jsonpath={.items[*].spec}"); spec == "" || strings.Contains(spec, "serviceAccountToken") {
		t.Errorf("want a worker without a token: %s", spec)
	}
	note(s.weft(t, "logs", "r"), 0, "-worker-1")
	places["logs of the kubelets"] = s.kubectl(t, "", "logs", "-l", "weft/role", "--tail=-1")
	note(s.weft(t, "kill", "r"), 7)
	note(s.weft(t, "plan", job), 2, "needs the privilege to get it")

	// An administrator may read the Secret, so this check logs in.
	admin := s.call("submit", job, "--run-id", "r", "-o", "json", "-v")
	admin.Env = append(slices.Clone(admin.Env), "KUBECONFIG="+s.namespace.Kubeconfig)
	got := s.Run(t, admin)
	wantSucceeded(t, got, 2000)
	if note(got, 0); strings.Contains(got.Stderr, "checked by the master") {
		t.Error(got.Stderr)
	}
	keys, err := s.bucket.Keys(t.Context(), "")
	must(t, err)
	for _, key := range keys {
		content, _ := s.bucket.Get(t.Context(), key) // a log may have been replaced
		places[key] = string(content)
	}
	if len(secrets) != 3 || !strings.Contains(places["staging/runs/r/spec.json"], "sealed") {
		t.Fatalf("%d secrets, and the objects %v", len(secrets), keys)
	}
	for place, text := range places {
		for i, secret := range secrets {
			if strings.Contains(text, secret) || strings.Contains(text, base64.RawStdEncoding.EncodeToString([]byte(secret)[:len(secret)/3*3])) {
				t.Errorf("%s has secret %d", place, i)
			}
		}
	}
}
