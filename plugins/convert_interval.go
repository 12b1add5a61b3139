package plugins

import (
	"bytes"
	"strconv"
	"strings"
)

// SQLAlchemy stores an interval as a datetime, where the database has no type for it. The value is the distance from
// 1970-01-01. PostgreSQL's interval is a text for weft, so these conversions write and read the spelling of that server.

func isInterval(c Column) bool {
	return c.Kind == KindString && strings.HasPrefix(c.SourceType, "interval") && !strings.HasSuffix(c.SourceType, "]")
}

// intervalRule returns the conversion between a datetime and an interval in a native job; nil for any other pair.
func intervalRule(from, to Column) func(*Converter, *Vector, *Vector, int) problem {
	switch {
	case to.Rules != "":
		return nil
	case from.Kind == KindDatetime && isInterval(to):
		return datetimeToInterval
	case isInterval(from) && to.Kind == KindDatetime:
		return intervalToDatetime
	}
	return nil
}

// datetimeToInterval writes whole days and a time within a day, as Python's timedelta has them: "-1 days +23:59:59".
func datetimeToInterval(_ *Converter, dst, src *Vector, i int) problem {
	days := floorDiv(src.Ints[i], microsPerDay)
	rest := src.Ints[i] - days*microsPerDay
	if days != 0 {
		dst.Data = append(strconv.AppendInt(dst.Data, days, 10), " day"...)
		if days != 1 {
			dst.Data = append(dst.Data, 's')
		}
	}
	switch {
	case rest != 0 && days < 0:
		dst.Data = append(dst.Data, " +"...)
	case rest != 0 && days > 0:
		dst.Data = append(dst.Data, ' ')
	}
	switch {
	case rest%microsPerSecond != 0:
		dst.Data = bytes.TrimRight(appendTime(dst.Data, rest, 6), "0")
	case rest != 0 || days == 0:
		dst.Data = appendTime(dst.Data, rest, 0)
	}
	dst.EndValue()
	return fine
}

// intervalToDatetime refuses months and years, because they have no fixed length.
func intervalToDatetime(_ *Converter, dst, src *Vector, i int) problem {
	const mostDays = 2_900_000 // the year 9999 is a little further away
	var micros int64
	fields := bytes.Fields(src.Bytes(i))
	if len(fields) >= 2 && bytes.HasPrefix(fields[1], []byte("day")) {
		days, err := strconv.ParseInt(string(fields[0]), 10, 64)
		if err != nil || max(days, -days) > mostDays {
			return outside
		}
		micros, fields = days*microsPerDay, fields[2:]
	}
	if len(fields) > 1 {
		return noForm
	}
	for _, clock := range fields {
		rest, err := parseTime(bytes.TrimPrefix(clock, []byte("+")))
		if err != nil {
			return problemOf(err)
		}
		micros += rest
	}
	dst.AppendInt(micros)
	return fine
}
