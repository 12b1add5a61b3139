package remedy

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// NothingChanged is the promise of a hint that the failed command has changed nothing.
var NothingChanged = plugins.NewAdvice(plugins.AdvicePart{Text: "nothing was changed", NothingChanged: true})

// Hint formats a hint as fmt.Sprintf does. A Remedy or a plugins.Advice among the arguments stays data. Until a front
// end spells the hint, its remedies have the words of weft copy.
func Hint(format string, args ...any) plugins.Advice {
	var parts []plugins.AdvicePart
	next := 0
	for {
		words, rest, hasVerb := strings.Cut(format, "%")
		parts = append(parts, plugins.AdvicePart{Text: words})
		end := strings.IndexAny(rest, "%sdqvfgx") + 1
		if !hasVerb || end == 0 {
			return joined(parts)
		}
		verb := rest[:end]
		format = rest[end:]
		if index, after, hasIndex := strings.Cut(verb, "]"); hasIndex {
			number, _ := strconv.Atoi(index[1:]) // a wrong one shows in the hint
			next, verb = number-1, after
		}
		switch {
		case verb == "%":
			parts = append(parts, plugins.AdvicePart{Text: "%"})
		case next < 0 || next >= len(args):
			parts = append(parts, plugins.AdvicePart{Text: "%!" + verb + "(MISSING)"})
		default:
			parts = append(parts, partsOf("%"+verb, args[next])...)
			next++
		}
	}
}

func partsOf(verb string, arg any) []plugins.AdvicePart {
	switch arg := arg.(type) {
	case Remedy:
		return []plugins.AdvicePart{{Text: CommandLine.Words(arg), Remedy: plugins.Remedy(arg)}}
	case plugins.Advice:
		return arg.Parts()
	}
	return []plugins.AdvicePart{{Text: fmt.Sprintf(verb, arg)}}
}

// JobHint is Hint for a plugin whose hint has the keys of a job file until a front end spells it.
func JobHint(format string, args ...any) plugins.Advice { return JobFile.Spell(Hint(format, args...)) }

// InCause formats a hint that becomes a part of another text, such as the cause of a dirty row. No front end can change
// it afterwards, so it has the words of the job's front end at once.
func InCause(setup plugins.Setup, format string, args ...any) string {
	hint := Hint(format, args...)
	if setup.SpellAdvice != nil {
		hint = setup.SpellAdvice(hint)
	}
	return hint.String()
}

// joined returns the advice of some parts, without the empty ones, and with neighbouring words as one part.
func joined(parts []plugins.AdvicePart) plugins.Advice {
	var kept []plugins.AdvicePart
	for _, p := range parts {
		switch last := len(kept) - 1; {
		case p.Text == "":
		case last >= 0 && isWords(p) && isWords(kept[last]):
			kept[last].Text += p.Text
		default:
			kept = append(kept, p)
		}
	}
	return plugins.NewAdvice(kept...)
}

// isWords reports whether a part has only a text.
func isWords(p plugins.AdvicePart) bool { return p == plugins.AdvicePart{Text: p.Text} }

// Join joins the hints that are not empty.
func Join(separator string, hints ...plugins.Advice) plugins.Advice {
	var parts []plugins.AdvicePart
	for _, a := range hints {
		if parts != nil && a != None {
			parts = append(parts, plugins.AdvicePart{Text: separator})
		}
		parts = append(parts, a.Parts()...)
	}
	return joined(parts)
}

// None is the empty hint.
var None plugins.Advice

// Text is a hint with or without remedies. It lets one function take both.
type Text interface{ string | plugins.Advice }

// AsAdvice returns a hint of either type as advice.
func AsAdvice[T Text](hint T) plugins.Advice { return joined(partsOf("%s", hint)) }

// Of returns the hint in a pair of fields Hint and Advice. If the advice is missing, or belongs to another text, the
// remedies are read from the text.
func Of(hint string, a plugins.Advice) plugins.Advice {
	if a.String() == hint {
		return a
	}
	return readPlainText(hint)
}

// OfFinding returns the hint of a finding.
func OfFinding(f plugins.Finding) plugins.Advice { return Of(f.Hint, f.Advice) }

// OfError returns the hint of the outermost *plugins.Error in the chain of err.
func OfError(err error) plugins.Advice {
	if e, ok := errors.AsType[*plugins.Error](err); ok {
		return Of(e.Hint, e.Advice)
	}
	return None
}

// Attach gives the outermost *plugins.Error in the chain of err a hint, and returns err.
func Attach(hint plugins.Advice, err error) error {
	if e, ok := errors.AsType[*plugins.Error](err); ok {
		e.WithAdvice(hint)
	}
	return err
}
