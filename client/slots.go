package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
)

// ReplicationSlot makes PostgreSQL keep its log for one job, or for another program.
type ReplicationSlot = changelog.Slot

// ReplicationSlots lists those of a database. where is that of [Client.Tables].
func (c *Client) ReplicationSlots(ctx context.Context, where string) (slots []ReplicationSlot, err error) {
	slots, err = connections.ReplicationSlots(ctx, c.env, where)
	return slots, exported(err)
}

// DropReplicationSlot removes a slot of a database. The next sync that needs it creates it again, and compares.
func (c *Client) DropReplicationSlot(ctx context.Context, where, name string) error {
	return exported(connections.DropReplicationSlot(ctx, c.env, where, name))
}
