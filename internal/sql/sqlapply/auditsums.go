package sqlapply

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

var _ changelog.RangeSummer = (*auditedTable)(nil)

// OpenSums implements changelog.RangeSummer.
func (t *auditedTable) OpenSums(ctx context.Context, o changelog.SumOptions) (_ changelog.RangeSums, err error) {
	w := t.writer
	source, ok := o.Source.(sqlread.SharedReader)
	if !ok {
		return nil, nil
	}
	sums := sqlsum.Options{Source: source.Shared(), Key: make([]sqlsum.Pair, len(t.key.Columns)), IsMeasured: o.IsFaster}
	for i, c := range t.compared {
		origin, isPlain := o.Origins[c.BatchIndex]
		switch at := slices.Index(t.key.Columns, c.BatchIndex); {
		case strings.EqualFold(c.Name, w.Config.Sync.MarkColumn()): // only live rows are compared
		case !isPlain:
			return nil, nil
		case at >= 0:
			sums.Key[at] = sqlsum.Pair{origin, i}
		default:
			sums.Values = append(sums.Values, sqlsum.Pair{origin, i})
		}
	}
	if t.summed, err = sqllookup.ReadTarget(ctx, w, t.table, sqllookup.WrittenColumns(t.compared, t.inserts.load.Attempt), w.Migrator.Plan.ComparedKey); err != nil {
		return nil, err
	}
	sums.Target, sums.Live = t.summed.Reader.(sqlread.SchemaLister).Shared(), t.summed.IsLive
	comparison, err := sqlsum.Open(ctx, sums)
	if errors.Is(err, sqlsum.ErrReadRows) {
		t.closeSums()
		return nil, nil
	}
	return rangeSums{comparison, len(sums.Key)}, err
}

func (t *auditedTable) closeSums() {
	if t.summed != nil {
		_ = t.summed.Reader.Close() // it has only read
	}
	t.summed = nil
}

// rangeSums implements changelog.RangeSums.
type rangeSums struct {
	comparison *sqlsum.Comparison
	keyColumns int
}

// Next implements changelog.RangeSums.
func (s rangeSums) Next(ctx context.Context, after plugins.Position, rows int) (_ *changelog.EqualRange, err error) {
	var start sqlread.Tuple
	if after != "" {
		if start, err = sqlread.ParsePosition(after, s.keyColumns); err != nil {
			return nil, err
		}
	}
	step, err := s.comparison.Next(ctx, start, rows)
	switch {
	case errors.Is(err, sqlsum.ErrReadRows):
		return nil, nil
	case err != nil || !step.IsEqual:
		return nil, err
	case step.Last == nil:
		return &changelog.EqualRange{Rows: step.Rows}, nil
	}
	end, err := sqlread.FormatPosition(step.Last)
	return &changelog.EqualRange{Rows: step.Rows, End: end, LastKey: string(rowkey.JoinKey(step.Last...))}, err
}
