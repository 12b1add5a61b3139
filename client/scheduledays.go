package client

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/schedule"
)

// A job that appends the rows of a date must run once for each date. Its run id keeps a retry from doubling them. The ledger
// refuses a run with another id, and this file refuses the schedules that would start such runs.

// loadOptions returns the options with which a start reads its job. planned may be zero.
func (o *ScheduleOptions) loadOptions(planned time.Time) LoadOptions {
	return LoadOptions{Params: o.Params, Dialect: o.Dialect, Strict: o.Strict, Now: planned, isScheduled: true}
}

// checkDays refuses a schedule under which a job would append the rows of one date twice. next returns the start after a time,
// in the zone that decides about its day.
func (c *Client) checkDays(s *Schedule, file string, o ScheduleOptions, next func(time.Time) time.Time) error {
	first := next(time.Now())
	if j, err := c.Load(file, o.loadOptions(first)); err == nil && j.usesPreviousStart && s.Scheduler != Server {
		return usageError("schedule "+file, "add --for server, or make the job incremental", "it has ${previousStart}, which only the server of a team knows")
	}
	if err := c.refuseFixedDate(file, o.loadOptions(first)); err != nil {
		return err
	}
	second := next(first)
	before := c.appendsOf(file, o.loadOptions(first))
	after := c.appendsOf(file, o.loadOptions(next(second)))
	for rule, load := range c.appendsOfDate(file, o.loadOptions(second)) {
		if load == before[rule] || load == after[rule] {
			return usageError("schedule "+file, "start it once for each date, let it replace or upsert its rows, or make it incremental",
				"the job appends the rows of a date, and two starts have the same date, so these rows would be doubled")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(o.Params)) {
		if jobfile.KeepsVariable(o.Params[name]) {
			s.Notes = append(s.Notes, "the value of "+name+" keeps its ${...} as text: only ${today}, ${yesterday} and ${now} are resolved there")
		}
	}
	return nil
}

// checkDaysInJobZone is checkDays for a scheduler whose starts take their day in the time zone of the job.
func (c *Client) checkDaysInJobZone(s *Schedule, file string, o ScheduleOptions, spec *job.Spec, times schedule.Times, ofScheduler *time.Location) error {
	zone, err := time.LoadLocation(spec.Setting.Zone)
	if err != nil {
		return err
	}
	return c.checkDays(s, file, o, func(t time.Time) time.Time { return times.Next(t.In(ofScheduler)).In(zone) })
}

// EarlierAppend is a run that has already added the rows of a date.
type EarlierAppend struct {
	RunID string
	// HasAllTables is false if the job has further tables, which may lack that date.
	HasAllTables bool
}

// FindEarlierAppend asks the ledgers whether a run with another id has appended the rows that a job file selects for the date
// o.Now. It returns nil if there is none, or if the target has been emptied since. A start with that logical date gets
// the same answer.
func (c *Client) FindEarlierAppend(ctx context.Context, file string, o LoadOptions, runID string, on Backend) (*EarlierAppend, error) {
	j, err := c.Load(file, o)
	if err != nil {
		return nil, err
	}
	j.spec.Start = job.Start{IsNamed: true, LogicalDate: cmp.Or(o.Now, time.Now()), ClockDates: j.clockDates}
	if !c.mayAppend(j.spec) {
		return nil, nil
	}
	runs, err := askLedgers(ctx, c, j, runID, on, func(ctx context.Context, target *jobledger.Target) (string, error) {
		v, err := target.DecideNow(ctx, target.RequestForDate())
		if v.Action == ledger.Refuse {
			return v.Other.Run, err
		}
		return "", err
	})
	if err != nil || cmp.Or(runs...) == "" {
		return nil, err
	}
	return &EarlierAppend{RunID: job.WithoutTableRuns(cmp.Or(runs...)), HasAllTables: !slices.Contains(runs, "")}, nil
}

// askLedgers returns an answer for each table of a job that has not been started. It is zero for a table without a ledger.
func askLedgers[T any](ctx context.Context, c *Client, j *Job, runID string, on Backend,
	ask func(context.Context, *jobledger.Target) (T, error)) (_ []T, err error) {
	op := c.begin("")
	defer op.end(&err)
	l, err := op.tablesOfCall(ctx, positionCall{job: j, ofTables: j.spec.HasTables()})
	if err != nil {
		return nil, err
	}
	answers := make([]T, len(l.tables))
	err = op.withRoot(ctx, c.placeOf(on, j.spec.Setting), func(root checkpoint.Root) error {
		l.whole.id = job.ID(runID)
		l.whole.folder = root.Run(l.whole.id)
		return l.each(ctx, func(ctx context.Context, i int, t *openRun) error {
			if t.specErr != nil {
				return nil
			}
			err := t.withLedger(ctx, nil, func(ctx context.Context, target *jobledger.Target) (err error) {
				answers[i], err = ask(ctx, target)
				return err
			})
			if errcode.RetryOf(err) == job.RetryCannotHelp { // the run fails only this table, so the others must be checked
				return nil
			}
			return err
		})
	})
	return answers, err
}

// plannedAppend has the settings that decide which rows a run reads, and where it writes them.
type plannedAppend struct{ reads, writes string }

// appendsOfDate is appendsOf for the appends whose rows a date selects.
func (c *Client) appendsOfDate(file string, o LoadOptions) map[int]plannedAppend {
	found := c.appendsOf(file, o)
	o.Now = o.Now.AddDate(1, 1, 1)
	nextYear := c.appendsOf(file, o)
	maps.DeleteFunc(found, func(rule int, load plannedAppend) bool { return load.reads == nextYear[rule].reads })
	return found
}

// appendsOf returns the appends of a job file, by the index of their rule. A job of one table has the index 0.
func (c *Client) appendsOf(file string, o LoadOptions) map[int]plannedAppend {
	j, err := c.Load(file, o)
	if err != nil { // the run of that time reports it
		return nil
	}
	found := map[int]plannedAppend{}
	for rule, spec := range c.jobsOfRules(j.spec) {
		if c.secondRunOf(spec) == jobledger.DoublesRows {
			reads, writes := spec.LoadSettings()
			found[rule] = plannedAppend{reads, writes}
		}
	}
	return found
}
