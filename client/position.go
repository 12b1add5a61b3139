package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Position is where an incremental job continues. Position is its id, Location its value, and Run has set it.
type Position struct {
	// Job is the name of the job.
	Job string `json:"job"`
	// Position is the id of the position, and Location its value.
	Position string `json:"position"`
	Location string `json:"location"`
	// Run is the run that has set it.
	Run string `json:"run_id"`
	// Source, Condition and Target say which rows the position belongs to, and where they go.
	Source    string `json:"source"`
	Condition string `json:"condition"`
	Target    string `json:"target"`
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
}

// Positions lists the positions of the jobs with these names, or of all jobs.
func (c *Client) Positions(ctx context.Context, on Backend, jobs ...string) ([]Position, error) {
	rows, err := position.List(ctx, c.env, operation.Backend(on), jobs...)
	return convertAll(rows, publicPosition), exported(err)
}

// Increment is a range of rows that one run has read.
type Increment = job.Increment

// PositionHistory says where the next run of a job starts, and how its position has got there.
type PositionHistory struct {
	// History has the runs and the changes that have led to the position.
	History []Increment `json:"history"`
	// Job is the name of the job.
	Job string `json:"job"`
	// Location is the value of the position.
	Location string `json:"location"`
	// Message says where the next run starts.
	Message string `json:"message"`
	// Position is the id of the position.
	Position string `json:"position"`
	// Table is set for a job with many tables. If the next run of that table would be refused, Message says why, Hint
	// what to do, and ExitCode is not 0.
	Table    string `json:"table,omitempty"`
	Hint     string `json:"hint,omitempty"`
	ExitCode int    `json:"exit_code,omitempty"`
}

// PositionOf returns the position that the next run of an incremental job would use. For a job with many tables, use
// PositionsOfTables.
func (c *Client) PositionOf(ctx context.Context, on Backend, j *Job) (*PositionHistory, error) {
	result, err := position.Of(ctx, c.env, operation.Backend(on), j.internal())
	return (*PositionHistory)(result), exported(err)
}

// PositionsOfTables is PositionOf for the incremental tables of a job with many tables. It returns the history only
// if the job has selected one table; see [Job.WithTable].
func (c *Client) PositionsOfTables(ctx context.Context, on Backend, j *Job) ([]PositionHistory, error) {
	result, err := position.OfTables(ctx, c.env, operation.Backend(on), j.internal())
	return convertAll(result, publicPositionHistory), exported(err)
}

// PositionChange is a position that was set. An empty location is the start of the job.
type PositionChange struct {
	// Job is the name of the job.
	Job string `json:"job"`
	// Location is the new value. It is empty after a reset.
	Location string `json:"location"`
	// Position is the id of the position.
	Position string `json:"position"`
	// Previous is the value before the change.
	Previous string `json:"previous_location"`
	// Table is set for a job with many tables.
	Table string `json:"table,omitempty"`
}

// SetPosition lets the next run of a job start after a value, even if the target has those rows. An empty value
// lets it start at startLocation, or with all rows. For a job with many tables, use SetPositionsOfTables.
func (c *Client) SetPosition(ctx context.Context, on Backend, j *Job, value string) (*PositionChange, error) {
	result, err := position.Set(ctx, c.env, operation.Backend(on), j.internal(), value)
	return (*PositionChange)(result), exported(err)
}

// SetPositionsOfTables is SetPosition for the incremental tables that a job has selected; see [Job.WithTable]. With
// an error it returns the changes that it has made.
func (c *Client) SetPositionsOfTables(ctx context.Context, on Backend, j *Job, value string) ([]PositionChange, error) {
	result, err := position.SetOfTables(ctx, c.env, operation.Backend(on), j.internal(), value)
	return convertAll(result, publicPositionChange), exported(err)
}

func publicPosition(v position.Position) Position { return Position(v) }

func publicPositionHistory(v position.History) PositionHistory { return PositionHistory(v) }

func publicPositionChange(v position.Change) PositionChange { return PositionChange(v) }
