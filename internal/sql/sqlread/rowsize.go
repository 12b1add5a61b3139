package sqlread

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// minSplitBytes are worth a split, however few rows they are.
	minSplitBytes = 16 << 20
	// measuredRows is the number of rows whose size stands for that of all.
	measuredRows = 100
)

// minRowsOf returns the least number of rows for a split of a table. It is below MinRows if the rows are large.
func (r *Reader) minRowsOf(t Table) int64 {
	// The only page of a small table says nothing about its rows.
	if t.RowBytes <= 0 || t.Rows >= 0 && t.Rows < 2*minSplitBytes/t.RowBytes {
		return r.MinRows
	}
	return max(min(r.MinRows, minSplitBytes/t.RowBytes), 1)
}

// measureRows returns the average size of the large values that the job reads in the first rows; 0 if unknown.
// It is only an estimate, so the server may refuse the query.
func (r *Reader) measureRows(ctx context.Context, whole Split, t Table) (int64, error) {
	j := r.Job
	read := j.Origins(whole, r.Setup.Columns)
	var lengths, sums []string
	for _, c := range t.Columns {
		function := j.LengthFunction(c)
		isSame := func(name string) bool { return j.SameName(name, c.Name) }
		if function == "" || c.Denied || !j.Column.All() && !slices.ContainsFunc(read, isSame) {
			continue
		}
		alias := "weft_length" + strconv.Itoa(len(lengths))
		lengths = append(lengths, function+"("+j.Quote(c.Name)+") AS "+alias)
		sums = append(sums, "SUM("+alias+")")
	}
	if lengths == nil {
		return 0, nil
	}
	sample := j.Limit("SELECT "+strings.Join(lengths, ", ")+" FROM "+j.FromItem(whole), measuredRows)
	row, err := r.db.QueryRow(ctx, whole.Endpoint, "SELECT COUNT(*), "+strings.Join(sums, ", ")+" FROM ("+sample+") weft_query")
	if err != nil && (ctx.Err() != nil || plugins.ClassOf(r.db.WrapError("", err)) == plugins.Transient) {
		return 0, err
	}
	rows, _ := strconv.ParseInt(firstCell(row), 10, 64)
	if rows == 0 {
		return 0, nil
	}
	var total int64
	for _, cell := range row[1:] {
		bytes, _ := strconv.ParseInt(sqlconn.Text(cell), 10, 64) // NULL counts as 0
		total += bytes
	}
	return total / rows, nil
}
