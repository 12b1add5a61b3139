package client

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// GivenAnswer is an answer of [Run.Accept] in the ledger of a target.
type GivenAnswer struct {
	// Table and Part name the table and the partition for which the answer was given.
	Table string `json:"table,omitempty"`
	Part  string `json:"part,omitempty"`
	// RunID is the run that has asked.
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// Kind is the kind of the question. Answer is the name of the answer, and Effect what the person was told about it.
	Kind   string `json:"kind"`
	Answer string `json:"answer"`
	Effect string `json:"effect"`
	// By is the person, and Given the time.
	By    string    `json:"by"`
	Given time.Time `json:"given"`
	// Holds says that the answer still lets a run pass.
	Holds bool `json:"holds"`
}

// LoadsAndAnswers is [Client.Loads] with the answers that people have given for the target, the newest first.
func (c *Client) LoadsAndAnswers(ctx context.Context, on Backend, j *Job) ([]Load, []GivenAnswer, error) {
	found, err := c.readLedgers(ctx, on, j)
	loads, answers := []Load{}, []GivenAnswer{}
	for _, one := range found {
		loads, answers = append(loads, one.loads...), append(answers, one.answers...)
	}
	slices.SortStableFunc(loads, func(a, b Load) int { return b.Changed.Compare(a.Changed) })
	slices.SortStableFunc(answers, func(a, b GivenAnswer) int { return b.Given.Compare(a.Given) })
	return loads, answers, err
}

func answersIn(head *ledger.Head, table string) (answers []GivenAnswer) {
	for _, a := range head.Answers {
		answers = append(answers, GivenAnswer{Table: table, Part: a.Part, RunID: job.WithoutTableRuns(a.Run), Job: a.Job, Kind: string(a.Kind),
			Answer: a.Answer, Effect: a.Asked().EffectOf(a.Answer), By: a.By, Given: a.Given, Holds: head.Holds(a, time.Now())})
	}
	return answers
}
