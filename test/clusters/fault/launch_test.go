//go:build long

package fault

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// launchRun is a small run with containers on each node. Each test has its own staging folder, so the nodes download a
// separate copy of the program.
type launchRun struct {
	*rig.Rig
	run, staging, target, file string
}

const launchedRows = 1000

func newLaunchRun(t *testing.T, r *rig.Rig, name string) *launchRun {
	t.Helper()
	home := filepath.Dir(r.Target(t))
	l := &launchRun{Rig: r, run: "launch-" + name, staging: home + "/staging", target: home + "/" + name}
	columns := []rig.Params{{"name": "id", "type": "id"}}
	l.file = rig.Job{Name: name, Reader: rig.Side{Name: "stream", Parameter: rig.Params{"rows": launchedRows, "column": columns}},
		Writer: rig.Text(l.target, nil), Setting: rig.Params{"speed": rig.Params{"channel": 3, "record": launchedRows / 2},
			"yarn": rig.Params{"slots": 1, "staging": l.staging}}}.File(t)
	return l
}

func (l *launchRun) submit() rig.Call {
	return rig.Call{Args: []string{"submit", l.file, "--run-id", l.run, "-o", "json"}}
}

// wantFailure checks that the run failed with this cause and hint, and has no visible output.
func (l *launchRun) wantFailure(t *testing.T, got rig.Ran, cause, hint string) {
	t.Helper()
	got.Want(t, 1, "error[E6007]")
	_, text, _ := strings.Cut(got.Stderr, "error[")
	lines := strings.Split(text, "\n")
	if !strings.Contains(lines[0], cause) || !strings.Contains(lines[1], hint) {
		t.Errorf("want %q and %q in the first two lines:\n%s", cause, hint, text)
	}
	l.NothingVisible(t, l.target)
}

// The program and the settings are deleted while a run waits for its ApplicationMaster. The run fails at once and names
// the missing file. The same command uploads the files again.
func TestF42FilesRemoved(t *testing.T) {
	l := newLaunchRun(t, singleCluster.rig(t), "removed")
	others := newOtherApps(t, l.Rig)
	others.submit(t, 2048)
	others.submit(t, 768) // now the queue has no room for another ApplicationMaster
	weft := l.Start(t, l.submit())
	weft.Application(t, l.Rig, l.run)
	err := errors.Join(l.Hadoop.Remove(t.Context(), l.staging+"/bin"), l.Hadoop.Remove(t.Context(), l.staging+"/runs/"+l.run+"/conf"))
	if err != nil {
		t.Fatal(err)
	}
	others.killAll(t)
	l.wantFailure(t, weft.Wait(t), "File does not exist: hdfs://", "weft resume "+l.run)
	l.Succeeded(t, l.Run(t, l.submit()), l.target, launchedRows)
}

// The nodes cannot execute programs in their local folders, as with the mount option noexec.
func TestF42NotExecutable(t *testing.T) {
	r := singleCluster.rigWithHold(t)
	first, l := newLaunchRun(t, r, "exec"), newLaunchRun(t, r, "noexec")
	weft := r.Start(t, first.submit())
	weft.Containers(t, r, weft.Application(t, r, first.run), 3) // both nodes have the program now
	r.Release(t)
	r.Succeeded(t, weft.Wait(t), first.target, launchedRows)
	programs, err := filepath.Glob(l.Hadoop.WorkDir() + "/nm*-local/usercache/*/filecache/*/weft")
	if err != nil || len(programs) < len(l.Hadoop.NMs) {
		t.Fatalf("programs on the nodes: %v, %v", programs, err)
	}
	mode := func(m os.FileMode) {
		for _, name := range programs {
			if err := os.Chmod(name, m); err != nil {
				t.Error(err)
			}
		}
	}
	t.Cleanup(func() { mode(0o500) })
	mode(0o400)
	l.wantFailure(t, l.Run(t, l.submit()), "Permission denied", "noexec")
}

// The program is built for a different CPU architecture.
func TestF42OtherProcessor(t *testing.T) {
	l := newLaunchRun(t, singleCluster.rig(t), "processor")
	program, err := os.ReadFile(program.Path(t))
	if err != nil {
		t.Fatal(err)
	}
	place := fmt.Sprintf("%s/bin/%x/weft", l.staging, sha256.Sum256(program))
	const machine, s390 = 18, 22 // e_machine of an ELF header, and one of its values
	binary.NativeEndian.PutUint16(program[machine:], s390)
	if err := l.Hadoop.WriteFile(t.Context(), place, program); err != nil {
		t.Fatal(err)
	}
	l.wantFailure(t, l.Run(t, l.submit()), "Exec format error", "other processors")
}
