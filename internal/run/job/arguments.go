package job

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// ShellWord quotes a text as one argument of a command in a hint.
func ShellWord(text string) string { return remedy.ShellWord(text) }

// Command returns a command line of weft for the job, for a hint.
func (s *Spec) Command(verb string, options ...string) string {
	return strings.Join(slices.Concat([]string{"weft", verb, cmp.Or(s.Arguments, "JOB")}, options), " ")
}

// Remedy is Command as data.
func (s *Spec) Remedy(verb string, options ...string) remedy.Remedy {
	return remedy.Command(slices.Concat([]string{verb, cmp.Or(s.Arguments, "JOB")}, options)...)
}
