package runhandle

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// hintOf returns the hint of a result, with the command that continues the run.
func hintOf(r *job.Result) plugins.Advice {
	hint := r.Remedies()
	if !remedy.Has(hint, remedy.Remedy.IsResume) {
		hint = remedy.Join("; ", hint, resumeHint(r))
	}
	return r.Facts.FrontEnd.Spell(hint)
}

// resumeHint returns the command that continues the run; none if it would fail in the same way.
func resumeHint(r *job.Result) plugins.Advice {
	run, facts := job.WithoutTableRuns(r.RunID), r.Failure()
	withoutRows := remedy.Hint("%s continues without these rows", job.SufficientErrorLimit(r).Of(run))
	hasDirtyRows := r.Reason == job.ReasonErrorLimit
	hasNeverConnected := r.ExitCode == errcode.ExitTemporary && r.Attempts == 0 && facts.Connection != ""
	shortRows := remedy.Reader("shortRows", "true")
	offersShortRows := func(w job.Warning) bool { return remedy.Offers(w.Advice, shortRows) }
	switch {
	case r.Reason == job.ReasonClosedMirror:
		return remedy.None
	case hasDirtyRows && facts.HasLoadedOthers:
		return remedy.Hint("or %s loads such files without their dirty rows", remedy.ErrorLimit.To("ROWS").Of(run))
	case hasDirtyRows && r.DirtyReasons[plugins.RowDelimiter] > 0:
		return remedy.Hint("%s; %s", phrase.DirtyAdvice(plugins.RowDelimiter, facts.FrontEnd), withoutRows)
	case hasDirtyRows && r.DirtyReasons[plugins.RowDuplicate] > 0 && r.Range != nil: // a changed row is read again
		return remedy.Hint("rows that have changed need %s; %s", remedy.Upsert, withoutRows)
	case hasDirtyRows && r.DirtyReasons[plugins.RowFormat] > 0 && slices.ContainsFunc(r.Warnings, offersShortRows):
		return remedy.Hint("%s reads the missing fields as NULL, in a new run into an empty target; %s", shortRows, withoutRows)
	case hasDirtyRows && breaksForeignKey(r):
		return remedy.Hint("rows refer to rows that the target lacks: copy those first, then %s with %s. If the refused rows are not needed, %s",
			remedy.Repeat, remedy.Upsert, withoutRows)
	case r.Reason == plugins.ReasonAuth && facts.IsAboutPassword:
		return NewPasswordHint(run)
	case hasNeverConnected && facts.FrontEnd != remedy.Pipe:
		return remedy.Hint("if the address is right, %s continues it where it stopped; otherwise correct it and %s", remedy.Resume.Of(run), remedy.Repeat)
	case hasDirtyRows && r.MasterAttempts > 1: // the user may have corrected the source, and wonders why that does not help
		return remedy.Hint("%s, also if you have corrected them in the source. Only %s reads them again", withoutRows, remedy.FromScratch.Of(run))
	case hasDirtyRows: // the rows that the run has not read may have more
		return remedy.Hint("%s, and a higher limit allows more", withoutRows)
	case r.State == job.StateKilled || r.ExitCode == errcode.ExitTemporary || r.Reason == job.ReasonAttempts:
		return remedy.Hint("%s continues it where it stopped", remedy.Resume.Of(run))
	}
	return remedy.None
}

// NewPasswordHint says how a run gets a corrected password.
func NewPasswordHint(run string) plugins.Advice {
	return remedy.Hint("%s takes a corrected password", remedy.NewPassword.Of(run))
}

// breaksForeignKey reports whether the target has refused rows because their parents are missing. It searches for the words
// of the servers, which the cause and the example quote.
func breaksForeignKey(r *job.Result) bool {
	text := strings.ToLower(r.Cause + r.DirtyExamples[plugins.RowConstraint])
	return strings.Contains(text, "foreign key constraint") || strings.Contains(text, "parent key not found")
}

// adoptSharedFailure gives a run the cause or the hint that all its failed tables have. It replaces the general advice
// to resume where the job itself has to change.
func adoptSharedFailure(r *job.Result) {
	failed := slices.DeleteFunc(slices.Clone(r.Tables), func(t job.TableResult) bool { return t.State != job.StateFailed })
	if len(failed) == 0 || r.State != job.StateFailed || r.Reason != failed[0].Reason {
		return
	}
	first, hint := failed[0], r.Remedies()
	hasOneHint := !slices.ContainsFunc(failed, func(t job.TableResult) bool { return t.Hint != first.Hint })
	hasOneCause := !slices.ContainsFunc(failed, func(t job.TableResult) bool { return connectionCause(t) != connectionCause(first) })
	hasNotBegun := r.Attempts == 0 && !slices.ContainsFunc(r.Tables, func(t job.TableResult) bool { return t.State == job.StateSucceeded })
	needsOtherJob := remedy.Offers(first.Remedies(), remedy.Repeat, remedy.Setting("requireEmptyTarget", ""))
	resumesTables := remedy.Offers(hint, remedy.Resume) && !(hasOneHint && remedy.Offers(first.Remedies(), remedy.Resume))
	switch {
	case hasNotBegun && hasOneCause && connectionCause(first) != "":
		r.Cause, r.Facts, hint = connectionCause(first), first.Facts, first.Remedies()
	case hasOneHint && r.Reason == plugins.ReasonExists && needsOtherJob:
		hint = remedy.Withdraw(first.Remedies(), "") // other tables may have been written
	case hasNotBegun && r.ExitCode == errcode.ExitUsage && resumesTables:
		hint = remedy.Hint("%s, then %s", remedy.Before(hint, remedy.Remedy.IsResume), remedy.Repeat)
	case r.Reason == plugins.ReasonAuth && first.Failure().IsAboutPassword:
		hint = NewPasswordHint(r.RunID)
	}
	r.Hint, r.Advice = hint.Fields()
}

// connectionCause returns why a table could not connect or log in; "" if it has failed otherwise.
func connectionCause(t job.TableResult) string {
	if cause := t.Failure().Connection; cause != "" {
		return cause
	}
	if t.Reason == plugins.ReasonAuth || t.Reason == plugins.ReasonUnreachable {
		return t.Cause
	}
	return ""
}

// AfterGiveUp corrects a hint that promises that nothing was changed. run is the run that was given up before; "" if there is none.
func AfterGiveUp(hint plugins.Advice, run string) plugins.Advice {
	if run == "" {
		return hint
	}
	return remedy.Withdraw(hint, "run "+run+" was given up, and nothing else was changed")
}
