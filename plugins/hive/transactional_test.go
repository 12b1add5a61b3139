//go:build long

package hive

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

const fullACID = " STORED AS ORC TBLPROPERTIES ('transactional'='true')"

// served is side with HiveServer2.
func (w *world) served(table string, more params) rig.Side {
	return w.side(table, params{"jdbcUrl": w.hive.JDBCURL()}.And(more))
}

// stagingFolders returns the staging folders of the world's database.
func (w *world) stagingFolders() []string {
	found, err := filepath.Glob(filepath.Join(w.hive.ConfDir, "../warehouse-ext", w.database+".db", "weft_*"))
	must(w.t, err)
	return found
}

func (w *world) wantNoStaging() {
	w.t.Helper()
	w.want(append(w.stagingFolders(), w.query("SHOW TABLES LIKE 'weft*'")...))
}

func TestTransactionalTable(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		w.query("CREATE TABLE t (id int NOT NULL, note string DEFAULT 'none') PARTITIONED BY (p string)" + fullACID)
		w.refused(w.try(w.lines(idAndP, "1|a"), w.side("t", nil)), "transactional", "jdbcUrl")
		planned := w.Weft(t, "plan", jobOf(w.lines(idAndP, "1|a"), w.served("t", nil)).File(t))
		if planned.Want(t, 0); !strings.Contains(planned.Stdout, "through HiveServer2: it is transactional") {
			t.Errorf("the plan does not name the way:\n%s", planned.Stdout)
		}
		w.move(w.lines(idAndP, "1|a", "2|b", "3|NULL"), w.served("t", nil), "--run-id", "first")
		w.refused(w.Weft(t, "verify", "first", "--state-dir", w.state), "transactional")
		w.refused(w.try(w.lines(idAndP, "4|b"), w.served("t", params{"writeMode": "nonConflict"})), "p=b has rows")
		w.Weft(t, "clean", "--yes", "--state-dir", w.state, "-D", "clean.runs=1ns").Want(t, 0)
		w.want(w.query("SELECT * FROM t"), "1|none|a", "2|none|b", "3|none|__HIVE_DEFAULT_PARTITION__")
		w.wantNoStaging()
	})
}

func TestTimesThatHivesORCWriterMoves(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		w.query("CREATE TABLE t (id int, ts timestamp, n array<timestamp>)" + fullACID)
		job := jobOf(w.lines("id int, ts timestamp, n array<timestamp>", "1|1969-12-31 23:59:59.000999|NULL", "2|1969-12-31 23:59:59.001|NULL",
			"3|1969-12-31 23:59:59.999999|NULL", `4|NULL|["1969-12-31 23:59:59.5"]`, `5|1970-01-01 00:00:00|["1969-12-31 23:59:58.5"]`), w.served("t", nil))
		job.Setting["errorLimit"] = params{"record": 3}
		w.Run(t, w.call(job)).Want(t, 0, "2 written, 3 dirty")
		w.want(w.query("SELECT * FROM t"), "1|1969-12-31 23:59:59.000999|NULL", `5|1970-01-01 00:00:00|["1969-12-31 23:59:58.5"]`)
	})
}

// The process is stopped or killed around the INSERT, and the same command completes the run.
func TestKilledAroundTheInsert(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		w.query("CREATE TABLE t (id int)" + fullACID)
		call := w.call(jobOf(w.lines("id int", "1", "2"), w.served("t", nil)), "--run-id", "killed")
		for _, point := range []string{"run.insert.rows.before", "run.insert.rows.after", "run.rename.result.before"} {
			program.PointsFor(t).Kill(t, point, 0)
			w.Run(t, call).Want(t, -1)
		}
		w.Run(t, call).Want(t, 0)
		w.want(w.query("SELECT * FROM t"), "1", "2")
		w.wantNoStaging()
	})
}

func TestPreAndPostSQL(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int)", "CREATE TABLE log (id int)")
	w.move(w.lines("id int", "1"), w.side("t", nil))
	statements := params{"writeMode": "nonConflict", "preSql": "TRUNCATE TABLE @table;",
		"postSql": []string{"SET hivevar:n=10", "INSERT INTO log SELECT id FROM t", "TRUNCATE TABLE t"}}
	w.refused(w.try(w.lines("id int", "2"), w.side("t", statements)), "preSql", "jdbcUrl")
	call := w.call(jobOf(w.lines("id int", "2"), w.served("t", statements)), "--run-id", "statements")
	program.PointsFor(t).Kill(t, "run.exec.statement.after", 0) // after the TRUNCATE
	w.Run(t, call).Want(t, -1)
	w.refused(w.Run(t, call), "cannot know", "TRUNCATE")
	must(t, os.Remove(filepath.Join(w.state, "runs/statements/notes/preSql-0.begun")))
	program.PointsFor(t).Kill(t, "run.exec.statement.after", 1) // it is repeated; then comes the INSERT
	w.Run(t, call).Want(t, -1)
	begun := filepath.Join(w.state, "runs/statements/notes/postSql-1.begun")
	w.refused(w.Run(t, call), "cannot know", "rename the file "+begun+" to postSql-1.done")
	must(t, os.Rename(begun, strings.Replace(begun, ".begun", ".done", 1)))
	program.PointsFor(t).Kill(t, "run.rename.result.before", 0) // the files of the commit are gone by now
	w.Run(t, call).Want(t, -1)
	w.Run(t, call).Want(t, 0)
	w.want(w.query("SELECT * FROM log"), "2")
	w.want(w.query("SELECT * FROM t"))
}
