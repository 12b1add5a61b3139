package mysql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// ddl is the sqlddl.Dialect of a server.
type ddl struct {
	sqlddl.Standard
	serverfacts.Flavor
	family family
	zone   sessionZone
	rules  string
	// applicationZone is the value of time_zone in which the server computes columns.
	applicationZone string
	requiresKey     bool
}

var (
	_ sqlddl.Adapter      = ddl{}
	_ sqlddl.IndexCreator = ddl{}
)

func newDDL(session sqldb.Catalog) sqlddl.Dialect {
	s := session.(*writeSession)
	return ddl{Standard: sqlddl.Standard{Quotes: quotes}, Flavor: s.flavor, family: s.family, zone: s.zone, rules: s.rules,
		applicationZone: cmp.Or(s.zones.ofApplication, utcOffset), requiresKey: s.requiresKey}
}

// Traits implements sqlddl.Dialect.
func (d ddl) Traits() sqlddl.Traits {
	return sqlddl.Traits{System: "mysql", Rules: d.rules, NameLimit: 64, CountsCharacters: true, IgnoresCase: true, ForeignKeyNamesInSchema: true,
		RefersToAnyIndex: d.RefersToAnyIndex, RefersToSameType: true, PaddedCollation: "utf8mb4_bin",
		IndexesPrefixes: true, AlterChangesIdentity: true, IgnoresEndSpaces: d.BinaryCollation == "utf8mb4_bin",
		CheckNamesInSchema: !d.IsMariaDB(), MovesColumns: true, RetypesEmptyColumns: true,
		Numbers: schemachange.NumberLimits{Digits: maxDecimalDigits, Scale: maxDecimalScale}}
}

// IsNameTaken implements sqlddl.Dialect. InnoDB reports a taken name of a foreign key as its error 121.
func (ddl) IsNameTaken(err error) bool {
	const tableExists, columnExists, indexExists, constraintExists, cannotCreate, duplicateKey, checkExists = 1050, 1060, 1061, 1826, 1005, 1022, 3822
	return wire.IsServerError(err, tableExists, columnExists, indexExists, constraintExists, duplicateKey, checkExists) ||
		wire.IsServerError(err, cannotCreate) && strings.Contains(err.Error(), ": 121")
}

// ListCapitalized implements sqlddl.CapitalsLister.
func (ddl) ListCapitalized(ctx context.Context, query sqlddl.Query, schema string) ([]string, error) {
	return sqlconn.FirstColumn(query(ctx, "SELECT table_name FROM information_schema.tables WHERE table_schema = "+schemaOrDefault+
		" AND HEX(table_name) <> HEX(LOWER(table_name))", schema))
}

// The identity of a table has two parts: its time of creation, which has whole seconds, and a checksum of its columns.
const (
	creationPart = "CONCAT('created ', COALESCE(UNIX_TIMESTAMP(create_time), 0), ', columns ')"
	columnDigest = "CRC32(CONCAT_WS(' ', ordinal_position, HEX(column_name), HEX(column_type), is_nullable))"
)

// listIdentities is sqldb.System.ListIdentities. weft adds the checksums up, because the server may group names that differ in case.
func listIdentities(ctx context.Context, c sqldb.Conn, schema string) (map[string]string, error) {
	if limitsOf(c).family.IsRelative() { // it may print a sum in another way
		return nil, nil
	}
	const inSchema = " WHERE table_schema = " + schemaOrDefault
	columns, err := c.Query(ctx, "SELECT table_name, "+columnDigest+" FROM information_schema.columns"+inSchema, schema)
	if err != nil {
		return nil, err
	}
	sums := map[string]int64{}
	for _, row := range columns {
		var name string
		var digest int64
		sqlconn.Scan(row, &name, &digest)
		sums[name] += digest
	}
	tables, err := c.Query(ctx, "SELECT table_name, "+creationPart+" FROM information_schema.tables"+inSchema+" AND create_time IS NOT NULL", schema)
	identities := map[string]string{}
	for _, row := range tables {
		name := sqlconn.Text(row[0])
		if sum, hasColumns := sums[name]; hasColumns {
			identities[name] = fmt.Sprint(sqlconn.Text(row[1]), sum)
		}
	}
	return identities, err
}

// Locate implements sqlddl.Dialect.
func (ddl) Locate(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (place sqlddl.Place, err error) {
	row, err := sqlconn.FirstRow(aboutTable(query, t)(ctx, "SELECT (SELECT CONCAT("+creationPart+", "+
		"(SELECT COALESCE(SUM("+columnDigest+"), 0) FROM information_schema.columns WHERE "+thisTable+")) "+
		"FROM information_schema.tables WHERE "+thisTable+"), "+
		schemaOrDefault, t.Schema, t.Name, t.Schema, t.Name, t.Schema))
	if err != nil {
		return place, err
	}
	var database string
	if sqlconn.Scan(row, &place.Identity, &database); place.Identity != "" {
		return place, nil
	}
	op := "create table " + t.String()
	if database == "" {
		return place, sqlconn.Fatal(op, plugins.ReasonConfig, "name a database in the URL or before the table", "no database is named")
	}
	if t.Schema == "" { // the session is in it
		return place, nil
	}
	if name, err := sqlconn.FirstValue(query(ctx, "SELECT schema_name FROM information_schema.schemata WHERE schema_name = ?", t.Schema)); err != nil || name != "" {
		return place, err
	}
	place.Denied = sqlconn.Fatal(op, plugins.ReasonNotFound, createDatabaseHint(t.Schema), "there is no database %s, or the account may not use it", t.Schema)
	return place, nil
}

const errNoSuchDatabase = 1049

func createDatabaseHint(name string) string {
	return "weft creates no databases; if the name is right, run CREATE DATABASE " + quote(name)
}

// Inspect implements sqlddl.Dialect. Rest has the attributes of a column that no other field has.
func (d ddl) Inspect(ctx context.Context, query sqlddl.Query, name sqlconn.Table) (*sqlddl.Table, error) {
	shown, err := showTable(ctx, query, name, d.family)
	if err != nil {
		return nil, err
	}
	columns, err := readColumns(ctx, query, name, allFields)
	if err != nil {
		return nil, err
	}
	t := &sqlddl.Table{}
	for _, from := range columns {
		c := inspectColumn(from, shown.column(from.Name))
		if from.has("auto_increment") {
			c.Identity = &plugins.Identity{Next: cmp.Or(findClause(shown.options, "AUTO_INCREMENT").From(2).Name(), "1")}
		}
		t.Columns = append(t.Columns, c)
	}
	for _, check := range shown.checks {
		_, condition := check.declaration.Cut("CHECK")
		t.Rules = append(t.Rules, sqlddl.Rule{Kind: sqlddl.RuleCheck, Name: check.name, Text: condition.Text()})
	}
	indexes, err := readIndexes(ctx, query, name)
	for _, index := range indexes {
		t.AddInspected(index.Index)
	}
	if shown.hasOwnRowID() {
		t.Key = nil
		t.Columns = slices.DeleteFunc(t.Columns, func(c sqlddl.Column) bool { return c.Name == rowIDName })
	}
	if err != nil || shown.foreignKeys == nil {
		return t, err
	}
	keys, err := readForeignKeys(ctx, aboutTable(query, name), d.Flavor, sqlcatalog.KeysFrom(name, sqlcatalog.WithReferences))
	t.ForeignKeys = keys.Defined()
	return t, err
}

// unknownAttributes is the Rest of a column that weft cannot find in SHOW CREATE TABLE.
const unknownAttributes = "?"

func inspectColumn(from catalogColumn, shown *shownColumn) sqlddl.Column {
	c := sqlddl.InspectedColumn(from.Column)
	c.Comment, c.Rest = from.Comment, unknownAttributes
	if shown == nil {
		return c
	}
	expression, isStored := shown.generation()
	if !expression.IsEmpty() {
		c.Generated = &plugins.Generated{Expression: expression.Text(), IsStored: isStored}
	} else if !findClause(shown.attributes, "GENERATED").IsEmpty() { // a column of system versioning
		return c
	}
	_, rest := filterClauses(shown.attributes, "CHARACTER", "COLLATE", "GENERATED", "NULL")
	rest = slices.DeleteFunc(rest, func(attribute sqltext.Tokens) bool {
		return attribute.HasPrefix("NOT", "NULL") || attribute.HasPrefix("DEFAULT", "NULL")
	})
	defaults, _ := filterClauses(rest, "DEFAULT", "ON")
	c.Rest, c.Default = joinClauses(rest, " "), strings.TrimPrefix(joinClauses(defaults, " "), "DEFAULT ")
	return c
}

// columnSQL returns the definition of a column in a table with a default collation.
func (d ddl) columnSQL(c sqlddl.Column, inherited string) string {
	text := quote(c.Name) + " " + c.Type
	if c.Collation != "" && c.Collation != inherited && c.Type != "json" {
		charset, _, _ := strings.Cut(c.Collation, "_")
		text += " CHARACTER SET " + plainOrQuoted(charset) + " COLLATE " + plainOrQuoted(c.Collation)
	}
	if g := c.Generated; g != nil {
		text += " GENERATED ALWAYS AS (" + g.Expression + ") " + pick.If(g.IsStored, "STORED", "VIRTUAL")
	}
	if c.NotNull {
		text += " NOT NULL"
	} else if d.parse(c.Type).dataType == "timestamp" && (c.Generated == nil || !d.IsMariaDB()) { // old servers take it for NOT NULL
		text += " NULL"
	}
	switch {
	case c.Rest != "": // it has the comment
		return text + " " + c.Rest
	case c.Identity != nil:
		text += " AUTO_INCREMENT"
	case c.Default != "":
		text += " " + defaultSQL(c.Default)
	}
	if c.Comment != "" {
		text += " COMMENT " + quoteText(c.Comment)
	}
	return text
}

func defaultSQL(text string) string {
	return pick.If(text == "" || strings.HasPrefix(text, onUpdate), "", "DEFAULT ") + text
}

func plainOrQuoted(name string) string { return pick.If(quotes.IsExpression(name), quote(name), name) }

// Create implements sqlddl.Dialect.
func (d ddl) Create(t *sqlddl.Table) []string { return d.CreateWithIndexes(t, nil) }

// CreateWithIndexes implements sqlddl.IndexCreator. An identity must begin an index, so the table may need one more.
func (d ddl) CreateWithIndexes(t *sqlddl.Table, indexes []plugins.Index) []string {
	var more []string
	form, body := formOfDesign(t), *t
	if key := form.declarationOf(primaryKeyName); key != "" {
		more, body.Key = []string{key}, nil
	}
	if more == nil && d.needsRowID(t) {
		more = []string{rowIDColumn}
	}
	for _, index := range indexes {
		more = append(more, form.indexSQL(index))
	}
	for _, c := range t.Columns {
		begins := func(index plugins.Index) bool { return index.Columns[0].Name == c.Name }
		switch i := slices.IndexFunc(t.Indexes, begins); {
		case c.Identity == nil, len(t.Key) > 0 && t.Key[0] == c.Name, slices.ContainsFunc(indexes, begins):
		case i >= 0:
			more = append(more, form.indexSQL(t.Indexes[i]))
		default:
			more = append(more, "KEY "+pick.If(t.IsExact, quote(counterIndex)+" ", "")+"("+quote(c.Name)+")")
		}
	}
	charset, _, _ := strings.Cut(cmp.Or(t.Collation, "utf8mb4"), "_")
	column := func(c sqlddl.Column) string {
		return strings.TrimSpace(d.columnSQL(c, t.Collation) + " " + pick.If(t.IsExact, c.Attributes, ""))
	}
	statement := d.CreateSQL(&body, column, more...) + " ENGINE = InnoDB CHARACTER SET " + plainOrQuoted(charset)
	if t.Collation != "" {
		statement += " COLLATE " + plainOrQuoted(t.Collation)
	}
	if d.needsLongKeys(t) {
		statement += " ROW_FORMAT = DYNAMIC"
	}
	if t.Comment != "" {
		statement += " COMMENT " + quoteText(t.Comment)
	}
	for _, option := range form.Options {
		if isCommonOption(option) { // a server may refuse the others, so they follow the rows
			statement += " " + option
		}
	}
	return []string{strings.TrimSpace(statement + "\n" + t.Partitioning)}
}

func alterSQL(t *sqlddl.Table, clauses []string) []string {
	if clauses == nil {
		return nil
	}
	return []string{"ALTER TABLE " + t.Name.Quoted(quotes) + " " + strings.Join(clauses, ", ")}
}

// Alter implements sqlddl.Dialect.
func (d ddl) Alter(t *sqlddl.Table, changes []sqlddl.Change) ([]string, error) {
	var clauses, defaults []string
	for _, change := range changes {
		c := change.New
		switch {
		case change.Old != nil && (change.Old.Rest == unknownAttributes || change.Old.Generated != nil && (c.Generated == nil || c.Type != change.Old.Type)):
			return nil, fmt.Errorf("weft cannot repeat the definition of column %q", c.Name)
		case change.Old != nil && hasComputedDefault(d.columnSQL(c, "")):
			defaults = append(defaults, "MODIFY "+d.columnSQL(c, ""))
		case change.Old != nil:
			clauses = append(clauses, "MODIFY "+d.columnSQL(c, ""))
		default:
			clauses = append(clauses, "ADD "+d.columnSQL(d.withCharset(c), ""))
		}
	}
	return append(alterSQL(t, clauses), alterSQL(t, defaults)...), nil
}

// hasComputedDefault reports whether the declaration of a column has a default such as (uuid()). A server with a binary
// log refuses that in a statement that adds any column.
func hasComputedDefault(declaration string) bool {
	_, from := scanShown(declaration).Cut("DEFAULT")
	return from.HasPrefix("DEFAULT", "(")
}

// withCharset names the character set of a designed column, because an existing table may have another default.
func (d ddl) withCharset(c sqlddl.Column) sqlddl.Column {
	if !c.IsGiven && c.Collation == "" && d.Parse(c.Type).Kind == plugins.KindString && c.Type != "json" && hasCharset().MatchString(c.Type) {
		c.Type += " CHARACTER SET utf8mb4"
	}
	return c
}

var hasCharset = lazyregexp.New(`^(\w*(char|text)|enum|set)\b`)

// SetAttributes implements sqlddl.Dialect. MODIFY must repeat all that stays.
func (d ddl) SetAttributes(t *sqlddl.Table, change sqlddl.Change) ([]string, error) {
	c := &change.New
	check, rest := filterClauses(parseAttributes(c.Rest), "CHECK") // MariaDB wants it last
	_, rest = filterClauses(rest, "DEFAULT", "ON", "COMMENT")
	c.Rest = defaultSQL(c.Default) + " " + joinClauses(rest, " ") + " COMMENT " + quoteText(c.Comment) + " " + joinClauses(check, " ")
	return d.Alter(t, []sqlddl.Change{change})
}

// SetTableAttributes implements sqlddl.Dialect.
func (ddl) SetTableAttributes(old, next *sqlddl.Table) []string {
	var clauses []string
	if old.Comment != next.Comment {
		clauses = append(clauses, "COMMENT "+quoteText(next.Comment))
	}
	if old.Collation != next.Collation && next.Collation != "" {
		charset, _, _ := strings.Cut(next.Collation, "_")
		clauses = append(clauses, "DEFAULT CHARACTER SET "+plainOrQuoted(charset)+" COLLATE "+plainOrQuoted(next.Collation))
	}
	return alterSQL(next, clauses)
}

// DropIndex implements sqlddl.Dialect.
func (ddl) DropIndex(t *sqlddl.Table, index plugins.Index) string {
	return "ALTER TABLE " + t.Name.Quoted(quotes) + " DROP KEY " + quote(index.Name)
}

// DropForeignKey implements sqlddl.Dialect.
func (ddl) DropForeignKey(t sqlconn.Table, name string) string {
	return "ALTER TABLE " + t.Quoted(quotes) + " DROP FOREIGN KEY " + quote(name)
}

func indexSQL(index plugins.Index) string {
	columns := make([]string, len(index.Columns))
	for i, c := range index.Columns {
		columns[i] = quote(c.Name) + pick.If(c.Prefix > 0 && index.Method == "", fmt.Sprintf("(%d)", c.Prefix), "") + pick.If(c.Descending, " DESC", "")
	}
	kind := map[string]string{"fulltext": "FULLTEXT ", "spatial": "SPATIAL "}[index.Method]
	return pick.If(index.Unique, "UNIQUE ", kind) + "KEY " + quote(index.Name) + " (" + strings.Join(columns, ", ") + ")"
}

// AddIndexes implements sqlddl.Dialect. One statement reads the table once, but takes only one full-text index.
func (ddl) AddIndexes(t *sqlddl.Table, indexes []plugins.Index) []string {
	var clauses, later []string
	form := formOfDesign(t)
	for _, index := range indexes {
		if index.Method == "fulltext" {
			later = append(later, alterSQL(t, []string{"ADD " + form.indexSQL(index)})...)
		} else {
			clauses = append(clauses, "ADD "+form.indexSQL(index))
		}
	}
	return append(alterSQL(t, clauses), later...)
}

// AddForeignKeys implements sqlddl.Dialect.
func (d ddl) AddForeignKeys(t *sqlddl.Table, keys []plugins.ForeignKey) []string {
	if d.family.IsRelative() { // OceanBase takes one in a statement
		return d.Standard.AddForeignKeys(t, keys)
	}
	var clauses []string
	for _, k := range keys {
		clauses = append(clauses, "ADD "+d.ForeignKeySQL(k))
	}
	return alterSQL(t, clauses)
}

// AfterLoad implements sqlddl.Dialect. The server itself keeps the counter above the largest value, and the statistics
// current.
func (ddl) AfterLoad(t *sqlddl.Table, _ int64) []string {
	for _, c := range t.Columns {
		if c.Identity != nil && c.Identity.Next != "" {
			return alterSQL(t, []string{"AUTO_INCREMENT = " + c.Identity.Next})
		}
	}
	return nil
}

// needsRowID reports whether a design must get rowIDColumn, and can.
func (d ddl) needsRowID(t *sqlddl.Table) bool {
	hasIdentity := slices.ContainsFunc(t.Columns, func(c sqlddl.Column) bool { return c.Identity != nil })
	return d.requiresKey && d.HidesColumns && len(t.Key) == 0 && !hasIdentity && t.Partitioning == ""
}
