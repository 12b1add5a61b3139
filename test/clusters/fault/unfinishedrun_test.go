//go:build long

package fault

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// unfinishedRun is a run that was killed after it had committed some units to a table without a key.
type unfinishedRun struct {
	*rig.Rig
	table      *rig.Table
	job, state string
}

func newUnfinishedRun(t *testing.T, s *testbed) *unfinishedRun {
	t.Helper()
	r := s.rigWithHold(t)
	u := &unfinishedRun{Rig: r, table: r.Table(t, dataset.Wide(), 8000), state: t.TempDir()}
	u.table.Exec(t, "CREATE TABLE copied AS SELECT * FROM orders WHERE 1 = 0")
	u.job = rig.Job{Name: "copied", Reader: u.table.Reader(nil), Setting: rig.Params{"speed": rig.Params{"channel": 1, "record": 4000}, "unitBytes": 100_000},
		Writer: rig.Side{Name: "mysqlwriter", Parameter: rig.Params{"username": "test", "password": "test",
			"connection": []any{rig.Params{"jdbcUrl": u.table.JDBC(), "table": []string{"copied"}}}}}}.File(t)
	killAfterUnits(t, r, rig.Call{Args: []string{"run", u.job, "--run-id", "first", "--state-dir", u.state, "-o", "json"}}, u.table, 2)
	return u
}

func (u *unfinishedRun) run(t *testing.T, args ...string) rig.Ran {
	t.Helper()
	return u.Weft(t, append([]string{"run", u.job, "--state-dir", u.state}, args...)...)
}

func (u *unfinishedRun) resume(t *testing.T, args ...string) rig.Ran {
	t.Helper()
	return u.Weft(t, append([]string{"resume", "first", "--state-dir", u.state}, args...)...)
}

// A scheduler empties the table and repeats the task with the same run id. The run does not assume that its committed
// rows are still there.
func TestTableEmptiedBeforeTheSameRun(t *testing.T) {
	u := newUnfinishedRun(t, &noCluster)
	u.table.Exec(t, "TRUNCATE TABLE copied")
	u.run(t, "--run-id", "first").Want(t, 1, "error[E7011]", "nothing was changed", "weft resume first --from-scratch")
	u.resume(t, "--from-scratch").Want(t, 0, "begins from scratch")
	wantSameRows(t, u.table, u.table.Rows, 0)
}

// A new run of the job is refused while the target has rows of the killed run. Resuming the killed run writes each row
// once.
func TestSameJobBesideAnUnfinishedRun(t *testing.T) {
	u := newUnfinishedRun(t, &noCluster)
	u.run(t).Want(t, 1, "error[E7012]", "weft resume first", "--give-up first")
	u.Weft(t, "check", u.job, "--connect").Want(t, 0, "WARN", "weft resume first")
	u.resume(t).Want(t, 0)
	wantSameRows(t, u.table, u.table.Rows, 0)
}

// On a cluster the client refuses the job before it submits. If the client skips its checks, the ApplicationMaster
// refuses it.
func TestSubmittedBesideAnUnfinishedRun(t *testing.T) {
	u := newUnfinishedRun(t, &singleCluster)
	u.Weft(t, "submit", u.job).Want(t, 1, "error[E7012]", "weft resume first", "--give-up first")
	u.Weft(t, "submit", u.job, "--no-check").Want(t, 1, "error[E7012]", "weft resume first")
	u.resume(t).Want(t, 0)
	wantSameRows(t, u.table, u.table.Rows, 0)
}

// The killed run is given up. Its rows stay, it cannot be resumed, and the job starts from scratch.
func TestUnfinishedRunIsGivenUp(t *testing.T) {
	u := newUnfinishedRun(t, &noCluster)
	var before, after int64
	count := func(n *int64) {
		t.Helper()
		if err := u.table.Pool.QueryRowContext(t.Context(), "SELECT COUNT(*) FROM copied").Scan(n); err != nil {
			t.Fatal(err)
		}
	}
	count(&before)
	u.run(t, "--give-up", "first").Want(t, 0)
	count(&after)
	if before == 0 || after != before+u.table.Rows {
		t.Errorf("%d rows were there, and %d after a run of %d", before, after, u.table.Rows)
	}
	if got := u.resume(t); got.Code != 1 || !strings.Contains(got.Stderr, "E7011") {
		t.Errorf("resume of a run that was given up: code %d, %s", got.Code, got.Stderr)
	}
}
