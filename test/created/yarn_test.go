//go:build long

package created

import (
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// killAt kills the master or the containers of an application, before the nth request from now reaches a server.
func (u user) killAt(link *proxy.Proxy, n int64, app string, isMaster bool) (done <-chan struct{}) {
	var requests atomic.Int64
	killed := make(chan struct{})
	link.BeforeRequest(func([]byte) {
		if requests.Add(1) != n {
			return
		}
		defer close(killed)
		victims, masters, err := u.Programs(app)
		if err != nil {
			u.t.Error(err)
		}
		if isMaster {
			victims = masters
		}
		for _, c := range victims {
			u.t.Logf("kill %s: %v", c.ID, c.Kill())
		}
	})
	return killed
}

func TestRepeatedSyncOnYARNOutlivesItsProcesses(t *testing.T) {
	source, target := newPostgres(t).exec(numberedTable, "INSERT INTO t VALUES "+numbers(100)), newMariaDB(t)
	proxied, link := behindProxy(target)
	u := newUser(t, shared.Hadoop(t))
	u.says(0, "application_", "sync", source.url(), proxied.url(), "--every=1s", "--slots=1", "--submit", "--detach", "--run-id", u.loop)
	app := must(u.Apps(t.Context(), u.loop))(t)[0].ID
	containers := func() []string {
		living, _, err := u.Programs(app)
		return rig.IDs(must(living, err)(t))
	}
	u.awaitEqual(source, target)
	for _, isMaster := range []bool{false, true} {
		before := containers()
		<-u.killAt(link, 30, app, isMaster)
		source.exec("UPDATE t SET n = n + 1", "DELETE FROM t WHERE id = (SELECT min(id) FROM t)")
		u.awaitEqual(source, target)
		if after := containers(); len(after) != 1 || slices.Equal(before, after) != isMaster {
			t.Errorf("the containers were %v, and are %v", before, after)
		}
	}
	t.Log(u.says(0, app, "status", u.loop))
	u.says(7, "KILLED", "kill", u.loop)
	got := u.start("status", u.loop, "-o", "json").Wait(t)
	if got.Result(t).AMAttempts != 2 || !slices.Contains(got.Keys(t), "rounds") {
		t.Errorf("want two masters and the rounds:\n%s", got.Stdout)
	}
	u.AwaitNoContainers(t, app)
}

func TestRandomSyncsOnYARN(t *testing.T) {
	source, target, u := newMariaDB(t), newPostgres(t), newUser(t, shared.Hadoop(t))
	night := 0
	syncAtRandom(t, source, target, func(random *rand.Rand) {
		night++
		run := rig.RunID("night")
		proxied, link := behindProxy(target)
		running := u.start("sync", source.url(), proxied.url(), "--submit", "--slots=2", "--with=indexes", "--run-id", run)
		u.killAt(link, 1+random.Int64N(300), running.Application(t, u.Rig, run), night%2 == 1)
		running.Wait(t).Want(t, 0)
	}, func(want string, flags ...string) {
		u.says(0, want, append([]string{"sync", source.url(), target.url(), "--submit", "--slots=2"}, flags...)...)
	})
}

func TestSyncOnYARNBesideBusyWritersAndReaders(t *testing.T) {
	source, target, u := newMariaDB(t), newPostgres(t), newUser(t, shared.Hadoop(t))
	night := 0
	syncBusyShop(t, source, target, func(random *rand.Rand) {
		night++
		run := rig.RunID("busy")
		proxied, link := behindProxy(target)
		running := u.start("sync", source.url(), proxied.url(), "--submit", "--slots=2", "--with=all", "--run-id", run)
		u.killAt(link, 1+random.Int64N(700), running.Application(t, u.Rig, run), night%4 != 2)
		running.Wait(t).Want(t, 0)
	}, func() { source.syncSays(target, 0, "SUCCEEDED", "--with", "all") })
}
