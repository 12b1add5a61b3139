package postgresql

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// This file reads the parts of a table as the server prints them. The texts name the schemas of all types and functions,
// so they mean the same with any search path. A source and its target are read alike, and can be compared.

// printedTable is the result of printedQuery.
type printedTable struct {
	IsPartition  bool
	Partitioning string
	Partitions   []partition
	Columns      []printedColumn
	Constraints  []printedConstraint
	Indexes      []printedIndex
}

type printedColumn struct {
	Name string
	// Type is set for a custom one, and Parts describe it. Collation is set for a custom one, too.
	Type      string
	Parts     []typePart
	Collation string
	// Expression is the default, or the generation. NeedsObject says that it uses a custom type or function.
	Expression  string
	NeedsObject bool
	// Generated and Identity are the codes of pg_attribute.
	Generated, Identity string
	// Sequences are those that the column owns, and those that its default calls.
	Sequences []sequence
}

type printedConstraint struct {
	Name, Type, Text, Condition string
	Columns                     []string
	IsValid, IsEnforced         bool
	IsNotInherited              bool
}

type printedIndex struct {
	Name string
	// Text follows the name of the table. Options are its storage parameters.
	Text, Options, Condition string
	Columns, Elements        []string
}

// sequence is one that numbers a column.
type sequence struct {
	Schema string `json:"schema"`
	Name   string `json:"name"`
	// Printed is the name as a default has it, without the schema.
	Printed string `json:"printed"`
	// Type is its AS clause, and Options are the other clauses. Both are empty on an old server.
	Type    string `json:"type,omitempty"`
	Options string `json:"options,omitempty"`
	IsOwned bool   `json:"owned,omitempty"`
}

func (s sequence) table() sqlconn.Table { return sqlconn.Table{Schema: s.Schema, Name: s.Name} }

// partition is one at any depth.
type partition struct {
	Schema string `json:"schema"`
	Name   string `json:"name"`
	// Parent has the schema and the name of a partition. It is empty directly below the table.
	Parent       []string `json:"parent,omitempty"`
	Bound        string   `json:"bound"`
	Partitioning string   `json:"partitioning,omitempty"`
	// Indexes has the names of those that belong to an index of the parent, by the name of that.
	Indexes map[string]string `json:"indexes,omitempty"`
	// NotNulls has the names of its NOT NULL constraints by column, where the parent has another name. ATTACH leaves them so.
	NotNulls map[string]string `json:"not_nulls,omitempty"`
	// Columns is set if they have another order than in the parent.
	Columns []string `json:"columns,omitempty"`
}

func (p partition) table() sqlconn.Table { return sqlconn.Table{Schema: p.Schema, Name: p.Name} }

// printedQuery takes SQL for the partitioning of c, for its partitions, and for the clauses of the sequence s.
// to_jsonb reads the fields that old servers lack.
const printedQuery = `SELECT json_build_object('isPartition', to_jsonb(c) ->> 'relispartition' = 'true', 'partitioning', %[1]s, 'partitions', %[2]s,
	'columns', (SELECT json_agg(json_build_object('name', a.attname,
		'type', CASE WHEN ` + isCustomType + ` THEN format_type(a.atttypid, a.atttypmod) END,
		'parts', CASE WHEN ` + isCustomType + ` THEN %[4]s END,
		'collation', CASE WHEN a.attcollation >= 16384 THEN ` + customCollation + ` END,
		'expression', pg_get_expr(x.adbin, x.adrelid), 'generated', to_jsonb(a) ->> 'attgenerated', 'identity', to_jsonb(a) ->> 'attidentity',
		'needsObject', x.oid IS NOT NULL AND EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND objid = x.oid AND refclassid <> 'pg_class'::regclass),
		'sequences', (SELECT json_agg(json_build_object('schema', (SELECT nspname FROM pg_namespace WHERE oid = s.relnamespace), 'name', s.relname,
				'printed', quote_ident(s.relname), 'owned', used.owned, %[3]s) ORDER BY s.relname)
			FROM (SELECT id, bool_or(owned) AS owned FROM (
				SELECT objid AS id, true AS owned FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = c.oid AND refobjsubid = a.attnum
					AND classid = 'pg_class'::regclass AND deptype IN ('a', 'i')
				UNION ALL SELECT refobjid, false FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND objid = x.oid AND refclassid = 'pg_class'::regclass) found
				GROUP BY id) used,
			LATERAL (SELECT oid, relname, relnamespace FROM pg_class WHERE oid = used.id AND relkind = 'S' LIMIT 1) s)) ORDER BY a.attnum)
		FROM pg_attribute a LEFT JOIN LATERAL (SELECT oid, adbin, adrelid FROM pg_attrdef WHERE adrelid = a.attrelid AND adnum = a.attnum LIMIT 1) x ON true
		WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped),
	'constraints', (SELECT json_agg(json_build_object('name', conname, 'type', contype, 'text', pg_get_constraintdef(k.oid), 'condition', pg_get_expr(conbin, conrelid),
		'isValid', convalidated, 'isEnforced', to_jsonb(k) ->> 'conenforced' IS DISTINCT FROM 'false', 'isNotInherited', connoinherit,
		'columns', (SELECT json_agg((SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum = n)) FROM unnest(conkey) n)) ORDER BY conname)
		FROM pg_constraint k WHERE conrelid = c.oid AND contype IN ('c', 'n', 'p', 'u', 'x')),
	'indexes', (SELECT json_agg(json_build_object('name', x.relname, 'condition', pg_get_expr(indpred, indrelid),
		'text', substr(printed, strpos(printed, ' ' || c.oid::regclass::text || ' USING ') + length(c.oid::regclass::text) + 2),
		'options', (SELECT string_agg(quote_ident(option_name) || '=' || quote_literal(option_value), ', ') FROM pg_options_to_table(x.reloptions)),
		'elements', (SELECT json_agg(pg_get_indexdef(indexrelid, n, false) ORDER BY n) FROM generate_series(1, indnatts) n),
		'columns', (SELECT json_agg(attname ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid AND (attnum = ANY (indkey::int2[]) OR attnum IN (
			SELECT refobjsubid FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = indexrelid AND refclassid = 'pg_class'::regclass AND refobjid = c.oid))))
			ORDER BY x.relname)
		FROM pg_index, LATERAL (SELECT relname, reloptions, pg_get_indexdef(oid) AS printed FROM pg_class WHERE oid = indexrelid LIMIT 1) x
		WHERE indrelid = c.oid AND indisvalid))
FROM pg_class c WHERE c.oid = current_setting('weft.subject')::oid`

// isCustomType is a condition on the column a. The values of regconfig and regdictionary are labels, as those of an enum are.
const isCustomType = `(a.atttypid >= 16384 OR a.atttypid IN ('regconfig'::regtype, '_regconfig'::regtype, 'regdictionary'::regtype, '_regdictionary'::regtype))`

// customCollation is SQL for the collation of the column a, with its schema. It begins with a quote.
const customCollation = `(SELECT '"' || replace(nspname, '"', '""') || '"."' || replace(collname, '"', '""') || '"'
	FROM pg_collation l JOIN pg_namespace n ON n.oid = collnamespace WHERE l.oid = a.attcollation)`

// partitionsQuery lists each partition of c after its parent.
const partitionsQuery = `CASE WHEN c.relkind = 'p' THEN (WITH RECURSIVE below (id, parent, depth) AS (SELECT inhrelid, NULL::oid, 1 FROM pg_inherits WHERE inhparent = c.oid
		UNION ALL SELECT inhrelid, id, depth + 1 FROM pg_inherits JOIN below ON inhparent = id)
	SELECT json_agg(json_build_object('schema', nspname, 'name', p.relname, 'bound', pg_get_expr(p.relpartbound, 0),
		'partitioning', CASE WHEN p.relkind = 'p' THEN 'PARTITION BY ' || pg_get_partkeydef(id) END,
		'parent', (SELECT json_build_array(nspname, relname) FROM pg_class r JOIN pg_namespace n ON n.oid = relnamespace WHERE r.oid = parent),
		'columns', nullif(ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = id AND attnum > 0 AND NOT attisdropped ORDER BY attnum),
			ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = coalesce(parent, c.oid) AND attnum > 0 AND NOT attisdropped ORDER BY attnum)),
		'not_nulls', (SELECT json_object_agg(attname, conname) FROM pg_constraint JOIN pg_attribute ON (attrelid, attnum) = (conrelid, conkey[1])
			WHERE conrelid = id AND contype = 'n' AND coninhcount > 0 AND conname NOT IN (SELECT conname FROM pg_constraint WHERE conrelid = coalesce(parent, c.oid))),
		'indexes', (SELECT json_object_agg((SELECT relname FROM pg_class WHERE oid = inhparent), (SELECT relname FROM pg_class WHERE oid = indexrelid))
			FROM pg_index JOIN pg_inherits ON inhrelid = indexrelid WHERE indrelid = id)) ORDER BY depth, nspname, p.relname)
	FROM below JOIN pg_class p ON p.oid = id JOIN pg_namespace n ON n.oid = p.relnamespace) END`

const sequenceClauses = `'type', (SELECT 'AS ' || format_type(seqtypid, NULL) FROM pg_sequence WHERE seqrelid = s.oid),
	'options', (SELECT concat('INCREMENT BY ', seqincrement, ' MINVALUE ', seqmin, ' MAXVALUE ', seqmax, ' START WITH ', seqstart, ' CACHE ', seqcache,
		CASE WHEN seqcycle THEN ' CYCLE' ELSE ' NO CYCLE' END) FROM pg_sequence WHERE seqrelid = s.oid)`

// readPrinted returns an empty table if there is none.
func readPrinted(ctx context.Context, query sqlddl.Query, f flavor, t sqlconn.Table) (*printedTable, error) {
	partitioning, partitions, clauses := "CASE WHEN c.relkind = 'p' THEN 'PARTITION BY ' || pg_get_partkeydef(c.oid) END", partitionsQuery, sequenceClauses
	if f.lacksIdentity { // such a server has neither pg_sequence nor partitions
		partitioning, partitions, clauses = "NULL", "NULL", "'options', NULL"
	}
	table := new(printedTable)
	err := queryWithSchemas(ctx, query, regclass(t), fmt.Sprintf(printedQuery, partitioning, partitions, clauses, typePartsOf("a.atttypid")), table)
	return table, err
}

// restorePath ends a message, and its empty result does not count. It is a statement of its own, because the server drops the
// plan of a prepared statement that changes the search path.
const restorePath = "; SELECT 1 WHERE set_config('search_path', current_setting('weft.path'), true) IS NULL"

// queryWithSchemas decodes the one JSON value of a query that runs without a search path. subject is SQL for an object id,
// which the query finds in the setting weft.subject. The path returns in the same request, because a transaction may be open.
func queryWithSchemas(ctx context.Context, query sqlddl.Query, subject, statement string, into any) error {
	rows, err := query(ctx, withoutJIT+
		"SELECT set_config('weft.subject', coalesce("+subject+"::oid, 0)::text, true), set_config('weft.path', current_setting('search_path'), true); "+
		"SELECT set_config('search_path', '', true); "+
		forEachTable+"SELECT ("+statement+")"+restorePath)
	if err != nil || len(rows) == 0 {
		return err
	}
	text := cmp.Or(sqlconn.Text(rows[len(rows)-1][0]), "null") // a writer returns the rows of all statements
	if err := json.Unmarshal([]byte(text), into); err != nil {
		return fmt.Errorf("read the catalog: %w", err)
	}
	return nil
}

func (t *printedTable) column(name string) printedColumn {
	return findOne(t.Columns, func(c printedColumn) bool { return c.Name == name })
}

func (t *printedTable) index(name string) printedIndex {
	return findOne(t.Indexes, func(index printedIndex) bool { return index.Name == name })
}

func (t *printedTable) primaryKey() printedConstraint {
	return findOne(t.Constraints, func(k printedConstraint) bool { return k.Type == "p" })
}

// notNullName is empty before PostgreSQL 18.
func (t *printedTable) notNullName(column string) string {
	return findOne(t.Constraints, func(k printedConstraint) bool { return k.Type == "n" && k.Columns[0] == column }).Name
}

// hasUncheckedNotNull reports whether the NOT NULL of a column is NOT VALID, so that older rows may have NULL.
func (t *printedTable) hasUncheckedNotNull(column string) bool {
	return slices.ContainsFunc(t.Constraints, func(k printedConstraint) bool { return k.Type == "n" && k.Columns[0] == column && !k.IsValid })
}

// indexConstraint returns the declaration of the constraint that has an index; "" if the index has none.
func (t *printedTable) indexConstraint(name string) string {
	k := findOne(t.Constraints, func(k printedConstraint) bool { return k.Name == name && strings.Contains("pux", k.Type) })
	options := t.index(name).Options
	if k.Name == "" || k.Type == "x" || options == "" { // the server prints the options only of an exclusion constraint
		return k.Text
	}
	end := strings.LastIndexByte(k.Text, ')') + 1
	return k.Text[:end] + " WITH (" + options + ")" + k.Text[end:]
}

// findOne returns the first item that fits; zero if none does.
func findOne[T any](list []T, fits func(T) bool) (found T) {
	for _, item := range list {
		if fits(item) {
			return item
		}
	}
	return found
}

var castList = lazyregexp.New(`\b(ANY|ALL) \(\((ARRAY\[(?:'(?:[^']|'')*'::character varying(?:, )?)+\])\)::text\[\]\)`)

// asWritten removes the cast that the server has added to the list of an IN. It would print that cast differently the second time.
func asWritten(expression string) string { return castList().ReplaceAllString(expression, "$1 ($2)") }
