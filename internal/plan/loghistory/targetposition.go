package loghistory

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// The record of each target names the last run that has added changes to it; see tablesync.Appends.

// TargetPosition returns what the run of one table stores in its target, and the file that notes it.
func TargetPosition(spec *job.Spec, registry *plugins.Registry, root checkpoint.Root, plan *job.Plan, w *changelog.LogRange) (checkpoint.TargetPosition, checkpoint.StoredPositionFile) {
	t := table{spec: spec, settings: spec.HistorySettings(registry), sourceName: w.Parts[spec.TableName()].Next.Source}
	p, file := t.inTarget(root)
	p.Run, p.Planned, p.Seq = plan.Run, plan.Created, plan.History.Seq
	return p, file
}

// inTarget returns the key of the table's position in the record, and the file that notes it.
func (t table) inTarget(root checkpoint.Root) (checkpoint.TargetPosition, checkpoint.StoredPositionFile) {
	key := checkpoint.Digest(job.ID(t.spec.Name), cmp.Or(t.settings.HistoryName, "default"), t.sourceName)
	return checkpoint.TargetPosition{Job: key}, root.Of(t.spec).StoredPositionFile(t.spec.Name, "history "+key)
}

func (h *History) findInTarget(ctx context.Context, t table, writer plugins.Writer) (*tablesync.Appends, tablesync.AppendsFound, error) {
	appends, err := tablesync.AppendsOf(ctx, t.spec, writer, h.o.Log)
	if err != nil {
		return nil, tablesync.AppendsFound{}, err
	}
	key, file := t.inTarget(h.o.Root)
	accepted, err := file.Read(ctx)
	if err != nil {
		return nil, tablesync.AppendsFound{}, err
	}
	found, err := appends.Find(ctx, key, accepted)
	return appends, found, err
}

// mismatch is a difference between the state folder and the record of a target.
type mismatch struct {
	gap string // "" if they agree
	// nextSeq is set if the target is ahead. It is larger than the first _seq of the run that the state folder lacks.
	nextSeq int64
}

// compareWithTarget follows recoverUnfinishedRun. isMoved says that recoverUnfinishedRun has moved the mark of the table.
func (h *History) compareWithTarget(ctx context.Context, t table, writer plugins.Writer, mark changelog.Mark, isMoved bool) (mismatch, error) {
	appends, found, err := h.findInTarget(ctx, t, writer)
	switch {
	case err != nil:
		return mismatch{}, err
	case found.Lost != nil:
		return mismatch{gap: fmt.Sprintf("%s was restored or replaced, and lacks the changes of run %s", mark.Target, job.WithoutTableRuns(found.Lost.Run))}, nil
	case found.Own == nil:
		return mismatch{}, nil
	}
	wouldRepeat := h.position.Run != "" && found.Own.Run == h.unfinishedRun(t.name) && found.Own.Planned.After(h.position.ClaimedAsOf) && !isMoved
	if found.Own.Seq < h.position.NextSeq && !wouldRepeat {
		return mismatch{}, nil
	}
	if mark.At == "" {
		if hasRows, err := appends.MayHaveRows(ctx); !hasRows { // the history begins again in an emptied target
			return mismatch{}, err
		}
	}
	return mismatch{nextSeq: found.Own.Seq + 1, gap: fmt.Sprintf("run %s has added changes to %s that the state folder does not know, so that folder was lost or restored, or it is another one",
		job.WithoutTableRuns(found.Own.Run), mark.Target)}, nil
}

// keepMismatches refuses a run whose state folder is behind a target, because the user may still have the right folder.
// Otherwise it turns each mismatch into a stored gap, which stays if the run is killed.
func (h *History) keepMismatches(marks []changelog.Mark, found []mismatch) error {
	err := h.refuseGaps(func(i int) string {
		if found[i].nextSeq == 0 {
			return ""
		}
		return marks[i].Gap
	})
	if err != nil {
		return err
	}
	for i, t := range h.tables {
		if found[i].nextSeq != 0 || found[i].gap != "" && t.settings.PassesGaps() {
			h.position.Marks[t.name] = marks[i]
			h.position.NextSeq = max(h.position.NextSeq, found[i].nextSeq)
		}
	}
	return nil
}

// acceptRestored follows the storing of the gaps. A table that gets past its gap no longer expects the lost position.
func (h *History) acceptRestored(ctx context.Context, found []mismatch) error {
	for i, t := range h.tables {
		if found[i].gap == "" || !t.settings.PassesGaps() {
			continue
		}
		_, file := t.inTarget(h.o.Root)
		if err := file.Remove(ctx); err != nil {
			return err
		}
	}
	return nil
}

// refuseRepeat is for a resumed run. It fails if a target has the changes of the log range, although the state folder says
// that it has not.
func (h *History) refuseRepeat(ctx context.Context, w *changelog.LogRange) error {
	return parallel.Each(ctx, tablesAtOnce, h.tables, func(ctx context.Context, _ int, t table) error {
		part := w.Parts[t.name]
		if part == nil || part.IsIdle {
			return nil
		}
		return t.spec.WithWriter(h.o.Registry, h.o.Run, h.o.Log, func(writer plugins.Writer) error {
			_, found, err := h.findInTarget(ctx, t, writer)
			if err != nil || found.Own == nil || found.Own.Seq < part.History.Seq {
				return err
			}
			if found.Own.Run == h.unfinishedRun(t.name) {
				if isPlanned, err := h.o.Root.Run(found.Own.Run).IsPlanned(ctx); isPlanned || err != nil {
					return err // the run of the table looks for its own rows
				}
			}
			return refusal(job.ReasonCheckpoint, "do not resume this run; the next run of the job says how to continue",
				"%s: run %s has written these changes already, so the state folder was restored", t.sourceName, job.WithoutTableRuns(found.Own.Run))
		})
	})
}
