package schedules

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// A schedule whose append has a fixed date loads that day at each start, and never a later one.

var (
	// dayInValue has the day as its group 1.
	dayInValue = lazyregexp.New(`(?:^|\D)(` + job.DayPattern + `)(?:$|\D|\d\d$|\d{4}$|\d{6}$)`)
	// partitionOfDay matches KEY=DAY in a path or in the list of a partition.
	partitionOfDay = lazyregexp.New(`["/,]\w+=(` + job.DayPattern + `)["/,]`)
)

// unchangingAppends returns the appends of a job file that no clock changes, neither that of weft nor that of the source.
func unchangingAppends(env *operation.Env, file string, o jobload.Options) map[int]plannedAppend {
	found := appendsOf(env, file, o)
	o.Now = o.Now.AddDate(1, 1, 1).Add(time.Hour + time.Minute)
	later := appendsOf(env, file, o)
	maps.DeleteFunc(found, func(rule int, load plannedAppend) bool {
		return load != later[rule] || job.UsesClockOfSource(load.reads)
	})
	return found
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
func refuseFixedDate(env *operation.Env, file string, o jobload.Options) error {
	refuse := func(hint, day string) error {
		return job.RefusedSameDate.Mark(apierror.Usage("schedule "+file, hint+". If the date is meant to stay, let the job replace or upsert its rows, or make it incremental",
			"the job appends with the fixed date %s, so each start would add rows of that day again", day))
	}
	appends := unchangingAppends(env, file, o)
	if len(appends) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(o.Params)) {
		value := o.Params[name]
		day := job.PastDay(dayInValue().FindAllStringSubmatch(value, -1))
		if day == "" {
			continue
		}
		other := o
		other.Params = maps.Clone(o.Params)
		other.Params[name] = strings.Replace(value, day, otherDay(day), 1)
		for rule, load := range appendsOf(env, file, other) {
			if unchanging, ok := appends[rule]; ok && load != unchanging {
				return refuse("let the date follow the schedule, as in -p "+job.ShellWord(name+"="+strings.Replace(value, day, yesterdayLike(day), 1)), day)
			}
		}
	}
	for _, rule := range slices.Sorted(maps.Keys(appends)) {
		load := appends[rule]
		if day := cmp.Or(job.FixedDateIn(load.reads), job.PastDay(partitionOfDay().FindAllStringSubmatch(load.writes, -1))); day != "" {
			return refuse("let the date follow the schedule: write "+yesterdayLike(day)+" in its place", day)
		}
	}
	return nil
}
