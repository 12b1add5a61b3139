package postgresql

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// tableInfo describes the target table from the catalog.
type tableInfo struct {
	table         sqlconn.Table // with its schema
	relkind       string        // pg_class.relkind
	redirectsRows bool          // triggers may store rows uncounted: in tables that inherit from it, or on the server of a foreign partition
	triggers      bool          // also those of partitions and of foreign keys
	rule          string        // the name of a rule that an INSERT would apply
	child         string        // a table that inherits from it, unless a trigger may pass rows on
	columns       []columnInfo
	keys          [][]string // unique keys without NULLs, the primary one first
	otherKeys     [][]string // unique, but nullable or deferrable
}

// Values of pg_class.relkind.
const ordinaryTable, partitionedTable = "r", "p"

// columnInfo is one column of the table, with what matters for writing.
type columnInfo struct {
	sqldb.TargetColumn
	oid            uint32 // of the base type, where the type is a domain
	typmod         int32
	identityAlways bool   // GENERATED ALWAYS AS IDENTITY
	element        uint32 // the oid of an array's elements, of the base type too, with their modifier; else oid
	bareType       string // the type without a modifier, in SQL
	money          money
	fields         []columnInfo // of a composite type, or of the elements of an array of one
}

// fromText returns a column of money for a source of texts, which may have the form of
// the server's locale, such as $1,234.50.
func (c columnInfo) fromText() columnInfo {
	c.Kind, c.Precision, c.Scale = plugins.KindString, 0, 0
	return c
}

// queryTableInfo reads a table from the catalog. If it is missing, the error suggests a similar name.
func (s *writeSession) queryTableInfo(ctx context.Context, t sqlconn.Table) (*tableInfo, error) {
	op := "look up table " + t.String()
	rows, err := s.Query(ctx, forEachTable+"WITH RECURSIVE part (id) AS (SELECT "+regclass(t)+"::oid UNION SELECT inhrelid FROM pg_inherits JOIN part ON inhparent = id) "+
		"SELECT c.relkind, n.nspname, bool_or(p.relkind = 'f' OR p.relkind = 'r' AND p.relhassubclass), bool_or(p.relhastriggers), "+
		"(SELECT min(rulename::text) FROM pg_rewrite WHERE ev_class = "+regclass(t)+" AND ev_type = '3' AND ev_enabled IN "+firesInSession+"), "+
		"(SELECT min(inhrelid::regclass::text) FROM pg_inherits WHERE inhparent = "+regclass(t)+" AND c.relkind = 'r' "+
		"AND NOT EXISTS (SELECT 1 FROM pg_trigger WHERE tgrelid = inhparent AND tgtype & 7 = 7 AND tgenabled <> 'D')) "+ // BEFORE INSERT FOR EACH ROW
		"FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace, part JOIN pg_class p ON p.oid = id WHERE c.oid = "+regclass(t)+" GROUP BY 1, 2")
	if err != nil {
		return nil, wrapWriteError(op, err)
	}
	if len(rows) == 0 {
		return nil, s.noSuchTableError(ctx, op, t)
	}
	table := &tableInfo{table: t}
	sqlconn.Scan(rows[0], &table.relkind, &table.table.Schema, &table.redirectsRows, &table.triggers, &table.rule, &table.child)
	if table.columns, err = s.targetColumns(ctx, regclass(t)); err != nil {
		return nil, wrapWriteError(op, err)
	}
	indexes, err := readIndexes(ctx, s.Query, t)
	for _, index := range indexes {
		// ON CONFLICT can name a key of whole columns, none of them NULL, over all rows, and checked at once.
		switch {
		case !index.IsUnique || index.IsPartial:
		case index.isImmediate && !slices.Contains(index.notNull, false):
			table.keys = append(table.keys, index.ColumnNames())
		default:
			table.otherKeys = append(table.otherKeys, index.ColumnNames())
		}
	}
	return table, wrapWriteError(op, err)
}

// DescribeTable implements sqldb.Session.
func (s *writeSession) DescribeTable(ctx context.Context, t sqlconn.Table) (*sqldb.Table, error) {
	table, err := s.queryTableInfo(ctx, t)
	if err != nil {
		return nil, err
	}
	columns := make([]sqldb.TargetColumn, len(table.columns))
	for i, c := range table.columns {
		columns[i] = c.forWriting()
		if c.oid == oidMoney {
			text := c.fromText().forWriting()
			columns[i].ForTextSource = &text
		}
	}
	return &sqldb.Table{Table: table.table, Columns: columns, Keys: table.keys, OtherKeys: table.otherKeys,
		Child: table.child, System: "postgresql", Unwritable: s.checkWritable(table), ChecksUpdates: !s.flavor.IsRelative(),
		Native: table,
		CheckColumns: func(ctx context.Context, inserted, updated []string) error {
			return s.checkColumns(ctx, table.table, inserted, updated)
		},
		Check: func(ctx context.Context, db *sqldb.Database, key string) []plugins.Finding {
			return s.check(ctx, db, key, table)
		}}, nil
}

// NewSender implements sqlwrite.SenderMaker.
func (s *writeSession) NewSender(ctx context.Context, l *sqlwrite.Load) (sqlwrite.Sender, error) {
	return s.newSender(ctx, l.Table.Native.(*tableInfo), l)
}

// forWriting adds the column's form and checks.
func (c columnInfo) forWriting() sqldb.TargetColumn {
	t := c.TargetColumn
	t.Form, t.Checks, t.AllValid = formOf(c), checksOf(c), vectorCheckOf(c)
	t.JSON.NeedsCharacters = c.oid == oidJSON // jsonb refuses such a value by itself
	t.RejectsBlank = c.oid == oidMoney || c.oid == oidInterval || c.oid == oidTimetz
	return t
}

// checkWritable rejects a relation that is not a table, has a rule that COPY would skip, or lacks a key that the mode needs.
func (s *writeSession) checkWritable(table *tableInfo) error {
	op := "open table " + table.table.String()
	if i := slices.IndexFunc(table.columns, columnInfo.isChangedByOldServers); i >= 0 && s.flavor.changesValues {
		return sqlconn.Fatal(op, plugins.ReasonConfig, "use numeric in place of money, and interval without fields",
			"column %q has the type %s, whose values PostgreSQL %s may change silently", table.columns[i].Name, table.columns[i].SourceType, s.flavor.release)
	}
	switch {
	case table.relkind != ordinaryTable && table.relkind != partitionedTable:
		return sqlconn.Fatal(op, plugins.ReasonConfig, "name the table itself", "it is a view, a foreign table or the like")
	case s.config.Writes() == sqlconfig.Insert && table.rule != "":
		return sqlconn.Fatal(op, plugins.ReasonConfig, "load the table that the rule leads to, replace the rule by a trigger, or disable it",
			"it has the rule %q for INSERT, and %w", table.rule, sqldb.ErrIgnoresRules)
	case s.config.Writes() != sqlconfig.Insert && len(table.keys) == 0:
		return sqlconn.Fatal(op, plugins.ReasonConfig, remedy.JobHint("give it a primary key, or leave %s out to add all rows again", remedy.Upsert),
			"it has no primary key and no unique one without NULLs, by which %s could find rows", s.config.Writes())
	}
	return nil
}

func (s *writeSession) noSuchTableError(ctx context.Context, op string, t sqlconn.Table) error {
	rows, err := s.Query(ctx, "SELECT c.relname FROM pg_class c WHERE c.relkind IN ('r', 'p') AND c.relnamespace = "+
		"(SELECT oid FROM pg_namespace WHERE nspname = "+pick.If(t.Schema == "", "current_schema()", sqltext.QuoteText(t.Schema))+")")
	if err != nil {
		return wrapWriteError(op, err)
	}
	return sqldb.NoSuchTableError(t, rows, "create it, or name its schema")
}

// targetColumns describes the columns of a table or composite type for writers; relation is SQL for its oid.
func (s *writeSession) targetColumns(ctx context.Context, relation string) ([]columnInfo, error) {
	columns, err := readColumns(ctx, s.Query, relation, withTypes)
	if err != nil {
		return nil, err
	}
	list := make([]columnInfo, len(columns))
	for i, from := range columns {
		f := field{name: from.Name, declaredType: from.Type, oid: from.oid, typmod: from.typmod, nullable: from.IsNullable && !from.domainNotNull}
		c := columnInfo{oid: from.oid, typmod: from.typmod, element: from.element, bareType: from.bareType, identityAlways: from.identity == "a"}
		c.Column, c.Generated = columnOf(f, specialError), from.IsGenerated
		c.Optional = f.nullable || from.HasDefault || from.identity != ""
		if from.composite != "0" {
			if c.fields, err = s.targetColumns(ctx, sqltext.QuoteText(from.composite)); err != nil {
				return nil, err
			}
		}
		if c.element == oidMoney {
			if c.money, err = s.queryMoneyFormat(ctx); err != nil {
				return nil, err
			}
		}
		switch {
		case c.oid == oidMoney:
			c.Precision, c.Scale = moneyDigits, c.money.scale
		case encoders[c.oid] == nil: // written as text, whatever the reader makes of it
			c.Kind, c.Precision, c.Scale = plugins.KindString, 0, 0
		}
		if c.Kind == plugins.KindString && c.oid != oidVarchar && c.oid != oidBPChar {
			c.Length = 0
		}
		list[i] = c
	}
	return list, nil
}

// Ends of the server's calendar, which begins on 4714-11-24 BC.
var (
	firstDay      = plugins.DaysOf(-4713, 11, 24)
	lastDay       = plugins.DaysOf(5874897, 12, 31)
	lastTimestamp = plugins.DaysOf(294246, 12, 31) * 86_400_000_000
	microsPerDay  = int64(86_400_000_000)
)

// checksOf returns checks for the limits that the conversion does not know.
func checksOf(c columnInfo) []sqldb.ValueCheck {
	low, high := int64(0), int64(0)
	switch c.Kind {
	case plugins.KindString:
		if c.oid == oidUUID {
			return []sqldb.ValueCheck{func(v *plugins.Vector, i int) (plugins.RowCode, string) {
				if isUUID(v.Bytes(i)) {
					return "", ""
				}
				return plugins.RowConversion, sqldb.QuoteValue(v, i) + " is no uuid"
			}}
		}
		switch c.oid {
		case oidName:
			return []sqldb.ValueCheck{checkNoNUL, checkNameLength}
		case oidMoney:
			return []sqldb.ValueCheck{checkNoNUL, c.money.checkText}
		}
		if c.element == oidMoney {
			return []sqldb.ValueCheck{checkNoNUL, c.money.checkElements}
		}
		if c.isTime() {
			return []sqldb.ValueCheck{checkNoNUL, c.timeCheck()}
		}
		return []sqldb.ValueCheck{checkNoNUL}
	case plugins.KindJSON:
		return []sqldb.ValueCheck{checkNoNUL}
	case plugins.KindDecimal:
		if c.oid == oidMoney {
			return []sqldb.ValueCheck{c.money.checkRange}
		}
		if _, scale := numericTypmod(c.typmod); c.typmod >= typmodOffset && scale < 0 {
			return []sqldb.ValueCheck{checkNegativeScale(c, -scale)}
		}
		return nil
	case plugins.KindDate:
		low, high = firstDay, lastDay
	case plugins.KindTime:
		high = microsPerDay
	case plugins.KindDatetime, plugins.KindTimestamp:
		low, high = firstDay*microsPerDay, lastTimestamp
	default:
		if c.oid != oidOID {
			return nil
		}
		high = 1<<32 - 1
	}
	return []sqldb.ValueCheck{func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		if v.Ints[i] < low || v.Ints[i] > high {
			return plugins.RowOverflow, fmt.Sprintf("%s is outside the range of %s", sqldb.QuoteValue(v, i), c.SourceType)
		}
		return "", ""
	}}
}

// vectorCheckOf returns a fast check of a whole vector, for columns that only refuse NUL.
func vectorCheckOf(c columnInfo) func(*plugins.Vector) bool {
	if c.oid == oidUUID || c.oid == oidName || c.element == oidMoney || c.isTime() || c.Kind != plugins.KindString && c.Kind != plugins.KindJSON {
		return nil
	}
	return func(v *plugins.Vector) bool { return bytes.IndexByte(v.Data, 0) < 0 }
}

// checkNoNUL refuses NUL, which PostgreSQL cannot store in text.
func checkNoNUL(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if bytes.IndexByte(v.Bytes(i), 0) < 0 {
		return "", ""
	}
	return plugins.RowEncoding, sqldb.QuoteValue(v, i) + " holds the character 0, which PostgreSQL cannot store in text"
}

// checkNameLength: the server cuts longer names.
func checkNameLength(v *plugins.Vector, i int) (plugins.RowCode, string) {
	const most = 63
	if n := len(v.Bytes(i)); n > most {
		return plugins.RowTooLong, fmt.Sprintf("%s has %d bytes, name takes %d", sqldb.QuoteValue(v, i), n, most)
	}
	return "", ""
}

// checkNegativeScale is for numeric with a negative scale, which rounds.
func checkNegativeScale(c columnInfo, zeros int) sqldb.ValueCheck {
	return func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		digits := bytes.TrimLeft(v.Bytes(i), "-0")
		tail := digits[max(len(digits)-zeros, 0):]
		if len(bytes.Trim(tail, "0")) == 0 || special.Is(v, i) {
			return "", ""
		}
		return plugins.RowPrecision, fmt.Sprintf("%s has more digits than %s keeps", sqldb.QuoteValue(v, i), c.SourceType)
	}
}
