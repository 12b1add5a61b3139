package jobledger

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// Decide calls ledger.Decide, and answers its questions. It changes nothing.
func (t *Target) Decide(ctx context.Context, h *ledger.Head, r ledger.Request) (ledger.Verdict, error) {
	loads, err := t.Ledger().LoadsFor(ctx, h, r)
	if err != nil {
		return ledger.Verdict{}, err
	}
	lost, err := t.RolledBack(ctx, loads)
	if err != nil {
		return ledger.Verdict{}, err
	}
	facts := ledger.Facts{HasArchive: h.Archived > 0, IsRolledBack: ledger.Newest(lost, r.ID) != nil,
		IsIncomplete: h.IsIncomplete, IsClosed: t.IsClosed()}
	t.allowsLocalLedger = r.Permits(question.ClosedLedger) || facts.IsClosed && t.AnswerIn(h, question.ClosedLedger.About("")) != nil
	if facts.HasLostCommit, err = t.hasLostCommit(ctx, r, ledger.Newest(loads, r.ID)); err != nil {
		return ledger.Verdict{}, err
	}
	// The rules see the ledger as a restore would have left it.
	loads = slices.DeleteFunc(slices.Clone(loads), func(l ledger.Load) bool { return lost.Has(l.Run, l.Planned) })
	facts.Loads = slices.Concat(t.Unrecorded, loads, t.labelledLoad(ctx, h, loads, r.ID))
	return t.decideByVersions(ctx, h, r, facts)
}

// hasLostCommit returns ledger.Facts.HasLostCommit. stored may be nil.
func (t *Target) hasLostCommit(ctx context.Context, r ledger.Request, stored *ledger.Load) (bool, error) {
	if !r.HasCommit || stored == nil || stored.State != ledger.Committing {
		return false, nil
	}
	return t.isCommitRolledBack(ctx, stored)
}

// isCommitRolledBack reports whether a rollback of the target has undone the rows of a commit that has not ended.
func (t *Target) isCommitRolledBack(ctx context.Context, l *ledger.Load) (bool, error) {
	asIfEnded := *l
	asIfEnded.State, asIfEnded.Counters = ledger.Committed, plugins.Counters{} // without counts, rows that never came are no loss
	lost, err := t.RolledBack(ctx, []ledger.Load{asIfEnded})
	return len(lost) > 0, err
}

// LostLoads are committed loads that a rollback of their target has undone.
type LostLoads []ledger.Load

// Has reports whether the plan of a run is among them.
func (lost LostLoads) Has(run string, planned time.Time) bool {
	return slices.ContainsFunc(lost, func(l ledger.Load) bool { return l.Run == run && l.Planned.Equal(planned) })
}

// RolledBack returns the given loads that a rollback of the target has certainly undone.
func (t *Target) RolledBack(ctx context.Context, loads []ledger.Load) (LostLoads, error) {
	if t.FindRolledBack == nil {
		return nil, nil
	}
	return t.FindRolledBack(ctx, loads)
}

func (t *Target) decide(ctx context.Context, h *ledger.Head, r ledger.Request, facts ledger.Facts) (_ ledger.Verdict, err error) {
	facts.Now = time.Now()
	facts.Answers = map[ledger.Question]bool{}
	for {
		v := ledger.Decide(r, facts)
		switch {
		case v.Action != ledger.Ask:
			return v, nil
		case v.Question.Kind == ledger.HasStoppedCommit:
			facts.Stopped, err = t.findStoppedCommit(ctx, r.Step)
			facts.Answers[v.Question] = facts.Stopped != nil
		case v.Question.Kind == ledger.HasLostLoads:
			facts.Answers[v.Question], err = t.findLostLoads(ctx, h)
		default:
			facts.Answers[v.Question], err = t.answer(ctx, v.Question.Kind, v.Other)
		}
		if err != nil {
			return v, err
		}
	}
}

// AdmitWithoutEntry asks ledger.Decide for a run that stores no entry. It returns the refusal, if there is one.
func AdmitWithoutEntry(ctx context.Context, run string, writer plugins.Writer, step ledger.Step) error {
	t := &Target{writer: abilities.OfWriter(writer)}
	r := ledger.Request{Load: ledger.Load{Run: run}, Step: step, IsNewPlan: true}
	v, err := t.decide(ctx, new(ledger.Head), r, ledger.Facts{})
	if err != nil || v.Action == ledger.Proceed {
		return err
	}
	return Refusal(r, v)
}

// findStoppedCommit looks once for each step, although a run decides several times in it.
func (t *Target) findStoppedCommit(ctx context.Context, step ledger.Step) (*ledger.StoppedCommit, error) {
	finder := t.writer.CommitFinder
	if finder == nil || slices.Contains(t.stepsWithoutStopped, step) {
		return nil, nil
	}
	stopped, err := finder.FindStoppedCommit(ctx, step)
	if stopped == nil && err == nil {
		t.stepsWithoutStopped = append(t.stepsWithoutStopped, step)
	}
	return stopped, err
}

// answer finds a fact about an entry, or about the own load if about is nil.
func (t *Target) answer(ctx context.Context, kind ledger.QuestionKind, about *ledger.Load) (bool, error) {
	switch kind {
	case ledger.IsRunning:
		if about.IsHeldBy(t.Holder) {
			return false, nil
		}
		return t.Watch().IsRunning(ctx, about)
	case ledger.HasStopped:
		isRunning, isKnown := about.Holder.IsRunning()
		return isKnown && !isRunning, nil
	case ledger.IsTargetEmpty:
		if about != nil {
			return t.hasLost(ctx, about.Counters.RowsWritten)
		}
		return t.IsEmpty(ctx)
	case ledger.HasVisibleRows:
		return t.hasVisibleRows(ctx, about)
	case ledger.HasAcceptedRows:
		return t.hasAcceptedRows(ctx, about), nil
	case ledger.HasAddedAllRows:
		return t.hasAddedAllRows(ctx, about)
	case ledger.HasLoadedFiles:
		return t.hasLoadedFiles(ctx)
	case ledger.WouldDouble:
		return t.wouldDouble(ctx, about)
	case ledger.HasRunSucceeded:
		if t.HasRunSucceeded == nil {
			return false, nil
		}
		return t.HasRunSucceeded(ctx, about)
	case ledger.IsRunIncomplete:
		return t.IsRunIncomplete(ctx, about)
	case ledger.HasSameRows:
		return t.Spec.SourceComparer(t.Registry, t.Run, nil, t.Log).Overlap(ctx, about.Selection) == plugins.LikelyOverlap, nil
	case ledger.IsOvertaken:
		saved, err := ReadSaved(about.Saved)
		if err != nil || saved.Plan == nil || !SharesPositions(t.Spec) || t.IsOvertaken == nil {
			return false, err
		}
		return t.IsOvertaken(ctx, saved.Plan)
	case ledger.IsPublished, ledger.IsStaged:
		status, err := t.commitStatus(ctx, about)
		return kind == ledger.IsPublished && status.IsPublished || kind == ledger.IsStaged && status.IsStaged, err
	}
	return false, &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("the question %q has no answer", kind)}
}

// IsEmpty reports whether the target has no rows, or is missing. It is false if the account may not look.
func (t *Target) IsEmpty(ctx context.Context) (bool, error) { return t.hasLost(ctx, 0) }

// hasLost is IsEmpty, but also true if the target has lost most of the rows that a run has written.
func (t *Target) hasLost(ctx context.Context, written int64) (isEmpty bool, _ error) {
	// A receiver takes single files away, and those on a file server.
	isDelivery := t.writer.LedgerKeeper != nil && t.Home.IsRemoved == nil && plugins.TargetInfoOf(t.writer).Folder != nil
	if isDelivery || t.FollowsClock {
		return false, nil
	}
	err := t.withWriter(t.Run, nil, func(writer *abilities.Writer) (err error) { // a writer with the plan would skip its own files
		if finder := writer.MissingFinder; finder != nil {
			name, err := finder.FindMissing(ctx)
			isEmpty = name != ""
			if isEmpty || err != nil {
				return err
			}
		}
		if info := plugins.TargetInfoOf(writer); info.FindRows != nil {
			isEmpty, err = info.IsWiped(ctx)
		}
		if !isEmpty && err == nil {
			isEmpty, err = HasLostMostRows(ctx, t.Spec, writer, written)
		}
		return err
	})
	switch plugins.ReasonOf(err) {
	case plugins.ReasonNotFound:
		return true, nil
	case plugins.ReasonPermission, plugins.ReasonConfig, plugins.ReasonSchema:
		return false, nil
	}
	return isEmpty && err == nil, err
}

func (t *Target) hasVisibleRows(ctx context.Context, l *ledger.Load) (hasRows bool, _ error) {
	err := t.withWriter(l.Run, &job.Plan{Created: l.Planned}, func(writer *abilities.Writer) error {
		hasCheckpoints := writer.Checkpointer != nil && (t.Checkpoints != nil || writer.LedgerKeeper == nil)
		if hasCheckpoints && l.State != ledger.GivenUp {
			if hasCommitted, err := writer.Checkpointer.HasCheckpoints(ctx); !hasCommitted || err != nil {
				return err
			}
		}
		if hasCheckpoints && plugins.DeliveryOf(writer).AddsDirectly() { // the job may have another mode now
			rows, err := writer.Checkpointer.Remains(ctx)
			hasRows = rows != ""
			return err
		}
		isEmpty, err := t.IsEmpty(ctx)
		hasRows = !isEmpty
		return err
	})
	return hasRows, err
}

// hasAcceptedRows is false if it needs the folder of that run, and cannot read it.
func (t *Target) hasAcceptedRows(ctx context.Context, l *ledger.Load) bool {
	if l.Counters.RowsWritten > 0 {
		return true
	}
	state, err := checkpoint.ReadState(ctx, t.Root.Run(l.Run))
	hasRows := func(u plugins.Manifest) bool { return u.Counters.RowsWritten > 0 }
	return err == nil && slices.ContainsFunc(state.Units(math.MaxInt32), hasRows)
}

// hasAddedAllRows looks for the rows of a stopped commit. It is false while the target has checkpoints of that run, because
// the writer then judges by them. For files it is false without the folder of that run, which has their names.
func (t *Target) hasAddedAllRows(ctx context.Context, l *ledger.Load) (hasRows bool, _ error) {
	if isEmpty, err := t.IsEmpty(ctx); isEmpty || err != nil || !t.hasAcceptedRows(ctx, l) {
		return false, err
	}
	if isRolledBack, err := t.isCommitRolledBack(ctx, l); isRolledBack || err != nil {
		return false, err
	}
	var ops []plugins.Op
	if commit, err := t.Root.Run(l.Run).Commit(ctx); err == nil {
		ops = commit.Ops
	}
	err := t.withWriter(l.Run, &job.Plan{Created: l.Planned}, func(writer *abilities.Writer) error {
		if writer.Checkpointer != nil {
			if hasCheckpoints, err := writer.Checkpointer.HasCheckpoints(ctx); hasCheckpoints || err != nil {
				return err
			}
		}
		info := plugins.TargetInfoOf(writer)
		if info.Delivery.MovesFiles && ops == nil {
			return nil
		}
		rows, err := info.Duplicates(ctx, ops)
		if info.Delivery.MovesFiles { // a folder reports only the files of the commit that it lacks
			hasRows = rows == ""
		} else {
			hasRows = rows != ""
		}
		return err
	})
	return hasRows, err
}

func (t *Target) wouldDouble(ctx context.Context, l *ledger.Load) (doubles bool, _ error) {
	if isEmpty, err := t.IsEmpty(ctx); isEmpty || err != nil {
		return false, err
	}
	saved, err := ReadSaved(l.Saved)
	if err != nil {
		return false, err
	}
	err = t.withWriter(t.Run, nil, func(writer *abilities.Writer) error {
		info := plugins.TargetInfoOf(writer)
		var ops []plugins.Op
		if saved.Commit != nil {
			ops = saved.Commit.Ops
		}
		if info.Delivery.MovesFiles && ops == nil { // nothing tells whether its files were merged into others
			doubles = true
			return nil
		}
		rows, err := info.Duplicates(ctx, ops)
		doubles = rows != ""
		return err
	})
	return doubles, err
}

func (t *Target) commitStatus(ctx context.Context, about *ledger.Load) (status commitstatus.Status, err error) {
	ask := func(writer *abilities.Writer) (err error) {
		if reporter := writer.CommitReporter; reporter != nil {
			status, err = reporter.CommitStatus(ctx)
		}
		return err
	}
	if about == nil {
		err = ask(t.writer)
	} else {
		err = t.withWriter(about.Run, &job.Plan{Created: about.Planned}, ask)
	}
	return status, err
}
