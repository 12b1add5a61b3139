package postgresql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

var _ inventory.Lister = (*Reader)(nil)

// ListObjects implements inventory.Lister.
func (r *Reader) ListObjects(ctx context.Context, request inventory.Request) ([]inventory.Object, error) {
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, r.WrapError("connect", err)
	}
	list, err := listObjects(ctx, s.lookUp, request)
	return list, r.WrapError("list objects", err)
}

// userSchemas selects the schemas that are not the server's own.
const userSchemas = `SELECT oid FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'`

// contentsQuery lists the relations c that meet the condition %[1]s, and the routines that meet %[2]s. 1574 is the
// function nextval, which casts may enclose. to_jsonb reads the columns that old servers lack. Members of extensions are left out.
const contentsQuery = `WITH c AS (SELECT oid, relname::text, relkind FROM pg_class WHERE %[1]s AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S')),
	a AS (SELECT c.relname, attrelid, attnum, attname::text, atttypid, attcollation, atthasdef,
		CASE WHEN attnotnull OR atthasdef THEN to_jsonb(pg_attribute) END AS more
		FROM c JOIN pg_attribute ON attrelid = c.oid WHERE relkind IN ('r', 'p') AND attnum > 0 AND NOT attisdropped)
SELECT CASE WHEN relkind IN ('r', 'p', 'f') THEN 'tables' ELSE 'views' END, relname, '',
		(SELECT (SELECT p.relname::text FROM pg_class p WHERE p.oid = inhparent) FROM pg_inherits WHERE inhrelid = c.oid AND inhseqno = 1)
	FROM c WHERE relkind <> 'S'
UNION ALL SELECT 'sequences', '', relname, '' FROM c WHERE relkind = 'S'
	AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype IN ('a', 'i', 'e'))
UNION ALL SELECT 'columns', relname, attname, CASE WHEN attcollation = 0 THEN '` + inventory.NoText + `' ELSE '' END FROM a
UNION ALL SELECT 'sequences', relname, attname, '' FROM a WHERE more ->> 'attidentity' <> ''
UNION ALL SELECT CASE WHEN more ->> 'attgenerated' <> '' THEN 'generated columns' WHEN adbin::text ~ '^(.FUNCEXPR [^{]*)*.FUNCEXPR :funcid 1574 ' THEN 'sequences' ELSE 'defaults' END,
		relname, attname, CASE WHEN more ->> 'attgenerated' <> '' THEN pg_get_expr(adbin, adrelid) END
	FROM a JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE CASE WHEN adbin::text ~ ':constisnull true' THEN pg_get_expr(adbin, adrelid) !~ '^NULL::' ELSE true END
UNION ALL SELECT 'enums', relname, attname, '' FROM a WHERE atttypid IN (SELECT enumtypid FROM pg_enum)
UNION ALL SELECT 'collations of keys', relname, attname, '' FROM a WHERE atttypid IN (SELECT oid FROM pg_type WHERE typname = 'citext')
	OR attcollation IN (SELECT oid FROM pg_collation WHERE oid >= 16384 AND to_jsonb(pg_collation) ->> 'collisdeterministic' = 'false')
UNION ALL SELECT CASE WHEN indisunique OR indisexclusion THEN 'keys' ELSE 'indexes' END, c.relname, (SELECT x.relname::text FROM pg_class x WHERE x.oid = indexrelid),
		(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum = indkey[k])
	FROM c JOIN pg_index ON indrelid = c.oid AND indisvalid,
	generate_series(CASE WHEN indpred IS NULL AND NOT indisexclusion THEN 0 ELSE -1 END, array_length(indoption::int2[], 1) - 1) k
UNION ALL ` + keyContentsSQL + `
UNION ALL SELECT 'checks', relname, conname::text, '' FROM c JOIN pg_constraint ON conrelid = c.oid AND contype = 'c'
UNION ALL SELECT 'checks', relname, conname::text, '' FROM a JOIN pg_constraint ON contypid = atttypid AND contype = 'c'
UNION ALL SELECT 'triggers', relname, tgname::text, '' FROM c JOIN pg_trigger ON tgrelid = c.oid AND NOT tgisinternal
UNION ALL SELECT 'triggers', relname, rulename::text, '' FROM c JOIN pg_rewrite ON ev_class = c.oid AND rulename <> '_RETURN'
UNION ALL SELECT 'policies', relname, polname::text, '' FROM c JOIN pg_policy ON polrelid = c.oid
UNION ALL SELECT 'routines', '', proname::text, '' FROM pg_proc p WHERE %[2]s
	AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_proc'::regclass AND objid = p.oid AND deptype IN ('e', 'i'))`

// derivationsQuery covers the whole database, because a view or a partition may be in another schema than its table.
const derivationsQuery = `WITH c AS (SELECT r.oid, relname::text, nspname::text, relkind FROM pg_class r JOIN pg_namespace n ON n.oid = relnamespace
	WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND n.oid IN (` + userSchemas + `))
SELECT 'views', relname, '', pg_get_viewdef(oid), nspname, '', '' FROM c WHERE relkind IN ('v', 'm')
UNION ALL SELECT 'partitions', c.relname, '', '', c.nspname, p.nspname, p.relname FROM pg_inherits JOIN c ON c.oid = inhrelid JOIN c p ON p.oid = inhparent
UNION ALL ` + keyDerivationsSQL

// withoutJIT begins a text of several statements, and adds no row to their result. The server would compile these queries for
// seconds, and run them in milliseconds.
const withoutJIT = "SELECT 1 WHERE CASE WHEN current_setting('server_version_num')::int >= 110000 THEN set_config('jit', 'off', true) IS NULL END; "

// listObjects is an inventory.Func. Without a schema it lists what the search path finds.
func listObjects(ctx context.Context, query inventory.Query, r inventory.Request) ([]inventory.Object, error) {
	var statement string
	template := contentsQuery
	if r.Part == inventory.Rules {
		template = rulesQuery
	}
	if r.Part == inventory.Definitions {
		hasPartitions, err := sqlconn.FirstValue(query(ctx, "SELECT 1 FROM pg_proc WHERE proname = 'pg_get_partkeydef'"))
		if err != nil {
			return nil, err
		}
		template = definitionsQuery + pick.If(hasPartitions == "", "", partitionDefinitionsQuery)
	}
	switch {
	case r.Part == inventory.AllSchemas:
		statement = "SELECT 'schemas', '', nspname, CASE WHEN nspname = current_schema() THEN '" + inventory.Current + "' END FROM pg_namespace " +
			"WHERE oid IN (" + userSchemas + ") AND oid IN (SELECT relnamespace FROM pg_class " +
			`WHERE relkind IN ('r', 'p') AND relname NOT LIKE '\_weft\_%' AND oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e'))`
	case r.Part == inventory.Derivations:
		statement = derivationsQuery
	case r.Table != "":
		statement = fmt.Sprintf(template, "oid = "+regclass(sqlconn.Table{Schema: r.Schema, Name: r.Table}), "false")
	case r.Schema == "":
		// Without CASE the server would search the path for each of its own 3,000 functions.
		routines := "CASE WHEN pronamespace IN (" + userSchemas + ") THEN pg_function_is_visible(oid) END"
		statement = fmt.Sprintf(template, "relnamespace IN ("+userSchemas+") AND pg_table_is_visible(oid)", routines)
	default:
		schema := "(SELECT oid FROM pg_namespace WHERE nspname = " + sqltext.QuoteText(r.Schema) + ")"
		statement = fmt.Sprintf(template, "relnamespace = "+schema, "pronamespace = "+schema)
	}
	return inventory.Collect(ctx, query, []string{withoutJIT + statement})
}
