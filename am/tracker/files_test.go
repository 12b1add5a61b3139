package tracker

import (
	"math"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
)

func TestPercentOfFilesCountsBytes(t *testing.T) {
	type split struct {
		state       string
		rows        int64
		done, total int64
	}
	for name, c := range map[string]struct {
		splits []split
		want   float64
	}{
		"no report yet":             {[]split{{"running", 0, 0, 0}}, -1},
		"one file":                  {[]split{{"running", 9, 250, 1000}}, 25},
		"a large and a small file":  {[]split{{"running", 9, 100, 900}, {"done", 9, 100, 100}}, 20},
		"a split waits":             {[]split{{"running", 9, 500, 1000}, {"waiting", 0, 0, 0}}, 25},
		"a divided split":           {[]split{{"done", 9, 400, 1000}, {"running", 9, 100, 300}, {"running", 9, 0, 300}}, 50},
		"pieces without a group":    {[]split{{"running", 9, 100, 1000}, {"done", 0, 0, 0}, {"done", 0, 0, 0}}, 10},
		"read, but not yet written": {[]split{{"running", 9, 1000, 1000}}, 99},
	} {
		tr, status := New(Snapshot{}, time.Now()), sched.Status{}
		for id, s := range c.splits {
			sender, read := umbilical.Sender{Split: id, Attempt: 1}, umbilical.Extent{Done: s.done, Total: s.total}
			if s.state == "done" {
				tr.End(umbilical.AttemptEnd{Sender: sender, Read: read})
			} else {
				tr.Report(umbilical.Progress{Sender: sender, Read: read})
			}
			status.Splits = append(status.Splits, splitOf(s.state, -1, s.rows))
			status.Splits[id].ID = id
		}
		if got := tr.Observe(time.Now(), "RUNNING", status).Percent; math.Abs(got-c.want) > 0.1 {
			t.Errorf("%s: %v %%, want %v", name, got, c.want)
		}
	}
}
