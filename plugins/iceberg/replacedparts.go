package iceberg

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/run/oldrows"
	"github.com/weft-hadoop/weft/plugins"
)

var _ oldrows.PartitionReplacer = (*writer)(nil)

// ReplacedParts implements oldrows.PartitionReplacer. It counts the rows of the data files, also those that delete files hide.
func (w *writer) ReplacedParts(ctx context.Context, a plugins.Attempt, rows plugins.RowBatches) (parts []oldrows.Part, _ error) {
	if w.survey.UUID == "" { // the run creates the table
		return nil, nil
	}
	if err := w.load(ctx); err != nil {
		return nil, err
	}
	d := w.design
	live, err := w.liveFiles(ctx, d.metadata, d.snapshot(d.Current))
	if err != nil {
		return nil, err
	}
	old := map[string]int64{}
	for _, e := range live {
		if e.Content == contentData && e.spec == d.SpecID {
			old[e.tuple] += e.Rows
		}
	}
	files, err := w.newDataFiles(d.written)
	if err != nil {
		return nil, err
	}
	counts, err := filetarget.CountByPartition(ctx, w.format(), files, a, rows)
	for _, tuple := range slices.Sorted(maps.Keys(counts)) {
		part := oldrows.Part{Name: w.subject(), NewRows: counts[tuple], Count: func(context.Context, int64) (int64, error) { return old[tuple], nil }}
		if tuple != "" {
			part.Name = "partition " + files.partitionName(tuple) + " of " + part.Name
		}
		parts = append(parts, part)
	}
	return parts, err
}
