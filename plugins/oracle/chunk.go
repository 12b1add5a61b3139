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

var _ sqlread.Chunker = (*reader)(nil)

const (
	// sampledRows is the size of a sample for each chunk. Rows come in whole blocks.
	sampledRows = 2000
	// maxBlocksPerSample sets the smallest sample: 1 in this many blocks.
	maxBlocksPerSample = 100_000
)

// CutTable implements sqlread.Chunker. The boundaries are quantiles of a sample of the table's blocks.
// That needs no statistics and no privilege on DBA_EXTENTS. The first and the last range are
// open, so a bad sample loses no row.
func (r *reader) CutTable(ctx context.Context, endpoint int, t sqlconn.Table, key sqlread.TableKey, o sqlread.ChunkOptions) ([]sqlread.Chunk, error) {
	from, rows, err := r.sample(ctx, endpoint, t, sampledRows*o.Chunks)
	chunks := min(o.Chunks, rows/int(o.MinRows))
	if err != nil || chunks < 2 {
		return []sqlread.Chunk{{Rows: int64(rows)}}, err
	}
	var inner, outer []string
	for i, c := range key.Columns {
		alias := "k" + strconv.Itoa(i)
		inner, outer = append(inner, key.Expressions[i]+" "+alias), append(outer, keyText(c.Kind, alias))
	}
	bounds, err := r.QueryFunc(endpoint)(ctx, fmt.Sprintf("SELECT %s FROM (SELECT %s, ROW_NUMBER() OVER (ORDER BY %s) place, COUNT(*) OVER () total FROM %s WHERE %s IS NOT NULL) "+
		"WHERE place > 1 AND MOD(place - 1, CEIL(total / %d)) = 0 ORDER BY place",
		strings.Join(outer, ", "), strings.Join(inner, ", "), strings.Join(key.Expressions, ", "), from, key.Expressions[0], chunks))
	var boundaries []sqlread.Tuple
	for _, row := range bounds {
		if at := sqlconn.Texts(row); isExact(key.Columns, at) {
			boundaries = append(boundaries, at)
		}
	}
	return sqlread.ChunksAt(boundaries, int64(rows)), err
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
func (r *reader) sample(ctx context.Context, endpoint int, t sqlconn.Table, wanted int) (from string, rows int, err error) {
	for oneOf := maxBlocksPerSample; ; oneOf /= 10 {
		if from = t.Quoted(quotes); oneOf > 1 {
			from += fmt.Sprintf(" SAMPLE BLOCK (%g)", 100/float64(oneOf))
		}
		row, err := r.QueryRow(ctx, endpoint, "SELECT COUNT(*) FROM "+from)
		if err != nil {
			return "", 0, err
		}
		if n := number(row[0], 0); n >= wanted || oneOf == 1 {
			return from, n * oneOf, nil
		}
	}
}

// lengthFunction is sqlread.SQL.LengthFunction. The statistics of a table leave out its LOBs.
func lengthFunction(c sqlread.TableColumn) string {
	if strings.HasSuffix(c.Type, "LOB") {
		return "LENGTH"
	}
	return ""
}
