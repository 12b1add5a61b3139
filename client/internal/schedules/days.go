package schedules

import (
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/schedule"
)

// A job that appends the rows of a date must run once for each date. Its run id keeps a retry from doubling them. The ledger
// refuses a run with another id, and this file refuses the schedules that would start such runs.

// loadOptions returns the options with which a start reads its job. planned may be zero.
func (o *Options) loadOptions(planned time.Time) jobload.Options {
	return jobload.Options{Params: o.Params, Dialect: o.Dialect, Strict: o.Strict, Now: planned}
}

// checkDays refuses a schedule under which a job would append the rows of one date twice. next returns the start after a time,
// in the zone that decides about its day.
func checkDays(env *operation.Env, s *Schedule, file string, o Options, next func(time.Time) time.Time) error {
	first := next(time.Now())
	j, err := jobload.LoadScheduled(env, file, o.loadOptions(first))
	hasWindow := err == nil && j.UsesPreviousStart
	if hasWindow && s.Scheduler != Server {
		return apierror.Usage("schedule "+file, "add --for server, or make the job incremental", "it has ${previousStart}, which only the server of a team knows")
	}
	if err := refuseFixedDate(env, file, o.loadOptions(first)); err != nil {
		return err
	}
	second := next(first)
	before := appendsOf(env, file, o.loadOptions(first))
	after := appendsOf(env, file, o.loadOptions(next(second)))
	for rule, load := range appendsOfDate(env, file, o.loadOptions(second)) {
		if !hasWindow && (load == before[rule] || load == after[rule]) { // two equal windows are empty, or else the ledger refuses one
			return job.RefusedSameDate.Mark(apierror.Usage("schedule "+file, "start it once for each date, let it replace or upsert its rows, or make it incremental",
				"the job appends the rows of a date, and two starts have the same date, so these rows would be doubled"))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(o.Params)) {
		if jobfile.KeepsVariable(o.Params[name]) {
			s.Notes = append(s.Notes, "the value of "+name+" keeps its ${...} as text: only ${today}, ${yesterday} and ${now} are resolved there")
		}
	}
	return nil
}

// checkDaysInJobZone calls checkDays for a scheduler whose starts take their day in the time zone of the job.
func checkDaysInJobZone(env *operation.Env, s *Schedule, file string, o Options, spec *job.Spec, times schedule.Times, ofScheduler *time.Location) error {
	zone, err := time.LoadLocation(spec.Setting.Zone)
	if err != nil {
		return err
	}
	return checkDays(env, s, file, o, func(t time.Time) time.Time { return times.Next(t.In(ofScheduler)).In(zone) })
}

// plannedAppend has the settings that decide which rows a run reads, and where it writes them.
type plannedAppend struct{ reads, writes string }

// appendsOfDate returns the appends of a job file whose rows a date selects.
func appendsOfDate(env *operation.Env, file string, o jobload.Options) map[int]plannedAppend {
	found := appendsOf(env, file, o)
	o.Now = o.Now.AddDate(1, 1, 1)
	nextYear := appendsOf(env, file, o)
	maps.DeleteFunc(found, func(rule int, load plannedAppend) bool { return load.reads == nextYear[rule].reads })
	return found
}

// appendsOf returns the appends of a job file, by the index of their rule. A job of one table has the index 0.
func appendsOf(env *operation.Env, file string, o jobload.Options) map[int]plannedAppend {
	j, err := jobload.LoadScheduled(env, file, o)
	if err != nil { // the run of that time reports it
		return nil
	}
	found := map[int]plannedAppend{}
	jobs, _ := jobledger.JobsOfRules(j.Spec, env.Registry)
	for rule, spec := range jobs {
		if jobload.SecondRunOf(env, spec) == jobledger.DoublesRows {
			reads, writes := spec.LoadSettings()
			found[rule] = plannedAppend{reads, writes}
		}
	}
	return found
}
