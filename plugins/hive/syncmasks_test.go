//go:build long

package hive

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestMasksSurviveInDailyPartitions(t *testing.T) {
	w := newWorld(t, cluster.Hive4)
	u := syncrig.New(t, &program, "hive://"+w.hive.MetastoreAddr+"/"+w.database, "--mask=*.v")
	u.UseAllTables()
	u.Exec("CREATE TABLE other (v TEXT); INSERT INTO t VALUES (1, 'secret')")
	state := "--state-dir=" + t.TempDir()
	u.Sync("--partition=day=1", state).Want(t, 0)
	u.Exec("ALTER TABLE t RENAME v TO renamed")
	u.Fails("the hidden column v is gone", "--partition=day=2", state)
	u.Fails("the hidden column v is gone", "--partition=day=3")
	u.Sync("--partition=day=3", "--mask=t.renamed").Want(t, 0)
}
