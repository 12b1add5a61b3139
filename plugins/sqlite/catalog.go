package sqlite

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// rowid is a column of every table but those WITHOUT ROWID, and the order in which the
// rows lie in the file. An INTEGER PRIMARY KEY is another name of it, and has no index.
const rowid = "rowid"

// describeTable asks the catalog about a table.
func describeTable(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (*sqldriver.Table, error) {
	table := &sqldriver.Table{Read: sqlread.Table{Rows: -1}}
	row, err := sqlconn.FirstRow(query(ctx, "SELECT type, type = 'table' AND NOT wr FROM pragma_table_list(?1) WHERE schema = 'main'", t.Name))
	if row == nil {
		return table, err
	}
	columns, _, err := readColumns(ctx, query, t)
	if err != nil {
		return table, err
	}
	key := rowid
	var shadowed, hasAlias bool // an ordinary column is named rowid; there is an INTEGER PRIMARY KEY
	var kind string
	var hasRowid bool
	sqlconn.Scan(row, &kind, &hasRowid)
	for _, from := range columns {
		c := columnOf(from.Name, from.Type, from.IsNullable && !from.isRowid)
		if from.isRowid {
			key, hasAlias = c.Name, true
		} else if strings.EqualFold(c.Name, rowid) {
			shadowed = true
		}
		table.Read.Columns = append(table.Read.Columns, sqlread.TableColumn{Name: c.Name, Type: c.SourceType, Nullable: c.Nullable, Column: c, KeyKind: keyKind(c)})
		table.Write.Columns = append(table.Write.Columns, targetColumn(c, from.HasDefault, from.IsGenerated, from.isRowid))
	}
	if kind != "table" {
		table.Write.Unwritable = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "write to " + t.String(), Err: fmt.Errorf("it is a %s", kind), Hint: "name a table"}
		return table, nil
	}
	if hasRowid && (!shadowed || hasAlias) {
		table.Read.Indexes = []sqlread.Index{{Columns: []string{key}, Usable: []bool{true}, Unique: true, Ordered: true}}
		if err := describeRowid(ctx, query, t, table, key); err != nil {
			return table, err
		}
	}
	list, err := readIndexes(ctx, query, t)
	for _, index := range list {
		found := sqlread.IndexOf(index.Index)
		if index.IsPrimary && len(table.Read.Indexes) == 0 {
			// Rows are stored in key order. If the key has another collation than its columns, this query
			// needs a sort.
			plan, err := query(ctx, "EXPLAIN QUERY PLAN SELECT 1 FROM "+t.Quoted(quotes)+" NOT INDEXED ORDER BY "+quotes.QuoteAll(index.ColumnNames()))
			if err != nil {
				return table, err
			}
			found.Unique, found.Ordered = len(plan) == 1, len(plan) == 1
		}
		table.Read.Indexes = append(table.Read.Indexes, found)
	}
	for _, index := range withRowid(list, table.Write.Columns) {
		if index.IsPlain() {
			table.Write.Keys = append(table.Write.Keys, index.ColumnNames())
		}
	}
	return table, err
}

// describeRowid adds the rowid and a row estimate. VACUUM renumbers rows without an INTEGER
// PRIMARY KEY, and raises the schema version. CREATE raises it too, so the table's version subtracts the number of objects.
func describeRowid(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table, table *sqldriver.Table, key string) error {
	from := t.Quoted(quotes)
	rows, err := query(ctx, "SELECT CAST(coalesce(min((SELECT max(rowid) FROM "+from+") * 1.0 - (SELECT min(rowid) FROM "+from+") + 1, "+
		"page_count * page_size / 8), 0) AS INTEGER), schema_version, "+ // a row takes 8 bytes or more
		"schema_version - (SELECT count(*) FROM main.sqlite_schema WHERE name NOT GLOB 'sqlite_*') "+
		"FROM pragma_page_count, pragma_page_size, pragma_schema_version")
	if err != nil {
		return err
	}
	var schemaVersion, changes string
	sqlconn.Scan(rows[0], &table.Read.Rows, &schemaVersion, &changes)
	if key == rowid {
		table.Read.Columns = append(table.Read.Columns, sqlread.TableColumn{Name: rowid, Type: "INTEGER", Hidden: true, KeyKind: plugins.KindInt64})
		table.Version, table.FormerVersion = "changes "+changes, schemaVersion
	}
	return nil
}

// catalogColumn is one column of a table. It has no Collation, which only the statement of its table tells.
type catalogColumn struct {
	sqlcatalog.Column
	isRowid bool
}

// readColumns returns the columns of a table, and its primary key.
func readColumns(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (list []catalogColumn, key []string, err error) {
	// hidden: 1 is a column that virtual tables hide, 2 and 3 are computed.
	rows, err := query(ctx, `SELECT name, type, dflt_value, "notnull", hidden > 1, pk AND NOT EXISTS (SELECT 1 FROM pragma_index_list(?1) WHERE origin = 'pk'), pk
		FROM pragma_table_xinfo(?1) WHERE hidden <> 1 ORDER BY cid`, t.Name)
	list = make([]catalogColumn, len(rows))
	for i, row := range rows {
		c, placeInKey := &list[i], 0
		var notNull bool
		sqlconn.Scan(row, &c.Name, &c.Type, &c.Default, &notNull, &c.IsGenerated, &c.isRowid, &placeInKey)
		c.IsNullable, c.HasDefault = !notNull, c.Default != ""
		if placeInKey > 0 {
			key = append(key, make([]string, max(placeInKey-len(key), 0))...)
			key[placeInKey-1] = c.Name
		}
	}
	return list, key, err
}

// catalogIndex is one index of a table.
type catalogIndex struct {
	sqlcatalog.Index
	collations []string // for each column
}

// readIndexes returns the indexes of a table: the primary key, and then the newest.
func readIndexes(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (list []catalogIndex, _ error) {
	rows, err := query(ctx, `SELECT i.name, i."unique", i.partial, i.origin = 'pk', coalesce(c.name, ''), c.coll, c.desc
		FROM pragma_index_list(?1) i, pragma_index_xinfo(i.name) c WHERE c.key ORDER BY i.origin <> 'pk', i.seq, c.seqno`, t.Name)
	for _, group := range sqlconn.Groups(rows) {
		var index catalogIndex
		for _, row := range group {
			var c sqlcatalog.IndexColumn
			var collation string
			sqlconn.Scan(row, &index.Name, &index.IsUnique, &index.IsPartial, &index.IsPrimary, &c.Name, &collation, &c.IsDescending)
			c.ReadsRanges = !c.IsDescending
			index.Columns, index.collations = append(index.Columns, c), append(index.collations, collation)
		}
		list = append(list, index)
	}
	return list, err
}

// withRowid returns the unique indexes, with one for an INTEGER PRIMARY KEY.
func withRowid(list []catalogIndex, columns []sqldb.TargetColumn) []catalogIndex {
	list = slices.DeleteFunc(slices.Clone(list), func(index catalogIndex) bool { return !index.IsUnique })
	for _, c := range columns {
		if c.OmittedIsUnique && !c.Nullable {
			key := sqlcatalog.Index{IsUnique: true, Columns: []sqlcatalog.IndexColumn{{Name: c.Name}}}
			list = slices.Insert(list, 0, catalogIndex{key, []string{"BINARY"}})
		}
	}
	return list
}

func listTables(ctx context.Context, query sqldriver.QueryFunc, _ sqlconn.Table) ([]string, error) {
	return sqlconn.FirstColumn(query(ctx, "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type <> 'shadow' AND name NOT LIKE 'sqlite%'"))
}

func triggerOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return sqlconn.FirstValue(c.Query(ctx, "SELECT name FROM main.sqlite_schema WHERE type = 'trigger' AND lower(tbl_name) = lower(?)", t.Name))
}
