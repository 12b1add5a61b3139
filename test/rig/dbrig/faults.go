package dbrig

import (
	"context"
	"os"
	"regexp"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// KeepBusy repeats a step until stop is called. It does so 200 times a second at most, so that the servers and weft get
// processor time too.
func KeepBusy(t *testing.T, step func() error) (stop func()) {
	ticks := time.Tick(5 * time.Millisecond)
	return KeepBusyWithoutPause(t, func() error {
		<-ticks
		return step()
	})
}

// KeepBusyWithoutPause is KeepBusy for a test in which a table must not rest even for a moment.
func KeepBusyWithoutPause(t *testing.T, step func() error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var g errgroup.Group
	g.Go(func() (err error) {
		for err == nil && ctx.Err() == nil {
			err = step()
		}
		return err
	})
	stop = func() {
		cancel()
		if err := g.Wait(); err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(stop)
	return stop
}

// BehindProxy returns the database at the address of a proxy.
func BehindProxy(d *Database) (*Database, *proxy.Proxy) {
	p := Must(proxy.Listen(d.Address))(d.T)
	d.T.Cleanup(func() { p.Close() })
	p.PassCloses()
	proxied := *d
	proxied.Address = p.Addr()
	return &proxied, p
}

// DDLStep matches the requests that change a catalogue or a mark.
var DDLStep = regexp.MustCompile(`(CREATE|ALTER|RENAME|DROP) (TABLE|SCHEMA|INDEX|UNIQUE)|COMMENT ON|SELECT setval|(INSERT INTO|UPDATE) ._weft_created`)

// KillSync starts a sync with the run id killed, and kills it at the first request to the target that isDue accepts. It
// returns a command that resumes the run; nil if the sync has ended before.
func (d *Database) KillSync(target *Database, isDue func(request []byte) bool, flags ...string) func() (string, error) {
	proxied, p := BehindProxy(target)
	cmd, out := d.SyncCommand(proxied, append([]string{"--run-id", "killed", "--with", "indexes", "--writer", "tls.mode=off"}, flags...)...)
	started, ended := make(chan *os.Process, 1), make(chan struct{})
	kill := sync.OnceFunc(func() {
		_ = (<-started).Kill() // it may have ended
		<-ended
	})
	p.BeforeRequest(func(piece []byte) {
		if isDue(piece) {
			kill()
		}
	})
	if err := cmd.Start(); err != nil {
		target.T.Fatal(err)
	}
	started <- cmd.Process
	err := cmd.Wait()
	if close(ended); err == nil {
		return nil
	} else if cmd.ProcessState.Exited() {
		target.T.Fatalf("the sync ended with %v:\n%s", err, out)
	}
	return func() (string, error) {
		resume, out := Job{T: target.T}.Command("resume", "killed")
		resume.Env = cmd.Env
		err := resume.Run()
		return out.String(), err
	}
}
