package client

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/phrase"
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

// NextSteps returns the steps that the hint of a run or a table suggests. Without a suggestion it returns StepResume,
// which helps once the cause is removed.
func NextSteps(hint string) (steps []NextStep) {
	for _, step := range []NextStep{StepErrorLimit, StepMemory, StepConsistency, StepAcceptDeleted, StepFromScratch} {
		if strings.Contains(hint, " --"+string(step)) {
			steps = append(steps, step)
		}
	}
	if len(steps) == 0 || suggestsPlainResume(hint) {
		return slices.Insert(steps, 0, StepResume)
	}
	return steps
}

// suggestsPlainResume reports whether a hint has weft resume without a flag.
func suggestsPlainResume(hint string) bool {
	return slices.ContainsFunc(strings.Split(hint, "weft resume ")[1:], func(rest string) bool {
		_, rest, _ = strings.Cut(rest, " ")
		return !strings.HasPrefix(rest, "--")
	})
}

// WithoutValues returns the cause of a failure without the parts that can show values of rows: examples, and
// everything in quotes. Causes whose reason is about a login, a setting or a name keep their quotes. reason may be empty.
func WithoutValues(cause string, reason plugins.Reason) string {
	return phrase.WithoutValues(cause, reason)
}
