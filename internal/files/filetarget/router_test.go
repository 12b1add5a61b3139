package filetarget_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// recordedGroups is a Destination for one open file. It keeps the first column of each group.
type recordedGroups struct {
	group          filetarget.Group
	ids            map[filetarget.Group][]int64
	files, batches int
}

func (*recordedGroups) Open(context.Context, plugins.Attempt) error { return nil }
func (*recordedGroups) CheckFence(context.Context) error            { return nil }
func (*recordedGroups) UnitBytes() int64                            { return 0 }
func (*recordedGroups) Discard([]plugins.File) error                { return nil }

func (r *recordedGroups) NewWriter(plugins.Attempt) (filetarget.GroupWriter, error) { return r, nil }

func (r *recordedGroups) BeginGroup(g filetarget.Group) { r.group = g }

func (r *recordedGroups) EndGroup(context.Context) ([]plugins.File, error) {
	r.files++
	return nil, nil
}

func (r *recordedGroups) Write(_ context.Context, b *plugins.Batch) error {
	r.batches++
	r.ids[r.group] = append(r.ids[r.group], b.Columns[0].Ints...)
	for row, id := range b.Columns[0].Ints {
		if got := string(b.Columns[1].Bytes(row)); got != textOfRow(id) {
			return fmt.Errorf("row %d has the text %q", id, got)
		}
	}
	return nil
}

func textOfRow(id int64) string { return fmt.Sprint(id, strings.Repeat("x", 500)) }

// The rows take turns among the partitions, and are too many for the memory of the router.
func TestScatteredRowsReachTheirFilesInWholeBatches(t *testing.T) {
	const rows, batchRows = 40_000, 1000
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	columns := append([]plugins.Column{{Name: "id", Kind: plugins.KindInt64}}, slices.Repeat([]plugins.Column{{Name: "s", Kind: plugins.KindString, Nullable: true}}, 30)...)
	config := tablefiles.NewWriterConfig()
	config.Path = t.TempDir()
	config.Validate()
	files, err := tablefiles.NewWriter(config, plugins.Setup{Run: "run", Log: slog.New(slog.DiscardHandler)}, func(fsys.Settings) (*fsys.Opener, error) {
		return fsys.NewOpener("file:///", nil), nil
	})
	check(err)
	for _, partitions := range []int{4, 500, 5000} {
		got := &recordedGroups{ids: map[filetarget.Group][]int64{}}
		router := filetarget.NewRouterInto(got, files.Format, partitioned{count: uint64(partitions)}, 1)
		_, err := router.Open(t.Context(), plugins.Attempt{Columns: columns, Target: columns})
		check(err)
		b := plugins.NewBatch(columns)
		for id := range int64(rows) {
			b.Columns[0].AppendInt(id)
			b.Columns[1].AppendString(textOfRow(id))
			for i := 2; i < len(columns); i++ {
				b.Columns[i].AppendNull()
			}
			if b.EndRow(0); b.Rows == batchRows {
				check(router.Write(t.Context(), b))
				b.Reset(columns)
			}
		}
		_, err = router.Seal(t.Context(), plugins.Unit{})
		check(err)
		check(router.Close())
		if got.files != partitions || len(got.ids) != partitions || got.batches > partitions+rows/batchRows {
			t.Errorf("%d partitions: %d groups have %d files from %d batches", partitions, len(got.ids), got.files, got.batches)
		}
		for group, ids := range got.ids {
			var want []int64
			for id := ids[0] % int64(partitions); id < rows; id += int64(partitions) {
				want = append(want, id)
			}
			if group.Partition != fmt.Sprint("dt=1/p=", want[0]) || !slices.Equal(ids, want) {
				t.Fatalf("%s has the rows %v", group.Partition, ids)
			}
		}
	}
}
