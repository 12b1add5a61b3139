package tablefiles

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"

	"github.com/google/go-cmp/cmp"
)

// weft clean removes a backup that a run has not deleted, and nothing else goes with it.
func TestLeftovers(t *testing.T) {
	w := newWorld(t)
	w.put("/t/out/old", "old\n")
	c := w.config("/t/out", func(c *WriterConfig) { c.WriteMode = "overwrite" })
	ops := w.commit(c, w.units(c))
	wr := w.writer(c)
	found, err := wr.Leftovers(t.Context(), ops)
	if err != nil || len(found) != 1 || found[0].Path != "/t/.weft-replaced-out/.weft-run-1" || found[0].Files != 1 || found[0].Bytes != 4 || found[0].Changed.IsZero() {
		t.Fatalf("leftovers %+v, %v", found, err)
	}
	w.put("/t/.weft-replaced-out/.weft-run-1/g9/x", "of an attempt")
	if err := wr.Clean(t.Context(), ops); err == nil || !strings.Contains(err.Error(), "g9") {
		t.Errorf("clean of a run that is not over: %v", err)
	}
	w.removeAll("/t/.weft-replaced-out/.weft-run-1/g9")
	for range 2 {
		if err := wr.Clean(t.Context(), ops); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(eight, w.rows("/t/out")); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
	if entries, err := w.fs.List(t.Context(), "/t/out"); err != nil || len(entries) != 4 {
		t.Errorf("%d entries are left, %v; want the 4 files", len(entries), err)
	}
}

// Only what the commit plan of this run names is looked at.
func TestLeftoversOfOthers(t *testing.T) {
	w := newWorld(t)
	wr := w.writer(w.config("/t/out", nil))
	for _, run := range []string{"run-1", "run-2"} {
		w.put(fmt.Sprintf("/t/out/.weft-%s/replaced/old", run), "x")
	}
	for data, want := range map[string]int{
		`{"to":"/t/out/.weft-run-1/replaced"}`:    1,
		`{"to":"/t/out/.weft-run-2/replaced"}`:    0,
		`{"to":"/t/out/.weft-run-1/out"}`:         0,
		`{"to":"t/out/.weft-run-1/replaced"}`:     0,
		`{"to":"/t/out/.weft-run-1/../replaced"}`: 0,
		`[]`: 0,
		``:   0,
	} {
		found, err := wr.Leftovers(t.Context(), []plugins.Op{{Do: "mkdir", Data: []byte(data)}})
		if err != nil || len(found) != want {
			t.Errorf("%s: %+v, %v; want %d", data, found, err, want)
		}
	}
}
