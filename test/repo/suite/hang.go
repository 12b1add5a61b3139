package main

import (
	"context"
	"errors"
	"regexp"
	"slices"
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

// errDeadline is the cause of stopping a suite for which the run has no more time.
var errDeadline = errors.New("the time limit of the run is reached")

// hangLimit returns the time after which a suite fails.
func hangLimit(s suite) time.Duration { return hangFactor*s.expected + hangMargin }

// hasOwnTimeout reports whether the flags of go test have a timeout. It replaces the limit from the recorded time.
func hasOwnTimeout(flags []string) bool {
	return slices.ContainsFunc(flags, regexp.MustCompile(`^--?(test\.)?timeout(=|$)`).MatchString)
}

// watch fails the suites that hang, until ctx ends. It counts the time in which a test program runs and nothing is being
// prepared, so neither the compiler nor a download can make a suite fail.
//
// It calls stop at the deadline, unless a suite has already taken more than its recorded time. Such a suite may hang, so it
// runs on until it ends or fails.
func (t *tester) watch(ctx context.Context, suites []suite, deadline time.Time, stop context.CancelCauseFunc) {
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		step := watchEvery
		if t.isPreparing() {
			step = 0
		}
		isOverdue := false
		for _, s := range suites {
			spent, pid := t.report.spend(s.key, step)
			isOverdue = isOverdue || spent > s.expected
			if pid != 0 && t.limitOf != nil && spent > t.limitOf(s) {
				t.report.hang(s.key, s.expected)
				_ = syscall.Kill(pid, syscall.SIGQUIT) // it may just have ended
			}
		}
		if !deadline.IsZero() && time.Now().After(deadline) && !isOverdue {
			stop(errDeadline)
		}
	}
}
