package postgresql

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// These queries run once for each table. LIMIT and OFFSET keep the planner from joining whole catalogs each time.

// typesQuery describes the enums and composite types in the columns of the table c, at any depth of arrays, domains,
// composite types and ranges. Their changes alter the texts of values, and log no row. The version of a label also shows
// one that had another name for a while. Ids below 16384 are those of built-in types.
const typesQuery = `WITH RECURSIVE used (name, id) AS (
		SELECT attname, atttypid FROM pg_attribute WHERE attrelid = c.oid AND atttypid >= 16384
		UNION SELECT name, part.id FROM used,
		LATERAL (SELECT typelem, typbasetype, typrelid FROM pg_type WHERE oid = used.id LIMIT 1) t, LATERAL (VALUES (typelem), (typbasetype)
			UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid
			UNION ALL SELECT rngsubtype FROM pg_range g WHERE rngsubtype >= 16384
				AND used.id IN (rngtypid, (to_jsonb(g)->>'rngmultitypid')::oid)
		) part (id) WHERE part.id >= 16384)
	SELECT json_object_agg(fact || ' in the type of column ' || name, digest) FROM used, LATERAL (
		SELECT 'label ' || e.oid, e.xmin::text FROM pg_enum e WHERE enumtypid = used.id
		UNION ALL SELECT 'composite type ' || used.id, md5(array_agg(atttypid ORDER BY attnum)::text)
			FROM pg_type t JOIN pg_attribute ON attrelid = typrelid WHERE t.oid = used.id AND attnum > 0 HAVING count(*) > 0
	) facts (fact, digest)`

// routeQuery describes one chain of catalog rows by which the publication p has the table c. The publication may list
// the table, a table of which it is a partition, or the schema of either. The server has published all changes while this
// chain has stayed the same. SET SCHEMA updates the row in pg_depend. The query takes the id with which p lists relnamespace.
const routeQuery = `WITH RECURSIVE ancestor (id, height, links) AS (
		SELECT c.oid, 0, ''::text
		UNION ALL SELECT inhparent, height + 1, concat_ws(' ', links, i.xmin) FROM ancestor,
			LATERAL (SELECT inhparent, xmin FROM pg_inherits WHERE inhrelid = id AND c.relispartition LIMIT 1) i)
	SELECT concat(coalesce(byName::text, bySchema), links) FROM (SELECT height, links,
		(SELECT oid FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = id) AS byName,
		(SELECT %s::text || ' ' || d.xmin::text FROM pg_depend d
			WHERE classid = 'pg_class'::regclass AND objid = id AND refclassid = 'pg_namespace'::regclass LIMIT 1) AS bySchema
		FROM ancestor, LATERAL (SELECT relnamespace FROM pg_class WHERE oid = id LIMIT 1) a OFFSET 0) listed
	WHERE byName IS NOT NULL OR bySchema IS NOT NULL ORDER BY byName IS NULL, height DESC LIMIT 1`

// addDependencies sets cdc.TableState.Dependencies, and adds its facts. A new one is no gap: the fact of a new
// column or partition decides that, and a stored mark may have none of them.
func (t *loggedTable) addDependencies(members []member) {
	digests := map[string]string{}
	maps.Copy(digests, members[0].Types)
	for _, m := range members {
		if m.Kind != "p" {
			digests["the link of "+m.Name+" to its publication"] = m.Route
		}
	}
	for name, digest := range digests {
		t.Facts[name] = cdc.Fact{Digest: digest, IsBlank: true}
	}
	values := slices.Sorted(maps.Values(digests)) // a sync goes on after a partition was renamed
	t.Dependencies = fmt.Sprintf("%.12x", sha256.Sum256(fmt.Appendf(nil, "%q", values)))
}
