package checkpoint

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// maxPositionHistory limits the entries of a position. One entry of the kind job.EarlierRuns stands for older runs.
const maxPositionHistory = 500

// ErrOvertaken: another run of an incremental job has moved the rows of this one.
var ErrOvertaken error = &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Err: errors.New("they include the rows of this run"),
	Hint: "nothing more was written; do not resume this run, the next run of the job continues from there. If this run has deleted a day from the target, run that day again with a new run id"}

// OvertakenBy returns ErrOvertaken with the run that has moved the rows of a job up to a location.
func OvertakenBy(run, name, location string) error {
	return fmt.Errorf("run %s has moved the rows of job %s up to %s: %w", run, name, location, ErrOvertaken)
}

// Overtakes returns ErrOvertaken if another run has moved the position since a run of a job was planned. It ignores a position
// that this run has set, or that was deleted.
func (p Position) Overtakes(name string, plan *job.Plan) error {
	if p.Run == plan.Run || p.Run == "" || p.Location == plan.PositionBefore() || plan.Increment != nil && plan.Increment.KeepsPosition {
		return nil
	}
	return fmt.Errorf("resume run %s: %w", plan.Run, OvertakenBy(p.Run, name, p.Location))
}

// Record adds a run to the history, and moves the position to the end of its range. It may be repeated. It returns ErrOvertaken
// if another run has moved the position first.
func (p *Position) Record(name string, plan *job.Plan, done job.Increment) error {
	if p.Stream != nil && !p.Recorded { // a run that keeps no history has moved it since
		return p.Overtakes(name, plan)
	}
	if slices.ContainsFunc(p.History, func(n job.Increment) bool { return n.Run == done.Run && n.Planned.Equal(done.Planned) }) {
		return nil
	}
	if err := p.Overtakes(name, plan); err != nil {
		return err
	}
	p.Append(done)
	if !done.KeepsPosition {
		p.Location, p.Run, p.Stream = done.Until, done.Run, plan.Stream
	}
	if plan.KnownRows != nil {
		p.KnownRows = new(*plan.KnownRows)
		p.KnownRows.Run, p.KnownRows.Planned = done.Run, done.Planned
	} else if p.KnownRows != nil && p.KnownRows.Until != p.Location {
		p.KnownRows = nil
	}
	p.Stream = cmp.Or(p.Stream, plan.Stream) // the position may have been deleted
	return nil
}

// Newest returns the number of the newest entry of the history; 0 if there is none.
func (p Position) Newest() int {
	if len(p.History) == 0 {
		return 0
	}
	return p.History[len(p.History)-1].Number
}

// Append adds an entry to the history. If that is full, the two oldest entries become one.
func (p *Position) Append(n job.Increment) {
	n.Number = p.Newest() + 1
	p.History, p.Recorded = append(slices.Clone(p.History), n), true
	if len(p.History) > maxPositionHistory {
		p.History = slices.Replace(p.History, 0, 2, merged(p.History[0], p.History[1]))
	}
}

// merged returns an entry that covers the rows and the targets of two.
func merged(a, b job.Increment) job.Increment {
	both := job.Increment{Number: b.Number, Kind: job.EarlierRuns, Planned: b.Planned, From: a.From, Until: b.Until, Source: a.Source, Target: b.Target, Rows: a.Rows + b.Rows}
	for _, n := range []job.Increment{a, b} {
		if !n.KeepsPosition && n.LogicalDate.After(both.LogicalDate) {
			both.LogicalDate = n.LogicalDate
		}
	}
	if a.KeepsPosition || b.KeepsPosition { // a back-fill may lie anywhere
		both.From, both.Source.Start = "", new("")
	}
	if b.KeepsPosition {
		both.Until = a.Until
	}
	if a.Source.Query != b.Source.Query || a.Source.Condition != b.Source.Condition {
		both.Source = plugins.Stream{Start: both.Source.Start, Inclusive: both.Source.Inclusive}
	}
	if a.Target.Name+a.Target.Partition > b.Target.Name+b.Target.Partition {
		both.Target = a.Target
	}
	return both
}
