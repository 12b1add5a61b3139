package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Question is a refusal or a warning of one table that a person may answer.
type Question struct {
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
	// RunID is the id of the run, of its round or of its table.
	RunID string `json:"run_id"`
	// Cause is the message of the refusal.
	Cause string `json:"cause"`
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
func (q Question) Seen() string {
	return q.Kind.About("", q.Kind, q.Subject, q.Count, q.Total, q.Evidence).Evidence
}

// Selection returns the argument of [Run.WithTable] for exactly the table of the question. A name could be a pattern.
func (q Question) Selection() string {
	if q.Table == "" {
		return ""
	}
	return q.RunID
}

// QuestionsOf returns the questions in the result of a run.
func QuestionsOf(r *Result) []Question {
	questions := []Question{}
	add := func(table, run, cause string, q *question.Question) {
		if q != nil {
			questions = append(questions, Question{Table: table, RunID: run, Cause: cmp.Or(cause, q.Kind.Warning()), Question: *q})
		}
	}
	if len(r.Tables) == 0 {
		add("", r.RunID, r.Cause, r.Facts.Question)
	}
	for _, t := range r.Tables {
		add(t.Table, t.RunID, t.Cause, t.Facts.Question)
	}
	return questions
}

// Questions returns the questions of the selected tables; see [Run.WithTable]. A repeated run has the questions of its last round.
func (r *Run) Questions(ctx context.Context) (questions []Question, err error) {
	err = r.withTables(ctx, func(l tableList) (err error) {
		questions, err = l.questions(ctx)
		if q := l.whole.questionOfStart(ctx); q != nil {
			questions = append(questions, *q)
		}
		return err
	})
	return questions, err
}

func (l tableList) questions(ctx context.Context) ([]Question, error) {
	result, err := l.whole.folder.Result(ctx)
	if err != nil {
		return []Question{}, backend.IgnoreMissing(err) // the run has not ended
	}
	return slices.DeleteFunc(QuestionsOf(result), func(q Question) bool { return l.indexOf(q) < 0 }), nil
}

func (l tableList) indexOf(q Question) int {
	return slices.IndexFunc(l.tables, func(t job.Table) bool { return t.Name == q.Table })
}

// runOf returns the run of a table for its answer. A table that the list refuses has a job here too.
func (l tableList) runOf(i int) *openRun {
	if l.isPlain {
		return l.whole
	}
	t := l.tables[i]
	t.Refusal = ""
	return l.whole.forTable(t)
}

// Accept gives an answer to the questions of the selected tables, and returns these questions. The ledger of the target
// keeps the answer, so that the unchanged job goes on, on any machine. If several tables ask, [Run.WithTable] must select them.
func (r *Run) Accept(ctx context.Context, o AcceptOptions) (answered []Question, err error) {
	by := cmp.Or(o.By, r.client.userName())
	err = r.withTables(ctx, func(l tableList) error {
		questions, err := l.questions(ctx)
		if err != nil {
			return err
		}
		if q := l.whole.questionOfStart(ctx); q != nil && (len(questions) == 0 || q.Offers(o.Answer)) {
			if err := o.check(r.ID, []Question{*q}, ""); err != nil {
				return err
			}
			answered = []Question{*q}
			return l.acceptStart(ctx, q.Choose(o.Answer), by)
		}
		if err := o.check(r.ID, questions, l.pattern); err != nil {
			return err
		}
		for _, q := range questions {
			table := l.runOf(l.indexOf(q))
			if err := table.accept(ctx, q.Choose(o.Answer), by); err != nil {
				return fmt.Errorf("answer run %s: %w", table.id, err)
			}
			answered = append(answered, q)
		}
		return nil
	})
	return answered, err
}

// check refuses an answer that does not fit each of the questions.
func (o AcceptOptions) check(run string, questions []Question, pattern string) error {
	what := "accept " + run
	if len(questions) == 0 {
		return usageError(what, "weft status "+run+" shows how it has ended", "it has no question to answer")
	}
	if len(questions) > 1 && pattern == "" {
		return usageError(what, "name one with --table, or all with --table '*'", "%d tables have a question", len(questions))
	}
	for _, q := range questions {
		if o.Seen != "" && o.Seen != q.Seen() {
			return usageError(what, "look at its question again", "the run has asked something else in the meantime")
		}
		if q.Offers(o.Answer) {
			continue
		}
		var names []string
		for _, a := range q.Answers {
			names = append(names, a.Name)
		}
		return usageError(what, "answer "+strings.Join(names, " or "), "%q is no answer to this: %s", o.Answer, q.Cause)
	}
	return nil
}

// accept carries out an answer that needs no run, and stores each answer in the ledger.
func (r *openRun) accept(ctx context.Context, choice question.Choice, by string) error {
	if r.specErr != nil {
		return r.specErr
	}
	var err error
	switch choice.Kind {
	case question.UnfinishedRun:
		if choice.Answer == question.Remove {
			err = r.removeRowsOf(ctx, choice.Subject, choice.Count)
		}
		if err == nil {
			err = r.giveUpOther(ctx, choice.Subject)
		}
	case question.LateRows, question.UnclearPosition, question.RestoredTarget:
		err = increment.Answer(ctx, increment.Options{Spec: r.spec, Run: r.id, Registry: r.op.Registry, Root: r.folder.Root(), Log: r.op.Log}, choice)
	case question.DeletedRows:
		err = r.op.acceptDeleted(ctx, r.spec, r.id)
	}
	if err != nil {
		return err
	}
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	isStored := false
	o := jobledger.Options{Spec: r.spec, Registry: r.op.Registry, Run: r.id, Root: r.folder.Root(), Log: r.op.Log}
	err = jobledger.With(ctx, o, func(t *jobledger.Target) error {
		isStored = true
		return t.PutAnswer(ctx, choice, by)
	})
	if err == nil && !isStored {
		return usageError("store the answer", "give the flag that the hint of the run names", "the target has no ledger")
	}
	return err
}

// removeRowsOf removes the rows of an unfinished run. It has no deadline, because it reads and deletes all of them.
func (r *openRun) removeRowsOf(ctx context.Context, run string, rows int64) error {
	o := jobledger.Options{Spec: r.spec, Registry: r.op.Registry, Run: r.id, Root: r.folder.Root(), Log: r.op.Log}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) error { return t.RemoveRowsOf(ctx, run, rows) })
	if why, lacksProof := errors.AsType[ledger.NoProof](err); lacksProof {
		return fault.Fatal(plugins.ReasonUnfinished, remedy.Hint("%s; run the job again, which asks anew if it must", remedy.NothingChanged),
			"weft cannot remove the rows of run %s, because %s", run, why)
	}
	return err
}

// giveUpOther ends an unfinished run in this table, whether that run has had many tables or one.
func (r *openRun) giveUpOther(ctx context.Context, run string) error {
	if r.isTable {
		if wasUnfinished, err := r.giveUp(ctx, job.TableRun(run, r.table.Name)); wasUnfinished || err != nil {
			return err
		}
	}
	_, err := r.giveUp(ctx, run)
	return err
}
