package oracle

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// rowid is the address of a row. No column can have this name, not even in quotes.
const rowid = "ROWID"

// ownerSQL is the schema in parameter 1, or that of the session.
const ownerSQL = "COALESCE(:b1, SYS_CONTEXT('USERENV', 'CURRENT_SCHEMA'))"

// isRelationSQL selects tables, their partitions and views in all_objects.
const isRelationSQL = "object_type IN ('TABLE', 'TABLE PARTITION', 'TABLE SUBPARTITION', 'VIEW')"

// number returns a cell as a number, or otherwise if it is NULL.
func number(cell *string, otherwise int) int {
	if n, err := strconv.Atoi(sqlconn.Text(cell)); err == nil {
		return n
	}
	return otherwise
}

func listTables(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) ([]string, error) {
	return sqlconn.FirstColumn(query(ctx, "SELECT object_name FROM all_objects WHERE owner = "+ownerSQL+" AND object_type IN ('TABLE', 'VIEW')", t.Schema))
}

// object is the table or view that a name stands for.
type object struct {
	// Table has its owner; both are empty if there is no such object.
	sqlconn.Table
	queryFunc sqldriver.QueryFunc
	// identity changes when the table or one of its partitions is truncated, moved or made anew.
	// A new partition does not change it.
	identity string
}

// resolve follows private and public synonyms.
func resolve(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (object, error) {
	const longestChain = 8
	for range longestChain {
		rows, err := query(ctx, "SELECT owner, MIN(object_id), SUM(data_object_id - object_id) FROM all_objects WHERE owner = "+ownerSQL+
			" AND object_name = :b2 AND "+isRelationSQL+" GROUP BY owner", t.Schema, t.Name)
		if len(rows) > 0 && err == nil {
			return object{sqlconn.Table{Schema: sqlconn.Text(rows[0][0]), Name: t.Name}, query, sqlconn.Text(rows[0][1]) + "+" + strconv.Itoa(number(rows[0][2], 0))}, nil
		}
		public := ""
		if t.Schema == "" {
			public = "PUBLIC"
		}
		if err == nil {
			rows, err = query(ctx, "SELECT table_owner, table_name, db_link FROM all_synonyms WHERE owner IN ("+ownerSQL+", :b2) AND synonym_name = :b3 "+
				"ORDER BY CASE owner WHEN 'PUBLIC' THEN 1 ELSE 0 END", t.Schema, public, t.Name)
		}
		if err != nil || len(rows) == 0 || rows[0][2] != nil {
			return object{queryFunc: query}, err
		}
		t = sqlconn.Table{Schema: sqlconn.Text(rows[0][0]), Name: sqlconn.Text(rows[0][1])}
	}
	return object{queryFunc: query}, nil
}

// query runs a query whose parameters are the owner and the name of the object.
func (o object) query(ctx context.Context, query string) ([][]*string, error) {
	return o.queryFunc(ctx, query, o.Schema, o.Name)
}

// segments returns a text that changes when rows get new ROWIDs: when the table or a partition is
// moved, truncated, split, merged or exchanged. If earlier is such a text, partitions that were
// added since then are left out.
func (o object) segments(ctx context.Context, earlier string) (string, error) {
	query := "SELECT MAX(object_id), COUNT(*), SUM(data_object_id) FROM all_objects WHERE owner = :b1 AND object_name = :b2 AND " + isRelationSQL
	if newest, _, found := strings.Cut(earlier, " "); found {
		query += " AND object_id <= " + strconv.Itoa(number(&newest, 0))
	}
	rows, err := o.query(ctx, query)
	if err != nil {
		return "", err
	}
	return strings.Join(sqlconn.Texts(rows[0]), " "), nil
}

// storage is how a table keeps its rows.
type storage struct {
	isTable, isTemporary bool
	// isHeap says that rows have physical ROWIDs, and rowsMove that an update can change them.
	isHeap, rowsMove bool
	rows             int64 // by the statistics; -1 without
}

func (o object) storage(ctx context.Context) (storage, error) {
	rows, err := o.query(ctx, "SELECT t.num_rows, t.iot_type, t.row_movement, t.temporary, "+
		"(SELECT COUNT(*) FROM all_external_tables e WHERE e.owner = t.owner AND e.table_name = t.table_name) FROM all_tables t WHERE t.owner = :b1 AND t.table_name = :b2")
	if err != nil || len(rows) == 0 {
		return storage{rows: -1}, err
	}
	s := storage{isTable: true, rows: -1}
	var iotType, rowMovement string
	var isExternal bool
	sqlconn.Scan(rows[0], &s.rows, &iotType, &rowMovement, &s.isTemporary, &isExternal)
	s.isHeap, s.rowsMove = iotType == "" && !isExternal, rowMovement != "DISABLED"
	return s, nil
}

// isColumnar finds Hybrid Columnar Compression, with which an update gives a row a new ROWID.
func (o object) isColumnar(ctx context.Context) (bool, error) {
	rows, err := o.queryFunc(ctx, "SELECT compress_for FROM all_tables WHERE owner = :b1 AND table_name = :b2 "+
		"UNION SELECT compress_for FROM all_tab_partitions WHERE table_owner = :b3 AND table_name = :b4 "+
		"UNION SELECT compress_for FROM all_tab_subpartitions WHERE table_owner = :b5 AND table_name = :b6", o.Schema, o.Name, o.Schema, o.Name, o.Schema, o.Name)
	return slices.ContainsFunc(rows, func(row []*string) bool { return mentions(sqlconn.Text(row[0]), "QUERY", "ARCHIVE") }), err
}

// isScattered says that a table is large, and that in the order of each unique index most rows are in
// another block than the row before. A range of such a key costs a read for each row, or a full scan.
func (o object) isScattered(ctx context.Context, rows int64) (bool, error) {
	const large = 1_000_000
	if rows < large {
		return false, nil
	}
	found, err := o.query(ctx, "SELECT MIN(clustering_factor) FROM all_indexes WHERE table_owner = :b1 AND table_name = :b2 AND uniqueness = 'UNIQUE' AND index_type = 'NORMAL'")
	return err == nil && int64(number(found[0][0], 0)) > rows/2, err
}

// describeTable asks the dictionary about a table. It needs only views and columns that Oracle 11.2
// shows to every account.
func describeTable(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (*sqldriver.Table, error) {
	table := &sqldriver.Table{Read: sqlread.Table{Rows: -1}}
	o, err := resolve(ctx, query, t)
	if err != nil || o.Name == "" {
		return table, err
	}
	columns, err := o.readColumns(ctx)
	if err != nil {
		return table, err
	}
	for _, c := range columns {
		table.Read.Columns = append(table.Read.Columns, c.forReaders())
		table.Write.Columns = append(table.Write.Columns, c.forWriters())
	}
	s, err := o.storage(ctx)
	if err != nil || !s.isTable || s.isTemporary {
		table.Write.Unwritable = wrapError("write to "+t.String(), misconfigured("name a permanent table", "it is a view or a temporary table"))
		return table, err
	}
	if table.Read.Rows = s.rows; s.isHeap {
		table.Read.Columns = append(table.Read.Columns, sqlread.TableColumn{Name: rowid, Type: rowid, Hidden: true})
	}
	if err := o.addDefaultsOnNull(ctx, table); err != nil {
		return table, err
	}
	return table, o.addIndexes(ctx, table)
}

// addDefaultsOnNull marks the columns with DEFAULT ON NULL. The dictionary lists them as NOT NULL.
func (o object) addDefaultsOnNull(ctx context.Context, table *sqldriver.Table) error {
	if !slices.ContainsFunc(table.Write.Columns, func(c sqldb.TargetColumn) bool { return c.Optional && !c.Nullable }) {
		return nil
	}
	names, err := sqlconn.FirstColumn(o.query(ctx, "SELECT column_name FROM all_tab_cols WHERE owner = :b1 AND table_name = :b2 AND default_on_null = 'YES'"))
	if hasCode(err, oraIdentifier) { // Oracle 11 has none
		return nil
	}
	for i, c := range table.Write.Columns {
		if slices.Contains(names, c.Name) {
			table.Write.Columns[i].NullReplacement = "its default"
		}
	}
	return err
}

// catalogColumn is a row of all_tab_cols. It has no Default, because that is a LONG, which object.defaults fetches by itself.
type catalogColumn struct {
	sqlcatalog.Column
	declaration declaration
	charsets    charsets
	// values describes what the column holds.
	values plugins.Column
}

// readColumns returns the columns of a table, without the hidden ones that Oracle keeps for indexes, objects and unused columns.
func (o object) readColumns(ctx context.Context) (list []catalogColumn, _ error) {
	rows, err := o.query(ctx, `SELECT column_name, data_type, data_precision, data_scale, data_length, char_length, char_used,
		nullable, default_length, virtual_column, hidden_column, NLS_CHARSET_ID('CHAR_CS'), NLS_CHARSET_ID('NCHAR_CS')
		FROM all_tab_cols WHERE owner = :b1 AND table_name = :b2 ORDER BY column_id, internal_column_id`)
	for _, row := range rows {
		c := catalogColumn{declaration: declaration{scale: anyScale}}
		d := &c.declaration
		var lengthUnit string
		var nullable, virtual bool
		var defaultLength int
		sqlconn.Scan(row, &c.Name, &d.name, &d.precision, &d.scale, &d.bytes, &d.characters, &lengthUnit, &nullable, &defaultLength, &virtual, &c.IsHidden,
			&c.charsets.database, &c.charsets.national)
		if c.IsHidden && strings.HasPrefix(c.Name, "SYS_") {
			continue
		}
		d.countsBytes = lengthUnit == "B"
		c.values = d.column(c.Name, nullable)
		c.Type, c.IsNullable, c.HasDefault = c.values.SourceType, c.values.Nullable, defaultLength > 0
		c.IsGenerated = virtual && c.HasDefault // an XMLTYPE is listed as virtual too, but it has no expression
		list = append(list, c)
	}
	return list, err
}

// forReaders describes the column for readers. A key must be read exactly as stored, so nanoseconds and the conversion of
// characters rule it out.
func (c catalogColumn) forReaders() sqlread.TableColumn {
	read := sqlread.TableColumnOf(c.Column)
	read.Column, read.BecomesNull = c.values, typeOf(c.values).isLOB
	keepsDigits := c.values.Kind == plugins.KindDecimal || c.declaration.scale <= secondDigits
	keepsCharacters := c.values.Kind != plugins.KindString || c.charsets.database == al32utf8
	if typeOf(c.values).isKey && keepsDigits && keepsCharacters {
		read.KeyKind = c.values.Kind
	}
	return read
}

// forWriters describes the column for writers.
func (c catalogColumn) forWriters() sqldb.TargetColumn {
	target := targetColumn(c.values, c.declaration, c.charsets, c.HasDefault, c.IsGenerated)
	target.Invisible = c.IsHidden
	return target
}

// addIndexes adds keys and indexes, the primary key first. A key that is not validated may have
// duplicates, and a key may have an index that is not unique. A reverse-key index cannot serve a range.
func (o object) addIndexes(ctx context.Context, table *sqldriver.Table) error {
	keys, err := o.query(ctx, `SELECT k.constraint_name, c.column_name, CASE k.validated WHEN 'VALIDATED' THEN 'UNIQUE' END
		FROM all_constraints k JOIN all_cons_columns c ON c.owner = k.owner AND c.table_name = k.table_name AND c.constraint_name = k.constraint_name
		WHERE k.owner = :b1 AND k.table_name = :b2 AND k.constraint_type IN ('P', 'U') AND k.status = 'ENABLED'
		ORDER BY k.constraint_type, k.constraint_name, c.position`)
	if err != nil {
		return err
	}
	indexes, err := o.readIndexes(ctx)
	for _, index := range append(scanIndexes(keys), indexes...) {
		if mentions(index.kind, "BITMAP") {
			table.Write.DeadlockCause = cmp.Or(table.Write.DeadlockCause, "the bitmap index "+index.fullName)
		}
		names, isConstraint := index.ColumnNames(), index.kind == ""
		if !isConstraint && !slices.Contains([]string{"NORMAL", "NORMAL/REV", "IOT - TOP"}, index.kind) {
			continue
		}
		if (index.IsUnique || isConstraint) && !slices.ContainsFunc(table.Write.Keys, func(key []string) bool { return slices.Equal(key, names) }) {
			table.Write.Keys = append(table.Write.Keys, names)
		}
		if slices.ContainsFunc(indexes, func(other catalogIndex) bool {
			return other.kind == "NORMAL/REV" && slices.Equal(other.ColumnNames(), names)
		}) {
			continue
		}
		isNullable := slices.ContainsFunc(table.Read.Columns, func(c sqlread.TableColumn) bool { return c.Nullable && slices.Contains(names, c.Name) })
		read := sqlread.IndexOf(index.Index)
		read.Unique = index.IsUnique && !isNullable
		read.Ordered = read.Unique
		table.Read.Indexes = append(table.Read.Indexes, read)
	}
	return err
}

// catalogIndex is an index, or a key constraint, which has no kind.
type catalogIndex struct {
	sqlcatalog.Index
	fullName, kind string
}

// readIndexes returns the usable indexes of a table.
func (o object) readIndexes(ctx context.Context) ([]catalogIndex, error) {
	rows, err := o.query(ctx, `SELECT i.owner || '.' || i.index_name, c.column_name, i.uniqueness, i.index_type, i.index_name
		FROM all_indexes i JOIN all_ind_columns c ON c.index_owner = i.owner AND c.index_name = i.index_name AND c.table_name = i.table_name
		WHERE i.table_owner = :b1 AND i.table_name = :b2 AND i.status <> 'UNUSABLE' ORDER BY i.owner, i.index_name, c.column_position`)
	return scanIndexes(rows), err
}

// uniqueConstraints returns the enabled ones. Each may use an index with another name.
func (o object) uniqueConstraints(ctx context.Context) ([]catalogIndex, error) {
	rows, err := o.query(ctx, `SELECT k.constraint_name, c.column_name, 'UNIQUE', NULL, c.constraint_name AS own_name
		FROM all_constraints k JOIN all_cons_columns c ON c.owner = k.owner AND c.table_name = k.table_name AND c.constraint_name = k.constraint_name
		WHERE k.owner = :b1 AND k.table_name = :b2 AND k.constraint_type = 'U' AND k.status = 'ENABLED' ORDER BY k.constraint_name, c.position`)
	return scanIndexes(rows), err
}

func scanIndexes(rows [][]*string) (list []catalogIndex) {
	for _, group := range sqlconn.Groups(rows) {
		var index catalogIndex
		for _, row := range group {
			var column, uniqueness string
			sqlconn.Scan(row, &index.fullName, &column, &uniqueness, &index.kind, &index.Name)
			index.Columns = append(index.Columns, sqlcatalog.IndexColumn{Name: column, ReadsRanges: true})
			index.IsUnique = uniqueness == "UNIQUE"
		}
		list = append(list, index)
	}
	return list
}
