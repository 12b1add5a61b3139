package client

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// A schedule whose append has a fixed date loads that day at each start, and never a later one.

// dayPattern matches a day. The years before 2001 are left out, because 1970-01-01 and 2000-01-01 often stand for "never".
const dayPattern = `(20(?:0[1-9]|[1-9]\d))([-_/.]?)(0[1-9]|1[0-2])([-_/.]?)(0[1-9]|[12]\d|3[01])`

var (
	// dayInValue has the day as its group 1.
	dayInValue = lazyregexp.New(`(?:^|\D)(` + dayPattern + `)(?:$|\D|\d\d$|\d{4}$|\d{6}$)`)
	// selectingDay matches a day, as its group 1, that ends the selected rows, or names their folder or file. A lower bound
	// alone says nothing, because the source may have other rows each night.
	selectingDay  = lazyregexp.New(`(?i)(?:[^>!]=|<|'\s+and\b)\s*(?:date\b|timestamp\b|\w+\()?[\s'"\\]*(` + dayPattern + `)(?:$|\D)`)
	dayInFileName = lazyregexp.New(`/[^/"]*?\b(?:\w+_)?(` + dayPattern + `)(?:[^\d/"][^/"]*)?"`)
	// partitionOfDay matches KEY=DAY in a path or in the list of a partition.
	partitionOfDay = lazyregexp.New(`["/,]\w+=(` + dayPattern + `)["/,]`)
	// clockOfSource matches the functions by which a query takes its day from the server.
	clockOfSource = lazyregexp.New(`(?i)\b(current_date|current_timestamp|localtimestamp|sysdate|systimestamp|(now|today|yesterday|curdate|getdate|getutcdate|sysdatetime|utc_date|utc_timestamp|unix_timestamp)\s*\(\s*\))|'(now|today|yesterday)'|"now[-+/]`)
)

// withoutEscapes undoes the escapes that JSON has for the signs of comparisons.
var withoutEscapes = strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\n`, " ", `\t`, " ")

// unchangingAppends is appendsOf for the appends that no clock changes, neither that of weft nor that of the source.
func (c *Client) unchangingAppends(file string, o LoadOptions) map[int]plannedAppend {
	found := c.appendsOf(file, o)
	o.Now = o.Now.AddDate(1, 1, 1).Add(time.Hour + time.Minute)
	later := c.appendsOf(file, o)
	maps.DeleteFunc(found, func(rule int, load plannedAppend) bool {
		return load != later[rule] || clockOfSource().MatchString(load.reads)
	})
	return found
}

// fixedDateIn returns the day by which the settings of a reader select their rows; "" if they have none.
func fixedDateIn(reads string) string {
	reads = withoutEscapes.Replace(reads)
	return cmp.Or(pastDay(selectingDay().FindAllStringSubmatch(reads, -1)), pastDay(dayInFileName().FindAllStringSubmatch(reads, -1)))
}

// pastDay returns the first day of some matches that is not in a later year. A day such as 2099-12-31 stands for "always".
func pastDay(matches [][]string) string {
	for _, match := range matches {
		if match[1][:4] <= strconv.Itoa(time.Now().Year()) {
			return match[1]
		}
	}
	return ""
}

// yesterdayLike returns the variable that gives yesterday in the form of a day.
func yesterdayLike(day string) string {
	parts := dayInValue().FindStringSubmatch(day)
	if pattern := "yyyy" + parts[3] + "MM" + parts[5] + "dd"; pattern != "yyyyMMdd" {
		return "${yesterday:" + pattern + "}"
	}
	return "${yesterday}"
}

// otherDay returns a day of another year in the same form.
func otherDay(day string) string {
	parts := dayInValue().FindStringSubmatch(day)
	return "1996" + parts[3] + "02" + parts[5] + "02"
}

// refuseFixedDate refuses an append whose rows or partition a fixed date names, in a parameter or in the job.
func (c *Client) refuseFixedDate(file string, o LoadOptions) error {
	refuse := func(hint, day string) error {
		return usageError("schedule "+file, hint+". If the date is meant to stay, let the job replace or upsert its rows, or make it incremental",
			"the job appends with the fixed date %s, so each start would add rows of that day again", day)
	}
	appends := c.unchangingAppends(file, o)
	if len(appends) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(o.Params)) {
		value := o.Params[name]
		day := pastDay(dayInValue().FindAllStringSubmatch(value, -1))
		if day == "" {
			continue
		}
		other := o
		other.Params = maps.Clone(o.Params)
		other.Params[name] = strings.Replace(value, day, otherDay(day), 1)
		for rule, load := range c.appendsOf(file, other) {
			if unchanging, ok := appends[rule]; ok && load != unchanging {
				return refuse("let the date follow the schedule, as in -p "+job.ShellWord(name+"="+strings.Replace(value, day, yesterdayLike(day), 1)), day)
			}
		}
	}
	for _, rule := range slices.Sorted(maps.Keys(appends)) {
		load := appends[rule]
		if day := cmp.Or(fixedDateIn(load.reads), pastDay(partitionOfDay().FindAllStringSubmatch(load.writes, -1))); day != "" {
			return refuse("let the date follow the schedule: write "+yesterdayLike(day)+" in its place", day)
		}
	}
	return nil
}
