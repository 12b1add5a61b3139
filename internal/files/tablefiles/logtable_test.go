package tablefiles

import (
	"strings"
	"testing"
)

func TestTableWithALogIsNoTarget(t *testing.T) {
	for file, want := range map[string]string{"delta_0000001_0000001_0000/bucket_00000": "ACID", "_delta_log/0.json": "Delta"} {
		w := newWorld(t)
		w.put("/t/out/"+file, "x")
		if err := w.writer(w.config("/t/out", nil)).Prepare(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", file, err)
		}
	}
}
