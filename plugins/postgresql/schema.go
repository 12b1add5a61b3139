package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ sqlschema.Database = (*Reader)(nil)
	_ sqldb.SchemaCopier = (*writerDatabase)(nil)
)

// schemaSystem copies the objects beside the tables. Definitions and the bodies of functions name their schemas, so a
// schema keeps its name.
var schemaSystem = &sqlschema.System{List: listSchema, Version: schemaVersion, IsRespelled: isRespelled, Alter: alterObject, Run: changeSchema,
	TrialOf: trialOf, Try: tryChanges, Dump: dumpSchemas, IsLineOf: isLineOf, CopyLargeObjects: copyLargeObjects, RefreshesSQL: refreshesSQL,
	CurrentSchemaSQL: "SELECT current_schema()", KeepsSchemaNames: true, IsTransactional: true, Sequences: sequenceSystem{}, Accounts: accountSystem{}, Access: ownAccess{}}

// refreshesSQL orders the views by their age, because a view is created after those that it reads.
var refreshesSQL = "SELECT '" + strings.Join(usualSettings, "; ") + `; REFRESH MATERIALIZED VIEW ' || quote_ident(nspname) || '.' || quote_ident(relname)
	FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
	WHERE relkind = 'm' AND relispopulated AND nspname = coalesce(nullif($1, ''), current_schema()) ORDER BY c.oid`

// SchemaSystem implements sqldb.SchemaCopier.
func (*writerDatabase) SchemaSystem() *sqlschema.System { return schemaSystem }

// SchemaSystem implements sqlschema.Database.
func (*Reader) SchemaSystem() *sqlschema.System { return schemaSystem }

// oldestSchemaRelease is the first release whose catalog has all that the queries read.
const oldestSchemaRelease = 12

// QuerySchema implements sqlschema.Database. The query can read the job's publication from a setting.
func (r *Reader) QuerySchema(ctx context.Context, query string, _ ...any) ([][]*string, error) {
	const op = "list the objects of the source"
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, r.WrapError("connect", err)
	}
	version := s.pg.ParameterStatus("server_version")
	if major := majorOf(version); major > 0 && major < oldestSchemaRelease {
		return nil, sqlconn.Fatal(op, plugins.ReasonConfig, remedy.Hint("restore the output of pg_dump -s in the target, and use %s", remedy.With.To("all")),
			"weft copies the objects of PostgreSQL %d and later, but the server has %s", oldestSchemaRelease, version)
	}
	rows, err := s.query(ctx, readOnly+"SET LOCAL weft.publication = "+sqltext.QuoteText(r.config.Publication)+"; "+query)
	return rows, r.WrapError(op, err)
}

// objectsDigest changes with each object beside the tables, as catalogQuery explains.
const objectsDigest = `(SELECT sum(x::text::bigint) FROM (SELECT xmin FROM pg_proc WHERE oid >= 16384 AND NOT pg_is_other_temp_schema(pronamespace)
	UNION ALL SELECT xmin FROM pg_type WHERE oid >= 16384 AND typcategory <> 'A' AND NOT pg_is_other_temp_schema(typnamespace) AND typnamespace <> pg_my_temp_schema()
	UNION ALL SELECT xmin FROM pg_namespace WHERE nspname !~ '^pg_' UNION ALL SELECT xmin FROM pg_constraint WHERE contypid >= 16384
	UNION ALL SELECT xmin FROM pg_collation WHERE oid >= 16384 UNION ALL SELECT xmin FROM pg_description WHERE objoid >= 16384 OR objoid = 2200
	UNION ALL SELECT xmin FROM pg_operator WHERE oid >= 16384 UNION ALL SELECT xmin FROM pg_cast WHERE oid >= 16384 UNION ALL SELECT xmin FROM pg_opclass WHERE oid >= 16384
	UNION ALL SELECT xmin FROM pg_ts_config_map WHERE mapcfg >= 16384 UNION ALL SELECT xmin FROM pg_ts_dict WHERE oid >= 16384
	UNION ALL SELECT xmin FROM pg_extension UNION ALL SELECT xmin FROM pg_policy UNION ALL SELECT xmin FROM pg_statistic_ext
	UNION ALL SELECT xmin FROM pg_event_trigger UNION ALL SELECT xmin FROM pg_default_acl UNION ALL SELECT xmin FROM pg_aggregate WHERE aggfnoid::oid >= 16384
	UNION ALL SELECT part.xmin FROM (SELECT xmin, ev_class FROM pg_rewrite WHERE ev_class >= 16384 UNION ALL SELECT xmin, tgrelid FROM pg_trigger WHERE NOT tgisinternal
		UNION ALL SELECT xmin, seqrelid FROM pg_sequence UNION ALL SELECT xmin, adrelid FROM pg_attrdef
		UNION ALL SELECT xmin, indrelid FROM pg_index WHERE indisclustered OR indisreplident) part (xmin, id) JOIN pg_class c ON c.oid = id AND relpersistence <> 't') versions (x))`

// schemaVersion is sqlschema.System.Version.
func schemaVersion(ctx context.Context, query sqlschema.Query, _ sqlschema.Request) (string, error) {
	const rowsOfExtensions = `(SELECT coalesce(sum(pg_stat_get_tuples_inserted(id) + pg_stat_get_tuples_updated(id) + pg_stat_get_tuples_deleted(id)), 0)
		FROM pg_extension e, unnest(extconfig) id WHERE ` + isPassiveExtension + `)`
	return sqlconn.FirstValue(query(ctx, schemaSession+fmt.Sprintf(catalogQuery, "(SELECT count(*) + "+rowsOfExtensions+" FROM pg_roles)")))
}

// schemaSession begins the queries of the catalog. The server would compile them for seconds.
const schemaSession = "SET LOCAL search_path = ''; SET LOCAL jit = off; "

// changeSchema is sqlschema.System.Run. The statements of one message are one transaction. A function may name objects
// that do not exist yet.
func changeSchema(ctx context.Context, c sqlschema.Conn, statements []string) error {
	_, err := c.Exec(ctx, "SET LOCAL search_path = ''; SET LOCAL check_function_bodies = off;\n"+strings.Join(statements, ";\n"))
	return err
}
