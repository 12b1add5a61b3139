package am

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A commit waits for a ResourceManager that is silent, no longer than it was told to, and not at all once it is not the
// current one's.
func TestCommitWaitsForTheResourceManager(t *testing.T) {
	said := make(told, 10)
	newMaster := func(timeout time.Duration) *Master {
		m := New(Options{Spec: &job.Spec{}, Log: slog.New(slog.NewTextHandler(said, nil))})
		m.o.Spec.Setting.Timeout.Cluster = jsonconfig.Duration(timeout)
		m.heartbeat.lastAnswer = time.Now().Add(-2 * sched.CommitWindow)
		return m
	}
	m := newMaster(time.Minute)
	waited := make(chan error, 1)
	go func() { waited <- m.confirmCurrent(t.Context()) }()
	select {
	case err := <-waited:
		t.Fatalf("it did not wait: %v", err)
	case text := <-said:
		if !strings.Contains(text, "limit=1m0s") {
			t.Errorf("it said %s", text)
		}
	}
	m.heartbeat.mu.Lock()
	m.heartbeat.lastAnswer = time.Now()
	m.heartbeat.mu.Unlock()
	if err := <-waited; err != nil {
		t.Error(err)
	}

	m = newMaster(2 * confirmInterval)
	if err := m.confirmCurrent(t.Context()); err == nil || !strings.Contains(err.Error(), "timeout.cluster") || !strings.Contains(err.Error(), "not answered for 20s") {
		t.Errorf("beyond the deadline: %v", err)
	}
	m = newMaster(time.Minute)
	m.heartbeat.notCurrent = ErrNotCurrent
	if err := m.confirmCurrent(t.Context()); !errors.Is(err, ErrNotCurrent) {
		t.Errorf("not current: %v", err)
	}
}

// told is where a log goes whose lines are waited for.
type told chan string

func (to told) Write(p []byte) (int, error) {
	to <- string(p)
	return len(p), nil
}
