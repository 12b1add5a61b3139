// Package fault makes the errors and the findings that refuse a job. Plugins and the engine use Fatal for an error that no
// retry cures, and Findings to report all wrong settings at once.
package fault

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Fatal returns an error that fails the job without a retry. hint may be empty.
func Fatal[H remedy.Text](reason plugins.Reason, hint H, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: reason, Err: fmt.Errorf(format, args...)}).WithAdvice(remedy.AsAdvice(hint))
}

// Connecting marks the outermost *plugins.Error in the chain of err as the failure of a new connection, and returns err.
func Connecting(err error) error {
	if e, ok := errors.AsType[*plugins.Error](err); ok {
		e.IsConnecting = true
	}
	return err
}

// Findings collects the results of a validation or a check. Each method takes the key of the setting concerned.
type Findings []plugins.Finding

// Fail adds a wrong setting.
func (f *Findings) Fail(key, hint, format string, args ...any) {
	f.Refuse(true, key, fmt.Sprintf(format, args...), hint)
}

// Refuse adds a wrong setting if isWrong is true.
func (f *Findings) Refuse(isWrong bool, key, text, hint string) {
	if isWrong {
		*f = append(*f, plugins.Misconfigured(key, text, hint))
	}
}

// Advise is Refuse for a hint with remedies.
func (f *Findings) Advise(isWrong bool, key, text string, hint plugins.Advice) {
	if isWrong {
		*f = append(*f, plugins.Misconfigured(key, text, "").WithAdvice(hint))
	}
}

// Check adds a wrong setting if err is not nil.
func (f *Findings) Check(key string, err error) {
	if err != nil {
		f.Fail(key, "", "%v", err)
	}
}

// OneOf adds a wrong setting if its value is none of the allowed ones.
func (f *Findings) OneOf(key, value string, allowed ...string) {
	if !slices.Contains(allowed, value) {
		f.Fail(key, "", "%q is none of %s", value, strings.Join(allowed, ", "))
	}
}

// Warn adds a warning.
func (f *Findings) Warn(key, format string, args ...any) {
	*f = append(*f, plugins.Finding{Severity: plugins.Warn, Key: key, Text: fmt.Sprintf(format, args...)})
}

// WarnOfLosses adds the warning about the values that a converter may refuse or change.
func (f *Findings) WarnOfLosses(key, column string, c *plugins.Converter) {
	*f = append(*f, plugins.Finding{Severity: plugins.Warn, OnlyInChecks: c.ReportsLosses(), Reason: plugins.ReasonSchema, Key: key,
		Text: fmt.Sprintf("column %q: %s", column, c.Lossy())})
}

// Report adds what a check has found out about the schema of the source or the target.
func (f *Findings) Report(severity plugins.Severity, key, format string, args ...any) {
	*f = append(*f, plugins.Finding{Severity: severity, Reason: plugins.ReasonSchema, Key: key, Text: fmt.Sprintf(format, args...)})
}

// Connection returns the outermost error in the chain of err that is the failure of a new connection; nil if there is none.
func Connection(err error) *plugins.Error {
	e, ok := errors.AsType[*plugins.Error](err)
	if !ok || e.IsConnecting {
		return e
	}
	return Connection(e.Err)
}

// IsDeniedOrMissing reports whether the account may not read something, or whether that does not exist. Some servers give
// the same answer for both.
func IsDeniedOrMissing(err error) bool {
	reason := plugins.ReasonOf(err)
	return (reason == plugins.ReasonPermission || reason == plugins.ReasonNotFound) && plugins.ClassOf(err) != plugins.Transient
}
