package scheduler

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/schedule"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Schedule says when and how a job file runs.
type Schedule struct {
	// At has the five fields of a crontab line. Zone is their time zone, such as Asia/Shanghai.
	At   string `json:"at"`
	Zone string `json:"zone"`
	// Since is when it was installed.
	Since time.Time `json:"since"`
	// Submit runs the job on the cluster.
	Submit  bool              `json:"submit,omitempty"`
	Params  map[string]string `json:"params,omitempty"`
	Dialect plugins.Dialect   `json:"dialect,omitempty"`
	Strict  bool              `json:"strict,omitempty"`
	// After names the job files whose runs of the same date must succeed first. See after.go.
	After []string `json:"after,omitempty"`
	// InFile says that this is a copy of the schedule in the job file. The file then has the parameters.
	InFile bool `json:"in_file,omitempty"`
	// HasTimesOfParent says that At and Zone are those of the first job in After.
	HasTimesOfParent bool `json:"times_of_parent,omitempty"`
	// Paused is the value of that key in the job file. Job.PausedBy says whether the schedule is paused now.
	Paused bool `json:"paused,omitempty"`
	// RunName, if set, takes the place of the job file in the ids of the runs. It must never change.
	RunName string `json:"run_name,omitempty"`
	// LoadedUntil is the time up to which somebody else has loaded the job; zero if that is unknown. Each later time gets its run.
	LoadedUntil time.Time `json:"loaded_until,omitzero"`
	// SkipMissed is set for a job whose rows do not depend on its date. A late run would put today's rows into an old day.
	SkipMissed bool `json:"skip_missed,omitempty"`
	// StillRunsIn names another tool that still runs the job. The schedule then stays paused.
	StillRunsIn string `json:"still_runs_in,omitempty"`
	// Earlier is the schedule that this one has replaced. A server that was down has not seen it.
	Earlier *Schedule `json:"earlier,omitempty"`

	times schedule.Times
	zone  *time.Location
}

// Parse checks At and Zone. It must precede the other methods.
func (s *Schedule) Parse() (err error) {
	if s.times, err = schedule.ParseTimes(s.At); err != nil {
		return fmt.Errorf("the time %q: %w", s.At, err)
	}
	if s.Zone == "" || s.Zone == "Local" { // it would change with the machine
		return errors.New("the schedule has no time zone")
	}
	s.zone, err = time.LoadLocation(s.Zone)
	return err
}

// CheckTimes returns an error if a text cannot be the At of a schedule.
func CheckTimes(at string) error {
	_, err := schedule.ParseTimes(at)
	return err
}

// In returns a time in the zone of the schedule.
func (s *Schedule) In(t time.Time) time.Time { return t.In(s.zone) }

// Next returns the first planned time after t.
func (s *Schedule) Next(t time.Time) time.Time { return s.times.Next(s.In(t)) }

// Last returns the latest planned time that is not after now.
func (s *Schedule) Last(now time.Time) time.Time { return s.times.Last(s.In(now)) }

// Replace sets Earlier, which may be nil. It forgets all but the last few schedules.
func (s *Schedule) Replace(earlier *Schedule) {
	const kept = 10
	s.Earlier = earlier
	for n := 1; earlier != nil; n++ {
		if n == kept {
			earlier.Earlier = nil
		}
		earlier = earlier.Earlier
	}
}

// firstOn returns the first planned time on the calendar day of date, or after it.
func (s *Schedule) firstOn(date time.Time) time.Time {
	noonBefore := time.Date(date.Year(), date.Month(), date.Day()-1, 12, 0, 0, 0, s.zone) // a day may lack its midnight
	next := s.Next(noonBefore)
	for dayOf(next) < dayOf(date) {
		next = s.Next(next)
	}
	return next
}

func dayOf(t time.Time) string { return t.Format("20060102") }

// runID has only the day if the job runs once a day. So a new time of day does not load that day again.
func (s *Schedule) runID(name string, planned time.Time) string {
	if s.times.IsOncePerDay() {
		return name + "-at-" + dayOf(planned)
	}
	return name + "-at-" + planned.UTC().Format("20060102t1504z")
}

const longestName, digestBytes = 40, 4

// plainRunName is the beginning of the run ids of a schedule without a RunName.
func plainRunName(file string) string {
	name := job.ID(file)
	if len(name) > longestName {
		return withDigest(name, file)
	}
	return name
}

func withDigest(name, file string) string {
	sum := sha256.Sum256([]byte(file))
	return fmt.Sprintf("%s-%x", name[:min(len(name), longestName-1-2*digestBytes)], sum[:digestBytes])
}

// NewRunName returns the RunName for the first schedule of a job, or "" if it needs none. A run id has only ASCII, so a Chinese
// file name is spelled in Pinyin. A job that has had a schedule keeps the ids of its runs, or a day could be loaded twice.
func (j *Job) NewRunName() string {
	for _, r := range slices.Backward(j.Runs) {
		if !r.Kind.IsPlanned() {
			continue
		}
		if name := plannedID().ReplaceAllString(r.ID, ""); name != plainRunName(j.File) {
			return name
		}
		return ""
	}
	spelled := spelling.Pinyin(j.File)
	if spelled == j.File {
		return ""
	}
	name := job.ID(spelled)
	if name != spelled { // it ends with the digest of the spelling, which two files may share
		name = name[:len(name)-1-2*digestBytes]
	}
	return withDigest(name, j.File)
}

var plannedID = lazyregexp.New(`-at-\d{8}(t\d{4}z)?$`)

// IsPlannedID reports whether a run id has the form that a schedule gives it.
func IsPlannedID(id string) bool { return plannedID().MatchString(id) }
