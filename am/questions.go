package am

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// questionsAtOnce is the number of tables whose ledgers get their questions at the same time.
const questionsAtOnce = 4

// postQuestions stores the questions of a result in the ledgers, where weft accept finds them from any machine.
func (m *Master) postQuestions(ctx context.Context, r *job.Result) {
	ctx, cancel := step.ShutdownContext(ctx, m.o.Spec)
	defer cancel()
	var list []job.Table
	if m.o.Spec.HasTables() && m.tables.list != nil {
		list = m.tables.list.Tables
	}
	var asking []*job.TableResult
	for i, t := range r.Tables {
		if t.Facts.Question != nil {
			asking = append(asking, &r.Tables[i])
		}
	}
	var isElsewhere atomic.Bool
	post := func(ctx context.Context, table *job.Table, q *question.Question, cause string, isOfAllTables bool) {
		hasOtherMachines, err := m.postQuestion(ctx, table, *q, cmp.Or(cause, q.Kind.Warning()), isOfAllTables)
		if err != nil {
			m.o.Log.Info("only this state folder has the question of the run", "err", err)
		}
		isElsewhere.CompareAndSwap(false, hasOtherMachines)
	}
	_ = parallel.Each(ctx, questionsAtOnce, asking, func(ctx context.Context, _ int, t *job.TableResult) error { // no visit fails
		if at := slices.IndexFunc(list, func(listed job.Table) bool { return listed.Name == t.Table }); at >= 0 {
			post(ctx, &list[at], t.Facts.Question, t.Cause, false)
		}
		return nil
	})
	switch q := r.Facts.Question; {
	case q == nil || slices.ContainsFunc(asking, func(t *job.TableResult) bool { return t.Facts.Question.Kind == q.Kind }):
	case !m.o.Spec.HasTables():
		post(ctx, nil, q, r.Cause, false)
	case len(list) > 0:
		post(ctx, &list[0], q, r.Cause, true)
	}
	if !isElsewhere.Load() {
		return
	}
	// The folder of this run may be gone too when a person reads the hint.
	arguments := m.o.Mask(m.o.Spec.AcceptArguments())
	r.Hint, r.Advice = remedy.AcceptWithJob(remedy.Of(r.Hint, r.Advice), arguments).Fields()
	for _, t := range asking {
		t.Hint, t.Advice = remedy.AcceptWithJob(remedy.Of(t.Hint, t.Advice), arguments).Fields()
	}
}

// postQuestion also reports whether the last load of the target has had another state folder. table is nil in a job with one.
func (m *Master) postQuestion(ctx context.Context, table *job.Table, q question.Question, cause string, isOfAllTables bool) (hasOtherMachines bool, err error) {
	o := jobledger.Options{Spec: m.o.Spec, Registry: m.o.Registry, Run: m.o.Run, Root: m.o.Root, Log: slog.New(slog.DiscardHandler)}
	if table != nil {
		t := *table
		t.Refusal = "" // its question may be the refusal
		if o.Spec, err = o.Spec.ForTable(t); err != nil {
			return false, err
		}
		o.Run = job.TableRun(o.Run, t.Name)
	}
	err = jobledger.With(ctx, o, func(t *jobledger.Target) error {
		head, err := t.PutQuestion(ctx, q, cause, isOfAllTables)
		if head == nil || err != nil {
			return err
		}
		hasOtherMachines = q.Kind.FollowsLoss()
		for _, l := range slices.Backward(head.Loads) {
			if l.Run != o.Run {
				_, err := o.Root.Run(job.WithoutTableRuns(l.Run)).Spec(ctx)
				hasOtherMachines = errors.Is(err, fs.ErrNotExist)
				break
			}
		}
		return nil
	})
	return hasOtherMachines, err
}
