//go:build long

package e2e

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// A run id that has succeeded runs again into a table: never so that a row is there twice, and an incremental job moves what is new.
func TestRunAgainIntoATable(t *testing.T) {
	t.Parallel()
	r := rig.New(t, nil, shared.MariaDB(t), &program)
	table, state := r.Table(t, dataset.Bench(), 500), t.TempDir()
	run := func(target string, key string, reader, writer rig.Params) rig.Ran {
		job := rig.Job{Name: "copy-" + target, Reader: table.Reader(reader), Writer: intoTable(table, target, writer)}
		return r.Weft(t, "run", job.File(t), "--run-id", target, "--state-dir", state, "-o", "json", "--again", key)
	}
	clear, grows := rig.Params{"preSql": []string{"DELETE FROM cleared"}}, rig.Params{"increColumn": "id"}
	table.Exec(t, "CREATE TABLE added LIKE orders", "CREATE TABLE cleared LIKE orders", "CREATE TABLE grown LIKE orders")
	run("added", "first", nil, nil).Want(t, 0)
	run("cleared", "first", nil, clear).Want(t, 0)
	run("grown", "first", grows, nil).Want(t, 0)
	table.Exec(t, "INSERT INTO orders SELECT id + 1000, user_id, status, created_at, amount, city, name, remark FROM orders ORDER BY id LIMIT 10")

	run("added", "second", nil, nil).Want(t, 1, "the rows that it has inserted into the target would be duplicated", "nothing was changed")
	table.Exec(t, "DELETE FROM added")
	run("added", "second", nil, nil).Want(t, 0)
	run("cleared", "second", nil, clear).Want(t, 0)
	got := run("grown", "second", grows, nil)
	got.Want(t, 0)
	if rows := got.Result(t).RowsRead; rows != 10 {
		t.Errorf("the incremental job has read %d rows, want the 10 new ones", rows)
	}
	for _, target := range []string{"added", "cleared", "grown"} {
		same(t, table, "orders", target)
	}
}
