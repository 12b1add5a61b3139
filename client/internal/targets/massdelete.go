package targets

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// MassDeleteGuard says whether a sync may delete most rows of one table; see client.MassDeleteGuard.
type MassDeleteGuard struct {
	Table          string
	Target         string
	IsAllowed      bool
	IsAllowedByJob bool
	IsSynced       bool
}

// MassDeleteGuards describes the synced tables that a job has selected.
func MassDeleteGuards(ctx context.Context, env *operation.Env, j *jobload.Job) ([]MassDeleteGuard, error) {
	return changeGuards(ctx, env, j, nil)
}

// AllowMassDeletes lets each later sync delete any number of rows in the selected tables, also one that is running.
func AllowMassDeletes(ctx context.Context, env *operation.Env, j *jobload.Job, isAllowed bool) ([]MassDeleteGuard, error) {
	return changeGuards(ctx, env, j, &isAllowed)
}

// changeGuards describes the guards of the selected tables, and sets them unless isAllowed is nil. It changes no table
// unless it can change all.
func changeGuards(ctx context.Context, env *operation.Env, j *jobload.Job, isAllowed *bool) (guards []MassDeleteGuard, err error) {
	op := env.Begin("")
	defer op.End(&err)
	spec, err := jobload.Use(op, j)
	if err == nil {
		spec, err = op.ResolveSecrets(ctx, spec)
	}
	if err != nil {
		return nil, err
	}
	list, err := openrun.TablesOfJob(ctx, op, spec)
	if err == nil {
		list, err = list.Only(j.Table)
	}
	if err != nil {
		return nil, err
	}
	found := make([]*MassDeleteGuard, len(list.List))
	err = list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) (err error) {
		if t.Table.Refusal == "" || len(list.List) == 1 { // otherwise it has no run
			found[i], err = readGuard(ctx, t)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, g := range found {
		if g != nil && !g.IsSynced && isAllowed != nil && *isAllowed {
			return nil, apierror.Usage("allow mass deletes", "check the target, or sync it first", "%s has no record of a sync", g.Target)
		}
	}
	err = list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		if isAllowed == nil || found[i] == nil || found[i].IsAllowed == *isAllowed {
			return nil
		}
		found[i].IsAllowed = *isAllowed
		return withSyncTarget(t, func(target tablesync.Target, _ plugins.SyncInfo) error {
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
		return nil, apierror.Usage("job "+j.Name, "only a sync has a guard against mass deletes", "it syncs none of these tables")
	}
	return guards, nil
}

// readGuard describes the guard of one table; nil for a table that is not synced by its job.
func readGuard(ctx context.Context, r *openrun.Run) (guard *MassDeleteGuard, _ error) {
	err := withSyncTarget(r, func(target tablesync.Target, info plugins.SyncInfo) error {
		settings, err := tablesync.SettingsOf(r.Spec, r.Op.Registry)
		if err != nil {
			return err
		}
		stored, err := target.MassDeletes(ctx)
		guard = &MassDeleteGuard{Table: r.Table.Name, Target: cmp.Or(r.Table.Target, info.Name), IsAllowed: stored.AreAllowed,
			IsAllowedByJob: settings.AllowMassDelete, IsSynced: stored.HasRecord}
		return err
	})
	return guard, err
}

// withSyncTarget calls use only if the job syncs its table.
func withSyncTarget(r *openrun.Run, use func(tablesync.Target, plugins.SyncInfo) error) (err error) {
	if r.SpecErr != nil {
		return r.SpecErr
	}
	writer, err := r.Spec.NewWriter(r.Op.Registry, "mass-delete", nil, r.Op.Log)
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
