package postgresql

// The parts of the query that lists the objects of a database. Each returns an address and a schemaRow as JSON. An
// address is "catalog:oid:column", as pg_depend has it. The search path is empty, so the server writes all schemas.
// to_jsonb reads the columns that some releases lack. For attcompression an outer query has a substitute, which is faster.

// schemaTables are the common table expressions of all parts. They leave out the members of extensions, and weft's tables.
const schemaTables = `WITH ns AS (SELECT oid, nspname FROM pg_namespace WHERE oid IN (` + userSchemas + `)),
	implied AS (SELECT classid, objid FROM pg_depend WHERE objid >= 16384 AND objsubid = 0 AND (deptype = 'e' OR deptype = 'i' AND classid <> 'pg_class'::regclass)),
	rel AS (SELECT c.*, c.oid::regclass::text AS name, nspname, format('pg_class:%s:0', c.oid) AS address, ` + hasNoValues + ` AS isbare FROM pg_class c JOIN ns ON ns.oid = relnamespace
		WHERE c.oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'S', 'f') AND relname NOT LIKE '\_weft\_%' AND ('pg_class'::regclass, c.oid) NOT IN (TABLE implied)),
	col AS (SELECT attrelid, attnum, attname, atttypid, atttypmod, attcollation, attnotnull, attgenerated, attstorage, attstattarget, attacl,
			` + userOptionsOfColumn + ` AS attoptions,
			(SELECT (SELECT attcompression::text FROM (SELECT a.*) own) FROM (SELECT '' AS attcompression) older) AS compression, typstorage, typcollation,
			` + hasLateType + ` AS islate,
			name, relkind, relispartition, relowner, address AS parent, format('%s.%I', name, attname) AS fullname, format('pg_class:%s:%s', attrelid, attnum) AS address
		FROM rel JOIN pg_attribute a ON attrelid = rel.oid JOIN pg_type t ON t.oid = atttypid WHERE attnum > 0 AND NOT attisdropped AND relkind IN ('r', 'p', 'v', 'm')),
	typ AS (SELECT t.*, format_type(t.oid, NULL) AS name, nspname, format('pg_type:%s:0', t.oid) AS address FROM pg_type t JOIN ns ON ns.oid = typnamespace
		WHERE t.oid >= 16384 AND typisdefined AND ('pg_type'::regclass, t.oid) NOT IN (TABLE implied)),
	proc AS (SELECT p.*, p.oid::regprocedure::text AS name, nspname, format('pg_proc:%s:0', p.oid) AS address FROM pg_proc p JOIN ns ON ns.oid = pronamespace
		WHERE p.oid >= 16384 AND ('pg_proc'::regclass, p.oid) NOT IN (TABLE implied)),
	seq AS (SELECT rel.*, seqincrement, seqstart, seqmin, seqmax, seqcycle, format_type(seqtypid, NULL) AS type, deptype, refobjid, refobjsubid,
			format('INCREMENT %s MINVALUE %s MAXVALUE %s START %s CACHE %s %sCYCLE', seqincrement, seqmin, seqmax, seqstart, seqcache, CASE WHEN NOT seqcycle THEN 'NO ' END) AS options
		FROM rel JOIN pg_sequence ON seqrelid = rel.oid
		LEFT JOIN pg_depend ON (classid, objid, refclassid) = ('pg_class'::regclass, rel.oid, 'pg_class'::regclass) AND deptype IN ('a', 'i')),
	idx AS (SELECT x.*, i.relname AS indexname, i.relispartition AS isattached, i.reltablespace, indexrelid::regclass::text AS fullname,
			rel.name, rel.relkind, rel.relispartition, rel.address AS parent, format('pg_class:%s:0', indexrelid) AS address
		FROM rel JOIN pg_index x ON indrelid = rel.oid JOIN pg_class i ON i.oid = indexrelid WHERE indisvalid OR i.relkind = 'I'),
	con AS (SELECT k.*, rel.name, rel.address AS parent, pg_get_constraintdef(k.oid) AS text,
			(rel.relispartition OR isbare OR relkind = 'f') AND contype <> 'n' OR contype = 'n' AND NOT convalidated OR ` + isTemporalKey + ` AS isstandalone
		FROM rel JOIN pg_constraint k ON conrelid = rel.oid WHERE contype <> 't' AND conparentid = 0 AND NOT (rel.relispartition AND coninhcount > 0))
`

// hasNoValues is a condition that the table c has no column, or only generated ones. It gets no run.
// The first subquery decides for most tables, and saves the slow to_jsonb.
const hasNoValues = `(c.relkind = 'r'
	AND NOT EXISTS (SELECT FROM pg_attribute v WHERE v.attrelid = c.oid AND v.attnum > 0 AND NOT v.attisdropped AND NOT v.atthasdef OFFSET 0)
	AND NOT EXISTS (SELECT FROM pg_attribute v WHERE v.attrelid = c.oid AND v.attnum > 0 AND NOT v.attisdropped
	AND CASE WHEN v.atthasdef THEN coalesce(to_jsonb(v) ->> 'attgenerated', '') = '' ELSE true END OFFSET 0))`

// hasLateType is a condition that the values of the type t name objects, or are rows of a table. Those may not exist yet,
// and a rebuild would replace them. So the mirror has such a column as text, and the cut-over converts it.
const hasLateType = `CASE WHEN t.oid < 16384 THEN t.typname ~ '^_?reg(?!config|dictionary)'
	ELSE EXISTS (SELECT FROM pg_type e JOIN pg_class r ON r.oid = e.typrelid WHERE e.oid IN (t.oid, t.typelem) AND r.relkind <> 'c') END`

// columnList declares the columns of the relation rel.
const columnList = `(SELECT string_agg(concat(quote_ident(attname), ' ', format_type(atttypid, atttypmod),
		(SELECT ' OPTIONS (' || string_agg(format('%I %L', option_name, option_value), ', ') || ')' FROM pg_options_to_table(attfdwoptions)),
		(SELECT format(' COLLATE %s.%I', collnamespace::regnamespace, collname) FROM pg_collation c WHERE c.oid = attcollation AND collname <> 'default'),
		CASE attgenerated WHEN '' THEN ' DEFAULT ' || expression ELSE ' GENERATED ALWAYS AS (' || expression || CASE attgenerated WHEN 's' THEN ') STORED' ELSE ')' END END,
		CASE WHEN attnotnull THEN ' NOT NULL' END), ', ' ORDER BY attnum)
	FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum), pg_get_expr(adbin, adrelid) expression
	WHERE attrelid = rel.oid AND attnum > 0 AND NOT attisdropped)`

// needsSuperuser and needsDatabaseOwner are prerequisites as JSON.
const (
	needsSuperuser     = `json_build_object('kind', '` + kindAuthority + `', 'name', 'a superuser')`
	needsDatabaseOwner = `json_build_object('kind', '` + kindAuthority + `', 'name', 'the owner of the database')`
)

// objectQueries list the objects that have an address of their own, in the order in which they are created.
var objectQueries = []string{
	`SELECT format('pg_namespace:%s:0', oid), json_build_object('kind', 'schema', 'name', quote_ident(nspname), 'schema', nspname,
		'create', format('CREATE SCHEMA IF NOT EXISTS %I', nspname),
		'drop', concat((SELECT 'DROP TABLE ' || string_agg(c.oid::regclass::text, ', ') || '; ' FROM pg_class c
			WHERE relname >= '_weft_' AND relname < '_wefu' AND relname LIKE '\_weft\_%' AND relkind = 'r' AND relnamespace = ns.oid), format('DROP SCHEMA %I', nspname)))
	FROM ns WHERE ('pg_namespace'::regclass, oid) NOT IN (TABLE implied)`,

	`SELECT format('pg_extension:%s:0', oid), json_build_object('kind', 'extension', 'name', quote_ident(extname), 'definition', extnamespace::regnamespace,
		'create', format('CREATE EXTENSION %I SCHEMA %s', extname, extnamespace::regnamespace), 'drop', format('DROP EXTENSION %I', extname), 'holdsData', extconfig IS NOT NULL,
		'memo', to_json(extconfig::regclass[])::text,
		'detail', CASE WHEN extrelocatable THEN format('ALTER EXTENSION %I SET SCHEMA %s', extname, extnamespace::regnamespace) END,
		'prerequisites', json_build_array(json_build_object('kind', '` + kindExtensionFiles + `', 'name', quote_ident(extname))))
	FROM pg_extension WHERE oid >= 16384`,

	`SELECT format('pg_collation:%s:0', c.oid), json_build_object('kind', 'collation', 'name', name, 'schema', nspname, 'bare', collname, 'keyword', 'COLLATION',
		'create', format('CREATE COLLATION %s (%s)', name, concat_ws(', ',
			'provider = ' || CASE collprovider WHEN 'i' THEN 'icu' WHEN 'b' THEN 'builtin' ELSE 'libc' END, 'deterministic = ' || collisdeterministic,
			CASE WHEN collprovider = 'c' THEN format('lc_collate = %L, lc_ctype = %L', collcollate, collctype)
				ELSE format('locale = %L', coalesce(more ->> 'colllocale', more ->> 'colliculocale', collcollate::text)) END,
			'rules = ' || quote_literal(more ->> 'collicurules'))))
	FROM pg_collation c JOIN ns ON ns.oid = collnamespace, to_jsonb(c) more, format('%I.%I', nspname, collname) name
	WHERE c.oid >= 16384 AND ('pg_collation'::regclass, c.oid) NOT IN (TABLE implied)`,

	`SELECT address, json_build_object('kind', '` + kindEnum + `', 'name', name, 'schema', nspname, 'bare', typname, 'keyword', 'TYPE',
		'create', format('CREATE TYPE %s AS ENUM (%s)', name, labels), 'detail', coalesce(members, '[]'), 'memo', members)
	FROM typ, LATERAL (SELECT string_agg(quote_literal(enumlabel), ', ' ORDER BY enumsortorder) AS labels,
		json_agg(json_build_object('id', e.oid::text, 'name', quote_literal(enumlabel)) ORDER BY enumsortorder)::text AS members FROM pg_enum e WHERE enumtypid = typ.oid) e
	WHERE typtype = 'e'`,

	`SELECT address, json_build_object('kind', 'domain', 'name', name, 'schema', nspname, 'bare', typname, 'keyword', 'DOMAIN',
		'create', concat('CREATE DOMAIN ', name, ' AS ', format_type(typbasetype, typtypmod),
			(SELECT format(' COLLATE %s.%I', collnamespace::regnamespace, collname) FROM pg_collation c
				WHERE c.oid = typ.typcollation AND c.oid <> (SELECT b.typcollation FROM pg_type b WHERE b.oid = typ.typbasetype))))
	FROM typ WHERE typtype = 'd'`,

	`SELECT address, json_build_object('kind', '` + kindComposite + `', 'name', name, 'schema', nspname, 'bare', typname, 'keyword', 'TYPE',
		'create', format('CREATE TYPE %s AS (%s)', name, fields), 'detail', coalesce(members, '[]'), 'memo', members)
	FROM typ, LATERAL (SELECT string_agg(format('%I %s', attname, declared), ', ' ORDER BY attnum) AS fields,
		json_agg(json_build_object('id', attrelid || '.' || attnum, 'name', quote_ident(attname), 'type', declared) ORDER BY attnum)::text AS members
		FROM pg_attribute, concat(format_type(atttypid, atttypmod), (SELECT format(' COLLATE %s.%I', collnamespace::regnamespace, collname) FROM pg_collation c
			WHERE c.oid = attcollation AND c.oid <> (SELECT b.typcollation FROM pg_type b WHERE b.oid = atttypid))) declared
		WHERE attrelid = typrelid AND attnum > 0 AND NOT attisdropped) a
	WHERE typtype = 'c'`,

	// The constructors and the multirange of a range that is set aside would keep their names from the new one.
	`SELECT address, json_build_object('kind', 'range type', 'name', name, 'schema', nspname, 'bare', typname, 'keyword', 'TYPE',
		'refusal', CASE WHEN rngcanonical <> 0 THEN 'weft does not copy a range type with a canonical function' END,
		'create', format('CREATE TYPE %s AS RANGE (%s)', name, concat_ws(', ', 'subtype = ' || format_type(rngsubtype, NULL),
			'multirange_type_name = ' || format_type(multirange, NULL), 'subtype_diff = ' || nullif(rngsubdiff, 0)::regproc,
			(SELECT format('subtype_opclass = %s.%I', opcnamespace::regnamespace, opcname) FROM pg_opclass o WHERE o.oid = rngsubopc AND NOT opcdefault),
			(SELECT format('collation = %s.%I', collnamespace::regnamespace, collname) FROM pg_collation c
				WHERE c.oid = rngcollation AND c.oid <> (SELECT b.typcollation FROM pg_type b WHERE b.oid = rngsubtype)))),
		'beforeSetAside', concat_ws('; ', (SELECT string_agg(format('ALTER FUNCTION %s RENAME TO %s%s', objid::regprocedure, '` + setAsidePrefix + `', objid), '; ') FROM pg_depend
				WHERE refclassid = 'pg_type'::regclass AND refobjid IN (typ.oid, multirange) AND classid = 'pg_proc'::regclass AND deptype = 'i'),
			'ALTER TYPE ' || format_type(multirange, NULL) || ' RENAME TO ` + setAsidePrefix + `' || multirange))
	FROM typ JOIN pg_range r ON rngtypid = typ.oid, LATERAL (SELECT (to_jsonb(r) ->> 'rngmultitypid')::oid AS multirange) m`,

	`SELECT address, json_build_object('kind', 'sequence', 'name', name, 'schema', nspname, 'holdsData', true, 'keyword', 'SEQUENCE',
		'create', format('CREATE %sSEQUENCE %s AS %s %s', CASE relpersistence WHEN 'u' THEN 'UNLOGGED ' END, name, type, options),
		'detail', json_build_object('name', name, 'options', format('AS %s %s', type, options), 'min', seqmin, 'max', seqmax, 'isUnlogged', relpersistence = 'u')::text)
	FROM seq WHERE deptype IS DISTINCT FROM 'i'`,

	`SELECT address, json_build_object('kind', CASE prokind WHEN 'p' THEN 'procedure' ELSE 'function' END, 'name', name, 'schema', nspname, 'bare', proname, 'keyword', 'ROUTINE',
		'create', rtrim(pg_get_functiondef(oid), E'\n'),
		'detail', json_build_object('signature', concat(prokind, pg_get_function_identity_arguments(oid), pg_get_function_result(oid)), 'defaults', pronargdefaults,
			'indexes', CASE provolatile WHEN 'i' THEN ARRAY(SELECT objid::regclass::text FROM pg_depend JOIN pg_class i ON i.oid = objid AND relkind = 'i'
				WHERE (refclassid, refobjid, classid) = ('pg_proc'::regclass, proc.oid, 'pg_class'::regclass)) END)::text)
	FROM proc WHERE prokind <> 'a'`,

	`SELECT address, json_build_object('kind', 'aggregate', 'name', name, 'schema', nspname, 'bare', proname, 'keyword', 'ROUTINE',
		'create', format('CREATE AGGREGATE %I.%I(%s) (%s)', nspname, proname, coalesce(nullif(pg_get_function_arguments(oid), ''), '*'), concat_ws(', ',
			'SFUNC = ' || aggtransfn, 'STYPE = ' || format_type(aggtranstype, NULL), 'SSPACE = ' || nullif(aggtransspace, 0), 'INITCOND = ' || quote_literal(agginitval),
			'FINALFUNC = ' || nullif(aggfinalfn, 0)::regproc, CASE WHEN aggfinalextra THEN 'FINALFUNC_EXTRA' END,
			'FINALFUNC_MODIFY = ' || CASE aggfinalmodify WHEN 'r' THEN 'READ_ONLY' WHEN 's' THEN 'SHAREABLE' ELSE 'READ_WRITE' END,
			'COMBINEFUNC = ' || nullif(aggcombinefn, 0)::regproc, 'SERIALFUNC = ' || nullif(aggserialfn, 0)::regproc, 'DESERIALFUNC = ' || nullif(aggdeserialfn, 0)::regproc,
			'MSFUNC = ' || nullif(aggmtransfn, 0)::regproc, 'MINVFUNC = ' || nullif(aggminvtransfn, 0)::regproc, 'MSTYPE = ' || format_type(nullif(aggmtranstype, 0), NULL),
			'MSSPACE = ' || nullif(aggmtransspace, 0), 'MINITCOND = ' || quote_literal(aggminitval),
			'MFINALFUNC = ' || nullif(aggmfinalfn, 0)::regproc, CASE WHEN aggmfinalextra THEN 'MFINALFUNC_EXTRA' END,
			'MFINALFUNC_MODIFY = ' || CASE aggmfinalmodify WHEN 'r' THEN 'READ_ONLY' WHEN 's' THEN 'SHAREABLE' ELSE 'READ_WRITE' END,
			(SELECT format('SORTOP = OPERATOR(%s.%s)', oprnamespace::regnamespace, oprname) FROM pg_operator o WHERE o.oid = aggsortop),
			'PARALLEL = ' || CASE proparallel WHEN 's' THEN 'SAFE' WHEN 'r' THEN 'RESTRICTED' ELSE 'UNSAFE' END, CASE aggkind WHEN 'h' THEN 'HYPOTHETICAL' END)))
	FROM proc JOIN pg_aggregate ON aggfnoid = proc.oid`,

	// The setting "validation" checks the rows. A constraint that the source has not validated could refuse its rows. So could
	// one that reads another table. But the server cannot validate a domain that is in use within another type.
	`SELECT format('pg_constraint:%s:0', k.oid), json_build_object('kind', 'domain constraint', 'name', format('%I on %s', conname, name), 'of', address,
		'due', CASE WHEN NOT convalidated THEN 'cutover' WHEN EXISTS (SELECT FROM pg_depend JOIN proc ON proc.oid = refobjid AND provolatile <> 'i'
				WHERE (classid, objid, refclassid) = (k.tableoid, k.oid, 'pg_proc'::regclass))
			AND NOT EXISTS (SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE atttypid = typarray OR atttypid = typ.oid AND relkind = 'c') THEN 'after' END,
		'actsOnRows', true, 'drop', format('ALTER DOMAIN %s DROP CONSTRAINT %I', name, conname),
		'create', format('ALTER DOMAIN %s ADD CONSTRAINT %I CHECK (%s) NOT VALID', name, conname, pg_get_expr(conbin, 0)))
	FROM typ JOIN pg_constraint k ON contypid = typ.oid AND contype = 'c'`,

	`SELECT address, json_build_object('kind', 'table', 'role', 'part', 'name', name, 'schema', nspname, 'bare', relname,
		'of', (SELECT format('pg_class:%s:0', inhparent) FROM pg_inherits WHERE inhrelid = oid AND relispartition),
		'definition', concat_ws(' ', 'TABLE', pg_get_expr(relpartbound, oid),
			CASE relkind WHEN 'p' THEN 'PARTITION BY ' || pg_get_partkeydef(oid) END))
	FROM rel WHERE relkind IN ('r', 'p') AND NOT isbare`,

	// A migration may give such a table its first column, and its run must then create it. The detail says that it has rows.
	`SELECT address, json_build_object('kind', '` + kindBareTable + `', 'name', name, 'schema', nspname, 'due', 'cutover', 'keyword', 'TABLE', 'ignoresRows', true,
		'create', format('CREATE TABLE %s (%s)', name, ` + columnList + `),
		'refusal', CASE WHEN NOT has_table_privilege(oid, 'SELECT') THEN 'the account may not read it' END,
		'detail', CASE WHEN has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE') AND pg_relation_size(oid) > 0 THEN 'rows' END)
	FROM rel WHERE isbare`,

	`SELECT address, json_build_object('kind', 'foreign table', 'name', name, 'schema', nspname, 'due', 'after', 'keyword', 'FOREIGN TABLE',
		'refusal', CASE WHEN EXISTS (SELECT FROM pg_inherits WHERE inhrelid = rel.oid) THEN 'weft does not copy a foreign table that is a part of another table' END,
		'create', concat(format('CREATE FOREIGN TABLE %s (%s) SERVER %I', name, ` + columnList + `, srvname),
			(SELECT ' OPTIONS (' || string_agg(format('%I %L', option_name, option_value), ', ' ORDER BY option_name) || ')' FROM pg_options_to_table(ftoptions))))
	FROM rel JOIN pg_foreign_table ON ftrelid = rel.oid JOIN pg_foreign_server s ON s.oid = ftserver`,

	`SELECT address, json_build_object('kind', 'column', 'role', 'part', 'name', fullname, 'of', parent, 'position', attnum,
		'alterNotNull', CASE WHEN attnotnull AND NOT relispartition
			AND (attrelid, attnum) NOT IN (SELECT conrelid, conkey[1] FROM con WHERE contype = 'n' AND isstandalone) THEN format('ALTER TABLE %s ALTER %I ', name, attname) END,
		'definition', concat(CASE WHEN islate THEN 'text' ELSE format_type(atttypid, atttypmod) END, CASE WHEN attcollation <> typcollation THEN
			(SELECT format(' COLLATE %s.%I', collnamespace::regnamespace, collname) FROM pg_collation c WHERE c.oid = attcollation) END))
	FROM col WHERE relkind IN ('r', 'p')`,

	// The definitions of table parts have only the necessary parentheses, because a restore changes the others.
	`SELECT format('pg_attrdef:%s:0', d.oid), json_build_object('kind', CASE attgenerated WHEN '' THEN 'default' ELSE 'generated column' END, 'role', 'part', 'name', fullname,
		'of', address, 'actsOnRows', true, 'definition', concat(pg_get_expr(adbin, adrelid, true), CASE attgenerated WHEN 'v' THEN ' VIRTUAL' END),
		'create', CASE attgenerated WHEN '' THEN format('ALTER TABLE %s ALTER %I SET DEFAULT %s', name, attname, pg_get_expr(adbin, adrelid)) END,
		'drop', format('ALTER TABLE %s ALTER %I DROP %s', name, attname, CASE attgenerated WHEN '' THEN 'DEFAULT' ELSE 'EXPRESSION' END))
	FROM col JOIN pg_attrdef d ON (adrelid, adnum) = (attrelid, attnum) WHERE relkind IN ('r', 'p') AND NOT relispartition`,

	`SELECT address, json_build_object('kind', 'identity sequence', 'role', 'part', 'name', name, 'of', format('pg_class:%s:%s', refobjid, refobjsubid),
		'actsOnRows', true, 'definition', CASE attidentity WHEN 'a' THEN 'GENERATED ALWAYS' ELSE 'GENERATED BY DEFAULT' END,
		'drop', format('ALTER TABLE %s ALTER %I DROP IDENTITY', attrelid::regclass, attname))
	FROM seq JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid) WHERE deptype = 'i'`,

	// The run of a table does not make the constraints of a single partition, nor foreign keys with a period.
	`SELECT format('pg_constraint:%s:0', oid), json_build_object('kind', 'constraint', 'name', format('%I on %s', conname, name), 'of', parent, 'due', 'cutover',
		'role', CASE WHEN isstandalone THEN NULL WHEN contype = 'n' THEN 'prerequisite' ELSE 'part' END,
		'definition', CASE WHEN isstandalone OR contype IN ('p', 'u', 'f') THEN text ELSE pg_get_constraintdef(oid, true) END,
		'create', format('ALTER TABLE %s ADD CONSTRAINT %I %s', name, conname, text), 'drop', format('ALTER TABLE %s DROP CONSTRAINT %I', name, conname))
	FROM con`,

	`SELECT address, json_build_object('kind', 'view', 'name', name, 'schema', nspname, 'due', 'after', 'keyword', 'VIEW',
		'create', concat('CREATE VIEW ', name, ' WITH (' || ` + optionList + ` || ')', E' AS\n', rtrim(pg_get_viewdef(oid), ';')),
		'detail', (SELECT string_agg(format('%I %s %s,', attname, format_type(atttypid, atttypmod), (SELECT collname FROM pg_collation c WHERE c.oid = attcollation)), '' ORDER BY attnum)
			FROM pg_attribute WHERE attrelid = rel.oid AND attnum > 0))
	FROM rel WHERE relkind = 'v'`,

	`SELECT address, json_build_object('kind', '` + kindMaterialized + `', 'name', name, 'schema', nspname, 'due', 'after', 'keyword', 'MATERIALIZED VIEW', 'holdsData', relispopulated,
		'create', concat('CREATE MATERIALIZED VIEW ', name, (SELECT format(' USING %I', amname) FROM pg_am a WHERE a.oid = relam AND amname <> 'heap'),
			E' AS\n', rtrim(pg_get_viewdef(oid), ';'), ' WITH NO DATA'))
	FROM rel WHERE relkind = 'm'`,

	`SELECT address, json_build_object('kind', 'index', 'name', fullname, 'keyword', 'INDEX', 'of', coalesce('pg_constraint:' || k.oid || ':0', idx.parent),
		'role', CASE WHEN NOT own THEN 'part' END, 'due', CASE WHEN indisunique AND relkind <> 'm' THEN 'cutover' ELSE 'after' END,
		'definition', CASE WHEN own THEN pg_get_indexdef(indexrelid) WHEN isattached THEN '' ELSE pg_get_indexdef(indexrelid, 0, true) END,
		'create', CASE WHEN relkind = 'p' THEN regexp_replace(pg_get_indexdef(indexrelid), ' ON ONLY ', ' ON ') ELSE pg_get_indexdef(indexrelid) END)
	FROM idx LEFT JOIN con k ON conindid = indexrelid AND contype <> 'f', LATERAL (SELECT relkind = 'm' OR relispartition AND NOT isattached AS own) o WHERE isstandalone IS NOT TRUE`,

	`SELECT format('pg_statistic_ext:%s:0', s.oid), json_build_object('kind', 'statistics object', 'name', fullname, 'of', address, 'due', 'after', 'keyword', 'STATISTICS',
		'create', concat(pg_get_statisticsobjdef(s.oid), '; ALTER STATISTICS ' || fullname || ' SET STATISTICS ' || nullif(to_jsonb(s) ->> 'stxstattarget', '-1')))
	FROM rel JOIN pg_statistic_ext s ON stxrelid = rel.oid, format('%s.%I', stxnamespace::regnamespace, stxname) fullname`,

	`SELECT format('pg_trigger:%s:0', t.oid), json_build_object('kind', 'trigger', 'name', format('%I on %s', tgname, name), 'of', address, 'due', 'cutover', 'keyword', 'TRIGGER',
		'create', pg_get_triggerdef(t.oid))
	FROM rel JOIN pg_trigger t ON tgrelid = rel.oid WHERE NOT tgisinternal AND coalesce(to_jsonb(t) ->> 'tgparentid', '0') = '0'`,

	`SELECT format('pg_rewrite:%s:0', r.oid), json_build_object('kind', 'rule', 'name', format('%I on %s', rulename, name), 'of', address, 'due', 'cutover', 'keyword', 'RULE',
		'create', rtrim(pg_get_ruledef(r.oid), ';'))
	FROM rel JOIN pg_rewrite r ON ev_class = rel.oid WHERE rulename <> '_RETURN'`,

	`SELECT format('pg_policy:%s:0', p.oid), json_build_object('kind', 'policy', 'name', format('%I on %s', polname, name), 'of', address, 'due', 'cutover', 'keyword', 'POLICY',
		'prerequisites', (SELECT json_agg(json_build_object('kind', '` + kindRole + `', 'name', r::regrole)) FROM unnest(polroles) r WHERE r <> 0),
		'create', concat(format('CREATE POLICY %I ON %s AS ', polname, name), CASE WHEN polpermissive THEN 'PERMISSIVE' ELSE 'RESTRICTIVE' END,
			' FOR ', CASE polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' ELSE 'ALL' END,
			' TO ', (SELECT string_agg(CASE r WHEN 0 THEN 'PUBLIC' ELSE r::regrole::text END, ', ') FROM unnest(polroles) r),
			' USING (' || pg_get_expr(polqual, polrelid) || ')', ' WITH CHECK (' || pg_get_expr(polwithcheck, polrelid) || ')'))
	FROM rel JOIN pg_policy p ON polrelid = rel.oid`,

	`SELECT format('pg_event_trigger:%s:0', oid), json_build_object('kind', '` + kindEventTrigger + `', 'name', quote_ident(evtname), 'due', 'cutover', 'keyword', 'EVENT TRIGGER',
		'create', concat(format('CREATE EVENT TRIGGER %I ON %I', evtname, evtevent), (SELECT ' WHEN TAG IN (' || string_agg(quote_literal(tag), ', ') || ')' FROM unnest(evttags) tag),
			' EXECUTE FUNCTION ', evtfoid::regprocedure,
			format('; ALTER EVENT TRIGGER %I ', evtname) || CASE evtenabled WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' WHEN 'A' THEN 'ENABLE ALWAYS' END))
	FROM pg_event_trigger WHERE ('pg_event_trigger'::regclass, oid) NOT IN (TABLE implied)`,
}

// optionList writes the column reloptions for WITH and SET.
const optionList = `(SELECT string_agg(format('%I=%L', option_name, option_value), ', ') FROM pg_options_to_table(reloptions))`

// dependenciesQuery has no JSON: its second column is the kind of a dependency, and the address of what is needed.
const dependenciesQuery = `SELECT format('%s:%s:%s', classid::regclass, objid, objsubid), format('%s%s:%s:%s', deptype, refclassid::regclass, refobjid, refobjsubid)
	FROM pg_depend WHERE objid >= 16384 AND (refobjid >= 16384 OR refclassid = 'pg_namespace'::regclass)`

// placeQuery returns sqlschema.Listing.Origin, a schema for the records, and the names for advice. All jobs of an account
// find the same schema.
const placeQuery = `SELECT (SELECT datname || ' ' || oid FROM pg_database WHERE datname = current_database()), json_build_object(
	'owner', (SELECT datdba::regrole FROM pg_database WHERE datname = current_database()),
	'account', quote_ident(current_user), 'database', quote_ident(current_database()), 'superusers', ARRAY(SELECT quote_ident(rolname) FROM pg_roles WHERE rolsuper), 'home', coalesce(
	(SELECT min(nspname::text) FROM pg_class c JOIN ns ON ns.oid = relnamespace
		WHERE relname = '` + recordTable + `' AND has_schema_privilege(ns.oid, 'USAGE') AND has_table_privilege(c.oid, 'DELETE')),
	(SELECT nspname::text FROM ns WHERE nspname = 'public' AND has_schema_privilege(oid, 'CREATE'))))`
