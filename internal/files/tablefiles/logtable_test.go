package tablefiles

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestTableWithALogIsNoTarget(t *testing.T) {
	for file, want := range map[string]string{"delta_0000001_0000001_0000/bucket_00000": "ACID", "_delta_log/0.json": "Delta"} {
		w := newWorld(t)
		w.put("/t/out/"+file, "x")
		err := w.writer(w.config("/t/out", nil)).Prepare(t.Context())
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(plugins.FindingOf("", err).Hint, "hive plugin") != (want == "ACID") {
			t.Errorf("%s: %v", file, err)
		}
	}
}
