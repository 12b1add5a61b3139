package job

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var plainWord = lazyregexp.New(`^[\w./:@,=+-]+$`)

// ShellWord quotes a text as one argument of a command in a hint.
func ShellWord(text string) string {
	if plainWord().MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Command returns a command line of weft for the job, for a hint.
func (s *Spec) Command(verb string, options ...string) string {
	return strings.Join(slices.Concat([]string{"weft", verb, cmp.Or(s.Arguments, "JOB")}, options), " ")
}
