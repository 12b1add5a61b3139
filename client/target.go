package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
)

// FindRows names a table, a partition or a folder that the job would write, and that has rows; "" if all are empty or missing.
// For a job that deletes its day first, only the rows of that day count. It returns an error if a target cannot tell.
func (c *Client) FindRows(ctx context.Context, j *Job) (string, error) {
	result, err := targets.FindRows(ctx, c.env, j.internal())
	return result, exported(err)
}

// MissingItem is one object that the source of a copy has, and its target has not.
type MissingItem = catalogues.Item

// Missing compares the catalogues of a job's source and target as they are now. It returns each missing object with its
// reason and its SQL, the worst first. It changes nothing.
func (c *Client) Missing(ctx context.Context, j *Job) (items []MissingItem, err error) {
	items, err = targets.Missing(ctx, c.env, j.internal())
	return items, exported(err)
}
