package orc

import (
	"fmt"
	"math"
	"time"

	"github.com/weft-hadoop/weft/internal/format/javadate"
)

// timestampReader reads seconds since 2015, and nanoseconds.
type timestampReader struct {
	seconds, nanos *intReader
	zone           *time.Location // nil for UTC
	start          int64
	hybrid, byJava bool
	// offset is that of the zone in the range of seconds [from, until).
	from, until, offset int64
}

func (r *Rows) newTimestampReader(t *Type, seconds, nanos *intReader) (*timestampReader, error) {
	reader := &timestampReader{seconds: seconds, nanos: nanos, start: epoch2015, hybrid: r.file.hybrid, byJava: r.file.footer.writer == 0}
	if t.Kind == TimestampInstant {
		return reader, nil
	}
	zone := r.file.options.Zone
	if name := r.footer.zone; name != "" {
		var err error
		if zone, err = zoneOf(name); err != nil {
			return nil, r.damaged("", "%v", err)
		}
	}
	if zone != time.UTC {
		reader.zone = zone
		reader.start = time.Date(2015, 1, 1, 0, 0, 0, 0, zone).Unix()
	}
	return reader, nil
}

func (r *timestampReader) read(v *Vector, n, count int, mask []uint64) error {
	seconds, err := r.seconds.next(count)
	if err != nil {
		return err
	}
	nanos, err := r.nanos.next(count)
	if err != nil {
		return err
	}
	at := 0
	for i := range n {
		if !isSet(mask, i) {
			v.addTime(0, 0)
			continue
		}
		second, nano := seconds[at]+r.start, longNanos(nanos[at])
		at++
		if second > maxSecond || second < -maxSecond || max(nano, -nano) > 999_999_999 {
			return r.seconds.damaged(fmt.Errorf("a timestamp of %d seconds and %d nanoseconds", second, nano))
		}
		if nano < 0 { // the C++ writer, before 1970
			second, nano = second-1, nano+1_000_000_000
		} else if second < 0 && nano >= 1_000_000 {
			second-- // writers round towards 1970
		}
		if r.zone != nil {
			if second < r.from || second >= r.until {
				r.findOffset(second)
			}
			second += r.offset
		}
		if r.hybrid && second < firstGregorianDay*secondsPerDay {
			day := floorDiv(second, secondsPerDay)
			second += (gregorianDay(day) - day) * secondsPerDay
		}
		v.addTime(second*microsPerSecond+nano/1000, int32(nano%1000))
	}
	return nil
}

const (
	secondsPerDay = 86_400
	// maxSecond bounds times so that microseconds are within 64 bits.
	maxSecond = math.MaxInt64/microsPerSecond - 2*secondsPerDay*366
)

// findOffset finds the offset of the zone at a second, and how long it was valid.
func (r *timestampReader) findOffset(second int64) {
	if r.byJava && second < javadate.ZoneBegin {
		r.offset, r.from, r.until = javadate.StandardOffset(r.zone), math.MinInt64, javadate.ZoneBegin
		return
	}
	t := time.Unix(second, 0).In(r.zone)
	_, offset := t.Zone()
	from, until := t.ZoneBounds()
	r.offset, r.from, r.until = int64(offset), math.MinInt64, math.MaxInt64
	if !from.IsZero() {
		r.from = from.Unix()
	}
	if r.byJava {
		r.from = max(r.from, javadate.ZoneBegin)
	}
	if !until.IsZero() {
		r.until = until.Unix()
	}
}

// longNanos adds the zeros that shortNanos left out.
func longNanos(n int64) int64 {
	zeros := n & 7
	n >>= 3
	if zeros == 0 || max(n, -n) > 999_999_999 {
		return n
	}
	for ; zeros >= 0; zeros-- {
		n *= 10
	}
	return n
}

func (v *Vector) addTime(micros int64, nanos int32) {
	v.Ints = append(v.Ints, micros)
	if nanos == 0 && len(v.Nanos) == 0 {
		return
	}
	for len(v.Nanos) < len(v.Ints)-1 {
		v.Nanos = append(v.Nanos, 0)
	}
	v.Nanos = append(v.Nanos, nanos)
}

func (r *timestampReader) fits(n, _ int) int { return n }

func (r *timestampReader) seek(positions []uint64) error {
	positions, err := r.seconds.seek(positions)
	if err == nil {
		_, err = r.nanos.seek(positions)
	}
	return err
}

func (r *timestampReader) end() error {
	if err := r.seconds.end(); err != nil {
		return err
	}
	return r.nanos.end()
}
