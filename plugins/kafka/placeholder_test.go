//go:build long

package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
)

// largeTable sends the changes of a table with a large column, in the form that TestLargeValuesOfDebezium gets from Debezium.
type largeTable struct {
	testTopic
	partitions int
	// typeOfN is the type of Kafka Connect that the column n has.
	typeOfN string
	rows    map[int]largeRow
	unsent  []*kgo.Record
}

type largeRow struct {
	n    any
	body string
}

func newLargeTable(t *testing.T, partitions int) *largeTable {
	return &largeTable{testTopic: newTopic(t, partitions), partitions: partitions, typeOfN: "int32", rows: map[int]largeRow{}}
}

func (l *largeTable) log(op string, id int, body string, headers ...kgo.RecordHeader) {
	fields := []connectType{{Type: "int32", Field: "id"}, {Type: l.typeOfN, Field: "n"}, {Type: "string", Field: "body"}}
	payload := map[string]any{"op": op}
	if op != "d" {
		payload["after"] = map[string]any{"id": id, "n": l.rows[id].n, "body": body}
	}
	schema := connectType{Type: "struct", Fields: []connectType{{Type: "struct", Field: "after", Fields: fields}}}
	record := kgo.Record{Partition: int32(id % l.partitions), Key: fmt.Appendf(nil, `{"id":%d}`, id), Headers: headers}
	tombstone := record
	record.Value = []byte(jsonOf(map[string]any{"schema": schema, "payload": payload}))
	if l.unsent = append(l.unsent, &record); op == "d" {
		l.unsent = append(l.unsent, &tombstone)
	}
}

func (l *largeTable) put(id int, n any, body string) {
	l.rows[id] = largeRow{n, body}
	l.log("c", id, body)
}

func (l *largeTable) touch(id int, n any) {
	l.rows[id] = largeRow{n, l.rows[id].body}
	l.log("u", id, placeholder)
}

func (l *largeTable) remove(id int, headers ...kgo.RecordHeader) {
	delete(l.rows, id)
	l.log("d", id, "", headers...)
}

func (l *largeTable) move(from, to int) {
	l.rows[to] = l.rows[from]
	l.remove(from, kgo.RecordHeader{Key: newKeyHeader, Value: fmt.Appendf(nil, `{"id":%d}`, to)})
	l.log("c", to, placeholder, kgo.RecordHeader{Key: oldKeyHeader, Value: fmt.Appendf(nil, `{"id":%d}`, from)})
}

// sync sends the changes, and returns the command that syncs them.
func (l *largeTable) sync(target ...string) []string {
	l.send(l.unsent...)
	l.unsent = nil
	return slices.Concat([]string{"sync", l.url()}, target, []string{"--by=log", "--reader=changes=debezium", "--allow-mass-delete"})
}

// wantIn compares the rows with those of a target. The arguments let a copy read its id, n and body.
func (l *largeTable) wantIn(u user, target ...string) {
	u.t.Helper()
	var got, want []string
	for id, row := range l.rows {
		want = append(want, fmt.Sprint([]any{id, row.n, row.body}))
	}
	for _, line := range u.lines(target...) {
		got = append(got, fmt.Sprint(gjson.Get(line, "@values").Array()))
	}
	wantSame(u.t, got, want)
}

// change makes random changes. No key is used twice.
func (l *largeTable) change(random *rand.Rand, lastID *int) {
	for range 40 {
		*lastID++
		ids := slices.Sorted(maps.Keys(l.rows))
		switch id := ids[random.IntN(len(ids))]; random.IntN(8) {
		case 0:
			l.remove(id)
			fallthrough
		case 1:
			l.put(*lastID, 0, fmt.Sprint("new", *lastID))
		case 2:
			l.put(id, 0, fmt.Sprint("changed", *lastID))
		case 3, 4:
			l.move(id, *lastID)
		default:
			l.touch(id, *lastID)
		}
	}
}

// target is a table for a sync. Its first argument is the URL.
type target struct {
	sync, read []string
	hasStream  bool
}

func plainTarget(url string, hasStream bool) target {
	return target{[]string{url}, []string{url}, hasStream}
}

func newSQLiteTarget(t *testing.T) target {
	return plainTarget("sqlite:"+filepath.Join(t.TempDir(), "target.db")+"/t", true)
}

// typedTargets start the systems whose tables have types.
var typedTargets = map[string]func(*testing.T) target{
	"sqlite": newSQLiteTarget,
	"postgresql": func(t *testing.T) target {
		server := shared.LoggedPostgres(t)
		database, err := server.NewDatabase(t.Context())
		must(t, err)
		return plainTarget(fmt.Sprintf("postgresql://%s@%s/%s/t", cluster.DatabaseUser, server.Addr(), database), true)
	},
	"mysql": func(t *testing.T) target {
		_, url, _ := newDatabase(t)
		return plainTarget(url+"/t", true)
	},
	"iceberg": func(t *testing.T) target { return plainTarget("iceberg://d/t?warehouse=file://"+t.TempDir(), false) },
	"clickhouse": func(t *testing.T) target {
		server, err := cluster.StartClickHouse(t.Context(), "UTC")
		must(t, err)
		t.Cleanup(func() { must(t, server.Close()) })
		_, err = server.Query(t.Context(), "default", "CREATE DATABASE mirror")
		must(t, err)
		return plainTarget("clickhouse://"+server.Addr+"/mirror/t", false)
	},
}

var keyedStores = map[string]func(*testing.T) target{
	"mongodb": func(t *testing.T) target {
		server, err := cluster.StartMongoDB(t.Context())
		must(t, err)
		t.Cleanup(func() { must(t, server.Close()) })
		url := "mongodb://" + server.Addr + "/mirror/t"
		return target{[]string{url}, []string{url, fields("id:int n:int body")}, true}
	},
	"elasticsearch": func(t *testing.T) target {
		server, err := cluster.StartSearch(t.Context(), cluster.Elasticsearch7)
		must(t, err)
		t.Cleanup(func() { must(t, server.Close()) })
		url := "elasticsearch://" + server.Addr + "/t"
		return target{[]string{url}, []string{url, fields("id:int n:int body")}, true}
	},
	"hbase": func(t *testing.T) target {
		server, err := cluster.StartHBase(t.Context(), cluster.HBaseOptions{})
		must(t, err)
		t.Cleanup(func() { must(t, server.Close()) })
		_, err = server.CreateTable(t.Context(), "t")
		must(t, err)
		url := "hbase://" + server.Quorum + "/default/t"
		return target{[]string{url, "--writer=family=a"}, []string{url, `--reader=column=[{"name":"rowkey"},{"name":"a:n"},{"name":"a:body"}]`}, true}
	},
}

// newDatabaseUser has the password of each database.
func newDatabaseUser(t *testing.T, to target) user {
	if !strings.Contains(to.sync[0], "@") {
		return newUser(t)
	}
	return newUser(t, "WEFT_TARGET_PASSWORD="+cluster.DatabasePassword, "WEFT_SOURCE_PASSWORD="+cluster.DatabasePassword)
}

func TestUnchangedValuesStayInEachTarget(t *testing.T) {
	seed := testenv.Seed(t)
	for _, targets := range []map[string]func(*testing.T) target{typedTargets, keyedStores} {
		for name, start := range targets {
			t.Run(name, func(t *testing.T) { keepUnchangedValues(t, start(t), rand.New(rand.NewPCG(seed, 0))) })
		}
	}
}

func keepUnchangedValues(t *testing.T, to target, random *rand.Rand) {
	u, l, lastID := newDatabaseUser(t, to), newLargeTable(t, 3), 20
	for id := range lastID {
		l.put(id, 0, fmt.Sprint("first", id))
	}
	for round := range 4 {
		l.change(random, &lastID)
		switch sync := l.sync(to.sync...); {
		case round == 3: // another job applies the records again, from the spool
			u.says(0, "applies all changes again", append(sync, "--where=id >= 0")...)
		case round > 0 && to.hasStream:
			u.says(0, `"attempts":0`, append(sync, "-o", "json")...)
		default:
			u.does(sync...)
		}
		l.wantIn(u, to.read...)
		l.forget()
	}
}

func TestUnchangedValuesFollowSwappedKeys(t *testing.T) {
	to, u, l := newSQLiteTarget(t), newUser(t), newLargeTable(t, 3)
	l.put(1, 0, "one")
	l.put(2, 0, "two")
	u.does(l.sync(to.sync...)...)
	l.forget()
	l.move(1, 3)
	l.move(2, 1)
	l.move(3, 2)
	u.does(l.sync(to.sync...)...)
	l.wantIn(u, to.read...)
}

func TestUnchangedValueOfAKeyThatMovesBetweenTwoSyncs(t *testing.T) {
	to, u, l := newSQLiteTarget(t), newUser(t), newLargeTable(t, 1)
	l.put(1, 0, "one")
	u.does(l.sync(to.sync...)...)
	l.move(1, 2)
	insert := l.unsent[2]
	l.unsent = l.unsent[:2]
	l.put(1, 0, "another")
	u.does(l.sync(to.sync...)...)
	l.send(insert)
	u.does(l.sync(to.sync...)...)
	l.wantIn(u, to.read...)
}

func TestUnchangedValuesPassTheTransform(t *testing.T) {
	to, u, l := newSQLiteTarget(t), newUser(t), newLargeTable(t, 1)
	flags := []string{to.sync[0], "--where=n < 10", "--column=body=upper(body)", "--column=size=length(body)"}
	l.put(1, 0, "one")
	l.put(2, 10, "filtered")
	u.does(l.sync(flags...)...)
	l.forget()
	l.put(3, 10, "three")
	u.does(l.sync(flags...)...)
	l.touch(1, 1)
	l.touch(2, 11)
	l.touch(3, 3) // only the topic has its value
	u.says(0, "3 read, 0 dirty, 1 filtered", l.sync(flags...)...)
	want := []string{`{"id":1,"n":1,"body":"ONE","size":3}`, `{"id":3,"n":3,"body":"THREE","size":5}`}
	wantSame(t, u.lines(to.read...), want)

	l.touch(2, 2)
	u.says(3, "neither the topic nor the target has it", l.sync(flags...)...)
	u.says(0, "1 dirty", l.sync(append(flags, "--setting=errorLimit.record=1")...)...)
	wantSame(t, u.lines(to.read...), want)

	u.says(3, "REPLICA IDENTITY FULL", l.sync(append(newSQLiteTarget(t).sync, "--on-gap=skip")...)...)
	other := newSQLiteTarget(t)
	u.does(l.sync(other.sync[0], "--drop=body", "--on-gap=skip")...)
	wantSame(t, u.lines(other.read...), []string{`{"id":1,"n":1}`, `{"id":2,"n":2}`, `{"id":3,"n":3}`})
}

func TestCompactionMayHaveRemovedTheUnchangedValue(t *testing.T) {
	to, u, l := newSQLiteTarget(t), newUser(t), newLargeTable(t, 1)
	l.put(1, 0, "old")
	u.does(l.sync(to.sync...)...)
	l.begin("an aborted record leaves a gap, as compaction does")(kgo.TryAbort)
	l.set(policyKey, "compact,delete")
	var first kadm.Offsets
	first.AddOffset(l.name, 0, 1, -1)
	l.await("the deleted record", func(ctx context.Context, c *kadm.Client) bool {
		deleted, err := c.DeleteRecords(ctx, first)
		return errors.Join(err, deleted.Error()) == nil
	})
	l.touch(1, 1)
	u.says(3, "neither the topic nor the target has it", l.sync(to.sync...)...)
}

func keepAvroValues(t *testing.T, registry string) {
	key := recordSchema("key", `{"name":"id","type":"long"}`)
	row := recordSchema("row", `{"name":"n","type":"int"},{"name":"s","type":["null","string"]},{"name":"y","type":"bytes"},
		{"name":"list","type":{"type":"array","items":"long"}},{"name":"tags","type":{"type":"map","values":"string"}}`)
	u, topic, to := newUser(t), newTopic(t, 1), newSQLiteTarget(t)
	sync := avroFlags("reader", registry, "sync", topic.url(), to.sync[0], "--by=log", "--reader=changes=keys")
	omitted := strings.ReplaceAll(`"s": P, "y": P.encode(), "list": [*P.encode()], "tags": {P: P}`, "P", strconv.Quote(placeholder))
	record := func(n int, values string) string {
		return fmt.Sprintf(`%s, {"id": 1}, %s, {"n": %d, %s}`, key, row, n, values)
	}
	topic.confluent("write", registry, record(1, `"s": "a", "y": b"b", "list": [3], "tags": {"d": "e"}`), record(2, omitted))
	u.does(sync...)
	topic.forget()
	topic.confluent("write", registry, record(3, omitted))
	u.does(sync...)
	wantSame(t, u.lines(to.read[0], "--nested"), []string{`{"id":1,"n":3,"s":"a","y":"Yg==","list":[3],"tags":{"d":"e"}}`})
}
