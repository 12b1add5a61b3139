package jobfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/format/javadate"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// dateLayouts are the accepted date layouts, the shortest last.
var dateLayouts = []string{
	time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006-01-02 15:04", "20060102150405",
	"2006-01-02", "2006/01/02", "20060102", "2006-01", "200601",
}

// parseDate parses a date or time in the formats that schedulers use.
func parseDate(text string, zone *time.Location) (time.Time, error) {
	text = strings.TrimSpace(text)
	for _, form := range dateLayouts {
		if t, err := time.ParseInLocation(form, text, zone); err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("%q", text)
}

var shiftExpr = lazyregexp.New(`^([+-]\d{1,6})(y|q|M|w|d|h|m|s)$`)

// edges move a date to the first or last day of a span.
var edges = map[string]func(time.Time) time.Time{
	"monthStart":   func(t time.Time) time.Time { return t.AddDate(0, 0, 1-t.Day()) },
	"monthEnd":     func(t time.Time) time.Time { return t.AddDate(0, 0, 1-t.Day()).AddDate(0, 1, -1) },
	"quarterStart": quarterStart,
	"quarterEnd":   func(t time.Time) time.Time { return quarterStart(t).AddDate(0, 3, -1) },
	"yearStart":    func(t time.Time) time.Time { return t.AddDate(0, 0, 1-t.YearDay()) },
	"yearEnd":      func(t time.Time) time.Time { return t.AddDate(0, 0, 1-t.YearDay()).AddDate(1, 0, -1) },
	"weekStart":    func(t time.Time) time.Time { return t.AddDate(0, 0, -(int(t.Weekday())+6)%7) },
	"weekEnd":      func(t time.Time) time.Time { return t.AddDate(0, 0, 6-(int(t.Weekday())+6)%7) },
}

func quarterStart(t time.Time) time.Time {
	first := t.AddDate(0, 0, 1-t.Day())
	return first.AddDate(0, -(int(t.Month())-1)%3, 0)
}

// formatDate formats t. spec is a SimpleDateFormat pattern or epochSeconds, followed by shifts, separated
// by colons. The default pattern is yyyyMMdd, and yyyyMMddHHmmss for ${now}.
func formatDate(name string, t time.Time, spec string) (string, *variableError) {
	for _, step := range trailingShifts(&spec) {
		t = applyShift(t, step)
	}
	if spec == "epochSeconds" {
		return strconv.FormatInt(t.Unix(), 10), nil
	}
	if spec == "" {
		spec = "yyyyMMdd"
		if name == "now" || name == "previousStart" {
			spec = "yyyyMMddHHmmss"
		}
	}
	text, err := formatJava(t, spec)
	if err != nil {
		return "", &variableError{diag.CodeBadVariable, fmt.Sprintf("variable %s: %v", name, err),
			"a pattern is made of yyyy MM dd HH mm ss SSS, shifts are -1d, +1M, monthEnd ..."}
	}
	return text, nil
}

// trailingShifts cuts the shifts from the end of spec, because patterns may contain colons
// too ("HH:mm:ss").
func trailingShifts(spec *string) []string {
	var steps []string
	for {
		head, tail := "", *spec
		if i := strings.LastIndexByte(*spec, ':'); i >= 0 {
			head, tail = (*spec)[:i], (*spec)[i+1:]
		}
		if edges[tail] == nil && !shiftExpr().MatchString(tail) {
			return steps
		}
		steps = append([]string{tail}, steps...)
		*spec = head
	}
}

func applyShift(t time.Time, step string) time.Time {
	if edge := edges[step]; edge != nil {
		return edge(t)
	}
	m := shiftExpr().FindStringSubmatch(step)
	n, _ := strconv.Atoi(m[1])
	switch m[2] {
	case "y":
		return addMonths(t, 12*n)
	case "q":
		return addMonths(t, 3*n)
	case "M":
		return addMonths(t, n)
	case "w":
		return t.AddDate(0, 0, 7*n)
	case "d":
		return t.AddDate(0, 0, n)
	case "h":
		return t.Add(time.Duration(n) * time.Hour)
	case "m":
		return t.Add(time.Duration(n) * time.Minute)
	}
	return t.Add(time.Duration(n) * time.Second)
}

// addMonths keeps the day, limited to the length of the month: 31 March minus one month is
// 28 or 29 February.
func addMonths(t time.Time, n int) time.Time {
	first := t.AddDate(0, 0, 1-t.Day()).AddDate(0, n, 0)
	last := first.AddDate(0, 1, -1).Day()
	return first.AddDate(0, 0, min(t.Day(), last)-1)
}

// javaFields are the SimpleDateFormat fields that job files use.
var javaFields = []string{"yyyy", "yy", "MM", "M", "dd", "d", "HH", "H", "mm", "m", "ss", "s", "SSS"}

// formatJava writes t in a pattern of SimpleDateFormat.
func formatJava(t time.Time, pattern string) (string, error) {
	fields, err := javadate.Scan(pattern)
	if err != nil {
		return "", fmt.Errorf("a quote in pattern %q has no end", pattern)
	}
	for _, f := range fields {
		if f.Letter != 0 && !slices.Contains(javaFields, f.String()) {
			return "", fmt.Errorf("%q is not a date pattern", pattern)
		}
	}
	return string(fields.AppendTime(nil, t)), nil
}
