package increment

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// The rules for the names of targets know days such as 2026-03-01. This file translates other spellings into that one.

// spelling is one way to write a day.
type spelling struct {
	shape func() *regexp.Regexp
	// layouts have a dash between the numbers and words of the shape.
	layouts []string
	// isClear says that the shape is never an id.
	isClear bool
}

const (
	monthName  = `(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-zA-Z]*`
	wordBreak  = `[-_./ ]?`
	layoutWeek = "week"
	// layoutEpoch stands for the seconds or milliseconds since 1970.
	layoutEpoch = "epoch"
)

var spellings = []spelling{
	{lazyregexp.New(`^\d\d?` + wordBreak + monthName + wordBreak + `\d{4}`), []string{"2-Jan-2006", "2-January-2006"}, true},
	{lazyregexp.New(`^\d{4}` + wordBreak + monthName + wordBreak + `\d\d?`), []string{"2006-Jan-2", "2006-January-2"}, true},
	{lazyregexp.New(`^` + monthName + wordBreak + `\d\d?,?` + wordBreak + `\d{4}`), []string{"Jan-2-2006", "January-2-2006", "Jan-022006"}, true},
	{lazyregexp.New(`^\d{4}[-_]?[Ww]\d\d(?:[-_]?[1-7])?`), []string{layoutWeek}, true},
	{lazyregexp.New(`^\d{4}年\d\d?月\d\d?`), []string{"2006-1-2"}, true},
	{lazyregexp.New(`^\d\d[-_.]\d\d[-_.]\d{4}`), []string{"02-01-2006", "01-02-2006"}, true},
	{lazyregexp.New(`^\d\d?` + wordBreak + monthName + wordBreak + `\d\d`), []string{"2-Jan-06", "2-January-06", "06-Jan-02"}, false},
	{lazyregexp.New(`^(?:` + monthName + wordBreak + `\d{4}|\d{4}` + wordBreak + monthName + `)`), []string{"Jan-2006", "January-2006", "2006-Jan", "2006-January"}, false},
	{lazyregexp.New(`^(?:\d\d/\d\d/|\d\d?[-.]\d\d?[-.])\d{4}`), []string{"2-1-2006", "1-2-2006"}, false},
	{lazyregexp.New(`^\d{4}[-./]\d\d?[-./]\d\d?`), []string{"2006-1-2"}, false},
	{lazyregexp.New(`^\d\d[-_./]\d\d[-_./]\d\d`), []string{"06-01-02", "02-01-06", "01-02-06"}, false},
	{lazyregexp.New(`^\d{4}[-_.]?\d{3}`), []string{"2006-002", "2006002"}, false},
	{lazyregexp.New(`^\d{6,14}`), []string{"060102", "020106", "010206", "02012006", "01022006", "0601021504", "060102150405",
		"020120061504", "010220061504", "02012006150405", "01022006150405", layoutEpoch}, false},
}

var (
	// numberOrWord matches the parts of a name at which a day may begin.
	numberOrWord = lazyregexp.New(`\d+|[A-Z][a-z]+|[a-z]+|[A-Z]+`)
	// usualDay matches a day that the rules know.
	usualDay = lazyregexp.New(`^(?:19|20|21)\d\d[-_/.]?(?:0[1-9]|1[0-2])[-_/.]?(?:0[1-9]|[12]\d|3[01])`)
)

// parseDay reads a text whose numbers and words are separated by dashes.
func parseDay(layout, text string) (_ time.Time, isDay bool) {
	switch layout {
	case layoutEpoch:
		seconds, err := strconv.ParseInt(text[:min(len(text), 10)], 10, 64)
		return time.Unix(seconds, 0).UTC(), err == nil && (len(text) == 10 || len(text) == 13)
	case layoutWeek:
		digits := nonDigits().ReplaceAllString(text, "")
		inFirstWeek, err := time.Parse("20060102", digits[:4]+"0104")
		week, _ := strconv.Atoi(digits[4:6]) // the shape has two digits there
		return inFirstWeek.AddDate(0, 0, 7*(week-1)), err == nil && week >= 1 && week <= 53
	}
	day, err := time.Parse(layout, text)
	return day, err == nil
}

// dayReader finds the days in a name.
type dayReader struct {
	// A spelling that may be an id counts only if its day is at most so many months before one of the times.
	months int
	times  []time.Time
	// isMarked, if not nil, must also accept such a spelling if it has only digits. It gets the text before it.
	isMarked func(before, digits string) bool
}

func (r dayReader) isNear(day time.Time) bool {
	return slices.ContainsFunc(r.times, func(t time.Time) bool {
		return day.After(t.AddDate(0, -r.months, 0)) && day.Before(t.AddDate(0, 0, 2))
	})
}

// dayAt returns the day that begins at a place in a name, and the length of its text; 0 if there is none.
func (r dayReader) dayAt(name string, at int) (_ time.Time, length int) {
	for _, s := range spellings {
		text := s.shape().FindString(name[at:])
		if text == "" || isDigitAt(name, at+len(text)-1) && isDigitAt(name, at+len(text)) {
			continue
		}
		if r.isMarked != nil && !nonDigits().MatchString(text) && !r.isMarked(name[:at], text) {
			continue
		}
		dashed := strings.Join(numberOrWord().FindAllString(text, -1), "-")
		for _, layout := range s.layouts {
			day, isDay := parseDay(layout, dashed)
			if isDay && (r.isNear(day) || s.isClear && day.Year() >= 1990 && day.Year() < 2100) {
				return day, len(text)
			}
		}
	}
	return time.Time{}, 0
}

func isDigitAt(text string, at int) bool { return at < len(text) && text[at] >= '0' && text[at] <= '9' }

// read returns a name with all its days in the usual spelling. last is the last day that had another one; zero if there is none.
func (r dayReader) read(name string) (respelled string, last time.Time) {
	parts := numberOrWord().FindAllStringIndex(name, -1)
	for _, part := range parts { // the numbers beside a usual day must not borrow its digits
		at := part[0]
		if usual := job.DateLike().FindStringSubmatchIndex(name[at:]); usualDay().MatchString(name[at:]) && usual != nil && usual[4] == 0 {
			end := at + usual[5]
			before, first := r.read(name[:at])
			after, second := r.read(name[end:])
			return before + name[at:end] + after, cmp.Or(second, first)
		}
	}
	done := 0
	for _, part := range parts {
		if at := part[0]; at >= done {
			if day, length := r.dayAt(name, at); length > 0 {
				respelled += name[done:at] + day.Format(time.DateOnly)
				done, last = at+length, day
			}
		}
	}
	return respelled + name[done:], last
}

func (r dayReader) respell(name string) string {
	respelled, _ := r.read(name)
	return respelled
}

// recentDays returns the reader for the days around this run.
func (s *search) recentDays() dayReader {
	return dayReader{months: 3, times: []time.Time{time.Now(), s.Spec.Start.OrderingDate()}}
}

// respellBoth respells the target of the last run of a position, and that of this run. For a table of many, digits alone
// are a day only as the value of a variable or of a partition.
func (s *search) respellBoth(p checkpoint.Position, was, is string) (_, _ string) {
	then, now := s.recentDays(), s.recentDays()
	if n := len(p.History); n > 0 {
		then.times = append(then.times, p.History[n-1].Planned, p.History[n-1].LogicalDate)
	}
	if s.isTable() {
		now.isMarked = func(before, digits string) bool {
			return strings.HasSuffix(before, "=") || slices.Contains(slices.Collect(maps.Values(s.Spec.Variables)), digits)
		}
	}
	return then.respell(was), now.respell(is)
}

// differBeyondDays reports whether two names differ as they are, and also with their days in the usual spelling. If one
// name has a recent day, an old one in the other name counts too.
func (s *search) differBeyondDays(a, b string, differ func(a, b string) bool) bool {
	if !differ(a, b) {
		return false
	}
	r := s.recentDays()
	if r.respell(a) == a && r.respell(b) == b {
		return true
	}
	r.months = 120
	return differ(r.respell(a), r.respell(b))
}

// namesTime is hasTime for the name of a target, whose day may have any spelling.
func (s *search) namesTime(target string) bool {
	return hasTime(target) || hasTime(s.recentDays().respell(target))
}
