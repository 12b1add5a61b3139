package am

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// failForStoppedTables fails a run that has done all its work, if a gap has stopped the history of a table. The position
// has moved by then, so the other tables go on in the next run.
func (m *Master) failForStoppedTables(r *job.Result) {
	if r.State != job.StateSucceeded || m.follower == nil || m.window.Stop == nil {
		return
	}
	stop := m.window.Stop
	r.State, r.Reason = job.StateFailed, plugins.ReasonPosition
	r.Cause, r.Hint = m.o.Mask(stop.Cause), stop.Hint
	r.Log.StoppedTables = stop.Sources
	r.Tables = slices.Clone(r.Tables)
	for i := range r.Tables {
		t := &r.Tables[i]
		if part := m.window.Parts[t.Table]; part != nil && part.IsStopped() {
			t.State, t.Reason, t.ExitCode = r.State, r.Reason, exitCodeOfGap(t.RowsRead > 0)
			t.Cause, t.Hint, t.IsIdle = m.o.Mask("the history has a gap: "+part.Gap), stop.Hint, false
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
