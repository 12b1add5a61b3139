package remedy

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Is reports whether r is of the kind of one of the others. If that one has a key, r must have the same.
func (r Remedy) Is(others ...Remedy) bool {
	return slices.ContainsFunc(others, func(other Remedy) bool {
		return r.Kind == other.Kind && (other.Key == "" || r.Key == other.Key)
	})
}

// IsResume reports whether r is the command weft resume, with or without a flag.
func (r Remedy) IsResume() bool { return r.Is(Resume) || r.Run != "" }

// Has reports whether a hint has a remedy for which a test holds.
func Has(a plugins.Advice, test func(Remedy) bool) bool {
	return slices.ContainsFunc(a.Remedies(), func(r plugins.Remedy) bool { return test(Remedy(r)) })
}

// Offers reports whether a hint has one of some remedies, whatever its value.
func Offers(a plugins.Advice, some ...Remedy) bool {
	return Has(a, func(r Remedy) bool { return r.Is(some...) })
}

// Edit returns a hint whose remedies have passed through change. Those that differ get the words of weft copy.
func Edit(a plugins.Advice, change func(Remedy) Remedy) plugins.Advice {
	parts := a.Parts()
	for i, p := range parts {
		if old := Remedy(p.Remedy); old.Kind != "" && change(old) != old {
			parts[i] = partsOf("%s", change(old))[0]
		}
	}
	return plugins.NewAdvice(parts...)
}

// Rename returns a hint whose commands name another run in place of the old one.
func Rename(a plugins.Advice, old, other string) plugins.Advice {
	return Edit(a, func(r Remedy) Remedy {
		if r.Run == old {
			r.Run = other
		}
		if r.Is(RunID, Accept) && r.Value == old {
			r.Value = other
		}
		return r
	})
}

// ForJob returns a hint whose commands have the arguments of a job in place of AnyJob.
func ForJob(a plugins.Advice, arguments string) plugins.Advice {
	return Edit(a, func(r Remedy) Remedy {
		words := strings.Split(r.Value, " ")
		if at := slices.Index(words, AnyJob); at >= 0 && r.Kind == kindCommand {
			words[at] = arguments
			r.Value = strings.Join(words, " ")
		}
		return r
	})
}

// WithRunFlag returns a hint whose commands for a run end with a flag. It follows Spell, which would remove the flag.
func WithRunFlag(a plugins.Advice, flag string) plugins.Advice {
	parts := a.Parts()
	for i, p := range parts {
		r := Remedy(p.Remedy)
		if r.Run != "" || r.Is(Accept) && r.Value != "" {
			parts[i].Text += " " + flag
		}
	}
	return plugins.NewAdvice(parts...)
}

// Map passes each text and each value of a hint through a function, such as one that hides secrets. If that function
// treats the whole hint differently, the result has only words.
func Map(a plugins.Advice, change func(string) string) plugins.Advice {
	parts := a.Parts()
	for i := range parts {
		r := &parts[i].Remedy
		for _, field := range []*string{&parts[i].Text, &r.Value, &r.Table, &r.Run} {
			*field = change(*field)
		}
	}
	changed, whole := joined(parts), change(a.String())
	if changed.String() != whole {
		return AsAdvice(whole)
	}
	return changed
}

// Masked returns a pair of fields Hint and Advice without secrets.
func Masked(hint string, a plugins.Advice, mask func(string) string) (string, plugins.Advice) {
	if a.String() != hint {
		return mask(hint), None
	}
	return Map(a, mask).Fields()
}

// Withdraw puts other words in place of the promise that nothing was changed. Without words it removes the clause.
func Withdraw(a plugins.Advice, words string) plugins.Advice {
	if words == "" {
		return Without(a, func(clause plugins.Advice) bool { return clause == NothingChanged })
	}
	parts := a.Parts()
	for i, p := range parts {
		if p.NothingChanged {
			parts[i] = plugins.AdvicePart{Text: words}
		}
	}
	return joined(parts)
}

// Without removes the clauses of a hint for which a test holds. Semicolons separate the clauses.
func Without(a plugins.Advice, isUnwanted func(clause plugins.Advice) bool) plugins.Advice {
	const separator = "; "
	var clauses []plugins.Advice
	var clause []plugins.AdvicePart
	for _, p := range a.Parts() {
		for isWords(p) && strings.Contains(p.Text, separator) {
			var end string
			end, p.Text, _ = strings.Cut(p.Text, separator)
			clauses, clause = append(clauses, joined(append(clause, plugins.AdvicePart{Text: end}))), nil
		}
		clause = append(clause, p)
	}
	return Join(separator, slices.DeleteFunc(append(clauses, joined(clause)), isUnwanted)...)
}

// FromSentence returns the end of a hint, from the sentence on that has a remedy. It is empty if there is no such sentence.
func FromSentence(a plugins.Advice, r Remedy) plugins.Advice {
	parts := a.Parts()
	at := slices.IndexFunc(parts, func(p plugins.AdvicePart) bool { return p.Remedy == plugins.Remedy(r) })
	if at < 0 {
		return None
	}
	const fullStop = ". "
	for i, p := range slices.Backward(parts[:at]) {
		if end := strings.LastIndex(p.Text, fullStop); end >= 0 && isWords(p) {
			parts[i].Text = p.Text[end+len(fullStop):]
			return joined(parts[i:])
		}
	}
	return a
}

// clauseEnds are the places at which a hint can be cut.
var clauseEnds = []string{"; ", ". ", ", then "}

// Before returns the clauses of a hint before the first one with a remedy for which a test holds.
func Before(a plugins.Advice, test func(Remedy) bool) plugins.Advice {
	return before(a, func(p plugins.AdvicePart) bool { return test(Remedy(p.Remedy)) })
}

// WithAccept puts the command that answers the question of a run before a hint.
func WithAccept(a plugins.Advice, run string) plugins.Advice {
	return Join("; ", acceptClause(run), WithoutAccept(a))
}

// AcceptWithJob returns a hint whose weft accept names the job, so that it needs no run folder.
func AcceptWithJob(a plugins.Advice, arguments string) plugins.Advice {
	return Edit(a, func(r Remedy) Remedy {
		if r.Is(Accept) {
			r.Key = arguments
		}
		return r
	})
}

// WithoutAccept undoes WithAccept.
func WithoutAccept(a plugins.Advice) plugins.Advice {
	if !Offers(a, Accept) {
		return a
	}
	return Without(a, func(clause plugins.Advice) bool {
		remedies := clause.Remedies()
		return len(remedies) == 1 && clause == AcceptWithJob(acceptClause(remedies[0].Value), remedies[0].Key)
	})
}

func acceptClause(run string) plugins.Advice { return Hint("%s lets you decide", Accept.To(run)) }

// BeforeCommands returns the clauses of a hint before the first one with a flag or a command.
func BeforeCommands(a plugins.Advice) plugins.Advice {
	return before(WithoutAccept(a), func(p plugins.AdvicePart) bool {
		r := Remedy(p.Remedy)
		isKeyOfJob := r.isSetting() && p.Text == JobFile.Words(r)
		return !isKeyOfJob && r != Password && r != NewRun
	})
}

func before(a plugins.Advice, test func(plugins.AdvicePart) bool) plugins.Advice {
	parts := a.Parts()
	first := slices.IndexFunc(parts, func(p plugins.AdvicePart) bool { return p.Remedy.Kind != "" && test(p) })
	if first < 0 {
		return a
	}
	for i, p := range slices.Backward(parts[:first]) {
		end := -1
		for _, mark := range clauseEnds {
			end = max(end, strings.LastIndex(p.Text, mark))
		}
		if end >= 0 && isWords(p) {
			return joined(append(parts[:i], plugins.AdvicePart{Text: p.Text[:end]}))
		}
	}
	return None
}

// CutSQL takes the statements out of a hint, and puts some words in their place.
func CutSQL(a plugins.Advice, words string) (_ plugins.Advice, statements []string) {
	parts := a.Parts()
	for i, part := range parts {
		if part.Remedy.Kind == kindSQL {
			statements = append(statements, part.Remedy.Value)
			parts[i] = plugins.AdvicePart{Text: words}
		}
	}
	return joined(parts), statements
}
