package created

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// syncTable runs weft sync with URLs that name the table t, and returns its result.
func (u user) syncTable(source, target *database, flags ...string) (result map[string]any) {
	u.t.Helper()
	got := u.start(append([]string{"sync", source.url() + "/t", target.url() + "/t", "-o", "json"}, flags...)...).Wait(u.t)
	if got.Want(u.t, 0); json.Unmarshal([]byte(got.Stdout), &result) != nil {
		u.t.Fatalf("no result:\n%s%s", got.Stdout, got.Stderr)
	}
	return result
}

func TestURLWithOneTableStreams(t *testing.T) {
	for name, newSource := range loggedSystems {
		t.Run(name, func(t *testing.T) {
			source, target, u := newSource(t).exec(numberedTable, "INSERT INTO t VALUES "+numbers(3)), newPostgres(t), newUser(t, nil)
			compared := u.syncTable(source, target, byLog()...)
			source.exec("UPDATE t SET n = 9 WHERE id = 1", "DELETE FROM t WHERE id = 2", "INSERT INTO t VALUES (4, 4)")
			streamed := u.syncTable(source, target, byLog("--run-id", "streamed")...)
			idle := u.syncTable(source, target, byLog()...)
			target.expect("SELECT id, n FROM t ORDER BY id", "1|9", "3|3", "4|4")
			u.says(0, "VERIFIED", "verify", "streamed")

			delete(compared, "compared_because")
			delete(compared, "compared_code")
			delete(compared, "schema_changes")
			compared["by_log"] = true
			text := func(r map[string]any, keys ...string) (values []string) {
				for _, key := range keys {
					values = append(values, string(must(json.Marshal(r[key]))(t)))
				}
				return values
			}
			for _, r := range []map[string]any{streamed, idle} {
				same(t, "the keys", slices.Sorted(maps.Keys(compared)), slices.Sorted(maps.Keys(r)))
				keys := []string{"outputs", "verify", "guarantee", "consistency", "by_log"}
				same(t, "the values", text(compared, keys...), text(r, keys...))
			}
			same(t, "the stream", []string{"0", "2", `{"deleted":1,"inserted":1,"unchanged":0,"updated":1}`}, text(streamed, "splits", "rows_written", "changes"))

			running := u.start(append([]string{"sync", source.url() + "/t", target.url() + "/t", "--every=100ms", "--run-id", u.loop}, byLog()...)...)
			running.AwaitMessage(t, "round 1 SUCCEEDED")
			eventually(t, "the status shows the stream", func() bool { return strings.Contains(u.says(0, "", "status", u.loop), "streaming") })
			source.exec("INSERT INTO t VALUES (5, 5)")
			target.awaitTrue("EXISTS (SELECT 1 FROM t WHERE id = 5)")
			running.Signal(t, syscall.SIGTERM)
			running.Wait(t).Want(t, 143)
		})
	}
}
