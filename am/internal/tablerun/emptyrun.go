package tablerun

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// countDeadline limits a look at the target that the run can do without.
const countDeadline = 30 * time.Second

// countRemoved notes whether the job of another tool removes anything. Such a job has no guard against mass deletes, so it
// gets a warning. It must precede Prepare, which may remove the rows.
func (r *Run) countRemoved(ctx context.Context) {
	target := plugins.TargetInfoOf(r.committer)
	if !r.Spec.IsOfOtherTool() || target.CountRemoved == nil || target.Removal.Extent == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, countDeadline)
	defer cancel()
	if n, err := target.CountRemoved(ctx, 1); err == nil {
		r.removed = n
	}
}

// warnOfEmptyRun tells what a successful run without rows has done to the old rows, unless a person has allowed that.
func (r *Run) warnOfEmptyRun(rows plugins.Counters) {
	removal := plugins.RemovalOf(r.committer)
	switch {
	case rows.RowsWritten > 0 || r.removed == 0 || removal.Extent == "":
	case removal.Extent == plugins.RemovesPartitions:
		r.warnOfKeptPartitions(removal)
	case r.Spec.IsOfOtherTool():
		verb := " has"
		if r.removed < 0 {
			verb = " may have"
		}
		r.Log.Warn("the run has written 0 rows, and the setting "+removal.Key+verb+" removed the old rows of the target", "subject", "writer",
			"hint", "check the source and the reader's condition; with --fail-on-empty such a run leaves the target as it is")
	}
}

// warnOfKeptPartitions says that a run without rows has not emptied the partition that it was meant to replace. It is usual
// that a job finds no new rows or files, and the scripts around other tools expect no warning.
func (r *Run) warnOfKeptPartitions(removal plugins.Removal) {
	if r.Spec.IsOfOtherTool() || r.plan.SourceKey != "" || r.plan.NewFiles != nil {
		return
	}
	r.Log.Warn("the run has written 0 rows, so "+removal.Key+" has replaced no partition, and all old rows stay", "subject", "writer",
		"hint", remedy.Hint("to empty one day, give the job a partition such as dt=2026-03-01, and %s", remedy.Writer("writeMode", "overwrite")))
}
