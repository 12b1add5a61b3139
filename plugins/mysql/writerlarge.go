package mysql

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// A statement must be smaller than max_allowed_packet. Binary values take twice their size in SQL
// text, but not in a prepared statement. LOAD DATA is streamed, so the limit applies only to each
// value.

// findLarge finds rows that are too large for INSERT. It refuses them if LOAD DATA is unavailable.
func (s *sender) findLarge(b *plugins.Batch) {
	s.large = s.large[:0]
	if b.BytesRead < int64(s.maxPacket)/4 && b.Rows > 1 {
		return
	}
	for i := range b.Rows {
		if s.Refused(i) || s.sizeOf(b, i) < s.maxPacket {
			continue
		}
		if size := s.statementSize(b, i); size >= s.maxPacket {
			s.large = append(s.large, largeRow{int32(i), size})
		}
	}
	if !s.canLoad || !s.tableInfo.transactional || s.IsStreamed {
		s.refuseLarge(s.large...)
		s.large = s.large[:0]
	}
}

// largeRow is a row that no INSERT can hold.
type largeRow struct {
	index int32
	size  int
}

func (s *sender) refuseLarge(rows ...largeRow) {
	for _, r := range rows {
		s.Refuse(plugins.RowError{Index: int(r.index), Code: plugins.RowTooLarge,
			Cause: fmt.Sprintf("the row takes a statement of %d bytes, and the server's max_allowed_packet is %d", r.size, s.maxPacket)})
	}
}

// statementSize is the size of the smallest INSERT that holds row i.
func (s *sender) statementSize(b *plugins.Batch, i int) int {
	if !s.noPrepare && len(s.columns) <= maxParameters {
		s.packet = s.appendExecute(s.packet[:0], preparedInsert{}, b, []int32{int32(i)})
		return len(s.packet)
	}
	head, tail := s.insertSQL()
	size := len("\x03()") + len(head) + len(tail) + len(s.columns) - 1
	for c := range s.columns {
		size += len(s.columns[c].appendLiteral(nil, &b.Columns[s.columns[c].batchIndex], i))
	}
	return size
}

// loadLarge sends a batch with rows that no INSERT can hold. Each of them has its own LOAD DATA, so
// that the fault of another row does not make it dirty.
func (s *sender) loadLarge(ctx context.Context, b *plugins.Batch, rows []int32) error {
	from := 0
	for at, row := range rows {
		n := slices.IndexFunc(s.large, func(r largeRow) bool { return r.index == row })
		if n < 0 {
			continue
		}
		if err := s.insertAll(ctx, b, rows[from:at]); err != nil {
			return err
		}
		from = at + 1
		if err := s.loadAll(ctx, b, rows[at:from]); err != nil {
			if wire.IsServerError(err, wire.ErrLockWait, wire.ErrDeadlock) || !s.loadRefused(err) {
				return err
			}
			s.refuseLarge(s.large[n])
		}
	}
	return s.insertAll(ctx, b, rows[from:])
}
