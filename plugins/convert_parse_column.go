package plugins

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"time"
)

// parseColumn converts a column of texts if all of them have the canonical form of an integer, a
// decimal, a date, a datetime or an instant. That is the usual case in files, and needs no call for each value. It
// returns false, and leaves v as it is, in any other case.
func (c *Converter) parseColumn(v *Vector) bool {
	if v.Kind != KindString || c.own || c.from.Bits != 0 || c.to.Bits != 0 {
		return false
	}
	var parse func(dst []int64, v *Vector) bool
	switch c.to.Kind {
	case KindDecimal:
		if unbounded(c.to) || !CanonicalDecimals(v, 0, c.to.Precision-c.to.Scale, c.to.Scale) {
			return false
		}
		v.Kind = KindDecimal
		return true
	case KindInt64:
		parse = parseInts
	case KindDate:
		parse = parseDates
	case KindDatetime:
		parse = parseDatetimes
	case KindTimestamp:
		if c.to.Rules != "" { // FlinkX and DataX have their own rules for an offset such as +08
			return false
		}
		parse = parseInstants
	default:
		return false
	}
	dst := &c.spare
	dst.Reset(c.to.Kind)
	ints := slices.Grow(dst.Ints, v.rows)[:v.rows]
	dst.Ints = ints[:0]
	if !parse(ints, v) {
		return false
	}
	dst.Ints, dst.Valid, dst.Nulls, dst.rows = ints, append(dst.Valid, v.Valid...), v.Nulls, v.rows
	*v, *dst = *dst, *v
	return true
}

const eightZeros = 0x30303030_30303030

// aboveNine is not 0 if any byte of x is above 9.
func aboveNine(x uint64) uint64 { return (x | (x + 0x76767676_76767676)) & 0x80808080_80808080 }

// numberOf returns the value of eight digits, one in each byte, the first in the lowest.
func numberOf(x uint64) uint64 {
	x = (x*10 + x>>8) & 0x00ff_00ff_00ff_00ff
	x = (x*100 + x>>16) & 0x0000ffff_0000ffff
	return (x*10_000 + x>>32) & 0xffffffff
}

// digitsBefore returns the 9 to 16 characters before data[end] as two words of digits, with
// zeros in front. end is at least 16.
func digitsBefore(data []byte, end, n int) (high, low uint64) {
	p := data[end-16 : end]
	high = (binary.LittleEndian.Uint64(p) ^ eightZeros) & (^uint64(0) << (uint(128-8*n) & 63))
	return high, binary.LittleEndian.Uint64(p[8:]) ^ eightZeros
}

func parseInts(dst []int64, v *Vector) bool {
	data, offsets := v.Data, v.Offsets[:len(dst)+1]
	for i := range dst {
		from, end := int(offsets[i]), int(offsets[i+1])
		if n := end - from; n > 0 && n <= 8 && end >= 8 {
			before := uint(64-8*n) & 63
			if low := (binary.LittleEndian.Uint64(data[end-8:end]) ^ eightZeros) >> before << before; aboveNine(low) == 0 {
				dst[i] = int64(numberOf(low))
				continue
			}
		} else if n > 8 && n <= 16 && end >= 16 {
			if high, low := digitsBefore(data, end, n); aboveNine(high)|aboveNine(low) == 0 {
				dst[i] = int64(numberOf(high)*1e8 + numberOf(low))
				continue
			}
		}
		if dst[i] = 0; v.IsNull(i) {
			continue
		}
		var err error
		if dst[i], err = parseInt(data[from:end]); err != nil {
			return false
		}
	}
	return true
}

// parseDates reads 2006-01-02.
func parseDates(dst []int64, v *Vector) bool {
	for i := range dst {
		p := v.Bytes(i)
		days, ok := leadingDate(p)
		if (!ok || len(p) > len(time.DateOnly)) && !v.IsNull(i) {
			return false
		}
		dst[i] = days
	}
	return true
}

// parseDatetimes reads 2006-01-02 15:04:05.999999.
func parseDatetimes(dst []int64, v *Vector) bool {
	for i := range dst {
		wall, rest, ok := cutDatetime(v.Bytes(i))
		if (!ok || len(rest) > 0) && !v.IsNull(i) {
			return false
		}
		dst[i] = wall
	}
	return true
}

// parseInstants reads datetimes that end with their zone.
func parseInstants(dst []int64, v *Vector) bool {
	for i := range dst {
		wall, zone, ok := cutDatetime(v.Bytes(i))
		offset, isZoned := usualOffset(zone)
		if (!ok || !isZoned) && !v.IsNull(i) {
			return false
		}
		dst[i] = wall - offset
	}
	return true
}

// leadingDate reads the 2006-01-02 with which p begins.
func leadingDate(p []byte) (days int64, ok bool) {
	if len(p) < len(time.DateOnly) {
		return 0, false
	}
	head := binary.LittleEndian.Uint64(p) ^ 0x2d3030_2d30303030 // 0000-00-
	tail := uint64(binary.LittleEndian.Uint16(p[8:]) ^ 0x3030)
	if head&0xff0000_ff00000000|aboveNine(head)|aboveNine(tail) != 0 {
		return 0, false
	}
	head, tail = head*10+head>>8, tail*10+tail>>8 // pairs of digits
	year, month, day := int(byte(head))*100+int(byte(head>>16)), int(byte(head>>40)), int(byte(tail))
	if month < 1 || month > 12 || day < 1 || day > DaysIn(year, month) {
		return 0, false
	}
	return DaysOf(year, month, day), true
}

// cutDatetime reads the date and time with which p begins, with at most six digits after the second.
func cutDatetime(p []byte) (micros int64, rest []byte, ok bool) {
	days, ok := leadingDate(p)
	if !ok || len(p) < len(time.DateTime) || p[10] != ' ' && p[10] != 'T' {
		return 0, nil, false
	}
	clock := binary.LittleEndian.Uint64(p[11:]) ^ 0x3030_3a3030_3a3030 // 00:00:00
	pairs := clock*10 + clock>>8
	hour, minute, second := int64(byte(pairs)), int64(byte(pairs>>24)), int64(byte(pairs>>48))
	if clock&0xff0000_ff0000|aboveNine(clock) != 0 || hour > 23 || minute > 59 || second > 59 {
		return 0, nil, false
	}
	micros = days*microsPerDay + (hour*3600+minute*60+second)*microsPerSecond
	rest = p[len(time.DateTime):]
	if len(rest) < len(".0") || rest[0] != '.' || rest[1]-'0' > 9 {
		return micros, rest, true
	}
	rest = rest[1:]
	for unit := uint32(microsPerSecond / 10); unit > 0 && len(rest) > 0 && rest[0]-'0' <= 9; unit /= 10 {
		micros += int64(unit) * int64(rest[0]-'0')
		rest = rest[1:]
	}
	return micros, rest, true
}

// usualOffset reads Z, +08 and -03:30.
func usualOffset(zone []byte) (micros int64, ok bool) {
	if len(zone) == 0 || zone[0] != '+' && zone[0] != '-' {
		return 0, string(zone) == "Z"
	}
	hours, rest, err := digits(zone[1:], 2)
	minutes := 0
	if err == nil && len(rest) > 0 {
		minutes, rest, err = pairAfter(':', rest)
	}
	micros = int64(hours*60+minutes) * 60 * microsPerSecond
	if zone[0] == '-' {
		micros = -micros
	}
	return micros, err == nil && len(rest) == 0 && hours <= 18 && minutes <= 59
}

// CanonicalDecimals reports whether the texts of v, from value first on, are NULL or canonical decimals
// with at most whole digits before the point and exactly scale digits after it.
func CanonicalDecimals(v *Vector, first, whole, scale int) bool {
	data, offsets := v.Data, v.Offsets[first:v.rows+1]
	others := 0 // signs and points that are in their places
	for i, end := range offsets[1:] {
		from, point := int(offsets[i]), int(end)
		if from == point {
			if v.IsNull(first + i) {
				continue
			}
			return false
		}
		if data[from] == '-' {
			if from++; isZeroDecimal(data[from:end]) {
				return false
			}
			others++
		}
		if scale > 0 {
			if point -= scale + 1; point < from || data[point] != '.' {
				return false
			}
			others++
		}
		if digits := point - from; digits < 1 || digits > whole || data[from] == '0' && digits > 1 {
			return false
		}
	}
	return countNonDigits(data[offsets[0]:v.Offsets[v.rows]]) == others
}

func isZeroDecimal(text []byte) bool {
	return !slices.ContainsFunc(text, func(c byte) bool { return c > '0' })
}

func countNonDigits(p []byte) (n int) {
	const high = 0x80808080_80808080
	for ; len(p) >= 8; p = p[8:] {
		x := binary.LittleEndian.Uint64(p) ^ eightZeros
		n += bits.OnesCount64(aboveNine(x&^high) | x&high)
	}
	for _, c := range p {
		if c-'0' > 9 {
			n++
		}
	}
	return n
}
