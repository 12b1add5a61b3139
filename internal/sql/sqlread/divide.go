package sqlread

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Divider = (*Reader)(nil)

// sampledRows is the number of rows after a position that show how dense the key is, and how many rows the job's
// condition selects.
const sampledRows = 2000

// rest is a split after a position.
type rest struct {
	Split
	*indexProber
}

// restOf returns nil unless the split is read in the order of an index that the table still has.
func (r *Reader) restOf(ctx context.Context, split plugins.Split, at plugins.Position) (*rest, error) {
	s, after, err := r.Job.ParseSplit(split, at)
	if err != nil || !s.Ordered || len(after) == 0 || len(r.Job.Endpoints[s.Endpoint].Queries) > 0 {
		return nil, err
	}
	table := r.Job.Endpoints[s.Endpoint].Tables[s.Table]
	t, err := r.db.DescribeTable(ctx, s.Endpoint, table)
	key := r.Job.keyOf(t, r.Job.SplitPk)
	if err != nil || !key.Indexed || !slices.Equal(key.Columns, s.Key) {
		return nil, err
	}
	s.Low, s.After = nil, after
	return &rest{s, &indexProber{db: r.db, sql: r.Job.SQL, endpoint: s.Endpoint, table: table, key: key, after: after, high: s.High}}, nil
}

// RowsAfter implements plugins.Divider. The job's condition is applied only to a sample, because it may need a scan.
func (r *Reader) RowsAfter(ctx context.Context, split plugins.Split, at plugins.Position, _ int64) (int64, error) {
	left, err := r.restOf(ctx, split, at)
	var rows int64
	if left != nil {
		rows, err = left.selectedRows(ctx, r.Job.Where)
	}
	return rows, r.db.WrapError("estimate the rest of "+split.String(), err)
}

// selectedRows estimates the rows that satisfy a condition; -1 if unknown.
func (s *rest) selectedRows(ctx context.Context, condition string) (int64, error) {
	rows, share, err := s.count(ctx, condition)
	if rows <= 0 {
		return rows, err
	}
	return int64(math.Ceil(float64(rows) * share)), err
}

// count estimates all rows, and which share of them satisfies a condition. rows is -1 if unknown.
func (s *rest) count(ctx context.Context, condition string) (rows int64, share float64, err error) {
	selected, end := "1", "0"
	if strings.TrimSpace(condition) != "" {
		selected = "CASE WHEN " + sqltext.Parenthesize(condition) + " THEN 1 ELSE 0 END"
	}
	list := selected + " AS weft_selected"
	if s.isNumbered() {
		list, end = list+", "+s.key.Expressions[0]+" AS weft_key", s.sql.KeyText(s.Key[0].Kind, "MAX(weft_key)")
	}
	sample := s.sql.Limit("SELECT "+list+" FROM "+s.from()+where(s.limits(Range{}))+" ORDER BY "+s.sql.OrderBy(s.Key, "", ""), sampledRows)
	row, err := s.db.QueryRow(ctx, s.endpoint, "SELECT COUNT(*), SUM(weft_selected), "+end+" FROM ("+sample+") weft_query")
	if err != nil || len(row) < 3 {
		return 0, 0, err
	}
	rows, _ = strconv.ParseInt(sqlconn.Text(row[0]), 10, 64)
	matches, _ := strconv.ParseFloat(sqlconn.Text(row[1]), 64)
	if share = max(matches, 1) / float64(max(rows, 1)); rows < sampledRows {
		return rows, share, nil
	}
	if rows, err = s.Estimate(ctx, Range{}); err == nil && rows < sampledRows {
		rows = -1
	}
	if err != nil || !s.isNumbered() {
		return rows, share, err
	}
	_, last, err := s.MinMax(ctx)
	if err != nil || last == nil {
		return 0, 0, err
	}
	switch all, sampled := s.distanceTo(last[0]), s.distanceTo(sqlconn.Text(row[2])); {
	case all <= 0 || sampled <= 0:
	case rows < 0:
		rows = int64(min(all/sampled*sampledRows, 1<<60))
	default:
		rows = int64(min(float64(rows), all))
	}
	return rows, share, nil
}

// isNumbered reports whether the key is one integer.
func (s *rest) isNumbered() bool {
	return len(s.Key) == 1 && (s.Key[0].Kind == plugins.KindInt64 || s.Key[0].Kind == plugins.KindUint64)
}

// distanceTo returns how far a key of one integer lies after the position; 0 if it is no integer.
func (s *rest) distanceTo(key string) float64 {
	from, to := keyToInt(s.Key[0].Kind, s.After[0]), keyToInt(s.Key[0].Kind, key)
	if from == nil || to == nil {
		return 0
	}
	distance, _ := new(big.Int).Sub(to, from).Float64()
	return distance
}

// Divide implements plugins.Divider by look-ups in the index. The first part begins after the position, and the last
// one ends where the split does.
func (r *Reader) Divide(ctx context.Context, split plugins.Split, at plugins.Position, want int) (list []plugins.Split, _ error) {
	left, err := r.restOf(ctx, split, at)
	var parts []Split
	if left != nil {
		parts, err = left.cut(ctx, want)
	}
	if err != nil {
		return nil, r.db.WrapError("divide "+split.String(), err)
	}
	for _, part := range parts {
		data, err := json.Marshal(part)
		if err != nil {
			return nil, fmt.Errorf("describe split: %w", err)
		}
		list = append(list, plugins.Split{Label: r.Job.label(part, r.Job.sourceCount() > 1 || part.Name != ""), Rows: -1, Data: data})
	}
	return list, nil
}

// cut returns the parts. The server confirms that each has a row. That proves that their boundaries ascend as the
// server compares them, so no two parts overlap.
func (s *rest) cut(ctx context.Context, want int) ([]Split, error) {
	rows, _, err := s.count(ctx, "")
	if err != nil {
		return nil, err
	}
	chunks, err := ChunkByProbing(ctx, s, s.Key, ChunkOptions{Chunks: want, Rows: rows, MinRows: 1, Probes: 4 * want})
	if err != nil {
		return nil, err
	}
	parts := []Split{s.Split}
	for _, c := range chunks[1:] {
		if slices.ContainsFunc(c.Low, func(value string) bool { return !utf8.ValidString(value) }) { // JSON would change it
			continue
		}
		last := &parts[len(parts)-1]
		hasRows, err := s.hasRow(ctx, Range{Low: last.Low, High: c.Low})
		if hasRows {
			hasRows, err = s.hasRow(ctx, Range{Low: c.Low})
		}
		if err != nil {
			return nil, err
		}
		if hasRows {
			next := s.Split
			last.High, next.After, next.Low = c.Low, nil, c.Low
			parts = append(parts, next)
		}
	}
	return parts, nil
}

// SeekBoundary implements Prober. A guess that the server refuses, such as a letter that it cannot store, is no error.
func (s *rest) SeekBoundary(ctx context.Context, after, guess, upTo Tuple) (key, before Tuple, err error) {
	key, before, err = s.indexProber.SeekBoundary(ctx, after, guess, upTo)
	if err != nil && ctx.Err() == nil && plugins.ClassOf(s.db.WrapError("", err)) != plugins.Transient {
		return nil, nil, nil
	}
	return key, before, err
}

// hasRow reports whether a range has a row. An open end is that of the rest.
func (s *rest) hasRow(ctx context.Context, r Range) (bool, error) {
	key, err := s.firstKey(ctx, s.keySelectList(), where(s.limits(r)), "")
	return key != nil, err
}
