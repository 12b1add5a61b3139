package postgresql

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// loggedTable is a table with its partitions.
type loggedTable struct {
	cdc.TableState
	// leaves are the object ids of the relations that have its rows.
	leaves  []uint32
	members []member
	// described has the members that the server has described to Read, by their transactions. Those outside of the
	// log range are under "".
	described map[string][]uint32
	// truncations are the transactions of the log range that have truncated it.
	truncations []string
}

// member is a table or one of its partitions, as a row of membersQuery.
type member struct {
	Place       int
	OID         uint32
	Name, Kind  string
	IsRoot      bool
	IsPermanent bool
	IsChild     bool
	HasPolicy   bool
	IsPublished bool
	IsFiltered  bool
	IsDeferred  bool
	IsFull      bool
	Identity    []string
	Definition  string
	Storage     string
	// Membership is Storage without File. IsListed says that the publication names it.
	Membership, File string
	IsListed         bool
	// AccessMethod names a table access method other than heap. Extension names an extension that manages the table.
	AccessMethod, Extension string
	PrimaryKey              string
	UniqueKeys              []string
	Columns, Labels         map[string]cdc.Fact
	// Types has a digest of each enum and composite type in its columns. Route has the catalog rows that publish it.
	Types map[string]string
	Route string
	// Generated has attgenerated of each generated column. PublishesStored says that the publication has the stored ones.
	Generated       map[string]string
	PublishesStored bool
	// Lineage is the result of lineageQuery, and Horizon the oldest open transaction. Filled names the columns whose old rows get a default from the catalog.
	Lineage string
	Horizon int64
	Filled  []string
	// LastColumn is the highest number that a column has had, also a dropped one.
	LastColumn int
	// Altered is the transaction that has last changed its row in pg_class.
	Altered uint32
	// IndexesAltered are the transactions that have last changed the rows of its indexes in pg_class.
	IndexesAltered []string
	// HasIndexInNextFile says that the file of an index has the next number after File. Only TRUNCATE leaves a table so.
	// A rewrite takes further numbers in between, for the type of its temporary table.
	HasIndexInNextFile bool
	// RangeColumn is the only column of a root that is partitioned by range. The others describe a partition.
	RangeColumn, Bound string
	Parent             uint32
	IsEmpty            bool
	// Attached is the transaction that has made it a partition. IsDetaching says that queries of its parent leave it out.
	Attached    string
	IsDetaching bool
	// IsCreatedAsPartition is false for a partition that the publication names.
	IsCreatedAsPartition bool
}

// membersQuery takes the names of the tables, that of the publication, the id with which that lists the schema of c,
// typesQuery, routeQuery, lineageQuery and the SQL of a.attgenerated.
// Stored positions have definition, storage and membership, so their values must stay.
// The ids and versions of catalog rows show a table that has left its parent or the publication for a while.
// ATTACH PARTITION updates the rows of all columns but the system's.
const membersQuery = `WITH RECURSIVE member (place, oid, attached, isDetaching) AS (
		SELECT place - 1, to_regclass(name)::oid, NULL::text, false FROM unnest(ARRAY[%[1]s]::text[]) WITH ORDINALITY AS given (name, place)
		UNION ALL SELECT place, inhrelid, i.xmin::text, to_jsonb(i)->>'inhdetachpending' = 'true' FROM member JOIN pg_inherits i ON inhparent = member.oid)
	SELECT to_json(described) FROM (SELECT place, c.oid::bigint AS oid, c.oid::regclass::text AS name, relkind AS kind, attached IS NULL AS isRoot,
		relpersistence = 'p' AS isPermanent, attached IS NOT NULL AND NOT relispartition AS isChild, row_security_active(c.oid) AS hasPolicy,
		(nspname, relname) IN (SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = %[2]s) AS isPublished,
		coalesce(to_jsonb(r)->>'prqual', to_jsonb(r)->>'prattrs') IS NOT NULL AS isFiltered,
		EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisunique AND NOT indimmediate) AS isDeferred, relreplident = 'f' AS isFull,
		(SELECT array_agg(attname ORDER BY attname) FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])
			WHERE indrelid = c.oid AND indimmediate AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) AS identity,
		md5(concat((SELECT array_agg((attnum, attname, atttypid, atttypmod, attnotnull,
				(SELECT array_agg(enumlabel ORDER BY oid) FROM pg_enum WHERE enumtypid IN (atttypid, typelem, typbasetype)),
				(SELECT array_agg(f.atttypid ORDER BY f.attnum) FROM pg_attribute f WHERE f.attrelid = typrelid)) ORDER BY attnum)
			FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = c.oid AND attnum > 0),
			(SELECT array_agg(indexrelid ORDER BY indexrelid) FROM pg_index WHERE indrelid = c.oid AND indisunique),
			(SELECT array_agg(d.oid ORDER BY d.oid) FROM pg_attrdef d JOIN pg_attribute a ON (attrelid, attnum) = (adrelid, adnum)
				WHERE adrelid = c.oid AND %[7]s <> ''))) AS definition,
		concat_ws(' ', c.oid, relfilenode, attached, p.xmin, r.oid, %[3]s) AS storage,
		concat_ws(' ', c.oid, attached, p.xmin, r.oid, %[3]s) AS membership, relfilenode::text AS file,
		r.oid IS NULL AND EXISTS (SELECT FROM pg_attribute a JOIN pg_attribute system USING (attrelid) WHERE attrelid = c.oid AND system.attnum = -1
			AND a.attinhcount > 0 AND a.xmin = system.xmin AND a.cmin = system.cmin) AS isCreatedAsPartition,
		attached, isDetaching, r.oid IS NOT NULL AS isListed, (` + accessMethodQuery + `) AS accessMethod, (` + extensionQuery + `) AS extension,
		(SELECT indkey::text FROM pg_index WHERE indrelid = c.oid AND indisprimary) AS primaryKey,
		(SELECT array_agg(indexrelid::text ORDER BY indexrelid) FROM pg_index WHERE indrelid = c.oid AND indisunique) AS uniqueKeys,
		(SELECT json_object_agg('column ' || attname, json_build_object('digest', concat_ws(' ', attnum, atttypid, %[7]s), 'version', a.xmin::text,
				'blank', NOT (atthasdef OR atthasmissing OR attnotnull)))
			FROM pg_attribute a WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS columns,
		(SELECT json_object_agg(format('label %%s of column %%s', e.oid, attname), json_build_object('digest', md5(enumlabel), 'blank', true))
			FROM pg_attribute JOIN pg_type t ON t.oid = atttypid JOIN pg_enum e ON enumtypid IN (atttypid, typelem, typbasetype) WHERE attrelid = c.oid AND attnum > 0) AS labels,
		CASE WHEN attached IS NULL THEN (%[4]s) END AS types, (%[5]s) AS route,
		(SELECT json_object_agg(attname, %[7]s) FROM pg_attribute a
			WHERE attrelid = c.oid AND atthasdef AND NOT attisdropped AND %[7]s <> '') AS generated,
		to_jsonb(p)->>'pubgencols' = 's' AS publishesStored, %[6]s AS lineage, txid_snapshot_xmin(txid_current_snapshot()) AS horizon,
		(SELECT array_agg(attname) FROM pg_attribute WHERE attrelid = c.oid AND atthasmissing) AS filled, relnatts AS lastColumn, c.xmin::text::bigint AS altered,
		(SELECT array_agg(i.xmin::text) FROM pg_index JOIN pg_class i ON i.oid = indexrelid WHERE indrelid = c.oid) AS indexesAltered,
		EXISTS (SELECT FROM pg_index JOIN pg_class i ON i.oid = indexrelid
			WHERE indrelid = c.oid AND i.relfilenode::bigint = c.relfilenode::bigint + 1) AS hasIndexInNextFile,
		(SELECT attname FROM pg_partitioned_table JOIN pg_attribute ON (attrelid, attnum) = (partrelid, partattrs[0])
			WHERE partrelid = c.oid AND partstrat = 'r' AND partnatts = 1) AS rangeColumn,
		CASE WHEN relispartition THEN pg_get_expr(relpartbound, 0) END AS bound,
		CASE WHEN relispartition THEN (SELECT inhparent::bigint FROM pg_inherits WHERE inhrelid = c.oid LIMIT 1) END AS parent,
		relispartition AND (relkind = 'p' OR (SELECT pg_relation_size(c.oid) = 0 WHERE c.relpages <= 0) IS TRUE) AS isEmpty
		FROM member JOIN pg_class c ON c.oid = member.oid JOIN pg_namespace n ON n.oid = relnamespace
		LEFT JOIN pg_publication p ON pubname = %[2]s LEFT JOIN pg_publication_rel r ON prpubid = p.oid AND prrelid = c.oid) described
	ORDER BY place, NOT isRoot, oid`

// Inspect implements cdc.Log.
func (l *changeLog) Inspect(ctx context.Context, tables []cdc.Table) ([]cdc.TableState, error) {
	names := make([]string, len(tables))
	for i, t := range tables {
		names[i] = sqltext.QuoteText(sqlconn.Table{Schema: t.Schema, Name: t.Name}.Quoted(quotes))
	}
	schema := pick.If(l.version >= schemaPublicationVersion, "(SELECT oid FROM pg_publication_namespace WHERE pnpubid = p.oid AND pnnspid = relnamespace)", "NULL")
	generated := pick.If(l.version >= storedColumnsVersion, "a.attgenerated::text", "NULL::text")
	rows, err := sqlconn.FirstColumn(l.query(ctx, "SELECT set_config('jit', 'off', true); "+
		fmt.Sprintf(membersQuery, strings.Join(names, ", "), sqltext.QuoteText(l.publication), schema,
			typesQuery, fmt.Sprintf(routeQuery, schema), lineageQuery, generated)))
	if err != nil {
		return nil, err
	}
	members := make([][]member, len(tables))
	for _, row := range rows {
		var m member
		if err := json.Unmarshal([]byte(row), &m); err != nil {
			return nil, fmt.Errorf("describe the published tables: %w", err)
		}
		members[m.Place] = append(members[m.Place], m)
	}
	l.tables = map[cdc.Table]*loggedTable{}
	inspected := make([]*loggedTable, len(tables))
	for i, t := range tables {
		inspected[i] = tableOf(members[i])
		l.tables[t] = inspected[i]
	}
	if err := l.addRemedies(ctx, inspected); err != nil {
		return nil, err
	}
	states := make([]cdc.TableState, len(tables))
	for i, t := range inspected {
		states[i] = t.TableState
	}
	return states, nil
}

// tableOf joins the members of a table, of which the first is its root.
func tableOf(members []member) *loggedTable {
	if len(members) == 0 {
		return &loggedTable{TableState: cdc.TableState{Unlogged: "no table has exactly this name"}}
	}
	t, storage := &loggedTable{members: members, described: map[string][]uint32{}}, sha256.New()
	for _, m := range members {
		fmt.Fprintln(storage, m.Storage)
		t.Unlogged = cmp.Or(t.Unlogged, m.whyUnlogged())
		if m.Kind == "p" {
			continue
		}
		t.leaves = append(t.leaves, m.OID)
		if m.IsDeferred {
			t.Unordered = "a unique key is deferrable, so two rows may have it for a while"
		}
		if t.Identity == nil { // Read notices a partition with another one
			t.Identity = m.Identity
		}
	}
	t.Unlogged = cmp.Or(t.Unlogged, whyUnpublished(members))
	t.Facts, t.UniqueKeys = factsOf(members), members[0].UniqueKeys
	t.addDependencies(members)
	t.Partitioning = partitioningOf(members)
	t.Definition, t.Storage = members[0].Definition, fmt.Sprintf("%.12x", storage.Sum(nil))
	return t
}

// columnFact begins the name of the fact of a column.
const columnFact = "column "

func membershipFact(m member) string {
	return pick.If(m.IsRoot, "the table or its publication", "partition "+m.Name)
}

func fileFact(m member) string { return "the file of " + m.Name }

// factsOf returns cdc.TableState.Facts. A change of a column's length that changes values also changes the file.
func factsOf(members []member) map[string]cdc.Fact {
	facts := map[string]cdc.Fact{"the primary key": {Digest: members[0].PrimaryKey}}
	maps.Copy(facts, members[0].Columns)
	maps.Copy(facts, members[0].Labels)
	for _, m := range members {
		facts[membershipFact(m)] = cdc.Fact{Digest: m.Membership, IsBlank: m.isBornInside()}
		facts[fileFact(m)] = cdc.Fact{Digest: m.File, IsBlank: true, IsFile: true}
		for name, column := range m.Columns { // only the partitions remember a default that was dropped
			fact := facts[name]
			fact.IsBlank = fact.IsBlank && column.IsBlank
			facts[name] = fact
		}
	}
	return facts
}

// Check implements cdc.Log.
func (l *changeLog) Check(ctx context.Context, tables []cdc.Table) (found []plugins.Finding) {
	require := func(holds bool, reason plugins.Reason, text string, hint plugins.Advice) {
		if !holds {
			found = append(found, plugins.Finding{Severity: plugins.Fail, Reason: reason, Text: text}.WithAdvice(hint))
		}
	}
	if require(l.version >= logVersion, plugins.ReasonConfig, "weft reads the log from PostgreSQL 11 on", remedy.Hint("remove %s", remedy.By.To("log"))); found != nil {
		return found
	}
	var user string
	var isLogical, isPrimary, mayReplicate, hasRoom, isOwnSlot, hasPublication, publishesAll bool
	publication := " FROM pg_publication WHERE pubname = " + sqltext.QuoteText(l.publication)
	err := l.scan(ctx, `SELECT quote_ident(current_user), current_setting('wal_level') = 'logical', NOT pg_is_in_recovery(),
		EXISTS (SELECT FROM pg_roles WHERE rolname = current_user AND (rolsuper OR rolreplication) OR rolname = 'rds_replication' AND pg_has_role(oid, 'MEMBER')),
		EXISTS (SELECT`+l.ownSlot()+`) OR (SELECT count(*) FROM pg_replication_slots) < current_setting('max_replication_slots')::int,
		NOT EXISTS (SELECT`+l.ownSlot()+` AND (plugin, database) IS DISTINCT FROM ('pgoutput'::name, current_database())),
		EXISTS (SELECT`+publication+`), NOT EXISTS (SELECT`+publication+` AND NOT (pubinsert AND pubupdate AND pubdelete AND pubtruncate))`,
		&user, &isLogical, &isPrimary, &mayReplicate, &hasRoom, &isOwnSlot, &hasPublication, &publishesAll)
	// Widening the publication could make UPDATE fail in its other tables, and its subscribers would get more changes.
	var create plugins.Advice
	other := l.publication + "_all"
	if err == nil && (!hasPublication || !publishesAll) {
		if _, err = l.Inspect(ctx, tables); err == nil {
			create, err = l.createPublication(ctx, pick.If(hasPublication, other, l.publication))
		}
	}
	if err != nil {
		return []plugins.Finding{plugins.FindingOf("", err)}
	}
	require(isLogical, plugins.ReasonConfig, "wal_level is not logical", remedy.Hint("restart the server after: ALTER SYSTEM SET wal_level = logical"))
	require(isPrimary, plugins.ReasonConfig, "the server is a standby", remedy.Hint("name its primary"))
	require(mayReplicate, plugins.ReasonPermission, "the account may not use replication slots", remedy.Hint("run: %s", remedy.SQL("ALTER ROLE "+user+" REPLICATION")))
	require(hasRoom, plugins.ReasonConfig, "all replication slots are taken", remedy.Hint("raise max_replication_slots, or remove a slot that weft slots lists"))
	require(isOwnSlot, plugins.ReasonConfig, "slot "+l.slot+" has another database or plugin", remedy.Hint("name another one with %s", remedy.Reader("slot", "NAME")))
	require(publishesAll, plugins.ReasonConfig, "publication "+l.publication+" leaves out a kind of changes",
		remedy.Hint("name another one with %s. %s", remedy.Reader("publication", other), create))
	require(hasPublication, plugins.ReasonConfig, "the database has no publication "+l.publication, remedy.Hint("create it. %s", create))
	if found == nil {
		return []plugins.Finding{{Severity: plugins.OK, Text: "publication " + l.publication + " can be read through slot " + l.slot}}
	}
	return found
}
