package cli

import (
	"errors"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// isRefusal reports whether err lists mistakes or failed checks.
func isRefusal(err error) bool {
	return errors.As(err, new(*backend.DiagnosticsError)) || errors.As(err, new(*backend.ChecksError))
}

// reportRefusal prints all mistakes or failed checks of err, if it has any, and returns the exit code. It drops
// errors of printing: the exit code still reports the failure.
func (e *env) reportRefusal(err error) (exit int, ok bool) {
	var object map[string]any
	var first job.Warning
	retry := job.RetryCannotHelp
	if mistakes, ok := errors.AsType[*backend.DiagnosticsError](err); ok {
		e.printDiagnostics(mistakes.List)
		exit, first = errcode.ExitUsage, job.Warning{Code: mistakes.First().Code, Message: mistakes.Error(), Hint: mistakes.First().Hint}
		object = map[string]any{"diagnostics": mistakes.List, "exit_code": exit, "what": mistakes.What}
	} else if checks, ok := errors.AsType[*backend.ChecksError](err); ok {
		checks.First.Hint, checks.First.Advice = e.withStateFlag(checks.First.Hint, checks.First.Advice)
		for i, l := range checks.Results {
			l.Hint, l.Advice = e.withStateFlag(l.Hint, l.Advice)
			checks.Results[i] = l
			if l.Severity == plugins.Fail {
				e.say(checkResult(l).problem())
			}
		}
		exit, first = errcode.ExitOf(checks.First.Code), job.Warning{Code: checks.First.Code, Message: checks.Error(), Hint: checks.First.Hint}
		object = map[string]any{"ok": false, "exit_code": exit, "checks": checks.Results}
		retry = checks.Retry()
	} else {
		return 0, false
	}
	switch e.output {
	case "json":
		object["retry"] = retry
		_ = e.printJSON(object) // see above
	case "properties":
		_ = e.printFailure(exit, retry, first.Code, first.Message, first.Hint) // see above
	}
	return exit, true
}

// printDiagnostics prints diagnostics on standard error, and keeps their warnings for the result.
func (e *env) printDiagnostics(list []diag.Diagnostic) {
	if len(list) > 0 {
		_ = errcode.Diagnostics(e.mask.Writer(e.stderr), list) // there is no other place to report it
	}
	for _, w := range backend.WarningsOf(list) {
		e.keepWarning(w)
	}
}
