package sqlite

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// ddl is the sqlddl.Dialect of SQLite.
type ddl struct{ sqlddl.Standard }

func newDDL(sqldb.Catalog) sqlddl.Dialect { return ddl{sqlddl.Standard{Quotes: quotes}} }

// Traits implements sqlddl.Dialect.
func (ddl) Traits() sqlddl.Traits {
	return sqlddl.Traits{System: "sqlite", IgnoresCase: true, IndexNamesInSchema: true, Transactional: true, ForeignKeysInCreate: true, KeyInCreate: true, DefaultsInCreate: true,
		Deferrals: []string{sqlddl.Deferred}, PaddedCollation: "RTRIM", NumbersOnlySignedKey: true, AlterChangesIdentity: true, RetypesEmptyColumns: true,
		Numbers: schemachange.NumberLimits{Digits: exactDigits, Scale: exactDigits, Floating: "NUMERIC", IntegerDigits: 18}}
}

// IsNameTaken implements sqlddl.Dialect. These errors have no codes.
func (ddl) IsNameTaken(err error) bool {
	return slices.ContainsFunc([]string{" already exists", "there is already a", "duplicate column name"}, func(text string) bool {
		return strings.Contains(err.Error(), text)
	})
}

// typeNames are the declared types from which columnOf finds a kind again.
var typeNames = map[plugins.Kind]string{plugins.KindBool: "BOOLEAN", plugins.KindInt64: "INTEGER", plugins.KindFloat32: "REAL", plugins.KindFloat64: "REAL",
	plugins.KindString: "TEXT", plugins.KindBytes: "BLOB", plugins.KindDate: "DATE", plugins.KindTime: "TIME", plugins.KindDatetime: "DATETIME",
	plugins.KindTimestamp: "TIMESTAMPTZ", plugins.KindJSON: "JSON TEXT"}

// TypeOf implements sqlddl.Dialect. The word TEXT in a type keeps SQLite from converting a text that looks like a number.
func (ddl) TypeOf(c plugins.Column, _ bool) sqlddl.Type {
	switch {
	case c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64:
		return sqlddl.Type{Name: "REAL", Limit: "NaN makes dirty rows, and -0 becomes 0"}
	case c.Kind == plugins.KindUint64 && sqlddl.IntegerBytes(c) < 8:
		return sqlddl.Type{Name: "INTEGER"}
	case c.Kind == plugins.KindDecimal && c.Precision > 0 && (c.Precision <= exactDigits || c.Precision <= 18 && c.Scale == 0):
		return sqlddl.Type{Name: fmt.Sprintf("DECIMAL(%d,%d)", c.Precision, c.Scale)}
	case c.Kind == plugins.KindDecimal && c.SampledDigits > 0 && c.SampledDigits <= exactDigits:
		return inferredNumberType(c)
	case c.Kind == plugins.KindDecimal || c.Kind == plugins.KindUint64:
		return sqlddl.Type{Name: "TEXT", Warning: "the numbers become text, because SQLite would round " + longNumbers + "; queries must cast them to compare or sort them"}
	}
	return sqlddl.Type{Name: typeNames[c.Kind]}
}

// Parse implements sqlddl.Dialect.
func (ddl) Parse(declared string) plugins.Column { return columnOf("", declared, false) }

// Covers implements sqlddl.Dialect. SQLite enforces no length.
func (d ddl) Covers(wide, narrow string) bool { return sqlddl.Covers(d.Parse(wide), d.Parse(narrow)) }

// Default implements sqlddl.Dialect.
func (d ddl) Default(c sqlddl.Column, def plugins.Default) string {
	switch kind := d.Parse(c.Type).Kind; {
	case def.Expression != "" && (def.Literal == nil && !def.IsNow || strings.HasSuffix(def.Expression, ")")):
		return "(" + def.Expression + ")"
	case def.Expression != "":
		return def.Expression
	case def.IsNow && kind == plugins.KindDate:
		return "CURRENT_DATE"
	case def.IsNow && kind == plugins.KindTime:
		return "CURRENT_TIME"
	case def.IsNow:
		return "CURRENT_TIMESTAMP"
	case def.Literal == nil || kind != plugins.KindBytes && strings.ContainsRune(*def.Literal, 0):
		return ""
	default:
		return d.Literal(kind, *def.Literal)
	}
}

// maxColumns is SQLITE_MAX_COLUMN.
const maxColumns = 2000

// Fit implements sqlddl.Dialect.
func (ddl) Fit(t *sqlddl.Table) (found []plugins.Finding) {
	if len(t.Columns) > maxColumns {
		return []plugins.Finding{sqlddl.Failure("leave some out", "the source has %d columns, but a table has at most %d", len(t.Columns), maxColumns)}
	}
	hasComments := t.Comment != ""
	for i := range t.Columns {
		c := &t.Columns[i]
		if hasComments = hasComments || c.Comment != ""; c.Identity != nil && !(len(t.Key) == 1 && t.Key[0] == c.Name && strings.EqualFold(c.Type, "INTEGER")) {
			c.Identity = nil
			found = append(found, sqlddl.Warning("", "column %q is not numbered: SQLite numbers only a primary key of the type INTEGER", c.Name))
		}
	}
	if hasComments {
		found = append(found, plugins.Finding{Severity: plugins.Note, Text: "comments are not copied: SQLite has none"})
	}
	return found
}

// Locate implements sqlddl.Dialect. SQLite gives a table no number, so the identity is a hash of its statement.
func (ddl) Locate(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (sqlddl.Place, error) {
	statement, err := statementOf(ctx, query, t)
	if err != nil || statement == "" {
		return sqlddl.Place{}, err
	}
	return sqlddl.Place{Identity: fmt.Sprintf("%x", sha256.Sum256([]byte(statement)))[:32]}, nil
}

func statementOf(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (string, error) {
	return sqlconn.FirstValue(query(ctx, "SELECT sql FROM main.sqlite_schema WHERE name = ? COLLATE NOCASE AND type IN ('table', 'view')", t.Name))
}

// Inspect implements sqlddl.Dialect.
func (d ddl) Inspect(ctx context.Context, query sqlddl.Query, name sqlconn.Table) (*sqlddl.Table, error) {
	columns, key, err := readColumns(ctx, query, name)
	if err != nil {
		return nil, err
	}
	statement, err := statementOf(ctx, query, name)
	if err != nil {
		return nil, err
	}
	t := &sqlddl.Table{Key: key}
	for _, from := range columns {
		c := sqlddl.InspectedColumn(from.Column)
		if from.isRowid && strings.Contains(statement, quotes.Quote(c.Name)+" "+c.Type+" "+numbered) {
			c.Identity = &plugins.Identity{}
		}
		d.findDefinition(&c, statement)
		t.Columns = append(t.Columns, c)
	}
	list, err := readIndexes(ctx, query, name)
	if err != nil {
		return nil, err
	}
	for _, index := range list {
		if !index.IsPrimary && !index.IsPartial {
			t.Indexes = append(t.Indexes, plugins.Index{Name: index.Name, Unique: index.IsUnique, Columns: sqlddl.IndexColumns(index.ColumnNames())})
		}
	}
	keys, err := readForeignKeys(ctx, query, sqlcatalog.KeysFrom(name, sqlcatalog.WithReferences))
	t.ForeignKeys = keys.Defined()
	return t, err
}

func (d ddl) columnSQL(c sqlddl.Column) string {
	if c.Collation != "" {
		c.Collation = quotes.Quote(c.Collation)
	}
	return d.ColumnSQL(c, numbered)
}

const numbered = "PRIMARY KEY AUTOINCREMENT"

// Create implements sqlddl.Dialect.
func (d ddl) Create(t *sqlddl.Table) []string {
	var keys []string
	for _, k := range t.ForeignKeys {
		k.Schema = ""
		keys = append(keys, d.ForeignKeySQL(k))
	}
	table := *t
	if slices.ContainsFunc(t.Columns, func(c sqlddl.Column) bool { return c.Identity != nil }) {
		table.Key = nil // the column has it
	}
	return []string{d.CreateSQL(&table, d.columnSQL, keys...)}
}

// Alter implements sqlddl.Dialect. ALTER TABLE cannot change a column. A change that leaves the stored rows valid is made
// in the text of the table's statement, as "ALTER TABLE" in SQLite's manual describes. Creating and dropping a view then
// tells other connections to read that text again.
func (d ddl) Alter(t *sqlddl.Table, changes []sqlddl.Change) (list []string, err error) {
	var edits []string
	for _, change := range changes {
		old := change.Old
		becomesText := old != nil && old.Type == "INTEGER" && change.New.Type == "TEXT"
		if becomesText { // the indexes and the stored integers must follow the new type
			table, column := t.Name.Quoted(quotes), quotes.Quote(old.Name)
			list = append(list, "REINDEX "+table, "UPDATE "+table+" SET "+column+" = CAST("+column+" AS TEXT)", "REINDEX "+table)
		}
		switch {
		case old == nil:
			list = append(list, "ALTER TABLE "+t.Name.Quoted(quotes)+" ADD "+d.columnSQL(change.New))
		case old.Rest == "" || len(t.Key) == 1 && t.Key[0] == old.Name && (strings.EqualFold(old.Type, "INTEGER") || change.IsEmpty),
			affinityOf(old.Type) != affinityOf(change.New.Type) && !becomesText && !change.IsEmpty:
			return nil, fmt.Errorf("SQLite cannot change column %q in place", old.Name)
		default:
			edits = append(edits, "UPDATE sqlite_schema SET sql = replace(sql, "+sqltext.QuoteText(old.Rest)+", "+sqltext.QuoteText(d.columnSQL(change.New))+
				") WHERE type = 'table' AND name = "+sqltext.QuoteText(t.Name.Name)+" COLLATE NOCASE")
		}
	}
	if edits == nil {
		return list, nil
	}
	return slices.Concat([]string{"PRAGMA writable_schema = ON"}, edits,
		[]string{"PRAGMA writable_schema = RESET", "CREATE VIEW _weft_changed AS SELECT 1", "DROP VIEW _weft_changed"}, list), nil
}

// SetAttributes implements sqlddl.Dialect. It sets only NOT NULL. Another default would change the rows that are older
// than their column, and there are no comments.
func (d ddl) SetAttributes(t *sqlddl.Table, change sqlddl.Change) ([]string, error) {
	if change.New.NotNull == change.Old.NotNull {
		return nil, nil
	}
	change.New.Default = change.Old.Default
	return d.Alter(t, []sqlddl.Change{change})
}

// SetTableAttributes implements sqlddl.Dialect. A table has none.
func (ddl) SetTableAttributes(_, _ *sqlddl.Table) []string { return nil }

// affinityOf says how a column of a declared type stores values ("Datatypes In SQLite", 3.1). INTEGER stores as NUMERIC does.
func affinityOf(declared string) string {
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(strings.ToUpper(declared), word) })
	}
	switch {
	case has("INT"):
	case has("CHAR", "CLOB", "TEXT"):
		return "TEXT"
	case has("BLOB") || declared == "":
		return "BLOB"
	case has("REAL", "FLOA", "DOUB"):
		return "REAL"
	}
	return "NUMERIC"
}

// findDefinition sets Rest to the text of a column in the table's statement, and completes the column from it. It does so
// only if weft has written that text, and if the statement has it once.
func (d ddl) findDefinition(c *sqlddl.Column, statement string) {
	for _, collation := range []string{"", "BINARY", "NOCASE", "RTRIM"} {
		for _, value := range []string{c.Default, "(" + c.Default + ")"} {
			found := *c
			found.Collation, found.Default = collation, value
			found.Rest = d.columnSQL(found)
			if _, after, ok := strings.Cut(statement, " "+found.Rest); ok && strings.Count(statement, found.Rest) == 1 && strings.IndexAny(after, ",\n)") == 0 {
				*c = found
				return
			}
		}
	}
}

// AddIndexes implements sqlddl.Dialect. The statement takes no schema before the table.
func (d ddl) AddIndexes(t *sqlddl.Table, indexes []plugins.Index) []string {
	return d.Standard.AddIndexes(&sqlddl.Table{Name: sqlconn.Table{Name: t.Name.Name}}, indexes)
}

// AfterLoad implements sqlddl.Dialect. SQLite itself keeps the counter at the largest value.
func (ddl) AfterLoad(t *sqlddl.Table, _ int64) []string {
	for _, c := range t.Columns {
		if name := sqltext.QuoteText(t.Name.Name); c.Identity != nil && c.Identity.Next != "" {
			return []string{"INSERT INTO sqlite_sequence SELECT " + name + ", 0 WHERE " + name + " NOT IN (SELECT name FROM sqlite_sequence)",
				"UPDATE sqlite_sequence SET seq = max(seq, " + c.Identity.Next + " - 1) WHERE name = " + name}
		}
	}
	return nil
}
