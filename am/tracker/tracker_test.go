package tracker

import (
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

func splitOf(state string, weight, read int64) sched.SplitStatus {
	return sched.SplitStatus{State: state, Weight: weight, Counters: plugins.Counters{RowsRead: read, RowsWritten: read}}
}

func TestPercent(t *testing.T) {
	for name, c := range map[string]struct {
		splits []sched.SplitStatus
		want   float64
	}{
		"no plan yet":            {nil, -1},
		"nothing known":          {[]sched.SplitStatus{splitOf("running", -1, 50), splitOf("waiting", -1, 0)}, -1},
		"one of two, no weights": {[]sched.SplitStatus{splitOf("done", -1, 50), splitOf("running", -1, 9)}, 50},
		"by weight":              {[]sched.SplitStatus{splitOf("done", 300, 300), splitOf("running", 100, 50)}, 87.5},
		"estimate too low":       {[]sched.SplitStatus{splitOf("running", 100, 5000)}, 99},
		"unknown beside known":   {[]sched.SplitStatus{splitOf("done", 100, 100), splitOf("waiting", -1, 0)}, 50},
		"all done":               {[]sched.SplitStatus{splitOf("done", 100, 7), splitOf("done", 0, 0)}, 100},
		"empty splits":           {[]sched.SplitStatus{splitOf("done", 0, 0), splitOf("waiting", 0, 0)}, 50},
	} {
		if got := percent(c.splits, sched.Totals{}); got != c.want {
			t.Errorf("%s: %v %%, want %v", name, got, c.want)
		}
	}
}

func TestRatesAndRest(t *testing.T) {
	start := time.Unix(1000, 0)
	tr := New(Snapshot{RunID: "r", Attempt: 2, DirtyLimit: 7}, start)
	at := func(seconds int, rows int64) Snapshot {
		c := plugins.Counters{RowsRead: rows, RowsWritten: rows, BytesRead: rows * 100}
		tr.Report(umbilical.Progress{Sender: umbilical.Sender{Split: 0, Attempt: 1},
			WriterWait: time.Duration(seconds) * 800 * time.Millisecond, ReaderWait: time.Duration(seconds) * 50 * time.Millisecond})
		return tr.Observe(start.Add(time.Duration(seconds)*time.Second), "RUNNING", sched.Status{Live: c,
			Splits: []sched.SplitStatus{{State: "running", Weight: 100_000, Counters: c}}})
	}
	for s := range 21 {
		at(s, int64(s)*1000)
	}
	snap := at(21, 21_000)
	if snap.RowsPerSecond != 1000 || snap.BytesPerSecond != 100_000 {
		t.Errorf("%v rows/s %v bytes/s, want 1000 and 100000", snap.RowsPerSecond, snap.BytesPerSecond)
	}
	if snap.ETASeconds != 79 || snap.Percent != 21 {
		t.Errorf("%v %% with %d s to go, want 21 and 79", snap.Percent, snap.ETASeconds)
	}
	if snap.Bottleneck != "reader" || snap.WriterWait < 79 || snap.WriterWait > 81 || snap.ReaderWait < 4 || snap.ReaderWait > 6 {
		t.Errorf("reader waits %v %%, writer %v %%, so the %q is slow; want 5, 80, reader", snap.ReaderWait, snap.WriterWait, snap.Bottleneck)
	}
	if snap.Attempt != 2 || snap.DirtyLimit != 7 || snap.SplitsRunning != 1 {
		t.Errorf("snapshot %+v", snap)
	}
	// A rate is that of the last ten seconds, and never below zero.
	if snap = at(31, 21_000); snap.RowsPerSecond > 10 {
		t.Errorf("%v rows/s ten seconds after the last row", snap.RowsPerSecond)
	}
	if snap = at(32, 5000); snap.RowsPerSecond != 0 {
		t.Errorf("%v rows/s after a unit was given up", snap.RowsPerSecond)
	}
}

// Rows that earlier generations moved are progress, and no speed of this one.
func TestRatesAfterAResume(t *testing.T) {
	start := time.Unix(1000, 0)
	tr := New(Snapshot{RunID: "r", Attempt: 2}, start)
	tr.Observe(start, "RUNNING", sched.Status{})
	splits := []sched.SplitStatus{splitOf("running", 1000, 500)}
	snap := tr.Observe(start.Add(time.Second), "RUNNING", sched.Status{Splits: splits, Accepted: plugins.Counters{RowsRead: 500}})
	if snap.Percent != 50 || snap.RowsPerSecond != 0 || snap.ETASeconds != -1 {
		t.Errorf("at first %v %%, %v rows/s, %d s to go; want 50, 0, -1", snap.Percent, snap.RowsPerSecond, snap.ETASeconds)
	}
	splits[0].Counters.RowsRead = 600
	snap = tr.Observe(start.Add(2*time.Second), "RUNNING", sched.Status{Splits: splits, Accepted: plugins.Counters{RowsRead: 600}})
	if snap.RowsPerSecond != 100 || snap.ETASeconds != 4 {
		t.Errorf("then %v rows/s, %d s to go; want 100, 4", snap.RowsPerSecond, snap.ETASeconds)
	}
}

func TestWhatLimitsTheRun(t *testing.T) {
	const most = 900 * time.Millisecond
	for _, c := range []struct {
		waits   umbilical.Progress
		missing int
		phase   string
		want    timeline.Limit
	}{
		{umbilical.Progress{WriterWait: most}, 0, "running", timeline.Source},
		{umbilical.Progress{ReaderWait: most}, 0, "running", timeline.Target},
		{umbilical.Progress{WriterWait: most}, 2, "running", timeline.Containers},
		{umbilical.Progress{WriterWait: most, LimitWait: most}, 2, "running", timeline.SpeedLimit},
		{umbilical.Progress{WriterWait: most, ReaderWait: most}, 0, "running", ""},
		{umbilical.Progress{WriterWait: most}, 0, "committing", ""},
	} {
		now, status := time.Unix(0, 0), sched.Status{Phase: c.phase, Missing: c.missing, Splits: []sched.SplitStatus{{State: "running"}}}
		tracker := New(Snapshot{}, now)
		tracker.Observe(now, "RUNNING", status)
		tracker.Report(c.waits)
		if got := tracker.Observe(now.Add(time.Second), "RUNNING", status).LimitedBy; got != c.want {
			t.Errorf("%+v: limited by %q", c, got)
		}
	}
}

func TestAdoptedRowsAreNoSpeed(t *testing.T) {
	now, splits := time.Unix(0, 0), []sched.SplitStatus{{State: "running"}}
	tracker := New(Snapshot{}, now)
	tracker.Observe(now, "RUNNING", sched.Status{Phase: "attaching", Splits: splits})
	tracker.Observe(now.Add(time.Second), "RUNNING", sched.Status{Phase: "running", Splits: splits, Live: plugins.Counters{RowsRead: 5000}})
	snap := tracker.Observe(now.Add(2*time.Second), "RUNNING", sched.Status{Phase: "running", Splits: splits, Live: plugins.Counters{RowsRead: 5100}})
	if snap.RowsPerSecond != 100 {
		t.Errorf("%v rows a second, want 100", snap.RowsPerSecond)
	}
}

func TestUnlistedSplitsCountLikeListedOnes(t *testing.T) {
	running := splitOf("running", 100, 50)
	all := sched.Status{Splits: []sched.SplitStatus{running, splitOf("done", 300, 0), splitOf("done", -1, 0), splitOf("waiting", 200, 0)}}
	some := sched.Status{Splits: all.Splits[:1],
		Unlisted: sched.Totals{Done: sched.Weights{Splits: 2, Known: 1, Sum: 300}, Waiting: sched.Weights{Splits: 1, Known: 1, Sum: 200}}}
	now := time.Unix(1000, 0)
	want, got := New(Snapshot{}, now).Observe(now, "", all), New(Snapshot{}, now).Observe(now, "", some)
	if got.Percent != want.Percent || got.Splits != 4 || got.SplitsDone != 2 || len(got.Detail) != 1 {
		t.Errorf("got %+v, want the figures of %+v", got, want)
	}
}

func TestEndedAttemptsAreForgotten(t *testing.T) {
	tr := New(Snapshot{}, time.Unix(1000, 0))
	const attempts = 3 * keptEnds
	for split := range attempts {
		end := umbilical.AttemptEnd{Sender: umbilical.Sender{Split: split, Attempt: 1}, ReaderWait: time.Second}
		tr.End(end)
		tr.End(end) // its answer was lost
	}
	if len(tr.waits) > keptEnds || tr.sum.reader != attempts*time.Second {
		t.Errorf("%d attempts are kept, and they have waited %s", len(tr.waits), tr.sum.reader)
	}
}
