package plan

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// Make creates the plan. Its error has a class and a reason, and lists all findings with severity Fail. If a person has
// answered the refusal that it meets, it plans again with that answer. So an ordinary run never looks for answers.
func Make(ctx context.Context, o Options) (*Result, error) {
	var accepted []question.Choice
	for {
		made, err := makeWithoutBadFiles(ctx, o)
		if err == nil {
			err = keepRowsOfUnreadFiles(made.Plan)
		}
		err = markLoss(err)
		q := question.Of(err)
		if err == nil {
			made.Plan.Accepted = accepted
			q = cmp.Or(made.Plan.Question, QuestionOfRebuild(made.Plan))
		}
		isTried := func(c question.Choice) bool { return c.Kind == q.Kind && (q.Columns == nil || c.Covers(*q)) }
		if q == nil || o.Streamed != nil || slices.ContainsFunc(accepted, isTried) {
			return made, err
		}
		choice, lookupErr := FindAnswer(ctx, o, *q)
		if lookupErr != nil {
			return nil, lookupErr
		}
		if choice == nil {
			return made, err
		}
		accepted = append(accepted, *choice)
		o.Spec = o.Spec.Accepting(*choice)
	}
}

// FindAnswer returns the answer in the ledger of the target; nil if there is none. It returns only errors that can pass,
// because the refusal says more than a closed ledger.
func FindAnswer(ctx context.Context, o Options, q question.Question) (choice *question.Choice, _ error) {
	err := jobledger.With(ctx, o.ledgerOptions(), func(t *jobledger.Target) (err error) {
		choice, err = t.FindAnswer(ctx, q)
		return err
	})
	if err != nil && plugins.ClassOf(err) == plugins.Transient {
		return nil, err
	}
	return choice, nil
}
