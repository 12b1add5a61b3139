package hivetype

import (
	"bytes"
	"cmp"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// civil is the fields of a date and time. They may be out of range.
type civil struct{ year, month, day, hour, minute, second, nanos int }

// time carries over what is out of range.
func (c civil) time() time.Time {
	return time.Date(c.year, time.Month(c.month), c.day, c.hour, c.minute, c.second, c.nanos, time.UTC)
}

func (c civil) isValid() bool {
	return c.month >= 1 && c.month <= 12 && c.day >= 1 && c.day <= plugins.DaysIn(c.year, c.month) && c.hour < 24 && c.minute < 60 && c.second < 60
}

// cursor reads numbers from a text. After a mistake, isBroken stays set.
type cursor struct {
	rest     []byte
	isBroken bool
}

func (c *cursor) skip(b byte) bool {
	if len(c.rest) == 0 || c.rest[0] != b {
		return false
	}
	c.rest = c.rest[1:]
	return true
}

// number reads least to most digits, after a separator unless that is 0.
func (c *cursor) number(separator byte, least, most int) (value int) {
	c.isBroken = c.isBroken || separator != 0 && !c.skip(separator)
	n := 0
	for ; n < most && n < len(c.rest) && isDigit(c.rest[n]); n++ {
		value = value*10 + int(c.rest[n]-'0')
	}
	c.rest, c.isBroken = c.rest[n:], c.isBroken || n < least
	return value
}

// fraction reads least to most digits of a second as nanoseconds.
func (c *cursor) fraction(least, most int) int {
	before := len(c.rest)
	nanos := c.number(0, least, most)
	for range 9 - (before - len(c.rest)) {
		nanos *= 10
	}
	return nanos
}

func (c *cursor) date() civil {
	return civil{year: c.number(0, 1, 4), month: c.number('-', 1, 2), day: c.number('-', 1, 2)}
}

// dateTime reads a date with an optional time, in the form of JDBC or of ISO 8601.
func (c *cursor) dateTime() (t civil, isISO bool) {
	start := len(c.rest)
	switch t = c.date(); {
	case start-len(c.rest) == len(time.DateOnly) && c.skip('T'):
		t.hour, t.minute, isISO = c.number(0, 2, 2), c.number(':', 2, 2), true
		if !c.skip(':') {
			return t, true
		}
		t.second = c.number(0, 2, 2)
	case len(c.rest) > 1 && isDigit(c.rest[1]) && c.skip(' '):
		t.hour, t.minute, t.second = c.number(0, 1, 2), c.number(':', 1, 2), c.number(':', 1, 2)
	default:
		return t, false
	}
	if c.skip('.') {
		t.nanos = c.fraction(1, 9)
	}
	return t, isISO
}

// parseTime returns the wall clock of a text for a DATE or TIMESTAMP. Hive 3 reads 30 February as a day of March.
func (l *leaf) parseTime(text []byte, n *note) (time.Time, bool) {
	isText := l.from.Kind == plugins.KindString
	if isText && l.rules.Storage == Delimited && len(text) < len("1-1-1 1:") { // LazyUtils.isDateMaybe
		return time.Time{}, false
	}
	if isText && l.to.Kind != plugins.KindDate {
		if t, decide, ok := parseWithFormats(l.rules.TimeFormats, text, l.rules.IsHive3); decide {
			return t, ok
		}
	}
	c := cursor{rest: trim(text)}
	var t civil
	var isISO bool
	if isText && l.to.Kind == plugins.KindDate {
		if t = c.date(); len(c.rest) > 0 && (c.rest[0] == ' ' || !l.rules.IsHive3 && !isDigit(c.rest[0])) {
			c.rest, n.change = nil, cutToDate
		}
	} else {
		t, isISO = c.dateTime()
		c.isBroken = c.isBroken || (l.parses(Delimited) || l.parses(JSON)) && bytes.IndexByte(text, ':') < 0 // the SerDes want a time
	}
	if c.isBroken || len(c.rest) > 0 || !t.isValid() && (isISO || !l.rules.IsHive3) {
		return time.Time{}, false
	}
	if n.change == "" && (!t.isValid() || !hasAllDigits(trim(text))) {
		n.change = respelled
	}
	return t.time(), true
}

const cutToDate = "cut to a date"

func hasAllDigits(text []byte) bool {
	whole, _, _ := bytes.Cut(text, []byte("."))
	return len(whole) == len(time.DateOnly) || len(whole) == len(time.DateTime)
}

// parseInstant reads the text of a TIMESTAMP WITH LOCAL TIME ZONE. Without a zone it has that of the server.
func (l *leaf) parseInstant(text []byte) (time.Time, bool) {
	if !l.rules.IsHive3 && l.parses(Delimited) {
		if t, fits := instantWithFormats(l.rules.TimeFormats, text, l.zone()); fits {
			return t, true
		}
	}
	c := cursor{rest: text}
	t, _ := c.dateTime()
	zone := l.zone()
	if name := trim(c.rest); len(name) > 0 {
		var isKnown bool
		if zone, isKnown = l.zones[string(name)]; !isKnown {
			if zone = WriterZone(string(name)); zone != nil {
				l.zones[string(name)] = zone
			}
		}
	}
	if c.isBroken || !t.isValid() || zone == nil {
		return time.Time{}, false
	}
	return time.Date(t.year, time.Month(t.month), t.day, t.hour, t.minute, t.second, t.nanos, zone), true
}

func (l *leaf) zone() *time.Location { return cmp.Or(l.rules.Zone, time.UTC) }

// wallClock returns what the clock of the server shows at an instant.
func (l *leaf) wallClock(t time.Time) time.Time {
	_, offset := t.In(l.zone()).Zone()
	return t.Add(time.Duration(offset) * time.Second)
}

func (l *leaf) toTime(dst *plugins.Vector, text []byte, n *note) bool {
	var t time.Time
	var ok bool
	switch isInstant := l.from.Kind == plugins.KindTimestamp; {
	case l.to.Kind != plugins.KindTimestamp && isInstant:
		t, ok = l.parseTime(text, n)
		t = l.wallClock(t)
	case l.to.Kind != plugins.KindTimestamp || isInstant:
		t, ok = l.parseTime(text, n)
	default:
		t, ok = l.parseInstant(text)
	}
	if !ok || t.Year() < 0 || t.Year() > 9999 {
		return false
	}
	if l.to.Kind == plugins.KindDate {
		if t.Hour()|t.Minute()|t.Second()|t.Nanosecond() != 0 {
			n.change = cutToDate
		}
		dst.AppendInt(plugins.DaysOf(t.Year(), int(t.Month()), t.Day()))
		return true
	}
	if l.nanos = t.Nanosecond() % 1000; l.nanos != 0 && l.rules.TruncateNanos {
		l.nanos, n.change = 0, "cut to microseconds"
	}
	dst.AppendInt(t.UnixMicro())
	return true
}

// timeText returns the text that Hive makes of a stored time.
func (l *leaf) timeText(text []byte) []byte {
	c := cursor{rest: text}
	if t, _ := c.dateTime(); l.from.Kind == plugins.KindTimestamp && !c.isBroken {
		l.scratch = l.wallClock(t.time()).AppendFormat(l.scratch[:0], time.DateTime+".999999999")
		return l.scratch
	}
	return trimFraction(text)
}
