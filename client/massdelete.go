package client

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// MassDeleteGuard says whether a sync may delete most rows of one table.
type MassDeleteGuard struct {
	// Table is set for a job with many tables. Target names the table, the index or the folder that the job writes.
	Table  string `json:"table,omitempty"`
	Target string `json:"target"`
	// IsAllowed says that the target has the permission of [Client.AllowMassDeletes].
	IsAllowed bool `json:"allowed"`
	// IsAllowedByJob says that the job has sync.allowMassDelete for the table, which needs no permission.
	IsAllowedByJob bool `json:"allowed_by_job"`
	// IsSynced is false until the target has the record of a sync. Only such a target can keep a permission.
	IsSynced bool `json:"synced"`
}

// MassDeleteGuards describes the synced tables that a job has selected; see [Job.WithTable]. It changes nothing.
func (c *Client) MassDeleteGuards(ctx context.Context, j *Job) ([]MassDeleteGuard, error) {
	return c.changeGuards(ctx, j, nil)
}

// AllowMassDeletes lets each later sync delete any number of rows in the selected tables, also one that is running. The
// target keeps that permission. With isAllowed false, it takes the permission back.
func (c *Client) AllowMassDeletes(ctx context.Context, j *Job, isAllowed bool) ([]MassDeleteGuard, error) {
	return c.changeGuards(ctx, j, &isAllowed)
}

// changeGuards only reads if isAllowed is nil. It changes no table unless it can change all.
func (c *Client) changeGuards(ctx context.Context, j *Job, isAllowed *bool) (guards []MassDeleteGuard, err error) {
	op := c.begin("")
	defer op.end(&err)
	spec, err := op.use(j)
	if err == nil {
		spec, err = op.ResolveSecrets(ctx, spec)
	}
	if err != nil {
		return nil, err
	}
	list, err := op.tablesOfJob(ctx, spec)
	if err == nil {
		list, err = list.only(j.table)
	}
	if err != nil {
		return nil, err
	}
	found := make([]*MassDeleteGuard, len(list.tables))
	err = list.each(ctx, func(ctx context.Context, i int, t *openRun) (err error) {
		if t.table.Refusal == "" || len(list.tables) == 1 { // otherwise it has no run
			found[i], err = t.readGuard(ctx)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, g := range found {
		if g != nil && !g.IsSynced && isAllowed != nil && *isAllowed {
			return nil, usageError("allow mass deletes", "check the target, or sync it first", "%s has no record of a sync", g.Target)
		}
	}
	err = list.each(ctx, func(ctx context.Context, i int, t *openRun) error {
		if isAllowed == nil || found[i] == nil || found[i].IsAllowed == *isAllowed {
			return nil
		}
		found[i].IsAllowed = *isAllowed
		return t.withSyncTarget(func(target tablesync.Target, _ plugins.SyncInfo) error {
			return target.AllowMassDeletes(ctx, *isAllowed)
		})
	})
	if err != nil {
		return nil, err
	}
	for _, g := range found {
		if g != nil {
			guards = append(guards, *g)
		}
	}
	if guards == nil {
		return nil, usageError("job "+j.Name, "only a sync has a guard against mass deletes", "it syncs none of these tables")
	}
	return guards, nil
}

// readGuard returns nil for a table that is not synced by its job.
func (r *openRun) readGuard(ctx context.Context) (guard *MassDeleteGuard, _ error) {
	err := r.withSyncTarget(func(target tablesync.Target, info plugins.SyncInfo) error {
		settings, err := tablesync.SettingsOf(r.spec, r.op.Registry)
		if err != nil {
			return err
		}
		stored, err := target.MassDeletes(ctx)
		guard = &MassDeleteGuard{Table: r.table.Name, Target: cmp.Or(r.table.Target, info.Name), IsAllowed: stored.AreAllowed,
			IsAllowedByJob: settings.AllowMassDelete, IsSynced: stored.HasRecord}
		return err
	})
	return guard, err
}

// withSyncTarget calls use only if the job syncs its table.
func (r *openRun) withSyncTarget(use func(tablesync.Target, plugins.SyncInfo) error) (err error) {
	if r.specErr != nil {
		return r.specErr
	}
	writer, err := r.spec.NewWriter(r.op.Registry, "mass-delete", nil, r.op.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	info := plugins.TargetInfoOf(writer).Sync
	if target, ok := tablesync.TargetOf(writer); ok && info.IsOn {
		return use(target, info)
	}
	return nil
}
