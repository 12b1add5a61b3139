package web

import (
	"slices"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
)

// readQuestions finds what an editor may answer. Those of a follower belong to its last round.
func (c *call) readQuestions(v *runView) {
	switch {
	case v.ReadOnly || c.need(editors) != nil:
	case v.Status.Result != nil:
		var err error
		if v.Questions, err = accept.Questions(c.ctx, v.Run); err != nil { // the result lacks only the question of a refused start
			v.Questions = nil
			for _, q := range accept.QuestionsOf(v.Status.Result) {
				v.Questions = append(v.Questions, accept.Question(q))
			}
		}
	case v.FailedRound() != nil:
		v.Questions, _ = accept.Questions(c.ctx, v.Run) // the card of that round still has the command
	}
}

func (c *call) acceptRun() error {
	run, err := c.shownRun()
	if err != nil {
		return err
	}
	form := c.r.PostFormValue
	answered, err := c.accept(run.WithTable(form("table")), accept.Options{Answer: form("answer"), Seen: form("seen")})
	if err != nil {
		return err
	}
	v := &runView{shownRun: run}
	if err := c.readStatus(v); err != nil {
		return err
	}
	v.Questions = append(slices.DeleteFunc(v.Questions, func(q accept.Question) bool { // only the answer knows where it was stored
		return slices.ContainsFunc(answered, func(a accept.Question) bool { return a.Table == q.Table && a.Kind == q.Kind })
	}), answered...)
	return c.pageOrFragment(run.ID, "run.questions", v)
}

// QuestionsThatAre returns the answered questions, or the open ones.
func (v *runView) QuestionsThatAre(answered bool) []accept.Question {
	return slices.DeleteFunc(slices.Clone(v.Questions), func(q accept.Question) bool { return (q.Answered != "") != answered })
}

// accept answers in the name of the team's user.
func (c *call) accept(run *runhandle.Run, o accept.Options) ([]accept.Question, error) {
	if c.team != nil {
		o.By = c.user.Name
	}
	return accept.Answer(c.ctx, run, o)
}

type apiQuestionsInput struct {
	apiRunInput
	Table string `query:"table" doc:"Only the tables with this name or pattern."`
}

type apiQuestions struct {
	Questions []accept.Question `json:"questions"`
}

func (c *call) apiQuestions(in *apiQuestionsInput) (*apiQuestions, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	questions, err := accept.Questions(c.ctx, run)
	return &apiQuestions{questions}, err
}

type apiAcceptInput struct {
	apiRunInput
	Answer string `json:"answer" doc:"The name of one of the answers of the question."`
	Table  string `json:"table" doc:"The tables to answer for: a name or a pattern. It is needed if several tables ask."`
}

func (c *call) apiAccept(in *apiAcceptInput) (*apiQuestions, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	answered, err := c.accept(run, accept.Options{Answer: in.Answer})
	return &apiQuestions{answered}, err
}
