package postgresql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// A staging table takes the place of its target only if weft can show that nothing else is lost:
//
//  1. The two tables are equal in each aspect below.
//  2. Nothing belongs to the target but what these aspects compare.
//  3. The server drops the old table without CASCADE, so no other object needs it, its type or its sequences.

// aspect is something in which a table may differ from its copy.
type aspect struct {
	// why completes a sentence about a table that differs in it.
	why string
	// sql describes table t, without the names that a copy cannot share.
	sql string
}

// privilegesOfC lists the privileges on relation c, in a fixed order.
const privilegesOfC = `ARRAY(SELECT DISTINCT (grantor, grantee, privilege_type, is_grantable)::text
	FROM aclexplode(coalesce(c.relacl, acldefault(CASE c.relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", c.relowner))) ORDER BY 1)`

// aspects are those of each server. Two tables never have the same dependents, so each one that is not known here makes
// them differ. So does a field of a column that a later release adds.
var aspects = []aspect{
	{"it has a parent or children", `ARRAY(SELECT (inhrelid, inhparent)::text FROM pg_inherits WHERE t.oid IN (inhrelid, inhparent) ORDER BY 1)`},
	{"other objects depend on it, such as a view, a trigger, a policy or statistics", `ARRAY(SELECT (classid, objid)::text FROM pg_depend
		WHERE refclassid = 'pg_class'::regclass AND refobjid = t.oid
		AND classid NOT IN ('pg_class'::regclass, 'pg_type'::regclass, 'pg_attrdef'::regclass, 'pg_constraint'::regclass) ORDER BY 1)`},
	{"its owner or its privileges differ from those of a copy", `relowner, relrowsecurity, relforcerowsecurity,
		(SELECT ` + privilegesOfC + ` FROM pg_class c WHERE c.oid = t.oid), (SELECT typacl FROM pg_type WHERE oid = t.reltype)`},
	{"its storage or its options differ from those of a copy", `relkind, relam, reloftype, reloptions, relreplident, relpersistence, reltablespace,
		(SELECT toast.reloptions FROM pg_class toast WHERE toast.oid = t.reltoastrelid)`},
	{"its columns differ from those of a copy", `ARRAY(SELECT (
			to_jsonb(a) - 'attrelid' - 'attnum' - 'attndims' - 'attcacheoff' - 'atthasmissing' - 'attmissingval' - 'attoptions', ` + userOptionsOfColumn + `,
			(SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = t.oid AND adnum = attnum))::text
		FROM pg_attribute a WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)`},
	{"its constraints differ from those of a copy", `ARRAY(SELECT (CASE WHEN contype IN ('c', 'n') THEN conname END, pg_get_constraintdef(k.oid),
			obj_description(k.oid, 'pg_constraint'))::text
		FROM pg_constraint k WHERE conrelid = t.oid ORDER BY 1)`},
	{"its indexes differ from those of a copy", `ARRAY(SELECT (indisunique, indisclustered, indisreplident, (SELECT reltablespace FROM pg_class WHERE oid = indexrelid),
			substring(pg_get_indexdef(indexrelid) FROM ' USING \w+ \(.*'), obj_description(indexrelid, 'pg_class'),
			ARRAY(SELECT attstattarget FROM pg_attribute WHERE attrelid = indexrelid ORDER BY attnum))::text
		FROM pg_index WHERE indrelid = t.oid ORDER BY 1)`},
	{"its comments differ from those of a copy", `obj_description(t.oid, 'pg_class'), obj_description(t.reltype, 'pg_type'),
		ARRAY(SELECT col_description(t.oid, attnum) FROM pg_attribute WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)`},
	{"it has security labels", `ARRAY(SELECT objoid FROM pg_seclabel WHERE classoid = 'pg_class'::regclass AND objoid = t.oid)`},
	{"it belongs to an extension, or needs other objects than a copy", `ARRAY(SELECT DISTINCT (refclassid, refobjid, deptype)::text FROM pg_depend
		WHERE classid = 'pg_class'::regclass AND objid = t.oid AND refobjid <> t.oid ORDER BY 1)`},
}

// identityAspect describes the sequences of identity columns. Other sequences do not count, because a swap moves them.
var identityAspect = aspect{"the sequence of its identity column differs from that of a copy", `ARRAY(SELECT (
		SELECT (seqstart, seqincrement, seqmin, seqmax, seqcache, seqcycle, c.relpersistence, obj_description(c.oid, 'pg_class'), ` + privilegesOfC + `)::text
		FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE seqrelid = pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass)
	FROM pg_attribute WHERE attrelid = t.oid AND attidentity <> '' AND NOT attisdropped ORDER BY attnum)`}

// subscriptionAspect is not in pg_depend.
var subscriptionAspect = aspect{"a subscription writes to it", `ARRAY(SELECT srrelid FROM pg_subscription_rel WHERE srrelid = t.oid)`}

// requireAlike returns a sqldb.UnsafeSwapError if two tables differ in more than their rows and names.
func requireAlike(ctx context.Context, c sqldb.Conn, a, b sqlconn.Table) error {
	server, compared := flavorBehind(c), slices.Clone(aspects)
	if !server.lacksIdentity {
		compared = append(compared, identityAspect)
	}
	if !server.lacksPublications {
		compared = append(compared, subscriptionAspect)
	}
	var counts []string
	for _, one := range compared {
		counts = append(counts, "count(DISTINCT ROW("+one.sql+")::text)")
	}
	forms, err := sqlconn.FirstRow(c.Query(ctx, forEachTable+"SELECT "+strings.Join(counts, ", ")+" FROM pg_class t WHERE t.oid IN ("+regclass(a)+", "+regclass(b)+")"))
	if err != nil {
		return err
	}
	for i, one := range compared {
		if sqlconn.Text(forms[i]) != "1" {
			return &sqldb.UnsafeSwapError{Why: one.why}
		}
	}
	return nil
}

// findInterference is sqldb.System.FindInterference. The bits 4 and 32 of a trigger's type stand for INSERT and TRUNCATE.
func findInterference(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	id := regclass(t)
	return sqlconn.FirstValue(c.Query(ctx, "SELECT 'the trigger ' || tgname FROM pg_trigger WHERE tgrelid = "+id+" AND NOT tgisinternal AND tgtype & 36 <> 0 AND tgenabled IN "+firesInSession+
		" UNION ALL SELECT 'the rule ' || rulename FROM pg_rewrite WHERE ev_class = "+id+" AND ev_type = '3' AND ev_enabled IN "+firesInSession+
		" UNION ALL SELECT 'the child ' || inhrelid::regclass::text FROM pg_inherits JOIN pg_class p ON p.oid = inhparent AND p.relkind = 'r' WHERE inhparent = "+id+
		" UNION ALL SELECT 'row security for this account' WHERE row_security_active("+id+"::oid) LIMIT 1"))
}
