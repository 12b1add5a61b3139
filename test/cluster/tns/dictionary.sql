-- The part of Oracle's data dictionary that tests need, and functions that orafce lacks.
CREATE SCHEMA "SYS";
CREATE EXTENSION orafce SCHEMA public;
SET search_path = "SYS";

CREATE VIEW "DUAL" AS SELECT 'X'::text AS "DUMMY";
CREATE TABLE "ALL_SYNONYMS" ("OWNER" text, "SYNONYM_NAME" text, "TABLE_OWNER" text, "TABLE_NAME" text, "DB_LINK" text);
CREATE TABLE "ALL_EXTERNAL_TABLES" ("OWNER" text, "TABLE_NAME" text);
CREATE VIEW "ALL_USERS" AS SELECT nspname AS "USERNAME", CASE WHEN nspname LIKE 'USER%' THEN 'N' ELSE 'Y' END AS "ORACLE_MAINTAINED" FROM pg_namespace;
CREATE VIEW "PRODUCT_COMPONENT_VERSION" AS SELECT 'Oracle Database'::text AS "PRODUCT", current_setting('ora.version') AS "VERSION";
CREATE VIEW "SESSION_PRIVS" AS SELECT 'CREATE TABLE'::text AS "PRIVILEGE" WHERE has_schema_privilege(current_user, 'CREATE');

CREATE VIEW visible AS
SELECT c.oid, nspname AS "OWNER", relname AS "TABLE_NAME", relkind, reltuples, relfilenode
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE relkind IN ('r', 'v') AND (nspname, relname) NOT IN (SELECT "OWNER", "SYNONYM_NAME" FROM "ALL_SYNONYMS")
  AND has_table_privilege(c.oid, 'SELECT, INSERT, UPDATE, DELETE');

-- Tests list partitions here. They have no rows of their own.
CREATE TABLE partitions (owner text, name text, object_id bigint, data_object_id bigint);

CREATE VIEW "ALL_OBJECTS" AS
SELECT "OWNER", "TABLE_NAME" AS "OBJECT_NAME", CASE relkind WHEN 'r' THEN 'TABLE' ELSE 'VIEW' END AS "OBJECT_TYPE",
  oid::bigint AS "OBJECT_ID", nullif(relfilenode::bigint, 0) AS "DATA_OBJECT_ID", 'N'::text AS "GENERATED"
FROM visible
UNION ALL SELECT owner, name, 'TABLE PARTITION', object_id, data_object_id, 'N' FROM partitions;

-- Server.Declare fills this table.
CREATE TABLE facts (owner text, name text, fact text, value text);
CREATE FUNCTION fact(text, text, text) RETURNS text STABLE RETURN (SELECT value FROM facts WHERE (owner, name, fact) = ($1, $2, $3));
CREATE VIEW "ALL_POLICIES" AS SELECT owner AS "OBJECT_OWNER", name AS "OBJECT_NAME", value AS "ENABLE",
  CASE fact WHEN 'POLICY' THEN 'YES' ELSE 'NO' END AS "SEL" FROM facts WHERE fact IN ('POLICY', 'WRITE_POLICY');
CREATE VIEW "ALL_MVIEW_LOGS" AS SELECT owner AS "LOG_OWNER", name AS "MASTER" FROM facts WHERE fact = 'MVIEW_LOG';
CREATE VIEW "ALL_TAB_PARTITIONS" AS SELECT owner AS "TABLE_OWNER", name AS "TABLE_NAME", value AS "COMPRESS_FOR" FROM facts WHERE fact = 'PARTITION';
CREATE VIEW "ALL_TAB_SUBPARTITIONS" AS SELECT owner AS "TABLE_OWNER", name AS "TABLE_NAME", value AS "COMPRESS_FOR" FROM facts WHERE fact = 'SUBPARTITION';

CREATE VIEW "ALL_TABLES" AS
SELECT "OWNER", "TABLE_NAME", coalesce(fact("OWNER", "TABLE_NAME", 'NUM_ROWS')::bigint, nullif(reltuples::bigint, -1)) AS "NUM_ROWS",
  fact("OWNER", "TABLE_NAME", 'TABLE') AS "COMPRESS_FOR", NULL::text AS "IOT_TYPE", 'N'::text AS "TEMPORARY",
  'USERS'::text AS "TABLESPACE_NAME", NULL::int AS "AVG_ROW_LEN", 'NO'::text AS "DROPPED", 'N'::text AS "SECONDARY", 'NO'::text AS "NESTED",
  coalesce(obj_description(oid, 'pg_class'), 'DISABLED') AS "ROW_MOVEMENT"
FROM visible WHERE relkind = 'r';

CREATE VIEW "ALL_VIEWS" AS SELECT "OWNER", "TABLE_NAME" AS "VIEW_NAME", pg_get_viewdef(oid) AS "TEXT" FROM visible WHERE relkind = 'v';
CREATE TABLE "ALL_MVIEWS" ("OWNER" text, "CONTAINER_NAME" text, "MVIEW_NAME" text, "QUERY" text);

CREATE VIEW "ALL_TAB_COLS" AS
SELECT "OWNER", "TABLE_NAME", attname AS "COLUMN_NAME", attnum AS "COLUMN_ID", attnum AS "INTERNAL_COLUMN_ID",
  coalesce(d->>'type', CASE WHEN atttypid IN (20, 23, 1700) THEN 'NUMBER' WHEN atttypid = 1114 THEN 'DATE' ELSE 'VARCHAR2' END) AS "DATA_TYPE",
  coalesce((d->>'bytes')::int, 4000) AS "DATA_LENGTH", coalesce((d->>'length')::int, 0) AS "CHAR_LENGTH", d->>'unit' AS "CHAR_USED",
  (d->>'precision')::int AS "DATA_PRECISION", (d->>'scale')::int AS "DATA_SCALE",
  CASE WHEN attnotnull THEN 'N' ELSE 'Y' END AS "NULLABLE", length(d->>'default') AS "DEFAULT_LENGTH", d->>'default' AS "DATA_DEFAULT",
  CASE attgenerated WHEN '' THEN 'NO' ELSE 'YES' END AS "VIRTUAL_COLUMN", 'NO'::text AS "HIDDEN_COLUMN", coalesce(d->>'on_null', 'NO') AS "DEFAULT_ON_NULL"
FROM visible JOIN pg_attribute ON attrelid = oid AND attnum > 0 AND NOT attisdropped, CAST(col_description(oid, attnum) AS jsonb) d;
COMMENT ON COLUMN "ALL_TAB_COLS"."DATA_DEFAULT" IS '{"type": "LONG"}';

CREATE TABLE comments (relation regclass, name text, comment text, PRIMARY KEY (relation, name));
CREATE VIEW "ALL_TAB_COMMENTS" AS SELECT "OWNER", "TABLE_NAME", comment AS "COMMENTS" FROM visible LEFT JOIN comments ON relation = oid AND name = '';
CREATE VIEW "ALL_COL_COMMENTS" AS SELECT "OWNER", "TABLE_NAME", name AS "COLUMN_NAME", comment AS "COMMENTS" FROM visible JOIN comments ON relation = oid
  JOIN pg_attribute ON attrelid = oid AND attname = name WHERE comment IS NOT NULL;

CREATE VIEW "ALL_SEQUENCES" AS
SELECT schemaname AS "SEQUENCE_OWNER", sequencename AS "SEQUENCE_NAME", increment_by AS "INCREMENT_BY",
  coalesce(last_value + increment_by, start_value) AS "LAST_NUMBER" FROM pg_sequences;
CREATE VIEW "ALL_TAB_IDENTITY_COLS" AS
SELECT "OWNER", "TABLE_NAME", split_part("DATA_DEFAULT", '"', 2) AS "SEQUENCE_NAME",
  CASE "DATA_DEFAULT" WHEN '"ISEQ$$_1".nextval' THEN 'ALWAYS' ELSE 'BY DEFAULT' END AS "GENERATION_TYPE"
FROM "ALL_TAB_COLS" WHERE "DATA_DEFAULT" LIKE '"ISEQ$$%';

CREATE FUNCTION name_of(oid) RETURNS text STABLE RETURN (SELECT relname FROM pg_class WHERE oid = $1);

CREATE VIEW "ALL_INDEXES" AS
SELECT "OWNER", name_of(indexrelid) AS "INDEX_NAME", "OWNER" AS "TABLE_OWNER", "TABLE_NAME", 'VALID'::text AS "STATUS",
  coalesce(fact("OWNER", "TABLE_NAME", 'INDEX_TYPE'), CASE WHEN indexprs IS NULL THEN 'NORMAL' ELSE 'FUNCTION-BASED NORMAL' END) AS "INDEX_TYPE",
  fact("OWNER", "TABLE_NAME", 'CLUSTERING_FACTOR')::bigint AS "CLUSTERING_FACTOR",
  CASE WHEN indisunique THEN 'UNIQUE' ELSE 'NONUNIQUE' END AS "UNIQUENESS"
FROM visible JOIN pg_index ON indrelid = oid;

CREATE VIEW "ALL_IND_COLUMNS" AS
SELECT "OWNER" AS "INDEX_OWNER", name_of(indexrelid) AS "INDEX_NAME", "OWNER" AS "TABLE_OWNER", "TABLE_NAME", attname AS "COLUMN_NAME", attnum AS "COLUMN_POSITION"
FROM visible JOIN pg_index ON indrelid = oid JOIN pg_attribute ON attrelid = indexrelid;

CREATE VIEW "ALL_CONSTRAINTS" AS
SELECT "OWNER", "TABLE_NAME", conname::text AS "CONSTRAINT_NAME",
  CASE confdeltype WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'a' THEN 'NO ACTION' END AS "DELETE_RULE",
  translate(contype::text, 'pucf', 'PUCR') AS "CONSTRAINT_TYPE",
  CASE WHEN EXISTS (SELECT FROM pg_trigger WHERE tgconstraint = c.oid AND tgenabled = 'D') THEN 'DISABLED' ELSE 'ENABLED' END AS "STATUS",
  CASE WHEN convalidated THEN 'VALIDATED' ELSE 'NOT VALIDATED' END AS "VALIDATED",
  CASE WHEN condeferrable THEN 'DEFERRABLE' ELSE 'NOT DEFERRABLE' END AS "DEFERRABLE",
  "OWNER" AS "R_OWNER", CASE contype WHEN 'f' THEN name_of(conindid) END AS "R_CONSTRAINT_NAME",
  regexp_replace(pg_get_expr(conbin, conrelid), '::\w+', '', 'g') AS "SEARCH_CONDITION"
FROM visible v JOIN pg_constraint c ON conrelid = v.oid;
COMMENT ON COLUMN "ALL_CONSTRAINTS"."SEARCH_CONDITION" IS '{"type": "LONG"}';

CREATE VIEW "ALL_CONS_COLUMNS" AS
SELECT "OWNER", "TABLE_NAME", conname::text AS "CONSTRAINT_NAME", attname AS "COLUMN_NAME", place AS "POSITION"
FROM visible v JOIN pg_constraint ON conrelid = v.oid, unnest(conkey) WITH ORDINALITY k (number, place), pg_attribute WHERE attrelid = conrelid AND attnum = number;

CREATE VIEW "ALL_TRIGGERS" AS
SELECT "OWNER" AS "TABLE_OWNER", "TABLE_NAME", tgname AS "TRIGGER_NAME", 'ENABLED'::text AS "STATUS"
FROM visible v JOIN pg_trigger ON tgrelid = v.oid AND NOT tgisinternal AND tgname NOT LIKE 'on null %';

CREATE VIEW "ALL_TAB_PRIVS" AS
SELECT "OWNER", "OWNER" AS "TABLE_SCHEMA", "TABLE_NAME", pg_get_userbyid(grantee)::text AS "GRANTEE", privilege_type AS "PRIVILEGE",
  CASE WHEN is_grantable THEN 'YES' ELSE 'NO' END AS "GRANTABLE"
FROM visible JOIN pg_class USING (oid), aclexplode(relacl) WHERE grantee <> relowner;
CREATE TABLE "ALL_COL_PRIVS" (LIKE "ALL_TAB_PRIVS", "COLUMN_NAME" text);

CREATE VIEW "V$DATABASE" AS SELECT current_setting('ora.scn')::numeric AS "CURRENT_SCN";
CREATE VIEW "GV$SESSION" AS
SELECT 1 AS "INST_ID", pid AS "SID", 1 AS "SERIAL#", 'ACTIVE'::text AS "STATUS",
  split_part(application_name, '/', 1) AS "USERNAME", split_part(application_name, '/', 2) AS "CLIENT_INFO"
FROM pg_stat_activity;

GRANT USAGE ON SCHEMA "SYS" TO PUBLIC;
GRANT SELECT ON ALL TABLES IN SCHEMA "SYS" TO PUBLIC;
GRANT INSERT, UPDATE ON "ALL_SYNONYMS", comments TO PUBLIC;

-- ora_switch_key enables or disables a foreign key, which is then not validated.
CREATE FUNCTION ora_switch_key(child regclass, key text, verb text) RETURNS void SECURITY DEFINER LANGUAGE plpgsql AS $$
DECLARE t record;
BEGIN
  FOR t IN SELECT tgrelid, tgname FROM pg_trigger JOIN pg_constraint c ON c.oid = tgconstraint WHERE conrelid = child AND conname = key ORDER BY 1 LOOP
    EXECUTE format('ALTER TABLE %s %s TRIGGER %I', t.tgrelid::regclass, verb, t.tgname);
  END LOOP;
  UPDATE pg_constraint SET convalidated = false WHERE conrelid = child AND conname = key;
END $$;

CREATE FUNCTION ora_sequence(t regclass) RETURNS regclass STABLE
  RETURN (SELECT seqrelid FROM pg_sequence JOIN pg_depend ON objid = seqrelid WHERE refobjid = t);
CREATE FUNCTION ora_kill(int) RETURNS bool SECURITY DEFINER RETURN pg_terminate_backend($1, 10000);
CREATE FUNCTION ora_set_client_info(text) RETURNS text RETURN set_config('application_name', concat(current_user, '/', $1), false);
CREATE FUNCTION ora_time_zone() RETURNS text RETURN '+00:00';
CREATE FUNCTION ora_db_time_zone() RETURNS text RETURN current_setting('ora.zone');
CREATE FUNCTION ora_scn() RETURNS numeric RETURN current_setting('ora.scn')::numeric;
CREATE FUNCTION ora_nls_charset_id(text) RETURNS int RETURN CASE $1 WHEN 'CHAR_CS' THEN current_setting('ora.charset')::int WHEN 'NCHAR_CS' THEN 2000 END;
CREATE FUNCTION ora_sys_context(text, text) RETURNS text STABLE RETURN CASE $2
  WHEN 'CURRENT_SCHEMA' THEN current_schema::text WHEN 'SESSION_USER' THEN current_user::text WHEN 'DB_NAME' THEN 'ORCL'
  WHEN 'CLIENT_INFO' THEN nullif(split_part(current_setting('application_name'), '/', 2), '')
  WHEN 'SID' THEN pg_backend_pid()::text WHEN 'INSTANCE' THEN '1'
  WHEN 'DATABASE_ROLE' THEN CASE current_setting('transaction_read_only') WHEN 'on' THEN 'PHYSICAL STANDBY' ELSE 'PRIMARY' END END;

CREATE FUNCTION ora_comment(regclass, text, text) RETURNS void LANGUAGE sql
  AS 'INSERT INTO "SYS".comments VALUES ($1, $2, $3) ON CONFLICT (relation, name) DO UPDATE SET comment = $3';

-- ora_note changes the declaration of a column.
CREATE FUNCTION ora_note(t regclass, name text, facts jsonb) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  EXECUTE (SELECT format('COMMENT ON COLUMN %s.%I IS %L', t, name, col_description(t, attnum)::jsonb || facts) FROM pg_attribute WHERE attrelid = t AND attname = name);
END $$;

-- The trigger for DEFAULT ON NULL. Its arguments are the column and the default.
CREATE FUNCTION ora_on_null() RETURNS trigger LANGUAGE plpgsql AS $$
  DECLARE value jsonb;
  BEGIN
    EXECUTE format('SELECT jsonb_build_object(%L, %s)', TG_ARGV[0], TG_ARGV[1]) INTO value;
    RETURN jsonb_populate_record(NEW, value);
  END $$;

CREATE FUNCTION ora_to_number(text) RETURNS numeric RETURN $1::numeric;
CREATE FUNCTION ora_to_binary_float(text) RETURNS real RETURN $1::real;
CREATE FUNCTION ora_to_binary_double(text) RETURNS float8 RETURN $1::float8;
CREATE FUNCTION ora_to_date(text, text) RETURNS timestamp STABLE RETURN to_timestamp($1, $2)::timestamp(0);
CREATE FUNCTION ora_to_timestamp(text, text) RETURNS timestamp STABLE RETURN to_timestamp($1, $2)::timestamp;
CREATE FUNCTION ora_to_char(timestamp, text) RETURNS text RETURN to_char($1, replace($2, 'SYYYY', CASE WHEN $1 < '0001-01-01' THEN '-YYYY' ELSE ' YYYY' END));
CREATE FUNCTION ora_to_char(anyelement) RETURNS text LANGUAGE sql AS 'SELECT $1::text';
CREATE FUNCTION ora_from_tz(timestamp, text) RETURNS timestamptz STABLE RETURN $1 AT TIME ZONE $2::interval;
CREATE FUNCTION ora_sys_extract_utc(timestamptz) RETURNS timestamp RETURN $1 AT TIME ZONE 'UTC';
CREATE FUNCTION ora_to_yminterval(text) RETURNS interval RETURN $1::interval;
CREATE FUNCTION ora_to_dsinterval(text) RETURNS interval RETURN $1::interval;
CREATE FUNCTION ora_hextoraw(text) RETURNS bytea IMMUTABLE RETURN decode($1, 'hex');
CREATE FUNCTION ora_rawtohex(bytea) RETURNS text RETURN upper(encode($1, 'hex'));
CREATE FUNCTION ora_dump(anyelement) RETURNS text STRICT LANGUAGE sql AS $$ SELECT encode(record_send(ROW($1)), 'hex') $$;
CREATE FUNCTION ora_standard_hash(anyelement, text) RETURNS bytea LANGUAGE sql AS 'SELECT sha256(record_send(ROW($1)))';
CREATE FUNCTION ora_to_clob(text) RETURNS text RETURN $1;
CREATE FUNCTION ora_to_nclob(text) RETURNS text RETURN $1;
CREATE FUNCTION ora_to_blob(bytea) RETURNS bytea RETURN $1;
CREATE FUNCTION ora_xmltype(text) RETURNS xml RETURN XMLPARSE(DOCUMENT $1);
CREATE FUNCTION ora_xmlserialize(xml) RETURNS xml RETURN $1;
CREATE FUNCTION ora_json(text) RETURNS jsonb RETURN $1::jsonb;
CREATE FUNCTION ora_json_serialize(jsonb) RETURNS json RETURN $1::json;

-- The last nine digits of a ROWID are 36 bits of the block and 18 of the slot.
CREATE FUNCTION ora_chartorowid(text) RETURNS tid IMMUTABLE STRICT RETURN (
  SELECT format('(%s,%s)', n >> 18, n & 262143)::tid
  FROM CAST(('x' || right(encode(decode('AAA' || right($1, 9), 'base64'), 'hex'), 16))::bit(64) AS bigint) n);
