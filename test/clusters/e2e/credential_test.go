//go:build long

package e2e

import (
	"os"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// The containers log in to the database with a password from a keystore on HDFS, which Hadoop's own tool wrote.
func TestPasswordFromAKeystoreOnHDFS(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	keystore, err := os.ReadFile("../../../internal/support/credstore/testdata/default.jceks")
	if err != nil {
		t.Fatal(err)
	}
	table, target := r.Table(t, dataset.Bench(), 1000), r.Target(t)
	table.Exec(t, "CREATE USER keystore IDENTIFIED BY 'tiger-7'", "GRANT ALL ON "+table.Schema+".* TO keystore")
	path := "/user/" + r.Hadoop.Superuser() + "/shop.jceks"
	if err := r.Hadoop.WriteFile(t.Context(), path, keystore); err != nil {
		t.Fatal(err)
	}
	conf := r.ConfWith(t, "hadoop.security.credential.provider.path", "jceks://hdfs@"+r.Hadoop.NNAddr+path)
	job := table.Job(target, 1, nil)
	job.Reader.Parameter = job.Reader.Parameter.And(rig.Params{"username": "keystore", "password": "${secret:shop.password}"})
	got := r.Run(t, rig.Call{Args: []string{"submit", job.File(t), "-o", "json"}, Env: []string{"HADOOP_CONF_DIR=" + conf}})
	r.Succeeded(t, got, target, table.Rows)
	table.Equal(t, r.Folder(target))
}
