package tablerun

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// plan.Make finds the answers to the refusals of a plan. This file finds those for the other guards of a table.

// withLedger calls use unless the job has no ledger. It shares the connection of the writer.
func (t *Target) withLedger(ctx context.Context, use func(*jobledger.Target) error) error {
	o := jobledger.Options{Spec: t.Spec, Registry: t.Registry, Run: t.ID, Root: t.Root, Plan: t.Plan, Log: t.Log}
	opened, err := jobledger.Open(ctx, o, t.Writer)
	if opened == nil {
		return err
	}
	return use(opened)
}

// Ask returns nil if a person has answered the question, and otherwise the refusal with that question.
func (t *Target) Ask(ctx context.Context, q question.Question, refusal error) error {
	choice, err := t.findAnswer(ctx, q)
	if err != nil {
		return err
	}
	if choice == nil {
		return q.Mark(refusal)
	}
	t.accepted = append(t.accepted, *choice)
	return nil
}

// findAnswer returns nil if nobody has answered the question. It returns only errors that can pass, because a refusal says
// more than a closed ledger.
func (t *Target) findAnswer(ctx context.Context, q question.Question) (choice *question.Choice, _ error) {
	err := t.withLedger(ctx, func(l *jobledger.Target) (err error) {
		choice, err = l.FindAnswer(ctx, q)
		return err
	})
	if err != nil && plugins.ClassOf(err) == plugins.Transient {
		return nil, err
	}
	return choice, nil
}

// ask is Target.Ask for a step that does not retry by itself.
func (r *Run) ask(ctx context.Context, q question.Question, refusal error) (verdict error) {
	err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "look for an answer", func(ctx context.Context) error {
		verdict = r.target.Ask(ctx, q, refusal)
		if question.Of(verdict) != nil {
			return nil
		}
		return verdict
	})
	if err != nil {
		return err
	}
	return verdict
}

// findStartWithAnswer is increment.FindStart. After a refusal that a person has answered, it searches again with that answer.
func (r *Run) findStartWithAnswer(ctx context.Context, o increment.Options) (*increment.StartPoint, error) {
	found, refusal := increment.FindStart(ctx, o)
	q := question.Of(refusal)
	if q == nil {
		return found, refusal
	}
	choice, err := plan.FindAnswer(ctx, plan.Options{Spec: r.Spec, Run: r.ID, Registry: r.Registry, Root: &r.Root, Log: r.Log}, *q)
	if choice == nil {
		return nil, cmp.Or(err, refusal)
	}
	o.Spec = o.Spec.Accepting(*choice)
	return increment.FindStart(ctx, o)
}

// commitPastDeletedRows is commitUnits. If that misses rows in a target that is drained on purpose, it commits without them.
func (r *Run) commitPastDeletedRows(ctx context.Context) error {
	refusal := r.commitUnits(ctx)
	q := question.Of(refusal)
	if q == nil || q.Kind != question.DeletedRows {
		return refusal
	}
	if err := r.ask(ctx, *q, refusal); err != nil {
		return err
	}
	if err := retry.Insist(ctx, r.Log, step.PrepareDeadline, "accept the deleted rows", r.committer.RunTracker.AcceptDeleted); err != nil {
		return err
	}
	return r.commitUnits(ctx)
}

// accepted returns the answers that the run has used.
func (r *Run) accepted() []question.Choice {
	if r.target == nil || r.plan == nil {
		return nil
	}
	return slices.Concat(r.plan.Accepted, r.target.accepted)
}

// endAnswers follows the success of the run, so that a later danger is refused again.
func (r *Run) endAnswers(ctx context.Context) {
	if len(r.accepted()) == 0 {
		return
	}
	ctx, cancel := step.ShutdownContext(ctx, r.Spec)
	defer cancel()
	if err := r.target.withLedger(ctx, func(l *jobledger.Target) error { return l.EndAnswers(ctx) }); err != nil {
		r.Log.Warn("the answer that this run has used may let the next run pass too: "+err.Error(), "subject", "writer")
	}
}
