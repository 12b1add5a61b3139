package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
)

// The note of a run's keytabs stays as long as the run has its folder on the cluster.
func TestCleanRemovesNotesOfKeytabs(t *testing.T) {
	y, home := newFakeYARN(t), t.TempDir()
	y.ended(t, "ended", "", job.StateSucceeded, "")
	y.submit(t, "active", submit.ApplicationType)
	notes := filepath.Join(home, ".weft", "keytabs")
	if err := os.MkdirAll(notes, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, run := range []string{"active", "elsewhere", "ended"} {
		write(t, filepath.Join(notes, run+".json"), "[]")
	}
	for _, step := range []struct {
		yes  string
		left []string
	}{{"--yes=false", []string{"active.json", "elsewhere.json", "ended.json"}}, {"--yes", []string{"active.json", "elsewhere.json"}}} {
		weftAt(t, home, y.environ, "clean", "-D", "clean.runs=0s", step.yes).want(t, 0, "run ended")
		if got := names(t, notes); !slices.Equal(got, step.left) {
			t.Errorf("%s leaves %q, want %q", step.yes, got, step.left)
		}
	}
}
