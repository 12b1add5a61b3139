package sqlread

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// minSplitRows is the number of rows below which a split of its own costs more
	// than it gains.
	minSplitRows = 5_000
	// fullSplitRows is the size up to which a split is not cut just to balance the slots. Each split creates
	// at least one file.
	fullSplitRows = 500_000
	// splitsPerSlot is the number of splits per slot that the engine wants, so that slots finish together.
	splitsPerSlot = 4
)

// Splits implements plugins.Splitter. It cuts tables by a unique key or by splitPk. In a snapshot
// it cuts tables without a key by file blocks, if the database supports that. It cuts queries only
// by splitPk.
func (r *Reader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return nil, r.db.WrapError("describe the query", err)
	}
	if r.increments == nil {
		if _, _, err := r.Until(ctx); err != nil {
			return nil, err
		}
	}
	return r.Job.splits(want, r.increments, func(whole Split, chunks int) ([]Split, error) {
		if s, ok := r.db.(VersionRecorder); ok {
			if err := s.RecordVersion(ctx, &whole); err != nil {
				return nil, r.db.WrapError("describe "+r.Job.Subject(whole), err)
			}
		}
		var err error
		if whole.Absent, err = r.absentColumns(ctx, whole); err != nil {
			return nil, err
		}
		if whole.Endpoint > 0 || whole.Table > 0 { // Describe has seen only the first one
			all := Split{Endpoint: whole.Endpoint, Table: whole.Table, Absent: whole.Absent}
			if err := r.db.CheckQuery(ctx, all.Endpoint, r.Job.Statement(all, r.Setup.Columns, nil)); err != nil {
				return nil, r.explainMissing(ctx, all, r.db.WrapError("describe "+r.Job.Subject(all), err))
			}
			if err := r.refuseFurtherColumns(ctx, all); err != nil {
				return nil, r.db.WrapError("describe "+r.Job.Subject(all), err)
			}
		}
		list, err := r.splitAtOneMoment(ctx, whole, chunks)
		return list, r.db.WrapError("split "+r.Job.Subject(whole), err)
	})
}

// refuseFurtherColumns fails if a job wants all columns, and a table has one that the first table lacks. FlinkX reads those of the first.
func (r *Reader) refuseFurtherColumns(ctx context.Context, s Split) error {
	j := r.Job
	if !j.Column.All() || j.Dialect() != plugins.DialectNative || len(j.Endpoints[s.Endpoint].Queries) > 0 {
		return nil
	}
	columns, err := r.db.QueryColumns(ctx, s.Endpoint, "SELECT * FROM "+j.FromItem(s))
	for _, c := range columns {
		if !slices.ContainsFunc(r.Setup.Columns, func(known plugins.Column) bool { return j.SameName(known.Name, c.Name) }) {
			return sqlconn.Fatal("", plugins.ReasonSchema, "add it to all tables, or list the columns to read in the reader's setting column",
				"it has the column %s, which %s lacks: its values would be left out", c.Name, j.Subject(Split{}))
		}
	}
	return err
}

// splitSource cuts one table or query into about the given number of splits.
func (r *Reader) splitSource(ctx context.Context, whole Split, chunks int) ([]Split, error) {
	e := r.Job.Endpoints[whole.Endpoint]
	if len(e.Queries) > 0 {
		return r.Job.splitQuery(ctx, r.db, whole, chunks)
	}
	table := e.Tables[whole.Table]
	t, err := r.db.DescribeTable(ctx, whole.Endpoint, table)
	if err != nil {
		return nil, err
	}
	key := r.Job.keyFor(whole, r.Job.keyOf(t, r.Job.SplitPk))
	whole.Rows = t.Rows
	if over, err := r.combinesRows(ctx, whole); over || err != nil {
		return []Split{whole}, err
	}
	if len(key.Columns) == 0 {
		if blocks := r.splitByBlocks(whole, t, chunks); len(blocks) > 1 || whole.Increment == nil || whole.Increment.From == "" {
			return blocks, nil
		}
		return r.splitIncrement(ctx, whole, t, chunks)
	}
	whole.Key, whole.Ordered = key.Columns, key.Ordered
	if blocks, err := r.splitKeyedByBlocks(ctx, whole, t, chunks); blocks != nil || err != nil {
		return blocks, err
	}
	if key.Indexed {
		chunks = limitSplits(chunks, t.Rows, r.FullRows)
	}
	if chunks < 2 {
		if !key.Ordered {
			whole.Key = nil
		}
		return []Split{whole}, nil
	}
	if !key.Indexed {
		return r.Job.splitByMinMax(ctx, r.db, whole, key.Expressions[0], key.Nullable, chunks)
	}
	if r.Job.LengthFunction != nil && t.Rows < int64(chunks)*r.MinRows {
		if t.RowBytes, err = r.measureRows(ctx, whole, t); err != nil {
			return nil, err
		}
	}
	cut := r.chunkByIndex
	if own, ok := r.db.(Chunker); ok {
		cut = own.CutTable
	}
	found, err := cut(ctx, whole.Endpoint, table, key, ChunkOptions{Chunks: chunks, MinRows: r.minRowsOf(t), Rows: t.Rows})
	return splitsOfChunks(whole, found, key.Nullable), err
}

// incrementSplitFactor times minRowsOf is the least size of a part of an increment. A usual night stays one split, and one file.
const incrementSplitFactor = 10

// splitIncrement cuts many new rows by their increasing column. It counts no more of them than the slots can use.
func (r *Reader) splitIncrement(ctx context.Context, whole Split, t Table, chunks int) ([]Split, error) {
	j, increment, least := r.Job, whole.Increment, r.minRowsOf(t)*incrementSplitFactor
	if slots(chunks) < 2 || increment.Until == "" {
		return []Split{whole}, nil
	}
	rows := "SELECT 1 AS one FROM " + j.FromItem(whole) + where(append(j.selectedAbove(*increment), j.AtOrBefore([]KeyColumn{increment.Column}, Tuple{increment.Until})))
	row, err := r.db.QueryRow(ctx, whole.Endpoint, "SELECT COUNT(*) FROM ("+j.Limit(rows, slots(chunks)*int(least))+") weft_new")
	if err != nil {
		return nil, err
	}
	count, err := strconv.ParseInt(firstCell(row), 10, 64)
	if err != nil || count < 2*least {
		return []Split{whole}, err
	}
	whole.Key = []KeyColumn{increment.Column}
	return j.splitByMinMax(ctx, r.db, whole, j.Quote(increment.Column.Name), increment.HasNulls, int(count/least)*splitsPerSlot)
}

// multiRowSyntax finds expressions whose value depends on more rows than one.
var multiRowSyntax = lazyregexp.New(`(?i)(^|,|\*/|\bsql_\w+)\s*(distinct(row)?\b|top\b\s*[\d(])|\bover\s*(\(|/\*)|@\w+\s*:=|` +
	`\b(count|count_big|sum|total|avg|min|max|any_value|group_concat|\w*agg|bit_(and|or|xor)|std|stddev\w*|variance|var_pop|var_samp)\s*\(`)

// combinesRows reports whether the job's columns depend on several rows, as aggregates, DISTINCT and
// row numbers do. One query must then read the whole table.
func (r *Reader) combinesRows(ctx context.Context, s Split) (bool, error) {
	computed := r.Job.SelectedExpressions()
	if p, ok := r.db.(PlanInspector); ok && computed != "" {
		return p.CombinesRows(ctx, s)
	}
	return multiRowSyntax().MatchString(computed), nil
}

// wholeSplits yields a split for the whole of each table and query, without a key.
func (j Job) wholeSplits() iter.Seq[Split] {
	return func(yield func(Split) bool) {
		for endpoint, e := range j.Endpoints {
			for table := range e.Len() {
				if !yield(Split{Endpoint: endpoint, Table: table, Rows: -1}) {
					return
				}
			}
		}
	}
}

// sourceCount is the number of tables and queries.
func (j Job) sourceCount() int {
	n := 0
	for _, e := range j.Endpoints {
		n += e.Len()
	}
	return n
}

// splits returns about want splits. cut splits one whole table or query; its errors are returned
// unchanged.
func (j Job) splits(want int, until Increments, cut func(whole Split, chunks int) ([]Split, error)) ([]plugins.Split, error) {
	tables := j.sourceCount()
	chunks := 1
	if want > 1 {
		chunks = (want + tables - 1) / tables
	}
	var list []plugins.Split
	table := 0
	for whole := range j.wholeSplits() {
		if until != nil {
			whole.Increment = &until[table]
		}
		table++
		found, err := cut(whole, chunks)
		if err != nil {
			return nil, err
		}
		for i := 0; until != nil && i < len(whole.Increment.filtered); i++ {
			back := found[0] // it has the version of the table
			found = append(found, Split{Endpoint: back.Endpoint, Table: back.Table, Increment: &whole.Increment.filtered[i],
				Absent: back.Absent, TableVersion: back.TableVersion, LogPosition: back.LogPosition, Rows: -1})
		}
		for _, s := range found {
			if j.expandedPatterns {
				t := j.Endpoints[s.Endpoint].Tables[s.Table]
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

// keyFor returns the key that cuts and orders a split. An increment has none: another
// key's order or ranges would only slow down the server's search. See splitIncrement.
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

// limitSplits reduces the number of splits until each has full rows, but keeps one per slot. Each slot gets equally many.
func limitSplits(chunks int, rows, full int64) int {
	perSlot := max(1, int(min(int64(chunks), rows/full))/slots(chunks))
	return perSlot * slots(chunks)
}

func slots(chunks int) int { return (chunks + splitsPerSlot - 1) / splitsPerSlot }

// splitQuery cuts a query by the values of its column splitPk, if there is one.
func (j Job) splitQuery(ctx context.Context, q Querier, whole Split, chunks int) ([]Split, error) {
	if j.SplitPk == "" || chunks < 2 || j.HasQueries() {
		return []Split{whole}, nil
	}
	name, _ := j.Unquote(j.SplitPk)
	columns, err := q.QueryColumns(ctx, whole.Endpoint, "SELECT "+j.Quote(name)+" FROM "+j.FromItem(whole))
	if err != nil {
		return nil, err
	}
	whole.Key = []KeyColumn{{Name: name, Kind: columns[0].Kind}}
	return j.splitByMinMax(ctx, q, whole, j.Quote(name), true, chunks)
}

// splitByMinMax cuts a number or time column into ranges of equal width between its minimum and
// maximum. That costs a scan, and so does each chunk, so there is one chunk per slot at most.
// value is the column's SQL.
func (j Job) splitByMinMax(ctx context.Context, q Querier, whole Split, value string, nullable bool, chunks int) ([]Split, error) {
	whole.Ordered, whole.Rows = false, -1
	one := whole
	one.Key = nil
	kind := whole.Key[0].Kind
	switch kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
	case plugins.KindDecimal:
		if !j.SplitsDecimals {
			return []Split{one}, nil
		}
	default:
		return []Split{one}, nil
	}
	from := j.FromItem(whole)
	if whole.Increment != nil {
		from += where(whole.Increment.conditions(j.SQL))
	}
	row, err := q.QueryRow(ctx, whole.Endpoint, "SELECT "+j.KeyText(kind, "MIN("+value+")")+", "+j.KeyText(kind, "MAX("+value+")")+" FROM "+from)
	if err != nil || row == nil || row[0] == nil || row[1] == nil {
		return []Split{one}, err
	}
	low, high := *row[0], *row[1]
	if kind == plugins.KindDecimal { // the bounds are whole numbers
		kind = plugins.KindInt64
		low, _, _ = strings.Cut(low, ".")
		high, _, _ = strings.Cut(high, ".")
	}
	return splitsOfChunks(whole, EqualChunks(kind, low, high, slots(chunks), -1), nullable), nil
}

// splitsOfChunks makes splits of ranges, and one of the rows without a key.
func splitsOfChunks(whole Split, cut []Chunk, nullable bool) []Split {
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
