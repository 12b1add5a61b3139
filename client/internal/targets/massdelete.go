package targets

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// The permission for mass deletes is an answer in the ledger of the target. The record of a sync has it too, because a stream
// reads no ledger. Either of them lifts the guard of a sync.

// MassDeleteGuard says whether a run may delete most rows of one table.
type MassDeleteGuard struct {
	// Table is set for a job with many tables. Target names the table, the index or the folder that the job writes.
	Table  string `json:"table,omitempty"`
	Target string `json:"target"`
	// IsAllowed says that the target has the permission of `weft mass-delete allow`.
	IsAllowed bool `json:"allowed"`
	// IsAllowedByJob says that the job has sync.allowMassDelete for the table, which needs no permission.
	IsAllowedByJob bool `json:"allowed_by_job"`
	// IsSynced is false until the target has the record of a sync.
	IsSynced bool `json:"synced"`
}

// MassDeleteGuards describes the selected tables from which a job removes rows; see [jobload.Job.WithTable]. It changes nothing.
func MassDeleteGuards(ctx context.Context, env *operation.Env, j *jobload.Job) ([]MassDeleteGuard, error) {
	return changeGuards(ctx, env, j, nil)
}

// AllowMassDeletes lets each later run delete any number of rows in the selected tables, also one that is running. The
// target keeps that permission. With isAllowed false, it takes the permission back.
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
	found := make([]*guardState, len(list.List))
	err = op.WithRoot(ctx, operation.Place{Backend: operation.Local}, func(root checkpoint.Root) error {
		err := list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) (err error) {
			if t.Table.Refusal == "" || len(list.List) == 1 { // otherwise it has no run
				found[i], err = readGuard(ctx, t, root)
			}
			return err
		})
		if err != nil || isAllowed == nil {
			return err
		}
		for _, g := range found {
			if g != nil && !g.IsSynced && !g.hasLedger && *isAllowed {
				return apierror.Usage("allow mass deletes", "check the target, or load it first", "%s has no record of a sync, and no ledger", g.Target)
			}
		}
		return list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
			if found[i] == nil {
				return nil
			}
			return found[i].set(ctx, t, root, *isAllowed, env.UserName())
		})
	})
	if err != nil {
		return nil, err
	}
	for _, g := range found {
		if g != nil {
			guards = append(guards, g.MassDeleteGuard)
		}
	}
	if guards == nil {
		return nil, apierror.Usage("job "+j.Name, "only a job that syncs or replaces has a guard against mass deletes", "it removes no rows from these tables")
	}
	return guards, nil
}

// guardState says where a table has its permission, or could have it.
type guardState struct {
	MassDeleteGuard
	isInRecord, isInLedger bool
	hasLedger              bool
}

// readGuard describes the guard of one table; nil for a table from which its job removes no rows.
func readGuard(ctx context.Context, r *openrun.Run, root checkpoint.Root) (*guardState, error) {
	g := &guardState{MassDeleteGuard: MassDeleteGuard{Table: r.Table.Name}}
	isGuarded := false
	err := withWriter(r, func(writer plugins.Writer) error {
		info := plugins.TargetInfoOf(writer)
		isGuarded = info.Sync.IsOn || info.Removal.Extent != ""
		if target, ok := tablesync.TargetOf(writer); ok && info.Sync.IsOn {
			settings, err := tablesync.SettingsOf(r.Spec, r.Op.Registry)
			if err != nil {
				return err
			}
			stored, err := target.MassDeletes(ctx)
			if err != nil {
				return err
			}
			g.isInRecord, g.IsSynced, g.IsAllowedByJob = stored.AreAllowed, stored.HasRecord, settings.AllowMassDelete
		}
		g.Target = cmp.Or(r.Table.Target, info.Sync.Name, info.Target.Name)
		return nil
	})
	if !isGuarded || err != nil {
		return nil, err
	}
	err = withLedger(ctx, r, root, func(t *jobledger.Target) error {
		head, err := t.Read(ctx)
		if err == nil {
			g.hasLedger, g.isInLedger = head.Number > 0, head.AllowsMassDeletes()
		}
		return err
	})
	g.IsAllowed = g.isInRecord || g.isInLedger
	return g, err
}

// set gives the permission, or takes it back wherever it is.
func (g *guardState) set(ctx context.Context, r *openrun.Run, root checkpoint.Root, isAllowed bool, by string) error {
	g.IsAllowed = isAllowed
	if g.IsSynced && g.isInRecord != isAllowed {
		if err := AllowInRecord(ctx, r, isAllowed); err != nil {
			return err
		}
	}
	if !g.hasLedger || g.isInLedger == isAllowed {
		return nil
	}
	return withLedger(ctx, r, root, func(t *jobledger.Target) error {
		if isAllowed {
			return t.PutAnswer(ctx, question.MassDelete.About("").Choose(question.Always), by)
		}
		return t.Ledger().Update(ctx, func(h *ledger.Head) error {
			h.RevokeMassDeletes()
			return nil
		})
	})
}

// AllowInRecord sets the permission in the record of a sync. It does nothing if the job is no sync, or the table has no record.
func AllowInRecord(ctx context.Context, r *openrun.Run, isAllowed bool) error {
	return withWriter(r, func(writer plugins.Writer) error {
		target, ok := tablesync.TargetOf(writer)
		if !ok || !plugins.TargetInfoOf(writer).Sync.IsOn {
			return nil
		}
		if stored, err := target.MassDeletes(ctx); !stored.HasRecord || err != nil {
			return err
		}
		return target.AllowMassDeletes(ctx, isAllowed)
	})
}

// guardCall stands for a run id, which the writer and the ledger need.
const guardCall = "mass-delete"

func withWriter(r *openrun.Run, use func(plugins.Writer) error) (err error) {
	if r.SpecErr != nil {
		return r.SpecErr
	}
	writer, err := r.Spec.NewWriter(r.Op.Registry, guardCall, nil, r.Op.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	return use(writer)
}

func withLedger(ctx context.Context, r *openrun.Run, root checkpoint.Root, use func(*jobledger.Target) error) error {
	return jobledger.With(ctx, jobledger.Options{Spec: r.Spec, Registry: r.Op.Registry, Run: guardCall, Root: root, Log: r.Op.Log}, use)
}
