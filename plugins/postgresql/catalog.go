package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// This file reads columns and indexes. Readers, writers, definitions and DDL derive their views from them.
// Every look-up uses an index of the catalog. to_jsonb reads the fields that old servers lack. Objects with an id
// below 16384 are built in.

// regclass is the SQL of a table's object id; NULL if there is none.
func regclass(t sqlconn.Table) string {
	return "to_regclass(" + sqltext.QuoteText(t.Quoted(quotes)) + ")"
}

// isTableIn is the condition that regclass finds the table c by its name and a schema, which may be empty.
func isTableIn(schema string) string {
	const isTable = "c.relkind IN ('r', 'p') AND c.relnamespace IN (SELECT oid FROM pg_namespace WHERE "
	if schema == "" {
		return isTable + "nspname = ANY (current_schemas(false))) AND pg_table_is_visible(c.oid)"
	}
	return isTable + "nspname = " + sqltext.QuoteText(schema) + " AND has_schema_privilege(oid, 'USAGE'))"
}

// lookUp is query as a sqlddl.Query, for statements without arguments.
func (s *session) lookUp(ctx context.Context, statement string, _ ...any) ([][]*string, error) {
	return s.query(ctx, statement)
}

// detail says how much of a catalogColumn is read. Each includes those before it, and costs more.
type detail int

const (
	basics detail = iota
	withTypes
	withDeclarations
)

// catalogColumn is a column of a table or of a composite type. HasDefault and IsGenerated need withTypes. Default, Collation
// and Comment need withDeclarations.
type catalogColumn struct {
	sqlcatalog.Column
	number  int
	nearOID uint32 // of the type, or of the one on which a domain is directly based

	// withTypes; columnInfo explains the first four:
	oid, element  uint32
	typmod        int32
	bareType      string
	composite     string // the relation that has the fields of the type; "0" for none
	identity      string // attidentity
	domainNotNull bool

	// withDeclarations:
	baseType                        string // Type, without domains
	ownedSequence                   string
	isBuiltInCollation, needsObject bool
	isStored                        bool // it is generated, and not virtual
}

// joinType joins the row of pg_type that a condition selects. LIMIT makes the server use the index, whatever its
// statistics say: pg_type has two rows for each table.
func joinType(alias, condition string) string {
	return " LEFT JOIN LATERAL (SELECT oid, typtype, typnotnull, typdefault, typelem, typcategory, typbasetype, typtypmod FROM pg_type WHERE " + condition + " LIMIT 1) " + alias + " ON true"
}

// joinDomain joins the base type of a domain, with its modifier; a domain may be one of another domain. Both are
// NULL for other types. of is an alias of joinType.
func joinDomain(alias, of string) string {
	return " LEFT JOIN LATERAL (WITH RECURSIVE steps (base, modifier, depth) AS (SELECT " + of + ".typbasetype, " + of + ".typtypmod, 0 WHERE " + of + ".typtype = 'd' " +
		"UNION ALL SELECT n.typbasetype, greatest(modifier, n.typtypmod), depth + 1 FROM steps, " +
		"LATERAL (SELECT typbasetype, typtypmod FROM pg_type WHERE oid = base AND typtype = 'd' LIMIT 1) n) " +
		"SELECT base, modifier FROM steps ORDER BY depth DESC LIMIT 1) " + alias + " ON true"
}

// readColumns returns the columns of a relation, which is SQL for its oid.
func readColumns(ctx context.Context, query sqlddl.Query, relation string, level detail) ([]catalogColumn, error) {
	fields := `SELECT a.attnum, a.attname, format_type(a.atttypid, a.atttypmod), CASE WHEN y.typtype = 'd' THEN y.typbasetype ELSE y.oid END,
		a.attnotnull, has_column_privilege(a.attrelid, a.attnum, 'SELECT')`
	from := " FROM pg_attribute a" + joinType("y", "oid = a.atttypid")
	if level >= withTypes {
		fields += `, b.oid, coalesce(f.base, e.oid, b.oid), coalesce(f.modifier, d.modifier, a.atttypmod),
			format_type(CASE WHEN f.base IS NULL THEN b.oid ELSE (SELECT typarray FROM pg_type WHERE oid = f.base) END, -1),
			(SELECT typrelid FROM pg_type WHERE oid = coalesce(f.base, e.oid, b.oid)), to_jsonb(a) ->> 'attidentity',
			y.typnotnull, a.atthasdef OR y.typdefault IS NOT NULL, to_jsonb(a) ->> 'attgenerated' <> ''`
		from += joinDomain("d", "y") + joinType("b", "oid = coalesce(d.base, y.oid)") +
			joinType("e", "oid = b.typelem AND b.typcategory = 'A'") + joinDomain("f", "e")
	}
	if level >= withDeclarations {
		fields += `, format_type(b.oid, coalesce(d.modifier, a.atttypmod)), pg_get_expr(x.adbin, x.adrelid),
			(SELECT description FROM pg_description WHERE objoid = a.attrelid AND classoid = 'pg_class'::regclass AND objsubid = a.attnum),
			CASE WHEN a.attcollation < 16384 THEN (SELECT collname::text FROM pg_collation WHERE oid = a.attcollation AND collname <> 'default') ELSE ` + customCollation + ` END,
			pg_get_serial_sequence(a.attrelid::regclass::text, a.attname), a.attcollation < 16384,
			x.oid IS NOT NULL AND (SELECT count(*) > 0 FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND objid = x.oid AND refobjid <> a.attrelid),
			to_jsonb(a) ->> 'attgenerated' = 's'`
		from += " LEFT JOIN LATERAL (SELECT oid, adbin, adrelid FROM pg_attrdef WHERE adrelid = a.attrelid AND adnum = a.attnum LIMIT 1) x ON true"
	}
	rows, err := query(ctx, forEachTable+fields+from+" WHERE a.attrelid = "+relation+" AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum")
	list := make([]catalogColumn, len(rows))
	for i, row := range rows {
		c := &list[i]
		var notNull, isReadable bool
		sqlconn.Scan(row, &c.number, &c.Name, &c.Type, &c.nearOID, &notNull, &isReadable,
			&c.oid, &c.element, &c.typmod, &c.bareType, &c.composite, &c.identity, &c.domainNotNull, &c.HasDefault, &c.IsGenerated,
			&c.baseType, &c.Default, &c.Comment, &c.Collation, &c.ownedSequence, &c.isBuiltInCollation, &c.needsObject, &c.isStored)
		c.IsNullable, c.IsDenied = !notNull, !isReadable
	}
	return list, err
}

// catalogIndex is a valid index. An expression is a nullable column without a name.
type catalogIndex struct {
	sqlcatalog.Index
	isImmediate, isExclusion bool

	hasOptions  bool   // INCLUDE, or rules for NULLS
	hasOwnOrder bool   // an operator class or a collation
	notNull     []bool // for each column, and then for each included one
}

// indexesQuery returns a row for each column of an index of table %s.
const indexesQuery = `SELECT x.relname, (SELECT nullif(amname, 'btree') FROM pg_am WHERE oid = x.relam), i.indisunique,
	i.indisprimary, i.indimmediate, i.indisexclusion, i.indpred IS NOT NULL, u.condeferrable IS NOT NULL, u.condeferrable, u.condeferred,
	a.attname, a.attnotnull, i.indoption[n-1], i.indoption[n-1] IS NULL, to_jsonb(i) ->> 'indnullsnotdistinct', i.indclass[n-1] < 16384,
	i.indcollation[n-1] = a.attcollation AND (SELECT opcdefault FROM pg_opclass WHERE oid = i.indclass[n-1])
FROM pg_index i CROSS JOIN LATERAL (SELECT relname, relam FROM pg_class WHERE oid = i.indexrelid LIMIT 1) x
LEFT JOIN LATERAL (SELECT condeferrable, condeferred FROM pg_constraint
	WHERE i.indisunique AND NOT i.indisprimary AND conrelid = i.indrelid AND conindid = i.indexrelid AND contype = 'u' LIMIT 1) u ON true
CROSS JOIN LATERAL unnest(i.indkey::int2[]) WITH ORDINALITY k (number, n)
LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number
WHERE i.indrelid = %s AND i.indisvalid ORDER BY i.indisprimary DESC, i.indexrelid, n`

// The bits of pg_index.indoption.
const optionDescending, optionNullsFirst = 1, 2

// readIndexes returns the indexes of a table: the primary key, and then the oldest.
func readIndexes(ctx context.Context, query sqlddl.Query, t sqlconn.Table) (list []catalogIndex, err error) {
	rows, err := query(ctx, forEachTable+fmt.Sprintf(indexesQuery, regclass(t)))
	for _, group := range sqlconn.Groups(rows) {
		var index catalogIndex
		var checked deferral
		for _, row := range group {
			var c sqlcatalog.IndexColumn
			var option int
			var notNull, isIncluded, nullsEqual, isBuiltIn, hasDefaultOrder bool
			sqlconn.Scan(row, &index.Name, &index.Method, &index.IsUnique,
				&index.IsPrimary, &index.isImmediate, &index.isExclusion, &index.IsPartial, &index.IsConstraint, &checked.Deferrable, &checked.Deferred,
				&c.Name, &notNull, &option, &isIncluded, &nullsEqual, &isBuiltIn, &hasDefaultOrder)
			c.IsDescending = option&optionDescending != 0
			index.hasOptions = index.hasOptions || isIncluded || nullsEqual || c.IsDescending != (option&optionNullsFirst != 0)
			index.notNull = append(index.notNull, notNull)
			if !isIncluded {
				c.ReadsRanges = hasDefaultOrder && !c.IsDescending
				index.Columns = append(index.Columns, c)
				index.hasOwnOrder = index.hasOwnOrder || !hasDefaultOrder || !isBuiltIn
			}
		}
		index.Deferral = checked.clause()
		list = append(list, index)
	}
	return list, err
}
