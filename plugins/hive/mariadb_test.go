//go:build long

package hive

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// The metastore has its tables in MariaDB, and makes only one retry of its own.
func TestManyTablesWithAMetastoreOnMariaDB(t *testing.T) {
	const tables = 16
	db := shared.MariaDB(t)
	site := map[string]string{"metastore.hmshandler.retry.attempts": "1", "metastore.hmshandler.retry.interval": "1ms"}
	h, err := cluster.StartHive(t.Context(), cluster.HiveOptions{MariaDB: db, Site: site})
	must(t, err)
	t.Cleanup(func() { h.Close() })
	w := worldIn(t, h)
	exec := func(statement string) {
		_, err := db.Admin().ExecContext(t.Context(), statement)
		must(t, err)
	}
	schema, _ := w.Schema(t)
	for i := range tables {
		exec(fmt.Sprintf("CREATE TABLE %s.t%d (id int PRIMARY KEY) SELECT %[2]d AS id", schema, i))
	}
	night := func(day string) {
		w.Weft(t, "copy", "mysql://test@"+db.Addr()+"/"+schema, "hive://"+h.MetastoreAddr+"/"+w.database, "--partition=dt="+day,
			"--state-dir", w.state, "--reader=password=file:"+rig.File(t, "password", "test")).Want(t, 0)
	}
	night("1")

	// The first 5 tries of each new partition meet the error of a deadlock. A table in memory is not rolled back with it.
	tries := h.Schema + ".tries"
	exec("CREATE TABLE " + tries + " (id bigint, name varbinary(100)) ENGINE = MEMORY")
	exec("CREATE TRIGGER " + h.Schema + ".deadlock BEFORE INSERT ON " + h.Schema + ".PARTITIONS FOR EACH ROW " +
		"IF (SELECT count(*) FROM " + tries + " WHERE id = NEW.TBL_ID AND name = NEW.PART_NAME) < 5 THEN " +
		"INSERT INTO " + tries + " VALUES (NEW.TBL_ID, NEW.PART_NAME); SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213, " +
		"MESSAGE_TEXT = 'Deadlock found when trying to get lock; try restarting transaction'; END IF")
	night("2")

	for i := range tables {
		name := fmt.Sprint("t", i)
		w.want(w.query("SELECT * FROM "+name), fmt.Sprint(i, "|1"), fmt.Sprint(i, "|2"))
		w.want(w.counts(name), "dt=1:1", "dt=2:1")
	}

	// No step of a run repeats this call.
	table := w.table("t0")
	must(t, w.client.AddPartitions(t.Context(), table, metastore.PartitionAt(table.Storage.Location+"/dt=3", "3")))
	if log, err := h.Logs(); err != nil || !strings.Contains(log, "Deadlock found") {
		t.Errorf("the metastore has met no deadlock: %v", err)
	}
}
