package main

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// The clock is simulated. Each of twelve suites takes a minute.
func TestSuitesStartByTheirCPU(t *testing.T) {
	for _, c := range []struct {
		cpu    time.Duration
		atOnce int
	}{{2 * time.Minute, 1}, {time.Minute, 2}, {-time.Second, 2}, {30 * time.Second, 4}, {0, twoCores.mostSuites}} {
		synctest.Test(t, func(t *testing.T) {
			var suites []suite
			for i := range 12 {
				suites = append(suites, suite{key: suiteKey{fmt.Sprint(i), long}, usual: timing{time.Minute, c.cpu}})
			}
			var hasRun sync.Map
			began := time.Now()
			twoCores.runAll(suites, func(s suite) {
				if _, isRepeated := hasRun.LoadOrStore(s.key, true); isRepeated {
					t.Errorf("%s runs twice", s.key)
				}
				<-time.After(s.usual.wall)
			})
			want := time.Duration(12/c.atOnce) * time.Minute
			if took, predicted := time.Since(began), twoCores.timeFor(suites); took != want || predicted != want {
				t.Errorf("with %s of CPU they take %s, and %s are predicted; want %s", c.cpu, took, predicted, want)
			}
		})
	}
}
