//go:build long

package fault

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// fileTransfer is a job that moves CSV files from one file server to another.
type fileTransfer struct {
	source, target *cluster.FileServer
	out, job       string
	lines          []string
}

func startFileServer(t *testing.T, kind cluster.FileServerKind) (*cluster.FileServer, string) {
	t.Helper()
	s, err := cluster.StartFileServer(t.Context(), kind)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	dir, err := s.NewFolder()
	if err != nil {
		t.Fatal(err)
	}
	return s, dir
}

func newFileTransfer(t *testing.T, from, to cluster.FileServerKind) *fileTransfer {
	t.Helper()
	x, in := &fileTransfer{}, ""
	x.source, in = startFileServer(t, from)
	x.target, x.out = startFileServer(t, to)
	const half = 20_000
	for id := range 2 * half {
		x.lines = append(x.lines, fmt.Sprintf("%d,\"a,%0100d\"\n", id, id))
	}
	for name, lines := range map[string][]string{in + "/a.csv": x.lines[:half], in + "/b.csv": x.lines[half:],
		in + "/c.csv": {"dirty,row\n"}, x.out + "/old.csv": {"old,row\n"}} {
		if err := os.WriteFile(name, []byte(strings.Join(lines, "")), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	slices.Sort(x.lines)
	side := func(s *cluster.FileServer, path string, more rig.Params) rig.Side {
		if s.Kind == cluster.OpenSSH { // the key travels with the job
			more["privateKey"], more["privateKeyPath"] = "file:"+s.KeyFile, nil
		}
		return rig.Side{Name: s.Plugin(), Parameter: rig.Params(s.Settings(path)).And(more)}
	}
	x.job = rig.Job{Name: "exchange",
		Reader:  side(x.source, in, rig.Params{"column": []rig.Params{{"index": 0, "type": "bigint"}, {"index": 1}}}),
		Writer:  side(x.target, x.out, rig.Params{"writeMode": "overwrite", "markerFile": "done.ok"}),
		Setting: rig.Params{"speed": rig.Params{"channel": 2}, "unitBytes": 300_000, "verify": "checksum", "errorLimit": rig.Params{"record": 1}},
	}.File(t)
	return x
}

func (x *fileTransfer) isMarked() bool {
	_, err := os.Stat(x.out + "/done.ok")
	return err == nil
}

// wantSuccess compares the files on the target's disk with those of the source.
func (x *fileTransfer) wantSuccess(t *testing.T, got rig.Ran) rig.Result {
	t.Helper()
	got.Want(t, 0)
	var lines []string
	names, _ := filepath.Glob(x.out + "/*.csv")
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		lines = slices.AppendSeq(lines, strings.Lines(string(data)))
	}
	slices.Sort(lines)
	result := got.Result(t)
	if !slices.Equal(lines, x.lines) || !x.isMarked() || result.RowsDirty != 1 {
		t.Errorf("%d lines for %d, or others; marker: %t; %+v", len(lines), len(x.lines), x.isMarked(), result)
	}
	return result
}

// One run meets one fault after the other: the target is full, weft is killed, both servers are
// killed and restarted, and weft is killed in the commit.
func TestFileServersFail(t *testing.T) {
	noCluster.acquire(t)
	r := rig.New(t, nil, nil, &noCluster.withPoints)
	for _, kinds := range [][2]cluster.FileServerKind{{cluster.OpenSSH, cluster.VsftpdTLS}, {cluster.ProFTPD, cluster.OpenSSH}} {
		t.Run(fmt.Sprint(kinds[0], " to ", kinds[1]), func(t *testing.T) {
			x, points, state := newFileTransfer(t, kinds[0], kinds[1]), noCluster.withPoints.PointsFor(t), t.TempDir()
			restart := func(s *cluster.FileServer, o cluster.FileServerOptions) {
				if err := s.Restart(o); err != nil {
					t.Fatal(err)
				}
			}
			resume := rig.Call{Args: []string{"resume", "x", "--state-dir", state, "-o", "json"}}

			restart(x.target, cluster.FileServerOptions{MaxFileBytes: 100_000})
			if got := r.Weft(t, "run", x.job, "--run-id", "x", "--state-dir", state); got.Code == 0 || !strings.Contains(got.Stderr, "no space left") {
				t.Fatalf("with a full target: %+v", got)
			}
			restart(x.target, cluster.FileServerOptions{})

			points.Kill(t, "*.close.staged.after", 4)
			r.Run(t, resume).Want(t, -1)

			points.Stop(t, "*.close.staged.before", 2)
			points.Kill(t, "*.rename.data.after", 2)
			weft := r.Start(t, resume)
			weft.AwaitStopped(t)
			restart(x.source, cluster.FileServerOptions{})
			restart(x.target, cluster.FileServerOptions{})
			weft.Signal(t, syscall.SIGCONT)
			if weft.Wait(t).Want(t, -1); x.isMarked() {
				t.Error("the marker is there before all files are")
			}

			x.wantSuccess(t, r.Run(t, resume))
			r.Weft(t, "verify", "x", "--state-dir", state).Want(t, 0)
		})
	}
}

func TestMasterDiesInTheCommitToSFTP(t *testing.T) {
	singleCluster.acquire(t)
	r, points := rig.New(t, singleCluster.Hadoop(t), nil, &singleCluster.withPoints), singleCluster.withPoints.PointsFor(t)
	x := newFileTransfer(t, cluster.Vsftpd, cluster.OpenSSH)
	points.Kill(t, "am.rename.replaced.before", 0)
	result := x.wantSuccess(t, r.Weft(t, "submit", x.job, "-o", "json"))
	if result.AMAttempts != 2 || result.Guarantee != "exactly-once" {
		t.Errorf("want 2 ApplicationMasters and exactly-once: %+v", result)
	}
	r.AwaitNoContainers(t, result.ApplicationID)
}
