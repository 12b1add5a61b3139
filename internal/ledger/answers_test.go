package ledger

import (
	"cmp"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

func TestAnswerHoldsForWhatThePersonHasSeen(t *testing.T) {
	given := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	deletes := func(rows int64) question.Question { return question.MassDelete.About("").Counting(rows, 1000) }
	rename, emptied := question.RenamedColumn.About("b"), question.EmptiedTarget.About("")
	load := func(state State, series, part string) func(*Head) {
		return func(h *Head) { h.Put(Load{ID: "later", State: state, Series: series, Part: part}, given) }
	}
	end := func(h *Head) { h.EndAnswers("job", "day 1", given) }
	for name, tt := range map[string]struct {
		seen, asked  question.Question
		part, answer string
		age          time.Duration
		since        func(*Head)
		want         bool
	}{
		"the same":             {seen: deletes(600), asked: deletes(600), part: "day 1", want: true},
		"a tenth more":         {seen: deletes(600), asked: deletes(660), part: "day 1", want: true},
		"clearly more":         {seen: deletes(600), asked: deletes(661), part: "day 1"},
		"now all rows":         {seen: deletes(990), asked: deletes(1000), part: "day 1"},
		"all rows, as seen":    {seen: deletes(1000), asked: deletes(1000), part: "day 1", want: true},
		"another day":          {seen: deletes(600), asked: deletes(600), part: "day 2"},
		"another kind":         {seen: deletes(600), asked: question.ForeignRows.About(""), part: "day 1"},
		"other evidence":       {seen: question.Gap.About("", 1), asked: question.Gap.About("", 2), part: "day 1"},
		"a week later":         {seen: deletes(600), asked: deletes(600), part: "day 1", age: 7 * 24 * time.Hour, want: true},
		"too late":             {seen: deletes(600), asked: deletes(600), part: "day 1", age: AnswerLife},
		"used":                 {seen: deletes(600), asked: deletes(600), part: "day 1", since: end},
		"loaded since":         {seen: deletes(600), asked: deletes(600), part: "day 1", since: load(Committed, "job", "day 1")},
		"failed since":         {seen: deletes(600), asked: deletes(600), part: "day 1", since: load(Open, "job", "day 1"), want: true},
		"next day loaded":      {seen: deletes(600), asked: deletes(600), part: "day 1", since: load(Committed, "job", "day 2"), want: true},
		"column, next day":     {seen: rename, asked: rename, part: "day 2", want: true},
		"column, other job":    {seen: rename, asked: rename, since: load(Committed, "other", ""), want: true},
		"another column":       {seen: rename, asked: question.RenamedColumn.About("c")},
		"drained, a year":      {seen: emptied, asked: emptied, answer: question.Drained, age: 365 * 24 * time.Hour, since: end, want: true},
		"always, a year":       {seen: deletes(600), asked: deletes(1000), answer: question.Always, part: "day 2", age: 365 * 24 * time.Hour, since: end, want: true},
		"carried out at first": {seen: question.DeletedRows.About(""), asked: question.DeletedRows.About(""), part: "day 1"},
	} {
		h := new(Head)
		h.PutAnswer(Answer{Choice: tt.seen.Choose(cmp.Or(tt.answer, "yes")), Series: "job", Part: "day 1", Given: given})
		if tt.since != nil {
			tt.since(h)
		}
		if got := h.FindAnswer(tt.asked, "job", tt.part, given.Add(tt.age)) != nil; got != tt.want {
			t.Errorf("%s: the answer holds: %v, want %v", name, got, tt.want)
		}
		if got := h.FindAnswer(tt.asked, "other", tt.part, given) != nil; got != (tt.answer == question.Always) {
			t.Errorf("%s: the answer holds for another job: %v", name, got)
		}
	}
}

func TestHeadForgetsOnlyEndedAnswers(t *testing.T) {
	h, now := new(Head), time.Now()
	drained := question.EmptiedTarget.About("")
	h.PutAnswer(Answer{Choice: drained.Choose("drained"), Given: now})
	for i := range 2 * maxEndedAnswers {
		a := Answer{Choice: question.Gap.About("").Choose("compare"), Given: now.Add(time.Duration(i + 1))}
		h.PutAnswer(a)
		h.PutAnswer(a) // as after ErrChanged
	}
	if len(h.Answers) != maxEndedAnswers+2 || h.FindAnswer(drained, "", "", now) == nil || h.Answers[0].Given.Equal(h.Answers[1].Given) {
		t.Errorf("the head has %+v", h.Answers)
	}
}
