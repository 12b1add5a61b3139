//go:build long

package hive

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Each way to name a partition is refused until the partition is there. Then the same run id loads it.
func TestMissingPartitionKeepsTheTarget(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	database := "hive://" + w.hive.MetastoreAddr + "/" + w.database
	server := "--reader=jdbcUrl=" + w.hive.JDBCURL()
	arrive := func(day string) {
		w.Weft(t, "copy", rig.File(t, "rows.csv", "id\n1\n2\n"), database+"/days", "--partition=dt="+day).Want(t, 0)
	}
	arrive("2026-03-01")
	const condition = "dt = '2026-03-02'"
	ways := [][]string{
		{database + "/days", "--reader=partitionFilter=" + condition},
		{database + "/days", "--where=" + condition},
		{database + "/days", "--reader=partitionFilter=" + condition, "--reader=via=hiveserver", server},
		{database, "--query=SELECT id FROM " + w.database + ".days WHERE " + condition, server},
	}
	target := "sqlite:" + filepath.Join(t.TempDir(), "report.db") + "/t"
	load := func(way int) rig.Ran {
		flags := append([]string{"copy", ways[way][0], fmt.Sprint(target, way), "--replace", fmt.Sprint("--run-id=", w.database, way)}, ways[way][1:]...)
		return w.Weft(t, flags...)
	}
	for way := range ways {
		load(way).Want(t, 2, "E3004", "would empty its target")
	}
	arrive("2026-03-02")
	for way := range ways {
		load(way).Want(t, 0, "2 written")
	}
	w.query("ALTER TABLE days ADD PARTITION (dt = '2026-03-03')")
	emptyDay := []string{"copy", database + "/days", target + "0", "--replace", "--reader=partitionFilter=dt = '2026-03-03'"}
	w.Weft(t, emptyDay...).Want(t, 2, "E3030")
	w.Weft(t, append(emptyDay, "--allow-mass-delete")...).Want(t, 0, "0 written")
}

func TestPartitionThatHasLostItsRowsIsRefused(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	table := "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/days"
	for _, day := range []string{"2026-03-01", "2026-03-02"} {
		w.Weft(t, "copy", rig.File(t, "rows.csv", "id\n1\n2\n"), table, "--partition=dt="+day).Want(t, 0)
	}
	read := func(flags ...string) rig.Ran {
		return w.Weft(t, append([]string{"copy", table, filepath.Join(t.TempDir(), "out.csv")}, flags...)...)
	}
	lost := w.folder("days") + "/dt=2026-03-01"
	must(t, os.RemoveAll(lost))
	read().Want(t, 1, "dt=2026-03-01 does not exist", "counts 2 rows")
	read("--where=dt > '2026-03-01'").Want(t, 0, "2 written")
	read("--reader=partitionFilter=dt > '2026-03-01'").Want(t, 0, "2 written")
	must(t, os.Mkdir(lost, 0o755))
	read().Want(t, 0, "2 written")
}
