package diff

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// compareChecksums lets the servers compare key ranges, and limits the first read of o to those that may differ. It
// returns the counts of the other rows. Where checksums are impossible or slower, it leaves o as it is.
func compareChecksums(ctx context.Context, sides [2]tableread.Table, o *rowdiff.Options) (proved rowdiff.Counts, err error) {
	var readers [2]*sqlread.Reader
	for i, side := range sides {
		if !hasStoredRows(side) {
			return proved, nil
		}
		var reader plugins.Reader
		if reader, err = side.NewReader(); err != nil {
			return proved, err
		}
		defer job.Close("reader", reader, &err)
		shared := abilities.OfReader(reader).SQL
		if shared == nil {
			return proved, nil
		}
		readers[i] = shared.Shared()
	}
	source, target := sides[rowdiff.Source], sides[rowdiff.Target]
	options := sqlsum.Options{Source: readers[rowdiff.Source], Target: readers[rowdiff.Target], Key: storedPairs(source, o.Key), Values: storedPairs(source, o.Values)}
	if o.Mark >= 0 {
		options.Live = options.Target.Job.Quote(target.Columns[o.Mark].Name) + " IS NULL"
	}
	comparison, err := sqlsum.Open(ctx, options)
	var found sqlsum.Differences
	if err == nil {
		found, err = comparison.Differences(ctx)
	}
	if errors.Is(err, sqlsum.ErrReadRows) {
		return proved, nil
	} else if err != nil {
		return proved, err
	}
	for i, side := range sides {
		o.Sides[i].ReadUnproved = readerOfSplits(side, comparison.Splits(i, found.Spans))
	}
	return rowdiff.Counts{Equal: found.EqualRows, Ignored: found.MarkedRows}, nil
}

// hasStoredRows reports whether a side delivers its rows as its server has them, apart from dropped and renamed columns.
// A lowered maxRowBytes asks to refuse rows, which only a reader does.
func hasStoredRows(s tableread.Table) bool {
	if s.Sketch == nil {
		return false
	}
	spec := s.Options.Spec
	if spec.Setting.Limit > 0 || spec.Setting.CurrentRows || spec.Setting.MaxRowBytes < siteconf.New().Job.MaxRowBytes {
		return false
	}
	if program := s.Sketch.Program; program != nil {
		for i := range program.Columns {
			if program.IsComputed(i) {
				return false
			}
		}
	}
	return !slices.ContainsFunc(spec.Transforms, func(step transform.Step) bool { return step.Where != "" || step.Transformer != nil })
}

// storedPairs locates the source's columns of some pairs before the transforms.
func storedPairs(s tableread.Table, pairs []rowdiff.Pair) (stored []sqlsum.Pair) {
	for _, p := range pairs {
		if s.Sketch.Program != nil {
			p[rowdiff.Source] = s.Sketch.Program.SourceOf(p[rowdiff.Source])
		}
		stored = append(stored, sqlsum.Pair(p))
	}
	return stored
}

// readerOfSplits returns the function that reads some splits of a side.
func readerOfSplits(s tableread.Table, splits []plugins.Split) rowdiff.ReadFunc {
	return func(ctx context.Context, visit func(*plugins.Batch) error) (err error) {
		reader, err := s.NewReader()
		if err != nil {
			return err
		}
		defer job.Close("reader", reader, &err)
		return s.Sketch.ReadSplits(ctx, reader, splits, visit)
	}
}
