package start

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/restart"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The client refuses some commands because of what the folder of their run id has. That folder keeps the question and its
// answer, and the next start turns the answer into the options of that command.

// decideWithAnswers says what happens to the run. After a refusal that a person has answered, it decides again with the
// options for that answer.
func (s *starter) decideWithAnswers(ctx context.Context) (decision, error) {
	var used []question.Kind
	for {
		what, refusal := s.decide(ctx)
		q := question.Of(refusal)
		if q == nil || !s.mayAsk(q.Kind) || slices.Contains(used, q.Kind) {
			return what, refusal
		}
		stored, err := s.Folder.RefusedStart(ctx)
		if err != nil || time.Since(stored.Given) > ledger.AnswerLife { // the next question replaces a damaged file
			stored = new(checkpoint.RefusedStart)
		}
		asked := *q
		asked.Evidence = q.Kind.About("", q.Evidence, restart.DigestOfJob(s.Spec)).Evidence
		covers := func(c question.Choice) bool { return c.Covers(asked) || c.Covers(asked.As(question.RepeatedRun)) }
		if !slices.ContainsFunc(stored.Choices, covers) {
			return what, s.ask(ctx, stored, asked, refusal)
		}
		used = append(used, q.Kind)
		s.applyAnswer(ctx, q.Kind, stored.Given)
	}
}

// mayAsk reports whether an option of this command would get past a refusal, so that a person can answer it.
func (s *starter) mayAsk(kind question.Kind) bool {
	if s.resume != nil || s.Spec.Setting.NewFiles || !s.Spec.TakesAnswers(s.op.Registry) {
		return false
	}
	return kind == question.ChangedJob || kind == question.RepeatedRun || kind == question.GoneRows && s.Again == ""
}

// applyAnswer sets --accept-changed, --again or --accept-deleted.
func (s *starter) applyAnswer(ctx context.Context, kind question.Kind, given time.Time) {
	if kind == question.RepeatedRun || kind == question.GoneRows && jobtext.HasIncrements(s.Spec) && !s.Spec.HasTables() {
		spec := *s.Spec
		spec.AcceptDeleted = true
		s.Spec = &spec
	}
	if kind == question.RepeatedRun {
		return
	}
	s.acceptChanged = s.acceptChanged || kind == question.ChangedJob
	if result, err := s.Folder.Result(ctx); err == nil && result.State == job.StateSucceeded && s.Again == "" {
		s.Again = "accepted-" + given.Format(time.RFC3339Nano)
	}
}

// findDoubling returns the refusal about doubled rows that would follow the answer to a question; nil if there is none.
func (s *starter) findDoubling(ctx context.Context, kind question.Kind) error {
	if kind == question.RepeatedRun {
		return nil
	}
	trial, spec := *s, *s.Spec
	trial.Spec = &spec
	trial.applyAnswer(ctx, kind, time.Now())
	_, refusal := trial.decide(ctx)
	if q := question.Of(refusal); q != nil && q.Kind == question.RepeatedRun {
		return refusal
	}
	return nil
}

// ask stores a question, and returns the refusal with a hint that names weft accept. If the answer would only lead to the
// refusal about doubled rows, it asks about these rows at once. That answer covers both.
func (s *starter) ask(ctx context.Context, stored *checkpoint.RefusedStart, q question.Question, refusal error) error {
	if result, err := s.Folder.Result(ctx); err == nil && q.Count == 0 {
		q.Count = result.RowsWritten
	}
	cause := refusal.Error()
	if doubling := s.findDoubling(ctx, q.Kind); doubling != nil {
		q, cause = q.As(question.RepeatedRun), cause+"; "+doubling.Error()
	}
	stored.Cause, stored.Question = s.op.Mask.Text(cause), q.Asked()
	if err := s.Folder.PutRefusedStart(ctx, stored); err != nil {
		s.op.Log.Info("the question of the refusal was not stored", "err", err)
		return refusal
	}
	if problem, ok := errors.AsType[*errcode.Error](refusal); ok {
		problem.Hint, problem.Advice = remedy.WithAccept(remedy.Of(problem.Hint, problem.Advice), s.Run).Fields()
	} else if problem, ok := errors.AsType[*plugins.Error](refusal); ok {
		problem.Hint, problem.Advice = remedy.WithAccept(remedy.Of(problem.Hint, problem.Advice), s.Run).Fields()
	}
	return refusal
}

// endAnswers removes the answers after a start has passed, so that a later one is refused again.
func (s *starter) endAnswers(ctx context.Context) error {
	if _, err := s.Folder.RefusedStart(ctx); errors.Is(err, fs.ErrNotExist) { // most starts need no write
		return nil
	}
	return s.Folder.RemoveRefusedStart(ctx)
}
