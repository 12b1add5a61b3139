//go:build long

package work

import (
	"bytes"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// The README's first example adds one partition to each table. Two nights with different numbers of tables tell the cost
// of a table from that of the run.
func TestCallsForOneTableOfANight(t *testing.T) {
	const (
		few, many           = 2, 12
		mostNameNodeCalls   = 120
		mostMetastoreCalls  = 14
		rowsOfTable, nights = 200, 2
	)
	hadoop := dbrig.Must(cluster.StartHadoop(t.Context(), cluster.HadoopOptions{NodeManagers: 1}))(t)
	defer hadoop.Close()
	hive := dbrig.Must(cluster.StartHive(t.Context(), cluster.HiveOptions{DefaultFS: "hdfs://" + hadoop.NNAddr}))(t)
	defer hive.Close()
	front := dbrig.Must(proxy.Listen(hive.MetastoreAddr))(t)
	defer front.Close()
	var slowCalls atomic.Int64
	front.BeforeRequest(func(request []byte) {
		if bytes.Contains(request, []byte("get_partitions_by_names")) || bytes.Contains(request, []byte("alter_partitions")) {
			slowCalls.Add(1)
		}
	})
	user := dbrig.NewUser(t, hadoop)
	auditedCalls := func() int64 {
		return int64(strings.Count(dbrig.Must(hadoop.Logs(cluster.NameNode))(t), "cmd="))
	}

	lastNight := func(tables int) (nameNode, metastore int64) {
		source := dbrig.NewLoggedMariaDB(t)
		for i := range tables {
			source.Exec(fmt.Sprintf("CREATE TABLE t%d (id int PRIMARY KEY) SELECT seq AS id FROM seq_1_to_%d", i, rowsOfTable))
		}
		database := fmt.Sprint("nights", tables)
		dbrig.Must(hive.Query(t.Context(), "CREATE DATABASE "+database))(t)
		for night := range nights {
			nameNode = auditedCalls()
			metastore = front.RoundTrips()
			user.Says(0, fmt.Sprintf(`"rows_written":%d,`, tables*rowsOfTable), "copy", source.URL(), "hive://"+front.Addr()+"/"+database,
				"--partition", fmt.Sprint("dt=2026-03-1", night), "--run-id", fmt.Sprint(database, "-", night), "--slots", "2", "--submit", "-o", "json")
		}
		return auditedCalls() - nameNode, front.RoundTrips() - metastore
	}
	nameNodeOfFew, metastoreOfFew := lastNight(few)
	nameNodeOfMany, metastoreOfMany := lastNight(many)
	nameNode := (nameNodeOfMany - nameNodeOfFew) / (many - few)
	metastore := (metastoreOfMany - metastoreOfFew) / (many - few)
	t.Logf("a table costs %d calls of the NameNode, and %d of the metastore", nameNode, metastore)
	if nameNode < 1 || nameNode > mostNameNodeCalls || metastore > mostMetastoreCalls {
		t.Errorf("the limits are %d and %d", mostNameNodeCalls, mostMetastoreCalls)
	}
	if n := slowCalls.Load(); n > 0 {
		t.Errorf("new partitions have needed %d of the metastore's slow calls", n)
	}
}
