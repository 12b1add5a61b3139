//go:build long

package fault

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// A second concurrent run of an incremental job is refused. After the first run is killed, a new one starts at once.
// Resuming the first run then moves no row twice.
func TestIncrementsDoNotOverlap(t *testing.T) {
	r := noCluster.rigWithHold(t)
	table := r.Table(t, dataset.Bench(), 3000)
	state, target := t.TempDir(), t.TempDir()
	job := rig.Job{Name: "increments", Reader: table.Reader(rig.Params{"increColumn": "id"}), Writer: rig.Text("file://"+target, nil),
		Setting: rig.Params{"speed": rig.Params{"channel": 1, "record": 200}}}
	call := func(run string) rig.Call {
		return rig.Call{Args: []string{"run", job.File(t), "--run-id", run, "--state-dir", state, "-o", "json"}}
	}
	first := r.Start(t, call("first"))
	first.Until(t, rig.Timeout, "the first run to have its plan", func(context.Context) error {
		if plans, err := filepath.Glob(state + "/runs/first/plan.json"); err != nil || len(plans) == 0 {
			return errors.New("no plan")
		}
		return nil
	})
	r.Run(t, call("second")).Want(t, 11, "run first", "reads them and has not ended")
	first.Signal(t, syscall.SIGKILL)
	first.Wait(t)
	r.Release(t)
	job.Setting = rig.Params{"speed": rig.Params{"channel": 1}}
	third := r.Run(t, call("third"))
	third.Want(t, 0)
	if result := third.Result(t); result.RowsWritten != table.Rows {
		t.Errorf("%+v; want all rows", result)
	}
	r.Weft(t, "resume", "first", "--state-dir", state).Want(t, 1, "run third has moved the rows")
}

// Runs of one job that differ in a variable neither skip nor duplicate rows.
func TestPositionsOfOneJob(t *testing.T) {
	r := noCluster.rig(t)
	server := r.Table(t, dataset.Bench(), 1)
	server.Exec(t, "CREATE TABLE source (id int PRIMARY KEY, region varchar(5), day date)", "CREATE TABLE a (id int, region varchar(5), day date)", "CREATE TABLE b LIKE a", "CREATE TABLE c LIKE a", "CREATE TABLE d LIKE a", "CREATE TABLE e LIKE a",
		"CREATE TABLE more LIKE source", "INSERT INTO more VALUES (1, 'x', NULL)",
		"INSERT INTO source VALUES (1, 'us', '2026-03-01'), (2, 'us', '2026-03-01'), (3, 'cn', '2026-03-02')")
	state := t.TempDir()
	side := func(url, tables string, more rig.Params) rig.Side {
		return rig.Side{Name: "mysql", Parameter: rig.Params{"url": url, "username": "test", "password": "test", "table": strings.Split(tables, ",")}.And(more)}
	}
	elsewhere := strings.Replace(server.JDBC(), "127.0.0.1:", "localhost:", 1)
	if elsewhere == server.JDBC() {
		t.Fatalf("the server is not at 127.0.0.1: %s", elsewhere)
	}
	for _, step := range []struct {
		job, url, insert, tables, where, name, target string
		refused                                       bool
		ids                                           string // in the target afterwards
	}{
		{job: "regions", where: "region = 'cn'", target: "a", ids: "3"},
		{job: "regions", where: "region = 'us'", target: "a", ids: "1,2,3"},
		{job: "regions", insert: "(4, 'us', '2026-03-02'), (5, 'cn', '2026-03-02')", where: "region = 'cn'", target: "a", ids: "1,2,3,5"},
		{job: "regions", where: "region  =  'us'", target: "a", ids: "1,2,3,4,5"},
		{job: "regions", where: "region = 'us'", target: "b", ids: "1,2,4"},
		{job: "regions", where: "region < 'z'", target: "b", ids: "1,2,4", refused: true},
		{job: "regions", where: "region < 'd'", name: "others", target: "b", ids: "1,2,3,4,5"},
		// Only the server knows that these conditions share no row.
		{job: "regions", where: "region = 'us'", target: "e", ids: "1,2,4"},
		{job: "regions", where: "region < 'd'", target: "e", ids: "1,2,3,4,5"},
		// Another job must not move the same rows to the same table.
		{job: "days", where: "day >= '2026-03-01'", target: "a", ids: "1,2,3,4,5", refused: true},
		// Another day each time, and yesterday's run again.
		{job: "days", where: "day >= '2026-03-01'", target: "d", ids: "1,2,3,4,5"},
		{job: "days", insert: "(6, 'us', '2026-03-03')", where: "day >= '2026-03-02'", target: "d", ids: "1,2,3,4,5,6"},
		{job: "days", where: "day >= '2026-03-01'", target: "d", ids: "1,2,3,4,5,6"},
		{job: "days", url: elsewhere, insert: "(7, 'us', '2026-03-03')", where: "day >= '2026-03-03'", target: "d", ids: "1,2,3,4,5,6,7"},
		// A list of tables that grows.
		{job: "lists", where: "id < 3", target: "c", ids: "1,2"},
		{job: "lists", where: "id < 3", tables: "more,source", target: "c", ids: "1,1,2"},
		{job: "lists", where: "id < 3", tables: "more,source", target: "c", ids: "1,1,2"},
	} {
		if step.insert != "" {
			server.Exec(t, "INSERT INTO source VALUES "+step.insert)
		}
		if step.url == "" {
			step.url = server.JDBC()
		}
		if step.tables == "" {
			step.tables = "source"
		}
		more := rig.Params{"increColumn": "id", "where": step.where}
		if step.name != "" {
			more["positionName"] = step.name
		}
		job := rig.Job{Name: step.job, Reader: side(step.url, step.tables, more), Writer: side(server.JDBC(), step.target, nil)}
		got := r.Weft(t, "run", job.File(t), "--state-dir", state)
		if step.refused {
			got.Want(t, 2, "E7013", "weft position set")
		} else {
			got.Want(t, 0)
		}
		var ids string
		if err := server.Pool.QueryRowContext(t.Context(), "SELECT GROUP_CONCAT(id ORDER BY id) FROM "+step.target).Scan(&ids); err != nil || ids != step.ids {
			t.Errorf("%+v: %s %v", step, ids, err)
		}
	}
}
