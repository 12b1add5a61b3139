package job

import "strings"

// TableResultOf returns the part of a table's result that the result of its parent has.
func TableResultOf(t *Table, r *Result) TableResult {
	return TableResult{Table: t.Name, Target: t.Target, RunID: r.RunID, State: r.State, ExitCode: r.ExitCode, Cause: r.Cause, Reason: r.Reason,
		Hint: HintForTable(t.Name, r.RunID, r.Hint), Counters: r.Counters, Changes: r.Changes,
		DurationMillis: r.DurationMillis, Verify: r.Verify, Range: r.Range, SyncWay: r.SyncWay, SchemaChanges: r.SchemaChanges}
}

// HintForTable rewrites a hint that was made for a run with one table. Its commands name the whole run. It advises no
// new run, because that would move all other tables again.
func HintForTable(table, run, hint string) string {
	parent := WithoutTableRuns(run)
	again := "--from-scratch --table " + ShellWord(table)
	return strings.NewReplacer("--from-scratch", again, "resume RUN", "resume "+parent,
		"start a new run", "start this table again (weft resume "+parent+" "+again+")",
		"under a new --run-id", "with only this table, under a new --run-id",
	).Replace(WithoutTableRuns(hint))
}
