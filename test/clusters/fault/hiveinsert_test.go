//go:build long

package fault

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The ApplicationMaster is killed when Hive has committed the rows, and its successor does not insert them again.
func TestTransactionalTableOfHive(t *testing.T) {
	p := newFaultPointRun(t, 6_000)
	options := cluster.HiveOptions{Version: cluster.Hive3, Queries: true}
	if !*withKerberos { // this Hive cannot log in to HDFS, and keeps its tables on the local disk then
		options.DefaultFS = "hdfs://" + p.Hadoop.NNAddr
	}
	h, err := cluster.StartHive(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.Close() })
	job := p.table.Job("", 2, nil)
	job.Setting["unitBytes"] = 300_000
	job.Writer = rig.Side{Name: "hive", Parameter: rig.Params{"table": "orders", "metastore": h.MetastoreURI(), "jdbcUrl": h.JDBCURL(),
		"partition": "state", "create": "managed", "properties": rig.Params{"transactional": "true"}}}
	points := []string{"container.offer.unit.before", "am.insert.rows.after"}
	for _, point := range points {
		p.points.Kill(t, point, 0)
	}
	p.Weft(t, "submit", job.File(t), "--run-id", p.table.Schema).Want(t, 0)
	if !p.points.Hit(points[0]) || !p.points.Hit(points[1]) {
		t.Errorf("nobody died at one of %v", points)
	}
	got, err := h.Query(t.Context(), "SELECT COUNT(*), COUNT(DISTINCT id) FROM orders")
	if fmt.Sprint(got) != "[[6000 6000]]" || err != nil {
		t.Errorf("the table has %v rows and ids, %v; want 6000", got, err)
	}
}
