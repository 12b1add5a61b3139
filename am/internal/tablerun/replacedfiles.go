package tablerun

import (
	"context"

	"github.com/weft-hadoop/weft/am/internal/step"
)

// discardReplaced follows the stored result of a run that has succeeded. Until then, the old files show a successor how far the commit has come.
func (r *Run) discardReplaced(ctx context.Context) {
	target := r.committer.ReplacedDiscarder
	if target == nil || r.unchanged != nil {
		return
	}
	ctx, cancel := step.ShutdownContext(ctx, r.Spec)
	defer cancel()
	if err := target.DiscardReplaced(ctx, r.applied); err != nil {
		r.Log.Warn("the replaced files are not removed: "+err.Error(), "hint", "weft clean tries again")
	}
}
