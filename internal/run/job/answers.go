package job

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Permitted returns what a person has allowed the run. A flag that overrides a refusal counts as the answer to its question, so
// no guard needs the name of a flag.
func (s *Spec) Permitted() (p question.Permitted) {
	d := s.Setting.Decisions
	for _, flag := range [...]struct {
		isSet   bool
		answers question.Kind
	}{
		{d.AllowMassDelete, question.MassDelete},
		{d.TakeOver, question.ForeignRows},
		{d.ReplaceOldDay, question.OldDay},
		{d.AllowOlder, question.OlderLoad},
		{s.AcceptDeleted, question.LoadedRange},
		{s.Setting.AllowLocalLedger, question.ClosedLedger},
	} {
		if flag.isSet {
			p = append(p, flag.answers)
		}
	}
	for _, c := range s.Answers {
		if !question.Skips(c.Answer) {
			p = append(p, c.Kind)
		}
	}
	return p
}

// Permits reports whether a person has lifted a kind of refusal.
func (s *Spec) Permits(kind question.Kind) bool { return s.Permitted().Permits(kind) }

// Accepting returns the job of one table with some answers. Those that stand for a setting of the job also change that.
func (s *Spec) Accepting(choices ...question.Choice) *Spec {
	if len(choices) == 0 {
		return s
	}
	answered := *s
	answered.Answers = slices.Concat(s.Answers, choices)
	setting := &answered.Setting
	for _, c := range choices {
		switch c.Kind {
		case question.Gap:
			setting.Decisions.OnGap = rowsync.CompareOnGap
		case question.LossyRebuild:
			setting.Rebuild = append(slices.Clone(setting.Rebuild), MatchAll)
		case question.RepeatedKeys:
			setting.MergeDuplicateKeys = true
		case question.ChangedFiles:
			setting.LoadedFiles = c.Answer
		}
	}
	return &answered
}

// AnswerTo returns the answer of a kind that Accepting has got; "" if there is none. It serves a guard with several answers.
func (s *Spec) AnswerTo(kind question.Kind) string {
	if at := slices.IndexFunc(s.Answers, func(c question.Choice) bool { return c.Kind == kind }); at >= 0 {
		return s.Answers[at].Answer
	}
	return ""
}

// AcceptsColumn reports whether Accepting has got an answer of a kind for a column.
func (s *Spec) AcceptsColumn(kind question.Kind, column string) bool {
	return slices.ContainsFunc(s.Answers, func(c question.Choice) bool { return c.Kind == kind && c.HasColumn(column) })
}

// AcceptedIn is Accepting for the answers with which a plan was made. plan may be nil.
func (s *Spec) AcceptedIn(plan *Plan) *Spec {
	if plan == nil {
		return s
	}
	return s.Accepting(plan.Accepted...)
}

// TakesAnswers is false for a job that has no ledger in which an answer could be stored.
func (s *Spec) TakesAnswers(registry *plugins.Registry) bool {
	return !s.WritesPipe() && !s.ReadsHistory(registry)
}
