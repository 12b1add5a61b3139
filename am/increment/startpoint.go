package increment

import (
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// StartPoint is where an incremental run starts.
type StartPoint struct {
	// Grows is the column that increases. Stream is what the job reads and writes; nil if
	// the reader cannot tell. Both identify the position.
	Grows  string
	Stream *job.Stream
	// Location is the last value that was read; empty for the first run. By is the run that
	// read it.
	Location, By string
	// Why is the explanation for the user.
	Why string
	// Warnings do not stop the run.
	Warnings []plugins.Finding
	// History is that of the position. Removal is what the run removes from its target.
	History []job.Increment
	Removal plugins.Removal
	// Increment, Limit, Known and Protected go into the plan; see job.Plan. Increment is nil if Stream is.
	Increment *job.Increment
	Limit     *string
	Known     map[string]int
	Protected map[string]string
	// writesByKey says that a row which is written twice is in the target once.
	writesByKey bool
	// IgnoredStart is the job's startLocation if it has changed since the last run and has no effect.
	IgnoredStart string
	// Seen are the positions among which this one was found.
	Seen Seen
	// Adopted is the position of weft 9dbf081 with its stream; nil if there is none. A run of
	// another stream must store it, because its commit replaces the old file.
	Adopted *checkpoint.Position
}

// StartOf returns the start point that a plan was made with.
func StartOf(p *job.Plan) *StartPoint {
	return &StartPoint{Grows: p.Grows, Stream: p.Stream, Location: p.PositionBefore(), Increment: p.Increment, Limit: p.Limit, Known: p.Known}
}

// NewPlan returns a plan that has only the start point. b may be nil.
func (b *StartPoint) NewPlan(run string) *job.Plan {
	if b == nil {
		return &job.Plan{Run: run}
	}
	p := &job.Plan{Run: run, StartLocation: b.Location, Grows: b.Grows, Stream: b.Stream}
	if b.Increment != nil {
		p.Increment = new(*b.Increment)
		p.Increment.Run = run
		p.StartLocation, p.Position, p.Limit, p.Known, p.Protected = b.Increment.From, b.Location, b.Limit, b.Known, b.Protected
	}
	return p
}

// Complete adds the end of the range to a plan, once the reader has found it. A position never goes back.
func (b *StartPoint) Complete(p *job.Plan) {
	n := p.Increment
	if n == nil {
		return
	}
	if n.Kind != job.NewRows {
		until := endsOf(p.Until, b.Stream)
		if !n.KeepsPosition {
			until.raise(endsOf(b.Location, b.Stream))
		}
		p.Until = until.location()
		p.Limit = &p.Until
	}
	n.Until = p.Until
}
