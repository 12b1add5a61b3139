package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ sqlread.CounterLister = (*Reader)(nil)

// ListCounters implements sqlread.CounterLister.
func (r *Reader) ListCounters(ctx context.Context, tables []sqlconn.Table) ([][]sqlconn.Counter, error) {
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	counters, err := listCounters(ctx, conn.query, tables)
	return counters, wire.WrapError("read the counters of the source", err)
}

const namesPerQuery = 500

// listCounters returns the AUTO_INCREMENT of each table. The server itself keeps it above the rows.
func listCounters(ctx context.Context, query sqlddl.Query, tables []sqlconn.Table) ([][]sqlconn.Counter, error) {
	// MySQL 8 would answer from a cache that is up to a day old. Other servers lack the cache and the variable.
	if _, err := query(ctx, "SET SESSION information_schema_stats_expiry = 0"); err == nil {
		defer func() { _, _ = query(ctx, "SET SESSION information_schema_stats_expiry = DEFAULT") }() // the cache only saves time
	} else if wire.ServerErrorOf(err) == nil {
		return nil, err
	}
	bySchema := map[string][]int{}
	for i, t := range tables {
		bySchema[t.Schema] = append(bySchema[t.Schema], i)
	}
	counters := make([][]sqlconn.Counter, len(tables))
	for schema, all := range bySchema {
		for some := range slices.Chunk(all, namesPerQuery) {
			args := []any{schema}
			for _, i := range some {
				args = append(args, tables[i].Name)
			}
			where := " WHERE table_schema = " + schemaOrDefault + " AND table_name IN (?" + strings.Repeat(", ?", len(some)-1) + ")"
			columns, err := textsByTable(query(ctx, "SELECT table_name, column_name FROM information_schema.columns"+where+" AND LOCATE('auto_increment', extra)", args...))
			if err != nil {
				return nil, err
			}
			next, err := textsByTable(query(ctx, "SELECT table_name, auto_increment FROM information_schema.tables"+where, args...))
			if err != nil {
				return nil, err
			}
			for _, i := range some {
				name := tables[i].Name
				if _, exists := next[name]; !exists { // the server may store names in lower case
					name = strings.ToLower(name)
				}
				if columns[name] != "" {
					counters[i] = []sqlconn.Counter{{Column: columns[name], Next: next[name]}}
				}
			}
		}
	}
	return counters, nil
}

// textsByTable reads rows that have the name of a table and one text.
func textsByTable(rows [][]*string, err error) (map[string]string, error) {
	texts := make(map[string]string, len(rows))
	for _, row := range rows {
		texts[sqlconn.Text(row[0])] = sqlconn.Text(row[1])
	}
	return texts, err
}
