// Package accept finds the questions of a refused run, and gives them the answer of a person.
//
// The run folder and the ledger of the target both have a question. An answer goes into that ledger. The answer to a refused start goes into the run folder, where package
// start reads it.
package accept

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/restart"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan/increment"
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
	// IsLocal is set after an answer that only the runs with this state folder find.
	IsLocal bool `json:"only_in_state_folder,omitempty"`
	// Answered is the name of the answer that a person has given since the run has asked. It is empty for an open question.
	Answered string `json:"answered,omitempty"`
	question.Question
}

// Options answer the questions of a run.
type Options struct {
	// Answer is the name of one of the Answers of a Question.
	Answer string
	// By names the person. The default is the user of this process.
	By string
	// Seen, if not empty, must be the result of Question.Seen. Then the run cannot have asked something else in the meantime.
	Seen string
}

// Seen identifies the question with its counts, for Options.
func (q Question) Seen() string {
	return q.Kind.About("", q.Kind, q.Subject, q.Count, q.Total, q.Evidence).Evidence
}

// Selection returns the argument of [runhandle.Run.WithTable] for exactly the table of the question. A name could be a pattern.
func (q Question) Selection() string {
	if q.Table == "" {
		return ""
	}
	return q.RunID
}

// QuestionsOf returns the questions in the result of a run.
func QuestionsOf(r *job.Result) []Question {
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

// withTables is r.WithTables. A follower asks the same in each round, so the id of a table in an earlier round selects that
// table in the last one.
func withTables(ctx context.Context, r *runhandle.Run, do func(openrun.Tables) error) error {
	round, _, isTable := job.CutTableRun(r.Table)
	if !isTable || !job.IsRoundID(round) || round == r.ID {
		return r.WithTables(ctx, do)
	}
	return r.WithTable(job.MatchAll).WithTables(ctx, func(l openrun.Tables) (err error) {
		pattern := r.Table
		if i := slices.IndexFunc(l.List, func(t job.Table) bool { return job.TableRun(round, t.Name) == r.Table }); i >= 0 && job.IsRoundID(l.Whole.ID) {
			pattern = job.TableRun(l.Whole.ID, l.List[i].Name)
		}
		if l, err = l.Only(pattern); err != nil {
			return err
		}
		return do(l)
	})
}

// Questions returns the questions of the selected tables; see [runhandle.Run.WithTable]. A repeated run has the questions of its last round.
func Questions(ctx context.Context, r *runhandle.Run) (questions []Question, err error) {
	err = withTables(ctx, r, func(l openrun.Tables) (err error) {
		questions, err = questionsOfTables(ctx, l)
		if q := questionOfStart(ctx, l.Whole); q != nil {
			questions = append(questions, *q)
		}
		return err
	})
	return questions, err
}

func questionsOfTables(ctx context.Context, l openrun.Tables) ([]Question, error) {
	result, err := l.Whole.Folder.Result(ctx)
	if err != nil {
		return []Question{}, backend.IgnoreMissing(err) // the run has not ended
	}
	selectsAll := l.IsPlain || l.Pattern == "" || l.Pattern == job.MatchAll
	questions := QuestionsOf(result)
	if len(questions) > 0 {
		answers := answersTo(ctx, l.Whole.Folder, result)
		for i, q := range questions {
			questions[i].Answered = answers.ByRun[q.RunID]
		}
	}
	return slices.DeleteFunc(questions, func(q Question) bool { return indexOfTable(l, q) < 0 && (q.Table != "" || !selectsAll) }), nil
}

func indexOfTable(l openrun.Tables, q Question) int {
	return slices.IndexFunc(l.List, func(t job.Table) bool { return t.Name == q.Table })
}

// runsFor returns the runs of the tables whose targets get the answer to a question. The first table keeps the answer for a
// whole run, but each table must give an unfinished run up.
func runsFor(ctx context.Context, l openrun.Tables, q Question) (runs []*openrun.Run, err error) {
	if i := indexOfTable(l, q); i >= 0 {
		return []*openrun.Run{runOf(l, i)}, nil
	}
	if len(l.List) == 0 { // the run was refused before it had stored its list
		l.List, err = l.Whole.Op.ListTables(ctx, l.Whole.Spec)
	}
	for i := range l.List {
		if i == 0 || q.Kind == question.UnfinishedRun {
			runs = append(runs, runOf(l, i))
		}
	}
	return runs, err
}

// runOf returns the run of a table for its answer. A table that the list refuses has a job here too.
func runOf(l openrun.Tables, i int) *openrun.Run {
	if l.IsPlain {
		return l.Whole
	}
	t := l.List[i]
	t.Refusal = ""
	return l.Whole.ForTable(t)
}

// Answer gives an answer to the questions of the selected tables, and returns these questions. The ledger of the target
// keeps the answer, so that the unchanged job goes on, on any machine. If several tables ask, the run must select them.
func Answer(ctx context.Context, r *runhandle.Run, o Options) (answered []Question, err error) {
	by := cmp.Or(o.By, r.Env.UserName())
	err = withTables(ctx, r, func(l openrun.Tables) error {
		questions, err := questionsOfTables(ctx, l)
		if err != nil {
			return err
		}
		if q := questionOfStart(ctx, l.Whole); q != nil && (len(questions) == 0 || q.Offers(o.Answer) && cmp.Or(o.Seen, q.Seen()) == q.Seen()) {
			if err := o.check(r.ID, []Question{*q}, ""); err != nil {
				return err
			}
			q.IsLocal, q.Answered = true, o.Answer
			answered = []Question{*q}
			return acceptStart(ctx, l, q.Choose(o.Answer), by)
		}
		if err := o.check(r.ID, questions, l.Pattern); err != nil {
			return err
		}
		for _, q := range questions {
			if err := q.answer(ctx, l, o.Answer, by); err != nil {
				return err
			}
			answered = append(answered, q)
		}
		if err := noteAnswered(ctx, l.Whole.Folder, answered); err != nil {
			l.Whole.Op.Log.Info("the answer holds, but the run still shows its question", "err", err)
		}
		return nil
	})
	return answered, err
}

// answer gives an answer to the tables of the question.
func (q *Question) answer(ctx context.Context, l openrun.Tables, answer, by string) error {
	tables, err := runsFor(ctx, l, *q)
	if err != nil {
		return err
	}
	for _, table := range tables {
		isLocal, err := acceptInTable(ctx, table, q.Choose(q.Current(answer)), by)
		if err != nil {
			return fmt.Errorf("answer run %s: %w", table.ID, err)
		}
		q.IsLocal = q.IsLocal || isLocal
	}
	q.Answered = q.Current(answer)
	return nil
}

// check refuses an answer that does not fit each of the questions.
func (o Options) check(run string, questions []Question, pattern string) error {
	what := "accept " + run
	if len(questions) == 0 {
		return apierror.Usage(what, "weft status "+run+" shows how it has ended", "it has no question to answer")
	}
	if len(questions) > 1 && pattern == "" {
		return apierror.Usage(what, "name one with --table, or all with --table '*'", "%d tables have a question", len(questions))
	}
	for _, q := range questions {
		if o.Seen != "" && o.Seen != q.Seen() {
			return apierror.Usage(what, "look at its question again", "the run has asked something else in the meantime")
		}
		if q.Offers(q.Current(o.Answer)) {
			continue
		}
		var names []string
		for _, a := range q.Answers {
			names = append(names, a.Name)
		}
		return apierror.Usage(what, "answer "+strings.Join(names, " or "), "%q is no answer to this: %s", o.Answer, q.Cause)
	}
	return nil
}

// acceptInTable carries out an answer that needs no run, and stores each answer in the ledger. isLocal is Question.IsLocal.
func acceptInTable(ctx context.Context, r *openrun.Run, choice question.Choice, by string) (isLocal bool, err error) {
	if r.SpecErr != nil {
		return false, r.SpecErr
	}
	switch choice.Kind {
	case question.EmptiedTarget:
		if choice.Answer != question.Drained && !r.Spec.Setting.NewFiles { // the next run of an inbox finds its answer
			isLocal, err = answerPosition(ctx, r, choice)
		}
	case question.UnfinishedRun, question.StoppedCommit:
		if choice.Answer == question.Remove {
			err = removeRows(ctx, r, choice.Question)
		}
		if err == nil {
			err = giveUpOther(ctx, r, choice.Subject)
		}
	case question.LateRows, question.UnclearPosition, question.RestoredTarget, question.MissingRows:
		isLocal, err = answerPosition(ctx, r, choice)
	case question.MassDelete:
		if choice.AllowsMassDeletes() {
			err = targets.AllowInRecord(ctx, r, true)
		}
	case question.DeletedRows:
		err = restart.AcceptDeleted(ctx, r.Op, r.Spec, r.ID)
	}
	if err != nil {
		return false, err
	}
	ctx, cancel := backend.TargetDeadline(ctx, r.Spec)
	defer cancel()
	isStored := false
	o := jobledger.Options{Spec: r.Spec, Registry: r.Op.Registry, Run: r.ID, Root: r.Folder.Root(), Log: r.Op.Log}
	err = jobledger.With(ctx, o, func(t *jobledger.Target) error {
		err := t.PutAnswer(ctx, choice, by)
		isStored, isLocal = true, isLocal || !t.IsInTarget
		return err
	})
	if err == nil && !isStored {
		err = apierror.Usage("store the answer", "give the flag that the hint of the run names", "the target has no ledger")
	}
	return isLocal, err
}

// answerPosition carries out an answer that sets the position of an increment.
func answerPosition(ctx context.Context, r *openrun.Run, choice question.Choice) (isLocal bool, _ error) {
	o := increment.Options{Spec: r.Spec, Run: r.ID, Registry: r.Op.Registry, Root: r.Folder.Root(), Log: r.Op.Log}
	return !jobledger.SharesPositions(r.Spec), increment.Answer(ctx, o, choice)
}

// removeRows removes the rows of the run that a question is about. It has no deadline, because it reads and deletes all of them.
func removeRows(ctx context.Context, r *openrun.Run, q question.Question) error {
	o := jobledger.Options{Spec: r.Spec, Registry: r.Op.Registry, Run: r.ID, Root: r.Folder.Root(), Log: r.Op.Log}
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
func giveUpOther(ctx context.Context, r *openrun.Run, run string) error {
	if r.IsTable {
		if wasUnfinished, err := restart.GiveUp(ctx, r, job.TableRun(run, r.Table.Name)); wasUnfinished || err != nil {
			return err
		}
	}
	_, err := restart.GiveUp(ctx, r, run)
	return err
}

// questionOfStart returns the open question of the last start; nil if it has none.
func questionOfStart(ctx context.Context, r *openrun.Run) *Question {
	stored, err := r.Folder.RefusedStart(ctx)
	if err != nil || stored.Question == nil { // the next start replaces a damaged file
		return nil
	}
	return &Question{RunID: r.ID, Cause: stored.Cause, Question: *stored.Question}
}

// acceptStart stores an answer in the run folder. The ledger only shows it, and its target may be what the new job corrects.
func acceptStart(ctx context.Context, l openrun.Tables, choice question.Choice, by string) error {
	stored, err := l.Whole.Folder.RefusedStart(ctx)
	if err != nil {
		return err
	}
	stored.Question, stored.Given = nil, time.Now().UTC()
	stored.Choices = append(stored.Choices, choice)
	if err := l.Whole.Folder.PutRefusedStart(ctx, stored); err != nil || len(l.List) == 0 {
		return err
	}
	if _, err := acceptInTable(ctx, runOf(l, 0), choice, by); err != nil {
		l.Whole.Op.Log.Warn("the answer holds, but weft loads does not show it: "+err.Error(), "subject", "writer")
	}
	return nil
}
