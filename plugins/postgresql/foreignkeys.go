package postgresql

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has all SQL that reads foreign keys. The other files derive their views from readForeignKeys.

// The details that only this plugin asks for.
const (
	// withComment reads the comment of the key.
	withComment = sqlcatalog.FirstOwnDetail << iota
	// withDefinition reads the SQL that declares the key.
	withDefinition
	// withPrivileges reads what the account may do with the two tables.
	withPrivileges
	// withOptions reads what only the definition of a source needs.
	withOptions
)

// foreignKey is a row of pg_constraint. The names of the fields are the keys of its JSON.
type foreignKey struct {
	ID            uint32
	Name          string
	Child, Parent keyEnd
	PrintedParent string
	// OnDelete, OnUpdate and Match are the codes of pg_constraint.
	OnDelete, OnUpdate, Match string
	deferral
	IsValid bool
	// IsLocal is false for a key that only the parent of a partition declares. IsDerived says that the server has derived
	// the key from another one, for a partition at either end.
	IsLocal, IsDerived bool

	// sqlcatalog.WithColumns and WithSession:
	Columns, References []string
	IsChecked           bool

	// sqlcatalog.WithEnforcement:
	HasHeir, HasRowSecurity bool // one of its tables inherits from another one; a policy hides rows of one of them

	// withComment and withDefinition. Definition is nil for a key that another session has just dropped.
	Comment    string
	Definition *string

	// withPrivileges:
	OwnsChild, MayReferToTable, MayReferToColumn, RefersToPrimaryKey bool

	// withOptions. Cleared has the numbers of the columns that ON DELETE sets, if it names some.
	HasPeriod, IsIgnored bool
	Cleared              []int
	ReferencedTypes      []string
}

// keyEnd is the child or the parent of a foreignKey.
type keyEnd struct {
	ID                 uint32
	Schema, Name, Kind string
	HasSubclass        bool
}

func (e keyEnd) table() sqlconn.Table { return sqlconn.Table{Schema: e.Schema, Name: e.Name} }

// hasHeirs reports whether a query of the table also finds the rows of inheriting tables, to which no key applies.
func (e keyEnd) hasHeirs() bool { return e.Kind == ordinaryTable && e.HasSubclass }

func (k foreignKey) hasPartitionedEnd() bool {
	return k.Child.Kind == partitionedTable || k.Parent.Kind == partitionedTable
}

// uncheckedNote begins the comment of a foreign key that was valid before Refill. So the catalog itself says what a
// resumed or a later run has to validate.
const uncheckedNote = "weft validates this key at the end of its run. "

// ownComment returns the comment without uncheckedNote. isNoted says that it has that note.
func (k foreignKey) ownComment() (comment string, isNoted bool) {
	return strings.CutPrefix(k.Comment, uncheckedNote)
}

// referentialActions has the codes of pg_constraint. That of NO ACTION is missing.
var referentialActions = map[string]sqlcatalog.Action{"r": sqlcatalog.Restrict, "c": sqlcatalog.Cascade, "n": sqlcatalog.SetNull, "d": sqlcatalog.SetDefault}

// common returns the key in the form that all systems share.
func (k foreignKey) common() sqlcatalog.ForeignKey {
	_, isNoted := k.ownComment()
	awaitsValidation := isNoted && !k.IsValid
	return sqlcatalog.ForeignKey{
		Name: k.Name, Child: k.Child.table(), Parent: k.Parent.table(), PrintedParent: k.PrintedParent,
		Columns: k.Columns, References: k.References,
		OnDelete: referentialActions[k.OnDelete], OnUpdate: referentialActions[k.OnUpdate],
		IsValid: k.IsValid, IsChecked: k.IsChecked,
		IsEnforced: k.IsValid || awaitsValidation, MayBeViolated: awaitsValidation, RestrictsParents: true,
		IsOpaque:      k.HasRowSecurity || k.Child.hasHeirs() || k.Parent.hasHeirs(),
		HasPartitions: k.HasHeir || k.hasPartitionedEnd(),
	}
}

// isSessionChecking is false in a session that checks no foreign keys.
const isSessionChecking = "current_setting('session_replication_role') <> 'replica'"

// foreignKeyJSON returns the SQL for the foreignKey of the row k of pg_constraint. Every look-up uses an index of the
// catalog, and none locks a table. to_jsonb reads the fields that old servers lack.
func foreignKeyJSON(details sqlcatalog.Details) string {
	end := func(id string) string {
		return `(SELECT json_build_object('id', e.oid::bigint, 'schema', (SELECT nspname FROM pg_namespace WHERE oid = e.relnamespace),
			'name', e.relname, 'kind', e.relkind, 'hasSubclass', e.relhassubclass) FROM pg_class e WHERE e.oid = ` + id + ")"
	}
	eachColumn := func(value, table, numbers string) string {
		return "(SELECT json_agg((SELECT " + value + " FROM pg_attribute WHERE attrelid = " + table + " AND attnum = u.number) ORDER BY u.place) " +
			"FROM unnest(" + numbers + ") WITH ORDINALITY u (number, place))"
	}
	fields := `'id', k.oid::bigint, 'name', k.conname, 'child', ` + end("k.conrelid") + `, 'parent', ` + end("k.confrelid") + `,
		'printedParent', k.confrelid::regclass::text, 'onDelete', k.confdeltype, 'onUpdate', k.confupdtype, 'match', k.confmatchtype,
		'deferrable', k.condeferrable, 'deferred', k.condeferred, 'isValid', k.convalidated, 'isLocal', k.conislocal, 'isDerived', k.coninhcount > 0`
	add := func(wanted sqlcatalog.Details, more string) {
		if details&wanted != 0 {
			fields += ", " + more
		}
	}
	add(sqlcatalog.WithColumns, "'columns', "+eachColumn("attname", "k.conrelid", "k.conkey")+", 'references', "+eachColumn("attname", "k.confrelid", "k.confkey"))
	add(sqlcatalog.WithSession, "'isChecked', "+isSessionChecking)
	add(sqlcatalog.WithEnforcement, `'hasHeir', EXISTS (SELECT FROM pg_inherits WHERE inhrelid IN (k.conrelid, k.confrelid)),
		'hasRowSecurity', row_security_active(k.conrelid) OR row_security_active(k.confrelid)`)
	add(sqlcatalog.WithEnforcement|withComment,
		"'comment', (SELECT description FROM pg_description WHERE objoid = k.oid AND classoid = 'pg_constraint'::regclass AND objsubid = 0)")
	add(withDefinition, "'definition', pg_get_constraintdef(k.oid)")
	add(withPrivileges, `'ownsChild', (SELECT pg_has_role(relowner, 'USAGE') FROM pg_class WHERE oid = k.conrelid),
		'mayReferToTable', has_table_privilege(k.confrelid, 'REFERENCES'), 'mayReferToColumn', has_any_column_privilege(k.confrelid, 'REFERENCES'),
		'refersToPrimaryKey', (SELECT indisprimary FROM pg_index WHERE indexrelid = k.conindid)`)
	add(withOptions, `'hasPeriod', to_jsonb(k) ->> 'conperiod' = 'true', 'isIgnored', to_jsonb(k) ->> 'conenforced' = 'false',
		'cleared', to_jsonb(k) -> 'confdelsetcols', 'referencedTypes', `+eachColumn("format_type(atttypid, atttypmod)", "k.confrelid", "k.confkey"))
	return "json_build_object(" + fields + ")"
}

// keyFilter is a condition on the row k of pg_constraint, followed by the order of the keys.
type keyFilter struct{ condition, order string }

func (f keyFilter) and(condition string) keyFilter {
	return keyFilter{f.condition + " AND " + condition, f.order}
}

func (f keyFilter) named(name string) keyFilter {
	return f.and("k.conname = " + sqltext.QuoteText(name))
}

// onlyPlain selects the keys that can be added as NOT VALID, and validated later.
func (f keyFilter) onlyPlain() keyFilter { return f.and(isPlainKey) }

const isPlainKey = "k.coninhcount = 0 AND 'p' NOT IN (SELECT relkind FROM pg_class p WHERE p.oid IN (k.conrelid, k.confrelid))"

// keysFrom selects the keys of a table, which is SQL for its oid.
func keysFrom(table string) keyFilter { return keyFilter{"k.conrelid = " + table, "k.conname"} }

// keysTouching selects the keys that begin or end at a table, the oldest first. pg_constraint has no index for the second.
func keysTouching(t sqlconn.Table) keyFilter {
	return keyFilter{"k.oid IN (SELECT oid FROM pg_constraint WHERE conrelid = " + regclass(t) + " UNION SELECT objid FROM pg_depend " +
		"WHERE refclassid = 'pg_class'::regclass AND refobjid = " + regclass(t) + " AND classid = 'pg_constraint'::regclass)", "k.oid"}
}

// keysOfPartitions selects the keys that apply to the rows of a table, beside the plain ones that touch it. These have a
// partitioned table at one end, or belong to a partition of the table.
func keysOfPartitions(t sqlconn.Table) keyFilter {
	related := "(" + relatedTables(t) + ")"
	return keyFilter{"k.coninhcount = 0 AND (k.conrelid IN " + related + " OR k.confrelid IN " + related + ") " +
		"AND NOT (" + regclass(t) + "::oid IN (k.conrelid, k.confrelid) AND " + isPlainKey + ")", "k.oid"}
}

func filterOf(scope sqlcatalog.KeyScope) keyFilter {
	t := scope.Table
	switch {
	case scope.Reach == sqlcatalog.All:
		return keyFilter{"k.coninhcount = 0", "k.conname"}
	case scope.Reach == sqlcatalog.To:
		return keysTouching(t).and("k.confrelid = " + regclass(t))
	case scope.Reach == sqlcatalog.Touching:
		return keysTouching(t)
	case scope.Reach == sqlcatalog.InSchema && t.Name == "":
		schema := pick.If(t.Schema == "", "current_schema()", sqltext.QuoteText(t.Schema))
		return keyFilter{"k.connamespace = (SELECT oid FROM pg_namespace WHERE nspname = " + schema + ")", "k.conname"}
	}
	return keysFrom(regclass(t))
}

// readForeignKeys returns the foreign keys that a filter selects.
//
// pg_get_constraintdef sees a newer catalog than its statement, and returns NULL for a key that another session has dropped
// meanwhile. The key may be back under another oid, so the whole query is then repeated.
func readForeignKeys(ctx context.Context, query sqlcatalog.Query, filter keyFilter, details sqlcatalog.Details) ([]foreignKey, error) {
	const tries = 10
	lacksDefinition := func(k foreignKey) bool { return details&withDefinition != 0 && k.Definition == nil }
	statement := "SELECT " + foreignKeyJSON(details) + " FROM pg_constraint k WHERE k.contype = 'f' AND " + filter.condition + " ORDER BY " + filter.order
	for range tries {
		texts, err := sqlconn.FirstColumn(query(ctx, statement))
		if err != nil {
			return nil, err
		}
		keys, err := decodeForeignKeys("[" + strings.Join(texts, ",") + "]")
		if err != nil || !slices.ContainsFunc(keys, lacksDefinition) {
			return keys, err
		}
	}
	return nil, &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged,
		Err: errors.New("another session keeps dropping foreign keys of the table")}
}

// decodeForeignKeys reads an array of foreignKeyJSON. An empty text has no keys.
func decodeForeignKeys(array string) (keys []foreignKey, _ error) {
	if err := json.Unmarshal([]byte(cmp.Or(array, "[]")), &keys); err != nil {
		return nil, fmt.Errorf("read the catalog: %w", err)
	}
	return keys, nil
}

// listForeignKeys returns the keys of a scope in the form that all systems share. The keys of many tables come table by table.
func listForeignKeys(ctx context.Context, query sqlcatalog.Query, scope sqlcatalog.KeyScope) (list sqlcatalog.ForeignKeys, _ error) {
	keys, err := readForeignKeys(ctx, query, filterOf(scope), scope.Details)
	for _, k := range keys {
		list = append(list, k.common())
	}
	slices.SortStableFunc(list, func(a, b sqlcatalog.ForeignKey) int {
		return cmp.Or(strings.Compare(a.Child.Schema, b.Child.Schema), strings.Compare(a.Child.Name, b.Child.Name))
	})
	return list, err
}

// targetForeignKeys implements sqldb.System.ForeignKeys.
func targetForeignKeys(ctx context.Context, c sqldb.Conn, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	return listForeignKeys(ctx, c.Query, scope)
}

// The rest of this file is part of other queries. A run sends those for each table, and must not need a further round trip
// for the foreign keys.

// definedForeignKeysSQL is an array for decodeForeignKeys, with the keys of the row c of pg_class. It leaves out those that
// the server derives for the partitions of a parent.
var definedForeignKeysSQL = "(SELECT json_agg(" + foreignKeyJSON(sqlcatalog.WithColumns|withOptions) + ` ORDER BY k.conname)
	FROM pg_constraint k WHERE k.conrelid = c.oid AND k.contype = 'f'
	AND c.oid IS DISTINCT FROM (SELECT conrelid FROM pg_constraint WHERE oid = (to_jsonb(k) ->> 'conparentid')::oid))`

// readLineage implements sqldb.Parents.Lineage. It names each table by its oid.
func readLineage(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (lineage sqlcatalog.Lineage, _ error) {
	rows, err := c.Query(ctx, "WITH RECURSIVE lineage(id, depth) AS (SELECT oid, 0 FROM pg_class WHERE oid = "+regclass(t)+
		" UNION SELECT inhparent, depth + 1 FROM pg_inherits JOIN lineage ON inhrelid = id) "+
		"SELECT id, false, depth FROM lineage UNION SELECT confrelid, true, 1 FROM pg_constraint WHERE conrelid = "+regclass(t)+
		" AND contype = 'f' AND confrelid <> conrelid AND "+isSessionChecking+" ORDER BY 3")
	for _, row := range rows {
		var id string
		var isParent bool
		var depth int
		sqlconn.Scan(row, &id, &isParent, &depth)
		switch {
		case depth == 0:
			lineage.ID = id
		case isParent:
			lineage.Parents = append(lineage.Parents, id)
		default:
			lineage.Ancestors = append(lineage.Ancestors, id)
		}
	}
	return lineage, err
}

// Each part of an inventory is one statement, whose branches share the list c of relations. These are the branches for
// foreign keys. Unlike sqlcatalog.All, they have the keys that the server derives for partitions.
const (
	// keyContentsSQL also lists the deferrable constraints of all kinds.
	keyContentsSQL = `SELECT kind, c.relname, conname::text, (SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum = n)
	FROM c JOIN pg_constraint k ON conrelid = c.oid AND (contype = 'f' OR condeferrable), unnest(conkey) n,
	unnest(ARRAY[CASE WHEN contype = 'f' THEN 'foreign keys' END, CASE WHEN condeferrable THEN 'deferred constraints' END]) kind WHERE kind IS NOT NULL`

	keyDerivationsSQL = `SELECT 'foreign keys', c.relname, (SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum = conkey[k]),
		(SELECT attname::text FROM pg_attribute WHERE attrelid = p.oid AND attnum = confkey[k]), c.nspname, p.nspname, p.relname
	FROM pg_constraint JOIN c ON c.oid = conrelid JOIN c p ON p.oid = confrelid, generate_subscripts(conkey, 1) k`

	// keyRulesSQL needs the table actions of rulesQuery.
	keyRulesSQL = `SELECT '` + string(inventory.KeyRules) + `', relname, conname::text, clause FROM c JOIN pg_constraint k ON conrelid = c.oid AND contype = 'f',
	unnest(ARRAY[(SELECT '` + inventory.OnUpdate + `' || action FROM actions WHERE code = confupdtype::text),
		(SELECT '` + inventory.OnDelete + `' || action FROM actions WHERE code = confdeltype::text) ||
			CASE WHEN to_jsonb(k) ->> 'confdelsetcols' IS NULL OR to_jsonb(k) -> 'confdelsetcols' @> to_jsonb(conkey) THEN '' ELSE ' of some columns' END,
		CASE WHEN confmatchtype = 'f' THEN '` + inventory.MatchFull + `' END]) clause WHERE clause IS NOT NULL`
)

// These conditions belong to statements that treat all kinds of constraints alike, or many tables at once.
const (
	// isOfRebuiltTable selects the rows of pg_constraint that begin or end at table %[1]s.
	isOfRebuiltTable = "%[1]s IN (conrelid, confrelid)"
	// isTemporalKey selects the row k of pg_constraint if it is a foreign key with a PERIOD.
	isTemporalKey = "contype = 'f' AND to_jsonb(k) ->> 'conperiod' IS NOT DISTINCT FROM 'true'"
	// refersToUnlogged says that the row c of pg_class has a foreign key to another table that is not logged.
	refersToUnlogged = `EXISTS (SELECT FROM pg_constraint JOIN pg_class f ON f.oid = confrelid
			WHERE conrelid = c.oid AND f.oid <> c.oid AND f.relpersistence <> 'p')`
)
