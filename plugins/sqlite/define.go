package sqlite

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

// plainType matches the declared types that can be repeated without quotes. SQLite takes any text as a type.
var plainType = lazyregexp.New(`^[A-Za-z][\w ]*(\([-+\d, ]+\))?$`)

// defineTable tells how a table is declared.
func defineTable(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Table) (*sqlread.TableDefinition, error) {
	row, err := sqlconn.FirstRow(query(ctx, "SELECT name, type = 'table', sql FROM main.sqlite_schema WHERE name = ?1 COLLATE NOCASE AND type IN ('table', 'view')", t.Name))
	if row == nil {
		return nil, err
	}
	d := &sqlread.TableDefinition{Definition: plugins.Definition{System: urls.Name}}
	var isTable bool
	var statement string
	sqlconn.Scan(row, &d.Name, &isTable, &statement)
	if err := addColumns(ctx, query, d); err != nil || !isTable {
		return d, err
	}
	clauses := clausesOf(statement)
	d.KeyName = nameOfKey(clauses, "PRIMARY", d.Key)
	addChecks(d, clauses)
	for _, clause := range clauses {
		if c := d.Column(clause.column); c != nil {
			addCollation(c, clause.collation)
		}
	}
	list, err := readIndexes(ctx, query, t)
	if err != nil {
		return nil, err
	}
	for _, index := range slices.Backward(list) { // SQLite lists the newest first
		addIndex(d, index, clauses)
	}
	if len(d.Key) == 1 && !slices.ContainsFunc(list, func(index catalogIndex) bool { return index.IsPrimary }) { // it is the rowid
		c := d.Column(d.Key[0])
		c.NotNull, c.Identity = true, &plugins.Identity{}
		if hasWord(statement, "AUTOINCREMENT") {
			if c.Identity.Next, err = sqlconn.FirstValue(query(ctx, "SELECT seq + 1 FROM main.sqlite_sequence WHERE name = ?1 AND seq < 9223372036854775807", d.Name)); err != nil {
				return nil, err
			}
		}
	}
	return d, addForeignKeys(ctx, query, d, clauses)
}

func addChecks(d *sqlread.TableDefinition, clauses []clause) {
	for _, c := range checksOf(d.Name, clauses) {
		check := plugins.Check{Name: c.name, Expression: c.condition.text}
		for _, column := range d.Declared {
			if c.condition.mentions(column.Name) {
				check.Columns = append(check.Columns, column.Name)
			}
		}
		d.Checks = append(d.Checks, check)
		d.Omit(omission.Check, c.name, "it needs --with schema, and a target in MySQL or PostgreSQL")
	}
}

// addReferred notes the columns of a foreign key that are texts while their parents are integers, or the other way round.
func addReferred(ctx context.Context, query sqldriver.QueryFunc, d *sqlread.TableDefinition, key plugins.ForeignKey) error {
	parents, _, err := readColumns(ctx, query, sqlconn.Table{Name: key.Table})
	for _, parent := range parents {
		at := slices.IndexFunc(key.References, func(name string) bool { return strings.EqualFold(name, parent.Name) })
		if at < 0 || d.Column(key.Columns[at]) == nil {
			continue
		}
		child, referred := d.Column(key.Columns[at]), columnOf(parent.Name, parent.Type, true)
		kinds := []plugins.Kind{columnOf(child.Name, child.Type, true).Kind, referred.Kind}
		if slices.Contains(kinds, plugins.KindString) && slices.Contains(kinds, plugins.KindInt64) && parent.Type != "" {
			child.Referred = &referred
		}
	}
	return err
}

// hasWord reports whether a statement has a keyword.
func hasWord(statement, keyword string) bool {
	for t := range (sqltext.Syntax{Quotes: "'\"`["}).Scan(statement) {
		if strings.EqualFold(t.Text, keyword) {
			return true
		}
	}
	return false
}

// addColumns adds the columns and the primary key.
func addColumns(ctx context.Context, query sqldriver.QueryFunc, d *sqlread.TableDefinition) error {
	columns, key, err := readColumns(ctx, query, sqlconn.Table{Name: d.Name})
	d.Key = key
	for _, from := range columns {
		c := sqlread.DeclaredColumnOf(from.Column)
		c.Default = defaultOf(from.Default, columnOf(from.Name, from.Type, true).Kind)
		if !plainType().MatchString(from.Type) {
			c.Type = ""
		}
		if from.IsGenerated {
			c.Omit(omission.Expression, "a generated column becomes a plain one")
		}
		d.Declared = append(d.Declared, c)
	}
	return err
}

// SQLite takes a default that is a name for a text, unless it is a keyword.
var (
	nameAsText     = lazyregexp.New("^[\"`[_\\pL]")
	defaultKeyword = lazyregexp.New(`(?i)^(null|true|false|current_(time|date|timestamp))$`)
)

// defaultOf reads a default as pragma_table_xinfo has it, which is without the parentheses of an expression.
func defaultOf(expression string, kind plugins.Kind) *plugins.Default {
	if terms := termsOf(expression); len(terms) == 1 && nameAsText().MatchString(expression) && !defaultKeyword().MatchString(expression) {
		expression = sqltext.QuoteText(terms[0].name())
	}
	d := sqlread.StandardDefault(expression, "CURRENT_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME", "DATETIME('NOW')", "DATE('NOW')")
	if sqltranslate.ParseSQLiteClock(expression).IsNow(kind) {
		d.IsNow = true
	}
	if d == nil || kind != plugins.KindBytes {
		return d
	}
	d.Literal = nil
	if digits, isBlob := strings.CutPrefix(strings.ToLower(expression), "x'"); isBlob {
		if data, err := hex.DecodeString(strings.TrimSuffix(digits, "'")); err == nil {
			d.Literal = new(base64.StdEncoding.EncodeToString(data))
		}
	}
	return d
}

// addCollation gives a column its collation, unless the application of the source defines that.
func addCollation(c *sqlread.DeclaredColumn, collation string) {
	switch collation {
	case "", "BINARY":
	case "NOCASE", "RTRIM":
		c.Collation = collation
	default:
		c.Omit(omission.Collation, collation+" belongs to the application of the source")
	}
}

func addIndex(d *sqlread.TableDefinition, from catalogIndex, clauses []clause) {
	index := from.Defined()
	if strings.HasPrefix(from.Name, "sqlite_") { // that of a UNIQUE constraint; such names are reserved
		index.Name = cmp.Or(nameOfKey(clauses, "UNIQUE", from.ColumnNames()), d.Name+"_"+strings.Join(from.ColumnNames(), "_")+"_key")
	}
	if !from.IsPlain() {
		d.Omit(omission.Index, index.Name, "it has a condition or an expression")
		return
	}
	for i, name := range from.ColumnNames() {
		if own := d.Column(name); own == nil || !strings.EqualFold(from.collations[i], cmp.Or(own.Collation, "BINARY")) {
			if from.IsPrimary {
				d.Omit(omission.PrimaryKey, "", "it is copied without its collation")
			} else {
				d.Omit(omission.Index, index.Name, "it has its own collation")
			}
			return
		}
	}
	if !from.IsPrimary {
		d.Indexes = append(d.Indexes, index)
	}
}

// addForeignKeys adds the keys in the order of their declarations. One without a name is named after its columns.
func addForeignKeys(ctx context.Context, query sqldriver.QueryFunc, d *sqlread.TableDefinition, clauses []clause) error {
	keys, err := readForeignKeys(ctx, query, sqlcatalog.KeysFrom(sqlconn.Table{Name: d.Name}, sqlcatalog.WithReferences|sqlcatalog.WithActions|asDeclared))
	for _, key := range slices.Backward(keys.Defined()) {
		key.Name = cmp.Or(nameOfKey(clauses, "FOREIGN", key.Columns), d.Name+"_"+strings.Join(key.Columns, "_")+"_fkey")
		if slices.ContainsFunc(d.ForeignKeys, func(other plugins.ForeignKey) bool { return other.Name == key.Name }) {
			key.Name += fmt.Sprint(len(d.ForeignKeys))
		}
		if slices.ContainsFunc(clauses, func(c clause) bool { return slices.EqualFunc(c.deferred, key.Columns, strings.EqualFold) }) {
			key.Deferral = sqlddl.Deferred
		}
		if slices.Contains(key.References, "") {
			d.Omit(omission.ForeignKey, key.Name, "table "+key.Table+" or its column does not exist")
		} else {
			d.ForeignKeys = append(d.ForeignKeys, key)
			err = cmp.Or(err, addReferred(ctx, query, d, key))
		}
	}
	return err
}
