package runhandle

import (
	"context"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// ending is an execution whose master has decided how the run ends, and has not stored the result yet.
type ending struct{ backend.Execution }

func (ending) Info() backend.Info { return backend.Info{Run: "r"} }

func (ending) Status(context.Context) (*backend.Status, error) {
	return &backend.Status{Snapshot: backend.NoProgress("r", "j", job.StateSucceeded), Source: backend.SourceMaster}, nil
}

func TestStatusIsFinalOnlyWithTheResult(t *testing.T) {
	env, err := operation.New(operation.Options{Environ: []string{"HOME=" + t.TempDir()}})
	if err != nil {
		t.Fatal(err)
	}
	status, err := NewRun(env.Begin("r"), operation.Place{Backend: operation.Local}, ending{}).Status(t.Context())
	if err != nil || status.State != string(job.StateRunning) {
		t.Errorf("status %+v, %v", status, err)
	}
}
