//go:build long

package kafka

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/cdc/cdctest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestTopicsOfChangesConform(t *testing.T) {
	var topics []testTopic
	for range cdctest.Tables {
		topics = append(topics, newTopic(t, 1))
	}
	producer := topics[0].client(kgo.TransactionalID(newName()), kgo.TransactionTimeout(rig.Timeout))
	defer producer.Close()
	transaction := func(end kgo.TransactionEndTry) func([]cdctest.Write) error {
		return func(writes []cdctest.Write) error {
			defer topics[0].awaitMarkers()
			var records []*kgo.Record
			for _, w := range writes {
				record := &kgo.Record{Topic: topics[w.Table].name, Key: fmt.Append(nil, w.ID)}
				if w.Op != cdc.Delete {
					record.Value = fmt.Appendf(nil, `{"v":%q}`, w.Value)
				}
				records = append(records, record)
			}
			ctx := t.Context()
			return errors.Join(producer.BeginTransaction(), producer.ProduceSync(ctx, records...).FirstErr(), producer.EndTransaction(ctx, end))
		}
	}
	cdctest.Check(t, cdctest.Suite{
		NewReader: func(table int, setup plugins.Setup) (plugins.Reader, error) {
			config := Plugin().NewReaderConfig().(*ReaderConfig)
			config.Brokers, config.Topic, config.Format = []string{broker.Addr}, topics[table].name, formatJSON
			config.Changes, config.Key, config.Column = changesByKey, []string{"id"}, []Column{{Name: "id", Type: "bigint"}, {Name: "v", Type: "string"}}
			return Plugin().NewReader(config, setup)
		},
		Commit:   transaction(kgo.TryCommit),
		Rollback: transaction(kgo.TryAbort),
		Lose: func() error {
			for _, topic := range topics {
				topic.forget()
			}
			return nil
		},
	})
}

// streams runs a sync in which no table has a run of its own.
func (u user) streams(rows int64, sync ...string) {
	u.t.Helper()
	ran := u.does(append(slices.Clone(sync), "-o", "json")...)
	if gjson.Get(ran.Stdout, "attempts").Int() > 0 || gjson.Get(ran.Stdout, "rows_read").Int() != rows {
		u.t.Fatalf("want %d rows from the stream alone: %s%s", rows, ran.Stdout, ran.Stderr)
	}
}

// follower is a sync that is repeated.
type follower struct {
	user
	*rig.Running
	id string
}

func (u user) follow(sync ...string) follower {
	id := newName()
	return follower{u, u.start(append(slices.Clone(sync), "--every=100ms", "--run-id", id)...), id}
}

// awaitRows waits until a table has some rows, and all tables are in the stream.
func (f follower) awaitRows(table string, want ...string) {
	f.t.Helper()
	f.Until(f.t, rig.Timeout, "the rows from the stream", func(context.Context) error {
		status := f.start("status", f.id, "-o", "json").Wait(f.t).Stdout
		states := gjson.Get(status, "stream.tables.#.state").Array()
		if len(states) == 0 || slices.ContainsFunc(states, func(state gjson.Result) bool { return state.Str != "streaming" }) {
			return fmt.Errorf("the tables are %v", states)
		}
		got := strings.Fields(f.start("copy", table, "-", "--format=jsonl").Wait(f.t).Stdout)
		if slices.Sort(got); !slices.Equal(got, want) {
			return fmt.Errorf("the target has %s", got)
		}
		return nil
	})
}

func (f follower) stop() {
	f.Signal(f.t, syscall.SIGTERM)
	f.Running.Wait(f.t)
}

func TestStreamOfTopicsLeavesEachDecisionToARun(t *testing.T) {
	u, topic, other, now := newUser(t), newTopic(t, 1), newTopic(t, 2), time.Now()
	target := "sqlite:" + filepath.Join(t.TempDir(), "target.db")
	sync := []string{"sync", "kafka://" + broker.Addr, target, "--table", topic.name + "," + other.name, "--by=log", "--reader=changes=debezium",
		"--setting=errorLimit.record=1"}
	table := target + "/" + topic.name
	insert := func(p testTopic, pairs ...string) { p.send(insertOfDebezium("t", now, pairs...)) }
	insert(topic, "id", "a", "v", "1")
	insert(other, "id", "a")
	u.does(sync...)
	insert(topic, "id", "b", "v", "1")
	insert(other, "id", "b")
	u.streams(2, sync...)
	u.streams(0, sync...)

	f := u.follow(sync...)
	insert(topic, "id", "a", "v", "2")
	f.awaitRows(table, `{"id":"a","v":"2"}`, `{"id":"b","v":"1"}`)
	insert(topic, "id", "c", "v", "3", "added", "x") // the stream has planned the table without this column
	f.awaitRows(table, `{"id":"a","v":"2","added":null}`, `{"id":"b","v":"1","added":null}`, `{"id":"c","v":"3","added":"x"}`)
	topic.add(0, "no change", `{"op":"t"}`)
	insert(topic, "id", "d", "v", "4", "added", "y")
	f.awaitRows(table, `{"id":"d","v":"4","added":"y"}`)
	topic.add(0, "no change")
	insert(topic, "id", "e", "v", "5", "added", "z")
	f.awaitRows(table, `{"id":"d","v":"4","added":"y"}`, `{"id":"e","v":"5","added":"z"}`)
	f.stop()
	u.does(sync...)

	// A new partition begins at its first record. Lost records fail only their own table.
	_, err := admin.CreatePartitions(t.Context(), 1, other.name)
	must(t, err)
	other.awaitPartitions(3)
	record := insertOfDebezium("t", now, "id", "c")
	record.Partition = 2
	other.send(record)
	u.streams(1, sync...)
	insert(other, "id", "d")
	insert(topic, "id", "f", "v", "6", "added", "lost")
	topic.forget()
	u.says(1, "has deleted up to 1 records", sync...)
	wantSame(t, u.lines(target+"/"+other.name), []string{`{"id":"a"}`, `{"id":"b"}`, `{"id":"c"}`, `{"id":"d"}`})
}

func TestTopicStreamsIntoAKeyedStore(t *testing.T) {
	store, err := cluster.StartMongoDB(t.Context())
	must(t, err)
	defer store.Close()
	u, topic := newUser(t), newTopic(t, 1)
	target := "mongodb://" + store.Addr + "/mirror"
	sync := []string{"sync", "kafka://" + broker.Addr, target, "--table", topic.name, "--by=log", "--reader=changes=keys", "--reader=key=_id", fields("_id v")}
	topic.send(kgo.KeyStringRecord("a", `{"v":"1"}`), kgo.KeyStringRecord("b", `{"v":"1"}`))
	u.does(sync...)
	topic.send(kgo.KeyStringRecord("c", `{"v":"2"}`), &kgo.Record{Key: []byte("a")}, kgo.KeyStringRecord("b", `{"v":"2"}`))
	u.streams(2, sync...)
	wantSame(t, u.lines(target+"/"+topic.name, fields("_id v")), []string{`{"_id":"b","v":"2"}`, `{"_id":"c","v":"2"}`})
}

// followAvro widens a field while the stream has a plan with the narrow type.
func followAvro(t *testing.T, registry string) {
	key := recordSchema("key", `{"name":"id","type":"long"}`)
	narrow, wide := recordSchema("row", `{"name":"v","type":"float"}`), recordSchema("row", `{"name":"v","type":"double"}`)
	u, topic, target := newUser(t), newTopic(t, 1), "sqlite:"+filepath.Join(t.TempDir(), "target.db")
	write := func(id int, schema, value string) {
		topic.confluent("write", registry, fmt.Sprintf(`%s, {"id": %d}, %s, {"v": %s}`, key, id, schema, value))
	}
	sync := avroFlags("reader", registry, "sync", "kafka://"+broker.Addr, target, "--table", topic.name, "--by=log", "--reader=changes=keys")
	write(1, narrow, "0.5")
	u.does(sync...)
	f := u.follow(sync...)
	f.awaitRows(target+"/"+topic.name, `{"id":1,"v":0.5}`)
	write(2, narrow, "1.5")
	f.awaitRows(target+"/"+topic.name, `{"id":1,"v":0.5}`, `{"id":2,"v":1.5}`)
	write(3, wide, "0.1234567890123")
	f.awaitRows(target+"/"+topic.name, `{"id":1,"v":0.5}`, `{"id":2,"v":1.5}`, `{"id":3,"v":0.1234567890123}`)
	f.stop()
}
