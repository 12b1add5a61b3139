package start

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// EarlierAppend is a run that has already added the rows of a date.
type EarlierAppend struct {
	RunID string
	// HasAllTables is false if the job has further tables, which may lack that date.
	HasAllTables bool
}

// FindEarlierAppend asks the ledgers whether a run with another id has appended the rows that a job file selects for the date
// o.Now. It returns nil if there is none, or if the target has been emptied since. A start with that logical date gets
// the same answer.
func FindEarlierAppend(ctx context.Context, env *operation.Env, file string, o jobload.Options, runID string, on operation.Backend) (*EarlierAppend, error) {
	j, err := jobload.Load(env, file, o)
	if err != nil {
		return nil, err
	}
	j.Spec.Start = job.Start{IsNamed: true, LogicalDate: cmp.Or(o.Now, time.Now()), ClockDates: j.ClockDates}
	if !jobload.MayAppend(env, j.Spec) {
		return nil, nil
	}
	runs, err := askLedgers(ctx, env, j, runID, on, func(ctx context.Context, target *jobledger.Target) (string, error) {
		v, err := target.DecideNow(ctx, target.RequestForDate())
		if v.Action == ledger.Refuse {
			return v.Other.Run, err
		}
		return "", err
	})
	if err != nil || cmp.Or(runs...) == "" {
		return nil, err
	}
	return &EarlierAppend{RunID: job.WithoutTableRuns(cmp.Or(runs...)), HasAllTables: !slices.Contains(runs, "")}, nil
}

// askLedgers returns an answer for each table of a job that has not been started. It is zero for a table without a ledger.
func askLedgers[T any](ctx context.Context, env *operation.Env, j *jobload.Job, runID string, on operation.Backend,
	ask func(context.Context, *jobledger.Target) (T, error)) (_ []T, err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := jobload.TablesOfCall(ctx, op, jobload.Call{Job: j, OfTables: j.Spec.HasTables()})
	if err != nil {
		return nil, err
	}
	answers := make([]T, len(l.List))
	err = op.WithRoot(ctx, env.PlaceOf(on, j.Spec.Setting), func(root checkpoint.Root) error {
		l.Whole.ID = job.ID(runID)
		l.Whole.Folder = root.Run(l.Whole.ID)
		return l.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
			if t.SpecErr != nil {
				return nil
			}
			err := t.WithLedger(ctx, nil, func(ctx context.Context, target *jobledger.Target) (err error) {
				answers[i], err = ask(ctx, target)
				return err
			})
			if errcode.RetryOf(err) == job.RetryCannotHelp { // the run fails only this table, so the others must be checked
				return nil
			}
			return err
		})
	})
	return answers, err
}
