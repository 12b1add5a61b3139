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
	// withPrintedParent reads the name of the parent in this session.
	withPrintedParent
	// withDefinition reads the SQL that declares the key.
	withDefinition
	// withPrivileges reads what the account may do with the two tables.
	withPrivileges
	// withOptions reads what only the definition of a source needs.
	withOptions
)

// foreignKey is a row of pg_constraint.
type foreignKey struct {
	ID, Name      string
	Child, Parent keyEnd
	// OnDelete, OnUpdate and Match are the codes of pg_constraint.
	OnDelete, OnUpdate, Match string
	deferral
	IsValid bool
	// IsLocal is false for a key that only the parent of a partition declares. IsDerived says that the server has derived
	// the key from another one, for a partition at either end.
	IsLocal, IsDerived bool

	// The details that keyRow.fields names:
	Columns, References, ReferencedTypes []string
	PrintedParent, Comment               string
	// Definition is empty for a key that another session has just dropped.
	Definition string
	IsChecked  bool
	// HasHeir says that one of its tables inherits from another one. HasRowSecurity says that a policy hides rows of one.
	HasHeir, HasRowSecurity                                          bool
	OwnsChild, MayReferToTable, MayReferToColumn, RefersToPrimaryKey bool
	HasPeriod, IsIgnored                                             bool
	// Cleared has the numbers of the columns that ON DELETE sets, if it names some.
	Cleared []int
}

// keyEnd is the child or the parent of a foreignKey.
type keyEnd struct {
	ID, Schema, Name, Kind string
	HasSubclass            bool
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

// keyRow is a row of the query for foreign keys. With sqlcatalog.WithColumns, a key has one for each of its columns.
type keyRow struct {
	foreignKey
	column, reference, referencedType string
	cleared                           string // as JSON
}

// fields returns the SQL of the fields that some details need, and where each belongs in the row. Every look-up uses an
// index of the catalog, and none locks a table. to_jsonb reads the fields that old servers lack.
func (r *keyRow) fields(details sqlcatalog.Details) (list []string, destinations []any) {
	const (
		ofColumn    = " FROM pg_attribute WHERE attrelid = k.conrelid AND attnum = k.conkey[place])"
		ofReference = " FROM pg_attribute WHERE attrelid = k.confrelid AND attnum = k.confkey[place])"
	)
	for _, f := range []struct {
		needs sqlcatalog.Details
		sql   string
		into  any
	}{
		{0, "k.oid", &r.ID},
		{0, "k.conname", &r.Name},
		{0, "k.conrelid", &r.Child.ID},
		{0, "child.nspname", &r.Child.Schema},
		{0, "child.relname", &r.Child.Name},
		{0, "child.relkind", &r.Child.Kind},
		{0, "k.confrelid", &r.Parent.ID},
		{0, "parent.nspname", &r.Parent.Schema},
		{0, "parent.relname", &r.Parent.Name},
		{0, "parent.relkind", &r.Parent.Kind},
		{0, "k.confdeltype", &r.OnDelete},
		{0, "k.confupdtype", &r.OnUpdate},
		{0, "k.convalidated", &r.IsValid},
		{0, "k.conislocal", &r.IsLocal},
		{0, "k.coninhcount > 0", &r.IsDerived},
		{sqlcatalog.WithColumns, "(SELECT attname" + ofColumn, &r.column},
		{sqlcatalog.WithColumns, "(SELECT attname" + ofReference, &r.reference},
		{sqlcatalog.WithSession, isSessionChecking, &r.IsChecked},
		{sqlcatalog.WithEnforcement, "child.relhassubclass", &r.Child.HasSubclass},
		{sqlcatalog.WithEnforcement, "parent.relhassubclass", &r.Parent.HasSubclass},
		{sqlcatalog.WithEnforcement, "EXISTS (SELECT FROM pg_inherits WHERE inhrelid IN (k.conrelid, k.confrelid))", &r.HasHeir},
		{sqlcatalog.WithEnforcement, "row_security_active(k.conrelid) OR row_security_active(k.confrelid)", &r.HasRowSecurity},
		{sqlcatalog.WithEnforcement, "CASE WHEN NOT k.convalidated THEN obj_description(k.oid, 'pg_constraint') END", &r.Comment},
		{withComment, "obj_description(k.oid, 'pg_constraint')", &r.Comment},
		{withPrintedParent, "k.confrelid::regclass", &r.PrintedParent},
		{withDefinition, "pg_get_constraintdef(k.oid)", &r.Definition},
		{withPrivileges, "pg_has_role(child.relowner, 'USAGE')", &r.OwnsChild},
		{withPrivileges, "has_table_privilege(k.confrelid, 'REFERENCES')", &r.MayReferToTable},
		{withPrivileges, "has_any_column_privilege(k.confrelid, 'REFERENCES')", &r.MayReferToColumn},
		{withPrivileges, "(SELECT indisprimary FROM pg_index WHERE indexrelid = k.conindid)", &r.RefersToPrimaryKey},
		{withOptions, "k.confmatchtype", &r.Match},
		{withOptions, "k.condeferrable", &r.Deferrable},
		{withOptions, "k.condeferred", &r.Deferred},
		{withOptions, "to_jsonb(k) ->> 'conperiod'", &r.HasPeriod},
		{withOptions, "to_jsonb(k) ->> 'conenforced' = 'false'", &r.IsIgnored},
		{withOptions, "to_jsonb(k) ->> 'confdelsetcols'", &r.cleared},
		{withOptions | sqlcatalog.WithColumns, "(SELECT format_type(atttypid, atttypmod)" + ofReference, &r.referencedType},
	} {
		if details&f.needs == f.needs {
			list, destinations = append(list, f.sql), append(destinations, f.into)
		}
	}
	return list, destinations
}

// keyQueryParts returns the fields, the clauses FROM and WHERE, and the order of the query for the keys of a filter.
// LIMIT makes the server use the index of pg_class, whatever its statistics say.
func keyQueryParts(filter keyFilter, details sqlcatalog.Details) (fields []string, from, order string) {
	table := func(id string) string {
		return " CROSS JOIN LATERAL (SELECT (SELECT nspname FROM pg_namespace WHERE oid = relnamespace), relname, relkind, relhassubclass, relowner " +
			"FROM pg_class WHERE oid = " + id + " LIMIT 1)"
	}
	from, order = " FROM pg_constraint k"+table("k.conrelid")+" child"+table("k.confrelid")+" parent", " ORDER BY "+filter.order
	if details&sqlcatalog.WithColumns != 0 {
		from += " CROSS JOIN LATERAL unnest(k.conkey) WITH ORDINALITY u (number, place)"
		order += ", k.oid, place"
	}
	fields, _ = new(keyRow).fields(details)
	return fields, from + " WHERE k.contype = 'f' AND " + filter.condition, order
}

// scanForeignKeys reads the rows of keyQueryParts.
func scanForeignKeys(rows [][]*string, details sqlcatalog.Details) (keys []foreignKey, _ error) {
	var r keyRow
	_, destinations := r.fields(details)
	for _, row := range rows {
		r = keyRow{}
		sqlconn.Scan(row, destinations...)
		if r.cleared != "" {
			if err := json.Unmarshal([]byte(r.cleared), &r.Cleared); err != nil {
				return nil, fmt.Errorf("read the catalog: %w", err)
			}
		}
		if len(keys) == 0 || keys[len(keys)-1].ID != r.ID {
			keys = append(keys, r.foreignKey)
		}
		if k := &keys[len(keys)-1]; details&sqlcatalog.WithColumns != 0 {
			k.Columns = append(k.Columns, r.column)
			k.References = append(k.References, r.reference)
			k.ReferencedTypes = append(k.ReferencedTypes, r.referencedType)
		}
	}
	return keys, nil
}

// keyFilter selects rows k of pg_constraint.
type keyFilter struct {
	condition, order string
	// isLarge says that it may select the keys of many tables. The server would compile that query for longer than it runs.
	isLarge bool
}

func (f keyFilter) and(condition string) keyFilter {
	f.condition += " AND " + condition
	return f
}

func (f keyFilter) named(name string) keyFilter {
	return f.and("k.conname = " + sqltext.QuoteText(name))
}

// onlyPlain selects the keys that can be added as NOT VALID, and validated later.
func (f keyFilter) onlyPlain() keyFilter { return f.and(isPlainKey) }

const isPlainKey = "k.coninhcount = 0 AND 'p' NOT IN (SELECT relkind FROM pg_class p WHERE p.oid IN (k.conrelid, k.confrelid))"

// keysFrom selects the keys of a table, which is SQL for its oid.
func keysFrom(table string) keyFilter {
	return keyFilter{condition: "k.conrelid = " + table, order: "k.conname"}
}

// keysTouching selects the keys that begin or end at a table, the oldest first. pg_constraint has no index for the second.
func keysTouching(t sqlconn.Table) keyFilter {
	return keyFilter{condition: "k.oid IN (SELECT oid FROM pg_constraint WHERE conrelid = " + regclass(t) + " UNION SELECT objid FROM pg_depend " +
		"WHERE refclassid = 'pg_class'::regclass AND refobjid = " + regclass(t) + " AND classid = 'pg_constraint'::regclass)", order: "k.oid"}
}

// keysOfPartitions selects the keys that apply to the rows of a table, beside the plain ones that touch it. These have a
// partitioned table at one end, or belong to a partition of the table.
func keysOfPartitions(t sqlconn.Table) keyFilter {
	related := "(" + relatedTables(t) + ")"
	return keyFilter{condition: "k.coninhcount = 0 AND (k.conrelid IN " + related + " OR k.confrelid IN " + related + ") " +
		"AND NOT (" + regclass(t) + "::oid IN (k.conrelid, k.confrelid) AND " + isPlainKey + ")", order: "k.oid"}
}

func filterOf(scope sqlcatalog.KeyScope) keyFilter {
	t := scope.Table
	switch {
	case scope.Reach == sqlcatalog.All:
		return keyFilter{condition: "k.coninhcount = 0", order: "k.conname", isLarge: true}
	case scope.Reach == sqlcatalog.To:
		return keysTouching(t).and("k.confrelid = " + regclass(t))
	case scope.Reach == sqlcatalog.Touching:
		return keysTouching(t)
	case scope.Reach == sqlcatalog.InSchema && t.Name == "":
		schema := pick.If(t.Schema == "", "current_schema()", sqltext.QuoteText(t.Schema))
		return keyFilter{condition: "k.connamespace = (SELECT oid FROM pg_namespace WHERE nspname = " + schema + ")", order: "k.conname", isLarge: true}
	}
	return keysFrom(regclass(t))
}

// readForeignKeys returns the foreign keys that a filter selects.
//
// pg_get_constraintdef sees a newer catalog than its statement, and returns NULL for a key that another session has dropped
// meanwhile. The key may be back under another oid, so the whole query is then repeated.
func readForeignKeys(ctx context.Context, query sqlcatalog.Query, filter keyFilter, details sqlcatalog.Details) ([]foreignKey, error) {
	const tries = 10
	lacksDefinition := func(k foreignKey) bool { return details&withDefinition != 0 && k.Definition == "" }
	fields, from, order := keyQueryParts(filter, details)
	statement := pick.If(filter.isLarge, withoutJIT, forEachTable) + "SELECT " + strings.Join(fields, ", ") + from + order
	for range tries {
		rows, err := query(ctx, statement)
		if err != nil {
			return nil, err
		}
		keys, err := scanForeignKeys(rows, details)
		if err != nil || !slices.ContainsFunc(keys, lacksDefinition) {
			return keys, err
		}
	}
	return nil, &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged,
		Err: errors.New("another session keeps dropping foreign keys of the table")}
}

// listForeignKeys returns the keys of a scope in the form that all systems share. The keys of many tables come table by table.
func listForeignKeys(ctx context.Context, query sqlcatalog.Query, scope sqlcatalog.KeyScope) (list sqlcatalog.ForeignKeys, _ error) {
	if scope.Reach == sqlcatalog.From && scope.Has(sqlcatalog.WithParent) {
		scope.Details |= withPrintedParent
	}
	keys, err := readForeignKeys(ctx, query, filterOf(scope), scope.Details)
	for _, k := range keys {
		list = append(list, k.common())
	}
	slices.SortStableFunc(list, func(a, b sqlcatalog.ForeignKey) int {
		return cmp.Or(strings.Compare(a.Child.Schema, b.Child.Schema), strings.Compare(a.Child.Name, b.Child.Name))
	})
	return list, err
}

// ForeignKeysOfPartitions implements sqlread.PartitionKeyLister.
func (r *Reader) ForeignKeysOfPartitions(ctx context.Context, t sqlconn.Table) (list []plugins.ForeignKey, _ error) {
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	filter := keyFilter{condition: "k.coninhcount = 0 AND k.conrelid IN (" + relatedTables(t) + ")", order: "k.oid"}
	keys, err := readForeignKeys(ctx, s.lookUp, filter, sqlcatalog.WithColumns)
	for _, k := range keys {
		key := k.common().Defined()
		key.Schema = k.Parent.Schema
		list = append(list, key)
	}
	return list, err
}

// targetForeignKeys implements sqldb.System.ForeignKeys.
func targetForeignKeys(ctx context.Context, c sqldb.Conn, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error) {
	return listForeignKeys(ctx, c.Query, scope)
}

// The rest of this file is part of other queries. A run sends those for each table, and must not need a further round trip
// for the foreign keys.

// definedKeyDetails are what the definition of a source needs.
const definedKeyDetails = sqlcatalog.WithColumns | withOptions

// definedKeysSQL returns the SQL for the keys of the row c of pg_class, as one value of JSON. It leaves out those that the
// server derives for the partitions of a parent.
func definedKeysSQL() string {
	own := keysFrom("c.oid").and("c.oid IS DISTINCT FROM (SELECT conrelid FROM pg_constraint WHERE oid = (to_jsonb(k) ->> 'conparentid')::oid)")
	fields, from, order := keyQueryParts(own, definedKeyDetails)
	return "(SELECT json_agg(ARRAY[" + sqldb.JoinEach("(%s)::text", fields, ", ") + "]" + order + ")" + from + ")"
}

// decodeDefinedKeys reads the value of definedKeysSQL, which is empty for a table without keys.
func decodeDefinedKeys(value string) ([]foreignKey, error) {
	var rows [][]*string
	if err := json.Unmarshal([]byte(cmp.Or(value, "[]")), &rows); err != nil {
		return nil, fmt.Errorf("read the catalog: %w", err)
	}
	return scanForeignKeys(rows, definedKeyDetails)
}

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

// listLineages implements sqldb.Parents.ListLineages. It leaves out the tables that inherit.
func listLineages(ctx context.Context, c sqldb.Conn, schema string) (map[string]sqlcatalog.Lineage, error) {
	rows, err := c.Query(ctx, "SELECT DISTINCT relname, c.oid, confrelid FROM pg_class c "+
		"LEFT JOIN pg_constraint ON conrelid = c.oid AND contype = 'f' AND confrelid <> conrelid AND "+isSessionChecking+
		" WHERE "+isTableIn(schema)+" AND NOT EXISTS (SELECT 1 FROM pg_inherits WHERE inhrelid = c.oid) ORDER BY 3")
	lineages := map[string]sqlcatalog.Lineage{}
	for _, row := range rows {
		name := sqlconn.Text(row[0])
		lineage := lineages[name]
		lineage.ID = sqlconn.Text(row[1])
		if row[2] != nil {
			lineage.Parents = append(lineage.Parents, *row[2])
		}
		lineages[name] = lineage
	}
	return lineages, err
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

// mayBeInCircle is true if the table rel has both a parent and a child.
const mayBeInCircle = `EXISTS (SELECT FROM pg_constraint up JOIN pg_constraint down ON down.confrelid = up.conrelid
			WHERE up.conrelid = rel.oid AND up.confrelid NOT IN (0, rel.oid) AND down.conrelid <> rel.oid)`

// unlogCircle ends a block that makes the table in the variable one unlogged. No logged table may refer to an unlogged one. So the
// tables of a circle change together, without the foreign keys between them.
const unlogCircle = `step text; BEGIN FOREACH step IN ARRAY ARRAY(WITH RECURSIVE
		parents (id) AS (SELECT one::oid UNION SELECT confrelid FROM pg_constraint JOIN parents ON conrelid = id AND contype = 'f'),
		children (id) AS (SELECT one::oid UNION SELECT conrelid FROM pg_constraint JOIN children ON confrelid = id AND contype = 'f'),
		ring AS (TABLE parents INTERSECT TABLE children)
	SELECT command FROM (SELECT 2 AS turn, format('ALTER TABLE %s SET UNLOGGED', id::regclass) AS command FROM ring
		UNION ALL SELECT turn, format(form, conrelid::regclass, conname, pg_get_constraintdef(k.oid), obj_description(k.oid, 'pg_constraint'))
		FROM pg_constraint k, (VALUES (1, 'ALTER TABLE %s DROP CONSTRAINT %I'), (3, 'ALTER TABLE %s ADD CONSTRAINT %I %s'),
			(4, 'COMMENT ON CONSTRAINT %2$I ON %1$s IS %4$L')) forms (turn, form)
		WHERE conrelid IN (TABLE ring) AND confrelid IN (TABLE ring)) steps ORDER BY turn)
	LOOP EXECUTE step; END LOOP; END`
