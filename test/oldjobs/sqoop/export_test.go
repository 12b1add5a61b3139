//go:build long

package sqoop

import (
	"bytes"
	"fmt"
	"os"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func (r *trial) sameTables() {
	r.T.Helper()
	dbrig.Same(r.T, "the exported rows", r.Rows("SELECT * FROM sqoop ORDER BY 1"), r.Rows("SELECT * FROM weft ORDER BY 1"))
}

func TestExport(t *testing.T) {
	r := newTrial(t, typesTable, typesRows, "ALTER TABLE t ADD raw varbinary(9)", "UPDATE t SET raw = 'a\\0' WHERE id = 1", "CREATE TABLE sqoop LIKE t", "CREATE TABLE weft LIKE t")
	r.weft(0, "SUCCEEDED", "import --table t --target-dir DIR/in --null-non-string -")
	r.write("in/more", "5,\\N,1,,,,,,,2024-01-02 03:04:05\n")
	r.both("export --table TOOL --export-dir DIR/in --input-null-non-string - -m 1")
	dbrig.Same(t, "the way back", r.Rows("SELECT * FROM t"), r.Rows("SELECT * FROM weft WHERE id < 5"))
	r.Expect("SELECT changed FROM sqoop WHERE id = 1", "2024-01-02 03:04:05.000") // its driver sends MariaDB no fractions
	r.Exec("UPDATE sqoop JOIN t USING (id) SET sqoop.changed = t.changed")
	r.sameTables()

	r.write("new/000000_0", "bea\t1\tunused\n\\N\t3\nnull\t6\n")
	r.both(`export --table TOOL --export-dir DIR/new --columns name,id --fields-terminated-by \t --input-null-string \\N --update-key id --update-mode allowinsert -m 1`)
	r.sameTables()

	// The key is not unique, and ignores case.
	r.write("changes/000000_0", "BEA,false,1.50\nnobody,true,2\nnull,true,3\nnull,null,5\n")
	r.both("export --table TOOL --export-dir DIR/changes --columns name,flag,price --update-key name --direct -m 1 --input-null-string none")
	r.sameTables()
	r.Expect("SHOW TABLES LIKE 'weft_update%'")
}

func TestUpdateInPostgres(t *testing.T) {
	r := &trial{dir: t.TempDir(), Database: dbrig.NewPostgres(t).Exec(
		"CREATE TABLE sqoop (id int PRIMARY KEY, name varchar(9), paid boolean, total numeric(12,2), seen timestamptz)",
		"INSERT INTO sqoop (id, name) VALUES (1, 'ann'), (2, 'bea')", "CREATE TABLE weft (LIKE sqoop INCLUDING ALL)", "INSERT INTO weft TABLE sqoop")}
	r.write("in/part", "1,null,true,1.5,2024-01-02 03:04:05.5\n3,new,false,0,null\n")
	r.both("export --table TOOL --export-dir DIR/in --update-key id -m 1")
	r.sameTables()

	// A retry succeeds when the target takes the rows.
	r.Exec("ALTER TABLE weft ADD CONSTRAINT small CHECK (total < 5)")
	r.write("in/part", "2,bea,false,7,null\n")
	const update = "export --table weft --export-dir DIR/in --update-key id --run-id update"
	r.weft(1, "small", update)
	r.Exec("ALTER TABLE weft DROP CONSTRAINT small")
	r.weft(0, "SUCCEEDED", update)
	r.Expect("SELECT total FROM weft ORDER BY id", "1.50", "7.00")
	r.weft(0, "SUCCEEDED", update+" --again 2")
}

// The export is killed before each of the requests that follow its UPDATE of the target. MySQL commits the DROP by itself.
func TestKilledUpdateIsRetried(t *testing.T) {
	r := newTrial(t, "CREATE TABLE t (id int PRIMARY KEY, n int)", "INSERT INTO t VALUES (1, 0), (2, 0)")
	proxied, link := dbrig.BehindProxy(r.Database)
	r.Database = proxied
	for n := int64(1); ; n++ {
		r.write("in/part", fmt.Sprintf("1,%d\n3,%[1]d\n", n))
		line := fmt.Sprint("export --table t --export-dir DIR/in --update-key id -m 1 --run-id killed-", n)
		cmd, out := r.process(append([]string{"sqoop"}, r.command("weft", line)...)...)
		started, ended := make(chan *os.Process, 1), make(chan struct{})
		var requests atomic.Int64
		link.BeforeRequest(func(request []byte) {
			if (requests.Load() > 0 || bytes.Contains(request, []byte(" t JOIN "))) && requests.Add(1) == n {
				_ = (<-started).Kill() // it may have ended
				<-ended
			}
		})
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		started <- cmd.Process
		err := cmd.Wait()
		close(ended)
		link.BeforeRequest(func([]byte) {})
		if err != nil && cmd.ProcessState.Exited() || err == nil && n == 1 {
			t.Fatalf("the export ended with %v:\n%s", err, out)
		}
		r.weft(0, "SUCCEEDED", line)
		r.Expect("SELECT * FROM t ORDER BY id", fmt.Sprint("1|", n), "2|0")
		r.Expect("SHOW TABLES LIKE 'weft_update%'")
		if err == nil {
			return
		}
	}
}
