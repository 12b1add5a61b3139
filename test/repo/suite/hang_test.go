package main

import (
	"context"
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
			_, out, err := m.runWith(tester{limitOf: oneSecond, isPreparing: isStarting}, m.plan(nil, "all"))
			if err == nil {
				t.Error("the run has passed")
			}
			wantLines(t, out, ` hangs: .* running tests: TestShort, TestShort/part$`, `^goroutine .*\[chan receive`, `/a_test.go:1`, `FAIL p `, `^0 passed, 1 failed$`)
		})
	}
}

// The suite usually takes 2 minutes, so it hangs after 11. It never ends. The clock is simulated.
func TestCompilerAndDownloadsDoNotCount(t *testing.T) {
	const noProcess = 1 << 30 // above the highest id of Linux
	for _, c := range []struct{ compiles, downloads, want time.Duration }{
		{want: 11 * time.Minute},
		{compiles: 20 * time.Minute, downloads: 30 * time.Minute, want: 61 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			s := suite{key: suiteKey{"p", long}, usual: timing{wall: 2 * time.Minute}}
			ctx, stop := context.WithCancel(t.Context())
			r := newReport(onWrite(func(string) { stop() }), nil)
			time.AfterFunc(c.compiles, func() { r.note(s.key, event{Action: "output", Output: fmt.Sprintf(processLine, noProcess)}) })
			isPreparing := func() bool { return time.Since(began) < c.compiles+c.downloads }
			(&tester{report: r, limitOf: hangLimit, isPreparing: isPreparing}).watch(ctx, []suite{s})

			r.out = io.Discard
			if got := time.Since(began).Round(time.Minute); r.finish() == nil || got != c.want {
				t.Errorf("%+v: it ends after %s", c, got)
			}
		})
	}
}

// onWrite is an output that passes each text to a function.
type onWrite func(text string)

func (f onWrite) Write(text []byte) (int, error) {
	f(string(text))
	return len(text), nil
}
