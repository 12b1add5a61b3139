package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/targets"
)

// MassDeleteGuard says whether a run may delete most rows of one table.
type MassDeleteGuard struct {
	// Table is set for a job with many tables. Target names the table, the index or the folder that the job writes.
	Table  string `json:"table,omitempty"`
	Target string `json:"target"`
	// IsAllowed says that the target has the permission of [Client.AllowMassDeletes].
	IsAllowed bool `json:"allowed"`
	// IsAllowedByJob says that the job has sync.allowMassDelete for the table, which needs no permission.
	IsAllowedByJob bool `json:"allowed_by_job"`
	// IsSynced is false until the target has the record of a sync.
	IsSynced bool `json:"synced"`
}

// MassDeleteGuards describes the selected tables from which a job removes rows; see [Job.WithTable]. It changes nothing.
func (c *Client) MassDeleteGuards(ctx context.Context, j *Job) ([]MassDeleteGuard, error) {
	result, err := targets.MassDeleteGuards(ctx, c.env, j.internal())
	return convertAll(result, publicMassDeleteGuard), exported(err)
}

// AllowMassDeletes lets each later run delete any number of rows in the selected tables, also one that is running. The
// target keeps that permission. With isAllowed false, it takes the permission back.
func (c *Client) AllowMassDeletes(ctx context.Context, j *Job, isAllowed bool) ([]MassDeleteGuard, error) {
	result, err := targets.AllowMassDeletes(ctx, c.env, j.internal(), isAllowed)
	return convertAll(result, publicMassDeleteGuard), exported(err)
}

func publicMassDeleteGuard(v targets.MassDeleteGuard) MassDeleteGuard { return MassDeleteGuard(v) }
