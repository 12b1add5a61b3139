//go:build long

package hive

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestSync(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	sync := func(rows, table string, flags ...string) rig.Ran {
		t.Helper()
		from, to := rig.File(t, "rows.csv", "id,name\n"+rows), "hive://"+w.hive.MetastoreAddr+"/"+w.database+"/"+table
		return w.Weft(t, slices.Concat([]string{"sync", from, to, "--state-dir", t.TempDir()}, flags)...)
	}
	points := program.PointsFor(t)
	for table, flags := range map[string][]string{"plain": {"--format", "text"}, "parted": {"--partition", "p=a"}, "switched": {"--writer", "commit=switch"}} {
		points.Kill(t, "sync.rename.data.after", 0)
		sync("7,killed\n", table, flags...).Want(t, -1)
		sync(strings.Repeat("5,many\n", 1000), table, flags...).Want(t, 0)
		w.refused(sync("2,b\n", table, flags...), "would delete 999 of the 1000 rows")
		sync("2,b\n", table, append(flags, "--allow-mass-delete")...).Want(t, 0, "1 inserted, 0 updated, 1000 deleted")
		w.want(w.query("SELECT id, name FROM "+table), "2|b")
	}
	w.want(w.read("plain", nil), "2|b")
	sync("2,b\n", "plain", "--dry-run").Want(t, 0, "the sync replaces all rows")

	w.move(w.lines("id int, name string", "3|foreign"), w.side("parted", params{"partition": "p=b"}))
	w.refused(sync("4,d\n", "parted", "--partition", "p=b"), "--take-over")
	sync("4,d\n", "parted", "--partition", "p=b", "--take-over").Want(t, 0)
	w.want(w.query("MSCK REPAIR TABLE parted", "SELECT * FROM parted"), "2|b|a", "4|d|b")

	w.refused(sync("2,b\n", "plain", "--deletes", "keep"), "cannot keep deleted rows")
	diff := []string{"diff", rig.File(t, "rows.csv", "id,name\n4,d\n"), "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/parted"}
	w.Weft(t, diff...).Want(t, 4)
	w.Weft(t, append(diff, "--partition", "p=${p}", "-p", "p=b")...).Want(t, 0)

	const columns = " (id bigint) PARTITIONED BY (p string, name string) STORED AS ORC"
	w.query("CREATE EXTERNAL TABLE routed"+columns, "CREATE TABLE acid"+columns+" TBLPROPERTIES ('transactional'='true')")
	for _, table := range []string{"routed", "acid"} {
		into := func(partition, rows string, flags ...string) rig.Ran {
			return sync(rows, table, append(flags, "--partition", partition, "--writer", "jdbcUrl="+w.hive.JDBCURL())...)
		}
		into("p=other,name", "9,a\n").Want(t, 0)
		into("p=own,name", strings.Repeat("1,a\n", 998)+"2,b\n3,\n").Want(t, 0)
		w.refused(into("p=own,name", "4,b\n"), "would delete 999 of the 1000 rows")
		into("p=own,name", "4,b\n", "--allow-mass-delete").Want(t, 0, "1 inserted, 0 updated, 1000 deleted")
		w.want(w.query("SELECT * FROM "+table), "4|own|b", "9|other|a")
		saved := t.TempDir() + "/job.json"
		into("p=own,name", "4,b\n", "--save", saved).Want(t, 0)
		if ran := w.Weft(t, "diff", saved); table == "acid" {
			ran.Want(t, 2, "a transactional table cannot be compared")
		} else {
			ran.Want(t, 0)
		}
		w.refused(into("p,name", "4,b\n", "--column", "p='own'"), "--take-over")
		into("p=own,name", "4,b\n", "--where", "id < 0", "--allow-mass-delete").Want(t, 0)
		w.want(w.query("SELECT * FROM "+table), "9|other|a")
	}
}
