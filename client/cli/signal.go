package cli

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// signalError is the cause of a context that ended with a signal.
type signalError struct{ signal os.Signal }

// Error implements error.
func (s signalError) Error() string {
	if s.signal == syscall.SIGTERM {
		return "ended by SIGTERM"
	}
	return "ended by Ctrl-C (SIGINT)"
}

// repeatedSignal is the time in which a second signal counts as a duplicate. timeout(1) signals a
// process and then its group, and a shell may forward a signal that the terminal has already sent.
const repeatedSignal = time.Second

// The process exits soon after a signal, even if it is blocked in a read or ignores its context.
// The run can then be resumed like a killed one.
const (
	signalGrace = 800 * time.Millisecond
	reportGrace = 100 * time.Millisecond // to print the reason
)

// untilSignal returns a context that ends with the first SIGINT or SIGTERM; its cause is
// a signalError. exit ends the process: when a second signal comes, or when the process has
// not ended by itself within signalGrace and nothing keeps it; see exitDelay.
func untilSignal(parent context.Context, exit func(s signalError, hint string)) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(parent)
	keeper := new(exitDelay)
	ctx = backend.WithExit(ctx, keeper)
	signals := make(chan os.Signal, 2)
	done := make(chan struct{})
	var watching sync.WaitGroup
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	watching.Go(func() {
		handleSignals(signals, done, time.Now, func(s os.Signal) {
			cancel(signalError{s})
			watching.Go(func() {
				if keeper.awaitOverdue(done) {
					exit(signalError{s}, keeper.hint())
				}
			})
		}, func(s os.Signal) { exit(signalError{s}, keeper.hint()) })
	})
	return ctx, func() {
		signal.Stop(signals)
		close(done)
		watching.Wait()
		cancel(context.Canceled)
	}
}

// exitDelay knows whether a signalled process still has to end something elsewhere.
type exitDelay struct {
	mu     sync.Mutex
	stays  int
	freed  time.Time // when the last delay was over
	busy   func() bool
	master *am.Master // of the run in this process; nil without one
}

// Delay implements backend.Exit.
func (k *exitDelay) Delay() (done func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.stays++
	return func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.stays--
		k.freed = time.Now()
	}
}

// Watch implements backend.Exit.
func (k *exitDelay) Watch(master *am.Master) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.master, k.busy = master, master.CommittingFiles
}

// hint says how to continue the run of this process; "" without one.
func (k *exitDelay) hint() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.master == nil {
		return ""
	}
	return signalHint(k.master.Snapshot())
}

// overdue reports whether signalGrace has passed since the signal and the last delay.
func (k *exitDelay) overdue(signalled, now time.Time) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.busy != nil && k.busy() {
		k.freed = now
	}
	if k.freed.After(signalled) {
		signalled = k.freed
	}
	return k.stays == 0 && now.Sub(signalled) >= signalGrace
}

// awaitOverdue waits until the exit is overdue. It returns false if done is closed first.
func (k *exitDelay) awaitOverdue(done <-chan struct{}) bool {
	since := time.Now()
	ticker := time.NewTicker(signalGrace / 16)
	defer ticker.Stop()
	for !k.overdue(since, time.Now()) {
		select {
		case <-ticker.C:
		case <-done:
			return false
		}
	}
	return true
}

// handleSignals calls first for the first signal and again for later ones, until done is closed.
func handleSignals(signals <-chan os.Signal, done <-chan struct{}, now func() time.Time, first, again func(os.Signal)) {
	var since time.Time // of the first signal
	for {
		select {
		case s := <-signals:
			switch {
			case since.IsZero():
				since = now()
				first(s)
			case now().Sub(since) > repeatedSignal:
				again(s)
			}
		case <-done:
			return
		}
	}
}

func signalCode(s os.Signal) string {
	if s == syscall.SIGTERM {
		return errcode.Terminated
	}
	return errcode.Interrupted
}

// reportSignal prints why the process exits, within reportGrace, and returns the exit code.
func (e *env) reportSignal(s signalError, hint string, stderr *stderrWriter) int {
	problem := errcode.New(signalCode(s.signal), "", s)
	problem.Hint = hint
	said := make(chan struct{})
	go func() {
		defer close(said)
		e.reportError(problem)
		stderr.awaitWritten()
	}()
	timer := time.NewTimer(reportGrace)
	defer timer.Stop()
	select {
	case <-said:
	case <-timer.C:
	}
	return errcode.ExitCode(problem)
}

// signalHint says how to continue a run that a signal has ended without a result.
func signalHint(run tracker.Snapshot) string {
	if run.State == string(job.StateCommitting) {
		return "all rows were moved, but the commit has not ended; weft resume " + run.RunID + " completes it"
	}
	return "weft resume " + run.RunID + " continues it where it stopped"
}

// interrupted returns the error of a received signal in place of an error without a code.
func interrupted(ctx context.Context, err error) error {
	var sig signalError
	if !errors.As(context.Cause(ctx), &sig) || err == nil {
		return err
	}
	var own *errcode.Error
	var reported reportedExit
	if errors.As(err, &own) || errors.As(err, &reported) || isRefusal(err) {
		return err
	}
	return errcode.New(signalCode(sig.signal), "", sig)
}
