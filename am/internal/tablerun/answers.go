package tablerun

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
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
	var choice *question.Choice
	err := t.withLedger(ctx, func(l *jobledger.Target) (err error) {
		choice, err = l.FindAnswer(ctx, q)
		return err
	})
	if err != nil && plugins.ClassOf(err) == plugins.Transient { // of any other error, the refusal says more
		return err
	}
	if choice == nil {
		return q.Mark(refusal)
	}
	t.accepted = append(t.accepted, *choice)
	return nil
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

// warnOfEmptiedTarget tells of an increment whose target has lost the rows of the earlier ones. It follows consultLedger.
func (r *Run) warnOfEmptiedTarget(ctx context.Context) {
	l, info := r.load, plugins.TargetInfoOf(r.committer)
	if l == nil || l.head == nil || !l.request.IsNewPlan || !jobledger.SharesPositions(r.Spec) || info.FindRows == nil {
		return
	}
	continues := l.request.IsIncremental && r.plan.StartLocation != "" && r.Spec.Range == nil && len(r.plan.Earlier) == 0
	keepsRows := (l.request.Mode == ledger.Append || l.request.Mode == ledger.Upsert) && info.Removal.Extent == ""
	hadRows := slices.ContainsFunc(l.head.Loads, func(old ledger.Load) bool {
		return old.State == ledger.Committed && old.HasRows && old.IsIncremental && old.Part == l.request.Part
	})
	q := question.EmptiedTarget.About("")
	if !continues || !keepsRows || !hadRows {
		return
	}
	if r.plan.Stream.Source.Reread == plugins.RereadNothing || l.target.AnswerIn(l.head, q) != nil { // both say that it is drained
		return
	}
	ctx, cancel := context.WithTimeout(ctx, countDeadline)
	defer cancel()
	if isWiped, err := info.IsWiped(ctx); !isWiped || err != nil { // the account need not be able to read its target
		return
	}
	r.question = q.Asked()
	until := remedy.Until.To("VALUE")
	if rows := r.plan.Range(); rows != nil && rows.From != "" {
		until = remedy.Until.To(rows.From)
	}
	r.Log.Warn(q.Kind.Warning(), "subject", "writer", "hint",
		remedy.Hint("if it is drained on purpose, %s ends this warning. Otherwise a new run with %s %s loads the earlier rows again",
			remedy.Accept.To(job.WithoutTableRuns(r.ID)), until, remedy.AcceptDeleted))
}
