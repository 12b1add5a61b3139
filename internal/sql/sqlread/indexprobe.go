package sqlread

import (
	"context"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// chunkByIndex cuts a table by an indexed key. It verifies a low row estimate, because statistics
// lag after a load.
func (r *Reader) chunkByIndex(ctx context.Context, endpoint int, t sqlconn.Table, key TableKey, o ChunkOptions) ([]Chunk, error) {
	p := &indexProber{db: r.db, sql: r.Job.SQL, endpoint: endpoint, table: t, key: key, rows: o.Rows}
	if few := 2 * o.MinRows; o.Rows < few {
		more, err := p.hasMore(ctx, few)
		if err != nil {
			return nil, err
		}
		if more {
			p.rows, o.Rows = -1, -1
		}
	}
	return ChunkByProbing(ctx, p, key.Columns, o)
}

// indexProber asks a table about the order of its key, through the index only.
type indexProber struct {
	db       Database
	sql      SQL
	endpoint int
	table    sqlconn.Table
	key      TableKey
	rows     int64
	// after and high limit the keys to the rest of a split; empty for no limit.
	after, high Tuple
}

// limits returns the predicates of a range. An open end is that of the prober.
func (p *indexProber) limits(r Range) (list []string) {
	if len(r.Low) == 0 && len(p.after) > 0 {
		list = append(list, p.sql.After(p.key.Columns, p.after))
	}
	if len(r.High) == 0 {
		r.High = p.high
	}
	if within := p.sql.Within(p.key.Columns, r); within != "" {
		list = append(list, within)
	}
	return list
}

// keySelectList is the select list that gives the key as a Tuple. Without the aliases, ORDER BY could mean these texts.
func (p *indexProber) keySelectList() string {
	list := make([]string, len(p.key.Columns))
	for i, c := range p.key.Columns {
		list[i] = p.sql.KeyText(c.Kind, p.key.Expressions[i]) + " AS weft_key" + strconv.Itoa(i)
	}
	return strings.Join(list, ", ")
}

// MinMax implements Prober.
func (p *indexProber) MinMax(ctx context.Context) (first, last Tuple, err error) {
	limits := p.limits(Range{})
	if p.key.Nullable {
		limits = append(limits, p.sql.Quote(p.key.Columns[0].Name)+" IS NOT NULL")
	}
	condition := where(limits)
	first, err = p.firstKey(ctx, p.keySelectList(), condition, "")
	if err != nil || first == nil {
		return nil, nil, err
	}
	last, err = p.firstKey(ctx, p.keySelectList(), condition, " DESC")
	return first, last, err
}

// SeekBoundary implements Prober. The WHERE clause has only the guess, so it costs one look-up. The server
// then checks in its collation whether the row is within (after, upTo].
func (p *indexProber) SeekBoundary(ctx context.Context, after, guess, upTo Tuple) (key, before Tuple, err error) {
	columns := p.key.Columns
	within := "CASE WHEN " + p.sql.After(columns, after) + " AND " + p.sql.AtOrBefore(columns, upTo) + " THEN 1 ELSE 0 END"
	row, err := p.firstKey(ctx, p.keySelectList()+", "+within, " WHERE "+p.sql.AtOrAfter(columns, guess), "")
	if e, ok := p.db.(Estimator); ok && err != nil && e.IsCharsetMismatch(err) {
		return nil, nil, nil
	}
	if err != nil || row == nil || row[len(row)-1] != "1" {
		return nil, nil, err
	}
	key = row[:len(row)-1]
	before, err = p.firstKey(ctx, p.keySelectList(), " WHERE "+p.sql.Before(columns, key), " DESC")
	return key, before, err
}

func (p *indexProber) from() string { return p.table.Quoted(p.sql.Quotes) + p.key.Hint }

func (p *indexProber) firstKey(ctx context.Context, list, condition, direction string) (Tuple, error) {
	row, err := p.db.QueryRow(ctx, p.endpoint, p.sql.Limit("SELECT "+list+" FROM "+p.from()+condition+" ORDER BY "+p.sql.OrderBy(p.key.Columns, "", direction), 1))
	if err != nil || row == nil {
		return nil, err
	}
	return sqlconn.Texts(row), nil
}

// hasMore reports whether there are more than n rows with a key; it walks over n entries of
// the index.
func (p *indexProber) hasMore(ctx context.Context, n int64) (bool, error) {
	query := p.sql.Limit("SELECT 1 AS a FROM "+p.from()+" ORDER BY "+p.sql.OrderBy(p.key.Columns, "", ""), int(n)+1)
	row, err := p.db.QueryRow(ctx, p.endpoint, "SELECT COUNT(*) FROM ("+query+") weft_query")
	return firstCell(row) == strconv.FormatInt(n+1, 10), err
}

// Estimate implements Prober.
func (p *indexProber) Estimate(ctx context.Context, r Range) (int64, error) {
	condition := strings.Join(p.limits(r), " AND ")
	if condition == "" || p.rows < 0 {
		return p.rows, nil
	}
	if e, ok := p.db.(Estimator); ok {
		return e.Estimate(ctx, p.endpoint, p.table, p.key, condition)
	}
	return -1, nil
}
