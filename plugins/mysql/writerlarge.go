package mysql

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// A statement must be smaller than max_allowed_packet. Binary values take twice their size in SQL
// text, but not in a prepared statement. LOAD DATA is streamed, so the limit applies only to each
// value.

// findLarge finds rows that are too large for INSERT. It refuses them if LOAD DATA is unavailable.
func (w *sender) findLarge(b *plugins.Batch) {
	w.large = w.large[:0]
	if b.BytesRead < int64(w.maxPacket)/4 && b.Rows > 1 {
		return
	}
	for i := range b.Rows {
		if w.Refused(i) || w.sizeOf(b, i) < w.maxPacket {
			continue
		}
		if size := w.statementSize(b, i); size >= w.maxPacket {
			w.large = append(w.large, largeRow{int32(i), size})
		}
	}
	if !w.canLoad || !w.tableInfo.safe {
		w.refuseLarge(w.large...)
		w.large = w.large[:0]
	}
}

// largeRow is a row that no INSERT can hold.
type largeRow struct {
	index int32
	size  int
}

func (w *sender) refuseLarge(rows ...largeRow) {
	for _, r := range rows {
		w.Refuse(plugins.RowError{Index: int(r.index), Code: plugins.RowTooLarge,
			Cause: fmt.Sprintf("the row takes a statement of %d bytes, and the server's max_allowed_packet is %d", r.size, w.maxPacket)})
	}
}

// statementSize is the size of the smallest INSERT that holds row i.
func (w *sender) statementSize(b *plugins.Batch, i int) int {
	if !w.noPrepare && len(w.columns) <= maxParameters {
		w.packet = w.appendExecute(w.packet[:0], prepared{}, b, []int32{int32(i)})
		return len(w.packet)
	}
	head, tail := w.insertSQL()
	size := len("\x03()") + len(head) + len(tail) + len(w.columns) - 1
	for c := range w.columns {
		size += len(w.columns[c].appendLiteral(nil, &b.Columns[w.columns[c].at], i))
	}
	return size
}

// loadLarge sends a batch with rows that no INSERT can hold. Each of them has its own LOAD DATA, so
// that the fault of another row does not make it dirty.
func (w *sender) loadLarge(ctx context.Context, b *plugins.Batch, rows []int32) error {
	from := 0
	for at, row := range rows {
		n := slices.IndexFunc(w.large, func(r largeRow) bool { return r.index == row })
		if n < 0 {
			continue
		}
		if err := w.insertAll(ctx, b, rows[from:at]); err != nil {
			return err
		}
		from = at + 1
		if err := w.loadAll(ctx, b, rows[at:from]); err != nil {
			if isServerError(err, errLockWait, errDeadlock) || !w.loadRefused(err) {
				return err
			}
			w.refuseLarge(w.large[n])
		}
	}
	return w.insertAll(ctx, b, rows[from:])
}
