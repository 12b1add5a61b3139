package main

import (
	"io"
	"maps"
	"path/filepath"
	"testing"
	"time"
)

func TestEstimatedTimesAreMeasuredInSeveralRuns(t *testing.T) {
	m := newModule(t, map[string]string{"measured/a_test.go": longTest(""), "guessed/a_test.go": longTest(""), "new/a_test.go": longTest("")})
	file := filepath.Join(m.root, "times.txt")
	want := timeTable{{"measured", long}: {time.Minute, 0}, {"guessed", long}: {time.Minute, -time.Second}}
	m.must(want.write(file))
	for _, left := range []string{"new guessed", "guessed"} {
		times, err := readTimes(file)
		m.must(err)
		suites := m.plan(times, "all", "-part", estimated).long
		if names(suites) != left {
			t.Fatalf("got %q, want %q", names(suites), left)
		}
		r := newReport(io.Discard, nil)
		r.note(suites[0].key, event{Action: "pass", Test: "TestLong"})
		r.note(suites[0].key, event{Action: "pass", Elapsed: 7})
		m.must(r.record(file))
		want[suites[0].key] = timing{wall: 7 * time.Second}
	}
	if got, err := readTimes(file); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}
