package job

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

func TestHintForTableKeepsTheNameOfAFolder(t *testing.T) {
	run := TableRun("night", "orders")
	hint := remedy.Hint("%s, or remove /lake/orders/.weft-%s/_committing.json of run %s", remedy.Resume.Of(run), run, run)
	want := "weft resume night, or remove /lake/orders/.weft-" + run + "/_committing.json of run night"
	if got := HintForTable("orders", run, hint).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
