package clean

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// With the setting clean.auto, each start of a job cleans the old runs of that job. Nobody looks at the result, so it keeps
// more than weft clean does:
//
//	a run that has succeeded   is packed, so that a scheduler that repeats its id moves no old rows again
//	a failed sync              is removed, because the next sync needs nothing of it
//	another failed run         stays, because only its folder knows which rows it has written

// autoCleanDeadline limits how long a start is delayed. The next start goes on.
const autoCleanDeadline = 2 * time.Minute

// ownRuns selects the earlier runs of one job.
type ownRuns struct {
	// spec is the job with its secrets. The cleaning logs in with the keytab that it names.
	spec    *job.Spec
	current string
	// isOfOldTool says that no caller repeats the id that weft has made for a run.
	isOfOldTool bool
}

// mayBeRepeated reports whether a scheduler may give the id of a run again.
func (o *ownRuns) mayBeRepeated(ctx context.Context, folder checkpoint.Folder) bool {
	if !o.isOfOldTool {
		return true
	}
	spec, err := folder.Spec(ctx)
	return err != nil || !spec.Start.HasLedger() || spec.Start.IsNamed
}

// has reports whether the setting may clean a run. A copy may have the name of the sync that needs its record.
func (o *ownRuns) has(ctx context.Context, run string, folder checkpoint.Folder) bool {
	spec, err := folder.Spec(ctx)
	return err == nil && run != o.current && spec.Name == o.spec.Name && spec.OnlySyncs() == o.spec.OnlySyncs()
}

// AfterStart cleans the old runs of a job that has just started, if the site has clean.auto. A failure only leaves some
// files.
func AfterStart(ctx context.Context, op *operation.Op, spec *job.Spec, run *runhandle.Run, isOfOldTool bool) {
	if !op.Site.Clean.Auto {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, autoCleanDeadline)
	defer cancel()
	own := &ownRuns{spec: spec, current: run.ID, isOfOldTool: isOfOldTool}
	report, err := cleanPlace(ctx, op.Env, run.At, true, own)
	if err != nil {
		if !errors.Is(ctx.Err(), context.Canceled) {
			op.Log.Warn("old runs of the job are not cleaned: "+err.Error(), "hint", "weft clean tries it for all jobs")
		}
		return
	}
	runs := 0
	for _, item := range report.Removed {
		if item.What == "run" {
			runs++
		}
	}
	if runs > 0 {
		op.Step("clean.auto has cleaned %s of this job", phrase.Plural(runs, "old run"))
	}
	for _, item := range report.Kept {
		if item.What == "run" && !isOfOldTool { // all tasks of a scheduler may share one name
			op.Step("clean.auto keeps the old run %s: %s", item.Run, item.Why)
		}
	}
}
