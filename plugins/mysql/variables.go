package mysql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file has all variables that weft sets in a new session, and all that a writer reads and obeys. Any other variable
// keeps the value that the owner of the server has chosen.

// sessionStatement is a statement that a session starts with.
type sessionStatement struct {
	statement string
	// optional says that the server may refuse it. Proxies and relatives of MySQL do not know every variable.
	optional bool
}

func required(assignments string) sessionStatement {
	return sessionStatement{statement: "SET SESSION " + assignments}
}

func optional(assignments string) sessionStatement {
	return sessionStatement{statement: "SET SESSION " + assignments, optional: true}
}

// sessionStatements returns the statements of a session: must, rest and fromJob. It repeats must after fromJob,
// because DataX's examples set sql_mode, and SET NAMES utf8 turns characters into question marks.
func sessionStatements(must, rest []sessionStatement, fromJob []string, again ...sessionStatement) []sessionStatement {
	list := slices.Concat(must, rest)
	for _, statement := range fromJob {
		list = append(list, sessionStatement{statement: statement})
	}
	if len(fromJob) > 0 {
		list = slices.Concat(list, must, again)
	}
	return list
}

// commonSetup returns what every session needs for the right values.
func commonSetup(zone sessionZone) []sessionStatement {
	return append(zone.statements(),
		sessionStatement{statement: "SET NAMES utf8mb4"},    // it has all characters
		optional("sql_select_limit = 18446744073709551615"), // a limit would cut results without an error
	)
}

// plainStatements keeps the server from refusing the statements of weft, or from giving them another meaning.
var plainStatements = optional(strings.Join([]string{
	"sql_safe_updates = 0", // a sync joins whole tables
	"sql_big_selects = 1",  // max_join_size would refuse to read a large table
	"sql_auto_is_null = 0", // IS NULL would find the last inserted row
	"completion_type = 0",  // COMMIT would begin a transaction, or end the session
	"unique_checks = 1",    // InnoDB could store a key twice
	"@weft = 1",            // ProxySQL shares no connection that has a user variable
}, ", "))

// allowInvalidDates lets a session store days such as 30 February, and search for them.
var allowInvalidDates = optional("sql_mode = CONCAT_WS(',', @@SESSION.sql_mode, 'ALLOW_INVALID_DATES')")

// withoutModes returns SQL for the sql_mode of the session without some of its parts.
func withoutModes(modes ...string) string {
	expression := "@@SESSION.sql_mode"
	for _, mode := range modes {
		expression = "REPLACE(" + expression + ", '" + mode + "', '')"
	}
	return expression
}

// readerSetup returns the first statements of a reader's session. The job's SQL keeps the other modes of the server, such as ANSI_QUOTES.
func readerSetup(zone sessionZone, fromJob []string) []sessionStatement {
	must := append(commonSetup(zone), optional("sql_mode = "+withoutModes(
		"NO_ZERO_DATE", "NO_ZERO_IN_DATE", // a position may be a zero date
		"EMPTY_STRING_IS_NULL",    // it may be an empty text
		"PAD_CHAR_TO_FULL_LENGTH", // the binary log has a CHAR without its padding
	)))
	return sessionStatements(must, []sessionStatement{
		plainStatements,
		optional("TRANSACTION ISOLATION LEVEL REPEATABLE READ"), // all queries of a split get one view, and block nobody
		optional("wait_timeout = 86400 /*M!100101 , max_statement_time = 0 */ /*!50708 , max_execution_time = 0 */ " + // a read may take long
			"/*M!100300 , idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0 */ " + // it may wait for its writer
			"/*!80003 , information_schema_stats_expiry = 0 */ /*!80032 , explain_format = 'TRADITIONAL' */"), // for the estimates of the plan
	}, fromJob)
}

// previewSetup makes a session read-only, before and after its own statements. The server ends a slow query itself,
// because it may not notice a closed connection.
func previewSetup(own []sessionStatement, limit time.Duration) []sessionStatement {
	readOnly := required("TRANSACTION READ ONLY")
	deadline := optional(fmt.Sprintf("wait_timeout = 60 /*M!100101 , max_statement_time = %g */ /*!50708 , max_execution_time = %d */",
		limit.Seconds(), limit.Milliseconds()))
	return slices.Concat([]sessionStatement{readOnly}, own, []sessionStatement{readOnly, deadline})
}

// strictSQLMode is the sql_mode of a writer. No value is changed silently, and 0 does not trigger AUTO_INCREMENT.
const strictSQLMode = "STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION,ERROR_FOR_DIVISION_BY_ZERO"

// writerSetup returns the first statements of a writer's session. The job's SQL modes stay unless they change values.
func writerSetup(zone sessionZone, fromJob []string) []sessionStatement {
	must := append(commonSetup(zone), required("autocommit = 1")) // weft begins its transactions itself
	return sessionStatements(must, []sessionStatement{
		required("sql_mode = '" + strictSQLMode + "'"),
		plainStatements,
		optional("net_read_timeout = 3600, net_write_timeout = 3600, wait_timeout = 28800 " + // a unit may wait for its reader
			"/*M!100300 , idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0, idle_write_transaction_timeout = 0 */ " +
			"/*M!100101 , max_statement_time = 0 */ /*!50708 , max_execution_time = 0 */"), // a sync works on all rows at once
		optional("lock_wait_timeout = 300"), // the default is a day or a year
	}, fromJob, required("sql_mode = CONCAT_WS(',', "+withoutModes("NO_BACKSLASH_ESCAPES", "EMPTY_STRING_IS_NULL")+", '"+strictSQLMode+"')"))
}

// serverLimits has the variables that a session cannot change, and what a writer concludes from them.
type serverLimits struct {
	flavor            serverfacts.Flavor
	family            family
	rules             string // mysql or mariadb, as plugins.RulesOf has them
	maxPacket         int    // max_allowed_packet
	packetBytes       int    // the most that we put into one INSERT
	rollbackOnTimeout bool
	canLoad           bool
	refusesLoad       bool // only local_infile keeps the session from LOAD DATA
	nullBecomesNow    bool // an INSERT stores the current time for NULL in a TIMESTAMP NOT NULL
	serverZone        serverZone
	// requiresKey says that each table needs a primary key, also a temporary one.
	requiresKey bool
	// refusesTemporary says that no transaction may create a temporary table.
	refusesTemporary bool
	// transactionBytes limits what a transaction writes to the binary log; 0 for no limit.
	transactionBytes int64
	// isOnlyWriter says that no other node of a cluster takes writes. It is false if the server does not tell.
	isOnlyWriter bool
}

// querySettings reads the serverLimits. It tests whether fractional seconds are rounded (MySQL) or cut
// (MariaDB), because both are configurable. It sets READ COMMITTED to avoid gap locks, unless a
// statement-based binlog needs them.
func (s *writeSession) querySettings(ctx context.Context) error {
	op := "ask " + s.address + " for its settings"
	rows, err := s.Query(ctx, "SELECT @@max_allowed_packet, @@local_infile, @@innodb_rollback_on_timeout, @@log_bin, @@binlog_format, "+serverZoneSQL+", "+
		"CAST('2000-01-01 00:00:00.9' AS DATETIME), 1 /*!50700 AND NOT @@explicit_defaults_for_timestamp */") // MariaDB skips the comment
	if err != nil || len(rows) != 1 {
		return wrapWriteError(op, err)
	}
	var localInfile, binlog bool
	var binlogFormat, withoutFraction string
	sqlconn.Scan(rows[0], &s.maxPacket, &localInfile, &s.rollbackOnTimeout, &binlog, &binlogFormat, &s.serverZone.name, &s.serverZone.ofSystem,
		&withoutFraction, &s.nullBecomesNow)
	if s.maxPacket < 1024 {
		s.maxPacket = 1 << 20
	}
	s.packetBytes = min(s.maxPacket-1024, 8<<20)
	if s.config.BatchByteSize > 0 {
		s.packetBytes = min(s.packetBytes, s.config.BatchByteSize)
	}
	wantsLoad := !s.family.loadMayCommit && s.config.LoadData == loadAuto && s.config.statementMode(s.config.Writes()) != sqlconfig.Upsert
	s.canLoad, s.refusesLoad = wantsLoad && localInfile, wantsLoad && !localInfile
	s.rules = pick.If(strings.HasSuffix(withoutFraction, "00"), "mariadb", "mysql")
	if err := s.queryReplicationRules(ctx, binlog); err != nil {
		return wrapWriteError(op, err)
	}
	if binlog && strings.EqualFold(binlogFormat, "STATEMENT") {
		return nil
	}
	_, err = s.Exec(ctx, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")
	return wrapWriteError("prepare the session", err)
}

// queryReplicationRules reads the variables that only some versions or plugins have.
func (s *writeSession) queryReplicationRules(ctx context.Context, hasBinlog bool) error {
	if s.family.IsRelative() {
		return nil
	}
	rows, err := s.Query(ctx, "SHOW VARIABLES WHERE variable_name IN ('sql_require_primary_key', 'innodb_force_primary_key', "+
		"'enforce_gtid_consistency', 'max_binlog_cache_size', 'group_replication_group_name', 'group_replication_transaction_size_limit', "+
		"'sql_generate_invisible_primary_key', 'wsrep_on', 'wsrep_max_ws_size', 'group_replication_single_primary_mode', "+
		"'group_replication_consistency')")
	if wire.ServerErrorOf(err) != nil { // a server without performance_schema
		return nil
	}
	values := map[string]string{}
	for _, row := range rows {
		values[sqlconn.Text(row[0])] = sqlconn.Text(row[1])
	}
	isInGroup := values["group_replication_group_name"] != ""
	s.requiresKey = isInGroup || values["sql_require_primary_key"] == "ON" || values["innodb_force_primary_key"] == "ON" ||
		values["sql_generate_invisible_primary_key"] == "ON"
	s.refusesTemporary = values["enforce_gtid_consistency"] == "ON" && !s.flavor.AllowsTemporaryWithGTIDs
	limits := map[string]bool{"max_binlog_cache_size": hasBinlog, "group_replication_transaction_size_limit": isInGroup, "wsrep_max_ws_size": values["wsrep_on"] == "ON"}
	for name, applies := range limits {
		if limit, err := strconv.ParseInt(values[name], 10, 64); applies && err == nil && limit > 0 {
			s.transactionBytes = min(limit, cmp.Or(s.transactionBytes, limit))
		}
	}
	if err != nil {
		return err
	}
	return s.awaitOtherWriters(ctx, values)
}

// awaitOtherWriters makes each transaction on a cluster see what other nodes have committed before it. A balancer may send
// the master and its slots to different nodes.
func (s *writeSession) awaitOtherWriters(ctx context.Context, variables map[string]string) (err error) {
	hasPrimaries := variables["group_replication_group_name"] != "" && variables["group_replication_single_primary_mode"] != "ON"
	consistency := variables["group_replication_consistency"] // MySQL has it since 8.0.14
	switch {
	case variables["wsrep_on"] == "ON":
		_, err = s.Exec(ctx, "SET SESSION wsrep_sync_wait = @@wsrep_sync_wait | 7") // before SELECT, UPDATE, DELETE and INSERT
	case !hasPrimaries:
		s.isOnlyWriter = true
	case consistency == "AFTER":
		_, err = s.Exec(ctx, "SET SESSION group_replication_consistency = 'BEFORE_AND_AFTER'")
	case consistency == "EVENTUAL", consistency == "BEFORE_ON_PRIMARY_FAILOVER":
		_, err = s.Exec(ctx, "SET SESSION group_replication_consistency = 'BEFORE'")
	}
	return err
}

// rowIDColumn is the primary key that sql_generate_invisible_primary_key gives to a table without one. weft adds the same
// column if the server requires a key.
const (
	rowIDName   = "my_row_id"
	rowIDColumn = "`" + rowIDName + "` bigint unsigned NOT NULL AUTO_INCREMENT INVISIBLE PRIMARY KEY COMMENT '" + rowIDComment + "'"
	// rowIDComment tells that column from one that has come from the source.
	rowIDComment = "weft: the server requires a primary key"
)

// hasOwnRowID reports whether weft has added rowIDColumn. Such a table counts as one without a key.
func (t *shownTable) hasOwnRowID() bool {
	c := t.column(rowIDName)
	return c != nil && findClause(c.attributes, "COMMENT").From(1).Name() == rowIDComment
}

// MaxUnitBytes implements sqlwrite.LimitedSender. The log has an updated row twice, and small numbers grow in it.
func (s *sender) MaxUnitBytes() int64 { return s.transactionBytes / 8 }
