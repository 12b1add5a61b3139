//go:build long

package kafka

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/rig"
)

// version returns a record whose time grows with n.
func version(partition int32, key string, n int) *kgo.Record {
	return &kgo.Record{Partition: partition, Key: []byte(key), Value: fmt.Appendf(nil, `{"n":%d}`, n), Timestamp: time.Unix(1e9+int64(n), 0)}
}

func TestUpsertKeepsTheNewestRecord(t *testing.T) {
	const refusal, byTime = "add --reader orderByTime=true", "--reader=orderByTime=true"
	u, table := newUser(t), "sqlite:"+t.TempDir()+"/a.db/t"
	wantRows := func(rows string) {
		t.Helper()
		u.does("diff", rig.File(t, "t.csv", "_key,n\n"+rows), table)
	}
	source := newTopic(t, 3).send(version(0, "a", 1), version(0, "a", 2), version(1, "b", 3))
	upsert := []string{"copy", source.url(), table, "--upsert", "--key=_key", fields("_key n:int"), "--incremental=offset"}
	u.does(upsert...)
	wantRows("a,2\nb,3\n")

	// No order of whole partitions is right for both keys.
	source.send(version(0, "a", 4), version(1, "b", 5), version(1, "a", 6), version(0, "b", 7))
	u.says(2, refusal, upsert...)
	u.says(2, refusal, append(upsert, "--slots=1")...)
	wantRows("a,2\nb,3\n")
	u.does(append(upsert, byTime)...)
	wantRows("a,6\nb,7\n")

	compacted := newTopic(t, 1).set(policyKey, "compact").set("min.compaction.lag.ms", year+"00")
	u.says(2, refusal, "copy", source.url(), compacted.url())
	u.does("copy", source.url(), compacted.url(), byTime)
	if got, want := fmt.Sprint(compacted.values()), fmt.Sprint(numbered(`{"n":%d}`, 8)[1:]); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestMergingReaderConforms(t *testing.T) {
	const rows = 60
	var records []*kgo.Record
	for n := range rows {
		records = append(records, version(int32(n%3), "k", n))
	}
	source := newTopic(t, 4).send(records...)
	source.begin(`{"n":-1}`)(kgo.TryAbort)
	config := &ReaderConfig{Connection: source.connection(), Column: []Column{{Name: "n", Type: "bigint"}}, OrderByTime: true}
	columns, err := config.columns(nil)
	must(t, err)
	plugintest.Check(t, plugintest.Suite{Reader: &plugintest.Reader{
		New: func() (plugins.Reader, error) {
			return Plugin().NewReader(config, plugins.Setup{Columns: columns, Zone: time.UTC, MaxRowBytes: 1 << 20})
		},
		Columns: columns, Rows: rows, Want: numbered("%d", rows), Resumes: true,
	}})
}
