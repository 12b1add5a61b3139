package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/internal/support/question"
)

// Question is a refusal or a warning of one table that a person may answer.
type Question struct {
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
	// RunID is the id of the run, of its round or of its table.
	RunID string `json:"run_id"`
	// Cause is the message of the refusal.
	Cause string `json:"cause"`
	// IsLocal is set after an answer that only the runs with this state folder find.
	IsLocal bool `json:"only_in_state_folder,omitempty"`
	// Answered is the name of the answer that a person has given since the run has asked. It is empty for an open question.
	Answered string `json:"answered,omitempty"`
	question.Question
}

// AcceptOptions answer the questions of a run.
type AcceptOptions struct {
	// Answer is the name of one of the Answers of a Question.
	Answer string
	// By names the person. The default is the user of this process.
	By string
	// Seen, if not empty, must be the result of Question.Seen. Then the run cannot have asked something else in the meantime.
	Seen string
}

// Seen identifies the question with its counts, for AcceptOptions.
func (q Question) Seen() string { return accept.Question(q).Seen() }

// Selection returns the argument of [Run.WithTable] for exactly the table of the question. A name could be a pattern.
func (q Question) Selection() string { return accept.Question(q).Selection() }

// Questions returns the questions of the selected tables; see [Run.WithTable]. A repeated run has the questions of its last round.
func (r *Run) Questions(ctx context.Context) ([]Question, error) {
	questions, err := accept.Questions(ctx, r.handle)
	return convertAll(questions, publicQuestion), exported(err)
}

// Accept gives an answer to the questions of the selected tables, and returns these questions. The ledger of the target
// keeps the answer, so that the unchanged job goes on, on any machine. If several tables ask, [Run.WithTable] must select them.
func (r *Run) Accept(ctx context.Context, o AcceptOptions) ([]Question, error) {
	answered, err := accept.Answer(ctx, r.handle, accept.Options(o))
	return convertAll(answered, publicQuestion), exported(err)
}

func publicQuestion(v accept.Question) Question { return Question(v) }
