package dispatch

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

func TestScheduleEndsOnlyWhenItsFileStaysAway(t *testing.T) {
	dir, start := t.TempDir(), time.Now()
	if err := os.WriteFile(filepath.Join(dir, "renovate.json"), []byte(`{"schedule": ["before 5am"]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	stored := map[string]*scheduler.Schedule{"gone.json": {At: "@daily", Zone: "UTC", InFile: true}, "installed.json": {At: "@daily", Zone: "UTC"}}
	var f fileSchedules
	for _, after := range []time.Duration{0, goneAfter, goneAfter + time.Second} {
		f.walk(dir, stored, start.Add(after))
		changes, faults := f.resolve(stored, start.Add(after))
		if _, hasEnded := changes["gone.json"]; hasEnded != (after > goneAfter) || len(changes) > 1 || len(faults) > 0 {
			t.Errorf("after %s the changes are %v, and the faults %q", after, changes, faults)
		}
	}
}
