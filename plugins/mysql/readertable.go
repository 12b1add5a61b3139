package mysql

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// QueryRow implements sqlread.Querier on the catalog connection.
func (r *Reader) QueryRow(ctx context.Context, endpoint int, query string) ([]*string, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	return conn.queryRow(ctx, query)
}

// ListTables implements sqlread.Querier.
func (r *Reader) ListTables(ctx context.Context, endpoint int, t sqlconn.Table) ([]string, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	return sqlconn.FirstColumn(conn.query(ctx, tablesQuery, t.Schema))
}

// DescribeServer implements sqlread.Catalog.
func (r *Reader) DescribeServer(ctx context.Context, endpoint int) (string, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return "", err
	}
	row, err := conn.queryRow(ctx, "SELECT VERSION(), @@character_set_server")
	if err != nil || row == nil {
		return "", wire.WrapError("ask "+conn.address+" for its version", err)
	}
	encrypted := "not encrypted"
	if s, err := conn.queryRow(ctx, "SHOW SESSION STATUS LIKE 'Ssl_version'"); err == nil && s != nil && sqlconn.Text(s[1]) != "" {
		encrypted = "encrypted with " + sqlconn.Text(s[1])
	}
	return fmt.Sprintf("connected to %s, version %s, character set %s, %s", conn.address, sqlconn.Text(row[0]), sqlconn.Text(row[1]), encrypted), nil
}

// DescribeTable implements sqlread.Catalog.
func (r *Reader) DescribeTable(ctx context.Context, endpoint int, t sqlconn.Table) (sqlread.Table, error) {
	found := sqlread.Table{Rows: -1}
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return found, err
	}
	row, err := conn.queryRow(ctx, "SELECT engine, table_rows, avg_row_length FROM information_schema.tables WHERE "+thisTable, t.Schema, t.Name)
	if err != nil || row == nil {
		return found, err
	}
	var engine string
	sqlconn.Scan(row, &engine, &found.Rows, &found.RowBytes)
	if found.Columns, err = r.TableColumns(ctx, endpoint, t); err != nil {
		return found, err
	}
	indexes, err := readIndexes(ctx, conn.query, t)
	found.Indexes = sourceIndexes(indexes, serverfacts.EngineNamed(engine).IsClustered)
	return found, err
}

// TableColumns implements sqlread.Catalog.
func (r *Reader) TableColumns(ctx context.Context, endpoint int, t sqlconn.Table) ([]sqlread.TableColumn, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	columns, err := readColumns(ctx, conn.query, t, allFields)
	if wire.ServerErrorOf(err) != nil {
		columns, err = readColumns(ctx, conn.query, t, basicFields)
	}
	if err != nil {
		return nil, err
	}
	list := make([]sqlread.TableColumn, len(columns))
	for i, from := range columns {
		base := from.dataType
		c := sqlread.TableColumnOf(from.Column)
		c.Length, c.IsUUID, c.ReversedUUID = from.characters, base == "uuid", base == "uuid"
		if c.Length >= mediumTextLength {
			c.Length = 0
		}
		if base == "bit" || strings.Contains(c.Type, "zerofill") {
			c.KeyExpression = quote(c.Name) + "+0"
		}
		if c.KeyKind, err = zoneOf(r.Setup).keyKind(ctx, conn, keyKind(base, c.Type)); err != nil {
			return nil, err
		}
		c.IsLossy = !slices.Contains(exactCharsets, from.charset)
		if slices.Contains(ambiguousCharsets, from.charset) {
			c.KeyKind = plugins.KindInvalid // a position could stand for a later key than its own
		}
		c.BecomesNull = r.zeroPolicy() == zeroNull && (base == "date" || base == "datetime" || base == "timestamp")
		list[i] = c
	}
	return list, nil
}

var (
	// exactCharsets have one code for each of their characters, and no other codes. A column without texts has "".
	exactCharsets = []string{"", "binary", "ascii", "latin1", "utf8", "utf8mb3", "utf8mb4", "ucs2", "utf16", "utf16le", "utf32"}
	// ambiguousCharsets have two codes for some ordinary characters.
	ambiguousCharsets = []string{"big5", "cp932", "eucjpms", "sjis", "ujis"}
)

// mediumTextLength is the length of MEDIUMTEXT. Lengths from there on count as unlimited.
const mediumTextLength = 1<<24 - 1

// keyKind returns the kind of a key's literals. It is KindInvalid if comparisons do not
// follow the index order: floats are inexact, and ENUM and SET sort by number but compare as
// text.
func keyKind(base, declared string) plugins.Kind {
	switch base {
	case "tinyint", "smallint", "mediumint", "int", "year", "bit":
		return plugins.KindInt64
	case "bigint":
		return pick.If(strings.Contains(declared, "unsigned"), plugins.KindUint64, plugins.KindInt64)
	case "decimal":
		return plugins.KindDecimal
	case "char", "varchar", "uuid", "inet4", "inet6":
		return plugins.KindString
	case "binary", "varbinary":
		return plugins.KindBytes
	case "date":
		return plugins.KindDate
	case "datetime":
		return plugins.KindDatetime
	case "timestamp":
		return plugins.KindTimestamp
	case "time":
		return plugins.KindTime
	}
	return plugins.KindInvalid
}

// sourceIndexes returns the B-trees. It omits INVISIBLE (MySQL) and
// IGNORED (MariaDB) ones, because a query may not name them. Only the first unique index is marked
// Unique, because clustered engines store the table in its order.
func sourceIndexes(indexes []catalogIndex, isClustered bool) (list []sqlread.Index) {
	hasUnique := false
	for _, from := range indexes {
		if !from.isBTree || !from.isVisible {
			continue
		}
		index := sqlread.IndexOf(from.Index)
		index.Hint = forceIndex + " (" + quote(from.Name) + ")"
		index.Unique = from.IsUnique && !from.isNullable && !hasUnique
		index.Ordered = isClustered && !from.mixesDirections
		list, hasUnique = append(list, index), hasUnique || index.Unique
	}
	return list
}

const forceIndex, useIndex = " FORCE INDEX", " USE INDEX"

// Estimate implements sqlread.Estimator with the optimizer's index dives, which MySQL skips under
// FORCE INDEX. An unknown EXPLAIN format is not an error.
func (r *Reader) Estimate(ctx context.Context, endpoint int, t sqlconn.Table, key sqlread.TableKey, condition string) (int64, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return -1, err
	}
	names, rows, err := conn.queryWithNames(ctx, "EXPLAIN SELECT 1 FROM "+t.Quoted(quotes)+strings.Replace(key.Hint, forceIndex, useIndex, 1)+" WHERE "+condition)
	if wire.ServerErrorOf(err) != nil {
		return -1, nil
	}
	at := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, "rows") })
	if err != nil || len(rows) == 0 || at < 0 {
		return -1, err
	}
	if rows[0][at] == nil {
		return 0, nil // "Impossible WHERE": no such rows
	}
	n, err := strconv.ParseInt(*rows[0][at], 10, 64)
	if err != nil {
		return -1, nil
	}
	return n, nil
}

var autoIncrementOption = lazyregexp.New(`(?m)^\).* AUTO_INCREMENT=(\d+)`)

// NextAutoIncrement implements sqlread.AutoIncrementer. It avoids the catalog, where MySQL 8 caches AUTO_INCREMENT
// for a day.
func (r *Reader) NextAutoIncrement(ctx context.Context, endpoint int, table, column string) (string, error) {
	row, err := r.QueryRow(ctx, endpoint, "SHOW CREATE TABLE "+table)
	if err != nil || len(row) < 2 {
		return "", err
	}
	definition := sqlconn.Text(row[1])
	_, line, found := strings.Cut(strings.ToLower(definition), "\n  "+strings.ToLower(quote(column))+" ")
	line, _, _ = strings.Cut(line, "\n")
	if !found || !strings.Contains(line, " auto_increment") {
		return "", nil
	}
	if next := autoIncrementOption().FindStringSubmatch(definition); next != nil {
		return next[1], nil
	}
	return "1", nil
}
