package loghistory

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// progress is how many rows of a table's run may be visible.
type progress int

const (
	noRows progress = iota
	someRows
	allRows
)

// recoverUnfinishedRun brings the loaded marks up to date with a run that has not finished. It returns the tables that this run has
// left halfway.
func (h *History) recoverUnfinishedRun(ctx context.Context) (abandoned []table, _ error) {
	run, marks := h.position.Run, h.position.Marks
	if run == "" {
		return nil, nil
	}
	w, err := h.o.Root.Run(run).LogRange(ctx)
	if errors.Is(err, fs.ErrNotExist) || err == nil && w.Token != h.position.Token {
		for name, mark := range marks {
			mark.Gap = "run " + run + " has not ended, and its folder is gone"
			marks[name] = mark
		}
		return h.tables, nil
	} else if err != nil {
		return nil, err
	}
	byName := map[string]table{}
	for _, t := range h.tables {
		byName[t.name] = t
	}
	for name, part := range w.Parts {
		written := allRows
		t, isListed := byName[name]
		if part.History.Copies || part.History.Changes > 0 {
			if written, err = h.progressOf(ctx, name, part.Next.IsStaged); err != nil {
				return nil, err
			}
		}
		if written == someRows {
			part.Next.Gap = "run " + run + " may have written a part of its changes, and has not ended"
		}
		if written != noRows {
			h.moveMark(name, part.Next)
		}
		if written != someRows || !isListed {
			continue
		}
		if !t.settings.PassesGaps() {
			return nil, refusal(plugins.ReasonUnfinished, remedy.Hint("nothing was written; %s completes it. If that cannot succeed, %s",
				remedy.Resume.Of(run), h.gapHint()),
				"%s: %s", t.sourceName, part.Next.Gap)
		}
		abandoned = append(abandoned, t)
	}
	return abandoned, nil
}

// unfinishedRun returns the id of a table's run within the unfinished one.
func (h *History) unfinishedRun(name string) string {
	if name == "" {
		return h.position.Run
	}
	return job.TableRun(h.position.Run, name)
}

// progressOf fences the unfinished run of a table, so that its answer stays true.
func (h *History) progressOf(ctx context.Context, name string, isStaged bool) (progress, error) {
	folder := h.o.Root.Run(h.unfinishedRun(name))
	if result, err := folder.Result(ctx); err == nil && result.State == job.StateSucceeded {
		return allRows, nil
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	if isPlanned, err := folder.IsPlanned(ctx); !isPlanned {
		return noRows, err
	}
	journal, state, err := checkpoint.Open(ctx, folder, "run "+h.o.Run)
	if err != nil {
		return 0, err
	}
	if state.Committing || !isStaged && (state.Prepared || len(state.Splits) > 0) {
		return someRows, journal.Close()
	}
	return noRows, journal.Close()
}

// giveUp makes the targets forget the unfinished run, because they would refuse this one.
func (h *History) giveUp(ctx context.Context, tables []table) error {
	for _, t := range tables {
		err := t.spec.WithWriter(h.o.Registry, h.o.Run, h.o.Log, func(writer plugins.Writer) error {
			if tracker := abilities.OfWriter(writer).RunTracker; tracker != nil {
				return tracker.GiveUp(ctx, h.unfinishedRun(t.name))
			}
			return nil
		})
		if err != nil && plugins.ReasonOf(err) != plugins.ReasonNotFound {
			return err
		}
	}
	return nil
}
