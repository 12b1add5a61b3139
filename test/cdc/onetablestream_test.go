package cdc

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// syncTable runs weft sync with URLs that name the table t, and returns its result.
func syncTable(u dbrig.User, source, target *dbrig.Database, flags ...string) (result map[string]any) {
	u.T.Helper()
	got := u.Start(append([]string{"sync", source.URL() + "/t", target.URL() + "/t", "-o", "json"}, flags...)...).Wait(u.T)
	if got.Want(u.T, 0); json.Unmarshal([]byte(got.Stdout), &result) != nil {
		u.T.Fatalf("no result:\n%s%s", got.Stdout, got.Stderr)
	}
	return result
}

func TestURLWithOneTableStreams(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target, u := newSource(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(3)), dbrig.NewPostgres(t), dbrig.NewUser(t, nil)
			compared := syncTable(u, source, target, dbrig.ByLog()...)
			source.Exec("UPDATE t SET n = 9 WHERE id = 1", "DELETE FROM t WHERE id = 2", "INSERT INTO t VALUES (4, 4)")
			streamed := syncTable(u, source, target, dbrig.ByLog("--run-id", "streamed")...)
			idle := syncTable(u, source, target, dbrig.ByLog()...)
			target.Expect("SELECT id, n FROM t ORDER BY id", "1|9", "3|3", "4|4")
			u.Says(0, "VERIFIED", "verify", "streamed")

			delete(compared, "compared_because")
			delete(compared, "compared_code")
			delete(compared, "schema_changes")
			compared["by_log"] = true
			text := func(r map[string]any, keys ...string) (values []string) {
				for _, key := range keys {
					values = append(values, string(dbrig.Must(json.Marshal(r[key]))(t)))
				}
				return values
			}
			for _, r := range []map[string]any{streamed, idle} {
				dbrig.Same(t, "the keys", slices.Sorted(maps.Keys(compared)), slices.Sorted(maps.Keys(r)))
				keys := []string{"outputs", "verify", "guarantee", "consistency", "by_log"}
				dbrig.Same(t, "the values", text(compared, keys...), text(r, keys...))
			}
			dbrig.Same(t, "the stream", []string{"0", "2", `{"deleted":1,"inserted":1,"unchanged":0,"updated":1}`}, text(streamed, "splits", "rows_written", "changes"))

			running := u.Start(append([]string{"sync", source.URL() + "/t", target.URL() + "/t", "--every=100ms", "--run-id", u.Loop}, dbrig.ByLog()...)...)
			running.AwaitMessage(t, "round 1 SUCCEEDED")
			dbrig.Eventually(t, "the status shows the stream", func() bool { return strings.Contains(u.Says(0, "", "status", u.Loop), "streaming") })
			source.Exec("INSERT INTO t VALUES (5, 5)")
			target.AwaitTrue("EXISTS (SELECT 1 FROM t WHERE id = 5)")
			running.Signal(t, syscall.SIGTERM)
			running.Wait(t).Want(t, 143)
		})
	}
}
