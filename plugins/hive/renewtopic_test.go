//go:build long

package hive

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestSyncOfATopicKeepsTheRowsThatItHasForgotten(t *testing.T) {
	broker, err := cluster.StartKafka(t.Context())
	must(t, err)
	defer broker.Close()
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(broker.Addr))
	must(t, err)
	defer admin.Close()

	w, topic := newLoggedWorld(t, cluster.Hive3), "kafka://"+broker.Addr+"/t"
	password := "--reader=password=file:" + rig.File(t, "password", "test")
	history := []string{"copy", w.url + "/t", topic, "--history", "--writer=format=debezium", "--writer=partitions=2", "--state-dir", t.TempDir(), password}
	night := func(n int, flags []string, statements ...string) {
		t.Helper()
		w.change(statements...)
		w.Weft(t, history...).Want(t, 0)
		sync := []string{"sync", topic, "hive://" + w.hive.MetastoreAddr + "/" + w.database, "--by=log", "--reader=changes=debezium", day(n), "--state-dir", t.TempDir()}
		w.Weft(t, append(sync, flags...)...).Want(t, 0)
	}
	night(1, nil, "CREATE TABLE t (id int PRIMARY KEY, v int, body text)", "INSERT INTO t VALUES (1, 1, 'a'), (2, 2, 'b'), (3, 3, 'c')")
	ends, err := admin.ListEndOffsets(t.Context(), "t")
	must(t, err)
	deleted, err := admin.DeleteRecords(t.Context(), ends.Offsets())
	must(t, err)
	must(t, deleted.Error())

	night(2, nil)
	night(3, nil, "DELETE FROM t WHERE id = 2", "UPDATE t SET v = 30, body = '__debezium_unavailable_value' WHERE id = 3")
	night(4, nil, "ALTER TABLE t ADD added int", "INSERT INTO t (id, v, added) VALUES (4, 4, 4), (5, 5, 5)")
	night(5, []string{"--where=id < 5"})
	w.want(w.query("SELECT dt, id, v, added FROM t WHERE dt > '2'"), "3|1|1|NULL", "3|3|30|NULL",
		"4|1|1|NULL", "4|3|30|NULL", "4|4|4|4", "4|5|5|5", "5|1|1|NULL", "5|3|30|NULL", "5|4|4|4")
	w.want(w.query("SELECT dt, body FROM t WHERE id = 3 AND dt > '2'"), "3|c", "4|c", "5|c")

	retype := func(statement string) { // the history stops at such a statement, but Debezium goes on
		t.Helper()
		w.change(statement)
		w.Weft(t, append(history, "--on-gap=skip")...).Want(t, 0)
	}
	retype("ALTER TABLE t MODIFY v bigint, ADD later int")
	night(6, []string{"--where=id < 5"}, "UPDATE t SET v = 5000000000, later = 6 WHERE id = 4")
	retype("ALTER TABLE t MODIFY v varchar(20)")
	night(7, []string{"--where=id < 5"}, "UPDATE t SET v = 'text', body = '__debezium_unavailable_value' WHERE id = 3")
	night(8, []string{"--where=id < 5"})
	w.want(w.query("SELECT dt, id, v, body, later FROM t WHERE dt IN ('6', '8')"),
		"6|1|1|a|NULL", "6|3|30|c|NULL", "6|4|5000000000|NULL|6", "8|1|1|a|NULL", "8|3|text|c|NULL", "8|4|5000000000|NULL|6")
}
