package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/sqoopjob"
)

// SqoopJob is a saved job of weft sqoop.
type SqoopJob struct {
	// Name is the name under which the job was saved.
	Name string `json:"name"`
	// Command has the arguments after "weft sqoop", for a shell. It has no password.
	Command string `json:"command"`
	// Position is the newest value that its runs have read; empty before the first one, and if it is not incremental.
	// An instant is in UTC.
	Position string `json:"position,omitempty"`
	// Table and CheckColumn are the values of --table and --check-column.
	Table       string `json:"table,omitempty"`
	CheckColumn string `json:"check_column,omitempty"`
	// LastValue is the --last-value of the next run. It is empty for a position with a time of day, which may be in another zone.
	LastValue string `json:"last_value,omitempty"`
}

// SaveSqoopJob stores the command of job --create, without its password. It succeeds if the same job exists.
func (c *Client) SaveSqoopJob(ctx context.Context, on Backend, args []string) (err error) {
	return exported(sqoopjob.Save(ctx, c.env, operation.Backend(on), args))
}

// SqoopJob returns a saved job.
func (c *Client) SqoopJob(ctx context.Context, on Backend, name string) (*SqoopJob, error) {
	result, err := sqoopjob.FindSaved(ctx, c.env, operation.Backend(on), name)
	return (*SqoopJob)(result), exported(err)
}

// SqoopJobs returns the names of the saved jobs.
func (c *Client) SqoopJobs(ctx context.Context, on Backend) (names []string, err error) {
	names, err = sqoopjob.SavedNames(ctx, c.env, operation.Backend(on))
	return names, exported(err)
}

// DeleteSqoopJob removes a saved job, if it exists. A new one of that name does not get its position.
func (c *Client) DeleteSqoopJob(ctx context.Context, on Backend, name string) (err error) {
	return exported(sqoopjob.Delete(ctx, c.env, operation.Backend(on), name))
}
