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
	"github.com/weft-hadoop/weft/plugins"
)

// Row implements sqlread.Asker on the catalogue connection.
func (r *Reader) Row(ctx context.Context, end int, query string) ([]*string, error) {
	m, err := r.catalog(ctx, end)
	if err != nil {
		return nil, err
	}
	return m.row(ctx, query)
}

// Tables implements sqlread.Asker.
func (r *Reader) Tables(ctx context.Context, end int, t sqlconn.Table) ([]string, error) {
	m, err := r.catalog(ctx, end)
	if err != nil {
		return nil, err
	}
	return sqlconn.FirstColumn(m.rows(ctx, "SELECT table_name FROM information_schema.tables WHERE table_schema = COALESCE(NULLIF(?, ''), DATABASE())", t.Schema))
}

// Greet implements sqlread.Catalogue.
func (r *Reader) Greet(ctx context.Context, end int) (string, error) {
	m, err := r.catalog(ctx, end)
	if err != nil {
		return "", err
	}
	row, err := m.row(ctx, "SELECT VERSION(), @@character_set_server")
	if err != nil || row == nil {
		return "", fault("ask "+m.name+" for its version", err)
	}
	encrypted := "not encrypted"
	if s, err := m.row(ctx, "SHOW SESSION STATUS LIKE 'Ssl_version'"); err == nil && s != nil && sqlconn.Text(s[1]) != "" {
		encrypted = "encrypted with " + sqlconn.Text(s[1])
	}
	return fmt.Sprintf("connected to %s, version %s, character set %s, %s", m.name, sqlconn.Text(row[0]), sqlconn.Text(row[1]), encrypted), nil
}

// clustered are the engines that store a table in the order of its primary key,
// or of its first unique one without NULLs.
var clustered = []string{"innodb", "rocksdb", "tokudb", "xtradb"}

// Table implements sqlread.Catalogue.
func (r *Reader) Table(ctx context.Context, end int, t sqlconn.Table) (sqlread.Table, error) {
	found := sqlread.Table{Rows: -1}
	m, err := r.catalog(ctx, end)
	if err != nil {
		return found, err
	}
	row, err := m.row(ctx, "SELECT engine, table_rows FROM information_schema.tables "+
		"WHERE table_schema = COALESCE(NULLIF(?, ''), DATABASE()) AND table_name = ?", t.Schema, t.Name)
	if err != nil || row == nil {
		return found, err
	}
	var engine string
	sqlconn.Scan(row, &engine, &found.Rows)
	if found.Columns, err = r.Declared(ctx, end, t); err != nil {
		return found, err
	}
	found.Indexes, err = m.indexes(ctx, t, slices.Contains(clustered, strings.ToLower(engine)))
	return found, err
}

// Declared implements sqlread.Catalogue.
func (r *Reader) Declared(ctx context.Context, end int, t sqlconn.Table) ([]sqlread.TableColumn, error) {
	m, err := r.catalog(ctx, end)
	if err != nil {
		return nil, err
	}
	rows, err := m.rowsAnd(ctx, ", extra, privileges", "SELECT column_name, column_type, data_type, is_nullable, COALESCE(character_maximum_length, 0)%s "+
		"FROM information_schema.columns WHERE table_schema = COALESCE(NULLIF(?, ''), DATABASE()) AND table_name = ? ORDER BY ordinal_position",
		t.Schema, t.Name)
	if err != nil {
		return nil, err
	}
	list := make([]sqlread.TableColumn, len(rows))
	for i, row := range rows {
		var c sqlread.TableColumn
		var base, extra, privileges string // base is bigint, where the type is bigint(20) unsigned
		sqlconn.Scan(row, &c.Name, &c.Type, &base, &c.Nullable, &c.Length, &extra, &privileges)
		base = strings.ToLower(base)
		c.Turned = base == "uuid"
		c.Hidden = strings.Contains(strings.ToUpper(extra), "INVISIBLE")
		c.Denied = privileges != "" && !strings.Contains(strings.ToLower(privileges), "select")
		if c.Length >= unbounded {
			c.Length = 0
		}
		if base == "bit" || strings.Contains(c.Type, "zerofill") {
			c.Value = quote(c.Name) + "+0"
		}
		if c.KeyKind, err = zoneOf(r.Setup).keyKind(ctx, m, keyKind(base, c.Type)); err != nil {
			return nil, err
		}
		c.BecomesNull = r.zero() == zeroNull && (base == "date" || base == "datetime" || base == "timestamp")
		list[i] = c
	}
	return list, nil
}

// unbounded is the length of MEDIUMTEXT. Lengths from there on count as unlimited.
const unbounded = 1<<24 - 1

// keyKind returns the kind of a key's literals. It is KindInvalid if comparisons do not
// follow the index order: floats are inexact, and ENUM and SET sort by number but compare as
// text.
func keyKind(base, declared string) plugins.Kind {
	switch base {
	case "tinyint", "smallint", "mediumint", "int", "year", "bit":
		return plugins.KindInt64
	case "bigint":
		return pick(strings.Contains(declared, "unsigned"), plugins.KindUint64, plugins.KindInt64)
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

// indexes returns the table's indexes, the primary key first. It omits INVISIBLE (MySQL) and
// IGNORED (MariaDB) ones, because a query may not name them. Only the first unique index is marked
// Unique, because clustered engines store the table in its order.
func (m *catalogConn) indexes(ctx context.Context, t sqlconn.Table, isClustered bool) ([]sqlread.Index, error) {
	rows, err := m.rowsAnd(ctx, " /*!80000 , is_visible *//*M!100600 , IF(ignored = 'YES', 'NO', 'YES') */",
		"SELECT index_name, non_unique, column_name, sub_part, nullable, collation%s FROM information_schema.statistics "+
			"WHERE table_schema = COALESCE(NULLIF(?, ''), DATABASE()) AND table_name = ? AND index_type = 'BTREE' "+
			"ORDER BY index_name <> 'PRIMARY', index_name, seq_in_index", t.Schema, t.Name)
	if err != nil {
		return nil, err
	}
	var list []sqlread.Index
	var previous, firstDirection string
	for _, row := range rows {
		var name, column, prefixLength, direction string
		var nonUnique, nullable bool
		visible := true
		if sqlconn.Scan(row, &name, &nonUnique, &column, &prefixLength, &nullable, &direction, &visible); !visible {
			continue
		}
		if len(list) == 0 || name != previous {
			previous, firstDirection = name, direction
			list = append(list, sqlread.Index{Hint: forceIndex + " (" + quote(name) + ")", Unique: !nonUnique, Ordered: isClustered})
		}
		index := &list[len(list)-1]
		index.Columns = append(index.Columns, column)
		index.Usable = append(index.Usable, column != "" && prefixLength == "") // an expression has no column
		index.Unique = index.Unique && !nullable
		index.Ordered = index.Ordered && direction == firstDirection
	}
	first := slices.IndexFunc(list, func(x sqlread.Index) bool { return x.Unique })
	for i := range list {
		list[i].Unique = i == first
	}
	return list, nil
}

const forceIndex, useIndex = " FORCE INDEX", " USE INDEX"

// Estimate implements sqlread.Estimator with the optimizer's index dives, which MySQL skips under
// FORCE INDEX. An unknown EXPLAIN format is not an error.
func (r *Reader) Estimate(ctx context.Context, end int, t sqlconn.Table, key sqlread.TableKey, condition string) (int64, error) {
	m, err := r.catalog(ctx, end)
	if err != nil {
		return -1, err
	}
	names, rows, err := m.table(ctx, "EXPLAIN SELECT 1 FROM "+t.Quoted(quotes)+strings.Replace(key.Hint, forceIndex, useIndex, 1)+" WHERE "+condition)
	if serverErrorOf(err) != nil {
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

var nextNumber = lazyregexp.New(`(?m)^\).* AUTO_INCREMENT=(\d+)`)

// Next implements sqlread.Counter. It avoids the catalogue, where MySQL 8 caches AUTO_INCREMENT
// for a day.
func (r *Reader) Next(ctx context.Context, end int, table, column string) (string, error) {
	row, err := r.Row(ctx, end, "SHOW CREATE TABLE "+table)
	if err != nil || len(row) < 2 {
		return "", err
	}
	definition := sqlconn.Text(row[1])
	_, line, found := strings.Cut(strings.ToLower(definition), "\n  "+strings.ToLower(quote(column))+" ")
	line, _, _ = strings.Cut(line, "\n")
	if !found || !strings.Contains(line, " auto_increment") {
		return "", nil
	}
	if next := nextNumber().FindStringSubmatch(definition); next != nil {
		return next[1], nil
	}
	return "1", nil
}
