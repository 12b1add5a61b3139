package kafka

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/plugins"
)

// Check implements plugins.Checker. It names the fields that the first records lack, because a misspelt one is only NULL.
func (r *reader) Check(ctx context.Context) []plugins.Finding {
	found := r.session.Check(ctx)
	if found[0].Severity != plugins.OK || len(r.config.Column) == 0 || r.Format == formatText {
		return found
	}
	columns, b, err := r.firstRows(ctx)
	if err != nil { // the run reports it, if it lasts
		return found
	}
	isField := func(c plugins.Column) bool { return !isOfRecord(c) }
	return append(found, fieldpath.WarnOfMissing(columns, b, isField, "records of "+r.subject())...)
}

func (r *reader) firstRows(ctx context.Context) ([]plugins.Column, *plugins.Batch, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	columns, err := r.Describe(ctx)
	if err != nil {
		return nil, nil, err
	}
	sample := newReader(r.config, plugins.Setup{Columns: columns, Zone: r.setup.Zone, MaxRowBytes: r.setup.MaxRowBytes})
	defer sample.Close()
	splits, err := sample.Splits(ctx, 1)
	if len(splits) == 0 {
		return nil, nil, err
	}
	if err := sample.Open(ctx, splits[0], ""); err != nil {
		return nil, nil, err
	}
	b := plugins.NewBatch(columns)
	return columns, b, sample.Read(ctx, b)
}
