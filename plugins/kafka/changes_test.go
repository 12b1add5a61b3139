//go:build long

package kafka

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// keyedSource has records with keys and tombstones, in the partition that their key chooses.
func (p testTopic) keyedSource(partitions int, args ...string) syncrig.LoggedSource {
	args = append(args, "--reader=changes=keys", "--reader=key=id", fields("id:int v"))
	return syncrig.LoggedSource{Args: args, Table: p.name, Key: "id", Apply: func(rows []syncrig.Row) {
		var records []*kgo.Record
		for _, row := range rows {
			record := &kgo.Record{Partition: int32((row.ID + 10*partitions) % partitions), Key: fmt.Append(nil, row.ID)}
			if row.Value != "" {
				record.Value = fmt.Appendf(nil, `{"v":%q}`, row.Value)
			}
			records = append(records, record)
		}
		p.send(records...)
	}}
}

func TestSyncOfOneTopic(t *testing.T) {
	topic := newTopic(t, 3)
	f := syncrig.NewFollower(t, &program, topic.keyedSource(3, topic.url()))
	f.Prove()
	f.ProveKilledRuns()
}

func TestSyncOfManyTopics(t *testing.T) {
	topic, idle := newTopic(t, 2), newTopic(t, 1)
	syncrig.NewFollower(t, &program, topic.keyedSource(2, "kafka://"+broker.Addr, "--table", topic.name+","+idle.name)).Prove()
}

// forget deletes all records, as the retention of a topic does.
func (p testTopic) forget() {
	ends, err := admin.ListEndOffsets(p.t.Context(), p.name)
	must(p.t, err)
	deleted, err := admin.DeleteRecords(p.t.Context(), ends.Offsets())
	must(p.t, err)
	must(p.t, deleted.Error())
}

func TestNewTargetOfATopicThatHasForgottenRowsIsAskedFor(t *testing.T) {
	u, topic, to := newUser(t), newTopic(t, 1), newSQLiteTarget(t)
	source := topic.keyedSource(1, topic.url())
	source.Apply([]syncrig.Row{{ID: 1, Value: "lost"}})
	topic.forget()
	source.Apply([]syncrig.Row{{ID: 2, Value: "a"}})
	sync := append([]string{"sync", topic.url(), to.sync[0], "--by=log"}, source.Args[1:]...)
	u.says(2, "has deleted its first records", append(sync, "--run-id=asked")...)
	u.does("accept", "asked", "load")
	u.does(sync...)
	u.does(sync...)
	wantSame(t, u.lines(to.read...), []string{`{"id":2,"v":"a"}`})
}

func TestRowsThatTheTopicHasForgottenStay(t *testing.T) {
	topic := newTopic(t, 1)
	source := topic.keyedSource(1, topic.url())
	f := syncrig.NewFollower(t, &program, source)
	f.Apply(syncrig.Row{ID: 1, Value: "a"}, syncrig.Row{ID: 2, Value: "a"})
	f.Syncs(nil)
	topic.forget()
	f.Apply(syncrig.Row{ID: 2}, syncrig.Row{ID: 3, Value: "b"})
	f.Syncs([]string{"--where=id < 100"}, "Other rows of the target stay")
	f.Fails("weft does not compare with it", "--compare-every=1h")

	source.Apply([]syncrig.Row{{ID: 4, Value: "lost"}})
	topic.forget()
	f.Apply(syncrig.Row{ID: 5, Value: "c"})
	f.Exec("ALTER TABLE " + topic.name + " ADD COLUMN own TEXT")
	f.Fails("has deleted up to 1 records")
	f.Fails("--on-gap skip")
	f.Syncs([]string{"--on-gap=skip"})
	f.Reads(0)

	_, err := admin.DeleteTopic(t.Context(), topic.name)
	must(t, err)
	topic.await("its end", func(ctx context.Context, c *kadm.Client) bool {
		topics, err := c.ListTopics(ctx)
		return err == nil && !topics.Has(topic.name)
	})
	topic.create(1)
	f.Apply(syncrig.Row{ID: 6, Value: "d"})
	f.Fails("was created again")
	f.Syncs([]string{"--on-gap=skip"})

	topic.send(&kgo.Record{Value: []byte(`{"v":"no key"}`)}, &kgo.Record{Key: []byte("x")}, &kgo.Record{Key: []byte("5"), Value: []byte("{")})
	f.Apply(syncrig.Row{ID: 6})
	f.Syncs([]string{"--setting=errorLimit.record=3"}, `"rows_dirty":3`)
	f.Reads(0)
}

func TestExpiredTombstonesAreAGap(t *testing.T) {
	now := time.Now()
	hours := func(n time.Duration) time.Time { return now.Add(-n * time.Hour) }
	for name, c := range map[string]struct {
		offsets []int64
		written []time.Time
		isLost  bool
	}{
		"no record is missing":     {[]int64{5, 6}, []time.Time{hours(30), hours(1)}, false},
		"missing after the sync":   {[]int64{6}, []time.Time{hours(1)}, true},
		"missing after an old one": {[]int64{5, 7}, []time.Time{hours(30), hours(1)}, true},
		"missing after a new one":  {[]int64{5, 7}, []time.Time{hours(2), hours(1)}, false},
	} {
		topic := newTopic(t, 1).set(policyKey, "compact").wantSetting(policyKey, "compact")
		r := newReader(&ReaderConfig{Connection: Connection{Brokers: []string{broker.Addr}, Topic: topic.name}}, plugins.Setup{})
		watch, err := r.watchCompaction(t.Context(), r.newParser(1), offsets{next: []int64{5}}, hours(48))
		must(t, err)
		must(t, r.Close())
		for i, offset := range c.offsets {
			watch.note(0, offset, c.written[i])
		}
		if (watch.lost != "") != c.isLost {
			t.Errorf("%s: %q", name, watch.lost)
		}
	}
}

// The records have the form of the class FlatMessage of Canal 1.1. No test runs Canal itself.
func canal(table, kind, data, old string) string {
	return fmt.Sprintf(`{"data":%s,"database":"shop","es":1,"id":1,"isDdl":%t,"mysqlType":{"id":"bigint(20) unsigned","m":"decimal(6,2)","y":"varbinary(4)",`+
		`"at":"datetime(3)","j":"json"},"old":%s,"pkNames":["id"],"sql":"","table":%q,"ts":1,"type":%q}`, data, data == "null", old, table, kind)
}

func canalStatement(table, kind, statement string) string {
	return strings.Replace(canal(table, kind, "null", "null"), `"sql":""`, `"sql":`+jsonOf(statement), 1)
}

func TestSyncOfCanal(t *testing.T) {
	row := func(id, m string) string {
		return `{"id":"` + id + `","m":"` + m + `","y":"\u0000ÿ","at":"2026-03-01 10:00:00.5","j":"{\"a\": 1}"}`
	}
	stored := func(id, m string) string {
		return `{"id":` + id + `,"m":` + m + `,"y":"AP8=","at":"2026-03-01 10:00:00.500","j":{"a":1}}`
	}
	u, topic := newUser(t), newTopic(t, 1)
	source := []string{topic.url(), "--reader=changes=canal", "--reader=sourceTable=shop.orders"}
	target := "sqlite:" + filepath.Join(t.TempDir(), "target.db") + "/t"
	has := func(want ...string) {
		t.Helper()
		u.does(append([]string{"sync", source[0], target, "--by=log"}, source[1:]...)...)
		u.does(append([]string{"diff", source[0], target}, source[1:]...)...)
		wantSame(t, u.lines(append(source, "--nested")...), want)
	}
	topic.add(0, canal("orders", "INSERT", "["+row("1", "1.5")+","+row("2", "2.0")+","+row("3", "3.0")+"]", "null"), canal("other", "DELETE", "["+row("1", "0")+"]", "null"))
	has(stored("1", "1.50"), stored("2", "2.00"), stored("3", "3.00"))
	topic.add(0, canal("orders", "UPDATE", "["+row("9", "1.5")+","+row("2", "4.0")+"]", `[{"id":"1"},{"m":"2.0"}]`),
		canal("orders", "DELETE", "["+row("3", "3.0")+"]", "null"), canalStatement("orders", "ALTER", "ALTER TABLE orders ADD KEY (m)"))
	has(stored("9", "1.50"), stored("2", "4.00"))
	topic.add(0, canal("orders", "TRUNCATE", "null", "null"), canal("orders", "INSERT", "["+row("5", "5.0")+"]", "null"))
	has(stored("5", "5.00"))

	topic.add(0, canalStatement("_orders_del", "RENAME", "rename table orders to _orders_del, _orders_gho to orders"))
	has(stored("5", "5.00"))

	topic.forget() // the sync remembers the columns
	u.does(append([]string{"sync", source[0], target, "--by=log"}, source[1:]...)...)
	if rows := u.lines(target); len(rows) != 1 || !strings.HasPrefix(rows[0], `{"id":5,`) && !strings.HasPrefix(rows[0], `{"id":"5",`) {
		t.Errorf("the target has %s", rows)
	}
	u.says(2, "set sourceTable", "copy", topic.url(), "-", "--reader=changes=canal")
	u.says(2, "changes=FORMAT", "sync", topic.url(), target+"2", "--by=log", "--key=_offset")
}

// insertOfDebezium returns an insert into a table whose columns are strings.
func insertOfDebezium(table string, at time.Time, pairs ...string) *kgo.Record {
	row, after := map[string]string{}, connectType{Type: "struct", Field: "after"}
	for i := 0; i < len(pairs); i += 2 {
		row[pairs[i]], after.Fields = pairs[i+1], append(after.Fields, connectType{Type: "string", Field: pairs[i]})
	}
	value := map[string]any{"schema": connectType{Type: "struct", Fields: []connectType{after}},
		"payload": map[string]any{"op": "c", "after": row, "source": map[string]string{"db": "shop", "table": table}}}
	return &kgo.Record{Key: []byte(jsonOf(map[string]string{pairs[0]: pairs[1]})), Value: []byte(jsonOf(value)), Timestamp: at}
}

func TestOldRecordsLeaveADumpAndANewColumnAlone(t *testing.T) {
	u, topic, now := newUser(t), newTopic(t, 1), time.Now().UTC()
	target := "sqlite:" + filepath.Join(t.TempDir(), "target.db") + "/t"
	load := func(rows string) {
		u.does("copy", rig.File(t, "dump.csv", rows), target, "--upsert", "--key=id")
	}
	u.does("sync", topic.send(insertOfDebezium("t", now.Add(-2*time.Hour), "id", "a", "_timestamp", "old")).url(), target, "--by=log", "--reader=changes=debezium", "--where=false")
	sync := []string{"sync", topic.url(), target, "--by=log", "--take-over", "--reader=changes=debezium", "--reader=sourceTable=shop.t",
		"--reader=startLocation=" + now.Add(-time.Hour).Format(time.DateTime)}
	load("id,_timestamp\na,dumped\n")
	topic.send(insertOfDebezium("t", now, "id", "b", "_timestamp", "new"), insertOfDebezium("other", now, "id", "b", "_timestamp", "foreign"))
	u.does(sync...)
	wantSame(t, u.lines(target), []string{`{"id":"a","_timestamp":"dumped"}`, `{"id":"b","_timestamp":"new"}`})

	file, err := sql.Open("sqlite", strings.TrimSuffix(strings.TrimPrefix(target, "sqlite:"), "/t"))
	must(t, err)
	defer file.Close()
	topic.send(insertOfDebezium("t", now, "id", "c", "_timestamp", "new", "x", "sent"))
	u.does(sync...)
	_, err = file.Exec("UPDATE t SET x = 'filled' WHERE x IS NULL")
	must(t, err)
	topic.send(insertOfDebezium("t", now, "id", "d", "_timestamp", "new", "x", "sent", "y", "sent"))
	u.says(0, "1 read", sync...)
	wantSame(t, u.lines(target, "--drop=_timestamp,y"), []string{`{"id":"a","x":"filled"}`, `{"id":"b","x":"filled"}`, `{"id":"c","x":"sent"}`, `{"id":"d","x":"sent"}`})
}

func TestFlattenedRecordsOfDebezium(t *testing.T) {
	record := func(id int, row string) *kgo.Record {
		const schema = `{"schema":{"type":"struct","fields":[{"type":"int32","name":"io.debezium.time.Date","field":"day"}]},"payload":%s}`
		return &kgo.Record{Key: fmt.Appendf(nil, schema, fmt.Sprintf(`{"id":%d}`, id)), Value: fmt.Appendf(nil, schema, row)}
	}
	topic := newTopic(t, 1).send(record(1, `{"day":1,"__deleted":"false"}`), record(2, `{"day":2}`), record(2, `{"__deleted":"true"}`), record(3, `{"day":3}`), record(3, "null"),
		record(4, `{"v":"__debezium_unavailable_value"}`), record(5, `{"v":["__debezium_unavailable_value"]}`),
		record(6, `{"v":"__debezium_unavailable_value is a text"}`), record(6, `{"day":6,"v":"__debezium_unavailable_value"}`))
	wantSame(t, newUser(t).lines(topic.url(), "--reader=changes=keys", "--reader=key=id", fields("id:int day:date v"), "--setting=errorLimit.record=2"),
		[]string{`{"id":1,"day":"1970-01-02","v":null}`, `{"id":6,"day":"1970-01-07","v":"__debezium_unavailable_value is a text"}`})
}

func TestEnvelopesOfMongoDBAreRefused(t *testing.T) {
	topic := newTopic(t, 1).send(kgo.KeyStringRecord(`{"id":"1"}`, `{"op":"c","after":"{\"_id\": 1}","source":{"connector":"mongodb","collection":"t"}}`))
	newUser(t).says(2, "connector for MongoDB are not supported", "sync", topic.url(), newSQLiteTarget(t).sync[0], "--by=log", "--reader=changes=debezium")
}
