// Package fault makes the errors and the findings that refuse a job. Plugins and the engine use Fatal for an error that no
// retry cures, and Findings to report all wrong settings at once.
package fault

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Fatal returns an error that fails the job without a retry. hint may be empty.
func Fatal(reason plugins.Reason, hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: reason, Hint: hint, Err: fmt.Errorf(format, args...)}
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

// Report adds what a check has found out about the schema of the source or the target.
func (f *Findings) Report(severity plugins.Severity, key, format string, args ...any) {
	*f = append(*f, plugins.Finding{Severity: severity, Reason: plugins.ReasonSchema, Key: key, Text: fmt.Sprintf(format, args...)})
}
