package sqlite

import (
	"errors"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// The engine reads a record again if another run has replaced it, so it must recognize that error.
func TestSwapOfAReplacedRecordSaysSo(t *testing.T) {
	w, err := newFile(t, "CREATE TABLE t (id integer PRIMARY KEY)").writer(`{"table": "t", "mode": "sync"}`)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	target, _ := plugins.As[plugins.SyncTarget](w)
	if err := target.SwapRecord(t.Context(), plugins.RecordChange{New: "first"}); err != nil {
		t.Fatal(err)
	}
	for _, old := range []string{"", "another"} {
		if err := target.SwapRecord(t.Context(), plugins.RecordChange{Old: old, New: "second"}); !errors.Is(err, plugins.ErrRecordChanged) {
			t.Errorf("the swap of the record %q has returned %v", old, err)
		}
	}
}
