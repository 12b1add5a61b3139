package hivetype

import (
	"math"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Clock is how Hive or Spark turned dates and times into the numbers of a Parquet or Avro file.
// The zero Clock changes nothing.
type Clock struct {
	// Zone is the time zone from which the writer converted times to UTC; nil if that is unknown.
	Zone *time.Location
	// IsJulian says that days before 1582-10-15 are those of the Julian calendar.
	IsJulian bool
}

// WriterZone returns the time zone that Java calls name, such as Asia/Shanghai or GMT+08:00; nil if
// there is none.
func WriterZone(name string) *time.Location {
	for _, layout := range []string{"Z07:00", "GMTZ07:00", "UTCZ07:00"} {
		if t, err := time.Parse(layout, name); err == nil {
			_, offset := t.Zone()
			return time.FixedZone(name, offset)
		}
	}
	if zone, err := time.LoadLocation(name); err == nil && name != "" {
		return zone
	}
	return nil
}

// IsUTC says that a zone never differs from UTC.
func IsUTC(zone *time.Location) bool {
	if zone == nil {
		return true
	}
	t := time.Unix(0, 0).In(zone)
	_, offset := t.Zone()
	start, end := t.ZoneBounds()
	return offset == 0 && start.IsZero() && end.IsZero()
}

// NamedInJava returns the zone under a name that Java knows; UTC for the zone of the machine, which has no name.
func NamedInJava(zone *time.Location) *time.Location {
	if zone == nil || zone == time.Local {
		return time.UTC
	}
	if name, ok := map[string]string{"EST": "-05:00", "MST": "-07:00", "HST": "-10:00", "ROC": "Asia/Taipei"}[zone.String()]; ok {
		return WriterZone(name)
	}
	return zone
}

// FirstGregorianDay is 1582-10-15 in days since 1970.
const FirstGregorianDay = -141_427

// Date returns the day that the writer meant by a number of days since 1970.
func (c Clock) Date(days int64) int64 {
	const (
		julianMarch0  = -719_470 // 0000-03-01 of the Julian calendar
		julianCentury = 36_525
	)
	if !c.IsJulian || days >= FirstGregorianDay || days < julianMarch0 {
		return days
	}
	// The calendars agree in the third century, and drift apart by three days in four centuries.
	century := (days - julianMarch0) / julianCentury
	return days - (century - century/4 - 2)
}

// Time returns the time that the writer meant by a number of microseconds since 1970.
func (c Clock) Time(micros int64) int64 {
	if c.Zone != nil && c.Zone != time.UTC {
		_, offset := time.UnixMicro(c.gregorian(micros)).In(c.Zone).Zone()
		return c.gregorian(micros) + int64(offset)*1e6
	}
	return c.gregorian(micros)
}

// gregorian returns the time that has the same date in the Gregorian calendar.
func (c Clock) gregorian(micros int64) int64 {
	if !c.IsJulian || micros >= FirstGregorianDay*microsPerDay {
		return micros
	}
	days := (micros+1)/microsPerDay - 1
	return micros + (c.Date(days)-days)*microsPerDay
}

// Stamper is the opposite of Clock.Time, for a clock with a zone. One goroutine uses it at a time.
type Stamper struct {
	Clock
	// The times in [from, until) have the offset. Neighbouring rows are close in time.
	from, until, offset int64
}

// Stamp returns the number that stands for a time. There is none for a time that the zone or the calendar skips.
func (s *Stamper) Stamp(wall int64) (micros int64, ok bool) {
	if wall >= s.from && wall < s.until {
		return wall - s.offset, true
	}
	w := time.UnixMicro(wall).UTC()
	t := time.Date(w.Year(), w.Month(), w.Day(), w.Hour(), w.Minute(), w.Second(), w.Nanosecond(), s.Zone)
	if micros = t.UnixMicro(); s.IsJulian && micros < FirstGregorianDay*microsPerDay {
		// The calendars drift apart so slowly that a guess is at most a day off.
		guess := 2*micros - s.gregorian(micros)
		for _, candidate := range [...]int64{guess + microsPerDay, guess, guess - microsPerDay} {
			if s.Time(candidate) == wall {
				return candidate, true
			}
		}
		return 0, false
	}
	if s.Time(micros) != wall {
		return 0, false
	}
	if start, end := t.ZoneBounds(); !start.IsZero() {
		s.from, s.until, s.offset = start.UnixMicro()+2*microsPerDay, math.MaxInt64, wall-micros
		if !end.IsZero() {
			s.until = end.UnixMicro() - 2*microsPerDay
		}
	}
	return micros, true
}

// Kind returns the kind of the results of Time. Without a zone they are still instants.
func (c Clock) Kind() plugins.Kind {
	if c.Zone == nil {
		return plugins.KindTimestamp
	}
	return plugins.KindDatetime
}
