package plugins

import (
	"bytes"
	"math"
)

// dropTime keeps the day of a date and time.
func dropTime(c *Converter, dst, src *Vector, i int, _ problem) string {
	wall := src.Ints[i]
	if src.Kind == KindTimestamp {
		wall = c.clock.wall(wall)
	}
	dst.AppendInt(floorDiv(wall, microsPerDay))
	return "cut to the day"
}

// looseMoment reads a date, and a time if there is one, in the forms that both tools know:
// 2024-01-02 03:04:05 with one or two digits in each part but the year, 20240102 and
// 20240102030405. The tools accept many more forms, but turn them into wrong dates.
func looseMoment(text []byte) (wall int64, ok bool) {
	text = bytes.TrimSpace(text)
	compact := len(text) == 8 || len(text) == 14
	for _, c := range text {
		compact = compact && c >= '0' && c <= '9'
	}
	if compact {
		spread := append(make([]byte, 0, len("2006-01-02 15:04:05")), text[:4]...)
		for n, separator := range []byte("-- ::")[:(len(text)-4)/2] {
			spread = append(append(spread, separator), text[4+2*n:6+2*n]...)
		}
		text = spread
	}
	year, text, err := digits(text, 4)
	if err != nil {
		return 0, false
	}
	month, text, ok1 := looseNumber('-', text)
	day, text, ok2 := looseNumber('-', text)
	if !ok1 || !ok2 || month < 1 || month > 12 || day < 1 || day > DaysIn(year, month) {
		return 0, false
	}
	wall = DaysOf(year, month, day) * microsPerDay
	if len(text) == 0 {
		return wall, true
	}
	if text[0] != ' ' && text[0] != 'T' {
		return 0, false
	}
	clock, ok := looseClock(text[1:])
	return wall + clock, ok
}

// looseClock reads a time of day: hours and minutes, and seconds with a fraction.
func looseClock(text []byte) (micros int64, ok bool) {
	hour, text, ok := looseNumber(0, bytes.TrimSpace(text))
	minute, text, ok1 := looseNumber(':', text)
	if !ok || !ok1 || hour > 23 || minute > 59 {
		return 0, false
	}
	second := 0
	if len(text) > 0 && text[0] == ':' {
		if second, text, ok = looseNumber(':', text); !ok || second > 59 {
			return 0, false
		}
	}
	micros = int64(hour*3600+minute*60+second) * microsPerSecond
	if len(text) == 0 {
		return micros, true
	}
	nanos, rest, err := digits(text[1:], min(len(text)-1, 9))
	if text[0] != '.' || len(text) == 1 || err != nil || len(rest) > 0 {
		return 0, false
	}
	return micros + int64(nanos)*int64(math.Pow10(10-len(text)))/1000, true
}

// looseNumber reads a separator, unless it is 0, and one or two digits.
func looseNumber(separator byte, text []byte) (value int, rest []byte, ok bool) {
	if separator != 0 {
		if len(text) == 0 || text[0] != separator {
			return 0, nil, false
		}
		text = text[1:]
	}
	n := 0
	for n < len(text) && n < 2 && text[n] >= '0' && text[n] <= '9' {
		value = value*10 + int(text[n]-'0')
		n++
	}
	return value, text[n:], n > 0
}

func looseDate(_ *Converter, dst, src *Vector, i int, _ problem) string {
	text, _, _ := cutOffset(src.Bytes(i))
	wall, ok := looseMoment(text)
	if !ok {
		return ""
	}
	dst.AppendInt(floorDiv(wall, microsPerDay))
	if wall%microsPerDay != 0 {
		return "cut to the day"
	}
	return "read as a date"
}

func looseDatetime(c *Converter, dst, src *Vector, i int, _ problem) string {
	wall, ok := looseMoment(src.Bytes(i))
	wall, _ = c.fitTime(wall, dst.Kind)
	if !ok || dst.Kind == KindTimestamp && c.appendInstant(dst, wall) != fine {
		return ""
	}
	if dst.Kind == KindDatetime {
		dst.AppendInt(wall)
	}
	return "read as a date and time"
}

// looseTime takes the time of day out of a date and time, as servers do.
func looseTime(c *Converter, dst, src *Vector, i int, _ problem) string {
	wall, ok := looseMoment(src.Bytes(i))
	if !ok || !bytes.Contains(src.Bytes(i), []byte{':'}) {
		return ""
	}
	x, _ := c.fitTime(wall-floorDiv(wall, microsPerDay)*microsPerDay, KindTime)
	dst.AppendInt(x)
	return "cut to the time of day"
}
