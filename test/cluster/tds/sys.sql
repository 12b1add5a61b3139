-- The part of SQL Server's catalogue and functions that weft uses, on the catalogue of PostgreSQL.
-- rules.py keeps the declared types in comments. The comment of a role is its password.
CREATE SCHEMA sys;
CREATE SCHEMA dbo;
SET search_path = sys;

CREATE COLLATION "Latin1_General_BIN2" FROM "C";
CREATE COLLATION "Chinese_PRC_BIN2" FROM "C";
CREATE COLLATION "Chinese_Taiwan_Stroke_BIN2" FROM "C";
CREATE COLLATION "Japanese_BIN2" FROM "C";
CREATE COLLATION "Korean_Wansung_BIN2" FROM "C";
CREATE COLLATION "SQL_Latin1_General_Pref_CP850_CI_AS" FROM "C";
CREATE COLLATION "SQL_MixDiction_CP1253_CS_AS" FROM "C";
CREATE COLLATION "SQL_AltDiction2_CP1253_CS_AS" FROM "C";
CREATE COLLATION "Latin1_General_100_BIN2_UTF8" FROM "C";
CREATE COLLATION "Latin1_General_CI_AI" (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
CREATE SEQUENCE rowversion;
CREATE TABLE databases AS SELECT current_database()::text AS name, 0 AS snapshot_isolation_state;

CREATE TABLE types (name text PRIMARY KEY, user_type_id int);
INSERT INTO types VALUES ('image', 34), ('text', 35), ('uniqueidentifier', 36), ('date', 40), ('time', 41), ('datetime2', 42),
  ('datetimeoffset', 43), ('tinyint', 48), ('smallint', 52), ('int', 56), ('smalldatetime', 58), ('real', 59), ('money', 60),
  ('datetime', 61), ('float', 62), ('sql_variant', 98), ('ntext', 99), ('bit', 104), ('decimal', 106), ('numeric', 108),
  ('smallmoney', 122), ('bigint', 127), ('hierarchyid', 128), ('geometry', 129), ('geography', 130), ('varbinary', 165),
  ('varchar', 167), ('binary', 173), ('char', 175), ('timestamp', 189), ('nvarchar', 231), ('nchar', 239), ('xml', 241);

-- A bit of the catalogue can be compared with a number.
CREATE FUNCTION is_bit(boolean, int) RETURNS boolean IMMUTABLE RETURN $1::int = $2;
CREATE OPERATOR = (LEFTARG = boolean, RIGHTARG = int, FUNCTION = is_bit);

CREATE VIEW objects AS SELECT oid AS object_id, relname::text AS name, relnamespace AS schema_id,
  (CASE relkind WHEN 'r' THEN 'U' ELSE 'V' END)::char(2) AS type, 0::oid AS parent_object_id,
  (relnamespace::regnamespace::text IN ('sys', 'pg_catalog', 'information_schema'))::int AS is_ms_shipped FROM pg_class WHERE relkind IN ('r', 'v')
  UNION ALL SELECT oid, conname, connamespace, 'C', conrelid, 0 FROM pg_constraint WHERE contype = 'c'
  UNION ALL SELECT t.oid, tgname, relnamespace, 'TR', tgrelid, 0 FROM pg_trigger t JOIN pg_class c ON c.oid = tgrelid
    WHERE NOT tgisinternal AND tgname <> 'ignore_dup_key';

CREATE VIEW columns AS SELECT attrelid AS object_id, attnum AS column_id, attname::text AS name, note, user_type_id,
  CASE WHEN user_type_id IN (128, 129, 130) THEN 240 ELSE user_type_id END AS system_type_id,
  (note->>'bytes')::int AS max_length, (note->>'precision')::int AS precision, (note->>'scale')::int AS scale,
  NOT attnotnull AS is_nullable, attidentity <> '' AS is_identity, attgenerated <> '' AS is_computed, false AS is_sparse,
  CASE WHEN note->>'default' IS NULL THEN 0 ELSE attrelid::bigint * 2000 + attnum END AS default_object_id,
  (SELECT replace(collname, 'default', 'Latin1_General_BIN2') FROM pg_collation WHERE oid = attcollation AND user_type_id <> 98) AS collation_name
  FROM pg_attribute, jsonb_in(textout(col_description(attrelid, attnum))) note,
    LATERAL (SELECT user_type_id FROM types WHERE name = note->>'name' LIMIT 1) t
  WHERE attnum > 0 AND NOT attisdropped;

-- A column of a view gets the declared type of the table's column with its name.
CREATE PROCEDURE declare_view(v regclass) LANGUAGE plpgsql AS $$ BEGIN
  EXECUTE (SELECT string_agg(format('COMMENT ON COLUMN %s.%I IS %L', v, name, note), ';') FROM pg_rewrite r JOIN pg_depend ON objid = r.oid
    JOIN sys.columns ON object_id = refobjid AND column_id = refobjsubid JOIN pg_attribute ON attrelid = v AND attname = name WHERE ev_class = v);
END $$;

CREATE VIEW computed_columns AS SELECT object_id, column_id, name, note->>'computed' AS definition, true AS is_persisted FROM columns WHERE is_computed;
-- An account that may not alter a table lacks VIEW DEFINITION on it.
CREATE VIEW default_constraints AS SELECT adrelid::bigint * 2000 + adnum AS object_id, 'default ' || adnum AS name,
  CASE WHEN has_table_privilege(adrelid, 'TRUNCATE') THEN col_description(adrelid, adnum)::json->>'default' END AS definition FROM pg_attrdef;
CREATE VIEW check_constraints AS SELECT oid AS parent_object_id, definition, 0 AS is_disabled
  FROM pg_class, json_array_elements_text(obj_description(oid, 'pg_class')::json->'checks') definition;
CREATE FUNCTION action(code "char") RETURNS text IMMUTABLE
  RETURN CASE code WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET_NULL' WHEN 'd' THEN 'SET_DEFAULT' ELSE 'NO_ACTION' END;
CREATE VIEW foreign_keys AS SELECT oid AS object_id, conname::text AS name, conrelid AS parent_object_id, confrelid AS referenced_object_id, 0 AS is_disabled,
  NOT convalidated AS is_not_trusted, action(confdeltype) AS delete_referential_action_desc, action(confupdtype) AS update_referential_action_desc
  FROM pg_constraint WHERE contype = 'f';
CREATE VIEW foreign_key_columns AS SELECT oid AS constraint_object_id, k.* FROM pg_constraint,
  unnest(conkey, confkey) WITH ORDINALITY k (parent_column_id, referenced_column_id, constraint_column_id) WHERE contype = 'f';
-- Only a superuser has VIEW DEFINITION on the database.
CREATE FUNCTION sees_definitions() RETURNS boolean STABLE RETURN (SELECT rolsuper FROM pg_roles WHERE rolname = current_user);
CREATE VIEW security_predicates AS SELECT oid AS object_id, polrelid AS target_object_id, (polqual IS NULL)::int AS predicate_type
  FROM pg_policy WHERE sees_definitions();
CREATE VIEW security_policies AS SELECT p.oid AS object_id, relrowsecurity::int AS is_enabled
  FROM pg_policy p JOIN pg_class c ON c.oid = polrelid WHERE sees_definitions();

-- switch_key disables, enables or checks a foreign key. A disabled key is dropped, and only its session can bring it back.
CREATE PROCEDURE switch_key(t regclass, key text, action text) LANGUAGE plpgsql AS $$
  DECLARE setting text = 'tds.key' || md5(t::text || key);
  BEGIN
    PERFORM set_config(setting, pg_get_constraintdef(oid), false) FROM pg_constraint WHERE conrelid = t AND conname = key;
    EXECUTE format('ALTER TABLE %s ' || CASE action WHEN 'NOCHECK' THEN 'DROP CONSTRAINT %I' WHEN 'WITH CHECK CHECK' THEN 'VALIDATE CONSTRAINT %I'
      ELSE 'ADD CONSTRAINT %I %s NOT VALID' END, t, key, current_setting(setting));
  END $$;

CREATE TABLE extended_properties (class int, major_id oid, minor_id int, name text, value text, PRIMARY KEY (major_id, minor_id, name));
CREATE FUNCTION sp_addextendedproperty(name text, value text, text, s text, text, t text, text = NULL, c text = NULL) RETURNS bool SECURITY DEFINER LANGUAGE sql AS $$
  INSERT INTO sys.extended_properties SELECT 1, id, coalesce((SELECT attnum FROM pg_attribute WHERE attrelid = id AND attname = c), 0), name, value
    FROM CAST(format('%I.%I', s, t) AS regclass) id RETURNING true $$;

CREATE FUNCTION sp_dropextendedproperty(text, text, s text, text, t text, text = NULL, c text = NULL) RETURNS bool SECURITY DEFINER LANGUAGE sql AS $$
  DELETE FROM sys.extended_properties WHERE name = $1 AND major_id = format('%I.%I', s, t)::regclass
    AND minor_id = coalesce((SELECT attnum FROM pg_attribute WHERE attrelid = major_id AND attname = c), 0) RETURNING true $$;

CREATE TABLE masked_columns (object_id oid, name text);
CREATE TABLE database_permissions (class int, major_id oid, minor_id int);

-- is_needed says that a default, an index or a constraint depends on a column. SQL Server then keeps it and its type.
CREATE FUNCTION is_needed(t regclass, col text) RETURNS bool STABLE RETURN EXISTS (SELECT FROM pg_depend JOIN pg_attribute
  ON attrelid = refobjid AND attnum = refobjsubid WHERE attrelid = t AND attname = col AND deptype <> 'i' AND classid <> 'pg_rewrite'::regclass);
CREATE PROCEDURE drop_column(t regclass, col text) SECURITY DEFINER LANGUAGE plpgsql AS $$ BEGIN
  IF sys.is_needed(t, col) THEN
    RAISE 'One or more objects access column %.', col;
  END IF;
  DELETE FROM sys.extended_properties USING pg_attribute WHERE major_id = t AND attrelid = t AND attname = col AND minor_id = attnum;
  EXECUTE format('ALTER TABLE %s DROP %I', t, col);
END $$;
CREATE PROCEDURE drop_index(t regclass, dropped text) LANGUAGE plpgsql AS $$ BEGIN
  EXECUTE (SELECT 'DROP INDEX ' || index_id::regclass FROM sys.indexes WHERE object_id = t AND name = dropped);
END $$;

-- change_column changes the declaration of a column, which is given by its name or its number.
CREATE PROCEDURE change_column(t regclass, col text, facts jsonb, action text) LANGUAGE plpgsql AS $$ BEGIN
  IF EXISTS (SELECT FROM sys.columns WHERE object_id = t AND name = col AND (note->>'name' <> facts->>'name' AND sys.is_needed(t, col)
      OR default_object_id <> 0 AND action LIKE 'SET DEFAULT%')) THEN
    RAISE 'One or more objects access column %.', col;
  END IF;
  EXECUTE (SELECT format('ALTER TABLE %s ALTER %I %s; COMMENT ON COLUMN %1$s.%2$I IS %4$L', t, name, action, note || facts) FROM sys.columns
    WHERE object_id = t AND col IN (name, 'default ' || column_id));
END $$;

CREATE VIEW triggers AS SELECT tgname::text AS name, tgrelid AS parent_id, 0 AS is_disabled
  FROM pg_trigger WHERE NOT tgisinternal AND tgname <> 'ignore_dup_key';

-- The translation turns "a IS NOT NULL" into "NOT a IS NULL", which the filter of an index may not have in SQL Server.
CREATE FUNCTION filter_text(text) RETURNS text LANGUAGE sql
  RETURN regexp_replace($1, '\(NOT \("?([^"()]+)"? IS NULL\)\)', '([\1] IS NOT NULL)', 'g');

-- The name of an index in PostgreSQL has a number after a slash, because it must be unique in the schema.
CREATE VIEW indexes AS SELECT (SELECT split_part(relname, '/', 1) FROM pg_class WHERE oid = indexrelid) AS name, indrelid AS object_id, indexrelid AS index_id, indisunique AS is_unique, indisprimary AS is_primary_key,
  EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND contype = 'u') AS is_unique_constraint,
  CASE WHEN indisprimary AND obj_description(indrelid, 'pg_class')::json->>'heap' = 'false' THEN 1 ELSE 2 END AS type,
  indpred IS NOT NULL AS has_filter, filter_text(pg_get_expr(indpred, indrelid)) AS filter_definition, 0 AS is_disabled, 0 AS is_hypothetical,
  EXISTS (SELECT FROM pg_trigger WHERE tgrelid = indrelid AND tgname = 'ignore_dup_key') AS ignore_dup_key FROM pg_index;
CREATE VIEW index_columns AS SELECT indrelid AS object_id, indexrelid AS index_id, column_id, key_ordinal, false AS is_included_column,
  (SELECT count(*) FROM pg_attribute WHERE attrelid = indrelid AND attnum = column_id
    AND attname = obj_description(indrelid, 'pg_class')::json->>'partitioned_by') AS partition_ordinal,
  indoption[key_ordinal - 1] & 1 = 1 AS is_descending_key FROM pg_index, unnest(indkey) WITH ORDINALITY k (column_id, key_ordinal);

CREATE FUNCTION count_rows(t regclass, OUT n int) STABLE SECURITY DEFINER LANGUAGE plpgsql AS $$
  BEGIN EXECUTE 'SELECT count(*) FROM ' || t INTO n; END $$;
CREATE VIEW partitions AS SELECT oid AS object_id, 1 AS index_id, count_rows(oid) AS rows FROM pg_class WHERE relkind = 'r';

CREATE FUNCTION ignore_dup_key() RETURNS trigger LANGUAGE plpgsql AS $$
  DECLARE there bool;
  BEGIN
    EXECUTE format('SELECT true FROM %s WHERE %s = ($1).%2$s', TG_RELID::regclass, TG_ARGV[0]) INTO there USING NEW;
    RETURN CASE WHEN there THEN NULL ELSE NEW END;
  END $$;

CREATE FUNCTION unbracket(name text) RETURNS text IMMUTABLE STRICT RETURN (
  SELECT string_agg(quote_ident(coalesce(replace(m[1], ']]', ']'), m[2])), '.') FROM regexp_matches(name, '\[((?:[^]]|]])*)]|([^.[]+)', 'g') m);
CREATE FUNCTION quotename(name text) RETURNS text IMMUTABLE RETURN '[' || replace(name, ']', ']]') || ']';
CREATE FUNCTION object_id(name text) RETURNS oid STABLE RETURN to_regclass(unbracket(replace(name, 'tempdb..#', 'pg_temp.')));
CREATE FUNCTION object_definition(id bigint) RETURNS text STABLE RETURN 'CREATE VIEW v AS' || pg_get_viewdef(id::oid);
CREATE FUNCTION dm_sql_referencing_entities(name text, text) RETURNS TABLE (referencing_id oid) STABLE LANGUAGE sql AS $$
  SELECT DISTINCT ev_class FROM pg_rewrite r JOIN pg_depend ON objid = r.oid WHERE refobjid = sys.object_id(name) AND ev_class <> refobjid $$;
CREATE FUNCTION sp_refreshview(name text) RETURNS regclass RETURN unbracket(name)::regclass;
CREATE FUNCTION objectproperty(oid, text) RETURNS int IMMUTABLE RETURN 0;
CREATE FUNCTION schema_id(name text) RETURNS oid STABLE RETURN to_regnamespace(quote_ident(name));
CREATE FUNCTION schema_name() RETURNS text IMMUTABLE RETURN 'dbo';
CREATE FUNCTION schema_name(id oid) RETURNS text STABLE RETURN (SELECT nspname FROM pg_namespace WHERE oid = id);
CREATE FUNCTION db_name() RETURNS text STABLE RETURN current_database();
CREATE FUNCTION db_id() RETURNS int IMMUTABLE RETURN 5;
CREATE FUNCTION suser_sname() RETURNS text STABLE RETURN current_user;
CREATE FUNCTION type_name(id int) RETURNS text STABLE RETURN (SELECT name FROM types WHERE user_type_id = id);
CREATE FUNCTION columnproperty(oid, text, text) RETURNS int IMMUTABLE RETURN 0;
CREATE FUNCTION collationproperty(name text, text) RETURNS int IMMUTABLE STRICT
  RETURN CASE WHEN name LIKE '%UTF8' THEN 65001 WHEN name LIKE 'Chinese%' THEN 936 ELSE 1252 END;
CREATE FUNCTION serverproperty(name text) RETURNS text STABLE
  RETURN CASE name WHEN 'ProductVersion' THEN current_setting('tds.version') WHEN 'EngineEdition' THEN '3' END;
CREATE FUNCTION databasepropertyex(text, name text) RETURNS text STABLE
  RETURN CASE name WHEN 'Collation' THEN 'Latin1_General_BIN2' WHEN 'Updateability' THEN current_setting('tds.updateability') END;

CREATE FUNCTION identity_of(name text) RETURNS pg_sequence STABLE
  RETURN (SELECT s FROM pg_sequence s JOIN pg_depend ON objid = seqrelid AND deptype = 'i' WHERE refobjid = object_id(name));
CREATE FUNCTION ident_seed(name text) RETURNS bigint STABLE RETURN (identity_of(name)).seqstart;
CREATE FUNCTION ident_incr(name text) RETURNS bigint STABLE RETURN (identity_of(name)).seqincrement;

CREATE FUNCTION ident_current(name text) RETURNS bigint STABLE SECURITY DEFINER
  RETURN coalesce(pg_sequence_last_value((identity_of(name)).seqrelid), ident_seed(name));
CREATE FUNCTION checkident(name text, last bigint) RETURNS bigint RETURN setval((identity_of(name)).seqrelid, last);
CREATE FUNCTION last_number(regclass) RETURNS bigint SECURITY DEFINER RETURN pg_sequence_last_value($1);
CREATE VIEW identity_columns AS SELECT refobjid AS object_id, refobjsubid AS column_id, seqstart AS seed_value, seqincrement AS increment_value,
  last_number(seqrelid) AS last_value FROM pg_sequence JOIN pg_depend ON objid = seqrelid AND deptype = 'i';

CREATE FUNCTION has_perms_by_name(name text, class text, permission text) RETURNS int STABLE RETURN CASE class
  WHEN 'OBJECT' THEN has_table_privilege(object_id(name), replace(permission, 'ALTER', 'TRUNCATE'))
  WHEN 'SCHEMA' THEN has_schema_privilege((parse_ident(unbracket(name)))[1], 'CREATE')
  WHEN 'DATABASE' THEN has_database_privilege((parse_ident(unbracket(name)))[1], 'CREATE')
    AND (permission <> 'VIEW DEFINITION' OR sees_definitions()) END::int;
CREATE FUNCTION has_perms_by_name(name text, text, permission text, part text, text) RETURNS int STABLE
  RETURN has_column_privilege(object_id(name), part, permission)::int;

-- Different values have different bytes here too, but not those of SQL Server.
CREATE FUNCTION bytes_of(anyelement) RETURNS bytea STRICT LANGUAGE sql AS 'SELECT record_send(ROW($1))';
CREATE OPERATOR + (LEFTARG = bytea, RIGHTARG = bytea, FUNCTION = byteacat);

CREATE FUNCTION sysdatetimeoffset() RETURNS timestamptz STABLE RETURN now();
CREATE FUNCTION datetime(t timestamp) RETURNS timestamp IMMUTABLE
  RETURN date_trunc('minute', t) + round(extract(second FROM t) * 300) / 300 * interval '1 second';
CREATE FUNCTION switchoffset(t timestamptz, zone interval) RETURNS timestamp IMMUTABLE RETURN t AT TIME ZONE zone;
CREATE FUNCTION styled(v bytea, style int) RETURNS text RETURN CASE style WHEN 1 THEN '0x' WHEN 2 THEN '' END || upper(encode(v, 'hex'));
CREATE FUNCTION styled(v time, style int) RETURNS text RETURN to_char(v, CASE style WHEN 121 THEN 'HH24:MI:SS.US0' END);
CREATE FUNCTION sql_variant_property(v text, text) RETURNS text
  RETURN CASE WHEN v ~ '^\d\d:\d\d:\d\d$' THEN 'time' WHEN starts_with(v, '\x') THEN 'varbinary' ELSE 'nvarchar' END;
CREATE FUNCTION datalength(v text) RETURNS int RETURN CASE WHEN starts_with(v, '\x') THEN length(v) / 2 - 1 ELSE 2 * length(v) END;
CREATE FUNCTION datalength(v bytea) RETURNS int RETURN length(v);
CREATE FUNCTION datalength(v xml) RETURNS int RETURN datalength(v::text);
CREATE FUNCTION styled(v timestamp, style int) RETURNS text
  RETURN to_char(v, CASE style WHEN 23 THEN 'YYYY-MM-DD' WHEN 121 THEN 'YYYY-MM-DD HH24:MI:SS.US0' END);

-- An application lock is an advisory lock on the hash of its name.
CREATE TABLE lock_names (name text PRIMARY KEY);
CREATE VIEW dm_tran_locks AS SELECT name, pid AS request_session_id, 'APPLICATION' AS resource_type, db_id() AS resource_database_id,
  'GRANT' AS request_status, '0:[' || left(name, 32) || ']:(' || to_hex(hashtext(name)) || ')' AS resource_description
  FROM pg_locks JOIN lock_names ON objid = hashtext(name)::oid WHERE locktype = 'advisory' AND granted;
CREATE FUNCTION sp_getapplock(resource text, text, text, int) RETURNS bool SECURITY DEFINER LANGUAGE sql AS $$
  INSERT INTO sys.lock_names VALUES (resource) ON CONFLICT DO NOTHING; SELECT pg_try_advisory_lock(0, hashtext(resource)) $$;
CREATE FUNCTION sp_releaseapplock(resource text, text) RETURNS bool RETURN pg_advisory_unlock(0, hashtext(resource));
CREATE FUNCTION applock_mode(text, resource text, text) RETURNS text
  RETURN coalesce((SELECT 'Exclusive' FROM dm_tran_locks WHERE name = resource AND request_session_id = pg_backend_pid()), 'NoLock');
CREATE FUNCTION applock_test(text, resource text, text, text) RETURNS int
  RETURN coalesce((SELECT 0 FROM dm_tran_locks WHERE name = resource AND request_session_id <> pg_backend_pid()), 1);

GRANT USAGE ON SCHEMA sys, dbo TO PUBLIC;
GRANT SELECT ON ALL TABLES IN SCHEMA sys TO PUBLIC;
GRANT USAGE ON rowversion TO PUBLIC;
