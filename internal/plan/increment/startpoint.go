package increment

import (
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// StartPoint is where an incremental run starts.
type StartPoint struct {
	// SourceKey names the tables and the increasing column. Stream is what the job reads and writes; nil if
	// the reader cannot tell. Both identify the position.
	SourceKey string
	Stream    *job.Stream
	// Location is the last value that was read; empty for the first run.
	Location string
	// Why is the explanation for the user.
	Why string
	// Warnings do not stop the run.
	Warnings []plugins.Finding
	// IgnoredStart is the job's startLocation if it has changed since the last run and has no effect.
	IgnoredStart string
	// IsHidden says that a transform hides the increasing column. Why and Warnings then have no location.
	IsHidden bool
	// History is that of the position.
	History []job.Increment
	// StoppedRun is set with the refusal of FindStart, if the unfinished commit of that run is its reason.
	StoppedRun string

	setBy string // the run that has read up to Location
	found string // the fingerprint of the positions among which this one was found
	// converted is the position whose stream findUnknownStream has found; nil if there is none. A run of
	// another stream must store it, because its commit replaces the old file.
	converted *checkpoint.Position

	// kept is the fingerprint of the positions in the state folder alone.
	kept string
	// inLedger has the positions of the job that the search has read in the ledger, and void the texts whose rows are gone.
	inLedger []checkpoint.Position
	void     []positionText
	// accepted is checkpoint.Position.Accepted of the position that the run continues.
	accepted *checkpoint.StoredPosition

	// refuseKind is the refusal for an increasing column whose kind has changed.
	refuseKind func(was, is string) error
	// jobArguments name the job and the place of its position in weft position.
	jobArguments string

	// zone is that of the job if the increasing column has instants, and otherwise nil.
	zone *time.Location

	// late is nil if the run neither reads nor counts the rows that its position has passed.
	late *lateRows
	// moved has the late rows that are in the partition of a later day.
	moved movedRows

	removal      plugins.Removal // what the run removes from its target
	delivery     plugins.Delivery
	writesFolder bool // the target is a folder, and not a table

	// These go into the plan; see job.Plan. increment is nil if Stream is.
	increment *job.Increment
	limit     *string
	known     map[string]int
	protected map[string]string
}

// NewPlan returns a plan that has only the start point. start may be nil.
func (start *StartPoint) NewPlan(run string) *job.Plan {
	if start == nil {
		return &job.Plan{Run: run}
	}
	p := &job.Plan{Run: run, StartLocation: start.Location, SourceKey: start.SourceKey, Stream: start.Stream, HidesPosition: start.IsHidden}
	if start.increment != nil {
		p.Increment = new(*start.increment)
		p.Increment.Run = run
		p.StartLocation, p.Position, p.Limit, p.Known, p.Protected = start.increment.From, start.Location, start.limit, start.known, start.protected
	}
	return p
}

// Complete adds the end of the range to a plan, once the reader has found it. A position never goes back.
func (start *StartPoint) Complete(p *job.Plan) {
	n := p.Increment
	if n == nil {
		return
	}
	if n.Kind != job.NewRows {
		until := watermarksOf(p.Until, start.Stream)
		if !n.KeepsPosition {
			until.raise(watermarksOf(start.Location, start.Stream))
		}
		p.Until = until.location()
		p.Limit = &p.Until
	}
	n.Until = p.Until
}
