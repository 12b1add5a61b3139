package job

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Accepting returns the job of one table with the flags that some answers stand for. So a guard has only one way around it.
func (s *Spec) Accepting(choices ...question.Choice) *Spec {
	if len(choices) == 0 {
		return s
	}
	answered := *s
	answered.Answers = slices.Concat(s.Answers, choices)
	setting := &answered.Setting
	for _, c := range choices {
		switch c.Kind {
		case question.MassDelete, question.MissingPartition, question.LostPartitions:
			setting.Decisions.AllowMassDelete = true
		case question.ForeignRows:
			setting.Decisions.TakeOver = true
		case question.OlderLoad, question.OldIncrement:
			setting.Decisions.AllowOlder = true
		case question.LoadedRange:
			answered.AcceptDeleted = true
		case question.OldDay:
			setting.Decisions.ReplaceOldDay = true
		case question.Gap:
			setting.Decisions.OnGap = rowsync.CompareOnGap
		case question.RenamedColumn:
			setting.Decisions.HasNoRename = true
		case question.MixedSchemas:
			setting.Decisions.MixedSchemas = true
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

// AnswerTo returns the answer of a kind that Accepting has got; "" if there is none. It serves a guard whose flag would
// also lift other guards.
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
