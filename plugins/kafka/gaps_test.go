//go:build long

package kafka

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/test/rig"
)

// idSync syncs a topic into a table of SQLite that has only the column id.
type idSync struct {
	user
	target string
	args   []string
}

func newIDSync(topic testTopic, flags ...string) idSync {
	target := "sqlite:" + filepath.Join(topic.t.TempDir(), "target.db") + "/t"
	return idSync{newUser(topic.t), target, append([]string{"sync", topic.url(), target, "--by=log", fields("id:bigint")}, flags...)}
}

func (s idSync) ends(code int, text string, flags ...string) {
	s.t.Helper()
	s.says(code, text, slices.Concat(s.args, flags)...)
}

func (s idSync) has(ids ...int) {
	s.t.Helper()
	var want []string
	for _, id := range ids {
		want = append(want, fmt.Sprintf(`{"id":%d}`, id))
	}
	wantSame(s.t, s.lines(s.target), want)
}

func insertOfCanal(id string) string { return canal("orders", "INSERT", `[{"id":"`+id+`"}]`, "null") }

// loaded is when the tests pretend to have loaded their target from the database.
var loaded = time.Now().UTC().Add(-time.Hour)

var afterLoad = "--reader=startLocation=" + loaded.Format(time.DateTime)

func (p testTopic) addBeforeLoad(values ...string) testTopic {
	var records []*kgo.Record
	for _, value := range values {
		records = append(records, &kgo.Record{Value: []byte(value), Timestamp: loaded.Add(-time.Minute)})
	}
	return p.send(records...)
}

func TestSyncGoesOnAfterAStatementOfCanal(t *testing.T) {
	for name, reload := range map[string]func(idSync){
		"a copy removes the position": func(s idSync) {
			s.does("copy", rig.File(s.t, "dump.csv", "id\n3\n7\n"), s.target, "--replace", "--key=id")
			s.ends(2, "startLocation=TIME", "--on-gap=skip", "--take-over")
			s.ends(0, "", "--on-gap=skip", "--take-over", afterLoad)
		},
		"the position stays": func(s idSync) {
			file, err := sql.Open("sqlite", strings.TrimSuffix(strings.TrimPrefix(s.target, "sqlite:"), "/t"))
			must(s.t, err)
			defer file.Close()
			_, err = file.Exec("DELETE FROM t; INSERT INTO t VALUES (3), (7)")
			must(s.t, err)
			s.ends(0, "", "--on-gap=skip", "--take-over")
		},
	} {
		t.Run(name, func(t *testing.T) {
			topic := newTopic(t, 1).addBeforeLoad(insertOfCanal("1"))
			s := newIDSync(topic, "--reader=changes=canal", "--reader=sourceTable=shop.orders")
			s.ends(0, "1 inserted")
			topic.addBeforeLoad(canalStatement("orders", "TRUNCATE", "TRUNCATE orders"), insertOfCanal("2"),
				canalStatement("orders_old", "RENAME", "RENAME TABLE orders TO orders_old, orders_next TO orders"), insertOfCanal("3"))
			s.ends(2, "--on-gap skip --take-over", "--setting=errorLimit.record=9")
			s.has(1)

			topic.add(0, insertOfCanal("4"))
			reload(s)
			s.has(3, 4, 7)
			topic.add(0, insertOfCanal("5"))
			s.ends(0, "3 read", "--where=id > 0") // a new filter applies the changes after the statement again
			s.has(3, 4, 5, 7)
		})
	}
}

func TestCopyBeginsAfterATruncateInSeveralPartitions(t *testing.T) {
	topic := newTopic(t, 2).addBeforeLoad(insertOfCanal("1"), canalStatement("orders", "TRUNCATE", "TRUNCATE orders")).add(1, insertOfCanal("2"))
	u, flags := newUser(t), []string{"--reader=changes=canal", "--reader=sourceTable=shop.orders", fields("id:bigint")}
	u.says(2, "startLocation=TIME", append([]string{"copy", topic.url(), "-"}, flags...)...)
	wantSame(t, u.lines(append([]string{topic.url(), afterLoad}, flags...)...), []string{`{"id":2}`})
}

func TestCompactedDeleteIsNotLost(t *testing.T) {
	topic := newTopic(t, 1).set(policyKey, "compact").set("segment.ms", "1000").set("min.cleanable.dirty.ratio", "0.0")
	at := func(age time.Duration, record *kgo.Record) *kgo.Record {
		record.Timestamp = time.Now().Add(-age)
		return record
	}
	insert := func(key string) *kgo.Record { return envelopeOf("c", "orders", key, "null", key) }
	const one, chosen = `{"id":1}`, "--reader=sourceTable=shop.orders"
	topic.send(at(time.Minute, insert(one)), at(time.Minute, insert(`{"id":2}`)))
	s := newIDSync(topic, "--reader=changes=debezium")
	s.ends(0, "2 inserted", chosen)
	topic.send(at(time.Minute, envelopeOf("d", "orders", one, one, "null")), at(time.Minute, &kgo.Record{Key: []byte(one)}))
	topic.send(insert(`{"id":3}`)) // its time begins a new segment
	topic.await("the compaction", func(context.Context, *kadm.Client) bool { return len(topic.records()) == 3 })
	s.ends(2, "needs no sourceTable", chosen)
	s.ends(0, "1 deleted")
	s.has(2, 3)
}
