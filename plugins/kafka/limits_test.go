//go:build long

package kafka

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestRowsThatATopicRefusesAreDirty(t *testing.T) {
	topic := newTopic(t, 1)
	for key, value := range map[string]string{policyKey: "compact", "max.message.bytes": "2000", "message.timestamp.after.max.ms": "60000"} {
		topic.set(key, value).wantSetting(key, value)
	}
	rows := append(numbered("%d,v,2026-01-01T00:00:00Z", 2000), ",no key,", "large,"+strings.Repeat("x", 2000)+",", "late,v,2200-01-01T00:00:00Z")
	file := rig.File(t, "rows.csv", "k,v,_timestamp\n"+strings.Join(rows, "\n"))
	newUser(t).says(0, "2000 written, 3 dirty", "copy", file, topic.url(), "--key=k", "--column=k=nullif(k, '')", "--writer=compress=none", "--setting=errorLimit.record=3")
	if got := len(topic.values()); got != 2000 {
		t.Errorf("the topic has %d records", got)
	}
}

func TestCreatedTopicGetsOrNamesTheSettingsOfItsSource(t *testing.T) {
	source, target := newTopic(t, 1).add(0, "a"), testTopic{t, newName()}
	for key, value := range map[string]string{"max.message.bytes": "5000000", "retention.bytes": "777777777"} {
		source.set(key, value).wantSetting(key, value)
	}
	newUser(t).says(0, "lacks these settings of its source: retention.bytes=777777777", "copy", source.url(), target.url(), "--writer=partitions=1")
	target.wantSetting("max.message.bytes", "5000000")
}

func TestRecordsBehindAnOpenTransactionAreAskedFor(t *testing.T) {
	u, topic, short, whole := newUser(t), newTopic(t, 1).add(0, "a"), newTopic(t, 1), newTopic(t, 1)
	end := topic.begin("open")
	u.says(1, "up to 2 records", "copy", topic.add(0, "b").url(), short.url(), "--run-id=asked")
	u.does("accept", "asked", "load")
	u.does("copy", topic.url(), short.url())
	short.want("a")

	waiting := u.start("copy", topic.url(), whole.url())
	end(kgo.TryCommit)
	waiting.Wait(t).Want(t, 0)
	whole.want("a", "open", "b")
}

func TestSingleBrokerWithDefaultSettings(t *testing.T) {
	single, err := cluster.StartKafkaWith(t.Context(), "transaction.state.log.replication.factor=3\ntransaction.state.log.min.isr=2\n")
	must(t, err)
	defer single.Close()
	newUser(t).says(2, "transaction.state.log.replication.factor is 3", "copy", rig.File(t, "rows.csv", "id,v\n1,a\n"), "kafka://"+single.Addr+"/t", "--writer=partitions=1")
}

func TestExpiredRecordsStopNeitherHistoryNorIncrement(t *testing.T) {
	u, url, execute := newDatabase(t)
	execute("CREATE TABLE t (id int PRIMARY KEY)")
	for n, mode := range []string{"--history", "--incremental=id"} {
		topic := newTopic(t, 1)
		command := []string{"copy", url + "/t", topic.url(), mode, "--name", topic.name}
		execute(fmt.Sprintf("INSERT INTO t VALUES (%d)", 2*n))
		u.does(command...)
		topic.awaitMarkers()
		topic.forget()
		execute(fmt.Sprintf("INSERT INTO t VALUES (%d)", 2*n+1))
		u.says(0, "1 written", command...)
	}
}
