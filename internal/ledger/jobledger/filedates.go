package jobledger

import (
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// A date that weft overlooks in a name lets it skip the rows of a day. So these patterns match generously.
var (
	digitGroups = lazyregexp.New(`\d+(?:[-_.]\d+)*`)
	// shortDate matches such digits as 2026, 0301, 260301, 3-1 and 1.4.26.
	shortDate = lazyregexp.New(`\d{6}|\d[-_.]\d|^(?:(?:19|20)\d\d|(?:0[1-9]|1[0-2])[0-3]\d|[0-3]\d(?:0[1-9]|1[0-2]))$`)
	// wordDate matches such words as 01mar, march2026, monday, w09 and q1.
	wordDate = lazyregexp.New(`(?:^|[^a-z\d])(\d*[-_ ]?(?:(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|mon|tue|wed|thu|fri|sat|sun)` +
		`|january|february|march|april|june|july|august|september|october|november|december|(?:mon|tues|wednes|thurs|fri|satur|sun)day` +
		`|(?:w|week|q|day|month)[-_ ]?\d)(?:[-_ ]?\d+)?)(?:$|[^a-z])`)
	// counter matches the end of a name such as pay_1.csv.
	counter    = lazyregexp.New(`^[-_.]\d\.\w+$`)
	separators = strings.NewReplacer("-", "", "_", "", ".", "", "/", "", " ", "")
)

// datesOf returns all that may tell the day of a file: the dates in its name and its folders, and folders such as day=01.
func datesOf(location string) (dates []string) {
	folder, name := path.Split(strings.TrimPrefix(location, serverOf(location)))
	dates = strings.Fields(job.DatesIn(folder))
	for part := range strings.SplitSeq(folder, "/") {
		if strings.Contains(part, "=") || digitGroups().FindString(part) == part && shortDate().MatchString(part) {
			dates = append(dates, part)
		}
	}
	for _, digits := range digitGroups().FindAllString(name, -1) {
		if shortDate().MatchString(digits) {
			dates = append(dates, digits)
		}
	}
	for _, match := range wordDate().FindAllStringSubmatch(strings.ToLower(name), -1) {
		dates = append(dates, match[1])
	}
	for i := range dates {
		dates[i] = separators.Replace(dates[i])
	}
	slices.Sort(dates)
	return slices.Compact(dates)
}

// mayBeOneDelivery reports whether the paths of two files with equal content leave room for a second download. Its counter
// may look like a part of the date, as in pay-0301-1.csv.
func mayBeOneDelivery(older, newer string) bool {
	addsCounter := func(short, long string) bool {
		rest, isLonger := strings.CutPrefix(long, strings.TrimSuffix(short, path.Ext(short)))
		return isLonger && counter().MatchString(rest)
	}
	_, keepsDates := compareDates(older, newer)
	return keepsDates || addsCounter(older, newer) || addsCounter(newer, older)
}

// compareDates reports whether two paths have the same dates, and whether the newer path has all those of the older one.
func compareDates(older, newer string) (areSame, areKept bool) {
	old, now := datesOf(older), datesOf(newer)
	isLost := func(date string) bool { return !slices.Contains(now, date) }
	return slices.Equal(old, now), !slices.ContainsFunc(old, isLost)
}
