package timeline

import (
	"encoding/json"
	"math"
	"slices"
	"strings"
	"testing"
	"time"
)

// Three masters run for a day each, with 20,000 splits and many faults. The first two die.
func TestHistoryStaysSmallAndKeepsWhatMatters(t *testing.T) {
	var h *History
	now := time.Unix(1e9, 0)
	for generation := range int64(3) {
		r := NewRecorder(generation+1, now)
		r.Begin(now, Subject{Table: "long", Split: -1}, 0)
		for i := range 20000 {
			r.Begin(now, Subject{Split: i}, 1)
			now = now.Add(4320 * time.Millisecond)
			r.Observe(now, float64(100*(i%2)), SpeedLimit)
			outcome := Done
			if i%500 == 0 {
				outcome = Failed
				r.Fail(now, Fault{Kind: OfAttempt, Subject: Subject{Split: i}, Cause: strings.Repeat("长", 5000)})
			}
			r.End(now, Subject{Split: i}, outcome)
		}
		h = r.After(h, now)
		now = now.Add(time.Hour)
	}
	if text, err := json.Marshal(h); err != nil || len(text) > 100<<10 {
		t.Errorf("the history has %d bytes: %v", len(text), err)
	}
	rows, outcomes := 0.0, map[Outcome]int{}
	for _, s := range h.Samples {
		rows += s.RowsPerSecond * (s.To - s.From)
	}
	for _, s := range h.Spans {
		outcomes[s.Outcome]++
	}
	if h.Seconds != 3*86400 || math.Abs(rows-50*h.Seconds) > 1 || len(h.Samples) < maxSamples/3 {
		t.Errorf("%d samples have %v rows in %v seconds", len(h.Samples), rows, h.Seconds)
	}
	if outcomes[Failed] != 120 || outcomes[Stopped] != 2 || outcomes[Running] != 1 || len(h.Spans)+h.OmittedSpans != 60003 {
		t.Errorf("spans %v, and %d omitted", outcomes, h.OmittedSpans)
	}
	if len(h.Faults)+h.OmittedFaults != 122 || !slices.ContainsFunc(h.Faults, func(f Fault) bool { return f.Kind == OfMaster && f.At == 2*86400 }) {
		t.Errorf("%d faults, and %d omitted, without the death of the second master", len(h.Faults), h.OmittedFaults)
	}
	if limit, percent := h.MainLimit(); limit != SpeedLimit || percent < 99.9 {
		t.Errorf("limited by %q for %v %%", limit, percent)
	}
}
