package migrationrig

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// Nightly syncs a new database of PostgreSQL into a simulated server.
type Nightly struct {
	T        *testing.T
	Postgres *cluster.Postgres
	// Program is the path of weft. Target is a URL with {table}, and Password belongs to it.
	Program, Target, Password string
	// Watch makes the target call a function before each statement.
	Watch func(before func(statement string))

	database, home string
	kills          int
}

// Change runs statements in the source. The first call creates it.
func (n *Nightly) Change(statements ...string) {
	n.T.Helper()
	var err error
	if n.database == "" {
		n.home = n.T.TempDir()
		n.database, err = n.Postgres.NewDatabase(n.T.Context())
	}
	if err == nil {
		err = n.Postgres.Exec(n.T.Context(), n.database, append([]string{"SET search_path = public"}, statements...)...)
	}
	if err != nil {
		n.T.Fatal(err)
	}
}

func (n *Nightly) run(ctx context.Context, args ...string) (code int, output string) {
	cmd := exec.CommandContext(ctx, n.Program, args...)
	cmd.Env = []string{"HOME=" + n.home, "WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=" + n.Password}
	out, err := cmd.CombinedOutput()
	return cmd.ProcessState.ExitCode(), fmt.Sprint(err, "\n", string(out))
}

func (n *Nightly) syncArgs(flags ...string) []string {
	source := fmt.Sprintf("postgresql://%s@%s/%s/public.*", cluster.DatabaseUser, n.Postgres.Addr(), n.database)
	return append([]string{"sync", source, n.Target, "--with", "all"}, flags...)
}

// Sync expects an exit code and a text.
func (n *Nightly) Sync(code int, want string, flags ...string) {
	n.T.Helper()
	if got, out := n.run(n.T.Context(), n.syncArgs(flags...)...); got != code || !strings.Contains(out, want) {
		n.T.Fatalf("want %d and %q, but the sync ended with %s", code, want, out)
	}
}

// Accept runs a sync that must be refused with a text, and answers its question.
func (n *Nightly) Accept(want, answer string, flags ...string) {
	n.T.Helper()
	n.Sync(2, want, append(flags, "--run-id=asked")...)
	if code, out := n.run(n.T.Context(), "accept", "asked", answer); code != 0 {
		n.T.Fatalf("weft accept ended with %s", out)
	}
}

// Kill kills a sync when the target has got the nth statement that matches. It returns false if the sync ends before.
func (n *Nightly) Kill(pattern string, nth int) bool {
	n.T.Helper()
	ctx, kill := context.WithCancel(n.T.Context())
	defer kill()
	var seen atomic.Int64
	step, dead := regexp.MustCompile(pattern), make(chan struct{})
	defer close(dead)
	defer n.Watch(func(string) {})
	n.Watch(func(statement string) {
		if step.MatchString(statement) && seen.Add(1) == int64(nth) {
			kill()
			<-dead
		}
	})
	n.kills++
	code, out := n.run(ctx, n.syncArgs("--run-id", fmt.Sprint("killed", n.kills))...)
	if code > 0 {
		n.T.Fatalf("the sync ended with %s", out)
	}
	return code != 0
}

// Resume completes the sync that was killed last.
func (n *Nightly) Resume() {
	n.T.Helper()
	if code, out := n.run(n.T.Context(), "resume", fmt.Sprint("killed", n.kills)); code != 0 {
		n.T.Fatalf("the resumed sync ended with %s", out)
	}
}

// Replay follows an application through each kind of migration, and prunes at the end. A killed night is resumed, or
// repeated.
func (n *Nightly) Replay(seed uint64) {
	n.T.Helper()
	app, random := New(seed, PostgreSQL), rand.New(rand.NewPCG(seed, 1))
	n.Change(app.Create()...)
	n.Sync(0, "SUCCEEDED")
	for night := range 4 {
		n.Change(app.Migrate()...)
		isKilled := n.Kill(`(ALTER|CREATE|DROP|TRUNCATE) (TABLE|INDEX)`, 1+random.IntN(12))
		n.T.Logf("night %d was killed: %t", night, isKilled)
		if isKilled && night%2 == 0 {
			n.Resume()
		} else if isKilled {
			n.Sync(0, "SUCCEEDED")
		}
	}
	n.Sync(0, "SUCCEEDED", "--prune")
}
