package textfile

import (
	"encoding/binary"
	"math/bits"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Fast formatting of integers and times. The output equals that of plugins.AppendText (a test
// compares them). These functions write directly into the buffer and cache days.

// room is the free end of a buffer. Any number, time or short text fits into it with its
// delimiter. The functions that write into it return the length, and may change bytes after it.
type room = [64]byte

// eightDigits returns the digits of u < 1e8, one in each byte, the first in the lowest.
func eightDigits(u uint64) uint64 {
	high := u / 10_000
	x := high | (u-high*10_000)<<32
	hundreds := x * 10486 >> 20 & 0x0000007f_0000007f
	x = hundreds | (x-hundreds*100)<<16
	tens := x * 103 >> 10 & 0x000f_000f_000f_000f
	return tens | (x-tens*10)<<8
}

// threeDigits holds the numbers below 1000 as three digits, the first in the lowest byte. The highest
// byte counts the zeros before the number.
var threeDigits = func() (table [1024]uint32) {
	for n := range uint32(1000) {
		digits := n/100 | n/10%10<<8 | n%10<<16
		table[n] = digits | 0x303030 | uint32(bits.TrailingZeros32(digits|1<<16))/8<<24
	}
	return table
}()

// putInt writes x in decimal.
func putInt(dst *room, x int64) int {
	dst[0] = '-'
	at, u := uint(uint64(x)>>63), uint64(max(x, -x))
	groups := uint64(1) // a stack of numbers below 1000, ten bits each; the 1 marks its bottom
	for ; u >= 1000; u /= 1000 {
		groups = groups<<10 | u%1000
	}
	first := threeDigits[u]
	zeros := uint(first >> 24 & 3)
	binary.LittleEndian.PutUint32(dst[at:], first>>(8*zeros))
	for at += 3 - zeros; groups > 1; groups >>= 10 {
		binary.LittleEndian.PutUint32(dst[at&31:], threeDigits[groups&1023])
		at += 3
	}
	return int(at)
}

// calendar caches the texts of days. Most files have few different days, and the date is the most
// expensive part of a time. The cache holds eleven years, at 16 bytes a day.
type calendar struct {
	days [4096]dayText
}

type dayText struct {
	// number counts days from firstDay on, beginning with 1; 0 is no day.
	number uint32
	text   [len("2006-01-02")]byte
}

// Days since 1970-01-01 of 0000-01-01 and 9999-12-31. Outside, years have a sign.
const (
	firstDay = -719528
	lastDay  = 2932896
)

// putDay writes 2006-01-02.
func (c *calendar) putDay(dst *room, day int64) int {
	number := uint64(day - firstDay + 1)
	if number-1 > lastDay-firstDay {
		return len(appendSlow(dst[:0], plugins.KindDate, day, 0))
	}
	slot := &c.days[number%uint64(len(c.days))]
	if slot.number != uint32(number) {
		slot.number = uint32(number)
		appendSlow(slot.text[:0], plugins.KindDate, day, 0)
	}
	*(*[len(slot.text)]byte)(dst[:]) = slot.text
	return len(slot.text)
}

// appendSlow is the slow path.
func appendSlow(dst []byte, kind plugins.Kind, x int64, scale int) []byte {
	return plugins.AppendText(dst, &plugins.Vector{Kind: kind, Ints: []int64{x}}, 0, scale)
}

const (
	microsPerSecond = 1_000_000
	microsPerDay    = 86_400 * microsPerSecond
)

// putDatetime writes 2006-01-02 15:04:05 and scale digits of the fraction.
func (c *calendar) putDatetime(dst *room, micros int64, scale int) int {
	since := uint64(micros - firstDay*microsPerDay)
	if since >= (lastDay-firstDay+1)*microsPerDay {
		return len(appendSlow(dst[:0], plugins.KindDatetime, micros, scale))
	}
	seconds, fraction := since/microsPerSecond, since%microsPerSecond
	c.putDay(dst, int64(seconds/86_400)+firstDay)
	second := uint32(seconds % 86_400)
	hour, minute := second/3600, second/60
	clock := uint64(hour) | uint64(minute-hour*60)<<24 | uint64(second-minute*60)<<48
	tens := clock * 103 >> 10 & 0x000f_00000f_00000f
	dst[10] = ' '
	binary.LittleEndian.PutUint64(dst[11:], tens|(clock-tens*10)<<8|0x3030_3a3030_3a3030) // 00:00:00
	switch {
	case scale == 0, scale == plugins.AnyScale && fraction == 0:
		return len(time.DateTime)
	case scale != plugins.AnyScale:
	case fraction%1000 == 0:
		scale = 3
	default:
		scale = 6
	}
	binary.LittleEndian.PutUint64(dst[len(time.DateTime):], eightDigits(fraction)>>8|0x303030303030_2e) // .000000
	return len(time.DateTime) + 1 + min(scale, 6)
}
