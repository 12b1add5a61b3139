package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/internal/tablerun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// applyAll sets the outcome of each staged table.
func (c *Commits) applyAll(ctx context.Context, staged []*member, failed []Failed, mayGrow bool) {
	c.writers.Lock()
	defer c.writers.Unlock()
	slices.SortFunc(staged, func(a, b *member) int { return strings.Compare(a.Spec.TableName(), b.Spec.TableName()) })
	blocked, err := blockedTies(ctx, failed)
	var free [][]*member
	for _, group := range tables.Groups(staged, func(table *member) []string { return table.ties.Names }) {
		obstacle := cmp.Or(err, obstacleOf(group, blocked))
		if obstacle == nil {
			free = append(free, group)
			continue
		}
		for _, table := range group {
			table.outcome = obstacle
			if table.ties.IsNew {
				table.outcome = nil
			}
		}
	}
	for _, joined := range tables.Groups(free, databaseOfLog) {
		c.applyJoined(ctx, joined, mayGrow)
	}
}

// databaseOfLog joins the groups that have changes of the log, by the database of their target.
func databaseOfLog(group []*member) []string {
	if !slices.ContainsFunc(group, (*member).followsLog) {
		return nil
	}
	return []string{group[0].ties.Database}
}

// applyJoined applies groups in one transaction. If the target refuses that, each gets its own, so one cannot stop the others.
func (c *Commits) applyJoined(ctx context.Context, groups [][]*member, mayGrow bool) {
	if len(groups) > 1 {
		all := slices.Concat(groups...)
		err := c.applyTogether(ctx, all, mayGrow)
		isRefused := err != nil && ctx.Err() == nil && !isTriedAgain(err) &&
			!slices.Contains([]plugins.Reason{plugins.ReasonUnreachable, plugins.ReasonTimeout, plugins.ReasonFenced}, plugins.ReasonOf(err))
		if !isRefused {
			setOutcome(all, err)
			return
		}
		c.log.Warn("the tables cannot commit together, so readers may see a part of a transaction: "+err.Error(), "subject", "writer")
	}
	for _, group := range groups {
		var outcome error // a table without foreign keys applies its own changes
		if group[0].hasForeignKeys() {
			outcome = c.applyLinked(ctx, group, mayGrow)
		}
		setOutcome(group, outcome)
	}
}

// isTriedAgain reports whether the same run repeats a group that has failed: with more tables, or with new plans.
func isTriedAgain(err error) bool {
	return errors.Is(err, plugins.ErrGroupIncomplete) || errors.Is(err, tablerun.ErrSourceChanged)
}

func setOutcome(group []*member, outcome error) {
	for _, table := range group {
		table.outcome = outcome
	}
}

// obstacleOf returns why a group must keep its old rows; nil if nothing stops it.
func obstacleOf(group []*member, blocked map[string]Failed) error {
	for _, table := range group {
		if table.hasLeft {
			return errStopped
		}
		for _, tie := range table.ties.Names {
			if failed, ok := blocked[tie]; ok {
				return &plugins.Error{Class: plugins.Fatal, Reason: failed.Reason, Hint: "correct that table, and sync again",
					Err: fmt.Errorf("%w, because foreign keys link it to %s, which has not succeeded: %s", job.ErrLinked, failed.Spec.TableName(), failed.Cause)}
			}
		}
	}
	return nil
}

// blockedTies returns the failed tables by the names of their plugins.Ties.
func blockedTies(ctx context.Context, failed []Failed) (map[string]Failed, error) {
	blocked := map[string]Failed{}
	for _, table := range failed {
		ties, err := tiesOf(ctx, table.Table)
		if err != nil && (plugins.ClassOf(err) == plugins.Transient || plugins.ReasonOf(err) == plugins.ReasonAuth) {
			return nil, err
		}
		// After any other error the table has no usable target, so no foreign key leads to it.
		for _, tie := range ties.Names {
			blocked[tie] = table
		}
	}
	return blocked, nil
}

func tiesOf(ctx context.Context, t tablerun.Table) (ties plugins.Ties, err error) {
	writer, err := t.Spec.NewWriter(t.Registry, t.ID, nil, t.Log)
	if err != nil {
		return ties, err
	}
	defer job.Close("writer", writer, &err)
	if target := abilities.OfWriter(writer).GroupCommitter; target != nil {
		err = retry.Call(ctx, step.PlanDeadline, "look up the foreign keys of the target", func(ctx context.Context) (err error) {
			ties, err = target.Ties(ctx)
			return err
		})
	}
	return ties, err
}

// applyTogether applies the changes of some tables in one transaction.
func (c *Commits) applyTogether(ctx context.Context, members []*member, mayGrow bool) error {
	rows := new(source)
	group := plugins.Group{Source: rows, MayGrow: mayGrow}
	for _, table := range members {
		rows.tables = append(rows.tables, table.Target)
		group.Members = append(group.Members, table.Writer.Writer) // a plugin may assert the type of its own writers
	}
	group.LaterKeys = c.laterKeysOf(members, rows, mayGrow)
	target := abilities.OfWriter(group.Members[0]).GroupCommitter // it has staged its table
	err := retry.Insist(ctx, c.log, step.LinkDeadline, "apply the changes of linked tables", func(ctx context.Context) (err error) {
		defer job.Close("reader", rows, &err)
		if err := c.host.ConfirmCurrent(ctx); err != nil {
			return err
		}
		return target.ApplyTogether(ctx, group)
	})
	if err == nil || errors.Is(err, plugins.ErrGroupIncomplete) || !tablerun.MayComeFromSchema(plugins.ReasonOf(err)) {
		return err
	}
	if slices.ContainsFunc(members, func(table *member) bool { return table.HasSourceChanged(ctx) }) {
		return fmt.Errorf("%w: %w", tablerun.ErrSourceChanged, err)
	}
	return err
}

// applyLinked applies the changes of tables that foreign keys link.
func (c *Commits) applyLinked(ctx context.Context, members []*member, mayGrow bool) error {
	err := c.applyTogether(ctx, members, mayGrow)
	if err == nil || isTriedAgain(err) {
		return err
	}
	// The next sync must read the rows that this one has left out. One member does that for each list of records.
	isDone := map[string]bool{}
	for _, table := range members {
		if !table.Sync.ReadsOnlyChanges() {
			continue
		}
		if list, _ := table.Sync.RecordPlace(); !isDone[list] {
			isDone[list] = true
			err = table.Sync.LinksFailed(ctx, err)
		}
	}
	return err
}
