package cdc

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMergedHistoryHasTheCurrentRows(t *testing.T) {
	eachLog(t, func(t *testing.T, source *dbrig.Database, u dbrig.User) {
		folder, target := t.TempDir()+"/", dbrig.NewSQLite(t)
		source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES "+dbrig.Numbers(5000), "CREATE TABLE idle (id int PRIMARY KEY, n int)")
		capture := u.HistoryOf(source.URL(), folder, "--history=mergeable", "--format=parquet")
		merge := func(code int, want string, flags ...string) {
			t.Helper()
			u.Says(code, want, append([]string{"copy", folder, target.URL(), "--current", "--replace"}, flags...)...)
		}
		const rows = "SELECT * FROM t ORDER BY id"
		night := func(change string, flags ...string) (file string) {
			t.Helper()
			old := dbrig.Must(filepath.Glob(folder + "t/*.parquet"))(t)
			source.Exec(change)
			capture(0, "SUCCEEDED", flags...)
			merge(0, "2 succeeded")
			dbrig.Same(t, change, source.Rows(rows), target.Rows(rows))
			for _, name := range dbrig.Must(filepath.Glob(folder + "t/*.parquet"))(t) {
				if !slices.Contains(old, name) {
					file = name
				}
			}
			return file
		}
		capture(2, "changes its key", "--mask=t.id")
		capture(2, "files with types", "--format=csv")
		night("SELECT 1")
		u.Says(4, "mixes the histories", "copy", folder+"**", target.URL()+"/both", "--current")
		u.Says(4, "have no types", "copy", rig.File(t, "t.csv", "id,_op,_seq,_transaction\n1,copy,1,x\n"), target.URL()+"/text", "--current")
		source.Exec("UPDATE t SET n = 0; DELETE FROM t WHERE id > 9; UPDATE t SET id = 10 WHERE id = 1")
		capture(0, "SUCCEEDED")
		merge(1, "by only 9 rows")
		merge(0, "2 succeeded", "--allow-mass-delete")
		source.Equals(target, rows)
		night("INSERT INTO idle VALUES (1, 1)")
		file := night("TRUNCATE t; INSERT INTO t VALUES (2, 7), (3, 7)")
		night("UPDATE t SET n = NULL WHERE id = 2")

		if err := os.Link(file, folder+"t/twice.parquet"); err != nil {
			t.Fatal(err)
		}
		merge(4, "but its runs have read")
		if err := errors.Join(os.Remove(file), os.Remove(folder+"t/twice.parquet")); err != nil {
			t.Fatal(err)
		}
		merge(4, "lacks the run")
		target.Expect("SELECT count(*) FROM t", "2")
		night("DELETE FROM t WHERE id = 3", "--name=anew", "--on-gap=restart")
	})
}
