package dispatch

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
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
		if err != nil || !d.readsPresentRows((*job.Spec)(one.Spec()), (*job.Spec)(other.Spec())) {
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

// isOvertaken reports whether the ledger would refuse a run that upserts the files of a day, because a later day is loaded.
// It is false if only the run can tell, as for a source table.
func (d *Dispatcher) isOvertaken(ctx context.Context, file string, s *scheduler.Schedule, r scheduler.TriedRun) (bool, error) {
	if r.LaterSuccess.IsZero() || r.Again != "" { // an editor needs the refused run, whose page has the question
		return false, nil
	}
	j, err := d.load(file, s, r.Run)
	if err != nil {
		return false, err
	}
	later, err := d.load(file, s, scheduler.Run{Planned: r.LaterSuccess, Previous: r.Planned})
	if err != nil {
		return false, err
	}
	spec := (*job.Spec)(j.Spec())
	_, writes := spec.LoadSettings()
	_, laterWrites := (*job.Spec)(later.Spec()).LoadSettings()
	if writes != laterWrites || !d.upsertsFiles(spec) || d.hasAnswer(ctx, r.Run) {
		return false, nil
	}
	filled, err := d.o.Client.FindRows(ctx, j)
	return err == nil && filled != "", nil // the run meets the same error, and explains it
}

// upsertsFiles reports whether a job of one table upserts files in the order of their days. It does no I/O.
func (d *Dispatcher) upsertsFiles(spec *job.Spec) bool {
	o := jobledger.Options{Spec: spec, Registry: d.o.Registry, Run: "check"}
	if spec.HasTables() || spec.Setting.NewFiles || spec.Setting.Decisions.AllowOlder || o.HasPosition() {
		return false
	}
	if source, err := o.DescribeSource(); err != nil || !source.HasFiles {
		return false
	}
	writer, err := spec.NewWriter(d.o.Registry, o.Run, nil, nil)
	if err != nil { // the run reports it
		return false
	}
	defer func() { _ = writer.Close() }() // it has opened nothing
	return ledger.ModeOf(plugins.TargetInfoOf(writer)) == ledger.Upsert
}

// hasAnswer reports whether a person has answered the refusal of the last try of a run.
func (d *Dispatcher) hasAnswer(ctx context.Context, r scheduler.Run) bool {
	run, _, _ := d.look(ctx, r) // it is nil after an error
	if run == nil {
		return false
	}
	questions, _ := run.Questions(ctx) // the same
	return slices.ContainsFunc(questions, func(q client.Question) bool { return q.Answered != "" })
}
