package mysql

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file reads columns and indexes. Readers, writers, definitions and DDL derive their views from them.

// schemaOrDefault stands for a table's schema in a query, given as an argument that may be
// empty.
const schemaOrDefault = "COALESCE(NULLIF(?, ''), DATABASE())"

const thisTable = "table_schema = " + schemaOrDefault + " AND table_name = ?"

// aboutTable wraps the queries for one table. MariaDB's catalog may have no row of a table while another session alters
// it. SHOW CREATE TABLE waits for the end of that, so an empty answer counts only after it.
func aboutTable(query sqlddl.Query, t sqlconn.Table) sqlddl.Query {
	return func(ctx context.Context, text string, args ...any) ([][]*string, error) {
		rows, err := query(ctx, text, args...)
		if err != nil || len(rows) > 0 && rows[0][0] != nil {
			return rows, err
		}
		_, err = query(ctx, "SHOW CREATE TABLE "+t.Quoted(quotes))
		switch {
		case wire.ServerErrorOf(err) != nil && !isLockConflict(err): // the table is missing or hidden
			return rows, nil
		case err != nil:
			return nil, err
		}
		return query(ctx, text, args...)
	}
}

const tablesQuery = "SELECT table_name FROM information_schema.tables WHERE table_schema = " + schemaOrDefault

// catalogColumn is a row of information_schema.columns. It has no Default, because only SHOW CREATE TABLE spells that exactly.
type catalogColumn struct {
	sqlcatalog.Column
	dataType                             string // bigint, where Type is bigint(20) unsigned
	charset, extra                       string
	characters, octets, precision, scale int
}

// has reports whether the column has an attribute such as auto_increment.
func (c catalogColumn) has(attribute string) bool {
	return strings.Contains(strings.ToLower(c.extra), attribute)
}

// A derivative of MySQL may have only the basicFields. They are enough for reading rows.
const (
	basicFields = "column_name, column_type, data_type, is_nullable, character_maximum_length"
	allFields   = basicFields + ", character_octet_length, numeric_precision, numeric_scale, character_set_name, collation_name, " +
		"column_default IS NOT NULL, column_comment, extra, privileges"
)

func readColumns(ctx context.Context, query sqlddl.Query, t sqlconn.Table, fields string) ([]catalogColumn, error) {
	rows, err := aboutTable(query, t)(ctx, "SELECT "+fields+" FROM information_schema.columns WHERE "+thisTable+" ORDER BY ordinal_position", t.Schema, t.Name)
	list := make([]catalogColumn, len(rows))
	for i, row := range rows {
		c, privileges := &list[i], ""
		sqlconn.Scan(row, &c.Name, &c.Type, &c.dataType, &c.IsNullable, &c.characters, &c.octets, &c.precision, &c.scale,
			&c.charset, &c.Collation, &c.HasDefault, &c.Comment, &c.extra, &privileges)
		c.dataType, c.charset = strings.ToLower(c.dataType), strings.ToLower(c.charset)
		c.IsHidden, c.IsGenerated = c.has("invisible"), c.has("generated") && !c.has("default_generated")
		c.IsDenied = privileges != "" && !strings.Contains(strings.ToLower(privileges), "select")
	}
	return list, err
}

// catalogIndex is an index in information_schema.statistics. Its columns have no directions; mixesDirections tells what
// readers need to know of these.
type catalogIndex struct {
	sqlcatalog.Index
	isBTree, isVisible, isNullable, mixesDirections bool
}

// readIndexes returns the indexes of a table, the primary key first.
func readIndexes(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (list []catalogIndex, err error) {
	const fields = "SELECT index_name, index_type, non_unique, column_name, sub_part, nullable, collation"
	const visible = " /*!80000 , is_visible *//*M!100600 , IF(ignored = 'YES', 'NO', 'YES') */"
	const from = " FROM information_schema.statistics WHERE " + thisTable + " ORDER BY index_name <> 'PRIMARY', index_name, seq_in_index"
	rows, err := aboutTable(query, t)(ctx, fields+visible+from, t.Schema, t.Name)
	if wire.ServerErrorOf(err) != nil {
		rows, err = query(ctx, fields+from, t.Schema, t.Name)
	}
	for _, group := range sqlconn.Groups(rows) {
		index, previous := catalogIndex{isVisible: true}, ""
		for i, row := range group {
			var method, column, prefixLength, direction string
			var nonUnique, nullable bool
			sqlconn.Scan(row, &index.Name, &method, &nonUnique, &column, &prefixLength, &nullable, &direction, &index.isVisible)
			method = strings.ToLower(method)
			index.isBTree, index.Method = method == "btree", pick.If(method == "fulltext" || method == "spatial", method, "")
			index.IsPrimary, index.IsUnique = index.Name == "PRIMARY", !nonUnique
			index.Columns = append(index.Columns, sqlcatalog.IndexColumn{Name: column, ReadsRanges: column != "" && prefixLength == ""})
			index.isNullable = index.isNullable || nullable
			index.mixesDirections = index.mixesDirections || i > 0 && direction != previous
			previous = direction
		}
		list = append(list, index)
	}
	return list, err
}
