// Package retry repeats calls that failed for a temporary reason, such as a lock of another
// session, a restart of a server, or a connection that was idle for too long.
//
// Backoff sets the number of tries and the pauses. Call and Insist also give each call a
// deadline, which the error names.
//
//	err := retry.Insist(ctx, log, time.Hour, "prepare target", target.Prepare)
//
// Hadoop RPC has its own retries (yarnrpc.Options.RetryFor).
package retry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Backoff says how often something is called and how long the pauses are.
type Backoff struct {
	// First is the pause after the first failure. Each later one is Factor times as long (0: twice),
	// up to Most (0: no limit). Do and Failures add up to a half at random, so that two conflicting
	// callers do not retry at the same time. A plugins.Error may ask them for a longer pause.
	First, Most time.Duration
	Factor      float64
	// Tries bounds the calls, the first included; 0 leaves that to the context.
	Tries int
	// Log, if not nil, gets one warning for all failures in a row: after the success, or when the failures have lasted
	// for longOutage. Step says what was called.
	Log  *slog.Logger
	Step string
}

// Pause returns the pause after try number try, from 1, without a random part.
func (b Backoff) Pause(try int) time.Duration {
	pause := time.Duration(float64(b.First) * math.Pow(cmp.Or(b.Factor, 2), float64(min(try-1, 20))))
	if b.Most > 0 {
		return min(pause, b.Most)
	}
	return pause
}

// Poll calls check until it returns true or an error. It returns false without an error if the
// next pause would end after limit, and the cause if ctx ends. It ignores Tries and Log.
func (b Backoff) Poll(ctx context.Context, limit time.Duration, check func() (bool, error)) (done bool, err error) {
	start := time.Now()
	for try := 1; ; try++ {
		if done, err := check(); done || err != nil || time.Since(start)+b.Pause(try) > limit {
			return done, err
		}
		if err := Sleep(ctx, b.Pause(try)); err != nil {
			return false, err
		}
	}
}

// Do retries call until it succeeds, again returns false, Tries are used up, or ctx ends. In the
// last two cases the error has both that cause and the last failure.
func (b Backoff) Do(ctx context.Context, again func(error) bool, call func() error) error {
	failures := Failures{Backoff: b}
	for {
		err := call()
		if err == nil {
			failures.Reset()
		}
		if err == nil || !again(err) {
			return err
		}
		if err := failures.Wait(ctx, err); err != nil {
			return err
		}
	}
}

// Failures counts consecutive failures of work that is not one call, such as a read that
// continues after an interruption.
type Failures struct {
	Backoff
	count     int
	since     time.Time // of the first failure
	last      error
	hasWarned bool
}

// Subject is the attribute "subject" of the warning that a retry has succeeded.
const Subject = "retry"

// longOutage is the time after which a user wants to know what the run waits for.
const longOutage = 20 * time.Second

// Reset is called after a success.
func (f *Failures) Reset() {
	if f.last != nil && !f.hasWarned {
		f.Log.Warn(fmt.Sprintf("%s has succeeded at try %d, after this failure", f.Step, f.count+1), "subject", Subject, "err", f.last)
	}
	f.count, f.last, f.hasWarned = 0, nil, false
}

// note logs a failure that another try follows.
func (f *Failures) note(err error) {
	if f.last == nil {
		f.since = time.Now()
	}
	f.last = err
	f.Log.Debug("failed for the moment, trying again", "step", f.Step, "try", f.count, "err", err)
	if !f.hasWarned && time.Since(f.since) >= longOutage {
		f.hasWarned = true
		f.Log.Warn("a step keeps failing, and weft goes on trying", "step", f.Step, "err", err)
	}
}

// Wait pauses before another try. It returns an error that wraps err if Tries are used up or ctx ends.
func (f *Failures) Wait(ctx context.Context, err error) error {
	f.count++
	if f.count == f.Tries {
		return fmt.Errorf("%w (tried %d times)", err, f.count)
	}
	if ctx.Err() == nil && f.Log != nil {
		f.note(err)
	}
	if ended := Sleep(ctx, f.pause(err)); ended != nil {
		return fmt.Errorf("%w: %w", ended, err)
	}
	return nil
}

// longestAsked bounds the pause that an error asks for.
const longestAsked = time.Minute

func (f *Failures) pause(err error) time.Duration {
	pause := f.Pause(f.count)
	pause += rand.N(pause/2 + 1)
	if classed, ok := errors.AsType[*plugins.Error](err); ok {
		pause = max(pause, min(classed.Wait, longestAsked))
	}
	return pause
}

// MayPass reports whether the class of an error is Transient or Lost.
func MayPass(err error) bool {
	class := plugins.ClassOf(err)
	return class == plugins.Transient || class == plugins.Lost
}

// Sleep waits. It returns the cause of the context's end if that comes first.
func Sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
