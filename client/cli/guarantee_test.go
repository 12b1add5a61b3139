package cli

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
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
	registry, err := plugins.NewRegistry(all.List(all.Needs{Files: find, Printed: io.Discard})...)
	if err != nil {
		t.Fatal(err)
	}
	e := &env{registry: registry, log: slog.New(slog.DiscardHandler)}
	for mode, want := range map[string]string{
		"append":    "guarantee   exactly-once: when all units are accepted, their files become visible one after the other\n",
		"overwrite": "guarantee   at-least-once: this file system cannot keep other runs out of the folder",
	} {
		spec, found := job.Parse("job.json", []byte(`{"weft": 1, "job": {"content": [{
			"reader": {"name": "stream", "parameter": {"rows": 10, "column": [{"name": "id", "type": "id"}]}},
			"writer": {"name": "hdfs", "parameter": {"path": "/out", "writeMode": "`+mode+`"}}}]}}`), job.LoadOptions{Registry: registry})
		if spec == nil {
			t.Fatal(found)
		}
		shown, err := e.makePlan(t.Context(), spec, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		shown.Job = spec.Masked()
		var text strings.Builder
		if err := shown.print(&text); err != nil || !strings.Contains(text.String(), want) {
			t.Errorf("%s: %v, want %q in\n%s", mode, err, want, &text)
		}
	}
}
