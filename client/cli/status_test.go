package cli

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/plugins"
)

// A large run lists only the splits that have begun.
func TestStatusCountsUnlistedSplits(t *testing.T) {
	progress := tracker.Snapshot{Splits: 20_000, SplitsDone: 500, Detail: []tracker.Split{{ID: 500, State: "running"}}}
	ran{stdout: statusText(&backend.Status{Snapshot: progress})}.want(t, 0, "and 19499 more unfinished splits")
}

// The living ApplicationMaster knows best.
func TestStatusOfTheMaster(t *testing.T) {
	y := newFakeYARN(t)
	y.submit(t, "alive", submit.ApplicationType)
	folder, key := y.root.Run("alive"), job.NewKey()
	if err := folder.PutKey(t.Context(), key); err != nil {
		t.Fatal(err)
	}
	snapshot := tracker.Snapshot{RunID: "alive", Job: "orders", State: "RUNNING", Percent: 42.3, Splits: 3, SplitsDone: 1,
		SplitsRunning: 1, ETASeconds: 80, Attempt: 2, DirtyLimit: -1, Counters: plugins.Counters{RowsRead: 1234},
		Detail: []tracker.Split{{ID: 0, State: "done"}, {ID: 1, State: "waiting", Failures: 2, Cause: "disk gone\nstack"}, {ID: 2, State: "running"}}}
	stop := serveStatus(t, folder, key, snapshot)
	o := y.weft(t, "status", "alive", "-o", "json").object(t)
	if o["source"] != "master" || o["percent"] != 42.3 || o["rows_read"] != float64(1234) || o["attempt"] != float64(2) {
		t.Errorf("status %v", o)
	}
	r := y.weft(t, "status", "alive")
	r.want(t, 0, "RUNNING 42.3%", "splits 1/3", "disk gone")
	if strings.Contains(r.stdout, "stack") || strings.Index(r.stdout, "\n1 ") > strings.Index(r.stdout, "\n2 ") {
		t.Errorf("the table of splits:\n%s", r.stdout)
	}
	stop()
	o = y.weft(t, "status", "alive", "-o", "json").object(t)
	if o["source"] != "resourcemanager" || o["state"] != "ACCEPTED" {
		t.Errorf("status without the master %v", o)
	}
}

// serveStatus is an ApplicationMaster as far as status goes.
func serveStatus(t *testing.T, folder checkpoint.Folder, runKey []byte, s tracker.Snapshot) (stop func()) {
	t.Helper()
	server, err := umbilical.NewServer(umbilical.ServerOptions{Link: umbilical.NewInbox(), Log: slog.New(slog.DiscardHandler),
		Key:    func(name string) ([]byte, bool) { return umbilical.ClientKey(runKey), name == umbilical.ClientName },
		Status: func() any { return s }})
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := folder.PutMaster(t.Context(), checkpoint.Master{Generation: 2, Address: listener.Addr().String()}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- server.Serve(ctx, listener) }()
	return func() {
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
	}
}
