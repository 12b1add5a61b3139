package jobledger

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
)

// A single file has its ledger in the state folder. A retry with another state folder would take the file for a stranger's.
// So the file carries the entry of its load, where its file system has labels.

// LabelFile follows the commit of a load that would refuse an existing file.
func (t *Target) LabelFile(ctx context.Context, l ledger.Load) {
	keeper := t.writer.ReceiptKeeper
	if keeper == nil || t.IsInTarget || !l.IsNamed || !l.AddsRows() || l.IsIncremental {
		return
	}
	text, err := ledger.Pack(ledger.Load{ID: l.ID, Run: l.Run, Again: l.Again, Mode: l.Mode, Reads: l.Reads, Writes: l.Writes, Local: l.Local,
		FirstTry: l.FirstTry, Planned: l.Planned, Changed: time.Now().UTC(), State: ledger.Committed, Owner: l.Owner, Counters: l.Counters})
	if err == nil {
		err = keeper.LabelFile(ctx, text)
	}
	if err != nil {
		t.Log.Debug("the file has got no label", "err", err)
	}
}

// labelledLoad returns the entry that the file carries, if that has an ID and the state folder lacks it. Otherwise it returns
// nothing. The file is unchanged, so its load is the newest one.
func (t *Target) labelledLoad(ctx context.Context, h *ledger.Head, known []ledger.Load, id string) []ledger.Load {
	keeper := t.writer.ReceiptKeeper
	if keeper == nil || t.IsInTarget || ledger.Newest(known, id) != nil {
		return nil
	}
	var l ledger.Load
	if err := ledger.Unpack(keeper.FileLabel(ctx), &l); err != nil || l.ID != id {
		return nil
	}
	l.Number = h.Number + 1
	return []ledger.Load{l}
}
