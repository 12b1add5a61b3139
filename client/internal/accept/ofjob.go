package accept

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/question"
)

// OfJob names the questions that the ledgers of a job's targets have. It needs no run folder.
type OfJob struct {
	Job *jobload.Job
	// On names the state folder, which the answers about a position may need.
	On operation.Backend
	// RunID, if not empty, selects the questions of that run.
	RunID string
}

// askedQuestion is a question in a ledger.
type askedQuestion struct {
	Question
	// isOfJob says that its run has read what the job of the caller reads.
	isOfJob bool
}

// Questions returns the open questions of the selected tables.
func (j OfJob) Questions(ctx context.Context, env *operation.Env) (questions []Question, err error) {
	err = j.with(ctx, env, func(_ openrun.Tables, _ checkpoint.Root, found []askedQuestion) error {
		questions = withoutJobs(found)
		return nil
	})
	return questions, err
}

func withoutJobs(found []askedQuestion) []Question {
	questions := []Question{}
	for _, q := range found {
		questions = append(questions, q.Question)
	}
	return questions
}

// Answer is the function of that name for the open questions of the selected tables. They must all be those of one run.
func (j OfJob) Answer(ctx context.Context, env *operation.Env, o Options) (answered []Question, err error) {
	err = j.with(ctx, env, func(l openrun.Tables, root checkpoint.Root, found []askedQuestion) error {
		what := "accept for job " + j.Job.Name
		if len(found) == 0 {
			return apierror.Usage(what, "run the job again with --run-id, or call weft accept RUN where it has run", "no ledger of its targets has an open question")
		}
		run := job.WithoutTableRuns(found[0].RunID)
		for _, q := range found {
			if other := job.WithoutTableRuns(q.RunID); other != run {
				return apierror.Usage(what, "name one with --run-id", "the runs %s and %s both have a question", run, other)
			}
			if !q.isOfJob && isCarriedOut(q.Choose(q.Current(o.Answer))) {
				return apierror.Usage(what, "add the flags or the parameters of that run", "this answer needs the job of run %s, which has read other rows", run)
			}
		}
		if err := o.check(run, withoutJobs(found), l.Pattern); err != nil {
			return err
		}
		l.Whole.ID, l.Whole.Folder = run, root.Run(run)
		for _, q := range found {
			if err := q.answer(ctx, l, o.Answer, cmp.Or(o.By, env.UserName())); err != nil {
				return err
			}
			answered = append(answered, q.Question)
		}
		return nil
	})
	return answered, err
}

// isCarriedOut reports whether weft accept does more with an answer than to store it.
func isCarriedOut(c question.Choice) bool {
	return c.Reach() == question.NoLoad || c.Kind == question.EmptiedTarget && c.Answer != question.Drained
}

// with finds the questions. In each table it prefers those of the job itself to those of other jobs.
func (j OfJob) with(ctx context.Context, env *operation.Env, use func(openrun.Tables, checkpoint.Root, []askedQuestion) error) (err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := jobload.TablesOfCall(ctx, op, jobload.Call{Job: j.Job, OfTables: j.Job.Spec.HasTables()})
	if err != nil {
		return err
	}
	return op.WithRoot(ctx, env.PlaceOf(j.On, l.Whole.Spec.Setting), func(root checkpoint.Root) error {
		l.Whole.ID, l.Whole.Folder = "accept", root.Run("accept")
		found := make([][]askedQuestion, len(l.List))
		err := l.Each(ctx, func(ctx context.Context, i int, _ *openrun.Run) (err error) {
			if t := runOf(l, i); t.SpecErr == nil {
				found[i], err = j.questionsOfTable(ctx, t)
			}
			return err
		})
		if err != nil {
			return err
		}
		return use(l, root, slices.Concat(found...))
	})
}

func (j OfJob) questionsOfTable(ctx context.Context, r *openrun.Run) (found []askedQuestion, _ error) {
	err := r.WithLedger(ctx, nil, func(ctx context.Context, t *jobledger.Target) error {
		head, err := t.Read(ctx)
		if err != nil {
			return err
		}
		for _, q := range head.OpenQuestions(time.Now()) {
			if j.RunID == "" || job.ID(j.RunID) == job.WithoutTableRuns(q.Run) {
				asked := Question{Table: pick.If(q.IsOfAllTables, "", r.Table.Name), RunID: q.Run, Cause: q.Cause, Question: q.Question}
				found = append(found, askedQuestion{Question: asked, isOfJob: t.IsOfJob(q)})
			}
		}
		return nil
	})
	if slices.ContainsFunc(found, func(q askedQuestion) bool { return q.isOfJob }) {
		found = slices.DeleteFunc(found, func(q askedQuestion) bool { return !q.isOfJob })
	}
	return found, err
}
