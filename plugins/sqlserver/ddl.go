package sqlserver

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// ddl is the sqlddl.Dialect of SQL Server.
type ddl struct{ sqlddl.Standard }

func newDDL(sqldb.Catalog) sqlddl.Dialect { return ddl{sqlddl.Standard{Quotes: quotes}} }

// Traits implements sqlddl.Dialect.
func (ddl) Traits() sqlddl.Traits {
	return sqlddl.Traits{RefersToSameType: true, System: urls.Name, NameLimit: 128, CountsCharacters: true, IgnoresCase: true, IgnoresEndSpaces: true,
		ForeignKeyNamesInSchema: true, Transactional: true,
		Numbers: schemachange.NumberLimits{Digits: maxDigits, Scale: maxDigits}}
}

// IsNameTaken implements sqlddl.Dialect.
func (ddl) IsNameTaken(err error) bool {
	const indexExists, columnExists = 1913, 2705
	return hasErrorNumber(errorExists, indexExists, columnExists)(err)
}

// Locate implements sqlddl.Dialect.
func (ddl) Locate(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (place sqlddl.Place, err error) {
	row, err := sqlconn.FirstRow(query(ctx, "SELECT OBJECT_ID(@p2), "+schemaOrDefault+", SCHEMA_ID("+schemaOrDefault+"), "+
		"HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', 'CREATE TABLE'), HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', 'CREATE SCHEMA')", t.Schema, t.Quoted(quotes)))
	if err != nil {
		return place, err
	}
	var schema, schemaID string
	var mayCreateTable, mayCreateSchema bool
	sqlconn.Scan(row, &place.Identity, &schema, &schemaID, &mayCreateTable, &mayCreateSchema)
	switch op := "create table " + t.String(); {
	case place.Identity != "":
	case !mayCreateTable:
		place.Denied = sqlconn.Fatal(op, plugins.ReasonPermission, "GRANT CREATE TABLE TO <user>, and ALTER on the schema", "the user may not create tables")
	case schemaID != "":
	case !mayCreateSchema:
		place.Denied = sqlconn.Fatal(op, plugins.ReasonPermission, "let an administrator run CREATE SCHEMA "+quotes.Quote(schema)+" AUTHORIZATION <user>",
			"there is no schema %s, and the user may not create it", schema)
	default:
		place.CreateSchema = "CREATE SCHEMA " + quotes.Quote(schema)
	}
	return place, nil
}

// Inspect implements sqlddl.Dialect. Rest is the name of the constraint that holds a default, and may end with maskedSuffix.
func (ddl) Inspect(ctx context.Context, query sqlddl.Query, name sqlconn.Table) (*sqlddl.Table, error) {
	declared, err := readDeclaredTable(ctx, query, name)
	if err != nil || declared.TableDefinition == nil {
		return &sqlddl.Table{}, err
	}
	masked, err := sqlconn.FirstColumn(query(ctx, "SELECT name FROM sys.masked_columns WHERE object_id = OBJECT_ID(@p1)", name.Quoted(quotes)))
	if err != nil && !isTableMissing(err) { // masks came with SQL Server 2016
		return nil, err
	}
	t := sqlddl.Inspected(declared.TableDefinition)
	for i, from := range declared.columns {
		c := &t.Columns[i]
		c.Default = cmp.Or(c.Default, from.Default) // a definition leaves out one with a sequence
		c.Comment = from.Comment
		c.Rest = from.defaultName + onlyIf(slices.Contains(masked, from.Name), maskedSuffix)
	}
	for _, index := range onlyBTrees(declared.indexes) {
		if i := slices.IndexFunc(t.Indexes, func(other plugins.Index) bool { return other.Name == index.Name }); i >= 0 {
			t.Indexes[i].IsConstraint = index.IsConstraint
		}
		if index.IsUnique && index.IsPartial {
			t.Indexes = append(t.Indexes, plugins.Index{Name: index.Name, Method: sqlddl.UniqueUnlessNull, Columns: sqlddl.IndexColumns(index.ColumnNames())})
		}
	}
	return t, nil
}

// columnSQL says NULL, because the default depends on the session. An identity starts at the source's counter: in a
// table that never had a row, DBCC CHECKIDENT would set the next number, not the last one.
func (d ddl) columnSQL(c sqlddl.Column) string {
	identity := ""
	if c.Identity != nil {
		step := cmp.Or(c.Identity.Step, 1)
		identity = fmt.Sprintf("IDENTITY(%s, %d)", cmp.Or(c.Identity.Next, fmt.Sprint(min(max(step, -1), 1))), step)
	}
	if c.NotNull {
		return d.ColumnSQL(c, identity)
	}
	return d.ColumnSQL(c, identity) + " NULL"
}

// argument writes a text for a procedure. That cannot be an expression, so a backslash at the end of a line gets a
// space: the server would drop both.
func argument(text string) string {
	return "N" + sqltext.QuoteText(strings.NewReplacer("\\\n", "\\ \n", "\\\r", "\\ \r").Replace(text))
}

// commentPlace returns the arguments that name a column, or with "" the table. declare must precede their statement.
func commentPlace(table sqlconn.Table, column string) (declare, place string) {
	schema := argument(table.Schema)
	if table.Schema == "" {
		declare, schema = "DECLARE @schema sysname = SCHEMA_NAME(); ", "@schema"
	}
	return declare, "N'SCHEMA', " + schema + ", N'TABLE', " + argument(table.Name) + onlyIf(column != "", ", N'COLUMN', "+argument(column))
}

// commentsSQL returns the statements that add comments.
func commentsSQL(table sqlconn.Table, comment string, columns ...sqlddl.Column) (list []string) {
	add := func(text, column string) {
		if text != "" {
			declare, place := commentPlace(table, column)
			list = append(list, declare+"EXEC sys.sp_addextendedproperty N'MS_Description', "+argument(text)+", "+place)
		}
	}
	add(comment, "")
	for _, c := range columns {
		add(c.Comment, c.Name)
	}
	return list
}

// Create implements sqlddl.Dialect.
func (d ddl) Create(t *sqlddl.Table) []string {
	return append([]string{d.CreateSQL(t, d.columnSQL)}, commentsSQL(t.Name, t.Comment, t.Columns...)...)
}

// Alter implements sqlddl.Dialect. A default is in the way of a new type, so it is dropped and added again.
func (d ddl) Alter(t *sqlddl.Table, changes []sqlddl.Change) (list []string, _ error) {
	alter := "ALTER TABLE " + t.Name.Quoted(quotes)
	for _, change := range changes {
		c, old := change.New, change.Old
		if old == nil {
			list = slices.Concat(list, []string{alter + " ADD " + d.columnSQL(c)}, commentsSQL(t.Name, "", c))
			continue
		}
		from, to := parseType(old.Type), parseType(c.Type)
		isLonger := from.name == to.name && to.length() > 0
		isInKey := slices.Contains(t.Key, c.Name) || slices.ContainsFunc(t.ForeignKeys, func(k plugins.ForeignKey) bool { return slices.Contains(k.Columns, c.Name) })
		if from != to && (isInKey || isIndexed(t, c.Name) && !isLonger) {
			return nil, fmt.Errorf("SQL Server cannot change the type of column %q, which is in a key or an index", c.Name)
		}
		dropsDefault := c.Default != old.Default || from != to
		if dropsDefault {
			list = append(list, dropDefaultSQL(t.Name, *old)...)
		}
		if from != to || c.NotNull != old.NotNull {
			list = append(list, d.alterColumnSQL(t.Name, c))
		}
		if dropsDefault {
			list = append(list, addDefaultSQL(t.Name, c)...)
		}
	}
	return list, nil
}

// AddIndexes implements sqlddl.Dialect.
func (d ddl) AddIndexes(t *sqlddl.Table, indexes []plugins.Index) (list []string) {
	for _, index := range indexes {
		var conditions []string
		if index.Method == sqlddl.UniqueUnlessNull {
			for _, name := range nullable(t, sqlddl.ColumnsOf(index)) {
				conditions = append(conditions, quotes.Quote(name)+" IS NOT NULL")
			}
		}
		if index.Unique = index.Unique || conditions != nil; conditions == nil {
			list = append(list, d.IndexSQL(t, index, ""))
		} else {
			list = append(list, d.IndexSQL(t, index, "")+" WHERE "+strings.Join(conditions, " AND "))
		}
	}
	return list
}

// AfterLoad implements sqlddl.Dialect. The server itself keeps the counter at the largest value.
func (ddl) AfterLoad(t *sqlddl.Table, _ int64) (list []string) {
	for _, c := range t.Columns {
		if c.Identity == nil || c.Identity.Next == "" {
			continue
		}
		step, behind := cmp.Or(c.Identity.Step, 1), "<"
		if step < 0 {
			behind = ">"
		}
		if last, ok := new(big.Int).SetString(c.Identity.Next, 10); ok {
			last.Sub(last, big.NewInt(step))
			list = append(list, fmt.Sprintf("IF IDENT_CURRENT(%[1]s) %[2]s %[3]s DBCC CHECKIDENT (%[1]s, RESEED, %[3]s) WITH NO_INFOMSGS", textLiteral(t.Name.Quoted(quotes)), behind, last))
		}
	}
	return list
}
