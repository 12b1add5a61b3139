package client

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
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
// which helps once the cause is removed. It returns no step if the job or its password has to change.
func NextSteps(hint string) (steps []NextStep) {
	for _, step := range []NextStep{StepErrorLimit, StepMemory, StepConsistency, StepAcceptDeleted, StepFromScratch} {
		if strings.Contains(hint, " --"+string(step)) {
			steps = append(steps, step)
		}
	}
	needsChange := strings.Contains(hint, repeatCommand) || strings.Contains(hint, " --new-password")
	if len(steps) == 0 && !needsChange || suggestsPlainResume(hint) {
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

// hintOf returns the hint of a result, with the command that continues the run.
func hintOf(r *job.Result) string {
	switch hint := job.WithoutTableRuns(resumeHint(r)); {
	case r.Hint == "":
		return hint
	case hint != "" && !strings.Contains(r.Hint, "weft resume"):
		return r.Hint + "; " + hint
	}
	return r.Hint
}

// resumeHint returns the command that continues the run; "" if it would fail in the same way.
func resumeHint(r *job.Result) string {
	withoutRows := "weft resume " + r.RunID + " --error-limit N continues without these rows"
	switch {
	case r.Reason == job.ReasonClosedMirror:
		return ""
	case r.Reason == job.ReasonErrorLimit && r.DirtyReasons[plugins.RowDelimiter] > 0:
		return phrase.DirtyAdvice(plugins.RowDelimiter) + "; " + withoutRows
	case r.Reason == job.ReasonErrorLimit && r.DirtyReasons[plugins.RowDuplicate] > 0 && r.Range != nil: // a changed row is read again
		return `rows that have changed need --upsert, or "writeMode": "update" in a job; ` + withoutRows
	case r.Reason == job.ReasonErrorLimit && breaksForeignKey(r):
		return "rows refer to rows that the target lacks: copy those first, then " + repeatCommand + " with --upsert. If the refused rows are not needed, " + withoutRows
	case r.Reason == plugins.ReasonAuth && isAboutPassword(r.Cause+r.Hint):
		return newPasswordHint(r.RunID)
	case r.ExitCode == errcode.ExitTemporary && r.Attempts == 0 && strings.Contains(r.Cause, "connect to "):
		return "if the address is right, weft resume " + r.RunID + " continues it where it stopped; otherwise correct it and " + repeatCommand
	case r.Reason == job.ReasonErrorLimit:
		return withoutRows
	case r.State == job.StateKilled || r.ExitCode == errcode.ExitTemporary || r.Reason == job.ReasonAttempts:
		return "weft resume " + r.RunID + " continues it where it stopped"
	}
	return ""
}

// repeatCommand is in each hint that asks for a new run, because a resumed one keeps its job.
const repeatCommand = "repeat the command"

// isAboutPassword tells a refused password from other logins, such as those with a key or a ticket.
func isAboutPassword(message string) bool {
	return strings.Contains(strings.ToLower(message), "password")
}

func newPasswordHint(run string) string {
	return "weft resume " + run + " --new-password takes a corrected password"
}

// breaksForeignKey reports whether the target has refused rows because their parents are missing.
func breaksForeignKey(r *job.Result) bool {
	text := strings.ToLower(r.Cause + r.DirtyExamples[plugins.RowConstraint])
	return strings.Contains(text, "foreign key constraint") || strings.Contains(text, "parent key not found")
}

// adoptSharedFailure gives a run the cause or the hint that all its failed tables have. It replaces the general advice
// to resume where the job itself has to change.
func adoptSharedFailure(r *job.Result) {
	failed := slices.DeleteFunc(slices.Clone(r.Tables), func(t TableResult) bool { return t.State != Failed })
	if len(failed) == 0 || r.State != Failed || r.Reason != failed[0].Reason {
		return
	}
	first := failed[0]
	hasOneHint := !slices.ContainsFunc(failed, func(t TableResult) bool { return t.Hint != first.Hint })
	hasOneCause := !slices.ContainsFunc(failed, func(t TableResult) bool { return connectionCause(t) != connectionCause(first) })
	hasNotBegun := r.Attempts == 0 && !slices.ContainsFunc(r.Tables, func(t TableResult) bool { return t.State == Succeeded })
	advice, _, resumes := strings.Cut(r.Hint, ", then weft resume "+r.RunID+" repeats only")
	switch {
	case hasNotBegun && hasOneCause && connectionCause(first) != "":
		r.Cause, r.Hint = connectionCause(first), first.Hint
	case hasOneHint && r.Reason == plugins.ReasonExists && strings.Contains(first.Hint, repeatCommand):
		r.Hint = strings.TrimPrefix(first.Hint, "nothing was changed; ") // other tables may have been written
	case hasNotBegun && r.ExitCode == errcode.ExitUsage && resumes:
		r.Hint = advice + ", then " + repeatCommand
	case r.Reason == plugins.ReasonAuth && isAboutPassword(first.Cause+first.Hint):
		r.Hint = newPasswordHint(r.RunID)
	}
}

// connectionCause returns why a table could not connect or log in; "" if it has failed otherwise.
func connectionCause(t TableResult) string {
	if i := strings.Index(t.Cause, "connect to "); i >= 0 {
		return t.Cause[i:]
	}
	if t.Reason == plugins.ReasonAuth || t.Reason == plugins.ReasonUnreachable {
		return t.Cause
	}
	return ""
}
