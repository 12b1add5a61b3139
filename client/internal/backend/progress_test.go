package backend

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
)

var errSilent = errors.New("nobody answers")

// scriptedMaster answers, or not, and counts the questions.
type scriptedMaster struct {
	mu     sync.Mutex
	answer *tracker.Snapshot
	asked  int
}

func (m *scriptedMaster) status(_ context.Context, s *tracker.Snapshot) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.asked++
	if m.answer == nil {
		return errSilent
	}
	*s = *m.answer
	return nil
}

func TestWatchAsksTheMaster(t *testing.T) {
	master := &scriptedMaster{answer: &tracker.Snapshot{RunID: "r", State: "COMMITTING", Percent: 42, RowsPerSecond: 7, ETASeconds: 9, Attempt: 1}}
	w := NewRunProgress("r", master.status)
	w.SetReport(ClusterReport{State: job.StateAccepted})
	if s := w.Snapshot(); s.State != "ACCEPTED" || s.Percent != -1 || s.RunID != "r" {
		t.Errorf("before: %+v", s)
	}
	stop := w.Start(t.Context())
	w.SetReport(ClusterReport{State: job.StateRunning, Percent: 10})
	<-w.First()
	if s := w.Snapshot(); s.State != "COMMITTING" || s.Percent != 42 {
		t.Errorf("while the master answers: %+v", s)
	}
	stop()
	if master.asked == 0 {
		t.Error("the master was not asked")
	}
	// Long after its last word only the counts are believed.
	w.now = func() time.Time { return time.Now().Add(2 * masterSilent) }
	w.SetReport(ClusterReport{State: job.StateAccepted})
	if s := w.Snapshot(); s.State != "ACCEPTED" || s.Percent != 42 || s.RowsPerSecond != 0 || s.ETASeconds != -1 {
		t.Errorf("after the master fell silent: %+v", s)
	}
}

// A master that has not begun knows less than the cluster.
func TestWatchOfAMasterThatBegins(t *testing.T) {
	master := &scriptedMaster{answer: &tracker.Snapshot{State: "ACCEPTED", Percent: -1}}
	w := NewRunProgress("r", master.status)
	w.hurry = time.Millisecond
	stop := w.Start(t.Context())
	w.SetReport(ClusterReport{State: job.StateRunning})
	<-w.First()
	stop()
	if s := w.Snapshot(); s.State != "RUNNING" {
		t.Errorf("%+v", s)
	}
}

// Nobody is asked before there is a master, and a stop does not wait for one.
func TestWatchOfAWaitingRun(t *testing.T) {
	master := &scriptedMaster{}
	w := NewRunProgress("r", master.status)
	stop := w.Start(t.Context())
	w.SetReport(ClusterReport{State: job.StateAccepted, Waiting: "queue is full"})
	stop()
	if s := w.Snapshot(); s.Waiting != "queue is full" {
		t.Errorf("%+v", s)
	}
	if master.asked != 0 {
		t.Errorf("asked %d times", master.asked)
	}
}

// While no master answers, the cluster's report is what there is.
func TestWatchWithoutAMaster(t *testing.T) {
	master := &scriptedMaster{}
	w := NewRunProgress("r", master.status)
	w.hurry = time.Millisecond
	stop := w.Start(t.Context())
	w.SetReport(ClusterReport{State: job.StateRunning, Percent: 25})
	<-w.First()
	stop()
	if s := w.Snapshot(); s.State != "RUNNING" || s.Percent != 25 {
		t.Errorf("%+v", s)
	}
	if master.asked < firstTries {
		t.Errorf("gave up after %d questions, want %d", master.asked, firstTries)
	}
}
