package javadate

import "time"

// This file has the rule by which java.util.TimeZone differs from Go for early times.

// ZoneBegin is 1900-01-01 in Unix seconds. For earlier times Java uses StandardOffset, and not the local mean time.
const ZoneBegin = -2_208_988_800

// StandardOffset returns the latest offset of a zone without daylight saving time, in seconds.
func StandardOffset(zone *time.Location) int64 {
	const lastYear = 2037
	_, january := time.Date(lastYear, time.January, 1, 0, 0, 0, 0, zone).Zone()
	_, july := time.Date(lastYear, time.July, 1, 0, 0, 0, 0, zone).Zone()
	return int64(min(january, july))
}
