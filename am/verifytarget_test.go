package am_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A target whose units cannot be told apart is read back as a whole before the
// commit; a row that nobody wrote there ends the run, and nothing is committed.
func TestTableIsReadBack(t *testing.T) {
	for _, c := range []struct {
		name   string
		verify job.Verify
		forged bool
		state  job.State
		proved string
	}{
		{"agrees", job.VerifyChecksum, false, job.StateSucceeded, "checksum"},
		{"differs", job.VerifyChecksum, true, job.StateFailed, "off"},
		{"not asked for", job.VerifyCount, true, job.StateSucceeded, "conserved"},
	} {
		t.Run(c.name, bubble(func(t *testing.T) {
			fixture := &enginetest.Fixture{Splits: 3, Rows: 50, BatchRows: 10, Database: &enginetest.Database{}}
			if c.forged {
				fixture.Database.OnCommit = func() (error, error) {
					fixture.Database.Forge(-1)
					return nil, nil
				}
			}
			spec := fixture.Spec(2)
			spec.Setting.Verify = c.verify
			result, err := newLife(t, fixture, spec, mem.New(mem.Options{})).run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if result.State != c.state || result.Verify != c.proved {
				t.Errorf("state %s, verify %q; want %s, %q", result.State, result.Verify, c.state, c.proved)
			}
			if c.state == job.StateFailed && (result.ExitCode != job.ExitMismatch || !strings.Contains(result.Cause, "read back")) {
				t.Errorf("exit code %d, cause %s", result.ExitCode, result.Cause)
			}
			if ended := fixture.Database.Ended(); ended != (c.state == job.StateSucceeded) {
				t.Errorf("committed: %v", ended)
			}
		}))
	}
}

// Reading back may take long: it can be broken off, and the run goes on there.
func TestReadingBackIsKilled(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := &enginetest.Fixture{Splits: 1, Rows: 5, Database: &enginetest.Database{}}
		life := newLife(t, fixture, fixture.Spec(1), mem.New(mem.Options{}))
		fixture.Database.OnRead = func(ctx context.Context) error {
			<-time.After(time.Second) // of the bubble's clock: the master has looked again
			if state := life.master.Snapshot().State; state != string(job.StateVerifying) {
				t.Errorf("the state is shown as %s", state)
			}
			life.master.Kill(job.ReasonKilled, "somebody wished it", 0)
			<-ctx.Done()
			return ctx.Err()
		}
		result, err := life.run(t.Context())
		if err != nil || result.State != job.StateKilled || fixture.Database.Ended() {
			t.Fatalf("%+v, %v; committed: %v", result, err, fixture.Database.Ended())
		}
		fixture.Database.OnRead = nil
		mustSucceed(t, newLife(t, fixture, life.spec, life.fs))
	})(t)
}
