package diag

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// Diagnostic is an error, warning or note about a job or site file. internal/run/errcode prints it.
type Diagnostic struct {
	// Code is the stable code, "E2104".
	Code string
	// Severity is Fail, Warn or Note.
	Severity plugins.Severity
	// File is the name that the user gave. Line and Column count from 1, Column in characters.
	// Line is 0 if there is no position.
	File         string
	Line, Column int
	// Source is the line, shortened and with secrets masked. Mark (from 0) and MarkLength select
	// the characters to underline.
	Source           string
	Mark, MarkLength int
	// Key is the setting it is about: "job.setting.speed.channel"; may be
	// empty.
	Key string
	// Text says what is wrong.
	Text string
	// Hint says what to do; empty unless that is certain.
	Hint string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
}

// Error implements error: "orders.json:14:7: unknown option ...".
func (d Diagnostic) Error() string {
	if d.Line > 0 {
		return fmt.Sprintf("%s:%d:%d: %s", d.File, d.Line, d.Column, d.Text)
	}
	if d.File != "" {
		return d.File + ": " + d.Text
	}
	return d.Text
}

// MarshalJSON implements json.Marshaler with the keys that `-o json` promises:
// code, severity (error, warning, note), file, line, column, key, message,
// hint, advice.
func (d Diagnostic) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		Code     string         `json:"code"`
		Severity string         `json:"severity"`
		File     string         `json:"file,omitempty"`
		Line     int            `json:"line,omitempty"`
		Column   int            `json:"column,omitempty"`
		Key      string         `json:"key,omitempty"`
		Message  string         `json:"message"`
		Hint     string         `json:"hint,omitempty"`
		Advice   plugins.Advice `json:"advice,omitzero"`
	}{d.Code, d.Level(), d.File, d.Line, d.Column, d.Key, d.Text, d.Hint, d.Advice})
}

// Level returns the severity as messages spell it: error, warning, note.
func (d Diagnostic) Level() string {
	switch d.Severity {
	case plugins.Fail:
		return "error"
	case plugins.Warn:
		return "warning"
	}
	return "note"
}

// Failed reports whether one of the diagnostics keeps the job from running.
func Failed(list []Diagnostic) bool {
	return slices.ContainsFunc(list, func(d Diagnostic) bool { return d.Severity == plugins.Fail })
}

// Sort sorts by position. Diagnostics without one come last.
func Sort(list []Diagnostic) {
	slices.SortStableFunc(list, func(a, b Diagnostic) int {
		switch {
		case a.Line == 0 && b.Line > 0:
			return 1
		case b.Line == 0 && a.Line > 0:
			return -1
		case a.Line != b.Line:
			return a.Line - b.Line
		}
		return a.Column - b.Column
	})
}

// The codes of diagnostics. They are stable, because scripts and docs use them.
// internal/run/errcode explains all codes, and a test there compares them with this list.
const (
	CodeUnreadable = "E2002" // the file cannot be read
	CodeSyntax     = "E2003" // not JSON
	CodeEncoding   = "E2004" // not UTF-8
	CodeDuplicate  = "E2005" // a duplicate key

	CodeMissingVariable = "E2010" // a variable without a value
	CodeBadVariable     = "E2011" // an invalid expression in ${}

	CodeSkeleton          = "E2101" // reader, writer or content missing or of the wrong shape
	CodeContents          = "E2102" // more than one content
	CodeUnknownPlugin     = "E2103" // an unknown plugin
	CodeUnknownKey        = "E2104" // an unknown key
	CodeType              = "E2105" // the value is of the wrong type
	CodeValue             = "E2106" // the value is out of range or conflicts with others
	CodeUnsupportedPlugin = "E2107" // known from FlinkX or DataX, not in weft
	CodeUnsupported       = "E2108" // an unsupported setting
	CodeIgnored           = "E2109" // a setting without effect
	CodeApproximated      = "E2110" // a setting with another effect than in FlinkX or DataX

	CodePlainSecret = "E2120" // a secret in clear text
	CodeSecretRef   = "E2121" // a reference to a secret cannot be resolved
	CodeDecrypt     = "E2122" // an encrypted secret cannot be decrypted

	CodeSiteFile  = "E2201" // a site file cannot be read or parsed
	CodeSiteKey   = "E2202" // an unknown site key
	CodeSiteValue = "E2203" // a site value of the wrong type or range
	CodeSiteFinal = "E2204" // an attempt to change a final key
)

// Codes returns every code this package gives, in ascending order.
func Codes() []string {
	return []string{
		CodeUnreadable, CodeSyntax, CodeEncoding, CodeDuplicate,
		CodeMissingVariable, CodeBadVariable,
		CodeSkeleton, CodeContents, CodeUnknownPlugin, CodeUnknownKey, CodeType, CodeValue,
		CodeUnsupportedPlugin, CodeUnsupported, CodeIgnored, CodeApproximated,
		CodePlainSecret, CodeSecretRef, CodeDecrypt,
		CodeSiteFile, CodeSiteKey, CodeSiteValue, CodeSiteFinal,
	}
}

// Diagnostics maps issues in the expanded text to positions in the original.
func (o *Origin) Diagnostics(issues []Issue) []Diagnostic {
	var list []Diagnostic
	for _, f := range issues {
		at := f.At
		if at != NoPlace {
			at = o.ToOriginal(f.At.Start, f.At.End)
		}
		list = append(list, o.Diagnostic(f.Diagnostic(), at))
	}
	return list
}

// Diagnostic returns the issue without a position.
func (f Issue) Diagnostic() Diagnostic {
	return Diagnostic{Code: f.Code, Severity: f.Severity, Key: f.Key, Text: f.Text, Hint: f.Hint, Advice: f.Advice}
}

// SyntaxIssues assigns codes to the parser's problems. A duplicate key is an error in a
// native job; FlinkX and DataX use the last value.
func SyntaxIssues(problems []jsontree.Problem, dialect plugins.Dialect) []Issue {
	var list []Issue
	for _, p := range problems {
		f := Issue{At: Place{p.Start, p.End}, Code: CodeSyntax, Severity: plugins.Fail, Text: p.Text, Hint: p.Hint}
		switch p.Kind {
		case jsontree.Encoding:
			f.Code = CodeEncoding
		case jsontree.Comma:
			if !p.Fatal {
				f.Severity = plugins.Warn
				f.Text += "; weft assumes one"
			}
		case jsontree.Duplicate:
			f.Code = CodeDuplicate
			if dialect != plugins.DialectNative {
				f.Severity = plugins.Warn
				f.Text += "; the last one is used"
			}
		}
		list = append(list, f)
	}
	return list
}

// HasFailure is Failed for issues.
func HasFailure(list []Issue) bool {
	return slices.ContainsFunc(list, func(f Issue) bool { return f.Severity == plugins.Fail })
}

// Issue is a Diagnostic whose line and column are not yet calculated.
type Issue struct {
	At         Place
	Code       string
	Severity   plugins.Severity
	Key        string
	Text, Hint string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
}
