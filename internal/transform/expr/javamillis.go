package expr

import (
	"time"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/javadate"
)

// Sqoop stores times as the milliseconds of java.sql.Timestamp. These differ from Unix time for early days. Before 1900,
// Java takes the zone's standard offset of today. Before 1582-10-15, it counts in the Julian calendar.

const (
	javaZonesBegin = javadate.ZoneBegin * microsPerSecond
	microsPerMilli = 1000
)

var julianClock = hivetype.Clock{Zone: time.UTC, IsJulian: true}

// javaZone returns the zone of the second argument or else of the job, and its standard offset in microseconds.
func javaZone(c *compiler, args []*node) (zone *time.Location, standard int64) {
	zone = c.zone
	if len(args) > 1 {
		zone = zoneNamed(c.fixedText(args, 1, "zone", "UTC"))
	}
	if zone == nil {
		if len(args) > 1 {
			c.refuse(args[1].at, unknownZone)
		}
		return time.UTC, 0
	}
	return zone, javadate.StandardOffset(zone) * microsPerSecond
}

func toJavaMillis(c *compiler, args []*node) *node {
	zone, standard := javaZone(c, args)
	value := args[0]
	if len(args) > 1 {
		value = c.cast(value, typeDatetime)
	}
	own := c.zone
	defer func() { c.zone = own }()
	c.zone = zone
	return c.combine(typeBigint, c.cast(value, typeTimestamp), c.integer(microsPerMilli), func(micros, unit int64) (int64, bool) {
		wall := hivetype.Clock{Zone: zone}.Time(micros)
		if wall-standard >= javaZonesBegin {
			return floorDiv(micros, unit), true
		}
		julian, exists := (&hivetype.Stamper{Clock: julianClock}).Stamp(wall)
		return floorDiv(julian-standard, unit), exists
	})
}

func fromJavaMillis(c *compiler, args []*node) *node {
	zone, standard := javaZone(c, args)
	result := typeDatetime
	result.Scale = 3
	return c.combine(result, args[0], c.integer(microsPerMilli), func(millis, unit int64) (int64, bool) {
		micros := millis * unit
		wall := hivetype.Clock{Zone: zone}.Time(micros)
		if micros < javaZonesBegin {
			wall = julianClock.Time(micros + standard)
		}
		return wall, micros/unit == millis && inCalendar(floorDiv(wall, 86_400*microsPerSecond))
	})
}
