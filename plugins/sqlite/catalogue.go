package sqlite

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// rowid is a column of every table but those WITHOUT ROWID, and the order in which the
// rows lie in the file. An INTEGER PRIMARY KEY is another name of it, and has no index.
const rowid = "rowid"

// describeTable asks the catalogue about a table.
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
		c := columnOf(from.name, from.declared, !from.notNull && !from.isRowid)
		if from.isRowid {
			key, hasAlias = c.Name, true
		} else if strings.EqualFold(c.Name, rowid) {
			shadowed = true
		}
		table.Read.Columns = append(table.Read.Columns, sqlread.TableColumn{Name: c.Name, Type: c.SourceType, Nullable: c.Nullable, Column: c, KeyKind: keyKind(c)})
		table.Columns = append(table.Columns, targetColumn(c, from.expression != "", from.isGenerated, from.isRowid))
	}
	if kind != "table" {
		table.Unwritable = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "write to " + t.String(), Err: fmt.Errorf("it is a %s", kind), Hint: "name a table"}
		return table, nil
	}
	if hasRowid && (!shadowed || hasAlias) {
		table.Read.Indexes = []sqlread.Index{{Columns: []string{key}, Usable: []bool{true}, Unique: true, Ordered: true}}
		if err := describeRowid(ctx, query, t, table, key); err != nil {
			return table, err
		}
	}
	list, err := indexes(ctx, query, t)
	for _, index := range list {
		found := sqlread.Index{Columns: index.columns, Usable: index.ascending, Partial: index.partial}
		if index.isPrimary && len(table.Read.Indexes) == 0 {
			// Rows are stored in key order. If the key has another collation than its columns, this query
			// needs a sort.
			plan, err := query(ctx, "EXPLAIN QUERY PLAN SELECT 1 FROM "+t.Quoted(quotes)+" NOT INDEXED ORDER BY "+quotes.QuoteAll(index.columns))
			if err != nil {
				return table, err
			}
			found.Unique, found.Ordered = len(plan) == 1, len(plan) == 1
		}
		table.Read.Indexes = append(table.Read.Indexes, found)
	}
	for _, index := range withRowid(list, table.Columns) {
		if index.isPlain() {
			table.Keys = append(table.Keys, index.columns)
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

// catalogueColumn is one column of a table. expression is its default.
type catalogueColumn struct {
	name, declared, expression    string
	notNull, isGenerated, isRowid bool
}

// readColumns returns the columns of a table, and its primary key.
func readColumns(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (list []catalogueColumn, key []string, err error) {
	// hidden: 1 is a column that virtual tables hide, 2 and 3 are computed.
	rows, err := query(ctx, `SELECT name, type, dflt_value, "notnull", hidden > 1, pk AND NOT EXISTS (SELECT 1 FROM pragma_index_list(?1) WHERE origin = 'pk'), pk
		FROM pragma_table_xinfo(?1) WHERE hidden <> 1 ORDER BY cid`, t.Name)
	list = make([]catalogueColumn, len(rows))
	for i, row := range rows {
		c, placeInKey := &list[i], 0
		sqlconn.Scan(row, &c.name, &c.declared, &c.expression, &c.notNull, &c.isGenerated, &c.isRowid, &placeInKey)
		if placeInKey > 0 {
			key = append(key, make([]string, max(placeInKey-len(key), 0))...)
			key[placeInKey-1] = c.name
		}
	}
	return list, key, err
}

// index is one index of a table; a column is empty for an expression.
type index struct {
	name                       string
	unique, partial, isPrimary bool
	columns, collations        []string
	ascending                  []bool
}

// isPlain reports whether the index has all rows and no expression.
func (index index) isPlain() bool { return !index.partial && !slices.Contains(index.columns, "") }

// indexes returns the indexes of a table, the primary key first.
func indexes(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) ([]index, error) {
	rows, err := query(ctx, `SELECT i.name, i."unique", i.partial, i.origin = 'pk', coalesce(c.name, ''), c.coll, c.desc
		FROM pragma_index_list(?1) i, pragma_index_xinfo(i.name) c WHERE c.key ORDER BY i.origin <> 'pk', i.seq, c.seqno`, t.Name)
	var list []index
	for _, row := range rows {
		var next index
		var column, collation string
		var descending bool
		sqlconn.Scan(row, &next.name, &next.unique, &next.partial, &next.isPrimary, &column, &collation, &descending)
		if n := len(list); n == 0 || list[n-1].name != next.name {
			list = append(list, next)
		}
		index := &list[len(list)-1]
		index.columns, index.collations, index.ascending = append(index.columns, column), append(index.collations, collation), append(index.ascending, !descending)
	}
	return list, err
}

// withRowid returns the unique indexes, with one for an INTEGER PRIMARY KEY.
func withRowid(list []index, columns []sqldb.TargetColumn) []index {
	list = slices.DeleteFunc(slices.Clone(list), func(index index) bool { return !index.unique })
	for _, c := range columns {
		if c.OmittedIsUnique && !c.Nullable {
			list = slices.Insert(list, 0, index{unique: true, columns: []string{c.Name}, collations: []string{"BINARY"}})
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
