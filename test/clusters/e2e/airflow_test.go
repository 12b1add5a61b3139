//go:build long

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// The tests of the Airflow provider are in Python: they run tasks in a real Airflow, which runs weft.
func TestAirflow(t *testing.T) {
	t.Parallel()
	folder, err := filepath.Abs("../../../scripts/airflow")
	if err != nil {
		t.Fatal(err)
	}
	python, err := cluster.Python(t.Context(), filepath.Join(folder, "requirements.txt"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(testContext(t), python, "-m", "pytest", "-p", "no:cacheprovider", "--durations=0")
	cmd.Dir = folder
	cmd.Env = append(os.Environ(), "WEFT_BINARY="+program.Path(t), "HADOOP_CONF_DIR="+shared.Hadoop(t).ConfDir(),
		"PYTHONPYCACHEPREFIX="+filepath.Join(filepath.Dir(python), "..", "compiled")) // not beside the sources
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("%s", out)
}
