package errcode

import (
	"fmt"
	"io"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Report is an error as the user sees it. `-o json` prints it under "error".
type Report struct {
	// Code is a code of Table, Exit the exit code of the program.
	Code string `json:"code"`
	Exit int    `json:"exit_code"`
	// Message says what failed and why.
	Message string `json:"message"`
	// Notes are further sentences about the error.
	Notes []string `json:"notes,omitempty"`
	// Hint says what to do; empty if that is not certain.
	Hint string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Chain has the text of the error and of each error that it wraps. -v prints it.
	Chain []string `json:"-"`
}

func (r Report) complete() Report {
	r.Exit = ExitOf(r.Code)
	return r
}

// Text prints the report:
//
//	error[E3002]: connect to db1:3306: access denied for user weft
//	   = note: ...
//	   = help: ...
func (r Report) Text(w io.Writer, verbose bool) error {
	var b strings.Builder
	fmt.Fprintf(&b, "error[%s]: %s\n", r.Code, indent(r.Message))
	for _, note := range r.Notes {
		fmt.Fprintf(&b, "   = note: %s\n", indent(note))
	}
	if r.Hint != "" {
		fmt.Fprintf(&b, "   = help: %s\n", indent(r.Hint))
	}
	if verbose {
		for i, link := range r.Chain {
			fmt.Fprintf(&b, "   %d: %s\n", i, indent(link))
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// indent indents all lines of a message after the first one.
func indent(s string) string { return strings.ReplaceAll(strings.TrimRight(s, "\n"), "\n", "\n     ") }

// Diagnostics prints the mistakes in a job file or site file:
//
//	error[E2104]: unknown option "splitPK"
//	  --> orders.json:14:7
//	   |
//	14 |       "splitPK": "id",
//	   |       ^^^^^^^^^ did you mean "splitPk"?
func Diagnostics(w io.Writer, list []diag.Diagnostic) error {
	var b strings.Builder
	for i, d := range list {
		if i > 0 && (d.Line > 0 || list[i-1].Line > 0) {
			b.WriteByte('\n')
		}
		writeDiagnostic(&b, d)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func writeDiagnostic(b *strings.Builder, d diag.Diagnostic) {
	fmt.Fprintf(b, "%s[%s]: %s\n", d.Level(), d.Code, indent(d.Text))
	switch {
	case d.Line > 0 && (d.Source != "" || d.MarkLength > 0):
		number := fmt.Sprint(d.Line)
		margin := strings.Repeat(" ", len(number))
		fmt.Fprintf(b, "%s--> %s:%d:%d\n", margin, d.File, d.Line, d.Column)
		fmt.Fprintf(b, "%s |\n%s | %s\n", margin, number, d.Source)
		caret := strings.Repeat(" ", cells(d.Source, 0, d.Mark)) + strings.Repeat("^", max(1, cells(d.Source, d.Mark, d.Mark+d.MarkLength)))
		fmt.Fprintf(b, "%s | %s\n", margin, strings.TrimRight(caret+" "+d.Hint, " "))
	case d.File != "":
		place := d.File
		if d.Line > 0 { // the line is withheld
			place += fmt.Sprintf(":%d:%d", d.Line, d.Column)
		}
		fmt.Fprintf(b, " --> %s\n", place)
		fallthrough
	default:
		if d.Hint != "" {
			fmt.Fprintf(b, "   = help: %s\n", d.Hint)
		}
	}
}

// cells returns how many columns of a terminal the characters from..to of a line need.
func cells(line string, from, to int) (n int) {
	for i, r := range []rune(line) {
		if i >= from && i < to {
			n += spelling.RuneWidth(r)
		}
	}
	return n
}
