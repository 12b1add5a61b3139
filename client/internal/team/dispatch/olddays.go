package dispatch

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// UndatedError refuses a back-fill of days that the schedule has never planned, because they would get the rows of today.
type UndatedError struct {
	// Days are as in FilledError.
	Days []string
}

// Error implements error.
func (e *UndatedError) Error() string {
	return "the rows of the job do not depend on its date, so those of today would go into " + strings.Join(e.Days, ", ")
}

// refuseUndated returns an UndatedError if some runs would put the present rows of the source into an old day.
func (d *Dispatcher) refuseUndated(file string, s *scheduler.Schedule, runs []scheduler.TriedRun) error {
	var old []time.Time
	for _, r := range runs {
		if r.IsUnplanned {
			old = append(old, r.Planned)
		}
	}
	if len(old) == 0 {
		return nil
	}
	if !s.SkipMissed {
		one, err := d.load(file, s, scheduler.Run{Planned: old[0]})
		if err != nil {
			return err
		}
		other, err := d.load(file, s, scheduler.Run{Planned: old[0].AddDate(-1, -1, -1)})
		if err != nil || !d.readsPresentRows(one.Spec.Masked(), other.Spec.Masked()) {
			return err
		}
	}
	return &UndatedError{Days: rangesOf(old)}
}

// readsPresentRows compares a job at two dates. Beside tables that it reads by date, a job may have some that no date concerns.
func (d *Dispatcher) readsPresentRows(one, other *job.Spec) bool {
	jobs, isComplete := jobledger.JobsOfRules(one, d.o.Registry)
	others, _ := jobledger.JobsOfRules(other, d.o.Registry)
	mayReadByDate := !isComplete
	for i, spec := range jobs {
		if others[i] == nil || one.HasTables() && !matchSameTables(one.Rules[i], other.Rules[i]) {
			mayReadByDate = true
			continue
		}
		reads, writes := spec.LoadSettings()
		otherReads, otherWrites := others[i].LoadSettings()
		if reads == otherReads && writes != otherWrites {
			return true
		}
		mayReadByDate = mayReadByDate || reads != otherReads
	}
	return !mayReadByDate
}

func matchSameTables(a, b job.Rule) bool {
	return slices.Equal(a.Match, b.Match) && slices.Equal(a.Schemas, b.Schemas)
}

// isOvertaken reports whether a ledger would refuse a run, because it has newer rows.
func (d *Dispatcher) isOvertaken(ctx context.Context, file string, s *scheduler.Schedule, r scheduler.Run) bool {
	if r.Again != "" { // an editor needs the refused run, whose page has the question
		return false
	}
	newer, _ := start.FindNewerLoad(ctx, d.o.Client, d.path(file), loadOptions(s, r), r.ID, d.BackendOf(&r)) // the run meets the same error, and explains it
	return newer != ""
}
