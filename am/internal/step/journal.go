package step

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// ManySlots is the number of slots above which a master ticks rarely, and a journal collects more records.
const ManySlots = 100

// appendPause is the least time between two appends in a run with ManySlots. It spares the store and the master.
const appendPause = 50 * time.Millisecond

// Journal is a journal with a queue, through which the loop appends records without blocking.
type Journal struct {
	*checkpoint.Journal
	queued *Queue[queuedRecord]
	// writing has a value while records are between the queue and the store. A mutex would stop the clock of a simulation.
	writing chan struct{}
}

type queuedRecord struct {
	record    checkpoint.Record
	onDurable func()
}

// OpenJournal claims the next generation of a run folder, and returns its stored state.
func OpenJournal(ctx context.Context, folder checkpoint.Folder, owner string) (*Journal, *checkpoint.State, error) {
	journal, state, err := checkpoint.Open(ctx, folder, owner)
	if err != nil {
		return nil, nil, err
	}
	return &Journal{Journal: journal, queued: NewQueue[queuedRecord](), writing: make(chan struct{}, 1)}, state, nil
}

// Reopen claims the next generation. It drops the queued records, because they belong to an outdated plan.
func (j *Journal) Reopen(ctx context.Context, owner string) (*checkpoint.State, error) {
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	j.queued.Take()
	return j.Journal.Reopen(ctx, owner)
}

// Queue leaves a record to WriteQueued. onDurable is called when the record is stored, and may be nil.
func (j *Journal) Queue(record checkpoint.Record, onDurable func()) {
	j.queued.Put(queuedRecord{record, onDurable})
}

// WriteQueued appends all queued records as one file, again and again until ctx ends. If an append fails, it sends
// CannotContinue and returns.
func (j *Journal) WriteQueued(ctx context.Context, slots int, send func(sched.Event)) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-j.queued.Ready():
		}
		began := time.Now()
		if err := j.writeOnce(ctx); err != nil {
			send(sched.CannotContinue{Failure: FailureOf(err)})
			return
		}
		if slots > ManySlots && retry.Sleep(ctx, appendPause-time.Since(began)) != nil {
			return
		}
	}
}

func (j *Journal) writeOnce(ctx context.Context) error {
	j.writing <- struct{}{}
	defer func() { <-j.writing }()
	entries := j.queued.Take()
	if len(entries) == 0 {
		return nil
	}
	records := make([]checkpoint.Record, len(entries))
	for i, e := range entries {
		records[i] = e.record
	}
	if err := j.Append(ctx, records...); err != nil {
		return err
	}
	for _, e := range entries {
		if e.onDurable != nil {
			e.onDurable()
		}
	}
	return nil
}

// StoreResult stores the result of a run, even after ctx has ended. It returns an error that wraps ErrNotCurrent if the
// master was replaced. Any other failure is only logged, because the caller still reports the result.
func (j *Journal) StoreResult(ctx context.Context, spec *job.Spec, log *slog.Logger, r *job.Result) (isStored bool, _ error) {
	ctx, cancel := ShutdownContext(context.WithoutCancel(ctx), spec)
	defer cancel()
	err := j.PutResult(ctx, r)
	if errors.Is(err, checkpoint.ErrFenced) {
		return false, fmt.Errorf("run %s: %w: %w", r.RunID, err, ErrNotCurrent)
	}
	if err != nil {
		log.Error("result not stored", "err", err)
	}
	return err == nil, nil
}
