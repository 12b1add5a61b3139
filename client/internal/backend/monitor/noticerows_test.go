package monitor

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestNoticeOfASyncHasItsChanges(t *testing.T) {
	end := ending{result: &job.Result{Changes: &plugins.Changes{Updated: 2, Unchanged: 90}}}
	if lines := end.notice(job.EventRecovery).lines(); !slices.Contains(lines, "Rows: 0 inserted, 2 updated, 0 deleted") {
		t.Errorf("the notice is %q", lines)
	}
}
