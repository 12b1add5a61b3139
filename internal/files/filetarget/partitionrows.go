package filetarget

import (
	"context"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// CountByPartition returns how many rows a Router would write into each partition. It writes nothing.
func CountByPartition(ctx context.Context, format fileformat.Format, p Partitioner, a plugins.Attempt, rows plugins.RowBatches) (map[string]int64, error) {
	converter, err := format.NewEncoder(a)
	if err != nil {
		return nil, err
	}
	counts := map[string]int64{}
	var refused plugins.Refusals
	err = rows(ctx, func(b *plugins.Batch) error {
		refused.Reset(b.Rows)
		converter.Begin(b, &refused)
		p.Begin(b)
		for row := range b.Rows {
			if refused.Has(row) {
				continue
			}
			group, err := p.Group(b, row, &refused)
			if err != nil {
				return err
			}
			if !refused.Has(row) {
				counts[group.Partition]++
			}
		}
		return nil
	})
	return counts, err
}
