package sync

import (
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestRepeatedSyncOutlivesFailedRounds(t *testing.T) {
	source, target, u := dbrig.NewPostgres(t).Exec(datedTable, datedRows), dbrig.NewPostgres(t), dbrig.NewUser(t, nil)
	proxied, link := dbrig.BehindProxy(source)
	file := filepath.Join(u.Home, "job.json")
	u.Says(0, "saved", "sync", proxied.URL(), target.URL(), "--by=at", "--every=200ms", "--setting=timeout.run=5s", "--save", file)
	running := u.Start("run", file, "--run-id", u.Loop)
	u.AwaitRound("SUCCEEDED")

	target.Exec("ALTER TABLE t ADD UNIQUE (n)")
	source.Exec("UPDATE t SET id = 7 WHERE id = 3") // only a new round, which compares, gets past this
	running.AwaitMessage(t, " FAILED at ")
	u.AwaitEqual(source, target)

	link.BeforeRequest(func([]byte) { link.Cut() })
	u.AwaitRound("FAILED")
	source.Exec("UPDATE t SET n = 70 WHERE id = 7")
	link.BeforeRequest(func([]byte) {})
	for rounds := u.AwaitEqual(source, target); rounds.Number < 15; {
		rounds = u.AwaitRound("SUCCEEDED")
	}

	t.Log(u.Says(0, "0 inserted, 0 updated, 0 deleted", "status", u.Loop))
	if list := u.Says(0, "RUNNING", "list", "--all"); strings.Count(list, u.Loop) != 1 {
		t.Errorf("the list has rounds:\n%s", list)
	}
	u.Says(0, "round ended", "logs", u.Loop)
	u.Says(0, "SUCCEEDED  "+u.Loop+".round-", "status", u.Loop, "--table=t")
	running.Signal(t, syscall.SIGTERM)
	ended := running.Wait(t)
	ended.Want(t, 143)
	t.Log(ended.Stdout, ended.Stderr)
	if folders := dbrig.Must(os.ReadDir(filepath.Join(u.Home, ".weft/runs")))(t); len(folders) > 12 {
		t.Errorf("%d run folders are left", len(folders))
	}
}

func TestMetricsAreServedBetweenRounds(t *testing.T) {
	source, u := dbrig.NewSQLite(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)"), dbrig.NewUser(t, nil)
	unused := dbrig.Must(net.Listen("tcp", "127.0.0.1:0"))(t)
	unused.Close()
	u.Env = []string{"WEFT_METRICS_LISTEN=" + unused.Addr().String()}
	running := u.Start("sync", source.URL(), dbrig.NewSQLite(t).URL(), "--every=1h", "--run-id", u.Loop)
	running.AwaitMessage(t, "round 1 SUCCEEDED")
	answer := dbrig.Must(http.Get("http://" + unused.Addr().String() + "/metrics"))(t)
	defer answer.Body.Close()
	if text := dbrig.Must(io.ReadAll(answer.Body))(t); !regexp.MustCompile(`(?i)"succeeded"} 1`).Match(text) {
		t.Errorf("the metrics lack the round:\n%s", text)
	}
	t.Log(u.Says(7, "KILLED", "kill", u.Loop))
	running.Wait(t)
}

// The target has no key, so it would show the rows that a new round inserts again.
func TestIncrementalRoundIsResumed(t *testing.T) {
	source, u := dbrig.NewPostgres(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(12000), "ANALYZE t"), dbrig.NewUser(t, nil)
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int, n int)")
	command := []string{"copy", source.URL() + "/t", target.URL() + "/t", "--append", "--every=200ms"}
	u.Says(2, "neither a sync nor incremental", command...)
	target.Expect("SELECT count(*) FROM t", "0")

	running := u.Start(append(command, "--incremental=id", "--run-id", u.Loop, "--setting=unitBytes=1000", "--setting=speed.record=5000", "--setting=timeout.run=1s")...)
	running.AwaitMessage(t, "longer than timeout.run")
	target.AwaitTrue("(SELECT count(*) FROM t) >= 2") // on a busy machine the first second may pass without a row
	running.Kill(t)
	running.Wait(t)
	target.Expect("SELECT count(*) BETWEEN 2 AND 11999 FROM t", "1")
	source.Exec("INSERT INTO t VALUES (12001, 0)")
	running = u.Start("resume", u.Loop)
	u.AwaitEqual(source, target)
	running.Kill(t)
	running.Wait(t)
}
