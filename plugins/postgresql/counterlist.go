package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

var _ sqlread.CounterLister = (*Reader)(nil)

// ListCounters implements sqlread.CounterLister.
func (r *Reader) ListCounters(ctx context.Context, tables []sqlconn.Table) ([][]sqlconn.Counter, error) {
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	counters, err := listCounters(ctx, s.lookUp, tables, false)
	return counters, r.WrapError("read the sequences of the source", err)
}

// listTargetCounters is sqldb.System.ListCounters.
func listTargetCounters(ctx context.Context, query sqlddl.Query, tables []sqlconn.Table) ([][]sqlconn.Counter, error) {
	return listCounters(ctx, query, tables, true)
}

// tablesPerQuery limits the locks of one statement.
const tablesPerQuery = 100

// listCounters needs three queries for each hundred tables. withRows sets Counter.IsBehindRows.
func listCounters(ctx context.Context, query sqlddl.Query, tables []sqlconn.Table, withRows bool) (all [][]sqlconn.Counter, _ error) {
	for some := range slices.Chunk(tables, tablesPerQuery) {
		columns, err := findNumberedColumns(ctx, query, some)
		if err != nil {
			return nil, err
		}
		if err := readSequences(ctx, query, some, columns, withRows); err != nil {
			return nil, err
		}
		counters := make([][]sqlconn.Counter, len(some))
		for _, c := range columns {
			counters[c.table] = append(counters[c.table], c.Counter)
		}
		all = append(all, counters...)
	}
	return all, nil
}

// numberedColumn is a column that takes its default from a sequence.
type numberedColumn struct {
	sqlconn.Counter
	table      int // its index in the list of tables
	sequence   string
	isReadable bool // the account may read the values of the column
}

// numberedOIDs returns a FROM item with the columns id and n. n counts from 1.
func numberedOIDs(expressions []string) string {
	return "unnest(ARRAY[" + strings.Join(expressions, ", ") + "]::oid[]) WITH ORDINALITY AS listed (id, n)"
}

// grantSequences takes a schema and an account, both quoted. One statement serves all sequences of that schema.
const grantSequences = "GRANT SELECT ON ALL SEQUENCES IN SCHEMA %s TO %s"

// missingGrant is the SQL of the GRANT that the account lacks to read the sequence id. It is NULL if none is missing.
const missingGrant = `(SELECT format('` + grantSequences + `', relnamespace::regnamespace, quote_ident(current_user))
	FROM pg_class WHERE oid = id AND NOT has_sequence_privilege(id, 'SELECT'))`

// readableStep is the SQL of the increment of the sequence id. It is NULL if the account may not read that.
const readableStep = "CASE WHEN has_sequence_privilege(id, 'SELECT') THEN (pg_sequence_parameters(id)).increment END"

func findNumberedColumns(ctx context.Context, query sqlddl.Query, tables []sqlconn.Table) ([]numberedColumn, error) {
	var relations, sequences []string
	for _, t := range tables {
		relations = append(relations, regclass(t))
	}
	rows, err := query(ctx, "SELECT n - 1, attname, (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum), "+
		"pg_get_serial_sequence(attrelid::regclass::text, attname), has_column_privilege(attrelid, attnum, 'SELECT') "+
		"FROM "+numberedOIDs(relations)+" JOIN pg_attribute a ON attrelid = id WHERE attnum > 0 AND NOT attisdropped "+
		"AND CASE WHEN (SELECT typcategory FROM pg_type WHERE oid = atttypid) = 'N' THEN atthasdef OR to_jsonb(a) ->> 'attidentity' <> '' END ORDER BY n, attnum")
	var candidates []numberedColumn
	for _, row := range rows {
		var found numberedColumn
		var c catalogColumn
		sqlconn.Scan(row, &found.table, &found.Column, &c.Default, &c.ownedSequence, &found.isReadable)
		if name := cmp.Or(c.defaultSequence(), c.ownedSequence); name != "" {
			candidates = append(candidates, found)
			sequences = append(sequences, "to_regclass("+sqltext.QuoteText(name)+")")
		}
	}
	if err != nil || candidates == nil {
		return nil, err
	}
	rows, err = query(ctx, "SELECT n - 1, id::regclass, "+missingGrant+", "+readableStep+" FROM "+numberedOIDs(sequences)+" WHERE id IS NOT NULL ORDER BY n")
	var columns []numberedColumn
	for _, row := range rows {
		var i int
		var grant string
		sqlconn.Scan(row, &i)
		c := candidates[i]
		sqlconn.Scan(row[1:], &c.sequence, &grant, &c.Step)
		if grant != "" {
			c.Unreadable, c.Grant = sqlconn.UnreadableCounter(grant), grant
		}
		columns = append(columns, c)
	}
	return columns, err
}

// readSequences completes the counters of those columns whose sequences the account may read.
func readSequences(ctx context.Context, query sqlddl.Query, tables []sqlconn.Table, columns []numberedColumn, withRows bool) error {
	var selects []string
	for i, c := range columns {
		if c.Unreadable != "" {
			continue
		}
		upcoming := fmt.Sprintf("last_value::numeric + is_called::int * (%d)::numeric", c.Step)
		isBehind := "false"
		if withRows && c.isReadable {
			comparison := pick.If(c.Step > 0, "(SELECT max(%s) FROM %s)::numeric >= ", "(SELECT min(%s) FROM %s)::numeric <= ")
			isBehind = fmt.Sprintf(comparison, quote(c.Column), tables[c.table].Quoted(quotes)) + upcoming
		}
		selects = append(selects, fmt.Sprintf("SELECT %d, %s, %s, is_called FROM %s", i, upcoming, isBehind, c.sequence))
	}
	if selects == nil {
		return nil
	}
	rows, err := query(ctx, strings.Join(selects, " UNION ALL "))
	for _, row := range rows {
		var i int
		sqlconn.Scan(row, &i)
		sqlconn.Scan(row[1:], &columns[i].Next, &columns[i].IsBehindRows, &columns[i].IsCalled)
	}
	return err
}
