package schedule

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Quartz is the scheduler library of Java. Its times have a second at the front and may have a year at the end. Its weekdays
// count from 1 for Sunday.

var (
	quartzSecond  = fieldForm{"second", 0, 59, ""}
	quartzWeekday = fieldForm{"weekday", 1, 7, fieldForms[4].names}
)

// IsQuartz reports whether a text has as many fields as the times of Quartz have.
func IsQuartz(text string) bool {
	n := len(strings.Fields(text))
	return n == 6 || n == 7
}

// translateQuartz returns the five fields of a crontab line for the fields of Quartz. It drops the second of the start.
func translateQuartz(words []string) ([]string, error) {
	seconds, err := quartzSecond.quartzValues(words[0])
	if err != nil {
		return nil, err
	}
	day, weekday := words[3], words[5]
	switch {
	case len(seconds) > 1:
		return nil, fmt.Errorf("second %q: weft starts a job at most once a minute", words[0])
	case len(words) == 7 && words[6] != "*":
		return nil, fmt.Errorf("year %q: a schedule of weft has no years", words[6])
	case day != "?" && weekday != "?" && weekday != "*": // Spring has such times, and counts the weekdays in another way
		return nil, errors.New("either the day or the weekday must be ?")
	case day != "l" && strings.ContainsAny(day, "lw"):
		return nil, fmt.Errorf("day %q: weft has L for the last day, but neither the days before it nor the nearest working day",
			strings.ToUpper(day))
	case weekday != "l" && strings.ContainsAny(weekday, "l#"):
		return nil, fmt.Errorf("weekday %q: weft cannot choose one of the weeks of a month", strings.ToUpper(weekday))
	}
	fields := slices.Clone(words[1:6])
	if weekday == "l" {
		fields[4] = "sat"
	}
	for i, form := range fieldForms {
		if fields[i], err = form.fromQuartz(fields[i]); err != nil {
			return nil, err
		}
	}
	return fields, nil
}

// fromQuartz translates one field.
func (form fieldForm) fromQuartz(text string) (string, error) {
	isDay, isWeekday := form.what == "day", form.what == "weekday"
	switch {
	case text == "?" && (isDay || isWeekday):
		return "*", nil
	case text == "l" && isDay:
		return text, nil
	case isWeekday:
		form = quartzWeekday
	}
	values, err := form.quartzValues(text)
	if err != nil {
		return "", err
	}
	if len(values) == form.last-form.first+1 {
		return "*", nil
	}
	if isWeekday {
		return strings.Join(rangesOf(values, func(n int) string { return strconv.Itoa(n - 1) }, "-"), ","), nil
	}
	if len(values) > 2 {
		everyNth := "*/" + strconv.Itoa(values[1]-values[0])
		if f, err := form.parse(everyNth); err == nil && slices.Equal(f.values, values) {
			return everyNth, nil
		}
	}
	return strings.Join(rangesOf(values, strconv.Itoa, "-"), ","), nil
}

// quartzValues returns the sorted values of a field. N/STEP goes on to the last value, and a range may wrap around, as 22-2 does.
func (form fieldForm) quartzValues(text string) (values []int, _ error) {
	size := form.last - form.first + 1
	for part := range strings.SplitSeq(text, ",") {
		span, stepText, hasStep := strings.Cut(part, "/")
		from, to, isRange := strings.Cut(span, "-")
		first, last, step := form.value(from), form.value(to), 1
		switch {
		case span == "*" || span == "" && hasStep:
			first, last = form.first, form.last
		case hasStep && number(from) < 0 && first >= 0:
			return nil, fmt.Errorf("%s %q: Quartz ignores a step after a name, so list the values", form.what, part)
		case !isRange && hasStep:
			last = form.last
		case !isRange:
			last = first
		}
		if hasStep {
			step = number(stepText)
		}
		if min(first, last) < form.first || max(first, last) > form.last || step < 1 || step > form.last {
			return nil, fmt.Errorf("%s %q: want *, N, N-M, N/STEP or N-M/STEP, with numbers from %d to %d", form.what, part, form.first, form.last)
		}
		if last < first {
			last += size
		}
		for value := first; value <= last; value += step {
			values = append(values, form.first+(value-form.first)%size)
		}
	}
	slices.Sort(values)
	return slices.Compact(values), nil
}
