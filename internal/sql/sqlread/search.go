package sqlread

import (
	"context"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
)

var _ rowsync.Searcher = (*Reader)(nil)

// Narrow implements rowsync.Searcher. The reader selects only Setup.Columns anyway.
func (r *Reader) Narrow(_ context.Context, s rowsync.Search) error {
	condition := s.Condition(r.Job.Quote)
	if s.KeepsPart {
		condition = both(condition, r.Job.Where)
	}
	r.Job.Where = condition
	return nil
}
