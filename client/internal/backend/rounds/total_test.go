package rounds

import (
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestTotalCountsEachRoundOnce(t *testing.T) {
	began := time.Now()
	at := func(seconds time.Duration) time.Time { return began.Add(seconds * time.Second) }
	written := func(rows int64) *job.Result { return &job.Result{Counters: plugins.Counters{RowsWritten: rows}} }

	copies := newTotal(false, began)
	copies.end("a", written(10), at(1))
	copies.end("b", written(3), at(2))
	copies.end("b", written(5), at(3)) // it was resumed
	if got := copies.with("b", nil, 5, at(5)); *got != (job.RoundTotal{RowsWritten: 15, RowsPerSecond: 3}) {
		t.Errorf("the copies have %+v", got)
	}

	syncs := newTotal(true, began)
	syncs.end("a", &job.Result{Changes: &plugins.Changes{Inserted: 600}}, at(1))
	syncs.end("b", written(7), at(40)) // it has failed with staged rows
	got := syncs.with("c", &plugins.Changes{Updated: 90, Deleted: 30}, 90, at(100))
	if *got.Changes != (plugins.Changes{Inserted: 600, Updated: 90, Deleted: 30}) || got.RowsWritten != 0 || got.RowsPerSecond != 2 {
		t.Errorf("the syncs have %+v with %+v", got, got.Changes)
	}
}
