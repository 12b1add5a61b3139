package hdfs

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestManyTables(t *testing.T) {
	names := slices.DeleteFunc(plugintest.AwkwardNames(), func(name string) bool { return strings.ContainsAny(name, "/") || name == ".." })
	for _, c := range []struct{ path, file string }{{"", "%s.txt"}, {"/", "%s/part-0"}, {"/*.txt", "%s.txt"}, {"/in_{table}/dt=1", "in_%s/dt=1/part-0"}} {
		dir := t.TempDir()
		for i, name := range names {
			for _, file := range []string{fmt.Sprintf(c.file, name), "_SUCCESS", ".weft-run/part-0", "late.txt.part"} {
				file = filepath.Join(dir, file)
				if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(file, fmt.Appendln(nil, i), 0o644); err != nil {
					t.Fatal(err)
				}
			}
		}
		plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: New(onDisk), Dialect: plugins.DialectNative, Names: names, Refused: []string{"t_*", "t_?"},
			Reader: fmt.Sprintf(`{"path": "file://%s%s", "column": ["*"]}`, dir, c.path), Writer: fmt.Sprintf(`{"path": "file://%s/out"}`, dir)}})
	}
}

func TestEachTableHasFilesOfItsOwn(t *testing.T) {
	for want, settings := range map[string]tablefiles.TargetSettings{
		"/out/t":         {Path: "/out/"},
		"/out/shop/t/dt": {Path: "/out/{schema}/{table}/dt"},
		"/out/t.csv":     {Path: "/out", SingleFile: "{table}.csv"},
		"/out/t/all.csv": {Path: "/out", SingleFile: "all.csv"},
		"/out/x_t":       {Path: "/out", FileName: "x_{table}", FileNameIsFolder: true},
		"/datax/t":       {Path: "/datax", FileName: "{table}"}, // truncate would remove the files of t_2 too
	} {
		if _, got, err := settings.Target(plugins.Table{Schema: "shop", Name: "t"}); got != want {
			t.Errorf("%+v: %q and %v, want %q", settings, got, err, want)
		}
	}
}
