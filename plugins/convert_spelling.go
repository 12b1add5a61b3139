package plugins

import (
	"bytes"
	"fmt"
	"time"
)

// People and spreadsheets spell some values in other ways than ParseText takes. This file accepts those
// that have only one meaning, and names the setting for the others.

// respellerOf returns what rewrites a text that the converter has refused; nil if there is nothing to try.
// Jobs of FlinkX and DataX have the rules of their tool instead.
func respellerOf(from, to Column) func(dst, text []byte, kind Kind) ([]byte, bool) {
	switch {
	case from.Kind != KindString || from.Bits != 0 || to.Bits != 0 || to.Rules != "":
	case isInteger(to.Kind):
		return respellInteger
	case to.Kind == KindBool:
		return respellBool
	case to.Kind == KindTimestamp:
		return respellInstant
	case to.Kind == KindDate || isFractional(to.Kind):
		return respellTime
	}
	return nil
}

// RefuseLooseTexts makes c refuse 20240301 as a date, and yes or N as a boolean. A table of PostgreSQL takes these, but
// Hive does not. A cast and the name of a partition must agree with Hive.
func (c *Converter) RefuseLooseTexts() {
	respell := c.respell
	if respell == nil {
		return
	}
	c.respell = func(dst, text []byte, kind Kind) ([]byte, bool) {
		if kind == KindBool && string(text) != "t" && string(text) != "f" || isDated(kind) && countDigits(text) > yearDigits {
			return dst, false
		}
		return respell(dst, text, kind)
	}
}

// convertRespelled converts value i of src in its canonical spelling. It returns p if there is none.
func (c *Converter) convertRespelled(dst, src *Vector, i int, p problem) problem {
	text := &c.respelled
	text.Reset(KindString)
	var ok bool
	if text.Data, ok = c.respell(text.Data, src.Bytes(i), c.to.Kind); !ok {
		return p
	}
	text.EndValue()
	return c.convert(c, dst, text, 0)
}

// respellInteger drops a fraction of zeros, as in 5.0. It leaves 5.000, which may mean 5000.
func respellInteger(dst, text []byte, _ Kind) ([]byte, bool) {
	whole, fraction, _ := bytes.Cut(text, []byte("."))
	isWhole := len(fraction) > 0 && len(bytes.TrimLeft(fraction, "0")) == 0
	if !isWhole || len(text) > quoteBytes || hasGroups(text, '.') {
		return dst, false
	}
	return append(dst, whole...), true
}

// respellBool rewrites the words that PostgreSQL takes for a boolean, in any case.
func respellBool(dst, text []byte, _ Kind) ([]byte, bool) {
	if len(text) > len("false") {
		return dst, false
	}
	switch string(bytes.ToLower(text)) {
	case "t", "true", "y", "yes", "on":
		return append(dst, "true"...), true
	case "f", "false", "n", "no", "off":
		return append(dst, "false"...), true
	}
	return dst, false
}

// respellInstant is respellTime for a text that may end with its zone. It rewrites such a text in UTC.
func respellInstant(dst, text []byte, kind Kind) ([]byte, bool) {
	if len(text) > quoteBytes {
		return dst, false
	}
	text, offset, isZoned := cutZone(text)
	start := len(dst)
	dst, ok := respellTime(dst, text, kind)
	if !ok || !isZoned {
		return dst, ok
	}
	wall, err := parseDatetime(dst[start:])
	return append(appendDatetime(dst[:start], wall-offset, AnyScale), 'Z'), err == nil
}

// cutZone cuts the zone off a date and time: Z, UTC, GMT, +08, +0800, +08:00 or +00:53:28. A space may stand
// before it. offset is in microseconds.
func cutZone(text []byte) (rest []byte, offset int64, ok bool) {
	clock := bytes.IndexByte(text, ':')
	at := clock + bytes.IndexAny(text[max(clock, 0):], "+-ZzUG")
	if clock < 0 || at < clock {
		return text, 0, false
	}
	rest, zone := bytes.TrimSuffix(text[:at], []byte(" ")), text[at+1:]
	switch string(text[at:]) {
	case "Z", "z", "UTC", "GMT":
		return rest, 0, true
	}
	for i, most := range [...]int{18, 59, 59} {
		value := 0
		if i == 0 || len(zone) > 0 {
			var err error
			if value, zone, err = digits(bytes.TrimPrefix(zone, []byte(":")[:min(i, 1)]), 2); err != nil || value > most {
				return text, 0, false
			}
		}
		offset = 60*offset + int64(value)*microsPerSecond
	}
	switch {
	case len(zone) == 0 && text[at] == '+':
		return rest, offset, true
	case len(zone) == 0 && text[at] == '-':
		return rest, -offset, true
	}
	return text, 0, false
}

// hasGroups reports whether text begins like a number whose thousands are separated by mark.
func hasGroups(text []byte, mark byte) bool {
	text = bytes.TrimLeft(text, "+-")
	first := countDigits(text)
	return first >= 1 && first <= 3 && text[0] != '0' && first < len(text) && text[first] == mark && countDigits(text[first+1:]) == 3
}

func countDigits(text []byte) (n int) {
	for n < len(text) && text[n]-'0' <= 9 {
		n++
	}
	return n
}

const yearDigits = 4

// dateMarks follow the year, the month and the day.
var dateMarks = [...][3]string{{"-", "-"}, {"/", "/"}, {".", "."}, {"年", "月", "日"}}

// respellTime rewrites dates that begin with the year or name their month, such as 2024/3/1 or 20240301, and times such as
// 9:05. A date may have the time 0:00.
func respellTime(dst, text []byte, kind Kind) ([]byte, bool) {
	if len(text) > quoteBytes {
		return dst, false
	}
	if kind == KindTime {
		return respellClock(dst, text)
	}
	var room [quoteBytes + yearDigits]byte
	if numeric, ok := appendNamedDate(room[:0], text); ok {
		text = numeric
	} else if marked, ok := appendCompactDate(room[:0], text); ok {
		text = marked
	}
	if countDigits(text) != yearDigits {
		return dst, false
	}
	for _, marks := range dateMarks {
		rest, ok := bytes.CutPrefix(text[yearDigits:], []byte(marks[0]))
		if !ok {
			continue
		}
		dst = append(dst, text[:yearDigits]...)
		for _, mark := range marks[1:] {
			if dst, rest, ok = cutPair(append(dst, '-'), rest, mark); !ok {
				return dst, false
			}
		}
		if len(rest) == 0 || rest[0] != ' ' && rest[0] != 'T' {
			return dst, len(rest) == 0
		}
		date := len(dst)
		if dst, ok = respellClock(append(dst, ' '), rest[1:]); ok && kind == KindDate {
			micros, err := parseTime(dst[date+1:])
			return dst[:date], err == nil && micros == 0
		}
		return dst, ok
	}
	return dst, false
}

// appendCompactDate rewrites 20240301 as 2024-03-01, and keeps what follows. It also gives colons to a time of six digits,
// as in 20240301T120000 or 20240301120000. The day cannot come first, because 01032024 would have the month 20.
func appendCompactDate(dst, text []byte) ([]byte, bool) {
	const dateDigits, clockDigits = 8, 6
	if n := countDigits(text); n != dateDigits && n != dateDigits+clockDigits || text[0] == '0' {
		return dst, false
	}
	dst = fmt.Appendf(dst, "%s-%s-%s", text[:4], text[4:6], text[6:8])
	rest := text[dateDigits:]
	if clock := bytes.TrimLeft(rest, " T"); countDigits(clock) == clockDigits && len(rest)-len(clock) <= 1 {
		return fmt.Appendf(dst, " %s:%s:%s", clock[:2], clock[2:4], clock[4:]), true
	}
	return append(dst, rest...), true
}

// appendNamedDate rewrites 31-OCT-2023, 31 October 2023 or Oct 31, 2023 as 2023-10-31, and keeps what follows.
func appendNamedDate(dst, text []byte) ([]byte, bool) {
	const marks = " -/.,"
	var words [2][]byte
	for i := range words {
		end := bytes.IndexAny(text, marks)
		if end < 1 {
			return dst, false
		}
		words[i] = text[:end]
		text = bytes.TrimLeft(text[end:], marks)
	}
	day, name := words[0], words[1]
	if countDigits(day) == 0 {
		day, name = name, day
	}
	if len(day) > 2 || countDigits(day) != len(day) || countDigits(text) != yearDigits {
		return dst, false
	}
	for month := time.January; month <= time.December; month++ {
		full := month.String()
		if bytes.EqualFold(name, []byte(full)) || bytes.EqualFold(name, []byte(full[:3])) {
			dst = append(dst, text[:yearDigits]...)
			dst = appendPair(append(dst, '-'), int(month))
			dst = append(append(dst, '-'), day...)
			return append(dst, text[yearDigits:]...), true
		}
	}
	return dst, false
}

// respellClock gives the hour two digits, and adds missing seconds. It also reads AM and PM.
func respellClock(dst, text []byte) ([]byte, bool) {
	dst, rest, ok := cutPair(dst, text, ":")
	if !ok || countDigits(rest) != 2 {
		return dst, false
	}
	for half, word := range [...]string{"AM", "PM"} {
		if at := len(rest) - len(word); bytes.EqualFold(rest[at:], []byte(word)) {
			hour, _, _ := digits(dst[len(dst)-2:], 2) // cutPair has written two digits
			if hour < 1 || hour > 12 {
				return dst, false
			}
			dst, rest = appendPair(dst[:len(dst)-2], hour%12+12*half), bytes.TrimSuffix(rest[:at], []byte(" "))
			break
		}
	}
	dst = append(append(dst, ':'), rest[:2]...)
	if len(rest) == 2 || rest[2] != ':' && rest[2] != '.' {
		dst = append(dst, ":00"...)
	}
	return append(dst, rest[2:]...), true
}

// cutPair moves one or two digits from text to dst, as two. mark must follow them.
func cutPair(dst, text []byte, mark string) (_, rest []byte, ok bool) {
	n := countDigits(text)
	if n == 1 {
		dst = append(dst, '0')
	}
	rest, ok = bytes.CutPrefix(text[n:], []byte(mark))
	return append(dst, text[:min(n, 2)]...), rest, ok && n >= 1 && n <= 2
}

// settingFor names the setting with which a reader of files would take a text as the kind; "" if there is none.
func settingFor(text []byte, kind Kind) string {
	isDated := isDated(kind)
	isNumeric := isNumber(kind) && kind != KindBool
	if len(text) > quoteBytes || !isDated && !isNumeric && kind != KindBool && kind != KindTime {
		return ""
	}
	switch string(bytes.ToLower(bytes.TrimSpace(text))) {
	case "null", "(null)", "<null>", `\n`, "n/a", "#n/a", "na", "n.a.", "none", "nil", "-", "--", "?", "0000-00-00", "0000-00-00 00:00:00":
		return "add the text to nullValues"
	}
	day := countDigits(text)
	switch {
	case isDated && day >= 1 && day <= 2 && len(text) >= len("1.1.2024") && countDigits(text[day+1:]) > 0 &&
		bytes.Count(text, text[day:day+1]) >= 2 && bytes.ContainsAny(text[day:day+1], "./-"):
		return `set dateOrder to "DMY" or "MDY"`
	case isDated && (day == len("20240301") || day == len("20240301120000")):
		return `give the column a format, such as "yyyyMMdd"`
	case !isNumeric || len(bytes.Trim(text, "+-0123456789.,' \u00a0\u202f’")) > 0 || !bytes.ContainsAny(text, "0123456789"):
		return ""
	}
	return separatorsFor(text)
}

// separatorsFor is settingFor for a text of digits and punctuation.
func separatorsFor(text []byte) string {
	comma, point := bytes.LastIndexByte(text, ','), bytes.LastIndexByte(text, '.')
	switch {
	case comma > point && hasGroups(text, '.'):
		return `set decimalSeparator to "," and thousandsSeparator to "."`
	case hasGroups(text, '.'):
		return `set thousandsSeparator or decimalSeparator to "."`
	case hasGroups(text, ',') && (point > comma || bytes.IndexByte(text, ',') < comma):
		return `set thousandsSeparator to ","`
	case hasGroups(text, ','):
		return `set thousandsSeparator or decimalSeparator to ","`
	case bytes.ContainsAny(bytes.TrimSpace(text), "' \u00a0\u202f’"):
		return "set thousandsSeparator"
	case comma >= 0 && point < 0:
		return `set decimalSeparator to ","`
	}
	return ""
}
