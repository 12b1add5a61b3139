package orc

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// firstGregorianDay is 1582-10-15. Old writers count the days before in the Julian calendar.
const firstGregorianDay = -141_427

// gregorianDay returns the day that has the same name in the Gregorian calendar as day has in the
// Julian one. February 29th of years that have none becomes March 1st.
func gregorianDay(day int64) int64 {
	// Years begin in March, so that the leap day is the last one. The first one is -4800.
	n := day + 2_472_670
	cycle := floorDiv(n, 1461) // of 4 years
	n -= cycle * 1461
	year := min(n/365, 3)
	n -= year * 365
	year += cycle*4 - 4800
	month := (5*n + 2) / 153
	dayOfMonth := n - (153*month+2)/5 + 1
	month += 3
	if month > 12 {
		month -= 12
		year++
	}
	return time.Date(int(year), time.Month(month), int(dayOfMonth), 0, 0, 0, 0, time.UTC).Unix() / secondsPerDay
}

// julianDay is the opposite of gregorianDay.
func julianDay(day int64) int64 {
	y, m, d := time.Unix(day*secondsPerDay, 0).UTC().Date()
	year, month := int64(y)+4800, int64(m)-3
	if month < 0 {
		year, month = year-1, month+12
	}
	return year*365 + floorDiv(year, 4) + (153*month+2)/5 + int64(d) - 1 - 2_472_670
}

// inJulian returns a vector with its early dates and times in the Julian calendar. It copies what it changes.
func inJulian(v Vector, t *Type) Vector {
	perDay := int64(1)
	switch t.Kind {
	case Date:
	case Timestamp, TimestampInstant:
		perDay = secondsPerDay * microsPerSecond
	default:
		v.Children = slices.Clone(v.Children)
		for i := range min(len(t.Children), len(v.Children)) {
			v.Children[i] = inJulian(v.Children[i], t.Children[i])
		}
		return v
	}
	isEarly := func(x int64) bool { return x < firstGregorianDay*perDay }
	if !slices.ContainsFunc(v.Ints, isEarly) {
		return v
	}
	v.Ints = slices.Clone(v.Ints)
	for i, x := range v.Ints {
		if day := floorDiv(x, perDay); isEarly(x) {
			v.Ints[i] += (julianDay(day) - day) * perDay
		}
	}
	return v
}

// shortZones are Java zone names that the time zone database lacks or defines differently.
var shortZones = map[string]string{
	"ACT": "Australia/Darwin", "AET": "Australia/Sydney", "AGT": "America/Argentina/Buenos_Aires", "ART": "Africa/Cairo",
	"AST": "America/Anchorage", "BET": "America/Sao_Paulo", "BST": "Asia/Dhaka", "CAT": "Africa/Harare", "CNT": "America/St_Johns",
	"CST": "America/Chicago", "CTT": "Asia/Shanghai", "EAT": "Africa/Addis_Ababa", "ECT": "Europe/Paris",
	"IET": "America/Indiana/Indianapolis", "IST": "Asia/Kolkata", "JST": "Asia/Tokyo", "MIT": "Pacific/Apia", "NET": "Asia/Yerevan",
	"NST": "Pacific/Auckland", "PLT": "Asia/Karachi", "PNT": "America/Phoenix", "PRT": "America/Puerto_Rico",
	"PST": "America/Los_Angeles", "SST": "Pacific/Guadalcanal", "VST": "Asia/Ho_Chi_Minh",
}

// zoneOf returns the time zone with a name of Java, such as Asia/Shanghai or GMT+08:00.
func zoneOf(name string) (*time.Location, error) {
	if name == "UTC" || name == "GMT" || name == "Z" || name == "Etc/UTC" {
		return time.UTC, nil
	}
	if long, ok := shortZones[name]; ok {
		name = long
	}
	if zone, err := time.LoadLocation(name); err == nil && name != "Local" {
		return zone, nil
	}
	offset := strings.TrimPrefix(strings.TrimPrefix(strings.TrimPrefix(name, "GMT"), "UTC"), "UT")
	if len(offset) > 1 && (offset[0] == '+' || offset[0] == '-') {
		digits := strings.ReplaceAll(offset[1:], ":", "")
		n, err := strconv.Atoi(digits)
		if err == nil && len(digits) <= 4 {
			if len(digits) <= 2 {
				n *= 100
			}
			seconds := n/100*3600 + n%100*60
			if offset[0] == '-' {
				seconds = -seconds
			}
			return time.FixedZone(name, seconds), nil
		}
	}
	return nil, fmt.Errorf("the file was written in the time zone %q, which this machine does not know", name)
}
