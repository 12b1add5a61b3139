package ledger

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

const (
	// AnswerLife ends an answer that no run has needed. It is long enough for a weekly job.
	AnswerLife = 8 * 24 * time.Hour
	// maxEndedAnswers limits the answers that a head keeps only to show them.
	maxEndedAnswers = 30
)

// Answer is what a person has said to a refusal with weft accept.
type Answer struct {
	question.Choice
	// Run is the run that has asked, and Job the name of its job.
	Run string `json:"run"`
	Job string `json:"job"`
	// Series and Part are those of the loads for which the answer holds. Part counts only with question.NextLoadOfPart.
	Series string `json:"series"`
	Part   string `json:"part,omitempty"`
	// By is the person, and Given the time.
	By    string    `json:"by"`
	Given time.Time `json:"given"`
	// Number is Head.Number after the answer was stored.
	Number int64 `json:"number"`
	// HasEnded is set by a run that has used the answer. A sync may have no entry that shows this.
	HasEnded bool `json:"ended,omitempty"`
}

func (a Answer) isFor(series, part string) bool {
	return a.AllowsMassDeletes() || a.Series == series && (a.Part == part || a.Reach() != question.NextLoadOfPart)
}

// Holds reports whether an answer still lets a run pass. The person has not seen what a later load has brought, so
// such a load ends the answer, also if it has not needed it.
func (h *Head) Holds(a Answer, now time.Time) bool {
	switch reach := a.Reach(); {
	case a.HasEnded, reach == question.NoLoad:
		return false
	case reach == question.AllLoads:
		return true
	}
	isLater := func(l Load) bool {
		// The run that needs the answer first completes a stopped load of the inbox. That load lacks the changed files.
		hasOlderPlan := a.Kind == question.ChangedFiles && l.Seen < a.Number
		return l.State == Committed && l.Number > a.Number && a.isFor(l.Series, l.Part) && !hasOlderPlan
	}
	return now.Sub(a.Given) < AnswerLife && !slices.ContainsFunc(h.Loads, isLater)
}

// FindAnswer returns the answer that covers a question of a load; nil if there is none.
func (h *Head) FindAnswer(q question.Question, series, part string, now time.Time) *Answer {
	for i, a := range h.Answers {
		if a.isFor(series, part) && a.Covers(q) && h.Holds(a, now) {
			return &h.Answers[i]
		}
	}
	return nil
}

// PutAnswer adds an answer. It ends the earlier ones to the same question.
func (h *Head) PutAnswer(newest Answer) {
	h.Number++
	h.IsIncomplete = h.IsIncomplete && newest.Kind != question.LostLedger
	h.closeQuestions(func(q OpenQuestion) bool {
		return q.Kind == newest.Kind && q.Series == newest.Series && q.Part == newest.Part
	})
	newest.Number = h.Number
	kept, ended := []Answer{newest}, 0
	for _, a := range h.Answers {
		if a.Run == newest.Run && a.Given.Equal(newest.Given) { // Ledger.Update repeats a change whose outcome it does not know
			continue
		}
		isReplaced := a.Kind == newest.Kind && a.Subject == newest.Subject && a.isFor(newest.Series, newest.Part)
		a.HasEnded = isReplaced || !h.Holds(a, newest.Given)
		if a.HasEnded {
			ended++
		}
		if !a.HasEnded || ended <= maxEndedAnswers {
			kept = append(kept, a)
		}
	}
	h.Answers = kept
}

// EndAnswers follows the success of a load. It ends the answers for that load.
func (h *Head) EndAnswers(series, part string, now time.Time) {
	for i, a := range h.Answers {
		if a.isFor(series, part) && a.Reach() != question.AllLoads && h.Holds(a, now) {
			h.Answers[i].HasEnded = true
			h.Number++
		}
	}
}

// AllowsMassDeletes reports whether a person has lifted the guard against mass deletes for good.
func (h *Head) AllowsMassDeletes() bool {
	return slices.ContainsFunc(h.Answers, func(a Answer) bool { return a.AllowsMassDeletes() && !a.HasEnded })
}

// RevokeMassDeletes ends that permission.
func (h *Head) RevokeMassDeletes() {
	for i, a := range h.Answers {
		if a.AllowsMassDeletes() && !a.HasEnded {
			h.Answers[i].HasEnded = true
			h.Number++
		}
	}
}
