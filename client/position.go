package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/run/job"
)

type (
	// Position is where an incremental Job continues. Position is its id, Location its value, and Run has set it.
	Position = position.Position
	// PositionHistory has the Location at which the next run of a job starts, and the History that has led there.
	PositionHistory = position.History
	// Increment is a range of rows that one run has read.
	Increment = job.Increment
	// PositionChange has the new Location of a position, and the Previous one. An empty location is the start of the job.
	PositionChange = position.Change
)

// Positions lists the positions of the jobs with these names, or of all jobs.
func (c *Client) Positions(ctx context.Context, on Backend, jobs ...string) ([]Position, error) {
	return withError(position.List(ctx, c.env, on, jobs...))
}

// PositionOf returns the position that the next run of an incremental job would use. For a job with many tables, use
// PositionsOfTables.
func (c *Client) PositionOf(ctx context.Context, on Backend, j *Job) (*PositionHistory, error) {
	return withError(position.Of(ctx, c.env, on, j.loaded))
}

// PositionsOfTables is PositionOf for the incremental tables of a job with many tables. It returns the history only
// if the job has selected one table; see [Job.WithTable].
func (c *Client) PositionsOfTables(ctx context.Context, on Backend, j *Job) ([]PositionHistory, error) {
	return withError(position.OfTables(ctx, c.env, on, j.loaded))
}

// SetPosition lets the next run of a job start after a value, even if the target has those rows. An empty value
// lets it start at startLocation, or with all rows. For a job with many tables, use SetPositionsOfTables.
func (c *Client) SetPosition(ctx context.Context, on Backend, j *Job, value string) (*PositionChange, error) {
	return withError(position.Set(ctx, c.env, on, j.loaded, value))
}

// SetPositionsOfTables is SetPosition for the incremental tables that a job has selected; see [Job.WithTable]. With
// an error it returns the changes that it has made.
func (c *Client) SetPositionsOfTables(ctx context.Context, on Backend, j *Job, value string) ([]PositionChange, error) {
	return withError(position.SetOfTables(ctx, c.env, on, j.loaded, value))
}
