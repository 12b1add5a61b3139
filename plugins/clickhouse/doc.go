// Package clickhouse reads and writes tables of ClickHouse over HTTP, as RowBinary.
//
// The server wraps, clamps or replaces values that do not fit, so the writer checks each one itself. It puts every unit
// into a table of its own, and the commit moves the partitions of the accepted ones. That is exactly-once. Tables that
// cannot take partitions get direct inserts.
//
// # Reasons
//
// A sync with few changed rows needs no staging table. The rows travel inside the statements of the commit, and
// log_queries_cut_to_length keeps them out of the query log.
//
// weft uses no deduplication tokens, because a repeated unit may be cut into other blocks.
package clickhouse
