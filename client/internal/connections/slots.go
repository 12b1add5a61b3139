package connections

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// ReplicationSlots lists those of a database. where is that of [connect.Tables].
func ReplicationSlots(ctx context.Context, env *operation.Env, where string) (slots []changelog.Slot, err error) {
	err = withSlots(ctx, env, where, func(_ changelog.SlotKeeper, found []changelog.Slot) error {
		slots = found
		return nil
	})
	return slots, err
}

// DropReplicationSlot removes a slot of a database. The next sync that needs it creates it again, and compares.
func DropReplicationSlot(ctx context.Context, env *operation.Env, where, name string) error {
	return withSlots(ctx, env, where, func(keeper changelog.SlotKeeper, found []changelog.Slot) error {
		if !slices.ContainsFunc(found, func(s changelog.Slot) bool { return s.Name == name }) {
			return apierror.Usage("--drop", "without this flag, weft slots lists them", "the database has no slot %q", name)
		}
		return keeper.DropSlot(ctx, name)
	})
}

func withSlots(ctx context.Context, env *operation.Env, where string, use func(changelog.SlotKeeper, []changelog.Slot) error) (err error) {
	op := env.Begin("")
	defer op.End(&err)
	l, err := connect.FindTables(op, where)
	if err != nil {
		return err
	}
	open, err := connect.OpenReader(ctx, op, cmp.Or(l.Name, location.Role(l.Side)), jobtext.Format(l.Object(), ""), nil)
	if err != nil {
		return err
	}
	one, err := outline.SpecOf(op, open, &tables.Assigned{Label: "any", Table: plugins.Table{Name: "any"}}) // a reader needs one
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
		return l.Refuse("", "only PostgreSQL has replication slots")
	}
	found, err := keeper.Slots(ctx)
	if err != nil {
		return l.ExplainLogin(err)
	}
	return use(keeper, found)
}
