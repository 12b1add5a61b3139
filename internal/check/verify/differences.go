package verify

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// part is a unit, or the whole run if the target does not show which row belongs to which
// unit.
type part struct {
	units []int // indexes in Options.Units
	// target visits the rows that the target has.
	target func(context.Context, visit) error
	// settled is the method Settled of a plugins.RunReader; nil if values are compared
	// unchanged.
	settled func(*plugins.Batch) *plugins.Batch
}

// visit is called with each row and its hash.
type visit func(b *plugins.Batch, row int, hash uint64)

// To save memory, findDifferences first compares sums of buckets, which are the upper
// bits of a hash. It counts single rows only in buckets that differ, at most in
// maxBuckets of them.
const (
	bucketBits = 16
	maxBuckets = 64
)

func bucketOf(hash uint64) uint64 { return hash >> (64 - bucketBits) }

// findDifferences adds up to most rows that differ to the mismatch. It reads source and
// target three times: to find the buckets that differ, to count their rows, and to get the
// values of the rows.
func (o Options) findDifferences(ctx context.Context, p part, m *Mismatch, most int) {
	var missing int64
	compare := func(source, target visit) (err error) {
		if missing, err = o.visitSource(ctx, p, source); err != nil || m.Cause != "" {
			return err
		}
		return p.target(ctx, target)
	}
	sums := make([]uint64, 1<<bucketBits)
	err := compare(func(_ *plugins.Batch, _ int, hash uint64) { sums[bucketOf(hash)] += hash },
		func(_ *plugins.Batch, _ int, hash uint64) { sums[bucketOf(hash)] -= hash })
	suspect := make([]bool, len(sums))
	for i, left := 0, maxBuckets; i < len(sums) && left > 0; i++ {
		if sums[i] != 0 {
			suspect[i] = true
			left--
		}
	}
	surplus := make(map[uint64]int64) // by hash: rows in the source minus rows in the target
	count := func(by int64) visit {
		return func(_ *plugins.Batch, _ int, hash uint64) {
			if suspect[bucketOf(hash)] {
				surplus[hash] += by
			}
		}
	}
	if err == nil {
		err = compare(count(1), count(-1))
	}
	if err != nil {
		m.Unexplained = err.Error()
		return
	}
	dirty, read := int64(0), int64(0)
	for _, i := range p.units {
		dirty, read = dirty+o.Units[i].Counters.RowsDirty, read+o.Units[i].Counters.RowsRead
	}
	switch {
	case missing > 0:
		m.Unexplained = fmt.Sprintf("the source has changed: %d of %d rows are missing there now", missing, read)
	case dirty > 0:
		m.Unexplained = fmt.Sprintf("%d dirty rows may be among the rows of the source", dirty)
	}
	show := func(in string, sign int64) visit {
		return func(b *plugins.Batch, row int, hash uint64) {
			if surplus[hash]*sign <= 0 || len(m.Rows) >= most {
				return
			}
			surplus[hash] -= sign
			m.Rows = append(m.Rows, Difference{In: in, Row: plugins.RawOf(o.Plan.Target, b.Columns, row)})
		}
	}
	if err := compare(show("source", 1), show("target", -1)); err != nil {
		m.Unexplained = err.Error()
	}
}

// visitSource visits the rows that the source has now, converted to the columns of the
// target. It skips rows that do not fit. missing is the number of rows that the run had
// read and that are no longer there.
func (o Options) visitSource(ctx context.Context, p part, v visit) (missing int64, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, o.Plan, nil)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	zone, err := time.LoadLocation(o.Spec.Setting.Zone)
	if err != nil {
		return 0, err
	}
	for _, i := range p.units {
		split, err := o.splitOf(i)
		if err != nil {
			return 0, err
		}
		w := rowReader{columns: o.Plan.ColumnsOf(split.ID), settled: p.settled, visit: v}
		if w.convert, err = special.NewBatchConverter(w.columns, o.Plan.Target, plugins.Setup{Zone: zone}); err != nil {
			return 0, err
		}
		w.left = o.Units[i].Counters.RowsRead
		if err := w.readSplit(ctx, reader, split, o.start(i)); err != nil {
			return 0, err
		}
		missing += w.left
	}
	return missing, nil
}
