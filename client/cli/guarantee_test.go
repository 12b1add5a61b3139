package cli

import (
	"bytes"
	"context"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/hdfs"
)

// A plan says what the file system of the target can guarantee: here one that has neither an
// exclusive create nor a rename that refuses to replace.
func TestPlanPrintsTheGuaranteeOfAFileSystem(t *testing.T) {
	store := mem.New(mem.Options{NonExclusive: true})
	find := func(fsys.Settings) (*fsys.Opener, error) {
		return fsys.NewOpener("ftp://server", map[string]fsys.Connect{
			"ftp": func(context.Context, string, fsys.Login) (fsys.FS, error) { return store, nil },
		}), nil
	}
	writer := hdfs.New(find)
	writer.Name = "store"
	dir := t.TempDir()
	for mode, want := range map[string]string{
		"append":    "guarantee   exactly-once: when all units are accepted, their files become visible one after the other\n",
		"overwrite": "guarantee   at-least-once: this file system cannot keep other runs out of the folder",
	} {
		file := jobFile(t, `{"weft": 1, "job": {"content": [{
			"reader": {"name": "stream", "parameter": {"rows": 10, "column": [{"name": "id", "type": "id"}]}},
			"writer": {"name": "store", "parameter": {"path": "/out", "writeMode": "`+mode+`"}}}]}}`)
		var stdout, stderr bytes.Buffer
		e := &env{Options: Options{Plugins: []plugins.Plugin{writer}}, stdout: &stdout, stderr: &stderr, environ: []string{"HOME=" + dir, "WEFT_CONF_DIR=" + confDir(t, "{}")}}
		ran{e.main(t.Context(), []string{"plan", file}), stdout.String(), stderr.String()}.want(t, 0, want)
	}
}
