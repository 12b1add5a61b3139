package runhandle

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// NextStep is a way to continue a run. All but StepResume are named after their flag of weft resume.
type NextStep string

// The steps, the most careful first. StepFromScratch removes what the run has written.
const (
	StepResume        NextStep = "resume"
	StepErrorLimit    NextStep = "error-limit"
	StepMemory        NextStep = "memory"
	StepConsistency   NextStep = "consistency"
	StepAcceptDeleted NextStep = "accept-deleted"
	StepFromScratch   NextStep = "from-scratch"
)

// NextStepsOf returns the steps that the hint of a run or a table suggests. Without a suggestion it returns StepResume,
// which helps once the cause is removed. It returns no step if the job or its password has to change.
func NextStepsOf(hint plugins.Advice) (steps []NextStep) {
	for _, step := range []NextStep{StepErrorLimit, StepMemory, StepConsistency, StepAcceptDeleted, StepFromScratch} {
		restartsTable := func(r remedy.Remedy) bool { return r.Is(remedy.NewRun) && r.Table != "" }
		if remedy.Offers(hint, remedy.Remedy{Kind: plugins.RemedyKind(step)}) || step == StepFromScratch && remedy.Has(hint, restartsTable) {
			steps = append(steps, step)
		}
	}
	needsChange := remedy.Offers(hint, remedy.Repeat, remedy.NewPassword)
	if len(steps) == 0 && !needsChange || remedy.Offers(hint, remedy.Resume) {
		return slices.Insert(steps, 0, StepResume)
	}
	return steps
}
