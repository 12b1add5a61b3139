package sqlread

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.RowSelector = (*Reader)(nil)

// SelectRows implements plugins.RowSelector. It adds the selection to the job's condition.
func (r *Reader) SelectRows(ctx context.Context, s plugins.RowSelection) (_ []plugins.Split, isSelected bool, _ error) {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return nil, false, err
	}
	if r.jobWhere == nil {
		r.jobWhere = new(r.Job.Where)
	}
	condition, err := r.conditionOf(ctx, s)
	if err != nil {
		return nil, false, err
	}
	r.Job.Where = both(condition, *r.jobWhere)
	if len(r.Job.Endpoints) == 1 && len(r.Job.Endpoints[0].Tables) == 1 {
		return []plugins.Split{{Label: "the selected rows", Rows: -1, Data: []byte("{}")}}, condition != "", nil
	}
	splits, err := r.Splits(ctx, 1)
	return splits, condition != "", err
}

// SkipEmptyRows lets the server leave out the rows in which all of some columns are NULL, if the job reads one table.
func (r *Reader) SkipEmptyRows(ctx context.Context, columns []int) error {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return err
	}
	if len(r.Job.Endpoints) != 1 || len(r.Job.Endpoints[0].Tables) != 1 {
		return nil
	}
	origins := r.Job.Origins(Split{}, r.Setup.Columns)
	var conditions []string
	for _, i := range columns {
		if origins[i] == "" {
			return nil
		}
		conditions = append(conditions, "NOT ("+r.Job.Quote(origins[i])+" IS NULL)")
	}
	r.Job.Where = both("("+strings.Join(conditions, " OR ")+")", r.Job.Where)
	return nil
}

// conditionOf returns the SQL of a selection; "" if the server might miss some of its rows.
func (r *Reader) conditionOf(ctx context.Context, s plugins.RowSelection) (string, error) {
	if len(s.Columns) == 0 {
		return "", nil
	}
	origins := r.Job.Origins(Split{}, r.Setup.Columns)
	var columns []KeyColumn
	var key rowkey.Key
	for n, i := range s.Columns {
		c := r.Setup.Columns[i]
		if origins[i] == "" || !r.canSearch(c) {
			return "", nil
		}
		columns = append(columns, KeyColumn{Name: origins[i], Kind: c.Kind})
		key = append(key, rowkey.KeyColumn{Index: n, Scale: c.Scale})
	}
	keys := make([]string, s.Values.Rows)
	for row := range keys {
		keys[row] = string(key.Append(nil, s.Values, row))
	}
	columns, err := r.markLossy(ctx, columns)
	if err != nil {
		return "", err
	}
	return r.Job.OneOf(columns, keys), nil
}

// canSearch reports whether the literal of a value that was read finds that value again.
func (r *Reader) canSearch(c plugins.Column) bool {
	if c.Bits != 0 || c.Untyped || c.Tagged || c.SourceType == "money" {
		return false
	}
	switch c.Kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindString, plugins.KindBytes:
		return true
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		return !r.Job.TimesAreText
	}
	return false
}

// both joins a condition of weft with one of the job, which may end in a comment. Each may be empty.
func both(own, job string) string {
	if own == "" || job == "" {
		return own + job
	}
	return own + " AND (" + job + "\n)"
}
