package loghistory

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// loadOwn refuses a log range after which another run has begun.
func (h *History) loadOwn(ctx context.Context, w *changelog.LogRange) error {
	if err := h.load(ctx); err != nil || h.position.Token == w.Token {
		return err
	}
	return refusal(job.ReasonCheckpoint, "do not resume this run; the next run of the job continues the history",
		"a later run of job %s has taken over the changes of this one", h.o.Spec.Name)
}

// Claim precedes the first row of each generation. The run folder has the log range.
func (h *History) Claim(ctx context.Context, w *changelog.LogRange) error {
	if err := h.loadOwn(ctx, w); err != nil {
		return err
	}
	h.position.Run, h.position.ClaimedAsOf = h.o.Run, w.Ended.UTC()
	if !h.hasBegun {
		if err := h.refuseRepeat(ctx, w); err != nil {
			return err
		}
	}
	for _, part := range w.Parts {
		h.position.NextSeq = max(h.position.NextSeq, part.History.Seq+2*(w.Changes+1))
		if part.Gap != "" {
			h.o.Log.Warn("the history of "+part.Next.Source+" has a gap: "+part.Gap, "subject", "reader")
			weaker.Report(h.o.Log, weaker.Gap)
		}
	}
	return h.store(ctx)
}

// Finish follows the success of all tables. It may be repeated.
func (h *History) Finish(ctx context.Context, w *changelog.LogRange) error {
	return h.withLog(ctx, func(log cdc.Log) error {
		if err := h.ruleOutOverlaps(ctx, log, w); err != nil {
			return err
		}
		if err := noteEndOfCopies(ctx, log, w); err != nil {
			return err
		}
		if err := h.loadOwn(ctx, w); err != nil {
			return err
		}
		for name, mark := range h.position.Marks {
			mark.IsLeftOut = mark.IsLeftOut || h.tables[0].settings.PassesGaps()
			h.position.Marks[name] = mark
		}
		for _, t := range h.tables {
			if err := h.noteFilled(ctx, t, w.Parts[t.name]); err != nil {
				return err
			}
			h.moveMark(t.name, w.Parts[t.name].Next)
		}
		h.position.Run, h.position.Begun = "", ""
		if p := h.position; p.End != w.End {
			p.EndBefore, p.End = p.End, w.End
		}
		if err := h.store(ctx); err != nil {
			return err
		}
		if err := log.Confirm(ctx, w.End); err != nil {
			return err
		}
		return h.o.Spec.Spool.Remove(ctx)
	})
}

// noteEndOfCopies sets Mark.Seen of the copied tables.
func noteEndOfCopies(ctx context.Context, log cdc.Log, w *changelog.LogRange) (err error) {
	var seen cdc.Position
	for _, part := range w.Parts {
		if !part.History.Copies {
			continue
		}
		if seen == "" {
			if seen, err = log.End(ctx); err != nil {
				return err
			}
		}
		part.Next.Seen = seen
	}
	return nil
}

// moveMark stores no mark for a table that has not begun.
func (h *History) moveMark(name string, next *changelog.Mark) {
	if next.At != "" {
		h.position.Marks[name] = *next
	}
}

// ruleOutOverlaps finds the tables without a key that have not changed during their copies.
func (h *History) ruleOutOverlaps(ctx context.Context, log cdc.Log, w *changelog.LogRange) error {
	var starts []changelog.Start
	for _, t := range h.tables {
		if w.Parts[t.name].Next.MayOverlap {
			starts = append(starts, changelog.Start{Name: t.name, Shards: []cdc.Table{t.source}, From: w.End})
		}
	}
	if len(starts) == 0 {
		return nil
	}
	since, err := changelog.Capture(ctx, log, h.o.Spec.Spool, starts)
	if err != nil {
		return err
	}
	for name, part := range since.Parts {
		w.Parts[name].Next.MayOverlap = part.Changes > 0 || part.Gap != ""
	}
	return nil
}

// noteFilled sets Mark.IsFilled, so that a later run notices a target that was dropped.
func (h *History) noteFilled(ctx context.Context, t table, part *changelog.Part) error {
	if part.IsIdle || part.IsStopped() || part.Next.IsFilled || h.o.Spec.Binlog != nil {
		return nil
	}
	return t.spec.WithWriter(h.o.Registry, h.o.Run, h.o.Log, func(writer plugins.Writer) error {
		info := plugins.TargetInfoOf(writer)
		if info.FindRows == nil || info.Target.Partition != "" {
			return nil
		}
		filled, err := info.FindRows(ctx)
		part.Next.IsFilled = filled != ""
		return err
	})
}
