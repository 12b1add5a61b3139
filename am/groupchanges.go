package am

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/am/internal/feed/logsync"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// laterKeysOf returns plugins.Group.LaterKeys; nil unless a sync by log has compared one of some linked tables.
func (m *Master) laterKeysOf(members []*stagedTable, source *groupSource, mayGrow bool) func(context.Context) ([]*plugins.Batch, error) {
	sync, ok := m.follower.(*logsync.Sync)
	var compared []string
	for _, table := range members {
		plan := table.master.plan
		if !ok || m.tables == nil || table.ties.IsNew || plan.SchemaChanges != nil && plan.SchemaChanges.IsRebuilt { // a swap is no part of the transaction
			return nil
		}
		if !plan.IsByLog && len(table.ties.Names) > 0 {
			compared = append(compared, table.master.o.Spec.TableName())
		}
	}
	if compared == nil {
		return nil
	}
	return func(ctx context.Context) ([]*plugins.Batch, error) {
		if err := source.turnTo(ctx, 0); err != nil || source.view.Token == "" { // the view precedes the end of the log
			return nil, err
		}
		changes, err := sync.LaterChanges(ctx, m.window, compared)
		if err != nil || len(changes) == 0 {
			return nil, err
		}
		keys := make([]*plugins.Batch, len(members))
		for name, ofTable := range changes {
			at := slices.IndexFunc(members, func(table *stagedTable) bool { return table.master.o.Spec.TableName() == name })
			if at < 0 && mayGrow {
				return nil, plugins.ErrGroupIncomplete
			} else if at < 0 {
				return nil, nil
			}
			if keys[at], err = members[at].master.keysOf(ctx, ofTable); keys[at] == nil {
				return nil, err
			}
		}
		return keys, nil
	}
}

// keysOf returns the keys of some changes of the table; nil if the log cannot tell them.
func (m *Master) keysOf(ctx context.Context, changes []cdc.Change) (_ *plugins.Batch, err error) {
	plan := *m.plan
	plan.Logged = new(changelog.ChangePlan)
	columns := plan.Columns
	if plan.Source != nil {
		columns = plan.Source
	}
	for _, name := range m.syncRun.KeyInSource() {
		plan.Logged.Key = append(plan.Logged.Key, slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name }))
	}
	if plan.Logged.Key == nil {
		return nil, nil
	}
	reader, err := m.o.Spec.NewReader(m.o.Registry, m.o.Run, &plan, m.o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	mirror, _ := plugins.As[*changelog.ChangeReader](reader) // the plan asks for it
	keys, err := mirror.Load(ctx, changes, nil)
	if errors.Is(err, cdc.ErrIncomplete) {
		return nil, nil
	}
	return keys, err
}
