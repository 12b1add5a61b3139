package job

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// ShellWord quotes a text as one argument of a command in a hint.
func ShellWord(text string) string { return remedy.ShellWord(text) }

// Command returns a command line of weft position for the job, for a hint.
func (s *Spec) Command(verb string, options ...string) string {
	return strings.Join(slices.Concat([]string{"weft", verb, s.ShortArguments()}, options), " ")
}

// Remedy is Command as data.
func (s *Spec) Remedy(verb string, options ...string) remedy.Remedy {
	return remedy.Command(slices.Concat([]string{verb, s.ShortArguments()}, options)...)
}

// ShortArguments returns the arguments by which weft position and weft accept find the job. A copy of one table needs only its
// locations and its flags.
func (s *Spec) ShortArguments() string {
	if words, isCopy := strings.CutPrefix(s.Arguments, CopyArgument); isCopy && !s.HasTables() && s.Table == nil {
		return strings.Replace(words, " --save -)", "", 1)
	}
	return cmp.Or(s.Arguments, remedy.AnyJob)
}

// AcceptArguments is ShortArguments, or "" if weft accept cannot find the job by any.
func (s *Spec) AcceptArguments() string {
	if s.Arguments == "" || s.ReadsPipe() || s.FrontEnd() == remedy.Sqoop {
		return ""
	}
	return s.ShortArguments()
}
