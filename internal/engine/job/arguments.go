package job

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// noteVariables stores the values that were put into reader and writer, and the arguments that name
// the job. It leaves out each value that also occurs in a secret.
func (l *loader) noteVariables() {
	sides := func(s *Spec) []byte {
		text := slices.Concat(s.Reader.Config, s.Writer.Config)
		for _, r := range s.Rules {
			for _, edits := range []Edits{r.Reader, r.Writer} {
				for _, value := range edits {
					text = append(text, value...)
				}
			}
		}
		return text
	}
	clear, masked := sides(l.spec), sides(l.spec.Masked())
	isSecret := func(name, value string) bool {
		return secretKey().MatchString(name) || bytes.Count(clear, []byte(value)) != bytes.Count(masked, []byte(value))
	}
	seen := map[string]bool{}
	for i, s := range l.origin.segments {
		name := strings.Trim(string(l.origin.text[s.in:s.in+s.length]), "${}")
		if !s.variable || name == "" || seen[name] {
			continue
		}
		seen[name] = true
		if value := l.text[s.out:l.origin.segments[i+1].out]; bytes.Contains(masked, value) && !isSecret(name, string(value)) {
			if l.spec.Variables == nil {
				l.spec.Variables = map[string]string{}
			}
			l.spec.Variables[name] = string(value)
		}
	}
	words := []string{ShellWord(l.origin.file)}
	for _, name := range slices.Sorted(maps.Keys(l.Params)) {
		value := l.Params[name]
		if value != "" && (isSecret(name, value) || !plainValue().MatchString(value)) {
			value = "..."
		}
		words = append(words, "-p", ShellWord(name+"="+value))
	}
	l.spec.Arguments = strings.Join(words, " ")
}

var (
	// plainValue matches values that JSON does not escape, so that they can be found in a secret.
	plainValue = lazyregexp.New(`^[\pL\pN _./:@,=+-]*$`)
	plainWord  = lazyregexp.New(`^[\w./:@,=+-]+$`)
)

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
