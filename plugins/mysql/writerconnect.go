package mysql

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// writerDatabase is the server of one writer.
type writerDatabase struct {
	config   *WriterConfig
	endpoint sqlconn.Endpoint
	zone     sessionZone
	// keepsDates says that the rows may have days such as 30 February.
	keepsDates bool
}

// Name implements sqldb.Connector.
func (d *writerDatabase) Name() string {
	return cmp.Or(d.endpoint.Tables[0].Schema, d.endpoint.Targets[0].Database) + "." + d.endpoint.Tables[0].Name
}

// Dial implements sqldb.Connector.
func (d *writerDatabase) Dial(ctx context.Context, t sqlconn.Target, address string) (sqldb.Session, error) {
	login, err := d.config.Login(system, d.endpoint, t, address)
	if err != nil {
		return nil, err
	}
	fromJob := append([]string(nil), d.config.Session...)
	if variables := t.Parameters["sessionvariables"]; variables != "" {
		fromJob = append(fromJob, "SET SESSION "+variables)
	}
	multiStatements := strings.EqualFold(t.Parameters["allowmultiqueries"], "true")
	statements := writerSetup(d.zone, fromJob)
	if d.keepsDates {
		statements = append(statements, allowInvalidDates)
	}
	s, err := dialSession(ctx, login, statements, d.config.LoadData == loadAuto, multiStatements)
	if e := serverErrorOf(err); e != nil && e.Number == errNoSuchDatabase {
		return nil, fault.Connecting(sqlconn.Fatal("connect to "+address, plugins.ReasonNotFound, createDatabaseHint(t.Database), "%w", e))
	}
	if err != nil {
		return nil, err
	}
	s.config, s.zone, s.flavor = d.config, d.zone, flavorOf(s.library.GetServerVersion())
	if err := s.querySettings(ctx); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// strictSQLMode is the sql_mode of a writer. No value is changed silently, and 0 does not trigger
// AUTO_INCREMENT.
const strictSQLMode = "STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION,ERROR_FOR_DIVISION_BY_ZERO"

// writerSetup returns the first statements of a writer's session. They enable autocommit and
// limit lock waits. The job's SQL modes stay unless they change values.
func writerSetup(zone sessionZone, fromJob []string) []sessionStatement {
	return sessionStatements(append(zone.statements(), setNamesUTF8, noSelectLimit, sessionStatement{statement: "SET SESSION autocommit = 1"}), []sessionStatement{
		{statement: "SET SESSION sql_mode = '" + strictSQLMode + "'"},
		{statement: "SET SESSION net_read_timeout = 3600, net_write_timeout = 3600, wait_timeout = 28800", optional: true},
		{statement: "SET SESSION lock_wait_timeout = 300", optional: true},
	}, fromJob, sessionStatement{statement: "SET SESSION sql_mode = CONCAT_WS(',', REPLACE(REPLACE(@@SESSION.sql_mode, " +
		"'NO_BACKSLASH_ESCAPES', ''), 'EMPTY_STRING_IS_NULL', ''), '" + strictSQLMode + "')"})
}

// ReadOnly implements sqldb.Session: the server takes no writes from
// ordinary accounts.
func (s *writeSession) ReadOnly(ctx context.Context) bool {
	rows, err := s.Query(ctx, "SELECT @@global.read_only")
	return err == nil && len(rows) == 1 && sqlconn.Text(rows[0][0]) == "1"
}

// serverLimits holds the limits and settings of a server.
type serverLimits struct {
	flavor            flavor
	family            family
	rules             string // mysql or mariadb, as plugins.RulesOf has them
	maxPacket         int    // max_allowed_packet
	packetBytes       int    // the most that we put into one INSERT
	rollbackOnTimeout bool
	canLoad           bool
	refusesLoad       bool // only local_infile keeps the session from LOAD DATA
	nullBecomesNow    bool // an INSERT stores the current time for NULL in a TIMESTAMP NOT NULL
}

// explainSlowLoad is sqldb.System.ExplainSlowLoad.
func explainSlowLoad(session sqldb.Session) string {
	if s, ok := session.(*writeSession); ok && s.refusesLoad {
		return "the rows are sent by INSERT, and not by LOAD DATA, because the server has local_infile off"
	}
	return ""
}

// querySettings reads the serverLimits. It tests whether fractional seconds are rounded (MySQL) or cut
// (MariaDB), because both are configurable. It sets READ COMMITTED to avoid gap locks, unless a
// statement-based binlog needs them.
func (s *writeSession) querySettings(ctx context.Context) error {
	rows, err := s.Query(ctx, "SELECT @@max_allowed_packet, @@local_infile, @@innodb_rollback_on_timeout, @@log_bin, @@binlog_format, "+
		"CAST('2000-01-01 00:00:00.9' AS DATETIME), 1 /*!50700 AND NOT @@explicit_defaults_for_timestamp */") // MariaDB skips the comment
	if err != nil || len(rows) != 1 {
		return wrapWriteError("ask "+s.address+" for its settings", err)
	}
	var localInfile, binlog bool
	var binlogFormat, withoutFraction string
	sqlconn.Scan(rows[0], &s.maxPacket, &localInfile, &s.rollbackOnTimeout, &binlog, &binlogFormat, &withoutFraction, &s.nullBecomesNow)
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
	if binlog && strings.EqualFold(binlogFormat, "STATEMENT") {
		return nil
	}
	_, err = s.Exec(ctx, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")
	return wrapWriteError("prepare the session", err)
}
