package job

import (
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// TableResultOf returns the part of a table's result that the result of its parent has.
func TableResultOf(t *Table, r *Result) TableResult {
	result := TableResult{Table: t.Name, Target: t.Target, RunID: r.RunID, State: r.State, ExitCode: r.ExitCode, Cause: r.Cause, Reason: r.Reason,
		Facts: r.Facts, Counters: r.Counters, Changes: r.Changes, LoadedBefore: r.LoadedBefore,
		DurationMillis: r.DurationMillis, Verify: r.Verify, Range: r.Range, SyncWay: r.SyncWay, SchemaChanges: r.SchemaChanges}
	result.Hint, result.Advice = HintForTable(t.Name, r.RunID, r.Remedies()).Fields()
	return result
}

// HintForTable adapts a hint that was made for a run with one table. Its commands name the whole run. It advises no
// new run, because that would move all other tables again.
func HintForTable(table, run string, hint plugins.Advice) plugins.Advice {
	parent := WithoutTableRuns(run)
	return remedy.Edit(remedy.Map(hint, withoutTableRunsOutsidePaths), func(r remedy.Remedy) remedy.Remedy {
		if r.Run == remedy.AnyRun || r.Is(remedy.NewRun) {
			r.Run = parent
		}
		if r.Is(remedy.FromScratch, remedy.NewRun, remedy.Resubmit) {
			r.Table = table
		}
		return r
	})
}
