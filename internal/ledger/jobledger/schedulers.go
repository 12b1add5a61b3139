package jobledger

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// shortestDay limits how long before a logical date an append still counts as one of that date. An older run with equal
// settings may have read other rows, as from a file that is named after its weekday. The day on which summer time begins
// has 23 hours.
const shortestDay = 23 * time.Hour

// AppendsDate returns ledger.Request.AppendsDate and DateBegins. It does no I/O.
func (o Options) AppendsDate() (appends bool, begins time.Time) {
	start := o.Spec.Start
	if !start.IsNamed || start.LogicalDate.IsZero() {
		return false, begins
	}
	reads, _ := o.Spec.LoadSettings()
	switch {
	case slices.ContainsFunc(start.ClockDates, func(date string) bool { return strings.Contains(reads, date) }):
		begins = start.LogicalDate.Add(-shortestDay)
	case job.FixedDateIn(reads) == "" || job.UsesClockOfSource(reads):
		return false, begins
	}
	return o.SecondRun() == DoublesRows, begins
}

func (t *Target) addDate(r *ledger.Request) { r.AppendsDate, r.DateBegins = t.AppendsDate() }

// requestWithoutPlan describes what the job says about its load.
func (t *Target) requestWithoutPlan(step ledger.Step) ledger.Request {
	r := ledger.Request{Step: step, Load: *t.jobDigests()}
	r.ID = t.idOf(t.Run)
	r.Run = t.Run
	r.Job = t.Spec.Name
	r.Part = t.Part
	return r
}

// RequestForDate describes a scheduled run that has not been started.
func (t *Target) RequestForDate() ledger.Request {
	r := t.requestWithoutPlan(ledger.AtDate)
	t.addDate(&r)
	return r
}

// RequestForTask describes the next try of a task whose scheduler gives no run id.
func (t *Target) RequestForTask(ctx context.Context) (_ ledger.Request, err error) {
	r := t.requestWithoutPlan(ledger.AtTask)
	extent := plugins.TargetInfoOf(t.writer).Removal.Extent
	r.DeletesFirst = extent == plugins.RemovesAll || extent == plugins.RemovesSome
	r.Owner, err = t.owner(ctx)
	return r, err
}
