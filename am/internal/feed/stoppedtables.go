package feed

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// FailForStoppedTables fails a run that has done all its work, if a gap has stopped the history of a table. The position
// has moved by then, so the other tables go on in the next run. mask replaces secrets.
func (f *Feed) FailForStoppedTables(r *job.Result, mask func(string) string) {
	if r.State != job.StateSucceeded || f.logRange == nil || f.logRange.Stop == nil {
		return
	}
	stop := f.logRange.Stop
	r.State, r.Reason = job.StateFailed, plugins.ReasonPosition
	r.Cause, r.Hint, r.Advice = mask(stop.Cause), stop.Hint, stop.Advice
	r.Log.StoppedTables = stop.Sources
	for i := range r.Tables {
		t := &r.Tables[i]
		if part := f.logRange.Parts[t.Table]; part != nil && part.IsStopped() {
			t.State, t.Reason, t.ExitCode = r.State, r.Reason, exitCodeOfGap(t.RowsRead > 0)
			t.Cause, t.IsIdle = mask("the history has a gap: "+part.Gap), false
			t.Hint, t.Advice = stop.Hint, stop.Advice
		}
	}
	hasSuccess := slices.ContainsFunc(r.Tables, func(t job.TableResult) bool { return t.State == job.StateSucceeded })
	r.ExitCode = exitCodeOfGap(r.RowsRead > 0 || hasSuccess)
}

// exitCodeOfGap keeps the promise of job.ExitUsage that nothing was written.
func exitCodeOfGap(mayHaveWritten bool) int {
	if mayHaveWritten {
		return job.ExitFailed
	}
	return job.ExitUsage
}
