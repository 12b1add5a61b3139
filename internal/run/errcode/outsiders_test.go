package errcode

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestOutsidersSeeNoValue(t *testing.T) {
	const value = "555-0142"
	r := &job.Result{RunID: "night", Reason: plugins.ReasonSpace, Cause: value, Hint: value, DirtySample: value,
		DirtyReasons: map[plugins.RowCode]int64{"overflow": 2}, DirtyExamples: map[plugins.RowCode]string{"overflow": value},
		Tables: []job.TableResult{{State: job.StateFailed, Cause: value}, {State: job.StateSucceeded}}}
	const counts = "; failed tables: 1 of 2; dirty rows with the code overflow: 2"
	for state, want := range map[job.State]string{job.StateFailed: Space + ": " + MeaningOf(Space) + counts,
		job.StateKilled: "the run was killed" + counts, job.StateSucceeded: ""} {
		r.State = state
		cause, hint := ForOutsiders(r)
		if cause != want || strings.Contains(hint, value) || strings.Contains(hint, "weft status night") != (want != "") {
			t.Errorf("%s: got %q and %q, want %q", state, cause, hint, want)
		}
	}
	r.State, r.Reason = job.StateKilled, job.ReasonRunTimeout
	if cause, _ := ForOutsiders(r); !strings.HasPrefix(cause, RunTimeout) {
		t.Errorf("a run that took too long says %q", cause)
	}
}
