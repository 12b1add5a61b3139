package mysql

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// tableInfo describes the target table from the catalog.
type tableInfo struct {
	table         sqlconn.Table
	engine        string
	transactional bool // the engine has transactions
	view          bool
	columns       []columnInfo
	keys          [][]string // unique keys, the primary one first

	hasPrefixKey bool // see sqldb.Table
}

// columnInfo is one column of the table, with what matters for writing.
type columnInfo struct {
	sqldb.TargetColumn
	dataType string // bigint
	charset  string // of texts
	octets   int    // most bytes of a text or blob; 0 if unknown
	unsigned bool
}

func (c columnInfo) isUTF8() bool {
	return c.charset == "utf8mb4" || c.charset == "utf8mb3" || c.charset == "utf8"
}

// queryTableInfo reads a table from the catalog. If it is missing or hidden, the error suggests a
// similar name.
func (s *writeSession) queryTableInfo(ctx context.Context, t sqlconn.Table) (*tableInfo, error) {
	op := "look up table " + t.String()
	rows, err := aboutTable(s.Query, t)(ctx, "SELECT COALESCE(engine, ''), table_type, COALESCE((SELECT transactions FROM information_schema.engines e "+
		"WHERE e.engine = t.engine), ''), table_schema FROM information_schema.tables t WHERE "+thisTable, t.Schema, t.Name)
	if err != nil {
		return nil, wrapWriteError(op, err)
	}
	if len(rows) == 0 {
		return nil, s.noSuchTableError(ctx, op, t)
	}
	table := &tableInfo{table: t}
	var tableType string
	sqlconn.Scan(rows[0], &table.engine, &tableType, &table.transactional, &table.table.Schema)
	table.view = strings.Contains(strings.ToUpper(tableType), "VIEW")
	columns, err := readColumns(ctx, s.Query, t, allFields)
	if err != nil {
		return nil, wrapWriteError(op, err)
	}
	for _, c := range columns {
		table.columns = append(table.columns, s.targetColumn(c))
	}
	if err := s.readSRIDs(ctx, table); err != nil {
		return nil, wrapWriteError(op, err)
	}
	indexes, err := readIndexes(ctx, s.Query, t)
	for _, index := range indexes {
		if index.IsUnique {
			table.keys = append(table.keys, index.ColumnNames())
			table.hasPrefixKey = table.hasPrefixKey || slices.ContainsFunc(index.Columns, func(c sqlcatalog.IndexColumn) bool { return c.Name != "" && !c.ReadsRanges })
		}
	}
	return table, wrapWriteError(op, err)
}

// readSRIDs completes the columns that take points. Only MySQL 8 and later let a column demand a reference system.
func (s *writeSession) readSRIDs(ctx context.Context, table *tableInfo) error {
	const query = "SELECT 0 /*!80003 + COALESCE(srs_id, 0) */ FROM information_schema.columns WHERE " + thisTable + " AND column_name = ?"
	for i := range table.columns {
		c := &table.columns[i]
		if !special.IsBinaryPoint(c.Column) {
			continue
		}
		c.SRID = new(uint32)
		rows, err := s.Query(ctx, query, table.table.Schema, table.table.Name, c.Name)
		if err != nil && wire.ServerErrorOf(err) == nil { // a derivative of MySQL may lack that field
			return err
		}
		if len(rows) > 0 {
			var srid int64
			sqlconn.Scan(rows[0], &srid)
			*c.SRID = uint32(srid)
		}
	}
	return nil
}

// DescribeTable implements sqldb.Session.
func (s *writeSession) DescribeTable(ctx context.Context, t sqlconn.Table) (*sqldb.Table, error) {
	clear(s.zones.tables)
	table, err := s.queryTableInfo(ctx, t)
	if err != nil {
		return nil, err
	}
	columns := make([]sqldb.TargetColumn, len(table.columns))
	for i, c := range table.columns {
		columns[i] = c.TargetColumn
		columns[i].Form, columns[i].Checks, columns[i].AllValid = formOf(c), checksOf(c), allWithinTemporalLimits(c.Kind)
		if c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64 {
			columns[i].Refuses = "NaN and infinities"
		}
	}
	return &sqldb.Table{Table: table.table, Columns: columns, Keys: table.keys, HasPrefixKey: table.hasPrefixKey, System: s.rules, Unwritable: s.checkWritable(table),
		ChecksUpdates: table.transactional && !s.family.IsRelative(),
		Native:        table,
		CheckColumns: func(ctx context.Context, inserted, _ []string) error {
			return s.checkColumns(ctx, table.table, inserted)
		},
		Check: func(ctx context.Context, db *sqldb.Database, key string) []plugins.Finding {
			return s.check(ctx, db, key, table)
		}}, nil
}

// NewSender implements sqlwrite.SenderMaker.
func (s *writeSession) NewSender(ctx context.Context, l *sqlwrite.Load) (sqlwrite.Sender, error) {
	to := s.newSender(l.Table.Native.(*tableInfo), l)
	if err := to.preventCascades(ctx); err != nil {
		return nil, err
	}
	if err := to.prepareZone(ctx); err != nil {
		return nil, wrapWriteError("look up table "+l.Into.String(), err)
	}
	return to, s.closeStatements(ctx)
}

// checkWritable rejects views. With exactlyOnce it rejects engines without transactions, and with a staging table those
// that may keep their rows elsewhere.
func (s *writeSession) checkWritable(table *tableInfo) error {
	op := "open table " + table.table.String()
	switch {
	case table.view:
		return sqlconn.Fatal(op, plugins.ReasonConfig, "name the table itself", "it is a view")
	case !table.transactional && s.config.ExactlyOnce:
		return sqlconn.Fatal(op, plugins.ReasonConfig,
			"ALTER TABLE "+table.table.Quoted(quotes)+" ENGINE = InnoDB; or set exactlyOnce to false, with which rows may be written twice after a failure",
			"its engine %s has no transactions, so that rows and checkpoint cannot be written together", table.engine)
	case s.config.Staging() && !s.family.IsRelative() && !serverfacts.EngineNamed(table.engine).AllowsStaging:
		return sqlconn.Fatal(op, plugins.ReasonConfig, "write to the table that has the rows; or copy in mode direct, with a preSql that empties this one",
			"its engine %s may keep the rows elsewhere, so a staging table would share them", table.engine)
	}
	return nil
}

func (s *writeSession) noSuchTableError(ctx context.Context, op string, t sqlconn.Table) error {
	rows, err := s.Query(ctx, tablesQuery, t.Schema)
	if err != nil {
		return wrapWriteError(op, err)
	}
	return sqldb.NoSuchTableError(t, rows, "create it, or grant the account INSERT on it")
}

// targetColumn describes a column for writers.
func (s *writeSession) targetColumn(from catalogColumn) columnInfo {
	c := columnInfo{dataType: from.dataType, charset: from.charset, octets: from.octets}
	c.Name, c.SourceType, c.Nullable = from.Name, from.Type, from.IsNullable
	autoIncrement, defaultExpression := from.has("auto_increment"), from.has("default_generated")
	c.unsigned = strings.Contains(strings.ToLower(c.SourceType), "unsigned")
	c.Generated, c.Invisible = from.IsGenerated || from.Comment == rowIDComment, from.IsHidden
	c.Optional = c.Nullable || from.HasDefault || autoIncrement || defaultExpression
	c.OmittedIsUnique = autoIncrement || c.Nullable && !from.HasDefault
	var fraction int
	_, _ = fmt.Sscanf(strings.ToLower(from.Type), from.dataType+"(%d)", &fraction) // a time without digits has whole seconds
	c.setKind(from.characters, from.precision, from.scale, fraction)
	if autoIncrement {
		c.NullReplacement = sqldb.NextNumber
	} else if s.nullBecomesNow && c.Kind == plugins.KindTimestamp && !c.Nullable && !c.Generated {
		c.NullReplacement = "the current time"
	}
	c.Kind = s.zone.kindOf(c.Kind)
	return c
}

// roundedFloat is FLOAT(M,D) and DOUBLE(M,D), which round what they get.
var roundedFloat = lazyregexp.New(`^(?i)(?:float|double)\((\d+),(\d+)\)`)

// setKind sets the column's kind and limits from its declared type.
func (c *columnInfo) setKind(characters, precision, scale, fraction int) {
	if width := serverfacts.IntegerBytes[c.dataType]; width > 0 {
		c.Kind, c.Length = pick.If(c.unsigned, plugins.KindUint64, plugins.KindInt64), width
		return
	}
	if m := roundedFloat().FindStringSubmatch(c.SourceType); m != nil {
		c.Kind = plugins.KindDecimal // the pattern guarantees two numbers
		c.Precision, _ = strconv.Atoi(m[1])
		c.Scale, _ = strconv.Atoi(m[2])
		return
	}
	switch c.dataType {
	case "year":
		c.Kind, c.Length = plugins.KindInt64, 2
	case "bit":
		c.Kind, c.Length, c.Precision, c.Bits = plugins.KindUint64, 8, precision, precision
	case "float":
		c.Kind = plugins.KindFloat32
	case "double", "real":
		c.Kind = plugins.KindFloat64
	case "decimal", "numeric":
		c.Kind, c.Precision, c.Scale = plugins.KindDecimal, precision, scale
	case "date":
		c.Kind = plugins.KindDate
	case "datetime":
		c.Kind, c.Scale = plugins.KindDatetime, fraction
	case "timestamp":
		c.Kind, c.Scale = plugins.KindTimestamp, fraction
	case "time":
		c.Kind, c.Scale = plugins.KindTime, fraction
	case "json":
		c.Kind = plugins.KindJSON
	case "binary", "varbinary":
		c.Kind, c.Length = plugins.KindBytes, c.octets
	case "tinyblob", "blob", "mediumblob", "longblob":
		c.Kind, c.Length = plugins.KindBytes, pick.If(c.octets >= 1<<30, 0, c.octets)
	case "char", "varchar":
		c.Kind, c.Length = plugins.KindString, characters
	case "tinytext", "text", "mediumtext", "longtext", "enum", "set", "uuid", "inet4", "inet6":
		c.Kind = plugins.KindString
	default: // spatial types, vector: as the server keeps them
		c.Kind = plugins.KindBytes
	}
}
