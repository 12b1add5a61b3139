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

// AcceptArguments returns the arguments by which weft accept finds the job; "" if none can. A copy of one table needs only its
// locations and its flags.
func (s *Spec) AcceptArguments() string {
	words, isCopy := strings.CutPrefix(s.Arguments, CopyArgument)
	switch {
	case s.ReadsPipe() || s.FrontEnd() == remedy.Sqoop:
		return ""
	case isCopy && !s.HasTables() && s.Table == nil:
		return strings.Replace(words, " --save -)", "", 1)
	}
	return s.Arguments
}
