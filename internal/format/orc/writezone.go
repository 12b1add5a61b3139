package orc

import (
	"fmt"
	"time"
)

// ORC stores the seconds of a timestamp rounded towards 1970. A time inside the last second before 1970
// is therefore read back one second late, unless its milliseconds are 0. That second is called the gap here.
//
// Each stripe names a time zone, and the zone decides which wall-clock time the gap is. A stripe gets
// another zone if it has a time in the gap, or a time that daylight saving time skips.
//
// Spark moves a time that its own zone skips. East of Greenwich it also misreads the first hours of 0001-01-01 and 1582-10-15.
// In a stripe that has left the gap in this way, pyarrow reads fractions in the last hour of 1969 one second too early.

// gapEnd returns the microsecond at which the gap ends on the clocks of a zone.
func gapEnd(zone *time.Location) int64 {
	_, offset := time.Unix(-1, 0).In(zone).Zone()
	return int64(offset) * microsPerSecond
}

// inGap says that a value lies in the gap that ends at end.
func inGap(micros, end int64) bool { return uint64(micros-end+999_000) < 999_000 }

// isSkipped says that the clocks of a zone never show a value.
func isSkipped(micros int64, zone *time.Location) bool {
	second := floorDiv(micros, microsPerSecond)
	instant := instantOf(second, zone)
	_, offset := time.Unix(instant, 0).In(zone).Zone()
	return instant+int64(offset) != second
}

// hasGap says that one of the values [from, to) lies in the gap of its type.
func hasGap(v *Vector, t *Type, kind Kind, from, to int, zone *time.Location) bool {
	if from == to {
		return false
	}
	switch t.Kind {
	case kind:
		end := gapEnd(zone)
		for i, micros := range v.Ints[from:to] {
			if (inGap(micros, end) || zone != time.UTC && isSkipped(micros, zone)) && !v.IsNull(from+i) {
				return true
			}
		}
	case List, Map:
		from, to = int(v.Offsets[from]), int(v.Offsets[to])
		fallthrough
	case Struct:
		for i, child := range t.Children {
			if hasGap(&v.Children[i], child, kind, from, to, zone) {
				return true
			}
		}
	}
	return false
}

// zoneFor returns a time zone in which all timestamps of the rows can be stored: the one of the current stripe, or another.
// nil says that there is none.
func (w *Writer) zoneFor(rows *Vector, from, to int) *time.Location {
	zone := w.out.zone
	if w.stripeRows == 0 {
		zone = w.options.Zone
	}
	for hours := 1; hasGap(rows, w.typ, Timestamp, from, to, zone); hours++ {
		if hours > 12 {
			return nil
		}
		zone = time.FixedZone(fmt.Sprintf("Etc/GMT+%d", hours), -hours*3600)
	}
	return zone
}

// writeInZone writes rows to a stripe with a suitable zone, or to several.
func (w *Writer) writeInZone(rows *Vector, from, to int) error {
	zone := w.zoneFor(rows, from, to)
	switch {
	case zone == nil && to-from > 1:
		middle := from + (to-from)/2
		if err := w.writeInZone(rows, from, middle); err != nil {
			return err
		}
		return w.writeInZone(rows, middle, to)
	case zone == nil:
		return fmt.Errorf("write ORC: the format cannot hold all timestamps of row %d together", from)
	case zone != w.out.zone:
		if err := w.endStripe(); err != nil {
			return err
		}
		w.out.zone = zone
	}
	return w.writeRows(rows, from, to)
}

// HoldsInstant says that a timestamp with local time zone can be written.
func HoldsInstant(micros int64) bool { return !inGap(micros, 0) }
