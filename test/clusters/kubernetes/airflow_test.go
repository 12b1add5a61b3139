//go:build long

package kubernetes

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Only the fields of the connection lead to the cluster.
func TestAirflow(t *testing.T) {
	t.Parallel()
	s := newStrictSite(t, siteOptions{})
	folder, err := filepath.Abs("../../../scripts/airflow")
	must(t, err)
	python, err := cluster.Python(t.Context(), filepath.Join(folder, "requirements.txt"))
	must(t, err)
	fields, err := json.Marshal(map[string]string{"cluster": "kubernetes", "kubeconfig": s.kube.Kubeconfig, "namespace": s.namespace.Name,
		"image": s.image, "staging": s.bucket.URI("staging")})
	must(t, err)
	template := rig.File(t, "pod.yaml", podWithoutMetadata)
	cmd := exec.CommandContext(t.Context(), python, "-m", "pytest", "-p", "no:cacheprovider", "tests/on_kubernetes.py")
	cmd.Dir = folder
	cmd.Env = append(append(os.Environ(), s.store.Environ()...), "WEFT_BINARY="+program.Path(t), "CONNECTION_FIELDS="+string(fields),
		"TARGET_FOLDER="+s.bucket.URI("out"), "WEFT_KUBERNETES_MASTER_CPU=10m", "WEFT_KUBERNETES_WORKER_CPU=10m",
		"WEFT_KUBERNETES_MASTER_TEMPLATE="+template, "WEFT_KUBERNETES_WORKER_TEMPLATE="+template,
		"PYTHONPYCACHEPREFIX="+filepath.Join(filepath.Dir(python), "..", "compiled")) // not beside the sources
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
