package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// ReplicationSlot makes PostgreSQL keep its log for one job, or for another program.
type ReplicationSlot = changelog.Slot

// ReplicationSlots lists those of a database. where is that of [Client.Tables].
func (c *Client) ReplicationSlots(ctx context.Context, where string) (slots []ReplicationSlot, err error) {
	err = c.withSlots(ctx, where, func(_ changelog.SlotKeeper, found []ReplicationSlot) error {
		slots = found
		return nil
	})
	return slots, err
}

// DropReplicationSlot removes a slot of a database. The next sync that needs it creates it again, and compares.
func (c *Client) DropReplicationSlot(ctx context.Context, where, name string) error {
	return c.withSlots(ctx, where, func(keeper changelog.SlotKeeper, found []ReplicationSlot) error {
		if !slices.ContainsFunc(found, func(s ReplicationSlot) bool { return s.Name == name }) {
			return usageError("--drop", "without this flag, weft slots lists them", "the database has no slot %q", name)
		}
		return keeper.DropSlot(ctx, name)
	})
}

func (c *Client) withSlots(ctx context.Context, where string, use func(changelog.SlotKeeper, []ReplicationSlot) error) (err error) {
	op := c.begin("")
	defer op.end(&err)
	l, err := op.findTables(where)
	if err != nil {
		return err
	}
	open, err := op.openReader(ctx, cmp.Or(l.name, role(l.side)), jobText(l.object(), ""), nil)
	if err != nil {
		return err
	}
	one, err := op.specOf(open, &SourceTable{Label: "any", Table: plugins.Table{Name: "any"}}) // a reader needs one
	if err != nil {
		return err
	}
	reader, err := one.NewReader(op.Registry, "slots", nil, op.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	keeper := abilities.OfReader(reader).SlotKeeper
	if keeper == nil {
		return l.refuse("", "only PostgreSQL has replication slots")
	}
	found, err := keeper.Slots(ctx)
	if err != nil {
		return l.explainLogin(err)
	}
	return use(keeper, found)
}
