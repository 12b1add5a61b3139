package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
	"github.com/weft-hadoop/weft/plugins"
)

func TestProgressLine(t *testing.T) {
	s := tracker.Snapshot{State: "RUNNING", Percent: 42.34, Splits: 40, SplitsDone: 17, SplitsRunning: 8,
		Counters: plugins.Counters{RowsRead: 12_800_000, RowsDirty: 3}, DirtyLimit: 100, RowsPerSecond: 1.1e6, BytesPerSecond: 2.1e8,
		ReaderWait: 12, WriterWait: 71, Bottleneck: "reader", ETASeconds: 190, Attempt: 1}
	want := "RUNNING 42.3%  splits 17/40 (8 running)  rows 12.8M (dirty 3/100)  1.1M rows/s 210 MB/s  " +
		"reader wait 12% writer wait 71% -> reader-bound  eta 3m10s  attempt 1"
	if got := progressLine(s); got != want {
		t.Errorf("progress line\n got %s\nwant %s", got, want)
	}
	s = tracker.Snapshot{State: "RUNNING", Splits: 4, Attempt: 2}
	if got := progressLine(s); got != "RUNNING 0.0%  splits 0/4 (0 running)  rows 0  waiting for containers  attempt 2" {
		t.Errorf("in a full queue: %s", got)
	}
	if got := progressLine(tracker.Snapshot{State: "ACCEPTED", Waiting: "full"}); got != "ACCEPTED  has not started: full" {
		t.Errorf("before it: %s", got)
	}
	if got := progressLine(tracker.Snapshot{State: "RUNNING", Percent: -1, ETASeconds: -1}); !strings.HasPrefix(got, "RUNNING estimating  splits 0/0") {
		t.Errorf("before there is an estimate: %s", got)
	}
}

// What the block takes away is what it has put there, however narrow the terminal: no row of it is broken by that.
func TestProgressFitsTheTerminal(t *testing.T) {
	s := tracker.Snapshot{RunID: strings.Repeat("r", 60), State: "RUNNING", Percent: 42.3, Splits: 40, SplitsDone: 17, SplitsRunning: 8,
		Counters: plugins.Counters{RowsRead: 12_800_000, RowsDirty: 3}, DirtyLimit: 100, RowsPerSecond: 1.1e6, BytesPerSecond: 210e6, ReaderWait: 12, WriterWait: 71,
		Bottleneck: "reader", ETASeconds: 190, Attempt: 1}
	for _, columns := range []int{0, 1, 20, 80, 81, 200} {
		var out bytes.Buffer
		block := &liveBlock{w: &out, columns: func() int { return columns }}
		block.show(s)
		text := out.String()
		if rows := strings.Count(text, "\n"); rows != block.lines {
			t.Errorf("%d columns: %d rows, and %d would be cleared", columns, rows, block.lines)
		}
		for row := range strings.Lines(text) {
			if columns > 1 && len(row) > columns { // its line end included
				t.Errorf("%d columns: a row has %d: %s", columns, len(row)-1, row)
			}
		}
		if columns > 60 && strings.Join(strings.Fields(text)[1:], " ") != s.RunID+" "+strings.Join(strings.Fields(progressLine(s)), " ") {
			t.Errorf("%d columns: parts are missing: %s", columns, text)
		}
	}
}

// Who follows a run hears once of each ApplicationMaster that took over where it began; the first one is no news.
func TestSuccessionsAreTold(t *testing.T) {
	var out bytes.Buffer
	shown := 0
	show := (&masterRestarts{w: &out, block: &liveBlock{w: &out, columns: func() int { return 0 }}}).before(func(tracker.Snapshot) { shown++ })
	for _, s := range []tracker.Snapshot{{}, {Attempt: 1}, {Attempt: 1, Beginning: "a"}, {Attempt: 2}, {Attempt: 2, Beginning: "b"},
		{Attempt: 2, Beginning: "b"}, {Attempt: 3, Beginning: "c"}} {
		show(s)
	}
	const want = "ApplicationMaster restarted: b\nApplicationMaster restarted: c\n"
	if out.String() != want || shown != 7 {
		t.Errorf("told %q, showed %d times; want %q and 7", out.String(), shown, want)
	}
}

// announced is a progressSource whose first moment the test decides.
type announced struct{ first chan struct{} }

func (a *announced) Snapshot() tracker.Snapshot {
	return tracker.Snapshot{State: "RUNNING", ETASeconds: -1, Percent: 3}
}
func (a *announced) First() <-chan struct{} { return a.first }

// told is a writer that hands over each text written.
type told chan string

func (w told) Write(p []byte) (int, error) {
	w <- string(p)
	return len(p), nil
}

// The first line of progress does not wait for the first ten seconds.
func TestFirstLineOfProgress(t *testing.T) {
	out := make(told, 10)
	e := &env{stderr: out, mask: new(secretmask.Masker)}
	a := &announced{first: make(chan struct{})}
	stop := e.showProgress(a, "auto")
	close(a.first)
	text := <-out
	stop()
	if len(out) > 0 || !strings.HasPrefix(text, "RUNNING 3.0%") || !strings.HasSuffix(text, "\n") {
		t.Errorf("%q and %d more", text, len(out))
	}
}
