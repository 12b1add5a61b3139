package postgresql

import "github.com/weft-hadoop/weft/internal/sql/inventory"

// rulesQuery returns inventory.Rules. It takes the conditions of contentsQuery. In a, a column with a domain has a further row
// for each type below that.
const rulesQuery = `WITH RECURSIVE c AS (SELECT oid, relname::text FROM pg_class WHERE %[1]s AND relkind IN ('r', 'p')),
	a (relname, attname, id, modifier, required) AS (
		SELECT relname, attname::text, atttypid, atttypmod, attnotnull FROM c JOIN pg_attribute ON attrelid = c.oid WHERE attnum > 0 AND NOT attisdropped
		UNION ALL SELECT relname, attname, typbasetype, typtypmod, required OR typnotnull FROM a JOIN pg_type t ON t.oid = id AND typtype = 'd'),
	based AS (SELECT * FROM a WHERE id NOT IN (SELECT oid FROM pg_type WHERE typtype = 'd')),
	actions (code, action) AS (VALUES ('c', 'CASCADE'), ('n', 'SET NULL'), ('d', 'SET DEFAULT'))
SELECT 'columns', relname, attname, format_type(id, modifier) FROM based
UNION ALL SELECT '` + string(inventory.NotNull) + `', relname, attname, '' FROM based WHERE required
UNION ALL SELECT 'checks', relname, conname::text, pg_get_expr(conbin, conrelid) FROM c JOIN pg_constraint ON conrelid = c.oid AND contype = 'c'
UNION ALL ` + keyRulesSQL + `
UNION ALL SELECT '` + string(inventory.KeyRules) + `', relname, (SELECT x.relname::text FROM pg_class x WHERE x.oid = indexrelid), '` + inventory.NullsNotDistinct + `'
	FROM c JOIN pg_index i ON indrelid = c.oid AND indisvalid AND indisunique AND NOT indisprimary WHERE to_jsonb(i) ->> 'indnullsnotdistinct' = 'true'`
