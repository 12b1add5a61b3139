package main

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/plugins"
)

// prefill does the work of a first generation without master and umbilical: it plans, and seals and journals the
// splits that the case wants done. So a short run has the journal and the files of a long one.
func (all *workers) prefill(ctx context.Context) error {
	spec, log := all.scenario.spec(), slog.New(slog.DiscardHandler)
	journal, _, err := checkpoint.Open(ctx, all.folder, "prefill")
	if err != nil {
		return err
	}
	made, err := plan.Make(ctx, plan.Options{Spec: spec, Run: runID, Registry: all.registry, Log: log})
	if err != nil {
		return err
	}
	p := made.Plan
	p.Created = time.Now().UTC()
	writer, err := spec.NewWriter(all.registry, runID, p, log)
	if err != nil {
		return err
	}
	target, _ := plugins.As[plugins.Committer](writer)
	err = errors.Join(all.folder.PutPlan(ctx, p), target.Prepare(ctx), target.Fence(ctx, 1, nil), journal.Append(ctx, checkpoint.Record{Prepared: true}))
	const unitsPerFile = 200
	for splits := range slices.Chunk(p.Splits[:all.scenario.Done], unitsPerFile) {
		var records []checkpoint.Record
		for _, split := range splits {
			_, openErr := writer.Open(ctx, plugins.Attempt{Run: runID, Generation: 1, Split: split, Number: 1})
			if err = errors.Join(err, openErr); err != nil {
				return err
			}
			err = writer.Write(ctx, &plugins.Batch{Rows: 1})
			manifest, sealErr := writer.Seal(ctx, unitOf(split))
			records, err = append(records, checkpoint.Record{Unit: &manifest}), errors.Join(err, sealErr)
		}
		err = errors.Join(err, journal.Append(ctx, records...))
	}
	return errors.Join(err, writer.Close(), journal.Close())
}
