package postgresql

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var _ sqlread.TableDefiner = (*Reader)(nil)

// definitionQuery returns a table in one row, with its foreign keys as JSON. Every look-up uses an
// index of the catalog. to_jsonb reads the columns that old servers lack.
var definitionQuery = `SELECT (SELECT nspname FROM pg_namespace WHERE oid = c.relnamespace), c.relname, c.relkind,
	c.relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid),
	(SELECT description FROM pg_description WHERE objoid = c.oid AND classoid = 'pg_class'::regclass AND objsubid = 0),
	(SELECT coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') || ':' || datctype FROM pg_database d WHERE datname = current_database()),
	` + definedKeysSQL() + `
FROM pg_class c WHERE c.oid = `

// firstUserOID is the first id of an object that another server may lack.
const firstUserOID = 16384

// deferral says when the server checks a constraint.
type deferral struct{ Deferrable, Deferred bool }

func (d deferral) clause() string {
	return pick.If(d.Deferred, sqlddl.Deferred, pick.If(d.Deferrable, sqlddl.Deferrable, ""))
}

// filledChildQuery finds a descendant of table %s that may have rows. It needs no privilege.
const filledChildQuery = `WITH RECURSIVE child (id) AS (SELECT inhrelid FROM pg_inherits WHERE inhparent = %s
	UNION SELECT inhrelid FROM pg_inherits JOIN child ON inhparent = id)
	SELECT 1 FROM child JOIN pg_class c ON c.oid = id WHERE relkind = 'f' OR pg_relation_size(id) > 0 LIMIT 1`

// DefineTable implements sqlread.TableDefiner.
func (r *Reader) DefineTable(ctx context.Context, endpoint int, t sqlconn.Table) (*sqlread.TableDefinition, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	row, err := s.queryRow(ctx, forEachTable+definitionQuery+regclass(t))
	if err != nil || row == nil {
		return nil, err
	}
	d := &sqlread.TableDefinition{Definition: plugins.Definition{System: "postgresql"}}
	var kind, keyList string
	var isParent bool
	sqlconn.Scan(row, &d.Schema, &d.Name, &kind, &isParent, &d.Comment, &d.Collation, &keyList)
	if isParent && !r.Job.Only {
		d.Repeats = "the rows of child tables are read too"
		filled, err := s.queryRow(ctx, fmt.Sprintf(filledChildQuery, regclass(t)))
		if err != nil {
			return nil, err
		}
		if filled != nil && kind == ordinaryTable {
			d.Omit(omission.ChildRows, "", "their rows are read as those of the parent")
		}
	}
	foreignKeys, err := decodeDefinedKeys(keyList)
	if err != nil {
		return nil, err
	}
	columns, err := readColumns(ctx, s.lookUp, regclass(t), withDeclarations)
	if err != nil {
		return nil, err
	}
	indexes, err := readIndexes(ctx, s.lookUp, t)
	if err != nil {
		return nil, err
	}
	printed, err := readPrinted(ctx, s.lookUp, s.flavor, t)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(indexes, func(a, b catalogIndex) int { return strings.Compare(a.Name, b.Name) })
	names := make(map[int]string, len(columns))
	for _, c := range columns {
		names[c.number] = c.Name
		c.IsNullable = c.IsNullable || kind == "f" // the server does not enforce NOT NULL in a foreign table
		c.IsNullable = c.IsNullable || printed.hasUncheckedNotNull(c.Name)
		declared := r.declaredColumn(c)
		if err := s.readIdentity(ctx, c, &declared); err != nil {
			return nil, err
		}
		addPrinted(&declared, c, printed)
		d.Declared = append(d.Declared, declared)
	}
	for _, index := range indexes {
		addIndex(d, index, printed)
	}
	addChecks(d, printed)
	form := formOfTable(printed)
	for _, k := range foreignKeys {
		form.ForeignKeys = append(form.ForeignKeys, addForeignKey(d, k, names)...)
	}
	d.Options, d.Partitioning = encode(form), printed.Partitioning
	for _, c := range d.Declared {
		if c.Nulled != "" {
			dropRulesOfNulled(d, c.Name)
		}
	}
	return d, nil
}

// dropRulesOfNulled removes what may not hold for a column in which the reader turns some values into NULL.
func dropRulesOfNulled(d *sqlread.TableDefinition, column string) {
	schemachange.DropRulesOf(&d.Definition, column)
	for i, c := range d.Declared {
		if c.Generated != nil && (c.Name == column || schemachange.Mentions(c.Generated.Expression, column)) {
			d.Declared[i].Generated = nil
		}
	}
}

// addPrinted adds what only a copy within PostgreSQL can have of a column.
func addPrinted(c *sqlread.DeclaredColumn, from catalogColumn, table *printedTable) {
	printed := table.column(c.Name)
	if c.CustomType = customTypeOf(printed); c.CustomType != nil && from.isBuiltInCollation && from.oid != oidName {
		c.Collation = from.Collation
	}
	if c.Identity != nil {
		c.Identity.IsAlways = printed.Identity == "a"
	}
	form := columnForm{NotNullName: table.notNullName(c.Name), Collation: printed.Collation, IsIdentity: printed.Identity != "", Sequences: printed.Sequences}
	if printed.Generated == "" {
		form.Default, form.NeedsObject = asWritten(printed.Expression), printed.NeedsObject
	} else {
		c.Generated = &plugins.Generated{Expression: asWritten(printed.Expression), IsStored: printed.Generated == storedColumn}
	}
	c.Attributes = form.text()
}

func (r *Reader) declaredColumn(from catalogColumn) sqlread.DeclaredColumn {
	c := sqlread.DeclaredColumnOf(from.Column)
	c.Type, c.Collation = from.baseType, ""
	switch {
	case from.oid >= firstUserOID, strings.HasPrefix(from.baseType, "reg"): // the values of regclass name objects
		c.Type = ""
		c.Omit(omission.Type, from.Type+" belongs to the source database, so the values become text")
	case from.baseType != from.Type:
		c.Omit(omission.Type, "the domain "+from.Type+" becomes "+from.baseType)
	}
	if from.isBuiltInCollation && c.Type != "" && from.oid != oidName {
		c.Collation = from.Collation
	} else if from.Collation != "" && !from.isBuiltInCollation {
		c.Omit(omission.Collation, strings.ReplaceAll(from.Collation, `"`, "")+" belongs to the source database")
	}
	if codecOf(from.oid).hasSpecialValues && r.special() == specialNull {
		c.Nulled = "infinity and NaN (specialValue)"
	}
	switch {
	case from.IsGenerated:
		c.Omit(omission.Expression, "a generated column becomes a plain one")
	case from.Default == "", strings.HasPrefix(from.Default, "NULL::"), from.sequence() != "":
	default:
		c.Default = defaultOf(from.Default, from.oid)
		if from.needsObject {
			if c.Default.Expression = ""; c.Default.Literal == nil {
				c.Omit(omission.Default, from.Default+" needs an object of the source database")
			}
		}
	}
	return c
}

var (
	nextValue   = lazyregexp.New(`^nextval\((?:'((?:[^']|'')+)'|\('((?:\w+\.|"\w+"\.)?(?:\w+|"\w+"))'::text\))::regclass\)$`)
	textDefault = lazyregexp.New(`^'((?:[^']|'')*)'::(?:[\w ."\[\]]|\([\d,]+\))+$`)
	nowDefault  = lazyregexp.New(`^(now\(\)|transaction_timestamp\(\)|CURRENT_DATE|(CURRENT_TIMESTAMP|LOCALTIMESTAMP|LOCALTIME)(\(\d\))?|\('now'::text\)::[a-z ]+)$`)
)

// sequence returns the SQL name of the sequence that numbers the column; "" if there is none.
func (c catalogColumn) sequence() string {
	if c.identity != "" {
		return c.ownedSequence
	}
	return pick.If(codecOf(c.oid).kind == plugins.KindInt64, c.defaultSequence(), "")
}

// defaultSequence returns the sequence whose next value is the column's default; "" if there is none.
func (c catalogColumn) defaultSequence() string {
	if found := nextValue().FindStringSubmatch(c.Default); found != nil {
		return strings.ReplaceAll(found[1]+found[2], "''", "'") // the server looks the second up at each call
	}
	return ""
}

// defaultOf reads a default as pg_get_expr writes it.
func defaultOf(expression string, oid uint32) *plugins.Default {
	d := &plugins.Default{Expression: expression, IsNow: nowDefault().MatchString(expression)}
	if sqlread.IsNumber(expression) || expression == "true" || expression == "false" {
		d.Literal = &expression
	}
	if found := textDefault().FindStringSubmatch(expression); found != nil {
		text := strings.ReplaceAll(found[1], "''", "'")
		switch oid {
		case oidTimestamptz:
			text = strings.TrimSuffix(text, "+00")
		case oidBytea:
			data, err := hex.DecodeString(strings.TrimPrefix(text, `\x`))
			if err != nil {
				return d
			}
			text = base64.StdEncoding.EncodeToString(data)
		}
		d.Literal = &text
	}
	return d
}

// readIdentity sets the counter of a column, if it has one. Its state stays unknown if the account may not read the
// sequence. That is asked first, because an error would end the transaction of a snapshot.
func (s *session) readIdentity(ctx context.Context, c catalogColumn, into *sqlread.DeclaredColumn) error {
	sequence := c.sequence()
	if sequence == "" {
		return nil
	}
	identity := &plugins.Identity{}
	into.Identity = identity
	row, err := s.queryRow(ctx, "SELECT id, "+missingGrant+", CASE WHEN has_sequence_privilege(id, 'SELECT') THEN (pg_sequence_parameters(id)).increment END "+
		"FROM to_regclass("+sqltext.QuoteText(sequence)+") id WHERE id IS NOT NULL")
	if err != nil || row == nil {
		return err
	}
	var grant string
	sqlconn.Scan(row, &sequence, &grant, &identity.Step)
	if grant != "" {
		into.Omit(omission.Sequence, sqlconn.UnreadableCounter(grant))
		return nil
	}
	next, err := s.queryRow(ctx, fmt.Sprintf("SELECT last_value::numeric + CASE WHEN is_called THEN %d ELSE 0 END FROM %s", identity.Step, sequence))
	sqlconn.Scan(next, &identity.Next)
	if identity.Step == 1 {
		identity.Step = 0
	}
	return err
}

// addIndex adds an index that a plugins.Index cannot describe to OtherIndexes. It may have an approximation in Indexes too.
func addIndex(d *sqlread.TableDefinition, from catalogIndex, table *printedTable) {
	printed := table.index(from.Name)
	switch {
	case from.HasExpression():
		d.Omit(omission.Index, from.Name, "it has an expression")
	case from.isExclusion:
		d.Omit(omission.Index, from.Name, "it is an exclusion constraint")
	case from.IsPrimary:
		d.Key = from.ColumnNames()
		return
	case from.IsPartial:
		d.Omit(omission.Index, from.Name, "it has a condition")
	case from.hasOwnOrder:
		d.Omit(omission.Index, from.Name, "it has its own operator class or collation")
	case from.hasOptions:
		d.Omit(omission.Index, from.Name, "it is copied without INCLUDE and its rules for NULLS")
		d.Indexes = append(d.Indexes, from.Defined())
	default:
		if d.Indexes = append(d.Indexes, from.Defined()); printed.Options == "" {
			return
		}
	}
	if printed.Text == "" { // it was dropped meanwhile
		return
	}
	other := plugins.OtherIndex{Name: from.Name, Unique: from.IsUnique, Text: asWritten(printed.Text), Columns: printed.Columns, Condition: printed.Condition}
	if text := table.indexConstraint(from.Name); text != "" {
		other.IsConstraint, other.Text = true, asWritten(text)
	}
	if printed.Text == "USING btree ("+strings.Join(printed.Elements, ", ")+")"+pick.If(from.IsPartial, " WHERE "+printed.Condition, "") && !from.isExclusion { // the words of the server
		other.Elements = printed.Elements
	}
	d.OtherIndexes = append(d.OtherIndexes, other)
}

func addChecks(d *sqlread.TableDefinition, table *printedTable) {
	for _, k := range table.Constraints {
		if k.Type != "c" || k.Condition == "" { // one that was dropped meanwhile has none
			continue
		}
		d.Omit(omission.Check, k.Name, "it needs --with all, and a target that can have it")
		d.Checks = append(d.Checks, plugins.Check{Name: k.Name, Expression: asWritten(k.Condition), Columns: k.Columns,
			Attributes: strings.TrimSpace(pick.If(k.IsNotInherited, "NO INHERIT ", "") + validityOf(k.IsValid, k.IsEnforced))})
	}
}

// validityOf returns the last words in the declaration of a constraint.
func validityOf(isValid, isEnforced bool) string {
	return pick.If(isEnforced, pick.If(isValid, "", sqlddl.NotValid), "NOT ENFORCED")
}

// addForeignKey returns the key once more if it has attributes that only an exact table gets.
func addForeignKey(d *sqlread.TableDefinition, from foreignKey, names map[int]string) (exact []plugins.ForeignKey) {
	namesOf := func(numbers []int) (list []string) {
		for _, number := range numbers {
			list = append(list, names[number])
		}
		return list
	}
	key := from.common().Defined()
	key.Deferral = from.clause()
	switch {
	case from.HasPeriod:
		d.Omit(omission.ForeignKey, from.Name, "it has a PERIOD")
		return nil
	case !from.IsValid, d.Repeats != "":
		d.Omit(omission.ForeignKey, from.Name, pick.If(from.IsValid, "it does not hold for the rows of child tables, which are copied too", "the source has not checked it for all rows"))
		d.UncheckedKeys = append(d.UncheckedKeys, key)
	default:
		if from.Match == "f" {
			d.Omit(omission.ForeignKey, from.Name, "it is copied without MATCH FULL")
		}
		for i, name := range key.Columns {
			if c := d.Column(name); c != nil && c.Type != from.ReferencedTypes[i] {
				c.Referred = new(ddl{}.Parse(from.ReferencedTypes[i]))
				c.Referred.SourceType = from.ReferencedTypes[i]
			}
		}
		d.ForeignKeys = append(d.ForeignKeys, key)
	}
	if from.IsValid && from.Match != "f" && from.Cleared == nil {
		return nil
	}
	key.Deferral = pick.If(from.Match == "f", matchFull, "") + strings.TrimSpace(key.Deferral+" "+validityOf(from.IsValid, !from.IsIgnored))
	if from.Cleared != nil {
		key.OnDelete += " (" + quotes.QuoteAll(namesOf(from.Cleared)) + ")"
	}
	return []plugins.ForeignKey{key}
}
