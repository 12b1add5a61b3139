package cli

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/yarntest"
)

// The first signal ends the context with itself as the cause.
func TestSignals(t *testing.T) {
	ctx, stop := untilSignal(context.Background(), func(signalError, string) { t.Error("the first signal ends the program") })
	defer stop()
	if err := syscall.Kill(os.Getpid(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	<-ctx.Done()
	err := interrupted(ctx, fmt.Errorf("read: %w", ctx.Err()))
	if code := errcode.ExitCode(err); code != errcode.ExitTerminated || err.Error() != "ended by SIGTERM" {
		t.Errorf("exit code %d after SIGTERM: %v", code, err)
	}
}

// timeout(1) signals the process and then its group: that is one signal, and the application is killed and waited for. Who
// asks again later wants the program to leave.
func TestSecondSignal(t *testing.T) {
	signals, done, told := make(chan os.Signal), make(chan struct{}), make(chan string, 3)
	clock := []time.Time{time.Unix(1, 0), time.Unix(1, 0), time.Unix(1, 0).Add(repeatedSignal), time.Unix(1, 1).Add(repeatedSignal)} // one for each signal
	go func() {
		defer close(told)
		handleSignals(signals, done, func() time.Time {
			now := clock[0]
			clock = clock[1:]
			return now
		}, func(s os.Signal) { told <- "first " + s.String() }, func(s os.Signal) { told <- "again " + s.String() })
	}()
	for _, s := range []os.Signal{syscall.SIGTERM, syscall.SIGTERM, syscall.SIGTERM, syscall.SIGINT} {
		signals <- s
	}
	close(done)
	var all []string
	for text := range told {
		all = append(all, text)
	}
	if want := []string{"first terminated", "again interrupt"}; !slices.Equal(all, want) {
		t.Errorf("told %q, want %q", all, want)
	}
}

// A process that does not look at its context, here because it reads a pipe into which nobody writes, ends within a second of a
// signal nevertheless, and says why.
func TestSignalEndsWhatDoesNotListen(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "job.json")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"run", pipe}, {"check", pipe, "-o", "json"}} {
		w := spawn(t, t.TempDir(), args...)
		var output bytes.Buffer
		w.Stdout, w.Stderr = &output, &output
		if err := w.Start(); err != nil {
			t.Fatal(err)
		}
		var writer *os.File
		yarntest.Until(t, "the program to read", func() (reads bool) {
			var err error
			writer, err = os.OpenFile(pipe, os.O_WRONLY|syscall.O_NONBLOCK, 0) // fails as long as nobody reads
			return err == nil
		})
		began := time.Now()
		if err := w.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		_ = w.Wait() // the code is looked at below
		took := time.Since(began)
		writer.Close()
		if code := w.ProcessState.ExitCode(); code != errcode.ExitTerminated || !strings.Contains(output.String(), "ended by SIGTERM") {
			t.Errorf("%v: exit code %d after %s\n%s", args, code, took, &output)
		}
		t.Logf("%v ended after %s", args, took)
	}
}

// What a process has brought onto the cluster keeps it, and the grace begins anew when that has ended.
func TestStay(t *testing.T) {
	var k exitDelay
	signalled := time.Now()
	late := signalled.Add(time.Hour)
	if k.overdue(signalled, signalled.Add(signalGrace-1)) || !k.overdue(signalled, signalled.Add(signalGrace)) {
		t.Error("a process that nothing keeps is to end with the grace")
	}
	k.stays = 1
	if k.overdue(signalled, late) {
		t.Error("overdue while an application is being ended")
	}
	k.stays, k.busy = 0, func() bool { return true }
	if k.overdue(signalled, late) {
		t.Error("overdue amid a commit")
	}
	k.busy, k.freed = nil, late
	if k.overdue(signalled, late.Add(signalGrace-1)) || !k.overdue(signalled, late.Add(signalGrace)) {
		t.Error("the grace does not begin with the end of the application")
	}
}

func TestSignalHint(t *testing.T) {
	for state, want := range map[job.State]string{job.StateRunning: "weft resume r1 continues", job.StateCommitting: "commit has not ended; weft resume r1"} {
		if got := signalHint(tracker.Snapshot{RunID: "r1", State: string(state)}); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", state, got, want)
		}
	}
}
