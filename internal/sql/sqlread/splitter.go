package sqlread

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// minRows is the number of rows below which a split of its own costs more
	// than it gains.
	minRows = 5_000
	// fullRows is the size up to which a split is not cut just to balance the slots. Each split creates
	// at least one file.
	fullRows = 500_000
	// oversplit is the number of splits per slot that the engine wants, so that slots finish together.
	oversplit = 4
)

// Splits implements plugins.Splitter. It cuts tables by a unique key or by splitPk. In a snapshot
// it cuts tables without a key by file blocks, if the database supports that. It cuts queries only
// by splitPk.
func (r *Reader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return nil, r.db.Fault("describe the query", err)
	}
	if r.until == nil {
		if _, _, err := r.Until(ctx); err != nil {
			return nil, err
		}
	}
	return r.Job.splits(want, r.until, func(whole Split, pieces int) ([]Split, error) {
		if s, ok := r.db.(Stamper); ok {
			if err := s.Stamp(ctx, &whole); err != nil {
				return nil, r.db.Fault("describe "+r.Job.Subject(whole), err)
			}
		}
		if whole.Endpoint > 0 || whole.Table > 0 { // Describe has seen only the first one
			all := Split{Endpoint: whole.Endpoint, Table: whole.Table}
			if err := r.db.Parse(ctx, all.Endpoint, r.Job.Statement(all, r.Setup.Columns, nil)); err != nil {
				return nil, r.explainMissing(ctx, all, r.db.Fault("describe "+r.Job.Subject(all), err))
			}
		}
		list, err := r.cut(ctx, whole, pieces)
		return list, r.db.Fault("split "+r.Job.Subject(whole), err)
	})
}

// cut cuts one table or query into about the given number of splits.
func (r *Reader) cut(ctx context.Context, whole Split, pieces int) ([]Split, error) {
	e := r.Job.Ends[whole.Endpoint]
	if len(e.Queries) > 0 {
		return r.Job.cutQuery(ctx, r.db, whole, pieces)
	}
	table := e.Tables[whole.Table]
	t, err := r.db.Table(ctx, whole.Endpoint, table)
	if err != nil {
		return nil, err
	}
	key := r.Job.keyFor(whole, r.Job.keyOf(t, r.Job.SplitPk))
	whole.Rows = t.Rows
	if over, err := r.isOverRows(ctx, whole); over || err != nil {
		return []Split{whole}, err
	}
	if len(key.Columns) == 0 {
		return r.cutBlocks(whole, t, pieces), nil
	}
	whole.Key, whole.Ordered = key.Columns, key.Ordered
	if key.Indexed {
		pieces = limitSplits(pieces, t.Rows, r.FullRows)
	}
	if pieces < 2 {
		if !key.Ordered {
			whole.Key = nil
		}
		return []Split{whole}, nil
	}
	if !key.Indexed {
		return r.Job.cutByMinMax(ctx, r.db, whole, key.Values[0], key.Nullable, pieces)
	}
	cut := r.cutByIndex
	if own, ok := r.db.(Cutter); ok {
		cut = own.Cut
	}
	found, err := cut(ctx, whole.Endpoint, table, key, t.Rows, pieces)
	return assemble(whole, found, key.Nullable), err
}

// cutBlocks cuts a table without a key by file blocks. It needs a snapshot, because an updated row
// moves to another block and would be read twice or never.
func (r *Reader) cutBlocks(whole Split, t Table, pieces int) []Split {
	pieces = int(min(int64(limitSplits(pieces, t.Rows, r.FullRows)), max(t.Rows/r.MinRows, 1), max(t.Blocks, 1)))
	if r.Setup.Consistency != plugins.ConsistencySnapshot || pieces < 2 {
		return []Split{whole}
	}
	list := make([]Split, pieces)
	for i := range list {
		p := whole
		p.Blocks = &Blocks{From: t.Blocks * int64(i) / int64(pieces)}
		if i+1 < pieces {
			p.Blocks.To = t.Blocks * int64(i+1) / int64(pieces)
		}
		p.Rows = t.Rows / int64(pieces)
		list[i] = p
	}
	return list
}

// overRows finds expressions whose value depends on more rows than one.
var overRows = lazyregexp.New(`(?i)(^|,|\*/|\bsql_\w+)\s*(distinct(row)?\b|top\b\s*[\d(])|\bover\s*(\(|/\*)|@\w+\s*:=|` +
	`\b(count|count_big|sum|total|avg|min|max|any_value|group_concat|\w*agg|bit_(and|or|xor)|std|stddev\w*|variance|var_pop|var_samp)\s*\(`)

// isOverRows reports whether the job's columns depend on several rows, as aggregates, DISTINCT and
// row numbers do. One query must then read the whole table.
func (r *Reader) isOverRows(ctx context.Context, s Split) (bool, error) {
	computed := r.Job.Computed()
	if p, ok := r.db.(Planner); ok && computed != "" {
		return p.IsOverRows(ctx, s)
	}
	return overRows().MatchString(computed), nil
}

// tables yields a split for the whole of each table and query, without a key.
func (j Job) tables() iter.Seq[Split] {
	return func(yield func(Split) bool) {
		for end, e := range j.Ends {
			for table := range e.Len() {
				if !yield(Split{Endpoint: end, Table: table, Rows: -1}) {
					return
				}
			}
		}
	}
}

// count is the number of tables and queries.
func (j Job) count() int {
	n := 0
	for _, e := range j.Ends {
		n += e.Len()
	}
	return n
}

// splits returns about want splits. cut splits one whole table or query; its errors are returned
// unchanged.
func (j Job) splits(want int, until Increments, cut func(whole Split, pieces int) ([]Split, error)) ([]plugins.Split, error) {
	tables := j.count()
	pieces := 1
	if want > 1 {
		pieces = (want + tables - 1) / tables
	}
	var list []plugins.Split
	table := 0
	for whole := range j.tables() {
		if until != nil {
			whole.Increment = &until[table]
		}
		table++
		found, err := cut(whole, pieces)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			if j.found {
				t := j.Ends[s.Endpoint].Tables[s.Table]
				s.Schema, s.Name = t.Schema, t.Name
			}
			data, err := json.Marshal(s)
			if err != nil {
				return nil, fmt.Errorf("describe split: %w", err)
			}
			list = append(list, plugins.Split{ID: len(list), Label: j.label(s, tables > 1), Rows: s.Rows, Data: data})
		}
	}
	return list, nil
}

// label describes a split's rows for users.
func (j Job) label(s Split, many bool) string {
	var parts []string
	if many {
		parts = append(parts, strings.TrimPrefix(j.Subject(s), "table "))
	}
	if within := s.label(); within != "" {
		parts = append(parts, within)
	}
	if len(parts) == 0 {
		return "all of " + j.Subject(s)
	}
	return strings.Join(parts, ": ")
}

// keyFor returns the key that cuts and orders a split. An increment has few rows, and another
// key's order or ranges would only slow down the server's search.
func (j Job) keyFor(s Split, k TableKey) TableKey {
	if s.Increment == nil || s.Increment.From == "" {
		return k
	}
	if j.SplitPk == "" {
		return TableKey{}
	}
	k.Ordered = false
	return k
}

// limitSplits reduces the number of splits until each has full rows, but keeps one per slot.
func limitSplits(pieces int, rows, full int64) int {
	return max(slots(pieces), min(pieces, int(rows/full)))
}

func slots(pieces int) int { return (pieces + oversplit - 1) / oversplit }

// cutQuery cuts a query by the values of its column splitPk, if there is one.
func (j Job) cutQuery(ctx context.Context, a Asker, whole Split, pieces int) ([]Split, error) {
	if j.SplitPk == "" || pieces < 2 || j.HasQueries() {
		return []Split{whole}, nil
	}
	name, _ := j.Unquote(j.SplitPk)
	columns, err := a.Columns(ctx, whole.Endpoint, "SELECT "+j.Quote(name)+" FROM "+j.Relation(whole))
	if err != nil {
		return nil, err
	}
	whole.Key = []KeyColumn{{Name: name, Kind: columns[0].Kind}}
	return j.cutByMinMax(ctx, a, whole, j.Quote(name), true, pieces)
}

// cutByMinMax cuts a number or time column into ranges of equal width between its minimum and
// maximum. That costs a scan, and so does each piece, so there is one piece per slot at most.
// value is the column's SQL.
func (j Job) cutByMinMax(ctx context.Context, a Asker, whole Split, value string, nullable bool, pieces int) ([]Split, error) {
	whole.Ordered, whole.Rows = false, -1
	one := whole
	one.Key = nil
	kind := whole.Key[0].Kind
	switch kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
	case plugins.KindDecimal:
		if !j.CutsDecimals {
			return []Split{one}, nil
		}
	default:
		return []Split{one}, nil
	}
	row, err := a.Row(ctx, whole.Endpoint, "SELECT "+j.Text(kind, "MIN("+value+")")+", "+j.Text(kind, "MAX("+value+")")+" FROM "+j.Relation(whole))
	if err != nil || row == nil || row[0] == nil || row[1] == nil {
		return []Split{one}, err
	}
	low, high := *row[0], *row[1]
	if kind == plugins.KindDecimal { // the bounds are whole numbers
		kind = plugins.KindInt64
		low, _, _ = strings.Cut(low, ".")
		high, _, _ = strings.Cut(high, ".")
	}
	return assemble(whole, EqualRanges(kind, low, high, slots(pieces), -1), nullable), nil
}

// assemble makes splits of ranges, and one of the rows without a key.
func assemble(whole Split, cut []Piece, nullable bool) []Split {
	var list []Split
	for _, c := range cut {
		s := whole
		s.Range, s.Rows = c.Range, c.Rows
		list = append(list, s)
	}
	if len(list) == 1 {
		if !whole.Ordered {
			list[0].Key = nil
		}
		return list
	}
	if nullable {
		s := whole
		s.Null, s.Rows = true, -1
		list = append(list, s)
	}
	return list
}
