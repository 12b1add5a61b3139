package ledger

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// maxOpenQuestions limits the questions of a head. maxCauseBytes limits the message of each.
const (
	maxOpenQuestions = 30
	maxCauseBytes    = 2000
)

// OpenQuestion is a refusal that waits for a person. The ledger has it, so that weft accept needs no run folder.
type OpenQuestion struct {
	question.Question
	// Cause is the message of the refusal.
	Cause string `json:"cause"`
	// Run, Job, Series and Part become those of the Answer.
	Run    string `json:"run"`
	Job    string `json:"job"`
	Series string `json:"series"`
	Part   string `json:"part,omitempty"`
	// IsOfAllTables says that a run with many tables has asked as a whole.
	IsOfAllTables bool      `json:"all_tables,omitempty"`
	Asked         time.Time `json:"asked"`
}

// PutQuestion adds a question in the place of the earlier ones of its loads. It reports whether the head has changed. A
// follower asks the same in each round, and only the first one counts.
func (h *Head) PutQuestion(newest OpenQuestion, isRound bool) (hasChanged bool) {
	isReplaced := func(q OpenQuestion) bool { return q.Series == newest.Series && q.Part == newest.Part }
	for _, q := range h.OpenQuestions(newest.Asked) {
		if isReplaced(q) && reflect.DeepEqual(q.Question, newest.Question) && (q.Run == newest.Run || isRound) {
			return false
		}
	}
	newest.Cause = strings.ToValidUTF8(newest.Cause[:min(len(newest.Cause), maxCauseBytes)], "")
	h.closeQuestions(isReplaced)
	h.Questions = slices.Insert(h.Questions[:min(len(h.Questions), maxOpenQuestions-1)], 0, newest)
	return true
}

// OpenQuestions leaves out those that are older than an answer may become.
func (h *Head) OpenQuestions(now time.Time) []OpenQuestion {
	return slices.DeleteFunc(slices.Clone(h.Questions), func(q OpenQuestion) bool { return now.Sub(q.Asked) >= AnswerLife })
}

func (h *Head) closeQuestions(isClosed func(OpenQuestion) bool) {
	h.Questions = slices.DeleteFunc(slices.Clone(h.Questions), isClosed)
}
