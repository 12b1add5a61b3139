package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestSuiteThatHangsFails(t *testing.T) {
	t.Parallel()
	const hang = `t.Run("part", func(*testing.T) { os.WriteFile("hangs", nil, 0o600); <-time.After(time.Hour) })`
	for _, part := range []string{short, core, long} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			m := newModule(t, map[string]string{partsFile: "p " + part + "\n\tTestShort\n", "p/a_test.go": shortTest(hang)})
			isStarting := func() bool {
				_, err := os.Stat(filepath.Join(m.root, "p/hangs"))
				return err != nil
			}
			oneSecond := func(suite) time.Duration { return time.Second }
			_, out, err := m.runWith(tester{limitOf: oneSecond, isPreparing: isStarting}, m.plan(nil, "all"), time.Now().Add(time.Hour))
			if err == nil {
				t.Error("the run has passed")
			}
			wantLines(t, out, ` hangs: .* running tests: TestShort, TestShort/part$`, `^goroutine .*\[chan receive`, `/a_test.go:1`, `FAIL p `, `^0 passed, 1 failed$`)
		})
	}
}

func TestDeadlineStopsASuiteThatDownloads(t *testing.T) {
	t.Parallel()
	m := newModule(t, map[string]string{"slow/a_test.go": longTest(`<-time.After(time.Hour)`)})
	downloads := tester{limitOf: hangLimit, isPreparing: func() bool { return true }}
	_, out, err := m.runWith(downloads, m.plan(timeTable{{"slow", long}: {}}, "long"), time.Now().Add(3*time.Second))
	m.must(err)
	wantLines(t, out, `slow \(long\) +stopped after`, `^0 passed, 0 failed$`)
}

// The suite usually takes 2 minutes, so it hangs after 11. It never ends. The clock is simulated.
func TestWhatEndsASuite(t *testing.T) {
	const noProcess = 1 << 30 // above the highest id of Linux
	for name, c := range map[string]struct {
		compiles, downloads, deadline time.Duration
		want                          string
	}{
		"no deadline":                  {want: "fails after 11m0s"},
		"compiler and download":        {compiles: 20 * time.Minute, downloads: 30 * time.Minute, want: "fails after 1h1m0s"},
		"overdue at the deadline":      {deadline: 4 * time.Minute, want: "fails after 11m0s"},
		"compiling at the deadline":    {compiles: 5 * time.Minute, deadline: 4 * time.Minute, want: "stopped after 4m0s"},
		"not overdue after a download": {downloads: 3 * time.Minute, deadline: 4 * time.Minute, want: "stopped after 4m0s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			s := suite{key: suiteKey{"p", long}, expected: 2 * time.Minute}
			ctx, stop := context.WithCancelCause(t.Context())
			r := newReport(onWrite(func() { stop(nil) }), nil)
			time.AfterFunc(c.compiles, func() { r.note(s.key, event{Action: "output", Output: fmt.Sprintf(processLine, noProcess)}) })
			isPreparing := func() bool { return time.Since(began) < c.compiles+c.downloads }
			var deadline time.Time
			if c.deadline > 0 {
				deadline = began.Add(c.deadline)
			}
			(&tester{report: r, limitOf: hangLimit, isPreparing: isPreparing}).watch(ctx, []suite{s}, deadline, stop)

			verdict := "passes"
			if r.out = io.Discard; r.finish() != nil {
				verdict = "fails"
			} else if errors.Is(context.Cause(ctx), errDeadline) {
				verdict = "stopped"
			}
			if got := fmt.Sprint(verdict, " after ", time.Since(began).Round(time.Minute)); got != c.want {
				t.Errorf("%s: %s, want %s", name, got, c.want)
			}
		})
	}
}

// onWrite is an output that only calls a function.
type onWrite func()

func (f onWrite) Write(text []byte) (int, error) {
	f()
	return len(text), nil
}
