package sqltext

import (
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// SelectsPastPeriod reports whether a condition selects a period that is over, such as yesterday.
func SelectsPastPeriod(condition string, quotes Quotes, now time.Time) bool {
	tokens, _ := normalize(condition, quotes)
	if len(tokens) == 0 {
		return false
	}
	isPast := func(o constant, inclusive bool) bool {
		digits := strings.Map(func(r rune) rune {
			if r < '0' || r > '9' {
				return -1
			}
			return r
		}, o.text)
		order := strings.Compare(digits, now.Format("20060102150405.000000")[:min(len(digits), len("20060102150405"))])
		return datetimeText().MatchString(o.text) && (order < 0 || order == 0 && !inclusive && o.wrapper == "")
	}
	begins, ended := map[string]bool{}, map[string]bool{}
	for _, t := range termsOf(tokens) {
		if len(t.values) > 0 && !slices.ContainsFunc(t.values, func(o constant) bool { return !isPast(o, true) }) {
			return true
		}
		begins[t.expression] = begins[t.expression] || t.low != nil
		ended[t.expression] = ended[t.expression] || t.high != nil && isPast(t.high.constant, t.high.inclusive)
		if begins[t.expression] && ended[t.expression] {
			return true
		}
		if day := likeDay().FindStringSubmatch(t.text); day != nil && isPast(constant{text: day[1]}, true) {
			return true
		}
	}
	return false
}

// likeDay matches a term that selects the texts which begin with a day.
var likeDay = lazyregexp.New(`^\S+ like '([\d/-]{8,10}) ?%'$`)

// IsStable reports whether a condition certainly selects the same rows at any time.
func IsStable(condition string, quotes Quotes) bool {
	tokens, _ := normalize(condition, quotes)
	return len(tokens) > 0 && !volatileWords().MatchString(strings.ReplaceAll(format(tokens), "not ", ""))
}

// IsDatetime reports whether a text is a date or a time that sorts as its text does.
func IsDatetime(text string) bool { return datetimeText().MatchString(text) }
