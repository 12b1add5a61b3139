package retry

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

func TestBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy := errors.New("busy")
		tries, began := 0, time.Now()
		b := Backoff{First: time.Second, Most: 4 * time.Second, Tries: 5}
		err := b.Do(t.Context(), func(err error) bool { return errors.Is(err, busy) }, func() error { tries++; return busy })
		if took := time.Since(began); tries != 5 || !errors.Is(err, busy) || took < 11*time.Second || took > 17*time.Second {
			t.Errorf("%d tries in %s: %v", tries, took, err)
		}
		tries = 0
		if err := b.Do(t.Context(), func(error) bool { return false }, func() error { tries++; return busy }); tries != 1 || err == nil {
			t.Errorf("%d tries of what is not to be tried again: %v", tries, err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := b.Do(ctx, func(error) bool { return true }, func() error { return busy }); !errors.Is(err, context.Canceled) {
			t.Errorf("under an ended context: %v", err)
		}
	})
}

// Successes in between let the pauses begin anew, and an error can ask for a longer one.
func TestFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := Failures{Backoff: Backoff{First: time.Second, Tries: 3}}
		busy := &plugins.Error{Class: plugins.Transient, Wait: 20 * time.Second, Err: errors.New("busy")}
		for range 4 {
			began := time.Now()
			if err := f.Wait(t.Context(), busy); err != nil || time.Since(began) != 20*time.Second {
				t.Errorf("%v after %s", err, time.Since(began))
			}
			f.Reset()
		}
		for try, ends := range []bool{false, false, true} {
			if err := f.Wait(t.Context(), busy); (err != nil) != ends {
				t.Errorf("try %d: %v", try+1, err)
			}
		}
	})
}

func TestPoll(t *testing.T) {
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		factor  float64
		doneAt  int
		err     error
		seconds time.Duration
	}{
		"done":   {doneAt: 3, seconds: 1 + 2},
		"limit":  {seconds: 1 + 2 + 4 + 5 + 5},
		"factor": {factor: 3, seconds: 1 + 3 + 5 + 5 + 5},
		"error":  {err: broken},
	} {
		synctest.Test(t, func(t *testing.T) {
			b, start, tries := Backoff{First: time.Second, Most: 5 * time.Second, Factor: c.factor}, time.Now(), 0
			done, err := b.Poll(t.Context(), 20*time.Second, func() (bool, error) { tries++; return tries == c.doneAt, c.err })
			if took := time.Since(start); done != (c.doneAt > 0) || !errors.Is(err, c.err) || took != c.seconds*time.Second {
				t.Errorf("%s: %t, %v after %s", name, done, err, took)
			}
		})
	}
}

func TestFailuresInARowAreOneWarning(t *testing.T) {
	for _, c := range []struct {
		failures, tries int
		want            string
	}{
		{failures: 0},
		{failures: 3, tries: 3}, // the caller gets the error
		{failures: 3, want: "load has succeeded at try 4"},
		{failures: 12, want: "a step keeps failing"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			b := Backoff{First: time.Second, Tries: c.tries, Step: "load", Log: slog.New(slog.NewTextHandler(&log, nil))}
			calls := 0
			err := b.Do(t.Context(), func(error) bool { return true }, func() error {
				if calls++; calls > c.failures {
					return nil
				}
				return errors.New("reset by peer")
			})
			if (err != nil) != (c.tries > 0) || strings.Count(log.String(), "reset by peer") != min(len(c.want), 1) || !strings.Contains(log.String(), c.want) {
				t.Errorf("%+v: the error is %v, and the log:\n%s", c, err, &log)
			}
		})
	}
}
