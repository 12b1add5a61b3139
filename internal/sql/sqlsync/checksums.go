package sqlsync

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/plugins"
)

// ChecksumOptions implements sqlsum.SyncTarget. It returns sqlsum.ErrReadRows if the rows might change between now and
// Prepare, which keeps other runs out.
func (sy *Syncer) ChecksumOptions(ctx context.Context, written []plugins.Column) (o sqlsum.Options, _ io.Closer, _ error) {
	p, err := sy.migrator.LoadPlan()
	if err != nil {
		return o, nil, err
	}
	if p == nil || p.ComparedKey == nil || p.ChangesTable() || len(sy.Config.PreSQL) > 0 {
		return o, nil, fmt.Errorf("%w: the table has no key, or the run changes it first", sqlsum.ErrReadRows)
	}
	if !sy.System.Merger.HasChecksums {
		return o, nil, fmt.Errorf("%w: the target is neither MySQL, MariaDB nor PostgreSQL", sqlsum.ErrReadRows)
	}
	s, err := sy.db.Connect(ctx)
	if err != nil {
		return o, nil, err
	}
	others, err := sy.db.OtherRuns(ctx, s)
	if err != nil {
		return o, nil, sy.System.WrapError("prepare the checksums", err)
	}
	if len(others) > 0 {
		return o, nil, fmt.Errorf("%w: another run may still change the table", sqlsum.ErrReadRows)
	}
	t, err := s.DescribeTable(ctx, sy.Target)
	if err != nil {
		return o, nil, sy.System.WrapError("prepare the checksums", err)
	}
	a := plugins.Attempt{Columns: sy.Setup.Columns, Target: written}
	_, sent, err := sy.writer.ColumnsOf(t, a)
	if err != nil {
		return o, nil, err
	}
	columns := sqllookup.WrittenColumns(sent, a)
	target, err := sqllookup.ReadTarget(ctx, sy.writer, t, columns, p.ComparedKey)
	if err != nil {
		return o, nil, err
	}
	o.Target = target.Reader.(sqlread.SchemaLister).Shared()
	if sy.MarkColumn() != "" {
		o.Live = target.IsLive
	}
	key := sqldb.KeyOf([][]string{p.ComparedKey}, columns)
	for _, i := range key {
		o.Key = append(o.Key, sqlsum.Pair{sent[i].BatchIndex, i})
	}
	mark, _ := t.Column(sy.MarkColumn()) // it is NULL in each live row
	for i, c := range columns {
		if !slices.Contains(key, i) && c.Name != mark.Name {
			o.Values = append(o.Values, sqlsum.Pair{sent[i].BatchIndex, i})
		}
	}
	return o, target.Reader, nil
}

// LimitToSpans implements sqlsum.SyncTarget.
func (sy *Syncer) LimitToSpans(key []sqlread.KeyColumn, spans []sqlread.Span) {
	sy.spans = &syncSpans{key: key, list: spans}
}

// syncSpans are the key ranges of the target that may differ from the source.
type syncSpans struct {
	key  []sqlread.KeyColumn
	list []sqlread.Span
}

// conditions returns those that select the spans one after the other. A nil s stands for the whole table.
func (s *syncSpans) conditions(sql sqlread.SQL) (conditions []string) {
	if s == nil {
		return []string{"1 = 1"}
	}
	for spans := range slices.Chunk(s.list, sqlread.SpansPerQuery) {
		conditions = append(conditions, sql.InSpans(s.key, spans...))
	}
	return conditions
}
