package mysql

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var writerDialect = sqldb.Dialect{Quotes: quotes, Placeholder: func(int) string { return "?" }, NameLimit: 64, LockClause: " FOR UPDATE", CreateCheckpoints: createCheckpoints}

// writerSystem describes MySQL to package sqlwrite.
var writerSystem = sqldb.System{
	Dialect:       writerDialect,
	SessionTagger: writerSQL{}, Stager: writerSQL{}, TableInspector: writerSQL{}, FindTrigger: triggerOf, DDL: newDDL, Inventory: listObjects, Parents: parents, DateTextsOf: "mysql", Refiller: writerSQL{},
	FileStager: fileStager, Merger: merger,
	ForeignKeys: targetForeignKeys, Linker: linker, Rebuilder: rebuilder, WithShortWaits: withShortWaits, Briefly: briefly,
	Suspender: suspender, Triggers: triggerSuspender, ListCounters: listCounters, FindTable: findTable, ShowState: showTargetState, FindInterference: findInterference,
	ExplainSlowLoad: explainSlowLoad, PlanMirror: planMirror, ListIdentities: listIdentities,
	ErrorClassifier: sqldb.ErrorClassifier{IsLockConflict: isLockConflict, IsCreateConflict: isLockConflict, RowError: rowError, WrapError: wrapWriteError,
		IsTableMissing:  func(err error) bool { return wire.IsServerError(err, wire.ErrNoSuchTable) },
		IsCommitUnknown: func(err error) bool { return wire.IsServerError(err, wire.ErrShutdown, wire.ErrConnectionKilled) },
	},
}

// isOwnGrant begins the condition for the privileges of the account itself, without those of its roles.
const isOwnGrant = "grantee = CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''') AND privilege_type = "

// findTable is sqldb.System.FindTable. The catalog hides a table from an account that has no privilege for it. So a
// table is certainly missing only if the account may read its whole database.
func findTable(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	const isListed = "SELECT EXISTS (SELECT 1 FROM information_schema.tables WHERE " + thisTable + ")"
	s, isSession := c.(*writeSession)
	if isSession && s.family.Name != "" { // the catalog of a relative may lag behind
		return true, nil
	}
	if isSession && slices.Contains(s.readableSchemas, t.Schema) { // the privileges cost more than the question itself
		answer, err := sqlconn.FirstValue(c.Query(ctx, isListed, t.Schema, t.Name))
		return answer != "0", err
	}
	answer, err := sqlconn.FirstValue(c.Query(ctx, isListed+" OR NOT ("+
		"EXISTS (SELECT 1 FROM information_schema.user_privileges WHERE "+isOwnGrant+"'SELECT') OR "+
		"EXISTS (SELECT 1 FROM information_schema.schema_privileges WHERE "+schemaOrDefault+" LIKE table_schema AND "+isOwnGrant+"'SELECT'))",
		t.Schema, t.Name, t.Schema))
	if isSession && answer == "0" {
		s.readableSchemas = append(s.readableSchemas, t.Schema)
	}
	return answer != "0", err
}

func createCheckpoints(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + table + " (`run` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL, `split` int NOT NULL, " +
		"`generation` bigint NOT NULL, `attempt` int NOT NULL, `sequence` int NOT NULL, `manifest` longtext CHARACTER SET utf8mb4 NOT NULL, " +
		"`changed` timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (`run`, `split`)) ENGINE = InnoDB " +
		"COMMENT 'weft: how far runs have come, and which loads each table has got'"
}

// writerSQL is the SQL of writers.
type writerSQL struct{}

// CheckStaging implements sqldb.Stager.
func (writerSQL) CheckStaging(ctx context.Context, c sqldb.Conn, target sqlconn.Table) error {
	trigger, err := triggerOf(ctx, c, target)
	if err != nil || trigger == "" {
		return wrapWriteError("look up triggers of "+target.String(), err)
	}
	return sqlconn.Fatal("prepare the staging of "+target.String(), plugins.ReasonConfig, sqldb.InPlaceHint(),
		"it has triggers (%s), which a swap of tables would lose", trigger)
}

func triggerOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return sqlconn.FirstValue(c.Query(ctx, "SELECT trigger_name FROM information_schema.triggers WHERE event_object_schema = "+schemaOrDefault+" AND event_object_table = ? LIMIT 1", t.Schema, t.Name))
}

// CreateStaging implements sqldb.Stager.
func (writerSQL) CreateStaging(ctx context.Context, c sqldb.Conn, target, staging sqlconn.Table) error {
	_, err := c.Exec(ctx, "CREATE TABLE IF NOT EXISTS "+staging.Quoted(quotes)+" LIKE "+target.Quoted(quotes))
	return err
}

// TableIdentity implements sqldb.TableInspector. It uses the InnoDB ids of the table and its partitions,
// which need the PROCESS privilege. Otherwise it uses the creation time. TRUNCATE does not change
// that, so it adds the server's TRUNCATE count.
func (writerSQL) TableIdentity(ctx context.Context, c sqldb.Conn, t sqlconn.Table) string {
	for _, catalog := range []struct{ table, name string }{
		{"innodb_sys_tables", "CONVERT(CONVERT(%s USING filename) USING binary)"}, // MariaDB
		{"innodb_tables", "%s"}, // MySQL has no function that encodes special characters in names
	} {
		rows, err := c.Query(ctx, "SELECT CONCAT(COUNT(*), '.', SUM(table_id)) FROM information_schema."+catalog.table+
			" WHERE SUBSTRING_INDEX(SUBSTRING_INDEX(name, '#P#', 1), '#p#', 1) = CONCAT("+
			fmt.Sprintf(catalog.name, schemaOrDefault)+", '/', "+fmt.Sprintf(catalog.name, "?")+")", t.Schema, t.Name)
		if err == nil && len(rows) == 1 && rows[0][0] != nil {
			return "table " + sqlconn.Text(rows[0][0])
		}
	}
	return oneOfMany{}.TableIdentity(ctx, c, t)
}

// oneOfMany inspects a table of a run with many tables. The server finds an InnoDB id only by reading those of all
// its tables.
type oneOfMany struct{ writerSQL }

// TableIdentity implements sqldb.TableInspector, without the InnoDB ids.
func (oneOfMany) TableIdentity(ctx context.Context, c sqldb.Conn, t sqlconn.Table) string {
	rows, err := c.Query(ctx, "SELECT create_time FROM information_schema.tables WHERE "+thisTable, t.Schema, t.Name)
	if err != nil || len(rows) != 1 || rows[0][0] == nil {
		return ""
	}
	identity := "created " + sqlconn.Text(rows[0][0])
	if rows, err := c.Query(ctx, "SHOW GLOBAL STATUS LIKE 'Com_truncate'"); err == nil && len(rows) == 1 {
		identity += ", truncations " + sqlconn.Text(rows[0][1])
	}
	return identity
}

// SetQueryTimeout implements sqldb.TableInspector.
func (writerSQL) SetQueryTimeout(ctx context.Context, c sqldb.Conn, seconds int) {
	const limits = "SET SESSION wait_timeout = 28800 /*M!100101 , max_statement_time = %d */ /*!50708 , max_execution_time = %d */"
	_, _ = c.Exec(ctx, fmt.Sprintf(limits, seconds, 1000*seconds)) // best effort
}

// BytesLiteral implements sqldb.TableInspector.
func (writerSQL) BytesLiteral(digits string) string { return "x'" + digits + "'" }
