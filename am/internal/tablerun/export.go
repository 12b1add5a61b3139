package tablerun

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// exportDeadline is long, because the source copies all its rows in that time.
	exportDeadline       = 24 * time.Hour
	removeExportDeadline = 10 * time.Minute
)

// export lets the source copy its rows if the splits of a new plan say so, and replaces the splits.
func (r *Run) export(ctx context.Context, plan *job.Plan) error {
	return r.withExporter(plan, func(source plugins.Exporter) error {
		return retry.Insist(ctx, r.Log, exportDeadline, "export the source", func(ctx context.Context) error {
			splits, err := source.Export(ctx, plan.Splits, func(place string) error { return r.Folder.PutExport(ctx, place) })
			if err == nil {
				plan.Splits = splits
			}
			return err
		})
	})
}

// removeExports removes the copies that all generations of a successful run have made.
func (r *Run) removeExports(ctx context.Context) {
	err := r.withExporter(r.plan, func(source plugins.Exporter) error {
		return retry.Call(ctx, removeExportDeadline, "remove the export", func(ctx context.Context) error {
			places, err := r.Folder.Exports(ctx)
			for _, place := range places {
				err = errors.Join(err, source.RemoveExport(ctx, place))
			}
			return err
		})
	})
	if err != nil {
		r.Log.Warn("the export of the source is not removed: "+err.Error(), "subject", "reader", "hint", "weft clean tries again")
	}
}

func (r *Run) withExporter(plan *job.Plan, do func(plugins.Exporter) error) error {
	reader, err := r.Spec.NewReader(r.Registry, r.ID, plan, r.Log)
	if err != nil {
		return err
	}
	defer reader.Close() // it was never opened
	if source := abilities.OfReader(reader).Exporter; source != nil {
		return do(source)
	}
	return nil
}
