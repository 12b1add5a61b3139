package postgresql

import "github.com/weft-hadoop/weft/internal/sql/sqlschema"

// The parts of the query that lists the objects of a database. Each returns an address and a schemaRow as JSON. An
// address is "catalog:oid:column", as pg_depend has it. The search path is empty, so the server writes all schemas.
// to_jsonb reads the columns that some releases lack. For attcompression an outer query has a substitute, which is faster.

// schemaTables are the common table expressions of all parts. They leave out the members of extensions, and weft's tables.
const schemaTables = `WITH ns AS (SELECT oid, nspname FROM pg_namespace WHERE oid IN (` + userSchemas + `)),
	implied AS (SELECT classid, objid FROM pg_depend WHERE objid >= 16384 AND objsubid = 0 AND (deptype = 'e' OR deptype = 'i' AND classid <> 'pg_class'::regclass)),
	rel AS (SELECT c.*, c.oid::regclass::text AS name, nspname, format('pg_class:%s:0', c.oid) AS address FROM pg_class c JOIN ns ON ns.oid = relnamespace
		WHERE c.oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm', 'S', 'f') AND relname NOT LIKE '\_weft\_%' AND ('pg_class'::regclass, c.oid) NOT IN (TABLE implied)),
	col AS (SELECT attrelid, attnum, attname, atttypid, atttypmod, attcollation, attnotnull, attgenerated, attstorage, attstattarget, attacl,
			` + userOptionsOfColumn + ` AS attoptions,
			(SELECT (SELECT attcompression::text FROM (SELECT a.*) own) FROM (SELECT '' AS attcompression) older) AS compression, typstorage, typcollation,
			name, relkind, relispartition, relowner, address AS parent, format('%s.%I', name, attname) AS fullname, format('pg_class:%s:%s', attrelid, attnum) AS address
		FROM rel JOIN pg_attribute a ON attrelid = rel.oid JOIN pg_type t ON t.oid = atttypid WHERE attnum > 0 AND NOT attisdropped AND relkind IN ('r', 'p', 'v', 'm')),
	typ AS (SELECT t.*, format_type(t.oid, NULL) AS name, nspname, format('pg_type:%s:0', t.oid) AS address FROM pg_type t JOIN ns ON ns.oid = typnamespace
		WHERE t.oid >= 16384 AND ('pg_type'::regclass, t.oid) NOT IN (TABLE implied)),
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
			rel.relispartition AND contype <> 'n' OR ` + isTemporalKey + ` AS isstandalone
		FROM rel JOIN pg_constraint k ON conrelid = rel.oid WHERE contype <> 't' AND conparentid = 0 AND NOT (rel.relispartition AND coninhcount > 0))
`

// objectQueries list the objects that have an address of their own, in the order in which they are created.
var objectQueries = []string{
	`SELECT format('pg_namespace:%s:0', oid), json_build_object('kind', 'schema', 'name', quote_ident(nspname), 'schema', nspname,
		'create', format('CREATE SCHEMA IF NOT EXISTS %I', nspname),
		'drop', concat((SELECT 'DROP TABLE ' || string_agg(c.oid::regclass::text, ', ') || '; ' FROM pg_class c
			WHERE relname >= '_weft_' AND relname < '_wefu' AND relname LIKE '\_weft\_%' AND relkind = 'r' AND relnamespace = ns.oid), format('DROP SCHEMA %I', nspname)))
	FROM ns WHERE ('pg_namespace'::regclass, oid) NOT IN (TABLE implied)`,

	`SELECT format('pg_extension:%s:0', oid), json_build_object('kind', 'extension', 'name', quote_ident(extname), 'definition', extnamespace::regnamespace,
		'create', format('CREATE EXTENSION %I SCHEMA %s', extname, extnamespace::regnamespace), 'drop', format('DROP EXTENSION %I', extname), 'holdsData', extconfig IS NOT NULL,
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

	// The setting "validation" checks the rows. A constraint that the source has not validated could refuse its rows.
	`SELECT format('pg_constraint:%s:0', k.oid), json_build_object('kind', 'domain constraint', 'name', format('%I on %s', conname, name), 'of', address,
		'actsOnRows', true, 'due', CASE WHEN NOT convalidated THEN 'cutover' END, 'drop', format('ALTER DOMAIN %s DROP CONSTRAINT %I', name, conname),
		'create', format('ALTER DOMAIN %s ADD CONSTRAINT %I CHECK (%s) NOT VALID', name, conname, pg_get_expr(conbin, 0)))
	FROM typ JOIN pg_constraint k ON contypid = typ.oid AND contype = 'c'`,

	`SELECT address, json_build_object('kind', 'table', 'role', 'part', 'name', name, 'schema', nspname, 'bare', relname,
		'of', (SELECT format('pg_class:%s:0', inhparent) FROM pg_inherits WHERE inhrelid = oid AND relispartition),
		'definition', concat_ws(' ', 'TABLE', pg_get_expr(relpartbound, oid),
			CASE relkind WHEN 'p' THEN 'PARTITION BY ' || pg_get_partkeydef(oid) END))
	FROM rel WHERE relkind IN ('r', 'p')`,

	`SELECT address, json_build_object('kind', 'column', 'role', 'part', 'name', fullname, 'of', parent, 'position', attnum,
		'alterNotNull', CASE WHEN attnotnull AND NOT relispartition THEN format('ALTER TABLE %s ALTER %I ', name, attname) END,
		'definition', concat(format_type(atttypid, atttypmod), CASE WHEN attcollation <> typcollation THEN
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
		'role', CASE WHEN contype = 'n' THEN 'prerequisite' WHEN NOT isstandalone THEN 'part' END,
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

	// These kinds are only named. The reader's session knows its publication.
	`SELECT format('%s:%s:0', class, id), json_build_object('kind', o.type, 'name', o.identity, 'schema', (SELECT nspname FROM ns WHERE quote_ident(nspname) = o.schema),
		'refusal', '` + notCopied + `')
	FROM (SELECT 'pg_class'::regclass, oid FROM rel WHERE relkind = 'f' UNION ALL SELECT 'pg_type', oid FROM typ WHERE typtype IN ('b', 'p')
		UNION ALL SELECT tableoid, oid FROM pg_operator UNION ALL SELECT tableoid, oid FROM pg_opclass UNION ALL SELECT tableoid, oid FROM pg_opfamily
		UNION ALL SELECT tableoid, oid FROM pg_cast UNION ALL SELECT tableoid, oid FROM pg_conversion UNION ALL SELECT tableoid, oid FROM pg_language
		UNION ALL SELECT tableoid, oid FROM pg_transform UNION ALL SELECT tableoid, oid FROM pg_am
		UNION ALL SELECT tableoid, oid FROM pg_ts_config UNION ALL SELECT tableoid, oid FROM pg_ts_dict
		UNION ALL SELECT tableoid, oid FROM pg_ts_parser UNION ALL SELECT tableoid, oid FROM pg_ts_template
		UNION ALL SELECT tableoid, oid FROM pg_foreign_data_wrapper UNION ALL SELECT tableoid, oid FROM pg_foreign_server UNION ALL SELECT 'pg_user_mapping', umid FROM pg_user_mappings
		UNION ALL SELECT tableoid, oid FROM pg_publication WHERE pubname NOT IN ('weft', 'weft_all') AND pubname IS DISTINCT FROM current_setting('weft.publication', true)
		UNION ALL SELECT 'pg_subscription', s.oid FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid AND datname = current_database()) other (class, id),
	LATERAL (SELECT * FROM pg_identify_object(class, id, 0) WHERE id >= 16384 AND (class, id) NOT IN (TABLE implied) OFFSET 0) o WHERE o.identity IS NOT NULL`,

	// The contents of large objects are not compared, so their definition equals no other.
	`SELECT '', json_build_object('kind', '` + sqlschema.KindLargeObjects + `', 'name', 'of the database', 'definition', random()::text,
		'refusal', 'weft does not copy or compare them, because their contents are in no log that it reads')
	WHERE EXISTS (SELECT FROM pg_largeobject_metadata)`,

	// A setting with a dot in its name is an application's, and may be a secret. So only the digest of its value is read.
	// The statement finds the name of the target's database by itself.
	`SELECT '', json_build_object('kind', 'database setting', 'name', concat(name, ' for ' || nullif(setrole, 0)::regrole), 'definition', md5(entry),
		'refusal', concat('` + notCopied + `', CASE WHEN name LIKE '%.%' THEN '. Its value may be a secret: \drds in psql shows it' END),
		'create', CASE WHEN strpos(command, '$weft$') = 0 THEN 'DO $weft$BEGIN EXECUTE ' || command || '; END$weft$' END)
	FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase AND datname = current_database(), unnest(setconfig) entry,
		split_part(entry, '=', 1) name, substr(entry, length(name) + 2) value,
		format('%L || quote_ident(current_database()) || %L', concat('ALTER ', 'ROLE ' || nullif(setrole, 0)::regrole || ' IN ', 'DATABASE '),
			format(' SET %I = %s', name, CASE WHEN name LIKE '%.%' THEN '''<value>'''
				WHEN name !~ '^(search_path|temp_tablespaces|.*_preload_libraries)$' THEN quote_literal(value) WHEN value IN ('', '""') THEN '''''' ELSE value END)) command`,

	`SELECT '', json_build_object('kind', kind, 'name', name, 'definition', definition, 'of', parent, 'refusal', '` + notCopied + `') FROM (
		SELECT 'security labels', 'of provider ' || provider, count(*)::text, NULL FROM pg_seclabel GROUP BY provider
		UNION ALL SELECT 'tablespace', format('%I of %s', spcname, name), '', address FROM pg_tablespace s
			JOIN (SELECT reltablespace, name, address FROM rel UNION ALL SELECT reltablespace, fullname, address FROM idx) r ON s.oid = reltablespace) other (kind, name, definition, parent)`,

	`SELECT '', json_build_object('kind', kind, 'name', quote_ident(name), 'role', 'prerequisite') FROM (SELECT '` + kindRole + `', rolname FROM pg_roles
		UNION ALL SELECT '` + kindMembership + `', rolname FROM pg_roles WHERE pg_has_role(oid, 'USAGE')
		UNION ALL SELECT '` + kindExtensionFiles + `', name FROM pg_available_extensions) other (kind, name)`,
}

// optionList writes the column reloptions for WITH and SET.
const optionList = `(SELECT string_agg(format('%I=%L', option_name, option_value), ', ') FROM pg_options_to_table(reloptions))`

// dependenciesQuery has no JSON: its second column is the kind of a dependency, and the address of what is needed.
const dependenciesQuery = `SELECT format('%s:%s:%s', classid::regclass, objid, objsubid), format('%s%s:%s:%s', deptype, refclassid::regclass, refobjid, refobjsubid)
	FROM pg_depend WHERE objid >= 16384 AND (refobjid >= 16384 OR refclassid = 'pg_namespace'::regclass)`

// placeQuery returns sqlschema.Listing.Origin, and a schema for the records. All jobs of an account find the same one.
const placeQuery = `SELECT (SELECT datname || ' ' || oid FROM pg_database WHERE datname = current_database()), coalesce(
	(SELECT min(nspname::text) FROM pg_class c JOIN ns ON ns.oid = relnamespace
		WHERE relname = '` + recordTable + `' AND has_schema_privilege(ns.oid, 'USAGE') AND has_table_privilege(c.oid, 'DELETE')),
	(SELECT nspname::text FROM ns WHERE nspname = 'public' AND has_schema_privilege(oid, 'CREATE')))`
