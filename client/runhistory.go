package client

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/timeline"
)

// History is what a run remembers of its course: Samples of its rate, Spans of its attempts or tables, its Faults,
// its Masters, and what it was LimitedBy. It has no values of rows.
type History = timeline.History

// History returns the history as the run has last stored it, which is at most 30 seconds ago. It is empty if the run
// has none.
func (r *Run) History(ctx context.Context) (h *History, err error) {
	op := r.begin()
	defer op.end(&err)
	err = op.withRoot(ctx, r.at, func(root checkpoint.Root) (err error) {
		if h, err = root.Run(r.ID).History(ctx); errors.Is(err, fs.ErrNotExist) || errors.Is(err, checkpoint.ErrCorrupt) {
			h, err = new(History), nil
		}
		return err
	})
	return h, err
}

// Spec returns the job of the run, with the settings that resumes have changed.
func (r *Run) Spec(ctx context.Context) (masked *Spec, err error) {
	err = r.withFolder(ctx, func(whole *openRun) error {
		changes, err := whole.folder.Changes(ctx)
		masked = (*Spec)(changes.Over(whole.spec).Masked())
		return err
	})
	return masked, err
}
