package iceberg

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/oldrows"
)

var _ oldrows.PartitionReplacer = (*writer)(nil)

// ReplacedParts implements oldrows.PartitionReplacer. It counts the rows of the data files, also those that delete files hide.
func (w *writer) ReplacedParts(ctx context.Context, newRows map[string]int64) (parts []oldrows.Part, _ error) {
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
	files, err := w.newDataFiles(d.written)
	if err != nil {
		return nil, err
	}
	old := map[string]int64{}
	for _, e := range live {
		if e.Content == contentData && e.spec == d.SpecID {
			old[files.partitionName(e.tuple)] += e.Rows
		}
	}
	for _, name := range slices.Sorted(maps.Keys(newRows)) {
		part := oldrows.Part{Name: w.subject(), NewRows: newRows[name], Expected: old[name],
			Count: func(context.Context, int64) (int64, error) { return old[name], nil }}
		if name != "" {
			part.Name = "partition " + name + " of " + part.Name
		}
		parts = append(parts, part)
	}
	return parts, nil
}
