//go:build long

package sync

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestRepeatedSyncOnYARNOutlivesItsProcesses(t *testing.T) {
	source, target := dbrig.NewPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(100)), dbrig.NewMariaDB(t)
	proxied, link := dbrig.BehindProxy(target)
	u := dbrig.NewUser(t, dbrig.Shared.Hadoop(t))
	u.Says(0, "application_", "sync", source.URL(), proxied.URL(), "--every=1s", "--slots=1", "--submit", "--detach", "--run-id", u.Loop)
	app := dbrig.Must(u.Apps(t.Context(), u.Loop))(t)[0].ID
	containers := func() []string {
		living, _, err := u.Programs(app)
		return rig.IDs(dbrig.Must(living, err)(t))
	}
	u.AwaitEqual(source, target)
	for _, isMaster := range []bool{false, true} {
		before := containers()
		<-u.KillAt(link, 30, app, isMaster)
		source.Exec("UPDATE t SET n = n + 1", "DELETE FROM t WHERE id = (SELECT min(id) FROM t)")
		u.AwaitEqual(source, target)
		if after := containers(); len(after) != 1 || slices.Equal(before, after) != isMaster {
			t.Errorf("the containers were %v, and are %v", before, after)
		}
	}
	t.Log(u.Says(0, app, "status", u.Loop))
	u.Says(7, "KILLED", "kill", u.Loop)
	got := u.Start("status", u.Loop, "-o", "json").Wait(t)
	if got.Result(t).AMAttempts != 2 || !slices.Contains(got.Keys(t), "rounds") {
		t.Errorf("want two masters and the rounds:\n%s", got.Stdout)
	}
	u.AwaitNoContainers(t, app)
}

func TestRandomSyncsOnYARN(t *testing.T) {
	source, target, u := dbrig.NewMariaDB(t), dbrig.NewPostgres(t), dbrig.NewUser(t, dbrig.Shared.Hadoop(t))
	night := 0
	syncAtRandom(t, source, target, func(random *rand.Rand) {
		night++
		run := rig.RunID("night")
		proxied, link := dbrig.BehindProxy(target)
		running := u.Start("sync", source.URL(), proxied.URL(), "--submit", "--slots=2", "--with=indexes", "--run-id", run)
		u.KillAt(link, 1+random.Int64N(300), running.Application(t, u.Rig, run), night%2 == 1)
		running.Wait(t).Want(t, 0)
	}, func(want string, flags ...string) {
		u.Says(0, want, append([]string{"sync", source.URL(), target.URL(), "--submit", "--slots=2"}, flags...)...)
	})
}

func TestSyncOnYARNBesideBusyWritersAndReaders(t *testing.T) {
	source, target, u := dbrig.NewMariaDB(t), dbrig.NewPostgres(t), dbrig.NewUser(t, dbrig.Shared.Hadoop(t))
	night := 0
	syncBusyShop(t, source, target, func(random *rand.Rand) {
		night++
		run := rig.RunID("busy")
		proxied, link := dbrig.BehindProxy(target)
		running := u.Start("sync", source.URL(), proxied.URL(), "--submit", "--slots=2", "--with=all", "--run-id", run)
		u.KillAt(link, 1+random.Int64N(700), running.Application(t, u.Rig, run), night%4 != 2)
		running.Wait(t).Want(t, 0)
	}, func() { source.SyncSays(target, 0, "SUCCEEDED", "--with", "all") })
}
