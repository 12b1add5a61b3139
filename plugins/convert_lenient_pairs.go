package plugins

import "strconv"

// extraPairRule returns the rule of two kinds that only FlinkX or DataX convert into one
// another. Every value goes through lenientOfExtraPair, and so is counted.
func extraPairRule(from, to Column, r rule, ok bool) (rule, bool) {
	if ok || to.Rules == "" || lenientOfExtraPair(from, to) == nil {
		return r, ok
	}
	r = rule{convert: func(*Converter, *Vector, *Vector, int) problem { return noForm }}
	if isInteger(from.Kind) || isInteger(to.Kind) {
		r.risk = always("times outside the range of " + describe(to))
	}
	return r, true
}

// lenientOfExtraPair is lenientOf for the pairs of extraPairRule.
func lenientOfExtraPair(from, to Column) lenient {
	dialect, system := to.Rules.parts()
	dated := from.Kind == KindDatetime || from.Kind == KindTimestamp || from.Kind == KindDate
	instant := to.Kind == KindDatetime || to.Kind == KindTimestamp || to.Kind == KindDate
	switch {
	case isInteger(from.Kind) && from.Bits == 0 && instant:
		if dialect == DialectFlinkX {
			return instantByDigits
		}
		return instantOfMillis
	case dated && isInteger(to.Kind) && width(to) == 8:
		// DataX sends a text to databases, which they refuse; FlinkX's text files
		// take no DATE.
		if dialect == DialectDataX && (system == textSystem || system == hbaseSystem) || dialect == DialectFlinkX && (system != textSystem || from.Kind != KindDate) {
			return millisOf
		}
	case dated && from.Kind != KindDate && to.Kind == KindTime:
		return timeOfDay
	case from.Kind == KindBool && (to.Kind == KindFloat32 || to.Kind == KindFloat64):
		return func(_ *Converter, dst, src *Vector, i int, _ problem) string {
			dst.AppendFloat(float64(src.Ints[i]))
			return "written as a number"
		}
	case from.Kind == KindBool && to.Kind == KindDecimal:
		return func(c *Converter, dst, src *Vector, i int, _ problem) string {
			dst.Data = decimal{whole: strconv.AppendInt(nil, src.Ints[i], 10)}.append(dst.Data, c.to.Scale)
			dst.EndValue()
			return "written as a number"
		}
	}
	return nil
}

// instantByDigits reads numbers as FlinkX does: by their number of digits they count
// seconds, milliseconds, microseconds or nanoseconds since 1970, or days if there are
// fewer than ten.
func instantByDigits(c *Converter, dst, src *Vector, i int, _ problem) string {
	x := src.Ints[i]
	if src.Kind == KindUint64 && x < 0 {
		return ""
	}
	switch n := len(strconv.FormatInt(x, 10)); {
	case n < 10:
		if x < farPast/microsPerDay || x > farFuture/microsPerDay {
			return ""
		}
		return c.appendWall(dst, x*microsPerDay, "read as days since 1970")
	case n == 10:
		return c.appendWall(dst, c.clock.wall(x*microsPerSecond), "read as seconds since 1970")
	case n == 16:
		return c.appendWall(dst, c.clock.wall(x), "read as microseconds since 1970")
	case n == 19:
		return c.appendWall(dst, c.clock.wall(floorDiv(x, 1000)), "read as nanoseconds since 1970")
	}
	return instantOfMillis(c, dst, src, i, noForm)
}

// instantOfMillis reads numbers as DataX does: as milliseconds since 1970.
func instantOfMillis(c *Converter, dst, src *Vector, i int, _ problem) string {
	x := src.Ints[i]
	if src.Kind == KindUint64 && x < 0 || x < farPast/1000 || x > farFuture/1000 {
		return ""
	}
	return c.appendWall(dst, c.clock.wall(x*1000), "read as milliseconds since 1970")
}

// appendWall appends a wall-clock time to a column of dates, wall-clock times or
// instants. Years that no target has are refused.
func (c *Converter) appendWall(dst *Vector, wall int64, change string) string {
	if year, _, _ := CivilOf(floorDiv(wall, microsPerDay)); year < 1 || year > maxNearYear {
		return ""
	}
	wall, _ = c.fitTime(wall, dst.Kind)
	switch dst.Kind {
	case KindDate:
		dst.AppendInt(floorDiv(wall, microsPerDay))
	case KindDatetime:
		dst.AppendInt(wall)
	default:
		if c.appendInstant(dst, wall) != fine {
			return ""
		}
	}
	return change
}

// millisOf counts the milliseconds from 1970 to a date or time in the job's zone.
func millisOf(c *Converter, dst, src *Vector, i int, _ problem) string {
	x := src.Ints[i]
	if src.Kind != KindTimestamp {
		if src.Kind == KindDate {
			var p problem
			if x, p = midnight(x); p != fine {
				return ""
			}
		}
		var ok bool
		if x, ok = c.clock.instant(x); !ok {
			return ""
		}
	}
	if dst.Kind == KindUint64 && x < 0 {
		return ""
	}
	dst.AppendInt(floorDiv(x, 1000))
	return "written as milliseconds since 1970"
}

func timeOfDay(c *Converter, dst, src *Vector, i int, _ problem) string {
	wall := src.Ints[i]
	if src.Kind == KindTimestamp {
		wall = c.clock.wall(wall)
	}
	x, _ := c.fitTime(wall-floorDiv(wall, microsPerDay)*microsPerDay, KindTime)
	dst.AppendInt(x)
	return "cut to the time of day"
}
