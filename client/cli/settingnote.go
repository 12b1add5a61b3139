package cli

import (
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// noteFlagsOfSettings says how a command without a job file takes a setting, if a hint of its failure names one
// that cannot be pasted. err is the error of the command.
func (e *env) noteFlagsOfSettings(command string, err error) {
	if e.client == nil {
		return
	}
	var settings []plugins.Setting
	for _, p := range e.client.Plugins() {
		settings = slices.Concat(settings, p.Reader, p.Writer)
	}
	if slices.ContainsFunc(e.hintsOfFailure(err), func(hint plugins.Advice) bool { return namesBareSetting(hint, settings) }) {
		e.say("   = note: weft " + command + " takes a setting as --reader KEY=VALUE, --writer KEY=VALUE or --setting KEY=VALUE\n")
	}
}

// hintsOfFailure returns the hints of an error, and of the run that has ended.
func (e *env) hintsOfFailure(err error) (hints []plugins.Advice) {
	add := func(hint string, advice plugins.Advice) {
		if advice.String() != hint {
			advice = remedy.AsAdvice(hint)
		}
		hints = append(hints, advice)
	}
	if public, ok := errors.AsType[*apierror.Error](err); ok {
		add(public.Hint, public.Advice)
		for _, check := range public.Checks {
			if check.Severity == plugins.Fail {
				add(check.Hint, check.Advice)
			}
		}
		for _, d := range public.Diagnostics {
			add(d.Hint, d.Advice)
		}
	}
	if e.ended != nil {
		add(e.ended.Hint, e.ended.Advice)
		for _, table := range e.ended.Tables {
			add(table.Hint, table.Advice)
		}
	}
	return hints
}

// namesBareSetting reports whether a hint has one of the settings without its flag. A key such as table is also
// an ordinary word, so it counts only as a member of JSON.
func namesBareSetting(hint plugins.Advice, settings []plugins.Setting) bool {
	for _, part := range hint.Parts() {
		if part.Remedy.Kind != "" {
			continue
		}
		words := strings.FieldsFunc(part.Text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		for _, s := range settings {
			key := s.Key[strings.LastIndex(s.Key, ".")+1:]
			if strings.Contains(part.Text, `"`+key+`":`) || key != strings.ToLower(key) && slices.Contains(words, key) {
				return true
			}
		}
	}
	return false
}
