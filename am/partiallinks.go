package am

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// linkSucceeded adds the foreign keys between the complete tables of a run that fails. A resumed run adds the others.
func (m *Master) linkSucceeded(ctx context.Context) {
	if m.tables.halted != "" {
		return
	}
	var complete []job.Table
	for i, result := range m.tables.summary.tables {
		if result.State == job.StateSucceeded {
			complete = append(complete, m.tables.list.Tables[i])
		}
	}
	writerOf := m.o.Spec.WritersBySource(m.o.Registry, complete)
	for _, table := range slices.DeleteFunc(slices.Clone(complete), m.isIdle) {
		err := m.withLinkerOf(table, func(target plugins.TableLinker) error {
			if !target.Links() { // this saves reading the plan
				return nil
			}
			return m.linkCreated(ctx, table, writerOf)
		})
		if err != nil {
			m.o.Log.Warn("a foreign key is missing: "+err.Error(), "table", table.Name, "hint", "correct the cause before you resume the run")
		}
		if reason := plugins.ReasonOf(err); ctx.Err() != nil || reason == plugins.ReasonUnreachable || reason == plugins.ReasonFenced {
			return
		}
	}
}

func (m *Master) linkCreated(ctx context.Context, table job.Table, writerOf func(schema, table string) plugins.Config) error {
	one, err := m.tableMaster(table, &loan{lender: m})
	if err != nil {
		return err
	}
	if one.plan, err = one.folder.Plan(ctx); err != nil {
		return err
	}
	return one.withLinker(func(writer plugins.TableLinker) error {
		target, ok := plugins.As[plugins.CreatedLinker](writer)
		if !ok {
			return nil
		}
		return retry.Call(ctx, linkDeadline, "add foreign keys", func(ctx context.Context) error {
			if err := m.confirmCurrent(ctx); err != nil {
				return err
			}
			return one.syncRun.Link(ctx, func() error { return target.LinkCreated(ctx, writerOf) })
		})
	})
}

// linkFollowers does for the tables of a sync by log what a run that succeeds does at its end, so that they can join the
// stream beside a table that keeps failing. It returns those for which that is not possible yet.
func (m *Master) linkFollowers(ctx context.Context) (unlinked []string) {
	if !m.tables.followsLog || m.tables.halted != "" {
		return nil
	}
	hasFailed := map[string]bool{}
	var complete []job.Table
	for i, table := range m.tables.list.Tables {
		if m.tables.summary.tables[i].State != job.StateSucceeded {
			for _, source := range table.Sources {
				hasFailed[source.Name] = true
			}
		} else if !m.isIdle(table) {
			complete = append(complete, table)
		}
	}
	for _, table := range complete {
		if err := m.linkBeside(ctx, table, hasFailed); err != nil {
			m.o.Log.Info("the table stays outside of the stream", "table", table.Name, "why", err)
			unlinked = append(unlinked, table.Name)
		}
	}
	return unlinked
}

func (m *Master) linkBeside(ctx context.Context, table job.Table, hasFailed map[string]bool) error {
	plan, err := m.folder.Table(job.TableRun(m.o.Run, table.Name)).PlanWithoutSplits(ctx)
	if err != nil {
		return err
	}
	links := false
	err = m.withLinkerOf(table, func(target plugins.TableLinker) error {
		links = target.Links()
		if links && plan.Definition != nil && slices.ContainsFunc(plan.Definition.ForeignKeys, func(k plugins.ForeignKey) bool { return hasFailed[k.Table] }) {
			return errors.New("its parent has failed")
		}
		return m.validateKeys(ctx, target)
	})
	if err != nil || !links {
		return err
	}
	return m.linkTable(ctx, table)
}
