package schedule

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// wording has the phrases of one language.
type wording struct {
	comma, and, to, or                 string
	weekday, month                     func(int) string
	everyDay, everyDayIn               string
	onWeekdays, onWeekdaysIn           string
	days, lastDay, onDays, eachMonth   string
	atTimes, everyMinute, everyMinutes string
	atMinutes, ofEachHour              string
	everyHours, inHours, datesAndTimes string
}

var english = wording{
	comma: ", ", and: " and ", to: " to ", or: " and ",
	weekday:  func(n int) string { return time.Weekday(n % 7).String() },
	month:    func(n int) string { return time.Month(n).String() },
	everyDay: "every day", everyDayIn: "every day in %s",
	onWeekdays: "every %s", onWeekdaysIn: "every %s in %s",
	days: "day %s", lastDay: "the last day", onDays: "on %s of %s", eachMonth: "each month",
	atTimes: "at %s", everyMinute: "every minute", everyMinutes: "every %d minutes",
	atMinutes: "at minute %s", ofEachHour: "every hour %s",
	everyHours: "every %d hours %s", inHours: "%s of hour %s", datesAndTimes: "%s %s",
}

var chinese = wording{
	comma: "、", and: "、", to: "至", or: "及",
	weekday:  func(n int) string { return "周" + string([]rune("日一二三四五六")[n%7]) },
	month:    func(n int) string { return strconv.Itoa(n) + "月" },
	everyDay: "每天", everyDayIn: "%s的每天",
	onWeekdays: "每%s", onWeekdaysIn: "%[2]s的每%[1]s",
	days: "%s日", lastDay: "最后一天", onDays: "%[2]s%[1]s", eachMonth: "每月",
	atTimes: "%s", everyMinute: "每分钟", everyMinutes: "每%d分钟",
	atMinutes: "第%s分", ofEachHour: "每小时%s",
	everyHours: "每%d小时的%s", inHours: "%[2]s点的%[1]s", datesAndTimes: "%s %s",
}

// Words says in words when the times are, as in "every day at 02:30". language is a tag, such as en or zh-CN.
func (t Times) Words(language string) string {
	w := &english
	if strings.HasPrefix(language, "zh") {
		w = &chinese
	}
	dates := w.dates(t)
	const mostClockTimes = 4
	if len(t.hour.values)*len(t.minute.values) <= mostClockTimes {
		return fmt.Sprintf(w.datesAndTimes, dates, w.clockTimes(t))
	}
	if dates == w.everyDay {
		return w.repeatedTimes(t)
	}
	return fmt.Sprintf(w.datesAndTimes, dates, w.repeatedTimes(t))
}

// Words is Times.Words for a text. It returns "" for a text that ParseTimes refuses.
func Words(text, language string) string {
	t, err := ParseTimes(text)
	if err != nil {
		return ""
	}
	return t.Words(language)
}

func (w *wording) dates(t Times) string {
	months := w.eachMonth
	inAllMonths := len(t.month.values) == 12
	if !inAllMonths {
		months = w.ranges(t.month.values, w.month)
	}
	var parts []string
	if !t.day.isAny() {
		parts = append(parts, fmt.Sprintf(w.onDays, w.daysOfMonth(t.day), months))
	}
	if !t.weekday.isAny() {
		weekdays := t.weekday.values
		if t.weekday.has(0) && !t.weekday.has(1) || t.weekday.has(0) && t.weekday.has(6) { // Sunday ends the week
			weekdays = slices.Concat(weekdays[1:], []int{7})
		}
		if inAllMonths {
			parts = append(parts, fmt.Sprintf(w.onWeekdays, w.ranges(weekdays, w.weekday)))
		} else {
			parts = append(parts, fmt.Sprintf(w.onWeekdaysIn, w.ranges(weekdays, w.weekday), months))
		}
	}
	switch {
	case parts != nil:
		return strings.Join(parts, w.or)
	case inAllMonths:
		return w.everyDay
	}
	return fmt.Sprintf(w.everyDayIn, months)
}

func (w *wording) daysOfMonth(day field) string {
	var parts []string
	if numbered := day.withoutLastDay(); len(numbered.values) > 0 {
		parts = append(parts, fmt.Sprintf(w.days, w.ranges(numbered.values, strconv.Itoa)))
	}
	if day.has(lastDay) {
		parts = append(parts, w.lastDay)
	}
	return w.list(parts)
}

func (w *wording) clockTimes(t Times) string {
	var times []string
	for _, hour := range t.hour.values {
		for _, minute := range t.minute.values {
			times = append(times, fmt.Sprintf("%02d:%02d", hour, minute))
		}
	}
	return fmt.Sprintf(w.atTimes, w.list(times))
}

func (w *wording) repeatedTimes(t Times) string {
	minuteStep, hourStep := evenStep(t.minute.values, 60), evenStep(t.hour.values, 24)
	minutes := fmt.Sprintf(w.atMinutes, w.ranges(t.minute.values, strconv.Itoa))
	if minuteStep == 1 {
		minutes = w.everyMinute
	} else if minuteStep > 1 {
		minutes = fmt.Sprintf(w.everyMinutes, minuteStep)
	}
	switch {
	case hourStep == 1 && minuteStep > 0:
		return minutes
	case hourStep == 1:
		return fmt.Sprintf(w.ofEachHour, minutes)
	case hourStep > 1 && minuteStep == 0:
		return fmt.Sprintf(w.everyHours, hourStep, minutes)
	}
	return fmt.Sprintf(w.inHours, minutes, w.ranges(t.hour.values, strconv.Itoa))
}

// evenStep returns the distance of values that begin with 0 and divide a period evenly; 0 for all others.
func evenStep(values []int, period int) int {
	step := period / len(values)
	for i, value := range values {
		if value != i*step {
			return 0
		}
	}
	if len(values) == 1 || step*len(values) != period {
		return 0
	}
	return step
}

// ranges lists sorted values. Three or more in a row become a range.
func (w *wording) ranges(values []int, name func(int) string) string {
	return w.list(rangesOf(values, name, w.to))
}

func rangesOf(values []int, name func(int) string, to string) (parts []string) {
	for len(values) > 0 {
		n := 1
		for n < len(values) && values[n] == values[0]+n {
			n++
		}
		if n < 3 {
			n = 1
			parts = append(parts, name(values[0]))
		} else {
			parts = append(parts, name(values[0])+to+name(values[n-1]))
		}
		values = values[n:]
	}
	return parts
}

func (w *wording) list(parts []string) string {
	last := len(parts) - 1
	if last == 0 {
		return parts[0]
	}
	return strings.Join(parts[:last], w.comma) + w.and + parts[last]
}
