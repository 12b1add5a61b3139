//go:build long

package sqoop

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// Each refusal is followed by what its hint says.
func TestAppendKeepsTheLayout(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, name varchar(9), city varchar(9))", "INSERT INTO t VALUES (1, 'ann', 'Rome')")
	const create = "job --create night -- import --target-dir DIR/t --incremental append --check-column id "
	const exec = "job --exec night -- --password test"
	r.weft(0, "", create+"--table t")
	r.weft(0, "1 written", exec)
	r.weft(0, "0 written", exec)

	r.Exec("ALTER TABLE t ADD age int AFTER id", "INSERT INTO t VALUES (2, 30, 'bea', 'Oslo')")
	r.weft(2, "add --columns id,name,city to each run, after --exec night --", exec)
	last := lastValue(t, r.weft(0, "1 written", exec+" --columns id,name,city"))

	// The number of columns is the old one again.
	r.Exec("ALTER TABLE t DROP name", "INSERT INTO t VALUES (3, 40, 'Bern')")
	r.weft(2, "NULL AS NAME", exec)
	r.weft(0, "", "job --delete night")
	r.weft(0, "", create+"--last-value "+last, "--query", "SELECT id, NULL AS name, city FROM t WHERE $CONDITIONS")
	r.weft(0, "1 written", exec)
	dbrig.Same(t, "the folder", []string{"1,ann,Rome", "2,bea,Oslo", "3,null,Bern"}, r.lines("t"))
}

func TestAppendAfterARenaming(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, name varchar(9))", "INSERT INTO t VALUES (1, 'ann'), (2, 'bea'), (3, 'cid')")
	const load = "import --table t --target-dir DIR/t --append --where "
	r.weft(0, "1 written", load+"id=1")
	r.Exec("ALTER TABLE t RENAME COLUMN name TO first")
	r.weft(2, "--writer mixedSchemas=true", load+"id=2")
	r.weft(0, "1 written", load+"id=2 --writer mixedSchemas=true")
	r.weft(0, "1 written", load+"id=3")

	r.weft(0, "", load+"id=1 --save job.json")
	r.Exec("ALTER TABLE t ADD age int AFTER id")
	cmd, out := r.process("run", "job.json")
	cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test")
	if err := cmd.Run(); err == nil || !strings.Contains(out.String(), "3 columns") {
		t.Errorf("the job file has ended with %v:\n%s", err, out)
	}
	dbrig.Same(t, "the folder", []string{"1,ann", "2,bea", "3,cid"}, r.lines("t"))
}

// Files that are newer than the marker of the columns have only their number of fields.
func TestAppendToOtherFiles(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, name varchar(9), city varchar(9))", "INSERT INTO t VALUES (2, 'bea', 'Oslo')")
	const load = "import --table t --target-dir DIR/dt=1 "
	r.write("dt=1/part-m-00000", "1,ann\n")
	r.weft(2, "have 2 fields, but the new rows have 3", load+"--append")
	r.weft(0, "1 written", load+"--append --columns id,name")

	r.weft(0, "1 written", load+"--delete-target-dir -z")
	r.weft(2, "have 3 fields, but the new rows have 2", load+"--append -z --columns id,name")
	r.weft(0, "1 written", load+"--append -z")
}

func TestHintsOfAFullFolderAddNoRowTwice(t *testing.T) {
	r := newTrial(t, ordersTable, ordersRows)
	const load = "import --table t --target-dir DIR/all/t"
	refused := func(hint, line string) {
		t.Helper()
		out := r.weft(1, hint, line)
		if strings.Contains(strings.ReplaceAll(out, hint, ""), "writeMode") {
			t.Errorf("the refusal names a key of a job file:\n%s", out)
		}
		if strings.Contains(out, `"append"`) {
			t.Errorf("a hint offers to add all rows again:\n%s", out)
		}
	}
	r.weft(0, "3 written", load)
	r.Exec("INSERT INTO t (id) VALUES (4)")
	refused("--incremental append --check-column COLUMN --last-value VALUE", load)
	r.weft(0, "1 written", load+" --incremental append --check-column id --last-value 3")

	refused("--writer writeMode=overwrite", "import-all-tables --warehouse-dir DIR/all")
	r.weft(0, "4 written", "import-all-tables --warehouse-dir DIR/all --writer writeMode=overwrite")

	const changed = load + " --incremental lastmodified --check-column changed"
	refused("--merge-key COLUMN", changed+" --last-value 2024-01-03")
	r.weft(0, "4 read", changed+" --merge-key id")
	r.Exec("DELETE FROM t WHERE id = 1", "INSERT INTO t VALUES (5, 'e', '2024-02-01')")
	r.weft(2, "set --last-value above the newest value", changed+" --merge-key id")
	r.weft(0, "1 written", changed+" --append --last-value", "2024-01-03 10:00:01")
	if lines := r.lines("all/t"); len(lines) != 5 {
		t.Errorf("the folder has %q", lines)
	}
}
