//go:build long

package hdfs

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins/plugintest/synctest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

var (
	shared  = cluster.Shared{Options: cluster.HadoopOptions{HDFSOnly: true}}
	program rig.Program
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func TestSyncConformsOnHDFS(t *testing.T) {
	h := shared.Hadoop(t)
	newTarget := func(t *testing.T) synctest.Target {
		dir := fmt.Sprint("/sync-", time.Now().UnixNano())
		if err := h.Mkdir(t.Context(), dir+"/out", "alice", "755"); err != nil {
			t.Fatal(err)
		}
		return synctest.Target{
			Args: []string{"hdfs://" + h.NNAddr + dir + "/out", "--format=csv"},
			Env:  []string{"HADOOP_CONF_DIR=" + h.ConfDir(), "HADOOP_USER_NAME=" + h.Superuser()},
			Read: func() []string {
				return syncrig.RowsOfFolder(t, compare.WebHDFS{Base: h.ActiveNNWeb(), Path: dir + "/out", User: h.Superuser()})
			},
			Fill: func() {
				if err := h.WriteFile(t.Context(), dir+"/out/foreign.csv", []byte(syncrig.ForeignCSV)); err != nil {
					t.Fatal(err)
				}
			},
		}
	}
	synctest.Check(t, synctest.Suite{Program: program.Path(t), Plugin: New(nil), NewTarget: newTarget})
}

func TestSyncConformsOnS3(t *testing.T) {
	newTarget := func(t *testing.T) synctest.Target {
		bucket := shared.Bucket(t, cluster.MinIO)
		return synctest.Target{
			Args: []string{bucket.URI("out"), "--format=csv"},
			Env:  bucket.Store.Environ(),
			Read: func() []string { return syncrig.RowsOfFolder(t, compare.Objects{Bucket: bucket, Prefix: "out/"}) },
			Fill: func() {
				if err := bucket.Put(t.Context(), "out/foreign.csv", []byte(syncrig.ForeignCSV)); err != nil {
					t.Fatal(err)
				}
			},
		}
	}
	synctest.Check(t, synctest.Suite{Program: program.Path(t), Plugin: New(nil), NewTarget: newTarget})
}
