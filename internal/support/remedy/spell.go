package remedy

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// FrontEnd says how the user has described a job, and therefore how its hints are spelled.
type FrontEnd string

// The front ends. With the zero value, a hint keeps its words.
const (
	// CommandLine is weft copy or weft sync.
	CommandLine FrontEnd = "flags"
	// Pipe is weft copy into a pipe. Its run cannot be resumed.
	Pipe FrontEnd = "pipe"
	// JobFile is a job of weft, FlinkX or DataX. All three dialects take the keys of the remedies.
	JobFile FrontEnd = "job"
	// Sqoop is weft sqoop.
	Sqoop FrontEnd = "sqoop"
)

// HasFile reports whether the user may have seen a job file. A message for others names none of its keys or lines.
func (f FrontEnd) HasFile() bool { return f == JobFile || f == "" }

// Spell returns a hint in the words of the front end.
func (f FrontEnd) Spell(a plugins.Advice) plugins.Advice {
	if f == "" {
		return a
	}
	parts := a.Parts()
	for i, p := range parts {
		parts[i].Text = cmp.Or(f.Words(Remedy(p.Remedy)), p.Text)
	}
	for i := 1; f == JobFile && i < len(parts)-1; i++ { // a space separates flags, but not keys
		if next := Remedy(parts[i+1].Remedy); parts[i].Text == " " && parts[i-1].Remedy.Kind != "" && next.isSetting() {
			parts[i].Text = " and "
		}
	}
	return plugins.NewAdvice(parts...)
}

// Respell is Spell for a pair of fields Hint and Advice. A hint without valid advice stays as it is.
func (f FrontEnd) Respell(hint string, a plugins.Advice) (string, plugins.Advice) {
	if a.String() != hint {
		return hint, None
	}
	return f.Spell(a).Fields()
}

// Words returns how the front end writes a remedy; "" if this release does not know its kind.
func (f FrontEnd) Words(r Remedy) string {
	s, isKnown := spellings[r.Kind]
	switch {
	case r.Kind == kindCommand, r.Kind == kindSQL:
		return r.Value
	case r.Is(WriteMode):
		return f.writeMode(r.Value == "")
	case r.Is(Accept) && r.Key != "":
		return s.words + " " + r.Key + " --run-id=" + r.Value
	case r.Is(Accept):
		return s.words + " " + r.Value
	case !isKnown:
		return ""
	case (s.isOfRun || s.words != "") && r.Run+r.Table != "":
		return r.forRun(s)
	case f == JobFile && !s.isOfRun:
		return cmp.Or(r.asKey(s), s.inJob, s.words)
	case f == Sqoop:
		return r.asOptionOfSqoop(s)
	}
	return cmp.Or(s.words, r.asFlag(s))
}

// writeMode returns a whole clause, because a job file has its key already.
func (f FrontEnd) writeMode(mayAppend bool) string {
	words := map[FrontEnd][2]string{
		JobFile: {`set writeMode to "overwrite"`, `set writeMode to "append" or "overwrite"`},
		Sqoop:   {"add --writer writeMode=overwrite", "add --writer writeMode=append or writeMode=overwrite"},
	}[f]
	if mayAppend {
		return cmp.Or(words[1], "add --append or --replace")
	}
	return cmp.Or(words[0], "add --replace")
}

// isSetting reports whether a job file has r as a key.
func (r Remedy) isSetting() bool {
	s := spellings[r.Kind]
	return !s.isOfRun && (s.part != "" || s.inJob != "" || r.Is(WriteMode))
}

// forRun spells a remedy that names its run or its table. All front ends have the same commands for runs.
func (r Remedy) forRun(s spelling) string {
	switch r.Kind {
	case Resume.Kind:
		return s.words + " " + r.Run
	case NewRun.Kind:
		return "start this table again (" + CommandLine.Words(FromScratch.Of(r.Run).For(r.Table)) + ")"
	case Resubmit.Kind:
		return "with only this table, " + s.words
	}
	words := r.asFlag(s)
	if r.Run != "" {
		words = CommandLine.Words(Resume.Of(r.Run)) + " " + words
	}
	if r.Table != "" {
		words += " --table " + ShellWord(r.Table)
	}
	return words
}

func (r Remedy) asFlag(s spelling) string {
	flag := "--" + string(r.Kind)
	switch {
	case string(s.part) == string(r.Kind):
		return cmp.Or(r.asFileFlag(), anyKeyFlag(s.part, r.Key, r.Value))
	case r.Value == "" || s.isSwitch:
		return flag
	case r.Is(RunID, GiveUp): // the id of a run needs no quotes
		return flag + " " + r.Value
	case r.Kind == History.Kind: // its value is optional
		return flag + "=" + r.Value
	}
	if s.part == transform && r.Table != "" {
		return flag + " " + ShellWord(r.Table+"."+r.Value)
	}
	return flag + " " + ShellWord(r.Value)
}

// anyKeyFlag spells --reader, --writer or --setting.
func anyKeyFlag(p part, key, value string) string {
	if value != "" {
		key += "=" + value
	}
	return "--" + string(p) + " " + ShellWord(key)
}

// asKey returns the member of a job file with its place, or only its key if there is no value. It returns "" if
// spelling.inJob says it better.
func (r Remedy) asKey(s spelling) string {
	key, value := cmp.Or(r.Key, s.key), cmp.Or(r.Value, s.value)
	switch {
	case key == "", value == "" && r.Key == "" && s.inJob != "":
		return ""
	case value == "" && s.part == transform:
		return "transform." + key
	case value == "":
		return key
	case key == "session" || key == "preSql": // --writer takes one statement of these lists
		value = "[" + text(value) + "]"
	case s.shape != nil:
		value = s.shape(value)
	default:
		value = scalar(value)
	}
	path := strings.Split(key, ".")
	if path[0] == "fieldTypes" { // the name of a column may have dots
		path = strings.SplitN(key, ".", 2)
	}
	for _, name := range slices.Backward(path[1:]) {
		value = "{" + text(name) + ": " + value + "}"
	}
	place := map[part]string{setting: "setting", rule: "a rule"}[s.part]
	if r.Table != "" {
		place = "the " + string(s.part) + " of the rule for " + r.Table
	}
	return text(path[0]) + ": " + value + " in " + cmp.Or(place, "the "+string(s.part))
}

func (r Remedy) asOptionOfSqoop(s spelling) string {
	key, value := cmp.Or(r.Key, s.key), cmp.Or(r.Value, s.value)
	hasAnyKeyFlag := s.part == reader || s.part == writer || s.part == setting
	switch {
	case s.sqoop != "" && (r.Value == "" || s.isSwitch || s.part == transform):
		return s.sqoop
	case s.sqoop != "":
		return s.sqoop + " " + ShellWord(r.Value)
	case r.Kind == Type.Kind && value != "":
		return anyKeyFlag(s.part, key+"."+value, "")
	case s.shape != nil && value != "" && hasAnyKeyFlag:
		return anyKeyFlag(s.part, key, s.shape(value))
	case key != "" && hasAnyKeyFlag:
		return anyKeyFlag(s.part, key, value)
	case s.isOfRun || s.words != "":
		return cmp.Or(s.words, r.asFlag(s))
	}
	return cmp.Or(r.asKey(s), s.inJob) + " in the job that --save writes"
}

// text returns a string of JSON.
func text(value string) string {
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // a string into memory
	return strings.TrimSpace(quoted.String())
}

// scalar returns a number, a boolean or a list as it is, and any other value as a string. AnyNumber counts as a number.
func scalar(value string) string {
	if value == AnyNumber || value != "null" && json.Valid([]byte(value)) {
		return value
	}
	return text(value)
}

// list turns names with commas into a list of JSON.
func list(value string) string {
	names := strings.Split(value, ",")
	for i, name := range names {
		names[i] = text(name)
	}
	return "[" + strings.Join(names, ", ") + "]"
}

// pair turns NAME=VALUE into an object of JSON.
func pair(value string) string {
	name, rest, _ := strings.Cut(value, "=")
	return "{" + text(name) + ": " + text(rest) + "}"
}

// masks turns the name of a column into the expression that masks it with a key.
func masks(column string) string {
	return pair(column + "=mask_unique(`" + strings.ReplaceAll(column, "`", "``") + "`, 'KEY')")
}

// tableParts turns the value of --with into that of createWith, which also lists what a table gets in any case.
func tableParts(value string) string {
	parts := strings.Split(value, ",")
	if slices.Contains(parts, "all") || slices.Contains(parts, "schema") {
		return list(value)
	}
	usual := []string{"key", "notNull", "comments"}
	others := slices.DeleteFunc(parts, func(part string) bool { return slices.Contains(usual, part) })
	return list(strings.Join(slices.Concat(usual, others), ","))
}

// ShellWord quotes a text as one argument of a command.
func ShellWord(word string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./:@,=+-"
	if word != "" && strings.Trim(word, plain) == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
