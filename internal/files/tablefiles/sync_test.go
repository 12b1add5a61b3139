package tablefiles

import (
	"fmt"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// eachSyncTarget tests a folder and a single file, with renames and with uploads. sync returns the job of a new run.
func eachSyncTarget(t *testing.T, test func(w *world, sync func(folder string, s rowsync.Settings) *WriterConfig)) {
	for name, newWorld := range map[string]func(*testing.T) *world{"renames": newWorld, "uploads": newBucketWorld} {
		for _, single := range []string{"", "a.csv"} {
			t.Run(name+" "+single, func(t *testing.T) {
				w, runs := newWorld(t), 0
				test(w, func(folder string, s rowsync.Settings) *WriterConfig {
					runs++
					w.run = fmt.Sprint("run-", runs)
					return w.config(folder, func(c *WriterConfig) { c.WriteMode, c.SingleFile, c.Sync = "sync", single, s })
				})
			})
		}
	}
}

func TestSyncFollowsACommitThatStoppedAnywhere(t *testing.T) {
	eachSyncTarget(t, func(w *world, sync func(string, rowsync.Settings) *WriterConfig) {
		for done, isLast := 0, false; !isLast; done++ {
			folder := fmt.Sprint("/t/out", done)
			for range 2 { // the first commit into the folder, and a later one
				c := sync(folder, rowsync.Settings{})
				ops := w.planOf(c, w.units(c))
				isLast = done >= len(ops)
				for _, op := range ops[:min(done, len(ops))] {
					w.must(w.writer(c).Apply(w.t.Context(), op))
				}

				c = sync(folder, rowsync.Settings{})
				w.commit(c, w.units(c))
				if rows := w.rows(folder); !slices.Equal(rows, eight) {
					w.t.Fatalf("after %d operations the next sync leaves %q", done, rows)
				}
			}
		}
	})
}

// The files of a killed commit must never look foreign.
func TestSyncStoresItsRecordBeforeItsFiles(t *testing.T) {
	eachSyncTarget(t, func(w *world, sync func(string, rowsync.Settings) *WriterConfig) {
		w.put("/t/out/a.csv", "old\n")
		c := sync("/t/out", rowsync.Settings{})
		first := w.planOf(c, w.units(c))[0]
		if *first.Changes != (plugins.Changes{Inserted: 8, Deleted: plugins.UnknownRows}) {
			w.t.Fatalf("the sync counts %+v", first.Changes)
		}
		first.Record = &plugins.RecordChange{New: `{"rows":8}`}
		w.must(w.writer(c).Apply(w.t.Context(), first))
		stored, err := w.writer(c).LoadRecord(w.t.Context())
		if rows := w.rows("/t/out"); err != nil || stored.Text != first.Record.New || len(rows) != 1 {
			w.t.Fatalf("the target has the record %q and the rows %q: %v", stored.Text, rows, err)
		}
	})
}
