package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// A table is built anew in place, in one transaction. So it keeps its owner, privileges, policies and publications. The
// parts that would stop the change are dropped, and made again from their definitions.

var rebuilder = &sqldb.Rebuilder{Run: rebuild, KeepsForeignKeys: true, FindObstacle: findDependent, KeyText: keyTextOf, Cast: castFor,
	RevokePrivileges: revokePrivileges}

// withShortWaits is sqldb.System.WithShortWaits.
func withShortWaits(ctx context.Context, c sqldb.Conn, run func() error) error {
	usual, err := sqlconn.FirstValue(c.Query(ctx, "SHOW lock_timeout"))
	if err == nil {
		_, err = c.Exec(ctx, "SET lock_timeout = '1500ms'") // autovacuum gives way after one second
	}
	if err != nil {
		return err
	}
	err = run()
	return cmp.Or(err, sqldb.ExecAll(ctx, c, "SET lock_timeout = "+sqltext.QuoteText(usual)))
}

// keyTextOf leaves out the zone of an instant, so that it matches the timestamp that it was before.
func keyTextOf(columns []sqldb.TargetColumn) string {
	var names []string
	for _, c := range columns {
		names = append(names, pick.If(c.Kind == plugins.KindTimestamp, "("+quote(c.Name)+" AT TIME ZONE 'UTC')", quote(c.Name)))
	}
	return "ROW(" + sqldb.JoinEach("%s::text", names, ", ") + `)::text COLLATE "C"`
}

// castFor leaves the length of a text to INSERT, because a cast would cut it without an error.
func castFor(expression string, to sqlddl.Column) string {
	if base := to.ValueType(); strings.Contains(strings.ToLower(base), "char") && !strings.HasSuffix(base, "]") && (!to.IsCustom || to.BaseType != "") {
		return expression + "::text"
	}
	return expression + "::text::" + to.Type
}

// usesColumns returns the condition for a row of pg_depend that depends on some columns of a table.
func usesColumns(t sqlconn.Table, columns []string) string {
	names := []string{"NULL"}
	for _, name := range columns {
		names = append(names, sqltext.QuoteText(name))
	}
	return "refclassid = 'pg_class'::regclass AND refobjid = " + regclass(t) +
		" AND refobjsubid IN (SELECT attnum FROM pg_attribute WHERE attrelid = refobjid AND attname IN (" + strings.Join(names, ", ") + "))"
}

// findDependent names a view, a trigger or a generated column that uses one of the columns. Before PostgreSQL 15 such a
// column depends on them itself.
func findDependent(ctx context.Context, c sqldb.Conn, t sqlconn.Table, columns []string) (string, error) {
	return sqlconn.FirstValue(c.Query(ctx, "SELECT replace(pg_describe_object(classid, objid, 0), 'rule _RETURN on ', '') || ' uses a changed column' "+
		"FROM pg_depend WHERE (classid IN ('pg_rewrite'::regclass, 'pg_trigger'::regclass) OR classid = 'pg_attrdef'::regclass AND deptype = 'n' "+
		"OR classid = 'pg_class'::regclass AND objid = refobjid AND objsubid > 0) AND "+usesColumns(t, columns)+" ORDER BY 1 LIMIT 1"))
}

// part is something of a table or beside it that the rebuild drops and restores.
type part struct{ kind, name, drop, create string }

// tablePartsSQL lists the indexes, constraints and triggers of table %[1]s, in the order in which they can be made.
const tablePartsSQL = `SELECT kind, name, dropping, concat_ws('; ', creating, 'COMMENT ON ' || object || ' IS ' || quote_literal(note),
		(SELECT format('ALTER TABLE %%s REPLICA IDENTITY USING INDEX %%I', indrelid::regclass, name) FROM pg_index WHERE indexrelid = id AND indisreplident),
		(SELECT format('ALTER TABLE %%s CLUSTER ON %%I', indrelid::regclass, name) FROM pg_index WHERE indexrelid = id AND indisclustered))
	FROM (SELECT 1 AS step, 'index' AS kind, relname AS name, indexrelid AS id, 'DROP INDEX ' || indexrelid::regclass AS dropping,
		regexp_replace(pg_get_indexdef(indexrelid), ' ON ONLY ', ' ON ') AS creating, 'INDEX ' || indexrelid::regclass AS object, obj_description(indexrelid, 'pg_class') AS note
		FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = %[1]s AND indisvalid
		AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND contype <> 'f')
	UNION ALL SELECT CASE contype WHEN 'f' THEN 3 ELSE 2 END, CASE contype WHEN 'f' THEN 'foreign key' ELSE 'constraint' END, conname,
		CASE contype WHEN 'u' THEN conindid END, format('ALTER TABLE %%s DROP CONSTRAINT %%I', conrelid::regclass, conname),
		format('ALTER TABLE %%s ADD CONSTRAINT %%I %%s', conrelid::regclass, conname, pg_get_constraintdef(oid)),
		format('CONSTRAINT %%I ON %%s', conname, conrelid::regclass), obj_description(oid, 'pg_constraint')
		FROM pg_constraint WHERE contype IN ('u', 'x', 'c', 'f') AND ` + isOfRebuiltTable + ` AND coninhcount = 0
	UNION ALL SELECT 4, 'trigger', tgname, NULL, format('DROP TRIGGER %%I ON %%s', tgname, tgrelid::regclass),
		format('%%s; ALTER TABLE %%s %%s TRIGGER %%I', pg_get_triggerdef(oid), tgrelid::regclass,
			CASE tgenabled WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE' END, tgname),
		format('TRIGGER %%I ON %%s', tgname, tgrelid::regclass), obj_description(oid, 'pg_trigger')
		FROM pg_trigger WHERE tgrelid = %[1]s AND NOT tgisinternal) AS part ORDER BY step, name`

// viewsSQL lists the views whose rows of pg_depend match %[1]s, and those above them. A new view must not get default privileges.
const viewsSQL = `WITH RECURSIVE used(id, depth) AS (
		SELECT ev_class, 1 FROM pg_depend JOIN pg_rewrite r ON classid = 'pg_rewrite'::regclass AND r.oid = objid WHERE %[1]s
		UNION SELECT ev_class, depth + 1 FROM used JOIN pg_depend ON refclassid = 'pg_class'::regclass AND refobjid = id
		JOIN pg_rewrite r ON classid = 'pg_rewrite'::regclass AND r.oid = objid WHERE ev_class <> id AND depth < 100)
	SELECT lower(kind), name, format('DROP %%s %%s', kind, name), concat_ws('; ',
		concat('CREATE ', kind, ' ', relnamespace::regnamespace, '.', quote_ident(relname), ' WITH (' || array_to_string(reloptions, ', ') || ')',
			' AS ', rtrim(pg_get_viewdef(id), ';'), CASE relkind WHEN 'm' THEN ' WITH NO DATA' END),
		(SELECT string_agg(DISTINCT format('REVOKE ALL ON %%s FROM %%s', name, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END), '; ')
			FROM pg_default_acl, aclexplode(defaclacl) WHERE defaclobjtype = 'r' AND pg_get_userbyid(grantee) <> current_user),
		(SELECT string_agg(concat('GRANT ', privilege_type, columns, ' ON ', name, ' TO ', CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
			CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END), '; ')
			FROM (SELECT '', relacl UNION ALL SELECT format(' (%%I)', attname), attacl FROM pg_attribute WHERE attrelid = id) AS lists (columns, list),
			aclexplode(list) WHERE grantee <> relowner AND pg_get_userbyid(grantee) <> current_user),
		'COMMENT ON ' || kind || ' ' || name || ' IS ' || quote_literal(obj_description(id, 'pg_class')),
		(SELECT string_agg(format('COMMENT ON COLUMN %%s.%%I IS ', name, attname) || quote_literal(col_description(id, attnum)), '; ')
			FROM pg_attribute WHERE attrelid = id AND attnum > 0),
		(SELECT string_agg(format('ALTER VIEW %%s ALTER %%I SET DEFAULT %%s', name, attname, pg_get_expr(adbin, adrelid)), '; ')
			FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum WHERE adrelid = id),
		(SELECT string_agg(pg_get_indexdef(indexrelid), '; ') FROM pg_index WHERE indrelid = id),
		(SELECT string_agg(pg_get_triggerdef(t.oid), '; ') FROM pg_trigger t WHERE tgrelid = id),
		(SELECT string_agg(pg_get_ruledef(r.oid), ' ') FROM pg_rewrite r WHERE ev_class = id AND rulename <> '_RETURN'),
		format('ALTER %%s %%s OWNER TO %%s', kind, name, relowner::regrole),
		CASE WHEN relkind = 'm' AND relispopulated THEN 'REFRESH MATERIALIZED VIEW ' || name END)
	FROM (SELECT id, id::regclass::text AS name, max(depth) AS depth FROM used GROUP BY id) AS views JOIN pg_class c ON c.oid = id,
		LATERAL (SELECT CASE relkind WHEN 'm' THEN 'MATERIALIZED VIEW' ELSE 'VIEW' END) AS words (kind)
	WHERE relkind IN ('v', 'm') ORDER BY depth, name`

// lockAndDropParts locks the table exclusively. It returns the dropped parts in the order in which they can be made again.
// The views go before that lock, because a query also locks a view before its table. The other order would be a deadlock.
func lockAndDropParts(ctx context.Context, s sqldb.Session, r *reshaping) ([]part, error) {
	views, err := dropParts(ctx, s, fmt.Sprintf(viewsSQL, r.dependency()))
	if err != nil {
		return nil, err
	}
	if _, err := s.Exec(ctx, "LOCK TABLE "+r.Have.Name.Quoted(quotes)); err != nil {
		return nil, err
	}
	parts, err := dropParts(ctx, s, fmt.Sprintf(tablePartsSQL, regclass(r.Have.Name)))
	for i := range parts {
		parts[i].create = asWritten(parts[i].create)
	}
	return append(parts, views...), err
}

// dropParts drops the parts that a query lists, the last one first.
func dropParts(ctx context.Context, s sqldb.Session, query string) ([]part, error) {
	rows, err := s.Query(ctx, query)
	if err != nil {
		return nil, err
	}
	parts := make([]part, len(rows))
	for i, row := range rows {
		p := &parts[i]
		sqlconn.Scan(row, &p.kind, &p.name, &p.drop, &p.create)
	}
	for _, p := range slices.Backward(parts) {
		if _, err := s.Exec(ctx, p.drop); plugins.ReasonOf(wrapWriteError("", err)) == plugins.ReasonPermission {
			return nil, sqlconn.Fatal("", plugins.ReasonPermission, "make the account a member of its owner's role, or let the owner drop it",
				"the table must be rebuilt, and with it %s %s: %w", p.kind, p.name, err)
		} else if err != nil {
			return nil, err
		}
	}
	return parts, nil
}

func rebuild(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	id := regclass(r.Have.Name)
	refusal, err := sqlconn.FirstValue(s.Query(ctx, "SELECT 'has partitions or inherits' FROM pg_inherits WHERE "+id+" IN (inhrelid, inhparent) "+
		pick.If(r.Design.IsExact, "AND NOT (inhparent = "+id+" AND (SELECT relkind FROM pg_class WHERE oid = inhparent) = 'p') ", "")+
		"UNION ALL SELECT 'hides rows from the account' WHERE row_security_active("+id+")"))
	if err != nil {
		return err
	}
	if refusal != "" {
		return sqlconn.Fatal("", plugins.ReasonSchema, "change the table by hand, or copy its rows into a new one", "weft cannot rebuild a table that %s", refusal)
	}
	return r.Patiently(ctx, func() error {
		return sqldb.WithTransaction(ctx, s, func() error { return rebuildInTransaction(ctx, s, r) })
	})
}

func rebuildInTransaction(ctx context.Context, s sqldb.Session, r *sqldb.Rebuild) error {
	table, old := r.Have.Name.Quoted(quotes), r.Spare.Quoted(quotes)
	if err := r.Confirm(ctx); err != nil {
		return err
	}
	// Tables may share a view, so one is built at a time. The lock of the table keeps its definition, and lets queries pass.
	if err := sqldb.ExecAll(ctx, s, "SELECT pg_advisory_xact_lock(hashtext('weft: rebuild'), 0)", "LOCK TABLE "+table+" IN SHARE UPDATE EXCLUSIVE MODE"); err != nil {
		return err
	}
	reshaping, err := planReshaping(ctx, s, r)
	if err != nil {
		return err
	}
	parts, err := lockAndDropParts(ctx, s, reshaping)
	if err != nil {
		return err
	}
	if r.NeedsOldRows() {
		if err := sqldb.ExecAll(ctx, s, "CREATE UNLOGGED TABLE "+old+" AS TABLE "+table, "ANALYZE "+old); err != nil {
			return err
		}
	}
	if err := reshaping.run(ctx, s); err != nil {
		return err
	}
	if err := r.Fill(ctx, table, old); err != nil {
		return err
	}
	for _, p := range parts {
		if err := r.Restore(ctx, p.kind, p.name, p.create); err != nil {
			return err
		}
	}
	return sqldb.ExecAll(ctx, s, "DROP TABLE IF EXISTS "+old)
}
