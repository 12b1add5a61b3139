package schedule

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Times are the five fields of a crontab line. The day may also be L, the last day of a month.
type Times struct {
	minute, hour, day, month, weekday field
}

type field struct {
	text   string
	values []int // sorted
}

func (f field) isAny() bool { return f.text == "*" }

func (f field) has(value int) bool { return slices.Contains(f.values, value) }

// lastDay stands for L among the values of the day.
const lastDay = 32

func (f field) withoutLastDay() field {
	f.values = slices.DeleteFunc(slices.Clone(f.values), func(day int) bool { return day == lastDay })
	return f
}

// list writes the values with commas, or *.
func (f field) list(write func(int) string) string {
	if f.isAny() {
		return "*"
	}
	var words []string
	for _, value := range f.values {
		words = append(words, write(value))
	}
	return strings.Join(words, ",")
}

// fieldForm says what a field may have. names stand for the values from first on.
type fieldForm struct {
	what        string
	first, last int
	names       string
}

var fieldForms = [5]fieldForm{
	{"minute", 0, 59, ""},
	{"hour", 0, 23, ""},
	{"day", 1, 31, ""},
	{"month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"},
	{"weekday", 0, 7, "sun mon tue wed thu fri sat"},
}

// ParseTimes reads what all schedulers understand in the same way, and L. It translates the times of Quartz.
func ParseTimes(text string) (t Times, err error) {
	short := map[string]string{"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@weekly": "0 0 * * 0", "@monthly": "0 0 1 * *"}
	words := strings.Fields(strings.ToLower(cmp.Or(short[text], text)))
	if IsQuartz(text) {
		if words, err = translateQuartz(words); err != nil {
			return t, fmt.Errorf("it has the form of Quartz, and cannot be translated: %w", err)
		}
	}
	if len(words) != len(fieldForms) {
		return t, errors.New("want five fields: minute, hour, day, month and weekday")
	}
	for i, f := range []*field{&t.minute, &t.hour, &t.day, &t.month, &t.weekday} {
		if *f, err = fieldForms[i].parse(words[i]); err != nil {
			return t, err
		}
	}
	if t.hasBothDays() && strings.Contains(t.day.text+t.weekday.text, "*") {
		return t, errors.New("schedulers disagree on */N if both day and weekday are set: list the days")
	}
	if t.Next(time.Now().UTC()).IsZero() {
		return t, errors.New("none of these months has such a day")
	}
	return t, nil
}

func (form fieldForm) parse(text string) (field, error) {
	f := field{text: text}
	for part := range strings.SplitSeq(text, ",") {
		if part == "l" && form.what == "day" {
			f.values = append(f.values, lastDay)
			continue
		}
		span, stepText, hasStep := strings.Cut(part, "/")
		from, to, isRange := strings.Cut(span, "-")
		first, last, step := form.value(from), form.value(to), 1
		if span == "*" {
			first, last, isRange = form.first, form.last, true
		} else if !isRange {
			last = first
		}
		if hasStep {
			step = number(stepText)
		}
		if first < form.first || last < first || last > form.last || step < 1 || step > form.last || hasStep && !isRange {
			return f, fmt.Errorf("%s %q: want *, N, N-M, */STEP or N-M/STEP, with numbers from %d to %d", form.what, part, form.first, form.last)
		}
		for value := first; value <= last; value += step {
			f.values = append(f.values, value)
		}
	}
	if form.what == "weekday" { // 7 is Sunday, too
		for i := range f.values {
			f.values[i] %= 7
		}
	}
	slices.Sort(f.values)
	f.values = slices.Compact(f.values)
	return f, nil
}

func (form fieldForm) value(text string) int {
	if i := slices.Index(strings.Fields(form.names), text); i >= 0 {
		return form.first + i
	}
	return number(text)
}

// number returns -1 for a text that is no small number.
func number(text string) int {
	n, err := strconv.ParseUint(text, 10, 8)
	if err != nil {
		return -1
	}
	return int(n)
}

// hasBothDays reports whether day and weekday are set. Either of them is enough then.
func (t Times) hasBothDays() bool { return !t.day.isAny() && !t.weekday.isAny() }

// String returns the fields. Kubernetes lacks the weekday 7, so a field with it becomes a list.
func (t Times) String() string {
	weekday := t.weekday.text
	if strings.Contains(weekday, "7") {
		weekday = t.weekday.list(strconv.Itoa)
	}
	return strings.Join([]string{t.minute.text, t.hour.text, strings.ToUpper(t.day.text), t.month.text, weekday}, " ")
}

// Next returns the first time after now, in its zone; zero if there is none. When summer time begins or ends, a time with a
// fixed hour still comes once, and * stands for each hour that really passes. Debian's cron has the same rule.
func (t Times) Next(now time.Time) time.Time {
	if t.hour.isAny() {
		return t.nextInAnyHour(now)
	}
	return t.nextOnTheClock(now)
}

// Last returns the latest time that is not after now, in its zone.
func (t Times) Last(now time.Time) time.Time {
	back := time.Minute
	for t.Next(now.Add(-back)).After(now) {
		back *= 2
	}
	planned := t.Next(now.Add(-back))
	for !t.Next(planned).After(now) {
		planned = t.Next(planned)
	}
	return planned
}

// nextInAnyHour goes through the minutes that really pass, because the clock may show an hour twice.
func (t Times) nextInAnyHour(now time.Time) time.Time {
	for at := now.Truncate(time.Minute).Add(time.Minute); t.hasDate(at); at = at.Add(time.Minute) {
		if t.minute.has(at.Minute()) {
			return at
		}
	}
	return t.nextOnTheClock(now)
}

// IsOncePerDay reports whether no day has two of the times.
func (t Times) IsOncePerDay() bool { return len(t.minute.values) == 1 && len(t.hour.values) == 1 }

// onTheClock returns when the clock shows a time on a day. For a time that it skips, it returns the end of that gap.
func onTheClock(date time.Time, hour, minute int, zone *time.Location) time.Time {
	at := time.Date(date.Year(), date.Month(), date.Day(), hour, minute, 0, 0, zone)
	if at.Hour() == hour && at.Minute() == minute {
		return at
	}
	gap, next := at.ZoneBounds()
	if !next.IsZero() && next.Sub(at) < at.Sub(gap) {
		gap = next
	}
	if gap.Day() != date.Day() { // the day has lost its last hour
		return gap.Add(-time.Minute)
	}
	return gap
}

func (t Times) nextOnTheClock(now time.Time) time.Time {
	const longestGap = 8 * 366 // days between two leap days
	for n := range longestGap {
		date := time.Date(now.Year(), now.Month(), now.Day()+n, 0, 0, 0, 0, time.UTC)
		if !t.hasDate(date) {
			continue
		}
		for _, hour := range t.hour.values {
			for _, minute := range t.minute.values {
				if at := onTheClock(date, hour, minute, now.Location()); at.After(now) {
					return at
				}
			}
		}
	}
	return time.Time{}
}

func (t Times) hasDate(date time.Time) bool {
	month, day, weekday := t.month.has(int(date.Month())), t.day.has(date.Day()), t.weekday.has(int(date.Weekday()))
	if t.day.has(lastDay) && time.Date(date.Year(), date.Month(), date.Day()+1, 0, 0, 0, 0, time.UTC).Day() == 1 {
		day = true
	}
	if t.hasBothDays() {
		return month && (day || weekday)
	}
	return month && day && weekday
}

// refuseLastDay returns an error if the times have L, which the named scheduler lacks.
func (t Times) refuseLastDay(scheduler string) error {
	if t.day.has(lastDay) {
		return fmt.Errorf("%s has no L for the last day of a month: use systemd or the server of a team, or start on day 1", scheduler)
	}
	return nil
}

// calendars returns the values of OnCalendar. In one value systemd demands both day and weekday.
func (t Times) calendars() []string {
	two := func(n int) string { return fmt.Sprintf("%02d", n) }
	on := func(days string) string {
		return fmt.Sprintf("*-%s%s %s:%s:00", t.month.list(two), days, t.hour.list(two), t.minute.list(two))
	}
	var list []string
	if numbered := t.day.withoutLastDay(); len(numbered.values) > 0 && (t.weekday.isAny() || t.hasBothDays()) {
		list = append(list, on("-"+numbered.list(two)))
	}
	if t.day.has(lastDay) {
		list = append(list, on("~01"))
	}
	if !t.weekday.isAny() {
		list = append(list, t.weekday.list(func(n int) string { return time.Weekday(n).String()[:3] })+" "+on("-*"))
	}
	return list
}
