package restart

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A ledger may not know a run whose job has no job.Start. Only the run folders tell that one such run has overtaken
// another one.

// unrecordedRun is another run of the job that has the same writer, and no entry in a ledger.
type unrecordedRun struct {
	id             string
	hasOtherSource bool
}

func (n *NewStart) unrecordedRunsOfTarget(ctx context.Context, at operation.Place) (others []unrecordedRun, _ error) {
	stored, err := n.Folder.Spec(ctx)
	if err != nil {
		return nil, err
	}
	reader, writer, err := maskedSidesOf(ctx, n.Folder, stored)
	if err != nil {
		return nil, err
	}
	runs, err := operation.RunsInRoot(ctx, n.root, at, func(other *job.Spec) bool {
		return other.Name == stored.Name && route.IsSame(other, stored) && !other.Start.HasLedger()
	})
	for _, run := range runs {
		otherReader, otherWriter, err := maskedSidesOf(ctx, n.root.Run(run.ID), run.Spec)
		if err == nil && run.ID != n.ID && otherWriter == writer { // a damaged folder belongs to no job
			others = append(others, unrecordedRun{id: run.ID, hasOtherSource: otherReader != reader})
		}
	}
	return others, err
}

// maskedSidesOf returns the reader and the writer of a stored job without their passwords. Each run encrypts those with its own
// key, together with the URL that has them.
func maskedSidesOf(ctx context.Context, folder checkpoint.Folder, stored *job.Spec) (reader, writer string, _ error) {
	key, err := folder.Key(ctx)
	if err != nil {
		return "", "", err
	}
	open, _, err := job.Decrypt(stored, key)
	if err != nil {
		return "", "", err
	}
	masked := open.Masked()
	readerJSON, readerErr := json.Marshal(masked.Reader)
	writerJSON, writerErr := json.Marshal(masked.Writer)
	return string(readerJSON), string(writerJSON), errors.Join(readerErr, writerErr)
}

// unrecordedLoads returns the entries that the committed ones of these runs would have for a table.
func unrecordedLoads(ctx context.Context, listRuns func() ([]unrecordedRun, error), t *openrun.Run, own ledger.Request) (loads []ledger.Load, _ error) {
	if t.Spec.Start.HasLedger() || len(own.Respects) == 0 {
		return nil, nil
	}
	runs, err := listRuns()
	if err != nil {
		return nil, err
	}
	replacesAll := slices.Contains(own.Overwrites, ledger.AllRowsOf(own.Part))
	for _, run := range runs {
		same := &openrun.Run{Folder: t.Folder.Root().Run(run.id), IsTable: t.IsTable}
		if t.IsTable {
			same.Folder = same.Folder.Table(job.TableRun(run.id, t.Table.Name))
		}
		plan, err := same.Folder.PlanWithoutSplits(ctx)
		progress, _ := same.Progress(ctx) // a damaged folder proves nothing
		hasCommitted := err == nil && (progress.Succeeded || progress.Committing)
		if !hasCommitted || run.hasOtherSource && !replacesAll { // another source may have had other partitions or keys
			continue
		}
		load := ledger.Load{ID: run.id, Run: run.id, State: ledger.Committed, Mode: own.Mode, Overwrites: own.Overwrites,
			FirstTry: plan.Created, ReadAt: plan.Created, Planned: plan.Created}
		if !run.hasOtherSource {
			load.Reads = own.Reads
		}
		loads = append(loads, load)
	}
	return loads, nil
}

// firstTryOf returns when a stored run was first started; zero if that is unknown.
func firstTryOf(ctx context.Context, folder checkpoint.Folder, stored *job.Spec) time.Time {
	if stored.Start.HasLedger() || stored.Repeats() {
		return stored.Start.FirstTry
	}
	began, err := folder.Began(ctx)
	if err != nil {
		return time.Time{}
	}
	return began.UTC()
}
