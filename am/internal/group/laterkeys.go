package group

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// laterKeysOf returns plugins.Group.LaterKeys; nil unless a sync by log has compared one of some linked tables.
func (c *Commits) laterKeysOf(members []*member, rows *source, mayGrow bool) func(context.Context) ([]*plugins.Batch, error) {
	var compared []string
	for _, table := range members {
		plan := table.Plan
		if !c.source.IsSync() || table.ties.IsNew || plan.SchemaChanges != nil && plan.SchemaChanges.IsRebuilt { // a swap is no part of the transaction
			return nil
		}
		if !plan.IsByLog && table.hasForeignKeys() {
			compared = append(compared, table.Spec.TableName())
		}
	}
	if compared == nil {
		return nil
	}
	return func(ctx context.Context) ([]*plugins.Batch, error) {
		if err := rows.turnTo(ctx, 0); err != nil || rows.snapshot.Token == "" { // the snapshot precedes the end of the log
			return nil, err
		}
		changes, err := c.source.LaterChanges(ctx, compared)
		if err != nil || len(changes) == 0 {
			return nil, err
		}
		keys := make([]*plugins.Batch, len(members))
		for name, ofTable := range changes {
			at := slices.IndexFunc(members, func(table *member) bool { return table.Spec.TableName() == name })
			if at < 0 && mayGrow {
				return nil, plugins.ErrGroupIncomplete
			} else if at < 0 {
				return nil, nil
			}
			if keys[at], err = members[at].keysOf(ctx, ofTable); keys[at] == nil {
				return nil, err
			}
		}
		return keys, nil
	}
}

// keysOf returns the keys of some changes of the table; nil if the log cannot tell them.
func (t *member) keysOf(ctx context.Context, changes []cdc.Change) (_ *plugins.Batch, err error) {
	plan := *t.Plan
	plan.Logged = new(changelog.ChangePlan)
	columns := plan.Columns
	if plan.Source != nil {
		columns = plan.Source
	}
	for _, name := range t.Sync.KeyInSource() {
		plan.Logged.Key = append(plan.Logged.Key, slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name }))
	}
	if plan.Logged.Key == nil {
		return nil, nil
	}
	reader, err := t.NewReader(&plan)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	decoder := abilities.OfReader(reader).Changes // the plan asks for it
	keys, err := decoder.Load(ctx, changes, nil)
	if errors.Is(err, cdc.ErrIncomplete) {
		return nil, nil
	}
	return keys, err
}
