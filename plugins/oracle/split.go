package oracle

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

var _ sqlread.Cutter = (*reader)(nil)

const (
	// sampledRows is the size of a sample for each piece. Rows come in whole blocks.
	sampledRows = 2000
	// sparsest sets the smallest sample: 1 in this many blocks.
	sparsest = 100_000
)

// Cut implements sqlread.Cutter. The boundaries are quantiles of a sample of the table's blocks.
// That needs no statistics and no privilege on DBA_EXTENTS. The first and the last range are
// open, so a bad sample loses no row.
func (r *reader) Cut(ctx context.Context, end int, t sqlconn.Table, key sqlread.TableKey, _ int64, pieces int) ([]sqlread.Piece, error) {
	from, rows, err := r.sample(ctx, end, t, sampledRows*pieces)
	if pieces = min(pieces, rows/int(r.MinRows)); err != nil || pieces < 2 {
		return []sqlread.Piece{{Rows: int64(rows)}}, err
	}
	var inner, outer []string
	for i, c := range key.Columns {
		alias := "k" + strconv.Itoa(i)
		inner, outer = append(inner, key.Values[i]+" "+alias), append(outer, textSQL(c.Kind, alias))
	}
	bounds, err := r.Ask(end)(ctx, fmt.Sprintf("SELECT %s FROM (SELECT %s, ROW_NUMBER() OVER (ORDER BY %s) place, COUNT(*) OVER () total FROM %s WHERE %s IS NOT NULL) "+
		"WHERE place > 1 AND MOD(place - 1, CEIL(total / %d)) = 0 ORDER BY place",
		strings.Join(outer, ", "), strings.Join(inner, ", "), strings.Join(key.Values, ", "), from, key.Values[0], pieces))
	var boundaries []sqlread.Tuple
	for _, row := range bounds {
		if at := sqlconn.Texts(row); isExact(key.Columns, at) {
			boundaries = append(boundaries, at)
		}
	}
	return sqlread.PiecesAt(boundaries, int64(rows)), err
}

// isExact says that a bound survives the plan and a literal. Invalid UTF-8 and years before 1 do not.
func isExact(key []sqlread.KeyColumn, bound sqlread.Tuple) bool {
	for i, c := range key {
		if !utf8.ValidString(bound[i]) || isTime(c.Kind) && bound[i] < "0001" {
			return false
		}
	}
	return true
}

// sample finds the smallest sample with at least wanted rows, and estimates the table's row count.
func (r *reader) sample(ctx context.Context, end int, t sqlconn.Table, wanted int) (from string, rows int, err error) {
	for oneOf := sparsest; ; oneOf /= 10 {
		if from = t.Quoted(quotes); oneOf > 1 {
			from += fmt.Sprintf(" SAMPLE BLOCK (%g)", 100/float64(oneOf))
		}
		row, err := r.Row(ctx, end, "SELECT COUNT(*) FROM "+from)
		if err != nil {
			return "", 0, err
		}
		if n := number(row[0], 0); n >= wanted || oneOf == 1 {
			return from, n * oneOf, nil
		}
	}
}
