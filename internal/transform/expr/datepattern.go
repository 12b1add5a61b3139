package expr

import (
	"bytes"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/javadate"
	"github.com/weft-hadoop/weft/plugins"
)

const maxPatternBytes = 200

func (c *compiler) datePattern(a *node) javadate.Pattern {
	pattern := c.fixedText([]*node{a}, 0, "pattern", "")
	if len(pattern) > maxPatternBytes {
		c.refuse(a.at, "a pattern has at most %d bytes", maxPatternBytes)
	}
	fields, err := javadate.Scan(pattern)
	if err != nil {
		c.refuse(a.at, "a quote in the pattern is not closed")
	}
	for _, f := range fields {
		if f.Letter != 0 && strings.IndexByte(javadate.Letters, f.Letter) < 0 {
			c.refuse(a.at, "the letter %c has no meaning in a pattern: write, for example, yyyy-MM-dd HH:mm:ss.SSS, and put other letters in quotes", f.Letter)
			return nil
		}
	}
	return fields
}

func dateFormat(c *compiler, args []*node) *node {
	fields, longest := c.datePattern(args[1]), 0
	for _, f := range fields {
		switch {
		case f.Letter == 0:
			longest++
		case f.IsName():
			longest += len("September")
		case f.Letter == 'y':
			longest += max(f.Width, 6) + 1
		default:
			longest += max(f.Width, 2+count(f.Letter == 'D'))
		}
	}
	a := args[0]
	return c.strict(stringOf(max(longest, 1)), args[:1], func(n *node, rows []row) {
		for _, i := range rows {
			year, month, day := civilOf(floorDiv(a.ints[i], microsPerDay))
			n.put(i, fields.Append(n.data, year, month, day, floorMod(a.ints[i], microsPerDay)))
		}
	})
}

// readField reads the field at the start of the text. A number has exactly its width if it is packed.
func readField(f javadate.Field, text []byte, packed bool) (n int, rest []byte, ok bool) {
	if f.Letter == 0 {
		rest, ok = bytes.CutPrefix(text, []byte(f.Text))
		return 0, rest, ok
	}
	if f.IsName() {
		for n := range 12 {
			if name := f.Name(n); len(text) >= len(name) && bytes.EqualFold(text[:len(name)], []byte(name)) {
				return n + count(f.Letter == 'M'), text[len(name):], true
			}
		}
		return 0, nil, false
	}
	least, most := 1, max(f.Width, 2+count(f.Letter == 'D'))
	switch {
	case f.Letter == 'y':
		least, most = 4, 4
	case packed || f.Letter == 'S':
		least, most = f.Width, f.Width
	}
	size := 0
	for ; size < min(most, len(text), 9) && isDigit(text[size]); size++ {
		n = n*10 + int(text[size]-'0')
	}
	if f.Letter == 'S' {
		n *= int(powers[9-size])
	}
	return n, text[size:], size >= least
}

// readTime reads a whole text as a wall-clock time.
func readTime(text []byte, fields javadate.Pattern) (wall int64, ok bool) {
	year, month, day, dayOfYear, hour, half, minute, second, nanos := 1970, 1, 1, 0, 0, -1, 0, 0, 0
	valid := true
	numeric := func(k int) bool { return k >= 0 && k < len(fields) && fields[k].Letter != 0 && !fields[k].IsName() }
	for k, f := range fields {
		var n int
		if n, text, ok = readField(f, text, numeric(k-1) || numeric(k+1)); !ok {
			return 0, false
		}
		switch f.Letter {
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
		return slices.ContainsFunc(fields, func(f javadate.Field) bool { return f.Letter == letter })
	}
	if slices.Contains(fields, javadate.Field{Letter: 'y', Width: 2}) {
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
