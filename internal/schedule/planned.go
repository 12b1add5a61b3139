package schedule

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// MachineZone returns the time zone of cron and systemd, which TZ of this process does not change.
func MachineZone() *time.Location {
	if data, err := os.ReadFile("/etc/localtime"); err == nil {
		if zone, err := time.LoadLocationFromTZData("Local", data); err == nil {
			return zone
		}
	}
	return time.UTC
}

// jobPrefix begins the name of a Job of Kubernetes, as it does for kubectl.
const jobPrefix = "job/"

// plannedJob matches the name that a CronJob of weft gives a Job. It ends with the planned time, in minutes since 1970.
var plannedJob = lazyregexp.New(`^` + entryName + `-(\d{8})$`)

// PlannedTime returns the time for which a start was planned. text is that time, the times of a crontab, job/NAME for a
// Job of Kubernetes, or "now". The zone of now is that of the crontab.
func PlannedTime(text string, now time.Time) (time.Time, error) {
	if text == "now" {
		return now, nil
	}
	if name, isJob := strings.CutPrefix(text, jobPrefix); isJob {
		match := plannedJob().FindStringSubmatch(name)
		if match == nil { // a person has created the Job
			return now, nil
		}
		minutes, _ := strconv.ParseInt(match[1], 10, 64) // it has only digits
		planned := time.Unix(60*minutes, 0)
		if planned.After(now.Add(time.Hour)) || planned.Before(now.AddDate(-1, 0, 0)) { // the number means something else
			return now, nil
		}
		return planned, nil
	}
	if times, err := ParseTimes(text); err == nil {
		return times.Last(now), nil
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04Z0700"} {
		if planned, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil {
			return planned, nil
		}
	}
	return time.Time{}, errors.New("want a time with its zone, such as 2026-03-01T02:00:00+08:00, or the times of a crontab")
}
