package filetarget_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// partitioned writes text files into partitions with two buckets, by the first column.
type partitioned struct {
	*filetarget.Router
	plugins.Committer
	table filetarget.Table
	count uint64
}

func (partitioned) Begin(*plugins.Batch) {}

func (p partitioned) Group(b *plugins.Batch, row int, _ *plugins.Refusals) (filetarget.Group, error) {
	id := uint64(b.Columns[0].Ints[row])
	return filetarget.Group{Partition: fmt.Sprint("dt=1/p=", id%p.count), Prefix: fmt.Sprint(id%2, "_")}, nil
}

func (p partitioned) Plan(ctx context.Context, units []plugins.Manifest) ([]plugins.Op, error) {
	names := map[string]bool{}
	for _, unit := range units {
		for _, f := range unit.Files {
			names[f.Partition] = true
		}
	}
	var partitions []filetarget.Partition
	for _, name := range slices.Sorted(maps.Keys(names)) {
		partitions = append(partitions, filetarget.Partition{Name: name, Location: p.table.Location + "/" + name, IsLoaded: true})
	}
	plan, err := p.table.PlanPartitions(ctx, units, partitions)
	return slices.Concat(plan.Gather, plan.Publish, plan.Clean), err
}

func newPartitioned(connect fsys.Connect, dir string, count uint64) (partitioned, error) {
	config := tablefiles.NewWriterConfig()
	config.Path, config.WriteMode = dir, "overwrite"
	config.Validate()
	files, err := tablefiles.NewWriter(config, plugins.Setup{Run: "run", Log: slog.New(slog.DiscardHandler)}, func(fsys.Settings) (*fsys.Opener, error) {
		return fsys.NewOpener("file:///", map[string]fsys.Connect{"file": connect}), nil
	})
	if err != nil {
		return partitioned{}, err
	}
	table := filetarget.Table{Target: files.Target}
	return partitioned{Router: filetarget.NewRouter(table, files.Format, partitioned{count: count}, 1), Committer: table, table: table}, nil
}

// One row in each of 1,000 partitions, with 1,000 columns.
func TestRouterMemory(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	ctx, columns := t.Context(), slices.Repeat([]plugins.Column{{Name: "n", Kind: plugins.KindInt64}}, 1000)
	w, err := newPartitioned(local.Connect, t.TempDir(), 1000)
	check(err)
	defer w.Close()
	check(errors.Join(w.Prepare(ctx), w.Fence(ctx, 1, nil)))
	_, err = w.Open(ctx, plugins.Attempt{Generation: 1, Number: 1, Columns: columns, Target: columns})
	check(err)
	b := plugins.NewBatch(columns)
	for row := range int64(1000) {
		for i := range b.Columns {
			b.Columns[i].AppendInt(row)
		}
		b.EndRow(0)
	}
	before := heap()
	check(w.Write(ctx, b))
	if grown := heap() - before; grown > 32<<20 {
		t.Errorf("the router holds %d MiB", grown>>20)
	}
}

func TestTableConformance(t *testing.T) {
	newTarget := func() (*plugintest.Target, error) {
		dir := t.TempDir()
		return &plugintest.Target{
			New: func() (plugins.Writer, error) { return newPartitioned(local.Connect, dir, 3) },
			Visible: func(context.Context) (rows []string, _ error) {
				names, err := filepath.Glob(dir + "/dt=1/*/*")
				for _, name := range names {
					data, err := os.ReadFile(name)
					if err != nil {
						return nil, err
					}
					for line := range strings.FieldsSeq(string(data)) {
						rows = append(rows, plugintest.Row(strings.Split(line, "\x01")...))
					}
				}
				return rows, err
			},
		}, nil
	}
	plugintest.Run(t, plugintest.Suite{Writer: &plugintest.Writer{NewTarget: newTarget,
		Columns: []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "n", Kind: plugins.KindInt64, Nullable: true}}}})
}

func TestTableConformanceOnAnObjectStore(t *testing.T) {
	newTarget := func() (*plugintest.Target, error) {
		bucket := mem.NewBucket(mem.BucketOptions{ForgetsUploads: true})
		connect := func(context.Context, string, fsys.Login) (fsys.FS, error) { return bucket, nil }
		return &plugintest.Target{
			New: func() (plugins.Writer, error) { return newPartitioned(connect, "/t", 3) },
			Visible: func(ctx context.Context) (rows []string, _ error) {
				for p := range 3 {
					dir := fmt.Sprint("/t/dt=1/p=", p)
					files, _ := bucket.List(ctx, dir) // a partition without files has no folder
					for _, f := range files {
						data, err := fsys.ReadFile(ctx, bucket, dir+"/"+f.Name, 1<<20)
						if err != nil {
							return nil, err
						}
						for line := range strings.FieldsSeq(string(data)) {
							rows = append(rows, plugintest.Row(strings.Split(line, "\x01")...))
						}
					}
				}
				return rows, nil
			},
		}, nil
	}
	plugintest.Run(t, plugintest.Suite{Writer: &plugintest.Writer{NewTarget: newTarget, Uploads: true,
		Columns: []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "n", Kind: plugins.KindInt64, Nullable: true}}}})
}
