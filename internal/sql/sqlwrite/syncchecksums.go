package sqlwrite

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/plugins"
)

var _ sqlsum.SyncTarget = (*Writer)(nil)

// ChecksumOptions implements sqlsum.SyncTarget. It returns sqlsum.ErrReadRows if the rows might change between now and
// Prepare, which keeps other runs out.
func (w *Writer) ChecksumOptions(ctx context.Context, written []plugins.Column) (o sqlsum.Options, _ io.Closer, _ error) {
	p, err := w.tablePlan()
	if err != nil {
		return o, nil, err
	}
	if p == nil || p.ComparedKey == nil || p.changesTable() || len(w.Config.PreSQL) > 0 {
		return o, nil, fmt.Errorf("%w: the table has no key, or the run changes it first", sqlsum.ErrReadRows)
	}
	if !w.System.Merger.HasChecksums {
		return o, nil, fmt.Errorf("%w: the target is neither MySQL, MariaDB nor PostgreSQL", sqlsum.ErrReadRows)
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return o, nil, err
	}
	others, err := w.otherRuns(ctx, s)
	if err != nil {
		return o, nil, w.System.WrapError("prepare the checksums", err)
	}
	if len(others) > 0 {
		return o, nil, fmt.Errorf("%w: another run may still change the table", sqlsum.ErrReadRows)
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return o, nil, w.System.WrapError("prepare the checksums", err)
	}
	a := plugins.Attempt{Columns: w.Setup.Columns, Target: written}
	_, sent, err := w.columnsOf(t, a)
	if err != nil {
		return o, nil, err
	}
	columns := writtenColumns(sent, a)
	target, err := w.readTarget(ctx, t, columns, p.ComparedKey)
	if err != nil {
		return o, nil, err
	}
	o.Target = target.reader.(sqlread.SchemaLister).Shared()
	if w.MarkColumn() != "" {
		o.Live = target.isLive
	}
	key := keyOf([][]string{p.ComparedKey}, columns)
	for _, i := range key {
		o.Key = append(o.Key, sqlsum.Pair{sent[i].BatchIndex, i})
	}
	mark, _ := t.Column(w.MarkColumn()) // it is NULL in each live row
	for i, c := range columns {
		if !slices.Contains(key, i) && c.Name != mark.Name {
			o.Values = append(o.Values, sqlsum.Pair{sent[i].BatchIndex, i})
		}
	}
	return o, target.reader, nil
}

// LimitToSpans implements sqlsum.SyncTarget.
func (w *Writer) LimitToSpans(key []sqlread.KeyColumn, spans []sqlread.Span) {
	w.spans = &syncSpans{key: key, list: spans}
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
