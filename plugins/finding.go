package plugins

import (
	"errors"
	"fmt"
)

// Severity grades a Finding.
type Severity uint8

// The severities.
const (
	// OK: looked at and good.
	OK Severity = iota
	// Note: worth knowing, such as a setting that has no effect.
	Note
	// Warn: the job runs, perhaps not as wanted.
	Warn
	// Fail: the job cannot run.
	Fail
)

// String returns the severity as `weft check` prints it.
func (s Severity) String() string {
	names := [...]string{"OK", "NOTE", "WARN", "FAIL"}
	if int(s) < len(names) {
		return names[s]
	}
	return fmt.Sprintf("severity(%d)", uint8(s))
}

// Finding is one thing a check, a mapping or the reading of a config found.
type Finding struct {
	// Severity grades it.
	Severity Severity
	// Reason decides the error code of a Fail.
	Reason Reason
	// Key is the setting it is about, in the path form of the config:
	// "splitPk", "connection[0].table"; empty if none.
	Key string
	// Text says what was found, with names, numbers and units.
	Text string
	// Hint says what to do; empty unless that is certain.
	Hint string
	// Advice has the remedies of Hint as data. WithAdvice sets both.
	Advice Advice
	// Subject is set if the finding is about one object of a table: "column price", "index by_name". Detail is then what
	// Text says about that object.
	Subject, Detail string
	// OnlyInChecks leaves a Warn to weft check and weft plan. A run only logs it. Set it for what could happen, if the
	// run reports that when it does happen.
	OnlyInChecks bool
}

// WarnsInRun reports whether a run shows the finding as a warning.
func (f Finding) WarnsInRun() bool { return f.Severity == Warn && !f.OnlyInChecks }

// Misconfigured returns the Fail of a setting that has a wrong value.
func Misconfigured(key, text, hint string) Finding {
	return Finding{Severity: Fail, Reason: ReasonConfig, Key: key, Text: text, Hint: hint}
}

// FindingOf converts an error to a Fail with its reason and hint.
func FindingOf(key string, err error) Finding {
	f := Finding{Severity: Fail, Reason: ReasonOf(err), Key: key, Text: err.Error()}
	if classed, ok := errors.AsType[*Error](err); ok {
		f.Hint, f.Advice = classed.Hint, classed.Advice
	}
	return f
}
