package sqlwrite

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// A unique key keeps a run from doubling the rows of an unfinished one. But the run then fails halfway, and the rows of both
// are mixed. Equal settings do not prove that it will, because the source may have other rows by now. So the writer reads
// some rows of its run, and looks for their keys in the table.

// Limits of that search.
const (
	probedSplits  = 16
	probedBatches = 8 // of each split
	probeTime     = 30 * time.Second
)

// probedSource is the plugins.Setup.Source of a job.
type probedSource interface {
	NewReader() (plugins.Reader, error)
	DirtyRowsAllowed() int64
}

// failsOnKeysOf reports whether this run has keys that the table has already, and does not allow as many dirty rows as an
// unfinished run has written. It is false without a plan, and if the source cannot be read.
func (w *Writer) failsOnKeysOf(ctx context.Context, s sqldb.Session, run string, committed committedRows) bool {
	source, canProbe := w.Setup.Source.(probedSource)
	if !canProbe || committed.sample == nil || !committed.sample.Unique || w.Config.SkipExisting || source.DirtyRowsAllowed() < 0 {
		return false
	}
	if allowed := source.DirtyRowsAllowed(); allowed > 0 {
		units, _, err := w.DB.Checkpoints().Of(run).CommittedUnits(ctx, s)
		if err != nil || sqldb.RowsWritten(units) <= allowed {
			return false
		}
	}
	keys := newSampler(&w.System.Dialect, nil, w.Setup.Target, committed.sample)
	if len(keys.batchIndexes) == 0 || len(w.Setup.Columns) != len(w.Setup.Target) || slices.ContainsFunc(keys.batchIndexes, w.mayShiftTime) {
		return false
	}
	isTaken, err := probeRows(ctx, source, w.Setup.Columns, func(b *plugins.Batch) bool {
		isTaken, _ := w.findSampledRow(ctx, s, keys.likelyTaken(b), nil)
		return isTaken
	})
	if err != nil {
		w.Setup.Log.Debug("look for the keys of an unfinished run in the source", "run", run, "err", err)
	}
	return isTaken
}

// mayShiftTime reports whether the conversion of a column may apply a time zone. The source then does not show the key.
func (w *Writer) mayShiftTime(column int) bool {
	from, to := w.Setup.Columns[column].Kind, w.Setup.Target[column].Kind
	return from != to && (from == plugins.KindTimestamp || to == plugins.KindTimestamp)
}

// likelyTaken returns the keys of a batch that are worth a look-up: the first, the last, and those of the stored sample.
func (s *sampler) likelyTaken(b *plugins.Batch) *sqldb.Sample {
	some := &sqldb.Sample{Columns: s.stored.Columns, Unique: true}
	for i := range b.Rows {
		row := s.row(b, i)
		isSame := func(stored []*string) bool {
			return slices.EqualFunc(stored, row, func(x, y *string) bool { return x != nil && *x == *y })
		}
		if row != nil && (i == 0 || i == b.Rows-1 || slices.ContainsFunc(s.stored.Rows, isSame)) {
			some.Rows = append(some.Rows, row)
		}
	}
	some.Rows = downsample(some.Rows, maxSampleRows)
	return some
}

// probeRows reports whether a test holds for one of the first batches of some splits.
func probeRows(ctx context.Context, source probedSource, columns []plugins.Column, test func(*plugins.Batch) bool) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	reader, err := source.NewReader()
	if err != nil {
		return false, err
	}
	defer func() { _ = reader.Close() }() // its rows are not written
	splits := []plugins.Split{{Label: "everything", Rows: -1}}
	if splitter, ok := plugins.As[plugins.Splitter](reader); ok {
		if splits, err = splitter.Splits(ctx, probedSplits); err != nil {
			return false, err
		}
	}
	b := plugins.NewBatch(columns)
	count := min(len(splits), probedSplits)
	for n := range count {
		err = reader.Open(ctx, splits[n*len(splits)/count], "")
		for batches := 0; err == nil && batches < probedBatches; batches++ {
			b.Reset(columns)
			if err = reader.Read(ctx, b); err == nil && test(b) {
				return true, nil
			}
		}
		if err != nil && err != io.EOF {
			return false, err
		}
	}
	return false, nil
}
