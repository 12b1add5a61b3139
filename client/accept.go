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
	// IsLocal is set by [Run.Accept] if only the runs with this state folder find the answer.
	IsLocal bool `json:"only_in_state_folder,omitempty"`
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
	for _, t := range r.Tables {
		add(t.Table, t.RunID, t.Cause, t.Facts.Question)
	}
	whole := r.Facts.Question // it may only repeat the question of a table
	if whole != nil && !slices.ContainsFunc(questions, func(q Question) bool { return q.Kind == whole.Kind }) {
		add("", r.RunID, r.Cause, whole)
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
	selectsAll := l.isPlain || l.pattern == "" || l.pattern == job.MatchAll
	return slices.DeleteFunc(QuestionsOf(result), func(q Question) bool { return l.indexOf(q) < 0 && (q.Table != "" || !selectsAll) }), nil
}

func (l tableList) indexOf(q Question) int {
	return slices.IndexFunc(l.tables, func(t job.Table) bool { return t.Name == q.Table })
}

// runsFor returns the runs of the tables whose targets get the answer to a question. The first table keeps the answer for a
// whole run, but each table must give an unfinished run up.
func (l tableList) runsFor(ctx context.Context, q Question) (runs []*openRun, err error) {
	if i := l.indexOf(q); i >= 0 {
		return []*openRun{l.runOf(i)}, nil
	}
	if len(l.tables) == 0 { // the run was refused before it had stored its list
		l.tables, err = l.whole.op.ListTables(ctx, l.whole.spec)
	}
	for i := range l.tables {
		if i == 0 || q.Kind == question.UnfinishedRun {
			runs = append(runs, l.runOf(i))
		}
	}
	return runs, err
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
		if q := l.whole.questionOfStart(ctx); q != nil && (len(questions) == 0 || q.Offers(o.Answer) && cmp.Or(o.Seen, q.Seen()) == q.Seen()) {
			if err := o.check(r.ID, []Question{*q}, ""); err != nil {
				return err
			}
			q.IsLocal = true
			answered = []Question{*q}
			return l.acceptStart(ctx, q.Choose(o.Answer), by)
		}
		if err := o.check(r.ID, questions, l.pattern); err != nil {
			return err
		}
		for _, q := range questions {
			tables, err := l.runsFor(ctx, q)
			if err != nil {
				return err
			}
			for _, table := range tables {
				isLocal, err := table.accept(ctx, q.Choose(o.Answer), by)
				if err != nil {
					return fmt.Errorf("answer run %s: %w", table.id, err)
				}
				q.IsLocal = q.IsLocal || isLocal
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

// accept carries out an answer that needs no run, and stores each answer in the ledger. isLocal is Question.IsLocal.
func (r *openRun) accept(ctx context.Context, choice question.Choice, by string) (isLocal bool, err error) {
	if r.specErr != nil {
		return false, r.specErr
	}
	switch choice.Kind {
	case question.UnfinishedRun, question.StoppedCommit:
		if choice.Answer == question.Remove {
			err = r.removeRows(ctx, choice.Question)
		}
		if err == nil {
			err = r.giveUpOther(ctx, choice.Subject)
		}
	case question.LateRows, question.UnclearPosition, question.RestoredTarget, question.MissingRows:
		isLocal = !jobledger.SharesPositions(r.spec)
		err = increment.Answer(ctx, increment.Options{Spec: r.spec, Run: r.id, Registry: r.op.Registry, Root: r.folder.Root(), Log: r.op.Log}, choice)
	case question.DeletedRows:
		err = r.op.acceptDeleted(ctx, r.spec, r.id)
	}
	if err != nil {
		return false, err
	}
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	isStored := false
	o := jobledger.Options{Spec: r.spec, Registry: r.op.Registry, Run: r.id, Root: r.folder.Root(), Log: r.op.Log}
	err = jobledger.With(ctx, o, func(t *jobledger.Target) error {
		isStored, isLocal = true, isLocal || !t.IsInTarget
		return t.PutAnswer(ctx, choice, by)
	})
	if err == nil && !isStored {
		err = usageError("store the answer", "give the flag that the hint of the run names", "the target has no ledger")
	}
	return isLocal, err
}

// removeRows removes the rows of the run that a question is about. It has no deadline, because it reads and deletes all of them.
func (r *openRun) removeRows(ctx context.Context, q question.Question) error {
	o := jobledger.Options{Spec: r.spec, Registry: r.op.Registry, Run: r.id, Root: r.folder.Root(), Log: r.op.Log}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) error {
		if q.Kind == question.StoppedCommit {
			return t.RemoveFilesOf(ctx, q.Subject, q.Count)
		}
		return t.RemoveRowsOf(ctx, q.Subject, q.Count)
	})
	if why, lacksProof := errors.AsType[ledger.NoProof](err); lacksProof {
		return fault.Fatal(plugins.ReasonUnfinished, remedy.Hint("%s; run the job again, which asks anew if it must", remedy.NothingChanged),
			"weft cannot remove the rows of run %s, because %s", q.Subject, why)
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
