package postgresql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// sampleRows is about how many rows a sample has. They lie in some hundreds of
// blocks, which cost a fraction of a second wherever they are.
const sampleRows = 20_000

// CutTable implements sqlread.Chunker. The chunks have about the same number of rows each.
// Boundaries are keys that exist, in the server's own order, taken from a sample of
// blocks; a dense integer key is cut by arithmetic.
func (r *Reader) CutTable(ctx context.Context, endpoint int, t sqlconn.Table, k sqlread.TableKey, o sqlread.ChunkOptions) ([]sqlread.Chunk, error) {
	rows, chunks := o.Rows, o.Chunks
	if rows >= 0 {
		chunks = int(min(int64(chunks), rows/o.MinRows))
	}
	if chunks < 2 {
		return []sqlread.Chunk{{Rows: rows}}, nil
	}
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	if equal, err := s.chunkDenseKey(ctx, t, k, rows, chunks); equal != nil || err != nil {
		return equal, err
	}
	sample, err := s.sample(ctx, t, k, rows)
	if err != nil {
		return nil, err
	}
	var boundaries []sqlread.Tuple
	for i := 1; i < chunks && len(sample) > 0; i++ {
		if at := sample[len(sample)*i/chunks]; !slices.Equal(at, sample[0]) {
			boundaries = append(boundaries, at)
		}
	}
	return sqlread.ChunksAt(boundaries, rows), nil
}

// chunkDenseKey cuts a single integer key without large gaps. It returns nil for any other key.
func (s *session) chunkDenseKey(ctx context.Context, t sqlconn.Table, k sqlread.TableKey, rows int64, chunks int) ([]sqlread.Chunk, error) {
	if len(k.Columns) != 1 || k.Columns[0].Kind != plugins.KindInt64 || rows < 0 {
		return nil, nil
	}
	name := quote(k.Columns[0].Name)
	row, err := s.queryRow(ctx, "SELECT min("+name+"), max("+name+"), max("+name+")::numeric - min("+name+") <= "+fmt.Sprint(2*rows)+" FROM "+t.Quoted(quotes))
	if err != nil || row == nil || sqlconn.Text(row[2]) != "t" {
		return nil, err
	}
	return sqlread.EqualChunks(plugins.KindInt64, *row[0], *row[1], chunks, rows), nil
}

// sample returns keys of the table in the server's order, from blocks drawn at
// random; the same ones as long as the table does not change.
func (s *session) sample(ctx context.Context, t sqlconn.Table, k sqlread.TableKey, rows int64) ([]sqlread.Tuple, error) {
	list := make([]string, len(k.Columns))
	for i, c := range k.Columns {
		list[i] = keyText(c.Kind, k.Expressions[i])
	}
	percent := 100.0
	if rows > sampleRows {
		percent = 100 * float64(sampleRows) / float64(rows)
	}
	query := fmt.Sprintf("SELECT %s FROM %s TABLESAMPLE SYSTEM (%g) REPEATABLE (1)", strings.Join(list, ", "), t.Quoted(quotes), percent)
	if k.Nullable {
		query += " WHERE " + quote(k.Columns[0].Name) + " IS NOT NULL"
	}
	found, err := s.query(ctx, query+" ORDER BY "+dialect().OrderBy(k.Columns, quote(t.Name), ""))
	if err != nil {
		return nil, err
	}
	tuples := make([]sqlread.Tuple, len(found))
	for i, row := range found {
		tuples[i] = sqlconn.Texts(row)
	}
	return tuples, nil
}
