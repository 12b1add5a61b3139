package viewfs

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/fsystest"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

const c1 = tablePrefix + "c1."

func confOf(pairs ...string) *hadoopconf.Conf {
	conf := hadoopconf.New(os.LookupEnv)
	for pair := range slices.Chunk(pairs, 2) {
		conf.Set(pair[0], pair[1], "the test")
	}
	return conf
}

// view returns viewfs://c1 and the store of all its name services. The store has the given files.
func view(t *testing.T, conf *hadoopconf.Conf, files ...string) (v, store fsys.FS) {
	t.Helper()
	store = mem.New(mem.Options{})
	for _, name := range files {
		dir := name[:strings.LastIndexByte(name, '/')]
		if err := errors.Join(fsys.MkdirAll(t.Context(), store, dir, 0o755), fsys.WriteFileExclusive(t.Context(), store, name, []byte(name), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	v, err := Connector(conf, "viewfs", map[string]fsys.Connect{"file": local.Connect,
		"hdfs": func(context.Context, string, fsys.Login) (fsys.FS, error) { return store, nil }})(t.Context(), "c1", fsys.Login{})
	if err != nil {
		t.Fatal(err)
	}
	return v, store
}

func TestConformance(t *testing.T) {
	v, _ := view(t, confOf(c1+"link./a/b", "file://"+t.TempDir()))
	fsystest.Run(t, fsystest.Env{FS: v, Dir: "/a/b", Entries: 20})
}

func TestNamesBelongToTheLongestMountPoint(t *testing.T) {
	v, _ := view(t, confOf(c1+"linkFallback", "hdfs://ns1/rest", c1+"link./data", "hdfs://ns1/one", c1+"link./data/y/z.d", "hdfs://ns2/t%20wo",
		c1+"link./file", "hdfs://ns2/t%20wo/f", tablePrefix+"c2.link./database", "hdfs://ns3/"),
		"/rest/database/f", "/rest/data/hidden", "/one/f", "/t wo/f")
	for name, want := range map[string]string{"/database/f": "/rest/database/f", "/data/f": "/one/f", "/data/y/z.d/f": "/t wo/f", "/file": "/t wo/f"} {
		if got, err := fsys.ReadFile(t.Context(), v, name, 100); err != nil || string(got) != want {
			t.Errorf("%s is %q, %v; want %s", name, got, err, want)
		}
	}
	for dir, want := range map[string]string{"/": "data/ database/ file", "/data": "f y/", "/data/y": "z.d/", "/data/y/z.d": "f"} {
		entries, err := v.List(t.Context(), dir)
		var got []string
		for _, e := range entries {
			got = append(got, e.Name+map[bool]string{true: "/"}[e.Dir])
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s has %v, %v; want %s", dir, got, err, want)
		}
	}
}

func TestMountPointsStay(t *testing.T) {
	ctx := t.Context()
	v, store := view(t, confOf(c1+"link./in/a", "hdfs://ns1/a", c1+"link./in/b", "hdfs://ns1/b", c1+"link./gone", "hdfs://ns1/gone"), "/a/f", "/b/g")
	_, missing := v.Stat(ctx, "/gone")
	_, outside := v.Stat(ctx, "/in/c")
	for _, tt := range []struct {
		err, is error
		text    string
	}{
		{v.Rename(ctx, "/in/a/f", "/in/b/f"), fsys.ErrUnsupported, "between the mount points /in/a and /in/b"},
		{v.Rename(ctx, "/in/a/f", "/in/a"), fs.ErrInvalid, "mount point"},
		{v.RemoveAll(ctx, "/in/a"), fs.ErrInvalid, "mount point"},
		{v.RemoveAll(ctx, "/in"), fs.ErrInvalid, "mount point"},
		{v.Mkdir(ctx, "/in/a", 0o755), fs.ErrExist, "mount point"},
		{v.Mkdir(ctx, "/in/c", 0o755), fs.ErrPermission, `no mount point of the mount table "c1"`},
		{fsys.Access(ctx, v, "/in", 2), fs.ErrPermission, "no mount point"},
		{outside, fs.ErrNotExist, "no mount point"},
		{missing, missing, "hdfs dfs -mkdir -p hdfs://ns1/gone"},
		{fsys.CheckOneMount(v, "/in"), nil, "/in contains the mount point /in/a"},
	} {
		if tt.err == nil || tt.is != nil && !errors.Is(tt.err, tt.is) || !strings.Contains(tt.err.Error(), tt.text) {
			t.Errorf("got %v; want %v and %q", tt.err, tt.is, tt.text)
		}
	}
	if errors.Is(missing, fs.ErrNotExist) {
		t.Errorf("a mount point without a folder looks like a new name: %v", missing)
	}
	if _, err := store.Stat(ctx, "/a/f"); err != nil {
		t.Error(err)
	}
	if err := v.RemoveAll(ctx, "/in/c"); err != nil {
		t.Errorf("nothing to remove: %v", err)
	}
}

func TestFolderAboveAMountPointIsCreatedInTheFallback(t *testing.T) {
	v, store := view(t, confOf(c1+"linkFallback", "hdfs://ns1/", c1+"link./a/b/c", "hdfs://ns2/"))
	if err := fsys.MkdirAll(t.Context(), v, "/a/b/new", 0o755); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Stat(t.Context(), "/a/b/new"); err != nil {
		t.Error(err)
	}
}

func TestOtherLinksAreRefusedWhereTheyApply(t *testing.T) {
	links := map[string]string{"/m/f": "linkMerge./m", "/n/f": "linkNfly.minReplication=2./n", "/r7/f": `linkRegex.replaceresolveddstpath:_:-#.^/r(?<n>\d)`}
	conf := confOf(c1+"linkMergeSlash", "hdfs://ns1/a", c1+"linkMerge./one", "hdfs://ns1/a")
	for _, link := range links {
		conf.Set(c1+link, "hdfs://ns1/a,hdfs://ns2/a", "the test")
	}
	v, _ := view(t, conf, "/a/f")
	for name, link := range links {
		if _, err := v.Stat(t.Context(), name); !errors.Is(err, fsys.ErrUnsupported) || !strings.Contains(err.Error(), c1+link) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, name := range []string{"/f", "/one/f"} {
		if _, err := v.Stat(t.Context(), name); err != nil {
			t.Error(err)
		}
	}
}

func TestWhichLocationsHaveATable(t *testing.T) {
	conf := confOf(c1+"link./a", "hdfs://ns2/a", c1+"link./b", "hdfs://ns1/b", c1+"link./c", "hdfs://ns1/c", tablePrefix+"default.link./a", "file:///a")
	if table, err := Load(conf, "hdfs", "c1"); table != nil || err != nil {
		t.Errorf("plain HDFS: %v, %v", table, err)
	}
	if _, err := Load(conf, "viewfs", ""); err != nil {
		t.Error(err)
	}
	if _, err := Load(conf, "viewfs", "c2"); err == nil || !strings.Contains(err.Error(), tablePrefix+"c2.link") {
		t.Errorf("unknown table: %v", err)
	}
	conf.Set("fs.hdfs.impl", "org.apache.hadoop.fs.viewfs.ViewFileSystemOverloadScheme", "the test")
	if table, err := Load(conf, "hdfs", "c1:8020"); table == nil || !slices.Equal(table.Authorities("hdfs"), []string{"ns1", "ns2"}) {
		t.Errorf("overloaded scheme: %v, %v", table, err)
	}
}
