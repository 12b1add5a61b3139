package sqlserver

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// column is a column of a table. A generated one is a computed column, a rowversion or the period of a temporal table.
type column struct {
	sqlcatalog.Column
	typ              sqlType
	identity, sparse bool
	codePage         int
	// ownCollation says that the collation is not that of the database.
	ownCollation bool

	// Only readDeclaredColumns sets these fields, Default and Comment.
	defaultName string // of the constraint that holds the default
	computation string // the SQL of a computed column
	isPersisted bool
	// An identity begins with seed, and would give next to the next row.
	seed, increment, next string
}

// columnFields names the base type of alias types, whose numbers begin at 256. Type 240 is
// any type of the CLR. COLUMNPROPERTY is NULL for properties that an old server lacks.
const columnFields = `c.name,
	TYPE_NAME(CASE WHEN c.user_type_id < 256 OR c.system_type_id = 240 THEN c.user_type_id ELSE c.system_type_id END),
	c.max_length, c.precision, c.scale, c.is_nullable, c.is_identity, c.is_computed,
	COLUMNPROPERTY(c.object_id, c.name, 'GeneratedAlwaysType'), COLUMNPROPERTY(c.object_id, c.name, 'IsHidden'),
	c.default_object_id, c.is_sparse, HAS_PERMS_BY_NAME(@p1, 'OBJECT', 'SELECT', c.name, 'COLUMN'),
	c.collation_name, CAST(COLLATIONPROPERTY(c.collation_name, 'CodePage') AS int), CAST(DATABASEPROPERTYEX(DB_NAME(), 'Collation') AS nvarchar(128))`

const (
	ofTable      = " WHERE c.object_id = OBJECT_ID(@p1) ORDER BY c.column_id"
	columnsQuery = "SELECT " + columnFields + " FROM sys.columns c" + ofTable

	declaredColumnsQuery = "SELECT " + columnFields + ",\n" + commentOf + `c.object_id AND e.minor_id = c.column_id),
	d.name, d.definition, m.definition, m.is_persisted, CAST(i.seed_value AS nvarchar(40)), CAST(i.increment_value AS nvarchar(40)),
	CAST(COALESCE(CAST(i.last_value AS decimal(38,0)) + CAST(i.increment_value AS decimal(38,0)), CAST(i.seed_value AS decimal(38,0))) AS nvarchar(40))
FROM sys.columns c
LEFT JOIN sys.default_constraints d ON d.object_id = c.default_object_id
LEFT JOIN sys.computed_columns m ON m.object_id = c.object_id AND m.column_id = c.column_id
LEFT JOIN sys.identity_columns i ON i.object_id = c.object_id AND i.column_id = c.column_id` + ofTable
)

// readColumns returns what readers and writers need to know about the columns of a table.
func readColumns(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table) ([]column, error) {
	return scanColumns(run(ctx, columnsQuery, t.Quoted(quotes)))
}

// readDeclaredColumns returns the columns of a table with all that CREATE TABLE says about them.
func readDeclaredColumns(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table) ([]column, error) {
	return scanColumns(run(ctx, declaredColumnsQuery, t.Quoted(quotes)))
}

func scanColumns(rows [][]*string, err error) ([]column, error) {
	list := make([]column, len(rows))
	for i, row := range rows {
		var generatedAlways, defaultID int
		var databaseCollation string
		c, readable := &list[i], true
		sqlconn.Scan(row, &c.Name, &c.typ.name, &c.typ.bytes, &c.typ.precision, &c.typ.scale, &c.IsNullable, &c.identity, &c.IsGenerated,
			&generatedAlways, &c.IsHidden, &defaultID, &c.sparse, &readable, &c.Collation, &c.codePage, &databaseCollation,
			&c.Comment, &c.defaultName, &c.Default, &c.computation, &c.isPersisted, &c.seed, &c.increment, &c.next)
		c.Type = c.typ.String()
		c.IsGenerated = c.IsGenerated || generatedAlways > 0 || c.typ.is("timestamp")
		c.HasDefault, c.IsDenied, c.ownCollation = defaultID != 0, !readable, c.Collation != databaseCollation
	}
	return list, err
}

// index is an index of a table.
type index struct {
	sqlcatalog.Index
	filter                                             string // the condition of a partial index
	clustered, ignoresDuplicates, isBTree, hasIncluded bool
	// others are its columns outside the key.
	others []string
	// scattered says that it is partitioned by another column than its first. Every query for its
	// next rows would then scan and sort all partitions.
	scattered bool
}

const indexesQuery = `SELECT i.index_id, c.name, i.type, i.is_unique, i.has_filter, i.ignore_dup_key, i.is_primary_key, i.filter_definition, k.is_descending_key,
	i.name, k.is_included_column, k.key_ordinal, i.is_unique_constraint,
	(SELECT COUNT(*) FROM sys.index_columns p WHERE p.object_id = i.object_id AND p.index_id = i.index_id AND p.partition_ordinal > 0 AND p.key_ordinal <> 1)
FROM sys.indexes i
JOIN sys.index_columns k ON k.object_id = i.object_id AND k.index_id = i.index_id
JOIN sys.columns c ON c.object_id = k.object_id AND c.column_id = k.column_id
WHERE i.object_id = OBJECT_ID(@p1) AND i.type > 0 AND i.is_disabled = 0 AND i.is_hypothetical = 0
ORDER BY i.index_id, k.key_ordinal`

// readIndexes returns the indexes of a table, the clustered one first.
func readIndexes(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table) (list []index, err error) {
	const clustered, nonclustered = 1, 2 // sys.indexes.type; the higher ones are no B-trees
	rows, err := run(ctx, indexesQuery, t.Quoted(quotes))
	for _, group := range sqlconn.Groups(rows) {
		var next index
		var indexType, otherPartitionColumns int
		for _, row := range group {
			var column string
			var descending, isIncluded bool
			var place int
			sqlconn.Scan(row[1:], &column, &indexType, &next.IsUnique, &next.IsPartial, &next.ignoresDuplicates, &next.IsPrimary, &next.filter, &descending,
				&next.Name, &isIncluded, &place, &next.IsConstraint, &otherPartitionColumns)
			if next.hasIncluded = next.hasIncluded || isIncluded; place > 0 {
				next.Columns = append(next.Columns, sqlcatalog.IndexColumn{Name: column, IsDescending: descending})
			} else {
				next.others = append(next.others, column)
			}
		}
		next.clustered, next.isBTree, next.scattered = indexType == clustered, indexType <= nonclustered, otherPartitionColumns > 0
		list = append(list, next)
	}
	return list, err
}

// readBTrees returns the indexes of a table that are B-trees.
func readBTrees(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table) ([]index, error) {
	list, err := readIndexes(ctx, run, t)
	return onlyBTrees(list), err
}

func onlyBTrees(list []index) []index {
	return slices.DeleteFunc(slices.Clone(list), func(index index) bool { return !index.isBTree || index.Columns == nil })
}

const objectQuery = `SELECT RTRIM(o.type), (SELECT SUM(p.rows) FROM sys.partitions p WHERE p.object_id = o.object_id AND p.index_id IN (0, 1))
FROM sys.objects o WHERE o.object_id = OBJECT_ID(@p1)`

// describeTable asks the catalog about a table.
func describeTable(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table) (*sqldriver.Table, error) {
	table := &sqldriver.Table{Read: sqlread.Table{Rows: -1}}
	object, err := run(ctx, objectQuery, t.Quoted(quotes))
	if err != nil || len(object) == 0 {
		return table, err
	}
	columns, err := readColumns(ctx, run, t)
	if err != nil {
		return table, err
	}
	for _, c := range columns {
		table.Read.Columns, table.Write.Columns = append(table.Read.Columns, c.sourceColumn()), append(table.Write.Columns, c.targetColumn())
	}
	const userTable = "U"
	var objectType string
	var rows int64
	if sqlconn.Scan(object[0], &objectType, &rows); objectType != userTable {
		table.Write.Unwritable = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "write to " + t.String(), Err: errors.New("it is not a table"), Hint: "name a table"}
		return table, nil
	}
	table.Read.Rows = rows
	indexes, err := readBTrees(ctx, run, t)
	for _, index := range indexes {
		if index.IsPartial {
			continue
		}
		if !index.scattered {
			table.Read.Indexes = append(table.Read.Indexes, index.sourceIndex(columns))
		}
		if index.IsPrimary {
			table.Write.Keys = slices.Insert(table.Write.Keys, 0, index.ColumnNames())
		} else if index.IsUnique {
			table.Write.Keys = append(table.Write.Keys, index.ColumnNames())
		}
	}
	return table, err
}

// sourceColumn describes the column for readers.
func (c column) sourceColumn() sqlread.TableColumn {
	s := sqlread.TableColumnOf(c.Column)
	s.KeyType, s.Invisible = c.typ.String(), c.IsHidden && c.IsGenerated
	if c.typ.isPlain() && c.typ.bytes > 0 && !c.typ.is("bit", "real", "float", "time") {
		s.KeyKind = kinds[c.typ.name]
	}
	switch {
	case c.typ.is("char", "varchar"):
		s.KeyType += collate + c.Collation
	case c.typ.is("uniqueidentifier"):
		s.ReversedUUID, s.KeyExpression = true, "LOWER("+cast(quotes.Quote(c.Name), "char(36)")+")"
	}
	return s
}

// sourceIndex describes the index for readers. Only the clustered index stores whole rows in its
// order. Key columns after a time with seven digits are unusable, because weft keeps only
// six digits.
func (index index) sourceIndex(columns []column) sqlread.Index {
	s := sqlread.Index{Columns: index.ColumnNames(), Unique: index.IsUnique}
	exact := !slices.ContainsFunc(index.Columns, func(c sqlcatalog.IndexColumn) bool { return c.IsDescending != index.Columns[0].IsDescending })
	for i, name := range index.ColumnNames() {
		at := slices.IndexFunc(columns, func(c column) bool { return c.Name == name })
		s.Usable = append(s.Usable, exact || i == 0)
		s.Unique = s.Unique && at >= 0 && !columns[at].IsNullable
		exact = exact && at >= 0 && !hasSevenDigits(columns[at].typ.String())
	}
	s.Ordered = index.clustered && exact
	return s
}

func listTables(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Table) ([]string, error) {
	return sqlconn.FirstColumn(run(ctx, "SELECT name FROM sys.objects WHERE type IN ('U', 'V') AND schema_id = SCHEMA_ID("+schemaOrDefault+")", t.Schema))
}

const (
	// schemaOrDefault is the schema in the first parameter, or the user's if that is empty.
	schemaOrDefault = "COALESCE(NULLIF(@p1, N''), SCHEMA_NAME())"
	productVersion  = "CAST(SERVERPROPERTY('ProductVersion') AS nvarchar(128))"
)

func describeServer(ctx context.Context, run sqldriver.QueryFunc, t sqlconn.Target) (string, error) {
	found, err := run(ctx, "SELECT "+productVersion+", DB_NAME(), SUSER_SNAME()")
	if err != nil || len(found) == 0 {
		return "", err
	}
	var version, database, login string
	sqlconn.Scan(found[0], &version, &database, &login)
	return fmt.Sprintf("%s: SQL Server %s, database %s, login %s", t.Addresses[0], version, database, login), nil
}

// queryValue returns the first value of a query's result; "" if there is none.
func queryValue(ctx context.Context, run sqldriver.QueryFunc, query string, args ...any) (string, error) {
	return sqlconn.FirstValue(run(ctx, query, args...))
}
