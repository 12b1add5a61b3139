//go:build long

package cdc

import (
	"context"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// With --on-gap fail, no round succeeds if it needs a comparison.
func TestSyncByLogOnYARNOutlivesItsProcessesAndItsSource(t *testing.T) {
	server, target, u := dbrig.Shared.LoggedMariaDB(t), dbrig.NewPostgres(t), dbrig.NewUser(t, dbrig.Shared.Hadoop(t))
	source := dbrig.NewLoggedMySQL(t, server).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(10_000),
		"CREATE TABLE note (id int PRIMARY KEY, commits int, total bigint)", "INSERT INTO note SELECT 1, 0, "+sumOfRows)
	ctx, stop := context.WithCancel(t.Context())
	var ids atomic.Int64
	ids.Store(10_000)
	startWriters := func() *errgroup.Group {
		writers := new(errgroup.Group)
		for i := range uint64(2) {
			writers.Go(func() error { return keepWriting(source, ctx, rand.New(rand.NewPCG(1, i)), &ids) })
		}
		t.Cleanup(func() { _ = writers.Wait() })
		return writers
	}
	defer stop()
	catchesUp := func() {
		t.Helper()
		commits := source.Rows("SELECT commits FROM note")[0]
		u.AwaitRound("SUCCEEDED") // it may be a resumed one, with an older window
		u.AwaitRound("SUCCEEDED")
		target.Expect("SELECT count(*) FROM note WHERE commits >= "+commits, "1")
	}
	writers := startWriters()
	proxied, link := dbrig.BehindProxy(target)
	u.Says(0, "application_", append([]string{"sync", source.URL(), proxied.URL()}, dbrig.ByLog("--every=1s", "--compare-every=10s", "--audit-budget=50", "--slots=1", "--submit", "--detach", "--run-id", u.Loop)...)...)
	app := dbrig.Must(u.Apps(t.Context(), u.Loop))(t)[0].ID
	catchesUp()
	for _, isMaster := range []bool{false, true} {
		<-u.KillAt(link, 60, app, isMaster)
		catchesUp()
	}

	// Unlike a crash, this restart loses nothing of a server that does not flush each commit.
	lock := dbrig.Must(server.Admin().Conn(ctx))(t)
	dbrig.Must(lock.ExecContext(ctx, "FLUSH TABLES WITH READ LOCK"))(t)
	dbrig.Must(lock.ExecContext(ctx, "FLUSH LOCAL ENGINE LOGS"))(t)
	if err := server.Restart(ctx); err != nil {
		t.Fatal(err)
	}
	_, _ = lock.Close(), writers.Wait() // their connections have broken
	writers = startWriters()
	catchesUp()
	stop()
	if err := writers.Wait(); err != nil {
		t.Fatal(err)
	}
	u.AwaitEqual(source, target)
	target.Exec("INSERT INTO note VALUES (2, 0, 0)").AwaitTrue("NOT EXISTS (SELECT FROM note WHERE id = 2)")
	dbrig.Eventually(t, "the repair in the status", func() bool {
		return strings.Contains(u.Start("status", u.Loop).Wait(t).Stdout, ", 1 row repaired since the initial load")
	})
	u.Says(7, "KILLED", "kill", u.Loop)
	if got := u.Start("status", u.Loop, "-o", "json").Wait(t); got.Result(t).AMAttempts != 2 {
		t.Errorf("want two masters:\n%s", got.Stdout)
	}
	u.AwaitNoContainers(t, app)
}
