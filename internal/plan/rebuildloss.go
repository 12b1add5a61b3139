package plan

import (
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Many writers refuse a rebuild that would lose something, and most of them find that out only when the rows are there. So the
// question is about the schema of the source, and a plan that rebuilds its table looks for the answer in advance.

// IsLossOfRebuild reports whether --rebuild overrides a refusal.
func IsLossOfRebuild(reason plugins.Reason, hint plugins.Advice) bool {
	return reason == plugins.ReasonLoss && remedy.Offers(hint, remedy.Rebuild)
}

// QuestionOfRebuild returns what a plan asks if its rebuild would lose something; nil if it rebuilds nothing. plan may be nil.
func QuestionOfRebuild(plan *job.Plan) *question.Question {
	if plan == nil || plan.SchemaChanges == nil || !plan.SchemaChanges.IsRebuilt {
		return nil
	}
	var columns []string // the steps are no evidence, because the refused run may add one
	for _, c := range plan.Columns {
		columns = append(columns, c.Name+" "+c.SourceType)
	}
	return question.LossyRebuild.About("", plan.SourceDigest, columns).Asked()
}

// markLoss adds the question to a loss that has refused the plan itself. It returns any other error as it is.
func markLoss(err error) error {
	if !IsLossOfRebuild(plugins.ReasonOf(err), remedy.OfError(err)) {
		return err
	}
	return question.LossyRebuild.About("", err.Error()).Mark(err)
}
