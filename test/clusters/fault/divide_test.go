//go:build long

package fault

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/rig"
)

// lastDay selects the rows of skewedTable, which all lie in the last of four splits. Each takes the server 1 ms.
const (
	lastDay     = "day = 2"
	slowLastDay = "CASE WHEN day = 2 THEN SLEEP(0.001) ELSE 1 END = 0"
	lastDayRows = 50_000
)

func skewedTable(t *testing.T, r *rig.Rig) *rig.Table {
	t.Helper()
	schema, pool := r.Schema(t)
	table := r.Named(schema, "orders", lastDayRows, pool)
	table.Exec(t, "CREATE TABLE orders (id bigint PRIMARY KEY, day int, note text)",
		"INSERT INTO orders SELECT seq, IF(seq > 170000, 2, 1), IF(seq > 170000, REPEAT(MD5(seq), 32), '') FROM seq_1_to_220000",
		"ANALYZE TABLE orders", "CREATE TABLE copied LIKE orders")
	return table
}

// wantDivided checks that a run has moved the last day, and has divided a split.
func wantDivided(t *testing.T, got rig.Ran) {
	t.Helper()
	got.Want(t, 0)
	result := got.Result(t)
	t.Logf("%d ms, %d splits, %d divided, %d ApplicationMasters", result.Millis, result.Splits, result.Divided, result.AMAttempts)
	if result.Divided == 0 || result.RowsWritten != lastDayRows || result.Verify != "checksum" {
		t.Errorf("want %d verified rows and a divided split: %+v", lastDayRows, result)
	}
}

// The rows of one day are in one split. Idle slots take parts of it, in the snapshot of the run.
func TestOneDayIsDivided(t *testing.T) {
	r := noCluster.rig(t)
	table, target, state := skewedTable(t, r), filepath.Join(t.TempDir(), "out"), t.TempDir()
	job := table.Job("file://"+target, 4, nil)
	job.Reader, job.Setting["consistency"] = table.Reader(rig.Params{"where": slowLastDay}), "snapshot"
	table.Exec(t, "CREATE TABLE before_run AS SELECT * FROM orders WHERE "+lastDay)
	weft := r.Start(t, rig.Call{Args: []string{"run", job.File(t), "--run-id", "day", "--state-dir", state, "-o", "json"}})
	weft.Until(t, rig.Timeout, "the first sealed or open file", func(context.Context) error {
		files, err := filepath.Glob(filepath.Join(filepath.Dir(target), ".weft-day", "*", "*", "*"))
		if len(files) == 0 {
			return errors.Join(err, errors.New("none yet"))
		}
		return nil
	})
	table.Exec(t, "DELETE FROM orders WHERE id > 219000")
	wantDivided(t, weft.Wait(t))
	table.Compare(t, compare.Options{Table: "before_run", Folder: compare.Local(target), Escape: true, EscapeCRLF: true})
	r.Weft(t, "verify", "day", "--state-dir", state).Want(t, 0)

	// weft verify finds the rows of a part in the source.
	files, err := filepath.Glob(filepath.Join(target, "part-00004-*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no file of the first part: %v", err)
	}
	text, err := os.ReadFile(files[0])
	must(t, err)
	id, _, _ := strings.Cut(string(text), "\x01")
	must(t, os.WriteFile(files[0], append([]byte("9"), text[1:]...), 0o644))
	r.Weft(t, "verify", "day", "--state-dir", state).Want(t, 4, "split 4", id)
}

// weft run is killed at each step of a division. At the first one the target has a unit that the journal lacks.
func TestKilledAroundADivision(t *testing.T) {
	r, points := noCluster.rigWithPoints(t)
	table, k := skewedTable(t, r), &shortJob{Rig: r, points: points}
	job := rig.Job{Name: "copied", Reader: table.Reader(rig.Params{"where": slowLastDay}), Setting: rig.Params{"speed": rig.Params{"channel": 4}, "verify": "checksum"},
		Writer: rig.Side{Name: "mysqlwriter", Parameter: rig.Params{"username": "test", "password": "test",
			"connection": []any{rig.Params{"jdbcUrl": table.JDBC(), "table": []string{"copied"}}}}}}
	job.Setting["consistency"] = "split" // by default, one connection reads a table whose where calls SLEEP
	call := rig.Call{Args: []string{"run", job.File(t), "--run-id", "copied-" + table.Schema, "--state-dir", t.TempDir(), "-o", "json"}}
	for _, kill := range []struct {
		point string
		skip  int
	}{{"run.offer.unit.before", 3}, {"run.divide.split.before", 0}, {"run.divide.split.after", 0}, {"run.offer.unit.before", 0}} {
		points.Kill(t, kill.point, kill.skip)
		if !k.wasKilled(t, k.Run(t, call)) {
			t.Fatalf("the run was not killed at %s", kill.point)
		}
		points.Disarm(t)
	}
	wantDivided(t, r.Run(t, call))
	wantSameRows(t, table, lastDayRows, 0)
}
