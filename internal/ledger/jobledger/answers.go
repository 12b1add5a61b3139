package jobledger

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/question"
)

// partOfAnswers returns ledger.Answer.Part. A part that follows the clock is another one in each try.
func (t *Target) partOfAnswers() string {
	if t.FollowsClock {
		return ""
	}
	return t.Part
}

// inputFolder matches the temporary folder that has the rows of a pipe.
var inputFolder = lazyregexp.New(`"[^"]*/` + job.InputFolderPrefix + `\d+/`)

// seriesOfAnswers returns ledger.Answer.Series. The rows of a pipe are in another folder in each run.
func (t *Target) seriesOfAnswers() string {
	reads, _ := t.Spec.LoadSettings()
	return ledger.Digest(job.WithoutDates(inputFolder().ReplaceAllString(reads, `"`)))
}

// AnswerIn returns the answer that a person has given to a question of this job; nil if there is none.
func (t *Target) AnswerIn(h *ledger.Head, q question.Question) *question.Choice {
	if len(h.Answers) == 0 {
		return nil
	}
	if a := h.FindAnswer(q, t.seriesOfAnswers(), t.partOfAnswers(), time.Now()); a != nil {
		return &a.Choice
	}
	return nil
}

// FindAnswer is AnswerIn for the newest head.
func (t *Target) FindAnswer(ctx context.Context, q question.Question) (*question.Choice, error) {
	if !t.IsInTarget && t.Root.FS == nil { // a check has no state folder
		return nil, nil
	}
	h, err := t.Read(ctx)
	if err != nil {
		return nil, err
	}
	return t.AnswerIn(h, q), nil
}

// PutAnswer stores the answer of a person to the question of the run.
func (t *Target) PutAnswer(ctx context.Context, choice question.Choice, by string) error {
	a := ledger.Answer{Choice: choice, Run: t.Run, Job: t.Spec.Name, Series: t.seriesOfAnswers(), Part: t.partOfAnswers(),
		By: by, Given: time.Now().UTC()}
	put := func() error {
		return t.Ledger().Update(ctx, func(h *ledger.Head) error {
			if at := slices.IndexFunc(h.Questions, func(q ledger.OpenQuestion) bool { return q.Run == t.Run && q.Kind == choice.Kind }); at >= 0 {
				a.Job, a.Series, a.Part = h.Questions[at].Job, h.Questions[at].Series, h.Questions[at].Part // the caller may lack flags of the job
			}
			h.PutAnswer(a)
			return nil
		})
	}
	err := put()
	switch {
	case errors.Is(err, ledger.ErrNotPrepared) && t.Prepare != nil:
		err = t.Prepare(ctx)
	case errors.Is(err, ledger.ErrUnusable) && t.IsInTarget:
		err = t.UseStateFolder(ctx, err)
	default:
		return err
	}
	if err != nil {
		return err
	}
	return put()
}

// PutQuestion lets any machine answer a refusal of the run. It returns the head, or nil if the target cannot keep the question.
// A run without a chosen id begins a new ledger only in the place of a lost one.
func (t *Target) PutQuestion(ctx context.Context, q question.Question, cause string, isOfAllTables bool) (h *ledger.Head, _ error) {
	if !t.IsInTarget {
		return nil, nil
	}
	open := ledger.OpenQuestion{Question: q, Cause: cause, Run: t.Run, Job: t.Spec.Name, Series: t.seriesOfAnswers(), Part: t.partOfAnswers(),
		IsOfAllTables: isOfAllTables, Asked: time.Now().UTC()}
	err := ledger.UntilStored(func() (err error) {
		if h, err = t.Read(ctx); err != nil {
			return err
		}
		if h.Number == 0 && !t.Spec.Start.IsNamed && !q.Kind.FollowsLoss() {
			return ledger.ErrNotPrepared
		}
		if !h.PutQuestion(open, job.IsRoundID(job.WithoutTableRuns(t.Run))) {
			return nil
		}
		return t.Ledger().Write(ctx, h)
	})
	if errors.Is(err, ledger.ErrNotPrepared) || errors.Is(err, ledger.ErrUnusable) {
		return nil, nil
	}
	return h, err
}

// IsOfJob reports whether a question comes from a run that has read what this job reads.
func (t *Target) IsOfJob(q ledger.OpenQuestion) bool {
	return q.Series == t.seriesOfAnswers() && q.Part == t.partOfAnswers()
}

// EndAnswers follows the success of a run that has used an answer.
func (t *Target) EndAnswers(ctx context.Context) error {
	return t.Ledger().Update(ctx, func(h *ledger.Head) error {
		h.EndAnswers(t.seriesOfAnswers(), t.partOfAnswers(), time.Now())
		return nil
	})
}

// questionOf returns nil for a verdict that no answer changes.
func questionOf(r ledger.Request, v ledger.Verdict) *question.Question {
	if v.Action == ledger.Refuse && slices.Contains([]ledger.Reason{ledger.OtherJob, ledger.Emptied, ledger.Doubles}, v.Reason) {
		return questionOfRepetition(r, v)
	}
	if kind := map[ledger.Reason]question.Kind{ledger.Lost: question.LostLedger, ledger.Closed: question.ClosedLedger}[v.Reason]; kind != "" {
		return new(kind.About(""))
	}
	if s := v.Stopped; v.Reason == ledger.InCommit && !s.HasEnded && s.WhyByHand == "" && s.Run != r.Run {
		return new(question.StoppedCommit.About(job.WithoutTableRuns(s.Run)))
	}
	if v.Action != ledger.Refuse || v.Other == nil {
		return nil
	}
	rows := v.Other.Counters.RowsWritten
	if r.Step == ledger.AtList { // the answer is for all tables, and the verdict knows one
		rows = 0
	}
	switch v.Reason {
	case ledger.Overwritten:
		if !r.HasCommit && !r.Permits(question.OlderLoad) {
			return new(question.OlderLoad.About(job.WithoutTableRuns(v.Other.Run), r.Reads, r.LogicalDate.Unix()).Counting(rows, 0))
		}
	case ledger.DateAppended:
		return new(question.AppendedDate.About(job.WithoutTableRuns(v.Other.Run), r.Reads, r.LogicalDate.Unix()).Counting(rows, 0))
	case ledger.OldSnapshot: // it has no evidence, so that a lasting answer covers all days
		return new(question.OldSnapshot.About("").Counting(rows, 0))
	case ledger.SameFiles: // the same holds here
		return new(question.SecondCopy.About("").Counting(r.FileCount, 0))
	case ledger.OtherSource:
		return new(question.ForeignRows.About(r.Part, v.Other.Run).Counting(rows, 0))
	case ledger.PartOfFiles, ledger.PartOfRows, ledger.AllRows, ledger.PartOfRun:
		return new(question.UnfinishedRun.About(job.WithoutTableRuns(v.Other.Run)).Counting(rows, 0))
	}
	return nil
}

// questionOfRepetition asks whether a run id that has committed may load its target again.
func questionOfRepetition(r ledger.Request, v ledger.Verdict) *question.Question {
	isOneOfMany := job.WithoutTableRuns(r.Run) != r.Run
	if r.TakesNewFiles || r.IsIncremental && (r.Step != ledger.AtReport || isOneOfMany) { // a repetition would read only the new rows
		return nil
	}
	if r.Step == ledger.AtReport { // the client asks about the whole run, whichever table has lost its rows
		return new(question.GoneRows.About(""))
	}
	hasOldKey := r.Again != "" && v.Reason != ledger.Doubles // the next try would take it for a new one
	if isOneOfMany || hasOldKey {                            // only the client can repeat all tables
		return nil
	}
	kind := question.RepeatedRun
	switch {
	case v.Reason == ledger.OtherJob && !v.WouldDouble:
		kind = question.ChangedJob
	case v.Reason == ledger.Emptied:
		kind = question.GoneRows
	}
	return new(kind.About("", r.Run, v.Other.Planned.UnixMicro(), r.Reads, r.Writes).Counting(v.Other.Counters.RowsWritten, 0))
}

// decideWithAnswers decides again after a refusal that a person has answered, with that permission.
func (t *Target) decideWithAnswers(ctx context.Context, h *ledger.Head, r ledger.Request, facts ledger.Facts) (ledger.Verdict, error) {
	for {
		v, err := t.decide(ctx, h, r, facts)
		q := questionOf(r, v)
		if err != nil || q == nil {
			return v, err
		}
		again := r
		again.Again = "accepted-" + q.Evidence
		choice := t.AnswerIn(h, *q)
		isAnswered := choice != nil || q.Kind == question.ChangedJob && t.AnswerIn(h, q.As(question.RepeatedRun)) != nil
		switch {
		case !isAnswered && q.Kind == question.ChangedJob: // one question shall cover both guards
			next, err := t.decide(ctx, h, again, facts)
			v.WouldDouble = next.Reason == ledger.Doubles
			return v, err
		case !isAnswered:
			return v, nil
		case q.Kind == question.ChangedJob && r.Again == "", q.Kind == question.GoneRows && r.Again == "":
			r = again
		case q.Kind == question.SecondCopy && question.Skips(choice.Answer):
			v.Action = ledger.Report
			return v, nil
		case !r.Permits(q.Kind):
			r.Permitted = r.With(q.Kind)
		default:
			return v, nil
		}
	}
}
