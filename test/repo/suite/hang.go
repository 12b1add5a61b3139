package main

import (
	"context"
	"syscall"
	"time"
)

// A suite hangs if it takes hangFactor times its recorded time, and hangMargin more.
const (
	hangFactor = 3
	hangMargin = 5 * time.Minute
)

// watchEvery is the step in which the time of a suite is counted.
const watchEvery = 250 * time.Millisecond

// hangLimit returns the time after which a suite fails.
func hangLimit(s suite) time.Duration { return hangFactor*s.usual.wall + hangMargin }

// watch fails the suites that hang, until ctx ends. It counts the time in which a test program runs and nothing is being
// prepared, so neither the compiler nor a download can make a suite fail.
func (t *tester) watch(ctx context.Context, suites []suite) {
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if t.isPreparing() {
			continue
		}
		for _, s := range suites {
			if spent, pid := t.report.spend(s.key, watchEvery); pid != 0 && spent > t.limitOf(s) {
				t.report.hang(s.key, s.usual.wall)
				_ = syscall.Kill(pid, syscall.SIGQUIT) // it may just have ended
			}
		}
	}
}
