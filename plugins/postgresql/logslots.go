package postgresql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

var _ changelog.SlotKeeper = (*Reader)(nil)

// Slots implements changelog.SlotKeeper.
func (r *Reader) Slots(ctx context.Context) ([]changelog.Slot, error) {
	rows, err := (&changeLog{reader: r}).query(ctx, "SELECT slot_name, CASE WHEN active THEN 'active' WHEN "+isSlotLost+" THEN 'lost' ELSE 'idle' END, "+
		"pg_current_wal_lsn() - restart_lsn FROM pg_replication_slots s WHERE database = current_database() ORDER BY 1")
	slots := make([]changelog.Slot, len(rows))
	for i, row := range rows {
		sqlconn.Scan(row, &slots[i].Name, &slots[i].State, &slots[i].RetainedBytes)
	}
	return slots, err
}

// DropSlot implements changelog.SlotKeeper.
func (r *Reader) DropSlot(ctx context.Context, name string) error {
	return (&changeLog{reader: r}).scan(ctx, "SELECT pg_drop_replication_slot("+sqltext.QuoteText(name)+")")
}
