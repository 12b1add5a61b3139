package orc

import (
	"math"
	"time"
)

// timestampWriter writes seconds since 2015, and nanoseconds.
type timestampWriter struct {
	column         *columnWriter
	seconds, nanos intWriter
	starts         []uint64
}

// epoch2015 is the second at which timestamps begin in UTC.
const epoch2015 = 1_420_070_400

const microsPerSecond = 1_000_000

func (w *timestampWriter) write(v *Vector, from, to int) {
	seconds, nanos := w.column.out.ints[:0], w.column.out.more[:0]
	start := int64(epoch2015)
	zone := w.column.out.zone
	local := w.column.typ.Kind == Timestamp && zone != time.UTC
	if local {
		start = time.Date(2015, 1, 1, 0, 0, 0, 0, zone).Unix()
	}
	low, high := int64(math.MaxInt64), int64(math.MinInt64)
	var fractions int64
	for i := from; i < to; i++ {
		if v.IsNull(i) {
			continue
		}
		micros := v.Ints[i]
		low, high = min(low, micros), max(high, micros)
		second := micros / microsPerSecond
		rest := micros - second*microsPerSecond
		if rest < 0 {
			second--
			rest += microsPerSecond
		}
		if local {
			second = instantOf(second, zone)
		}
		rest *= 1000
		if len(v.Nanos) > 0 {
			rest += int64(v.Nanos[i])
			high = max(high, micros+1) // statistics have whole milliseconds, and must not end before the value
		}
		if second < 0 && rest >= 1_000_000 {
			second++ // readers take it off again
		}
		if rest != 0 {
			rest = shortNanos(rest)
			fractions |= rest
		}
		seconds, nanos = append(seconds, second-start), append(nanos, rest)
	}
	w.column.out.ints, w.column.out.more = seconds, nanos
	w.seconds.write(seconds)
	if fractions == 0 {
		w.nanos.repeat(0, len(nanos))
	} else {
		w.nanos.write(nanos)
	}
	w.column.group.rangeOf(low, high)
	if w.column.bloom != nil {
		eachRun(v, from, to, func(from, to int) {
			for _, micros := range v.Ints[from:to] {
				w.column.bloom.int(floorDiv(micros, 1000))
			}
		})
	}
}

// instantOf returns the second at which clocks of the zone show second.
func instantOf(second int64, zone *time.Location) int64 {
	t := time.Unix(second, 0).UTC()
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, zone).Unix()
}

// shortNanos removes trailing zeros if there are at least two. The lowest 3 bits hold their
// number minus 1.
func shortNanos(n int64) int64 {
	if n%100 != 0 {
		return n << 3
	}
	n /= 100
	zeros := int64(1)
	for n%10 == 0 && zeros < 7 {
		n /= 10
		zeros++
	}
	return n<<3 | zeros
}

func (w *timestampWriter) begin() {
	w.starts = w.nanos.position(w.seconds.position(w.starts))
}
func (w *timestampWriter) held() int64 {
	return int64(cap(w.seconds.raw) + cap(w.nanos.raw) + 8*(cap(w.seconds.held)+cap(w.nanos.held)))
}
func (w *timestampWriter) reset() { w.seconds.reset(); w.nanos.reset(); w.starts = w.starts[:0] }
func (w *timestampWriter) finish() ([]stream, columnEncoding, []uint64) {
	w.seconds.finish()
	w.nanos.finish()
	return []stream{{streamData, &w.seconds.streamWriter}, {streamSecondary, &w.nanos.streamWriter}},
		columnEncoding{kind: encodingDirectV2}, w.starts
}
