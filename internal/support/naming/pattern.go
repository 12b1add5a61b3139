package naming

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// This file reads the two ways in which a job names many tables at once: ranges such as
// orders_[0-31], and regular expressions such as user_[0-9]+.

// regexpSyntax matches syntax of regular expressions: repetition, classes and alternatives.
var regexpSyntax = lazyregexp.New(`[\])][+*?{]|\.[+*]|\\[dw]|\(\w+(\|\w+)+\)`)

// IsRegexp reports whether a name is meant as a regular expression.
func IsRegexp(text string) bool {
	return strings.ContainsAny(text, `+*?{\|`) && regexpSyntax().MatchString(text) // a plain name needs no search
}

// CompileRegexp returns the regular expression that matches whole names.
func CompileRegexp(text string) (*regexp.Regexp, error) {
	if _, err := regexp.Compile(text); err != nil {
		return nil, err
	}
	return regexp.Compile("^(?s:" + text + ")$")
}

// maxNames bounds what one name expands to.
const maxNames = 10_000

// numberRange is a group such as [0-31], with the text around it.
type numberRange struct {
	before, after   string
	from, to, width int
}

// cutRange reports whether the first bracket of a name begins a group.
func cutRange(name string) (r numberRange, found bool) {
	before, rest, _ := strings.Cut(name, "[")
	group, after, closed := strings.Cut(rest, "]")
	low, high, isRange := strings.Cut(group, "-")
	from, err1 := strconv.Atoi(low)
	to, err2 := strconv.Atoi(high)
	return numberRange{before, after, from, to, len(low)}, closed && isRange && err1 == nil && err2 == nil && from <= to
}

// EscapeRanges returns the text that Expand turns into this one name.
func EscapeRanges(name string) string {
	if r, found := cutRange(name); found {
		return r.before + `\` + name[len(r.before):]
	}
	return name
}

// ExpandRanges writes out groups such as [0-31]; digits keep their width: [00-31]. After a backslash, a group and
// all that follows are part of the name.
func ExpandRanges(name string) ([]string, error) {
	r, found := cutRange(name)
	if !found {
		return []string{name}, nil
	}
	if before, escaped := strings.CutSuffix(r.before, `\`); escaped {
		return []string{before + name[len(r.before):]}, nil
	}
	tails, err := ExpandRanges(r.after)
	if err != nil {
		return nil, err
	}
	if r.to-r.from >= maxNames/len(tails) {
		return nil, fmt.Errorf("more than %d tables", maxNames)
	}
	var list []string
	for i := range r.to - r.from + 1 {
		for _, tail := range tails {
			list = append(list, fmt.Sprintf("%s%0*d%s", r.before, r.width, r.from+i, tail))
		}
	}
	return list, nil
}
