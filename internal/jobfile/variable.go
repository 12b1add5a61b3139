package jobfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Variables of a job file.
//
//	${name}              the value given by -p name=value
//	${name:-default}     default if it was not given; it may hold variables
//	${name:?message}     an error with this message if it was not given
//	${name:yyyyMMdd}     the value is a date, written in this pattern
//	${name:yyyy-MM-dd:-1d:monthEnd}   the same, shifted first
//	$${                  the two characters ${
//
// today, yesterday and now are predefined, and -p overrides them. The value of -p may hold
// these three and previousStart, which only a scheduler knows, and no other variable. secret.go handles
// ${env:X}, ${file:X}, ${secret:X}, ${kubernetes:X} and ${sealed:X}.
//
// FlinkX and DataX jobs insert the value unchanged, as those tools do. Native jobs escape a
// value inside a string. Outside of strings they require a number, true or false. A setting
// of these types also takes a string that is only a variable.

// expansion replaces the variables in one text.
type expansion struct {
	text        []byte
	dialect     plugins.Dialect
	params      map[string]string
	now         time.Time
	previous    *previousStart // nil outside of a job file
	dayZone     *time.Location // see Options
	isScheduled bool           // see Options
	// marked, if not nil, collects the dates of the clock. The text then gets a mark in place of each; see dateMark.
	marked *[]job.DatePart
	// template is a string in which names without a value stay; nil if there is none.
	template *jsontree.Node
	// verbatim is a value in which nothing is replaced; nil if there is none.
	verbatim *jsontree.Node

	out      []byte
	segments []diag.Segment
	found    []diag.Issue
	used     map[string]bool
	// clockReads counts the dates that were taken from now.
	clockReads int
	// clockDates has the texts of these dates.
	clockDates []string
}

// previousStart is the variable of that name. Without a time it is now, so that the job can be checked.
type previousStart struct {
	time   time.Time
	isRead bool
}

// lexical states of the scanner.
const (
	inPlain = iota
	inString
	inLineComment
	inBlockComment
)

// run replaces all variables. Those inside comments are left alone.
func (e *expansion) run() {
	e.used = make(map[string]bool)
	e.segments = append(e.segments, diag.Segment{})
	state, quote := inPlain, byte(0)
	for at := 0; at < len(e.text); {
		c := e.text[at]
		if c == '$' && (state == inPlain || state == inString) {
			if next := e.dollar(at, state); next > at {
				at = next
				continue
			}
		}
		width := 1
		if state == inString && c == '\\' && at+1 < len(e.text) {
			width = 2
		} else {
			state, quote = e.lex(state, quote, at)
		}
		e.out = append(e.out, e.text[at:at+width]...)
		at += width
	}
}

// lex returns the scanner's state after one more byte.
func (e *expansion) lex(state int, quote byte, at int) (int, byte) {
	c, rest := e.text[at], e.text[at:]
	switch state {
	case inString:
		if c == quote || c == '\n' && quote == '"' && e.dialect == plugins.DialectNative {
			return inPlain, 0
		}
	case inLineComment:
		if c == '\n' {
			return inPlain, 0
		}
	case inBlockComment:
		if c == '/' && at > 0 && e.text[at-1] == '*' {
			return inPlain, 0
		}
	default:
		switch {
		case c == '"', c == '\'' && e.dialect != plugins.DialectNative:
			return inString, c
		case bytes.HasPrefix(rest, []byte("//")), c == '#' && e.dialect != plugins.DialectNative:
			return inLineComment, 0
		case bytes.HasPrefix(rest, []byte("/*")):
			return inBlockComment, 0
		}
	}
	return state, quote
}

// isVariable reports whether a string was one variable and nothing else before the expansion.
func (l *loader) isVariable(n *jsontree.Node) bool {
	if n.Kind != jsontree.String {
		return false
	}
	at := l.origin.ToOriginal(n.Start, n.End)
	text := l.origin.Text[at.Start:at.End]
	return bytes.HasPrefix(text, []byte(`"${`)) && closing(text[1:]) == len(text)-3
}

// closing returns the offset of the brace that closes the ${ at the start of
// text, or -1 if its line or string ends before. A default may hold variables.
func closing(text []byte) int {
	depth := 0
	for i, c := range text {
		switch {
		case c == '{':
			depth++
		case c == '}' && depth == 1:
			return i
		case c == '}':
			depth--
		case c == '\n', c == '"':
			return -1
		}
	}
	return -1
}

var dataxName = lazyregexp.New(`^\$([A-Za-z_]\w*)`)

// dollar handles the $ at offset at. It returns the offset after the consumed text, or at
// for a literal $.
func (e *expansion) dollar(at, state int) int {
	rest := e.text[at:]
	switch {
	case e.verbatim != nil && e.verbatim.Start <= at && at < e.verbatim.End:
	case bytes.HasPrefix(rest, []byte("$${")):
		e.replace(at, 3, "${")
		return at + 3
	case bytes.HasPrefix(rest, []byte("${")):
		end := closing(rest)
		if end < 0 {
			e.fail(at, 2, diag.CodeBadVariable, "this ${ has no }", "add the }, or write $${ for the text ${")
			return at
		}
		return e.variable(at, end+1, string(rest[2:end]), state)
	case e.dialect == plugins.DialectDataX:
		if m := dataxName().FindSubmatch(rest); m != nil {
			return e.dataxVariable(at, string(m[1]))
		}
	}
	return at
}

// dataxVariable replaces $name, which DataX takes too. A name that was not
// given stays: it may be a regular expression or part of a password.
func (e *expansion) dataxVariable(at int, name string) int {
	if _, ok := e.params[name]; !ok {
		return at
	}
	value, err := e.value(name)
	if err != nil {
		e.fail(at, 1+len(name), err.code, err.text, err.hint)
	}
	e.replace(at, 1+len(name), value)
	return at + 1 + len(name)
}

// bareNames matches $name and $year$month, but not v$session of Oracle or \$name of a pattern.
var bareNames = lazyregexp.New(`(?:^|[^A-Za-z0-9$\\])((?:\$[A-Za-z_]\w*)+)`)

// closingTag matches the end of a text that PostgreSQL quotes as $tag$text$tag$.
var closingTag = lazyregexp.New(`(\$\w+\$)(?:\W|$)`)

// unsetBareNames warns of each $name without a value in the strings of the unexpanded file. DataX
// leaves it in the text, and so does weft. Secrets are skipped, because the warning would show a part.
func (e *expansion) unsetBareNames(root *jsontree.Node) []diag.Issue {
	var list []diag.Issue
	told := make(map[string]bool)
	jsontree.Visit(root, jsontree.String, "", "", func(n *jsontree.Node, _, key string) {
		if !strings.Contains(n.Text, "$") || secrettext.IsSecret(key, n.Text) {
			return
		}
		tags := make(map[string]bool)
		for _, m := range closingTag().FindAllStringSubmatch(n.Text, -1) {
			tags[m[1]] = true
		}
		var names []string
		for _, m := range bareNames().FindAllStringSubmatch(n.Text, -1) {
			chain := strings.Split(m[1], "$")[1:]
			if !tags["$"+chain[0]+"$"] {
				names = append(names, chain...)
			}
		}
		for _, name := range names {
			if _, given := e.params[name]; given || told[name] {
				continue
			}
			told[name] = true
			i := bytes.Index(e.text[n.Start:n.End], []byte("$"+name))
			if i < 0 {
				continue // the file has \u0024
			}
			list = append(list, diag.Issue{At: diag.Place{Start: n.Start + i, End: n.Start + i + 1 + len(name)}, Code: diag.CodeMissingVariable, Severity: plugins.Warn,
				Text: fmt.Sprintf("variable %s has no value, so the text $%s stays in the job", name, name),
				Hint: fmt.Sprintf(`set it with -p %s=...; if it is no variable, write \u0024 for the $`, name)})
		}
	})
	return list
}

var reference = lazyregexp.New(`^(env|file|encrypted|secret|kubernetes|exec):`)

// variable replaces ${expr}, which is length bytes long.
func (e *expansion) variable(at, length int, expr string, state int) int {
	_, isGiven := e.params[expr]
	if t := e.template; reference().MatchString(expr) || t != nil && t.Start < at && at < t.End && !isGiven {
		e.out = append(e.out, e.text[at:at+length]...)
		return at + length
	}
	value, err := e.value(expr)
	if err != nil {
		e.fail(at, length, err.code, err.text, err.hint)
		value = e.placeholder(state)
	}
	if e.dialect == plugins.DialectNative && err == nil {
		value = e.native(at, length, value, state)
	}
	e.replace(at, length, value)
	return at + length
}

// placeholder returns a placeholder for a missing value, to avoid follow-up errors.
func (e *expansion) placeholder(state int) string {
	if state == inString {
		return ""
	}
	return "null"
}

var bareValue = lazyregexp.New(`^(true|false|-?[0-9]+(\.[0-9]+)?)$`)

func (e *expansion) native(at, length int, value string, state int) string {
	if state == inString {
		return jsontree.Quote(value)
	}
	if !bareValue().MatchString(value) {
		e.fail(at, length, diag.CodeBadVariable, fmt.Sprintf("value %q outside of quotes is neither a number nor true or false", value), "put the variable in quotes")
		return "null"
	}
	return value
}

func (e *expansion) replace(at, length int, value string) {
	if value != "" {
		e.segments = append(e.segments, diag.Segment{Out: len(e.out), In: at, Variable: true, Length: length})
	}
	e.out = append(e.out, value...)
	e.segments = append(e.segments, diag.Segment{Out: len(e.out), In: at + length})
}

func (e *expansion) fail(at, length int, code, text, hint string) {
	e.found = append(e.found, diag.Issue{At: diag.Place{Start: at, End: at + length}, Code: code, Severity: plugins.Fail, Text: text, Hint: hint})
}

// variableError says why an expression has no value.
type variableError struct{ code, text, hint string }

var identifier = lazyregexp.New(`^[A-Za-z_][\w.-]*$`)

// value evaluates the expression between the braces.
func (e *expansion) value(expr string) (string, *variableError) {
	name, rest, more := strings.Cut(expr, ":")
	_, ok := e.params[name]
	if !ok && !identifier().MatchString(name) {
		return "", &variableError{diag.CodeBadVariable, fmt.Sprintf("%q is not a valid name of a variable", name), "write $${ for the text ${"}
	}
	e.used[name] = e.used[name] || ok
	moment, isDate := e.builtIn(name)
	readsBefore := e.clockReads
	if isDate && !ok {
		e.clockReads++
		if name == "previousStart" {
			e.previous.isRead = true
		}
	}
	switch {
	case !more && ok:
		return e.given(name)
	case isDate && shiftExpr().MatchString(rest):
	case shiftExpr().MatchString(rest):
		return "", &variableError{diag.CodeBadVariable, fmt.Sprintf("${%s} is ambiguous: a default value or a date shift", expr),
			fmt.Sprintf("write ${%s:yyyyMMdd:%s} for the date", name, rest)}
	case strings.HasPrefix(rest, "-"):
		if ok {
			return e.given(name)
		}
		return e.expandDefault(rest[1:])
	case strings.HasPrefix(rest, "?") && !ok:
		return "", &variableError{diag.CodeMissingVariable, fmt.Sprintf("variable %s: %s", name, rest[1:]), e.howToSet(name)}
	case strings.HasPrefix(rest, "?"):
		return e.given(name)
	}
	if ok {
		marked := e.marked
		e.marked = nil // a mark is no date
		given, problem := e.given(name)
		e.marked = marked
		if problem != nil {
			return "", problem
		}
		var err error
		if moment, err = parseDate(given, e.now.Location()); err != nil {
			return "", &variableError{diag.CodeBadVariable, fmt.Sprintf("variable %s is not a date: %v", name, err), "write it yyyyMMdd or yyyy-MM-dd HH:mm:ss"}
		}
		isDate = true
	}
	if !isDate {
		return "", e.missing(name)
	}
	date, problem := formatDate(name, moment, rest)
	if e.clockReads > readsBefore {
		e.clockDates = append(e.clockDates, date)
	}
	if e.marked != nil && e.clockReads > readsBefore {
		return e.mark(name, job.DatePart{Value: date, Variable: expr}), problem
	}
	return date, problem
}

// dateInValue matches a predefined date, or the same with a second $ that keeps it as text.
var dateInValue = lazyregexp.New(`\$?\$\{(today|yesterday|now|previousStart)(:[^{}]*)?\}`)

// convertValueHint is for a value that is not UTF-8. A job is JSON, which would replace such bytes.
const convertValueHint = "convert the value, for example with iconv -f GB18030 -t UTF-8"

// given returns the value of a parameter, with the dates in it resolved. Any other text stays, because it may be a password.
func (e *expansion) given(name string) (value string, problem *variableError) {
	if !utf8.ValidString(e.params[name]) {
		return "", &variableError{diag.CodeBadVariable, fmt.Sprintf("the value of variable %s is not UTF-8", name), convertValueHint}
	}
	all := e.params
	defer func() { e.params = all }()
	e.params = maps.Clone(all)
	delete(e.params, name) // -p 'today=${today:-1d}' shifts the day of the clock
	value = dateInValue().ReplaceAllStringFunc(all[name], func(variable string) string {
		if strings.HasPrefix(variable, "$$") {
			return variable[1:]
		}
		date, err := e.value(variable[2 : len(variable)-1])
		problem = cmp.Or(problem, err)
		return date
	})
	return value, problem
}

var bracedName = lazyregexp.New(`\$\{[A-Za-z_][^{}]*\}`)

// KeepsVariable reports whether the value of a parameter has a variable that stays text.
func KeepsVariable(value string) bool {
	return slices.ContainsFunc(bracedName().FindAllString(dateInValue().ReplaceAllString(value, ""), -1), func(variable string) bool {
		return !reference().MatchString(variable[2:])
	})
}

// ExpandName replaces the variables in a text that is in no job file.
func ExpandName(text string, params map[string]string, now time.Time) (string, error) {
	e := &expansion{params: params, now: now, used: map[string]bool{}}
	expanded, problem := e.expandDefault(text)
	if problem != nil {
		return "", errors.New(problem.text)
	}
	return expanded, nil
}

// expandDefault returns a default with the variables inside it replaced.
func (e *expansion) expandDefault(text string) (string, *variableError) {
	inner := &expansion{text: []byte(text), dialect: plugins.DialectFlinkX, params: e.params, now: e.now, dayZone: e.dayZone,
		isScheduled: e.isScheduled, marked: e.marked, previous: e.previous}
	inner.run()
	e.clockReads += inner.clockReads
	e.clockDates = append(e.clockDates, inner.clockDates...)
	if len(inner.found) > 0 {
		return "", &variableError{inner.found[0].Code, inner.found[0].Text, inner.found[0].Hint}
	}
	for name := range inner.used {
		e.used[name] = true
	}
	return string(inner.out), nil
}

func (e *expansion) builtIn(name string) (time.Time, bool) {
	y, m, d := e.now.In(cmp.Or(e.dayZone, e.now.Location())).Date()
	switch name {
	case "now":
		return e.now, true
	case "previousStart":
		if e.previous != nil {
			return cmp.Or(e.previous.time, e.now).In(e.now.Location()), true
		}
	case "today":
		return time.Date(y, m, d, 0, 0, 0, 0, e.now.Location()), true
	case "yesterday":
		return time.Date(y, m, d-1, 0, 0, 0, 0, e.now.Location()), true
	}
	return time.Time{}, false
}

// howToSet returns the hint for a variable without a value.
func (e *expansion) howToSet(name string) string {
	if e.isScheduled {
		return fmt.Sprintf("if it is the day to load, add -p '%s=${yesterday}'. Otherwise set it with -p %[1]s=...", name)
	}
	return "set it with -p " + name + "=..."
}

func (e *expansion) missing(name string) *variableError {
	hint := e.howToSet(name)
	if like := spelling.Nearest(name, slices.Collect(maps.Keys(e.params))); like != "" {
		hint = fmt.Sprintf("-p gave %q", like)
	}
	return &variableError{diag.CodeMissingVariable, fmt.Sprintf("variable %s has no value", name), hint}
}

// unused lists the given variables that the text does not mention.
func (e *expansion) unused() []string {
	var list []string
	for name := range e.params {
		if !e.used[name] {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	return list
}

// noteVariables stores the values that were put into reader and writer, and the arguments that name
// the job. It leaves out each value that also occurs in a secret.
func (l *loader) noteVariables() {
	sides := func(s *job.Spec) []byte {
		text := slices.Concat(s.Reader.Config, s.Writer.Config)
		for _, r := range s.Rules {
			for _, edits := range []job.Edits{r.Reader, r.Writer} {
				for _, value := range edits {
					text = append(text, value...)
				}
			}
		}
		return text
	}
	clear, masked := sides(l.spec), sides(l.spec.Masked())
	isSecret := func(name, value string) bool {
		return secrettext.KeyName().MatchString(name) || bytes.Count(clear, []byte(value)) != bytes.Count(masked, []byte(value))
	}
	seen := map[string]bool{}
	for i, s := range l.origin.Segments {
		name := strings.Trim(string(l.origin.Text[s.In:s.In+s.Length]), "${}")
		if !s.Variable || name == "" || seen[name] {
			continue
		}
		seen[name] = true
		if value := l.text[s.Out:l.origin.Segments[i+1].Out]; bytes.Contains(masked, value) && !isSecret(name, string(value)) {
			if l.spec.Variables == nil {
				l.spec.Variables = map[string]string{}
			}
			l.spec.Variables[name] = string(value)
		}
	}
	words := []string{job.ShellWord(l.origin.File)}
	for _, name := range slices.Sorted(maps.Keys(l.Params)) {
		value := l.Params[name]
		resolved := cmp.Or(l.values[name], value)
		switch {
		case value != "" && (isSecret(name, resolved) || !plainValue().MatchString(resolved)):
			value = "..."
		case !l.spec.Repeats(): // the command of a hint must load the same day
			value = resolved
		}
		words = append(words, "-p", job.ShellWord(name+"="+value))
	}
	l.spec.Arguments = strings.Join(words, " ")
}

// plainValue matches values that JSON does not escape, so that they can be found in a secret.
var plainValue = lazyregexp.New(`^[\pL\pN _./:@,=+-]*$`)
