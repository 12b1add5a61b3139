//go:build long

package kafka

import (
	"path/filepath"
	"testing"
	"time"
)

func TestNewMaskIsRefusedBesideRowsThatATopicMayLack(t *testing.T) {
	u, topic := newUser(t), newTopic(t, 1)
	target := "sqlite:" + filepath.Join(t.TempDir(), "target.db") + "/t"
	sync := []string{"sync", topic.url(), target, "--by=log", "--reader=changes=debezium"}
	topic.send(insertOfDebezium("t", time.Now(), "id", "a", "mail", "ann"))
	u.does(sync...)
	sync = append(sync, "--mask=mail")
	u.says(2, "clear values in the rows that the topic no longer has", sync...)
	u.does(append(sync, "--take-over")...)
	topic.send(insertOfDebezium("t", time.Now(), "id", "b", "mail", "bo"))
	u.does(sync...)
	wantSame(t, u.lines(target), []string{`{"id":"a","mail":"xxx"}`, `{"id":"b","mail":"xx"}`})
}
