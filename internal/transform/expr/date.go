package expr

import (
	"math"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

const (
	microsPerSecond = 1_000_000
	microsPerDay    = 86_400 * microsPerSecond
	// A computed day lies between 0000-01-01 and 9999-12-31.
	firstDay, finalDay = -719_528, 2_932_896
)

func inCalendar(days int64) bool { return days >= firstDay && days <= finalDay }

// civilOf is plugins.CivilOf in half the time for the usual years. The method is that of Neri and
// Schneider, "Euclidean affine functions and their application to calendar algorithms".
func civilOf(days int64) (year, month, day int) {
	if !inCalendar(days) {
		return plugins.CivilOf(days)
	}
	// The count begins on the first of March of the year -400, so a leap day ends its year.
	quarters := 4*uint32(days+719_468+146_097) + 3
	century, inCentury := quarters/146_097, quarters%146_097|3
	inYear := inCentury % 1461 / 4
	scaled, late := 2141*inYear+197_913, count(inYear >= 306)
	return int(100*century+inCentury/1461) - 400 + late, int(scaled>>16) - 12*late, int(scaled&0xffff/2141) + 1
}

func weekday(days int64) time.Weekday { return time.Weekday(floorMod(days+4, 7)) }

// weekOfYear follows ISO 8601: a week belongs to the year of its Thursday.
func weekOfYear(days int64) int {
	thursday := days - floorMod(days+3, 7) + 3
	year, _, _ := civilOf(thursday)
	return int(thursday-plugins.DaysOf(year, 1, 1))/7 + 1
}

func dayField(f func(days int64) int) builder {
	return func(c *compiler, args []*node) *node {
		return c.mapInts(typeInt, args[0], func(days int64) int64 { return int64(f(days)) })
	}
}

// clockField compiles hour, minute and second. The hours of a time may exceed a day.
func clockField(seconds, modulus int64) builder {
	return func(c *compiler, args []*node) *node {
		a, unit := args[0], seconds*microsPerSecond
		if a.typ.Kind != plugins.KindTime {
			return c.mapInts(typeInt, c.argument(a, "datetime"), func(wall int64) int64 { return floorMod(wall, microsPerDay) / unit % modulus })
		}
		if modulus == 24 {
			return c.mapInts(typeInt, a, func(micros int64) int64 { return micros / unit })
		}
		return c.mapInts(typeInt, a, func(micros int64) int64 { return micros / unit % modulus })
	}
}

// combine compiles a function of two values that are stored as integers, and that can overflow.
func (c *compiler) combine(typ plugins.Column, a, b *node, f func(x, y int64) (int64, bool)) *node {
	return c.strict(typ, []*node{a, b}, func(n *node, rows []row) {
		for _, i := range rows {
			var ok bool
			if n.ints[i], ok = f(a.ints[i], b.ints[i]); !ok {
				n.overflow(i)
			}
		}
	})
}

func addDays(add func(x, y int64) (int64, bool)) builder {
	return func(c *compiler, args []*node) *node {
		return c.combine(typeDate, args[0], args[1], func(days, n int64) (int64, bool) {
			days, ok := add(days, n)
			return days, ok && inCalendar(days)
		})
	}
}

func dateDifference(c *compiler, args []*node) *node {
	return c.combine(typeInt, args[0], args[1], func(x, y int64) (int64, bool) { return x - y, x-y == int64(int32(x-y)) })
}

// monthsLater keeps the day of the month where it exists. If sticky, a last day stays a last day.
func monthsLater(days, months int64, sticky bool) (int64, bool) {
	if months != int64(int32(months)) {
		return 0, false
	}
	year, month, day := civilOf(days)
	if sticky && day == plugins.DaysIn(year, month) {
		day = 31
	}
	months += int64(year)*12 + int64(month) - 1
	year, month = int(floorDiv(months, 12)), int(floorMod(months, 12))+1
	days = plugins.DaysOf(year, month, min(day, plugins.DaysIn(year, month)))
	return days, inCalendar(days)
}

func addMonths(c *compiler, args []*node) *node {
	return c.combine(typeDate, args[0], args[1], func(days, n int64) (int64, bool) { return monthsLater(days, n, true) })
}

// addInterval adds days, weeks, months and years on the wall clock. Shorter units are elapsed
// time for a timestamp.
func (c *compiler) addInterval(a, n *node, unit string) *node {
	c.what = "INTERVAL"
	seconds := map[string]int64{"second": 1, "minute": 60, "hour": 3600, "day": 86_400, "week": 7 * 86_400}[unit]
	months := map[string]int64{"month": 1, "year": 12}[unit]
	elapsed := months == 0 && seconds < 86_400
	typ := plugins.Column{Kind: a.typ.Kind, Scale: a.typ.Scale}
	switch {
	case !hasDay(typ.Kind):
		typ = typeDatetime
	case typ.Kind == plugins.KindDate && elapsed:
		typ.Kind = plugins.KindDatetime
	}
	clock := plugins.Column{Kind: plugins.KindDatetime, Scale: typ.Scale}
	if elapsed {
		clock = typ
	}
	return c.cast(c.combine(clock, c.cast(a, clock), n, func(micros, n int64) (int64, bool) {
		if months > 0 {
			n, fits := multiply64(n, months)
			days, ok := monthsLater(floorDiv(micros, microsPerDay), n, false)
			return days*microsPerDay + floorMod(micros, microsPerDay), fits && ok
		}
		n, fits := multiply64(n, seconds*microsPerSecond)
		micros, ok := add64(micros, n)
		return micros, fits && ok && inCalendar(floorDiv(micros, microsPerDay))
	}), typ)
}

// monthsBetween counts a fraction in months of 31 days, to 8 places, as Hive does.
func monthsBetween(c *compiler, args []*node) *node {
	split := func(wall int64) (months, day, seconds int64, last bool) {
		y, m, d := civilOf(floorDiv(wall, microsPerDay))
		return int64(y*12 + m), int64(d), int64(d)*86_400 + floorMod(wall, microsPerDay)/microsPerSecond, d == plugins.DaysIn(y, m)
	}
	return c.strict(typeDouble, args, func(n *node, rows []row) {
		for _, i := range rows {
			months, day, seconds, last := split(args[0].ints[i])
			otherMonths, otherDay, otherSeconds, otherLast := split(args[1].ints[i])
			x := float64(months - otherMonths)
			if day != otherDay && !(last && otherLast) {
				x = math.Round((x+float64(seconds-otherSeconds)/(31*86_400))*1e8) / 1e8
			}
			n.floats[i] = x
		}
	})
}

func lastDay(c *compiler, args []*node) *node {
	return c.mapInts(typeDate, args[0], func(days int64) int64 {
		year, month, _ := civilOf(days)
		return plugins.DaysOf(year, month, plugins.DaysIn(year, month))
	})
}

func truncateDate(c *compiler, a, unit *node) *node {
	name := strings.ToUpper(c.fixedText([]*node{unit}, 0, "unit", "MM"))
	months := map[string]int{"MONTH": 1, "MON": 1, "MM": 1, "QUARTER": 3, "Q": 3, "YEAR": 12, "YYYY": 12, "YY": 12}[name]
	if months == 0 {
		return c.refuse(unit.at, "trunc takes the unit 'MONTH', 'QUARTER' or 'YEAR'")
	}
	return c.mapInts(typeDate, a, func(days int64) int64 {
		year, month, _ := civilOf(days)
		return plugins.DaysOf(year, month-(month-1)%months, 1)
	})
}

func toDate(c *compiler, args []*node) *node {
	if len(args) == 2 {
		return c.cast(c.parseTime(args[0], args[1]), typeDate)
	}
	return c.cast(args[0], typeDate)
}

// toTimestamp gives a time without a zone, as the texts that it reads have none.
func toTimestamp(c *compiler, args []*node) *node {
	if len(args) == 2 {
		return c.cast(c.parseTime(args[0], args[1]), typeDatetime)
	}
	return c.cast(args[0], typeDatetime)
}

func now(c *compiler, _ []*node) *node {
	n := c.node(plugins.Column{Kind: plugins.KindTimestamp, Scale: 3})
	n.constant, n.ints[0] = true, c.env.Now.UnixMilli()*1000
	return spread(n)
}

func unixTimestamp(c *compiler, args []*node) *node {
	a := now(c, nil)
	if len(args) == 1 {
		a = args[0]
	} else if len(args) == 2 {
		a = c.parseTime(args[0], args[1])
	}
	return c.mapInts(typeBigint, c.cast(a, typeTimestamp), func(micros int64) int64 { return floorDiv(micros, microsPerSecond) })
}

func fromUnixTime(c *compiler, args []*node) *node {
	instant := c.combine(plugins.Column{Kind: plugins.KindTimestamp}, args[0], c.integer(microsPerSecond), func(seconds, unit int64) (int64, bool) {
		return seconds * unit, inCalendar(floorDiv(seconds, 86_400))
	})
	args = append(args, c.text("yyyy-MM-dd HH:mm:ss"))
	return dateFormat(c, []*node{c.cast(instant, typeDatetime), args[1]})
}

// zoneNamed reads a name such as Asia/Shanghai, or an offset such as GMT+8 or +08:00.
func zoneNamed(name string) *time.Location {
	offset := strings.TrimPrefix(strings.TrimPrefix(name, "GMT"), "UTC")
	if len(offset) == 2 || len(offset) > 2 && offset[2] == ':' {
		offset = offset[:1] + "0" + offset[1:]
	}
	for _, layout := range []string{"-07", "-07:00", "-0700"} {
		if t, err := time.Parse(layout, offset); err == nil {
			_, seconds := t.Zone()
			return time.FixedZone(name, seconds)
		}
	}
	if zone, err := time.LoadLocation(name); err == nil && name != "" && name != "Local" {
		return zone
	}
	return nil
}

const unknownZone = "the zone is unknown: write a name such as 'Asia/Shanghai', or an offset such as '+08:00'"

// shiftZone compiles the change of a wall-clock time from UTC to a zone, or back.
func shiftZone(fromUTC bool) builder {
	return func(c *compiler, args []*node) *node {
		zone := zoneNamed(c.fixedText(args, 1, "zone", "UTC"))
		if zone == nil {
			return c.refuse(args[1].at, unknownZone)
		}
		own := c.zone
		defer func() { c.zone = own }()
		if c.zone = zone; fromUTC {
			return c.cast(args[0].as(typeTimestamp), typeDatetime)
		}
		return c.cast(args[0], typeTimestamp).as(typeDatetime)
	}
}
