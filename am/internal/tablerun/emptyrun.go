package tablerun

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// countDeadline limits the look at the target. Its answer only decides a warning.
const countDeadline = 30 * time.Second

// countRemoved notes whether the target has anything that the run removes. It must precede Prepare, which
// may remove it.
func (r *Run) countRemoved(ctx context.Context) {
	target := plugins.TargetInfoOf(r.committer)
	if target.CountRemoved == nil || target.Removal.Extent == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, countDeadline)
	defer cancel()
	if n, err := target.CountRemoved(ctx, 1); err == nil {
		r.removed = n
	}
}

// warnOfEmptyRun says that a successful run has removed rows and has put none in their place.
func (r *Run) warnOfEmptyRun(rows plugins.Counters) {
	removal := plugins.RemovalOf(r.committer)
	if rows.RowsWritten > 0 || r.removed == 0 || removal.Extent == "" {
		return
	}
	if removal.Extent == plugins.RemovesPartitions {
		r.warnOfKeptPartitions(removal)
		return
	}
	text := "the run has read 0 rows, and "
	if rows.RowsRead > 0 {
		text = "the run has written 0 rows, and "
	}
	switch {
	case r.changes != nil:
		text += "the sync has deleted " + phrase.Plural(int(r.changes.Deleted), "row") + " from the target"
	case removal.Extent == plugins.RemovesOthers:
		text += removal.Key + " has put the target in the place of others"
	case r.removed < 0:
		text += removal.Key + " may have removed existing rows or files from the target"
	default:
		text += removal.Key + " has removed existing rows or files from the target"
	}
	r.Log.Warn(text, "subject", "writer", "hint", "check the source and the reader's condition; with --fail-on-empty such a run leaves the target as it is")
}

// warnOfKeptPartitions says that a run without rows has not emptied the partition that it was meant to replace. It is usual
// that a job finds no new rows or files, and the scripts around other tools expect no warning.
func (r *Run) warnOfKeptPartitions(removal plugins.Removal) {
	if r.Spec.Dialect != plugins.DialectNative || r.plan.SourceKey != "" || r.plan.NewFiles != nil || r.Spec.FrontEnd() == remedy.Sqoop {
		return
	}
	r.Log.Warn("the run has written 0 rows, so "+removal.Key+" has replaced no partition, and all old rows stay", "subject", "writer",
		"hint", remedy.Hint("to empty one day, give the job a partition such as dt=2026-03-01, and %s", remedy.Writer("writeMode", "overwrite")))
}
