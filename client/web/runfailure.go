package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// The actions beside those of weft resume. All but stepShowDirty need the job's file.
const (
	stepShowDirty  runhandle.NextStep = "dirty"
	stepEdit       runhandle.NextStep = "edit"
	stepAgain      runhandle.NextStep = "again"
	stepNewLogin   runhandle.NextStep = "login" // continues the run with the password that the job has now
	stepRebuild    runhandle.NextStep = "rebuild"
	stepTakeOver                      = runhandle.NextStep(jobload.PermitTakeOver)
	stepMassDelete                    = runhandle.NextStep(jobload.PermitMassDelete)
)

// runFailure says why a run has ended, and how it can go on.
type runFailure struct {
	// Kind selects the texts "cause." and "advice.". It is empty for an uncommon cause.
	Kind string
	// With many tables, these are of the first Table with the most frequent cause, and Summary names all failed ones.
	Code, Cause, Hint string
	Table, Summary    string
	explanation
	// Advice is Hint as data.
	Advice plugins.Advice
	// Constraint is the name of the one that has refused a row, if the target has told it.
	Constraint string
	// Connections are those whose login may have been refused.
	Connections []string
	// Rebuild has the tables whose hints ask for that.
	Rebuild []string
	// Action is the first button. It is empty if no button helps. It never leaves rows of the source out.
	Action     runhandle.NextStep
	OtherSteps []runhandle.NextStep
	// Limit is the error limit to propose.
	Limit     int64
	IsPercent bool
}

// NeedsHint reports whether the hint may say more than the advice for the Kind.
func (f *runFailure) NeedsHint() bool {
	return !slices.Contains([]string{"auth", "unreachable", "exists", "keys", string(stepTakeOver), string(stepMassDelete), string(stepRebuild)}, f.Kind)
}

var causeKinds = map[plugins.Reason]string{
	plugins.ReasonAuth:        "auth",
	plugins.ReasonUnreachable: "unreachable",
	plugins.ReasonPermission:  "permission",
	plugins.ReasonNotFound:    "missing",
	plugins.ReasonExists:      "exists",
	plugins.ReasonConfig:      "config",
	plugins.ReasonSchema:      "schema",
	plugins.ReasonSpace:       "space",
	plugins.ReasonTimeout:     "timeout",
	job.ReasonErrorLimit:      "dirty",
}

// causeKind returns runFailure.Kind. It asks the remedies, because the reason alone does not tell which guard has refused.
func causeKind(t job.TableResult) string {
	hint := t.Remedies()
	rebuildsTable := func(r remedy.Remedy) bool { return r.Is(remedy.Rebuild) && r.Value != "" }
	switch {
	case t.Reason.General() == plugins.ReasonExists && remedy.Offers(hint, remedy.TakeOver):
		return string(stepTakeOver)
	case t.Reason.General() == plugins.ReasonConfig && remedy.Offers(hint, remedy.AllowMassDelete):
		return string(stepMassDelete)
	case t.Reason != job.ReasonErrorLimit && remedy.Has(hint, rebuildsTable): // dirty rows have milder remedies
		return string(stepRebuild)
	case t.Reason == job.ReasonErrorLimit && remedy.Offers(hint, remedy.Upsert):
		return "keys"
	}
	return causeKinds[t.Reason.General()]
}

// leadingCause returns the first failed table with the most frequent kind of cause, or else the cause of the run.
func leadingCause(r *job.Result) job.TableResult {
	failed := slices.DeleteFunc(slices.Clone(r.Tables), func(t job.TableResult) bool { return t.State != job.StateFailed })
	isOfTables := r.Reason == plugins.ReasonUnknown || slices.ContainsFunc(failed, func(t job.TableResult) bool { return t.Reason == r.Reason })
	if len(failed) == 0 || !isOfTables {
		return job.TableResult{Cause: r.Cause, Reason: r.Reason, Hint: r.Hint, Advice: r.Advice, Facts: r.Facts}
	}
	counts := map[string]int{}
	for _, t := range failed {
		counts[causeKind(t)]++
	}
	return slices.MaxFunc(failed, func(a, b job.TableResult) int { return counts[causeKind(a)] - counts[causeKind(b)] })
}

func (v *runView) failureOf(r *job.Result) *runFailure {
	lead := leadingCause(r)
	f := &runFailure{Kind: causeKind(lead), Code: errcode.OfReason(lead.Reason), Cause: v.Cause(lead.Cause, lead.Reason),
		Advice: cmp.Or(lead.Remedies(), r.Remedies()), Table: lead.Table, Constraint: constraintOf(lead.Failure(), lead.Cause), Limit: max(2*r.RowsDirty, 100)}
	f.Hint = f.Advice.String()
	if f.IsPercent = lead.Failure().Limit == job.LimitPercentage; f.IsPercent {
		f.Limit = min(200*r.RowsDirty/max(r.RowsRead, 1)+1, 100)
	}
	if f.Kind == string(stepRebuild) {
		f.Rebuild = tablesToRebuild(r)
		if f.Rebuild == nil { // only the hint of the whole run names a table
			f.Kind = ""
		}
	}
	suggested := runhandle.NextStepsOf(f.Advice)
	if f.Table != "" {
		f.Summary, suggested = v.Cause(r.Cause, r.Reason), slices.DeleteFunc(suggested, isForOneTable) // the table's row has those
	}
	main, others := actionsFor(f.Kind, suggested, r.RowsWritten > 0 || r.Uncounted != "")
	if f.Kind == "dirty" && v.IsSync { // a resumed run keeps its dirty rows, and a new one reads them again
		main = slices.Insert(main, 0, stepAgain)
	}
	if i := slices.IndexFunc(main, func(step runhandle.NextStep) bool { return v.canTake(step) && !leavesRowsOut(step) }); i >= 0 {
		f.Action = main[i]
	}
	for _, step := range slices.Concat(main, others) {
		if step != f.Action && !isInHead(step) && v.canTake(step) && !slices.Contains(f.OtherSteps, step) {
			f.OtherSteps = append(f.OtherSteps, step)
		}
	}
	return f
}

// constraintOf returns the name of the constraint that has refused a row, or "".
func constraintOf(facts job.Facts, cause string) string {
	return cmp.Or(facts.Constraint, phrase.ConstraintIn(cause))
}

// leavesRowsOut reports whether rows of the source are missing in the target after a step.
func leavesRowsOut(step runhandle.NextStep) bool {
	return step == runhandle.StepErrorLimit || step == runhandle.StepAcceptDeleted
}

// isInHead reports whether the head of the page has a button for a step.
func isInHead(step runhandle.NextStep) bool { return step == stepAgain || step == stepShowDirty }

func tablesToRebuild(r *job.Result) (names []string) {
	if len(r.Tables) == 0 {
		return []string{job.MatchAll}
	}
	for _, t := range r.Tables {
		if t.State == job.StateFailed && causeKind(t) == string(stepRebuild) {
			names = append(names, t.Table)
		}
	}
	return names
}

// refusedConnections returns the named connections of the job, unless the cause names only the server of the other side.
func (c *call) refusedConnections(v *runView) (names []string) {
	if v.Job == nil || v.Failure.Kind != "auth" {
		return nil
	}
	isSource, isTarget := strings.Contains(v.Failure.Cause, v.from.Host), strings.Contains(v.Failure.Cause, v.to.Host)
	if v.from.Host != "" && (isSource || !isTarget) {
		names = append(names, v.Job.Source)
	}
	if v.to.Host != "" && (isTarget || !isSource) {
		names = append(names, v.Job.Target)
	}
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return c.refuseUnknownConnection(name) != nil })
}

// actionsFor returns the candidates for the main button, the best first, and further steps.
func actionsFor(kind string, suggested []runhandle.NextStep, hasWritten bool) (main, others []runhandle.NextStep) {
	type steps = []runhandle.NextStep
	needsFlag := slices.ContainsFunc(suggested, func(step runhandle.NextStep) bool { return step != runhandle.StepResume })
	others = steps{stepEdit, runhandle.StepErrorLimit, runhandle.StepMemory, runhandle.StepFromScratch}
	switch {
	case kind == string(stepTakeOver) || kind == string(stepMassDelete) || kind == string(stepRebuild):
		return steps{runhandle.NextStep(kind), stepAgain}, steps{stepEdit}
	case kind == "keys":
		return steps{stepEdit}, suggested
	case kind == "dirty" && slices.Contains(suggested, runhandle.StepErrorLimit):
		return steps{stepShowDirty}, slices.Concat(suggested, others)
	case needsFlag:
		return suggested, others
	case kind == "auth" && hasWritten:
		return steps{stepNewLogin}, steps{stepEdit}
	case kind == "auth":
		return steps{stepAgain}, steps{stepEdit}
	case kind == "exists" || kind == "config" || kind == "schema" || kind == "missing":
		return steps{stepEdit}, steps{runhandle.StepResume} // that helps once the user has changed the source or the target
	case kind == "unreachable" && !hasWritten: // only a new run takes a corrected address
		return slices.Concat(steps{stepAgain}, suggested), steps{stepEdit}
	}
	return slices.Concat(suggested, steps{stepAgain}), others
}

// canTake reports whether the page can carry out a step.
func (v *runView) canTake(step runhandle.NextStep) bool {
	switch step {
	case stepEdit:
		return v.Job != nil
	case stepTakeOver, stepMassDelete, stepRebuild: // the user has seen only the refusal of this source and target
		return v.CanRepeat && v.Job.From == v.from && v.Job.To == v.to
	case stepAgain, stepNewLogin:
		return v.CanRepeat
	case runhandle.StepMemory:
		return v.Backend.IsCluster()
	}
	return true
}
