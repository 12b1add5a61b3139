package expr

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// field is a part of one of Java's patterns for dates: a letter that is repeated width times, or
// a text if the letter is 0.
type field struct {
	letter byte
	width  int
	text   string
}

const (
	patternLetters  = "yMdDHhmsSaE"
	maxPatternBytes = 200
)

func isLetter(b byte) bool { return b|0x20-'a' < 26 }

func (c *compiler) datePattern(a *node) []field {
	rest := c.fixedText([]*node{a}, 0, "pattern", "")
	if len(rest) > maxPatternBytes {
		c.refuse(a.at, "a pattern has at most %d bytes", maxPatternBytes)
	}
	var fields []field
	for quoted := false; rest != "" && c.err == nil; {
		size := 1
		switch b := rest[0]; {
		case strings.HasPrefix(rest, "''"):
			fields, size = append(fields, field{text: "'"}), 2
		case b == '\'':
			quoted = !quoted
		case quoted || !isLetter(b):
			fields = append(fields, field{text: rest[:1]})
		case strings.IndexByte(patternLetters, b) < 0:
			c.refuse(a.at, "the letter %c has no meaning in a pattern: write, for example, yyyy-MM-dd HH:mm:ss.SSS, and put other letters in quotes", b)
		default:
			size = len(rest) - len(strings.TrimLeft(rest, rest[:1]))
			fields = append(fields, field{letter: b, width: size})
		}
		if rest = rest[size:]; rest == "" && quoted {
			c.refuse(a.at, "a quote in the pattern is not closed")
		}
	}
	return fields
}

func (f field) isName() bool {
	return f.letter == 'E' || f.letter == 'a' || f.letter == 'M' && f.width > 2
}

// name returns the English name of a month, a day of the week or a half of the day, from 0.
func (f field) name(n int) string {
	var name string
	switch f.letter {
	case 'a':
		return [...]string{"AM", "PM"}[n%2]
	case 'E':
		name = time.Weekday(n % 7).String()
	default:
		name = time.Month(n + 1).String()
	}
	if f.width < 4 {
		return name[:3]
	}
	return name
}

func appendPadded(dst []byte, n, width int) []byte {
	switch {
	case width == 2 && uint(n) < 100:
		return append(dst, byte('0'+n/10), byte('0'+n%10))
	case width == 4 && uint(n) < 10_000:
		return append(dst, byte('0'+n/1000), byte('0'+n/100%10), byte('0'+n/10%10), byte('0'+n%10))
	case n < 0:
		dst, n = append(dst, '-'), -n
	}
	for rest := n / 10; rest > 0; rest /= 10 {
		width--
	}
	for ; width > 1; width-- {
		dst = append(dst, '0')
	}
	return strconv.AppendInt(dst, int64(n), 10)
}

func appendTime(dst []byte, fields []field, wall int64) []byte {
	days, micros := floorDiv(wall, microsPerDay), floorMod(wall, microsPerDay)
	year, month, day := civilOf(days)
	seconds := int(micros / microsPerSecond)
	for k := range fields {
		f, n := &fields[k], 0
		switch f.letter {
		case 0:
			dst = append(dst, f.text[0])
			continue
		case 'E':
			dst = append(dst, f.name(int(weekday(days)))...)
			continue
		case 'a':
			dst = append(dst, f.name(seconds/43_200)...)
			continue
		case 'S':
			end := len(dst) + f.width
			dst = appendPadded(appendPadded(dst, int(micros%microsPerSecond), 6), 0, f.width)[:end]
			continue
		case 'M':
			if n = month; f.isName() {
				dst = append(dst, f.name(month-1)...)
				continue
			}
		case 'y':
			if n = year; f.width == 2 {
				n = int(floorMod(int64(year), 100))
			}
		case 'd':
			n = day
		case 'D':
			n = int(days-plugins.DaysOf(year, 1, 1)) + 1
		case 'H':
			n = seconds / 3600
		case 'h':
			n = (seconds/3600+11)%12 + 1
		case 'm':
			n = seconds / 60 % 60
		case 's':
			n = seconds % 60
		}
		dst = appendPadded(dst, n, f.width)
	}
	return dst
}

func dateFormat(c *compiler, args []*node) *node {
	fields, longest := c.datePattern(args[1]), 0
	for _, f := range fields {
		switch {
		case f.letter == 0:
			longest++
		case f.isName():
			longest += len("September")
		case f.letter == 'y':
			longest += max(f.width, 6) + 1
		default:
			longest += max(f.width, 2+count(f.letter == 'D'))
		}
	}
	a := args[0]
	return c.strict(stringOf(max(longest, 1)), args[:1], func(n *node, rows []row) {
		for _, i := range rows {
			n.put(i, appendTime(n.data, fields, a.ints[i]))
		}
	})
}

// read reads the field at the start of the text. A number has exactly its width if it is packed.
func (f field) read(text []byte, packed bool) (n int, rest []byte, ok bool) {
	if f.letter == 0 {
		rest, ok = bytes.CutPrefix(text, []byte(f.text))
		return 0, rest, ok
	}
	if f.isName() {
		for n := range 12 {
			if name := f.name(n); len(text) >= len(name) && bytes.EqualFold(text[:len(name)], []byte(name)) {
				return n + count(f.letter == 'M'), text[len(name):], true
			}
		}
		return 0, nil, false
	}
	least, most := 1, max(f.width, 2+count(f.letter == 'D'))
	switch {
	case f.letter == 'y':
		least, most = 4, 4
	case packed || f.letter == 'S':
		least, most = f.width, f.width
	}
	size := 0
	for ; size < min(most, len(text), 9) && isDigit(text[size]); size++ {
		n = n*10 + int(text[size]-'0')
	}
	if f.letter == 'S' {
		n *= int(powers[9-size])
	}
	return n, text[size:], size >= least
}

// readTime reads a whole text as a wall-clock time.
func readTime(text []byte, fields []field) (wall int64, ok bool) {
	year, month, day, dayOfYear, hour, half, minute, second, nanos := 1970, 1, 1, 0, 0, -1, 0, 0, 0
	valid := true
	numeric := func(k int) bool { return k >= 0 && k < len(fields) && fields[k].letter != 0 && !fields[k].isName() }
	for k, f := range fields {
		var n int
		if n, text, ok = f.read(text, numeric(k-1) || numeric(k+1)); !ok {
			return 0, false
		}
		switch f.letter {
		case 'y':
			year = n
		case 'M':
			month = n
		case 'd':
			day = n
		case 'D':
			dayOfYear, valid = n, valid && n > 0
		case 'H':
			hour = n
		case 'h':
			hour, valid = n%12, valid && n >= 1 && n <= 12
		case 'a':
			half = n
		case 'm':
			minute = n
		case 's':
			second = n
		case 'S':
			nanos = n
		}
	}
	valid = valid && len(text) == 0 && month >= 1 && month <= 12 && day >= 1 && day <= plugins.DaysIn(year, month) && hour < 24 && minute < 60 && second < 60
	if half >= 0 {
		hour = hour%12 + 12*half
	}
	days := plugins.DaysOf(year, month, day)
	if dayOfYear > 0 {
		days = plugins.DaysOf(year, 1, dayOfYear)
		valid = valid && days < plugins.DaysOf(year+1, 1, 1)
	}
	return days*microsPerDay + int64(hour*3600+minute*60+second)*microsPerSecond + int64(nanos/1000), valid
}

// parseTime reads texts by a pattern. A value that is a date already needs none, as in Hive.
func (c *compiler) parseTime(a, pattern *node) *node {
	if hasDay(a.typ.Kind) {
		return a
	}
	fields := c.datePattern(pattern)
	has := func(letter byte) bool {
		return slices.ContainsFunc(fields, func(f field) bool { return f.letter == letter })
	}
	if slices.Contains(fields, field{letter: 'y', width: 2}) {
		return c.refuse(pattern.at, "yy does not say the century: put it in front of the text, and write yyyy")
	}
	if has('h') && !has('a') {
		return c.refuse(pattern.at, "h counts to 12 and needs a for AM or PM: write H for 24 hours")
	}
	a = c.asText(a)
	return c.strict(typeDatetime, []*node{a}, func(n *node, rows []row) {
		for _, i := range rows {
			var ok bool
			if n.ints[i], ok = readTime(a.text(i), fields); !ok {
				n.fail(i, plugins.RowConversion, "the text is no date of the pattern")
			}
		}
	})
}
