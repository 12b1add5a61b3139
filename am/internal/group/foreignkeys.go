package group

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// ForeignKeys adds and validates the foreign keys between the tables of a run, after their runs have ended.
type ForeignKeys struct {
	// Spec is the job of the parent run.
	Spec     *job.Spec
	Registry *plugins.Registry
	Log      *slog.Logger
	Host     Host
	// TableOf returns the job and the folder of one table.
	TableOf func(job.Table) (tablerun.Table, error)
}

// AddAll follows the success of all tables. It yields those of the changed ones whose foreign keys fail. All suspended
// keys are validated first, or they would look missing.
func (k ForeignKeys) AddAll(ctx context.Context, changed []job.Table) iter.Seq2[job.Table, error] {
	return func(yield func(job.Table, error) bool) {
		var linking []job.Table
		validating := parallel.Sweep(ctx, len(changed))
		for _, table := range changed {
			err := k.withLinker(table, nil, func(_ *tablerun.Target, linker plugins.TableLinker) error {
				err := tablesync.LinksFailed(ctx, linker, k.validate(validating, linker))
				if err == nil && linker.Links() {
					linking = append(linking, table)
				}
				return err
			})
			if err != nil && !yield(table, err) {
				return
			}
		}
		for _, table := range linking {
			if err := k.add(ctx, table); err != nil && !yield(table, err) {
				return
			}
		}
	}
}

// IsOutdated reports whether the keys of a synced table may have failed because its schema has changed in the source since
// its plan. The source may have dropped the key that the rows violate.
func (k ForeignKeys) IsOutdated(ctx context.Context, table job.Table, failure error) bool {
	t, err := k.TableOf(table)
	if err != nil || !t.Spec.OnlySyncs() || !tablerun.MayComeFromSchema(plugins.ReasonOf(failure)) {
		return false
	}
	plan, err := t.Folder.PlanWithoutSplits(ctx)
	return err == nil && (&tablerun.Target{Table: t, Plan: plan}).HasSourceChanged(ctx)
}

// AddBetween adds the foreign keys from the changed tables to the succeeded ones, in a run that fails. A resumed run adds
// the others.
func (k ForeignKeys) AddBetween(ctx context.Context, changed, succeeded []job.Table) {
	writerOf := k.Spec.WritersBySource(k.Registry, succeeded)
	for _, table := range changed {
		err := k.withLinker(table, nil, func(_ *tablerun.Target, linker plugins.TableLinker) error {
			if !linker.Links() { // this saves reading the plan
				return nil
			}
			return k.addToCreated(ctx, table, writerOf)
		})
		if err != nil {
			k.Log.Warn("a foreign key is missing: "+err.Error(), "table", table.Name, "hint", "correct the cause before you resume the run")
		}
		if reason := plugins.ReasonOf(err); ctx.Err() != nil || reason == plugins.ReasonUnreachable || reason == plugins.ReasonFenced {
			return
		}
	}
}

// AddForStream validates and adds all foreign keys of the changed tables of a sync by log, so that they can join the stream
// beside a table that keeps failing. It returns the tables for which that is not possible yet.
func (k ForeignKeys) AddForStream(ctx context.Context, changed, failed []job.Table) (unlinked []string) {
	hasFailed := map[string]bool{}
	for _, table := range failed {
		for _, source := range table.Sources {
			hasFailed[source.Name] = true
		}
	}
	for _, table := range changed {
		if err := k.addUnlessParentFailed(ctx, table, hasFailed); err != nil {
			k.Log.Info("the table stays outside of the stream", "table", table.Name, "why", err)
			unlinked = append(unlinked, table.Name)
		}
	}
	return unlinked
}

func (k ForeignKeys) addUnlessParentFailed(ctx context.Context, table job.Table, hasFailed map[string]bool) error {
	plan, err := k.planOf(ctx, table)
	if err != nil {
		return err
	}
	links := false
	err = k.withLinker(table, nil, func(_ *tablerun.Target, linker plugins.TableLinker) error {
		links = linker.Links()
		if links && plan.Definition != nil && slices.ContainsFunc(plan.Definition.ForeignKeys, func(k plugins.ForeignKey) bool { return hasFailed[k.Table] }) {
			return errors.New("its parent has failed")
		}
		return k.validate(ctx, linker)
	})
	if err != nil || !links {
		return err
	}
	return k.add(ctx, table)
}

// add adds the foreign keys that the writer of one table asks for.
func (k ForeignKeys) add(ctx context.Context, table job.Table) error {
	plan, err := k.planOf(ctx, table)
	if err != nil {
		return err
	}
	return k.withLinker(table, plan, func(target *tablerun.Target, linker plugins.TableLinker) error {
		return retry.Insist(ctx, target.Log, step.LinkDeadline, "add foreign keys", func(ctx context.Context) error {
			if err := k.Host.ConfirmCurrent(ctx); err != nil {
				return err
			}
			return target.Sync.Link(ctx, func() error { return linker.Link(ctx, target.Spec.WriterOf) })
		})
	})
}

// addToCreated adds the foreign keys of a table that the run has created, as far as writerOf knows their parents.
func (k ForeignKeys) addToCreated(ctx context.Context, table job.Table, writerOf func(schema, table string) plugins.Config) error {
	plan, err := k.planOf(ctx, table)
	if err != nil {
		return err
	}
	return k.withLinker(table, plan, func(target *tablerun.Target, linker plugins.TableLinker) error {
		created := abilities.OfWriter(linker).CreatedLinker
		if created == nil {
			return nil
		}
		return retry.Call(ctx, step.LinkDeadline, "add foreign keys", func(ctx context.Context) error {
			if err := k.Host.ConfirmCurrent(ctx); err != nil {
				return err
			}
			return target.Sync.Link(ctx, func() error { return created.LinkCreated(ctx, writerOf) })
		})
	})
}

// validate validates the keys that the run of a table has suspended.
func (k ForeignKeys) validate(ctx context.Context, linker plugins.TableLinker) error {
	target := abilities.OfWriter(linker).KeySuspender
	if target == nil {
		return nil
	}
	return retry.Insist(ctx, k.Log, step.LinkDeadline, "validate foreign keys", target.ValidateKeys)
}

func (k ForeignKeys) planOf(ctx context.Context, table job.Table) (*job.Plan, error) {
	t, err := k.TableOf(table)
	if err != nil {
		return nil, err
	}
	return t.Folder.Plan(ctx)
}

// withLinker calls do with a new writer of a table, if that knows foreign keys. plan may be nil.
func (k ForeignKeys) withLinker(table job.Table, plan *job.Plan, do func(*tablerun.Target, plugins.TableLinker) error) (err error) {
	t, err := k.TableOf(table)
	if err != nil {
		return err
	}
	target, err := t.OpenTarget(plan)
	if err != nil {
		return err
	}
	defer job.Close("writer", target.Writer, &err)
	if linker := target.Writer.TableLinker; linker != nil {
		return do(target, linker)
	}
	return nil
}
