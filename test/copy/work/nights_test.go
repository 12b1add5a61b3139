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

// warehouse is a cluster that counts the calls of its NameNode and of its metastore.
type warehouse struct {
	hadoop *cluster.Hadoop
	hive   *cluster.Hive
	front  *proxy.Proxy
	user   dbrig.User
	// slowCalls counts the calls for a list of partitions, and tableReads those for one table.
	slowCalls, tableReads atomic.Int64
}

// calls is what a command has cost.
type calls struct{ nameNode, metastore, slow, tableReads int64 }

func (c calls) minus(other calls) calls {
	return calls{c.nameNode - other.nameNode, c.metastore - other.metastore, c.slow - other.slow, c.tableReads - other.tableReads}
}

func TestCallsOfAWarehouse(t *testing.T) {
	w := new(warehouse)
	w.hadoop = dbrig.Must(cluster.StartHadoop(t.Context(), cluster.HadoopOptions{NodeManagers: 1}))(t)
	defer w.hadoop.Close()
	w.hive = dbrig.Must(cluster.StartHive(t.Context(), cluster.HiveOptions{DefaultFS: "hdfs://" + w.hadoop.NNAddr}))(t)
	defer w.hive.Close()
	w.front = dbrig.Must(proxy.Listen(w.hive.MetastoreAddr))(t)
	defer w.front.Close()
	w.front.BeforeRequest(func(request []byte) {
		if bytes.Contains(request, []byte("get_partitions_by_names")) || bytes.Contains(request, []byte("alter_partitions")) {
			w.slowCalls.Add(1)
		}
		if bytes.Contains(request, []byte("get_table_req")) {
			w.tableReads.Add(1)
		}
	})
	w.user = dbrig.NewUser(t, w.hadoop)
	t.Run("one table of a night", w.checkTables)
	t.Run("one dynamic partition", w.checkDynamicPartitions)
}

func (w *warehouse) callsSoFar(t *testing.T) calls {
	t.Helper()
	audited := strings.Count(dbrig.Must(w.hadoop.Logs(cluster.NameNode))(t), "cmd=")
	return calls{int64(audited), w.front.RoundTrips(), w.slowCalls.Load(), w.tableReads.Load()}
}

// load copies rows into Hive on YARN. target is a database or a table.
func (w *warehouse) load(t *testing.T, rows int, source, target string, flags ...string) calls {
	t.Helper()
	before := w.callsSoFar(t)
	args := []string{"copy", source, "hive://" + w.front.Addr() + "/" + target, "--slots", "2", "--submit", "-o", "json"}
	w.user.Says(0, fmt.Sprintf(`"rows_written":%d,`, rows), append(args, flags...)...)
	return w.callsSoFar(t).minus(before)
}

// The README's first example adds one partition to each table. Two nights with different numbers of tables tell the cost
// of a table from that of the run.
func (w *warehouse) checkTables(t *testing.T) {
	const (
		few, many           = 2, 12
		mostNameNodeCalls   = 68
		mostMetastoreCalls  = 11
		rowsOfTable, nights = 200, 2
	)
	lastNight := func(tables int) (cost calls) {
		source := dbrig.NewLoggedMariaDB(t)
		for i := range tables {
			source.Exec(fmt.Sprintf("CREATE TABLE t%d (id int PRIMARY KEY) SELECT seq AS id FROM seq_1_to_%d", i, rowsOfTable))
		}
		database := fmt.Sprint("nights", tables)
		dbrig.Must(w.hive.Query(t.Context(), "CREATE DATABASE "+database))(t)
		for night := range nights {
			cost = w.load(t, tables*rowsOfTable, source.URL(), database, "--partition", fmt.Sprint("dt=2026-03-1", night), "--run-id", fmt.Sprint(database, "-", night))
			if cost.slow > 0 {
				t.Errorf("new partitions have needed %d of the metastore's slow calls", cost.slow)
			}
		}
		return cost
	}
	ofFew := lastNight(few)
	more := lastNight(many).minus(ofFew)
	nameNode, metastore := more.nameNode/(many-few), more.metastore/(many-few)
	t.Logf("a table costs %d calls of the NameNode, and %d of the metastore", nameNode, metastore)
	if nameNode < 1 || nameNode > mostNameNodeCalls || metastore > mostMetastoreCalls {
		t.Errorf("the limits are %d and %d", mostNameNodeCalls, mostMetastoreCalls)
	}
	// The commit reads each table twice. The plans share their calls.
	if more.tableReads >= 3*(many-few) {
		t.Errorf("%d more tables were read alone %d times", many-few, more.tableReads)
	}
}

// Ten times the partitions may cost ten times the calls of the NameNode. The metastore takes many partitions in a call.
func (w *warehouse) checkDynamicPartitions(t *testing.T) {
	const (
		few, many         = 20, 200
		rows              = 2000
		mostNameNodeCalls = 20
		mostMoreCalls     = 6 // of the metastore, for all further partitions
	)
	dbrig.Must(w.hive.Query(t.Context(), "CREATE DATABASE days"))(t)
	load := func(partitions int) calls {
		source := dbrig.NewLoggedMariaDB(t)
		source.Exec(fmt.Sprintf("CREATE TABLE t (id int PRIMARY KEY, day int) SELECT seq AS id, seq %% %d AS day FROM seq_1_to_%d", partitions, rows))
		return w.load(t, rows, source.URL()+"/t", fmt.Sprint("days/t", partitions), "--partition", "day")
	}
	ofFew := load(few)
	more := load(many).minus(ofFew)
	nameNode := more.nameNode / (many - few)
	t.Logf("a partition costs %d calls of the NameNode, and %d more of them cost %d calls of the metastore", nameNode, many-few, more.metastore)
	if nameNode < 1 || nameNode > mostNameNodeCalls || more.metastore > mostMoreCalls {
		t.Errorf("the limits are %d and %d", mostNameNodeCalls, mostMoreCalls)
	}
}
