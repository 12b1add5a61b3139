package commit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// noteReadBack says that the units have been compared. After later operations a receiver may take the files away.
const noteReadBack = "read-back"

// mostReaders limits the memory of the master, in which each reader holds a stripe or row group.
const mostReaders = 4

// readBack compares the units that could not be read when they were sealed.
func readBack(ctx context.Context, o Options) error {
	target := abilities.OfWriter(o.Committer).Rereader
	if target == nil {
		return nil
	}
	if isDone, err := o.Folder.Notebook().Has(ctx, noteReadBack); isDone || err != nil {
		return err
	}
	if o.Begins != nil {
		o.Begins(plugins.Op{IsLong: true})
	}
	o.Log.Info("reading the target back")
	group, reading := errgroup.WithContext(ctx)
	group.SetLimit(min(max(2, runtime.GOMAXPROCS(0)), mostReaders))
	for unit := range o.Units {
		group.Go(func() error {
			what := fmt.Sprintf("verify unit %d of split %d", unit.Sequence, unit.Split)
			return retry.Insist(reading, o.Log, applyDeadline, what, func(ctx context.Context) error { return compare(ctx, o, target, unit, what) })
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if err := o.Folder.Notebook().Add(ctx, noteReadBack); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

func compare(ctx context.Context, o Options, target plugins.Rereader, unit plugins.Manifest, what string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	rows, hash, err := plugins.RereadHash(ctx, target, unit, o.Plan.Target)
	switch {
	case errors.Is(err, plugins.ErrNotReadable): // the result of the run says why
		return nil
	case err != nil:
		return fmt.Errorf("%s: %w", what, err)
	case rows == unit.Counters.RowsWritten && hash == unit.Hash:
		return nil
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Op: what,
		Err: fmt.Errorf("%d rows with the sum %016x were written, %d rows with the sum %016x are read back",
			unit.Counters.RowsWritten, unit.Hash, rows, hash)}).
		WithAdvice(remedy.Hint("the new files are in the target, but no old file was deleted and no location was switched; remove the new files, and submit the job %s",
			remedy.Resubmit))
}
