package cli

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
	"github.com/weft-hadoop/weft/yarnrpc/yarntest"
)

// fakeYARN is a ResourceManager and a staging folder on the local disk.
type fakeYARN struct {
	*yarntest.RM
	client  *rm.Client
	root    checkpoint.Root
	environ []string
}

func newFakeYARN(t *testing.T) *fakeYARN {
	t.Helper()
	manager := yarntest.NewRM(t)
	client, err := rm.New(yarnrpc.Options{Addresses: manager.ClientAddrs(), User: "ann"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	staging := filepath.Join(t.TempDir(), "staging")
	return &fakeYARN{RM: manager, client: client, root: checkpoint.Root{FS: local.FS{}, Dir: staging},
		environ: []string{"HADOOP_CONF_DIR=" + hadoopDir(t, manager.ClientAddrs()[0]), "HADOOP_USER_NAME=ann",
			"WEFT_YARN_STAGING=file://" + staging}}
}

func (y *fakeYARN) weft(t *testing.T, args ...string) ran {
	t.Helper()
	return weft(t, y.environ, args...)
}

// submit starts an application of a run, with a run folder if run is not empty.
func (y *fakeYARN) submit(t *testing.T, run, kind string) yarnid.Application {
	t.Helper()
	reserved, err := y.client.NewApplication(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s := rm.Submission{ID: reserved.ID, Name: "orders of the day", Type: kind, Queue: yarntest.Queue,
		Resource: record.Resource{MemoryMB: 1024, VCores: 1}, Launch: record.LaunchContext{Command: "exec true"}}
	if run != "" {
		s.Tags = submit.Tags(run, "orders", nil)
		if err := y.root.Run(run).Create(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := y.client.SubmitWait(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	return reserved.ID
}

// ended writes how a run ended, as its ApplicationMaster would have.
func (y *fakeYARN) ended(t *testing.T, run, application string, state job.State, reason plugins.Reason) {
	t.Helper()
	folder := y.root.Run(run)
	if err := folder.Create(t.Context()); err != nil {
		t.Fatal(err)
	}
	r := &job.Result{RunID: run, Job: "orders", State: state, Reason: reason, ExitCode: job.ExitCode(state, reason),
		ApplicationID: application, Outputs: []string{}, Verify: "conserved"}
	if state != job.StateSucceeded {
		r.Cause = "the cause that the master wrote"
	}
	if err := folder.PutResult(t.Context(), r); err != nil {
		t.Fatal(err)
	}
}
