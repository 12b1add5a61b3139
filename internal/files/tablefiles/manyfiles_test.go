package tablefiles

import (
	"context"
	"fmt"
	"io/fs"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"

	"github.com/google/go-cmp/cmp"
)

// crowded is a file system with the same files in each folder of /big.
type crowded struct {
	fsys.FS
	folders []fsys.Info
	files   int
}

func (c *crowded) Stat(ctx context.Context, name string) (fsys.Info, error) {
	if name == "/big" {
		return fsys.Info{Name: "big", Dir: true}, nil
	}
	return fsys.Info{}, fs.ErrNotExist
}

func (c *crowded) List(_ context.Context, dir string) ([]fsys.Info, error) {
	if dir == "/big" {
		return c.folders, nil
	}
	list := make([]fsys.Info, c.files)
	for i := range list {
		list[i] = fsys.Info{Name: fmt.Sprintf("part-%05d-6a1f0c52-8a3e-4a2f-b1c9-2f7e5d0c9b1e-c000.txt", i), Size: 120_000 + int64(i),
			ModTime: time.UnixMilli(1_700_000_000_000 + int64(i)*977), Owner: "hive", Group: "hadoop"}
	}
	return list, nil
}

func (c *crowded) Open(context.Context, string) (fsys.File, error) {
	return &emptyFile{}, nil
}

type emptyFile struct {
	fsys.File
	strings.Reader
}

func (e *emptyFile) Read(p []byte) (int, error) { return e.Reader.Read(p) }
func (e *emptyFile) Close() error               { return nil }

// An ApplicationMaster of 1 GiB plans a source of 2 million files: it may keep 150 bytes of
// each, in splits that no process has to hold as a whole.
func TestMemoryOfManyFiles(t *testing.T) {
	const folders, files = 40, 5_000
	c := &crowded{files: files}
	for i := range folders {
		c.folders = append(c.folders, fsys.Info{Name: fmt.Sprintf("dt=2024-01-%02d", i), Dir: true})
	}
	w := newWorld(t)
	r := w.reader("/big", nil)
	c.FS = w.fs
	r.Find = connectTo(c)
	used := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := used()
	splits, err := r.Splits(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	perFile := (used() - before) / (folders * files)
	if perFile > 150 || len(splits) < folders*files/filesource.MaxFiles {
		t.Errorf("%d splits take %d bytes a file", len(splits), perFile)
	}
	n := 0
	for _, s := range splits {
		names, err := r.Files(s)
		if err != nil {
			t.Fatal(err)
		}
		n += len(names)
	}
	if n != folders*files {
		t.Errorf("the splits have %d files of %d", n, folders*files)
	}
}

// A run that an older version planned goes on.
func TestPlansOfOlderVersions(t *testing.T) {
	w := newWorld(t)
	w.put("/t/in/f", "1,a\n2,b\n3,c\n")
	w.put("/t/in/g.gz", gzipped(t, "4,d\n"))
	r := w.reader("/t/in", nil)
	var err error
	if r.setup.Columns, err = r.Describe(t.Context()); err != nil {
		t.Fatal(err)
	}
	plain, err := w.fs.Stat(t.Context(), "/t/in/f")
	if err != nil {
		t.Fatal(err)
	}
	zipped, err := w.fs.Stat(t.Context(), "/t/in/g.gz")
	if err != nil {
		t.Fatal(err)
	}
	old := plugins.Split{Data: fmt.Appendf(nil, `{"pieces":[{"path":"hdfs://ns1/t/in/f","start":1,"end":12,"size":12,"mtime":%d},`+
		`{"path":"hdfs://ns1/t/in/g.gz","start":0,"end":0,"size":%d,"mtime":%d,"codec":"gzip"}]}`,
		plain.ModTime.UnixMilli(), zipped.Size, zipped.ModTime.UnixMilli())}
	for from, want := range map[plugins.Position][]string{"": {"2/b", "3/c", "4/d"}, "0:8": {"3/c", "4/d"}, "1:-1": {"4/d"}} {
		if diff := cmp.Diff(want, w.readSplit(r, old, from)); diff != "" {
			t.Errorf("from %q (-want +got):\n%s", from, diff)
		}
	}
}
