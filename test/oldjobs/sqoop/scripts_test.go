//go:build long

package sqoop

import (
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The lines of a script around Sqoop change its target, or read all files there. A scheduler repeats the whole script.

func TestScriptEmptiesTheTableBeforeEachExport(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, n int)")
	r.write("in/part", "1,5\n2,7\n")
	for range 2 {
		r.Exec("TRUNCATE t")
		r.weft(0, "2 written", "export --table t --export-dir DIR/in -m 1 --run-id night")
		r.Expect("SELECT count(*) FROM t", "2")
	}
}

func TestScriptDeletesTheDayOfAFailedExport(t *testing.T) {
	for _, flags := range []string{"", " --run-id night"} {
		r := newTrial(t, "CREATE TABLE t (day int, label varchar(5))", "INSERT INTO t VALUES (1, 'old')")
		export := "export --table t --export-dir DIR/in -m 1" + flags
		rows := strings.Repeat("2,ok\n", 3000)
		r.write("in/part", rows+"2,too long\n")
		r.weft(3, "", export)
		r.write("in/part", rows)
		r.Exec("DELETE FROM t WHERE day = 2")
		r.weft(0, "3000 written", export)
		r.Expect("SELECT count(*) FROM t GROUP BY day ORDER BY day", "1", "3000")
	}
}

func TestScriptReadsEachFileOfTheFolder(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, what varchar(9))", "INSERT INTO t VALUES (1, 'a')")
	const load = "import --table t --target-dir DIR/t -m 1 --incremental append --check-column id --last-value "
	r.weft(0, "1 written", load+"0")
	r.Exec("INSERT INTO t VALUES (2, 'b,c')")
	r.weft(3, "", load+"1")
	r.Exec("UPDATE t SET what = 'b' WHERE id = 2")
	r.weft(0, "1 written", load+"1")
	for _, e := range dbrig.Must(os.ReadDir(r.dir + "/t"))(t) {
		hasContent := e.IsDir() || dbrig.Must(e.Info())(t).Size() > 0
		if hasContent && !strings.HasPrefix(e.Name(), "part-") {
			t.Errorf("the pattern dir/* would read %s", e.Name())
		}
	}
}

func TestScriptDropsTheTableOfASavedJob(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1), (2)").withHive()
	r.weft(0, "", "job --create nightly -- import --table t --hive-import --hive-database DB_weft -m 1 --incremental append --check-column id")
	r.weft(0, "2 written", "job --exec nightly -- --password test")
	r.inHive("DROP TABLE " + r.Name + "_weft.t")
	r.Exec("INSERT INTO t VALUES (3)")
	r.weft(0, "1 written", "job --exec nightly -- --password test")
	dbrig.Same(t, "the new table", []string{"3"}, r.inHive("SELECT id FROM "+r.Name+"_weft.t"))
}
