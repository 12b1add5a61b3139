//go:build long

package mainjob

import (
	"io"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// All other tests of Hadoop 3 and Hive 4 have the newest releases.
func TestMainJobOnHadoop34WithHive40(t *testing.T) {
	started := func(server io.Closer, err error) {
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := server.Close(); err != nil {
				t.Error(err)
			}
		})
	}
	options := cluster.HadoopOptions{Version: cluster.Hadoop34, AMExpiry: rig.Timeout, NodeExpiry: rig.Timeout}
	hadoop, err := cluster.StartSecureHadoop(t.Context(), options, "privacy", "privacy")
	started(hadoop, err)
	hive, err := cluster.StartHive(t.Context(), cluster.HiveOptions{Version: cluster.Hive40, Secure: hadoop})
	started(hive, err)

	r := rig.New(t, hadoop.Hadoop, database.MariaDB(t), &program)
	schema, pool := r.Schema(t)
	table := r.Named(schema, "orders", 0, pool)
	table.Exec(t, "CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(20), price DECIMAL(9,2), placed DATETIME(3), dt VARCHAR(10))",
		"INSERT INTO orders VALUES (1, '中', 1.25, '1988-07-01 12:00:00.125', 'd1'), (2, NULL, -7.75, NULL, 'd2')")
	job := rig.Job{Name: "orders", Reader: table.Reader(nil), Writer: rig.Side{Name: "hivewriter",
		Parameter: rig.Params{"table": "default.orders", "create": "external", "partition": []string{"dt"}, "writeMode": "append"}}}
	r.Run(t, rig.Call{Args: []string{"submit", job.File(t)}, Env: []string{"HIVE_CONF_DIR=" + hive.ConfDir}}).Want(t, 0)

	got, err := hive.Query(t.Context(), "SELECT id, note, CAST(price AS STRING), CAST(placed AS STRING), dt FROM orders")
	if err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(got, slices.Compare)
	want := [][]string{{"1", "中", "1.25", "1988-07-01 12:00:00.125", "d1"}, {"2", "NULL", "-7.75", "NULL", "d2"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the rows in Hive (-want +got):\n%s", diff)
	}
}
