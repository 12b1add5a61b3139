package yarn

import (
	"testing"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

func TestProgressOfAReport(t *testing.T) {
	got := progressOf(&rm.Report{State: rm.StateAccepted, Progress: 0.25, Diagnostics: "[now] queue is full.  Details : x"})
	if want := (backend.ClusterReport{State: job.StateAccepted, Percent: 25, Waiting: "queue is full"}); got != want {
		t.Errorf("got %+v", got)
	}
}
