package kafka

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// compactionWatch notices the missing offsets of a compacted topic whose changes no later record replaces. The zero
// value watches nothing.
type compactionWatch struct {
	partitions []watchedPartition
	// expired is the time up to which tombstones may be gone; zero if all unread ones are younger. A broker removes one
	// only after delete.retention.ms, and it is younger than the position and than the record before it.
	expired time.Time
	// debezium is nil for the other formats.
	debezium *debeziumFormat
	lost     string
	// lacksRecords says that any partition does.
	lacksRecords bool
}

type watchedPartition struct {
	next         int64
	lastWritten  time.Time
	lacksRecords bool
}

// watchCompaction begins at some offsets. The records from there on were written after since.
func (r *reader) watchCompaction(ctx context.Context, parser *changeParser, from offsets, since time.Time) (*compactionWatch, error) {
	w := new(compactionWatch)
	settings, err := r.retention(ctx)
	if err != nil || settings != nil && !settings.compacts() {
		return w, err
	}
	for i := range parser.partitions {
		w.partitions = append(w.partitions, watchedPartition{next: from.of(i)})
	}
	w.debezium, _ = parser.changeFormat.(*debeziumFormat)
	millis, malformed := strconv.ParseInt(settings["delete.retention.ms"], 10, 64)
	if expired := time.UnixMilli(time.Now().UnixMilli() - millis); malformed == nil && since.Before(expired) {
		w.expired = expired
	}
	return w, nil
}

// note takes each offset that a partition has, and at last its end.
func (w *compactionWatch) note(partition int32, offset int64, written time.Time) {
	if w.partitions == nil {
		return
	}
	p := &w.partitions[partition]
	if offset > p.next {
		p.lacksRecords, w.lacksRecords = true, true
		if p.lastWritten.Before(w.expired) {
			w.lost = "the last sync is older than delete.retention.ms, and compaction has removed unread records, which may have been tombstones"
		}
	}
	p.next, p.lastWritten = max(p.next, offset+1), written
}

// checkKey follows note, and precedes the parsing of the record.
func (w *compactionWatch) checkKey(record *kgo.Record) {
	if w.debezium == nil || w.lost != "" || !w.partitions[record.Partition].lacksRecords || !w.debezium.mayHideChanges(record) {
		return
	}
	w.lost = fmt.Sprintf("compaction has removed unread records, and the key at offset %d of partition %d does not tell their table or row",
		record.Offset, record.Partition)
	if w.debezium.table != "" && w.debezium.hasKeyOfJob(record) {
		w.lost += ". If the topic has only one table, the sync needs no sourceTable, and nothing is lost"
	}
}
