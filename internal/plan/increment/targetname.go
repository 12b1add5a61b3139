package increment

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var (
	// partitionValue matches the value of a partition in a path.
	partitionValue = lazyregexp.New(`=[^/]*`)
	// timePartition matches a partition whose key names a time and whose value has digits.
	timePartition = lazyregexp.New(`(?i)([/_](?:[ymdh]|dt|ds|pt|ts|yyyy|mm|dd|hh|hr|mi|min|ym|ymd)|year|quarter|month|week|day|date|hour|minute|time|timestamp)=[^/\d]*\d[^/]*`)
	// mayBeTime matches what may be an hour in a folder below a date, and a date that begins with the day.
	mayBeTime = lazyregexp.New(`(?:\*(?:/[0-5]?\d){1,2}|\d\d[-.]\d\d[-.](?:19|20)\d\d)($|\D)`)
	nonDigits = lazyregexp.New(`\D+`)
)

// namePattern returns the name of a target without partition values and possible dates. Names with
// different patterns are different targets.
func namePattern(target string) string {
	pattern := job.DateLike().ReplaceAllString(partitionValue().ReplaceAllString(strings.TrimRight(target, "/"), "="), "$1*$3")
	return mayBeTime().ReplaceAllString(pattern, "*$1")
}

// sameButForTimes reports whether two names differ only in times. Increments often go to one folder,
// table or partition per day. In contrast, shop_200101 and shop_200102 may each need all rows.
// An earlier run wrote to a at the time then, which is zero if it is unknown.
//
// If an id looks like a date, the second target passes for that of the next day, and does not get the earlier rows. Only a
// positionName for each target prevents that.
func sameButForTimes(a, b string, then, now time.Time) bool {
	a = timePartition().ReplaceAllString(strings.TrimRight(a, "/"), "$1=*")
	b = timePartition().ReplaceAllString(strings.TrimRight(b, "/"), "$1=*")
	return job.DateLike().ReplaceAllString(a, "$1*$3") == job.DateLike().ReplaceAllString(b, "$1*$3") &&
		slices.EqualFunc(job.DateLike().FindAllStringSubmatch(a, -1), job.DateLike().FindAllStringSubmatch(b, -1), func(x, y []string) bool {
			return x[2] == y[2] || isDate(x[2], now) && isDate(y[2], now) || followsCalendar(x[2], y[2], then, now)
		})
}

// isDate reports whether a match of job.DateLike is a date and not an id. A day with separators always
// is one. Other forms must be recent. Six digits alone are a common form of ids.
func isDate(text string, now time.Time) bool {
	parts := nonDigits().Split(text, -1)
	digits := strings.Join(parts, "")
	if month, err := time.Parse("200601", digits); err == nil {
		return len(parts) > 1 && month.After(now.AddDate(0, -3, 0)) && month.Before(now.AddDate(0, 0, 1))
	}
	day, err := time.Parse("20060102", digits[:8])
	return err == nil && (len(parts[0]) == 4 && len(parts[1]) == 2 || day.After(now.AddDate(-10, 0, 0)) && day.Before(now.AddDate(1, 0, 0)))
}

// followsCalendar reports whether two numbers such as 202603 were the month of their runs, or both
// the month before. The scheduler may be in any time zone, and may pass yesterday's date.
func followsCalendar(a, b string, then, now time.Time) bool {
	for offset := -36 * time.Hour; offset <= 14*time.Hour; offset += time.Hour {
		for back := range time.Month(2) {
			monthOf := func(t time.Time) string {
				year, month, _ := t.UTC().Add(offset).Date()
				return time.Date(year, month-back, 1, 0, 0, 0, 0, time.UTC).Format("200601")
			}
			if monthOf(then) == a && monthOf(now) == b {
				return true
			}
		}
	}
	return false
}

// hasTime reports whether a text has a month or a day of the last decades, or a partition with such a year.
func hasTime(text string) bool {
	times := timePartition().FindAllString(text, -1)
	for _, match := range job.DateLike().FindAllStringSubmatch(text, -1) {
		times = append(times, match[2])
	}
	return slices.ContainsFunc(times, func(text string) bool {
		digits := nonDigits().ReplaceAllString(text, "")
		year, err := strconv.Atoi(digits[:min(len(digits), len("2006"))])
		return err == nil && year >= 1990 && year <= time.Now().Year()+1
	})
}

// withoutDigits returns a text without its digits.
func withoutDigits(text string) string {
	return strings.Join(strings.FieldsFunc(text, unicode.IsDigit), "")
}
