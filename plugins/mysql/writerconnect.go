package mysql

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
)

// target is the server of one writer.
type target struct {
	config *WriterConfig
	end    sqlconn.Endpoint
	zone   sessionZone
}

// Name implements sqlwrite.Database.
func (d *target) Name() string {
	return cmp.Or(d.end.Tables[0].Schema, d.end.Targets[0].Database) + "." + d.end.Tables[0].Name
}

// Dial implements sqlwrite.Database.
func (d *target) Dial(ctx context.Context, t sqlconn.Target, address string) (sqlwrite.Session, error) {
	login, err := d.config.Login(system, d.end, t, address)
	if err != nil {
		return nil, err
	}
	own := append([]string(nil), d.config.Session...)
	if variables := t.Parameters["sessionvariables"]; variables != "" {
		own = append(own, "SET SESSION "+variables)
	}
	several := strings.EqualFold(t.Parameters["allowmultiqueries"], "true")
	s, err := dialSession(ctx, login, writeSession(d.zone, own), d.config.LoadData == loadAuto, several)
	if err != nil {
		return nil, err
	}
	s.config, s.zone = d.config, d.zone
	if err := s.askServer(ctx); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// strict is the sql_mode of a writer. No value is changed silently, and 0 does not trigger
// AUTO_INCREMENT.
const strict = "STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION,ERROR_FOR_DIVISION_BY_ZERO"

// writeSession returns the first statements of a writer's session. They enable autocommit and
// limit lock waits. The job's SQL modes stay unless they change values.
func writeSession(zone sessionZone, own []string) []setup {
	return sessionStatements(append(zone.statements(), inUTF8, allRows, setup{statement: "SET SESSION autocommit = 1"}), []setup{
		{statement: "SET SESSION sql_mode = '" + strict + "'"},
		{statement: "SET SESSION net_read_timeout = 3600, net_write_timeout = 3600, wait_timeout = 28800", optional: true},
		{statement: "SET SESSION lock_wait_timeout = 300", optional: true},
	}, own, setup{statement: "SET SESSION sql_mode = CONCAT_WS(',', REPLACE(REPLACE(@@SESSION.sql_mode, " +
		"'NO_BACKSLASH_ESCAPES', ''), 'EMPTY_STRING_IS_NULL', ''), '" + strict + "')"})
}

// ReadOnly implements sqlwrite.Session: the server takes no writes from
// ordinary accounts.
func (s *session) ReadOnly(ctx context.Context) bool {
	rows, err := s.Query(ctx, "SELECT @@global.read_only")
	return err == nil && len(rows) == 1 && sqlconn.Text(rows[0][0]) == "1"
}

// serverLimits holds the limits and settings of a server.
type serverLimits struct {
	name              string // mysql or mariadb, as plugins.RulesOf has them
	maxPacket         int    // max_allowed_packet
	packetBytes       int    // the most that we put into one INSERT
	rollbackOnTimeout bool
	canLoad           bool
	stampsNull        bool // an INSERT stores the current time for NULL in a TIMESTAMP NOT NULL
}

// askServer reads the serverLimits. It tests whether fractional seconds are rounded (MySQL) or cut
// (MariaDB), because both are configurable. It sets READ COMMITTED to avoid gap locks, unless a
// statement-based binlog needs them.
func (s *session) askServer(ctx context.Context) error {
	rows, err := s.Query(ctx, "SELECT @@max_allowed_packet, @@local_infile, @@innodb_rollback_on_timeout, @@log_bin, @@binlog_format, "+
		"CAST('2000-01-01 00:00:00.9' AS DATETIME), 1 /*!50700 AND NOT @@explicit_defaults_for_timestamp */") // MariaDB skips the comment
	if err != nil || len(rows) != 1 {
		return writeFault("ask "+s.address+" for its settings", err)
	}
	var localInfile, binlog bool
	var binlogFormat, withoutFraction string
	sqlconn.Scan(rows[0], &s.maxPacket, &localInfile, &s.rollbackOnTimeout, &binlog, &binlogFormat, &withoutFraction, &s.stampsNull)
	if s.maxPacket < 1024 {
		s.maxPacket = 1 << 20
	}
	s.packetBytes = min(s.maxPacket-1024, 8<<20)
	if s.config.BatchByteSize > 0 {
		s.packetBytes = min(s.packetBytes, s.config.BatchByteSize)
	}
	s.canLoad = localInfile && s.config.LoadData == loadAuto && s.config.Writes() != sqlwrite.Upsert
	s.name = pick(strings.HasSuffix(withoutFraction, "00"), "mariadb", "mysql")
	if binlog && strings.EqualFold(binlogFormat, "STATEMENT") {
		return nil
	}
	_, err = s.Exec(ctx, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")
	return writeFault("prepare the session", err)
}
