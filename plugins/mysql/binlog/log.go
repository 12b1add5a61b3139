package binlog

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// Log is the binary log of a server. It implements cdc.Log.
type Log struct {
	cdc.Defaults
	source    Server
	logger    *slog.Logger
	variables map[string]string
	flavor    serverfacts.Flavor
	database  string
	// tables is set by Inspect. It also has the parents from which foreign keys cascade.
	tables map[sqlconn.Table]*loggedTable
	marks  map[sqlconn.Table]changelog.Mark // set by Recall
	// answers has the results of askOnce.
	answers map[string]string
	// oldest is the first file that the server keeps, as Retention has last seen it.
	oldest logPosition
}

// Server is the way to the server whose log is read.
type Server interface {
	// Query returns all rows of a query as texts. A NULL is nil.
	Query(ctx context.Context, query string, args ...any) ([][]*string, error)
	// Dump opens a connection, runs the statement setup, and sends COM_BINLOG_DUMP with the request. If waits is set,
	// the request lets the server wait at the end of its log.
	Dump(ctx context.Context, setup string, request []byte, waits bool) (Dump, error)
}

// Open reads the settings of a server. database is that of the tables whose names have none.
func Open(ctx context.Context, server Server, database string, logger *slog.Logger) (*Log, error) {
	l := &Log{source: server, logger: logger, database: database, variables: map[string]string{}, answers: map[string]string{}}
	rows, err := l.query(ctx, "SHOW GLOBAL VARIABLES WHERE variable_name IN ('version', 'log_bin', 'binlog_format', 'binlog_row_image', 'binlog_row_value_options', "+
		"'server_id', 'server_uuid', 'lower_case_table_names', 'log_slave_updates', 'log_replica_updates', 'gtid_slave_pos', 'wsrep_on', "+
		"'expire_logs_days', 'binlog_expire_logs_seconds', 'polardb_version', 'gtid_mode', 'wsrep_provider', 'binlog_storage_engine')")
	for _, row := range rows {
		l.variables[sqlconn.Text(row[0])] = sqlconn.Text(row[1])
	}
	l.flavor = serverfacts.FlavorOf(l.variables["version"])
	return l, err
}

// Variable returns one of the global variables that Open has read.
func (l *Log) Variable(name string) string { return l.variables[name] }

func (l *Log) query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	rows, err := l.source.Query(ctx, query, args...)
	return rows, wire.WrapError(readLog, err)
}

// syntax describes the strings, names and comments of a session without a special sql_mode.
var syntax = sqltext.MySQL

// quote quotes an identifier.
func quote(name string) string { return sqltext.Quotes('`').Quote(name) }

const readLog = "read the binary log"

// logPosition is a parsed cdc.Position. A server accepts the old file and offset after a reset of its log, so
// the time at which the file was created belongs to them.
type logPosition struct {
	file    string
	offset  int64
	created uint32
	server  string
	// gtids is gtidsPrefix and a gtidSet. It is empty if the transactions have no GTIDs, or if they are unknown.
	gtids string
}

// gtidsPrefix begins the optional end of a stored position. A position without it continues only on its own server.
const gtidsPrefix = " gtids="

func (p logPosition) text() cdc.Position {
	return cdc.Position(fmt.Sprintf(logPositionFormat, p.file, p.offset, p.created, p.server) + p.gtids)
}

func (p logPosition) gtidSet() (gtidSet, bool) {
	text, ok := strings.CutPrefix(p.gtids, gtidsPrefix)
	if !ok {
		return nil, false
	}
	return parseGTIDSet(text)
}

// isAt reports whether two positions are one point in the log of one server.
func (p logPosition) isAt(other logPosition) bool {
	other.gtids = p.gtids
	return p == other
}

const logPositionFormat = "%q %d %d %s"

// parseLogPosition returns the zero value for the position of another system.
func parseLogPosition(text cdc.Position) (p logPosition) {
	if _, err := fmt.Sscanf(string(text), logPositionFormat, &p.file, &p.offset, &p.created, &p.server); err != nil {
		return logPosition{}
	}
	if at := strings.LastIndex(string(text), gtidsPrefix); at >= 0 {
		p.gtids = string(text[at:])
	}
	return p
}

// binlogStatus is the end of the log, and the databases that it has or lacks.
type binlogStatus struct {
	logPosition
	only, ignored string
}

func (l *Log) status(ctx context.Context) (s binlogStatus, _ error) {
	row, err := sqlconn.FirstRow(l.query(ctx, l.flavor.ShowLogStatus))
	sqlconn.Scan(row, &s.file, &s.offset, &s.only, &s.ignored)
	return s, err
}

// End implements cdc.Log.
func (l *Log) End(ctx context.Context) (cdc.Position, error) {
	end, err := pick.If(l.hasGTIDs(), l.endWithGTIDs, l.endOfFile)(ctx)
	if err != nil {
		return "", err
	}
	end.server = l.server()
	return end.text(), nil
}

// server identifies the server in a position. A promoted replica counts as another server once it has replicated again.
func (l *Log) server() string {
	return l.variables["server_id"] + "/" + l.variables["server_uuid"] + l.unloggedMark()
}

// endOfFile returns the end of the log without GTIDs. It waits for no transaction.
func (l *Log) endOfFile(ctx context.Context) (logPosition, error) {
	s, err := l.status(ctx)
	if err != nil {
		return logPosition{}, err
	}
	stream, err := l.dump(ctx, s.logPosition)
	if err != nil {
		return logPosition{}, wire.WrapError(readLog, err)
	}
	stream.Close()
	s.created = stream.created
	return s.logPosition, nil
}

// Check implements cdc.Log.
func (l *Log) Check(ctx context.Context, _ []cdc.Table) (found []plugins.Finding) {
	add := func(severity plugins.Severity, text, hint string) {
		found = append(found, plugins.Finding{Severity: severity, Reason: plugins.ReasonConfig, Text: text, Hint: hint})
	}
	if l.variables["log_bin"] != "ON" {
		add(plugins.Fail, "the binary log is off", "restart the server with log_bin, server_id = 1 and binlog_format = ROW")
		if err := l.checkPrivileges(ctx); plugins.ReasonOf(err) == plugins.ReasonPermission { // any other error comes from the missing log
			found = append(found, plugins.FindingOf("", err))
		}
		return found
	}
	if engine := l.variables["binlog_storage_engine"]; engine != "" {
		add(plugins.Fail, "binlog_storage_engine is "+engine+", and weft cannot read that format of the binary log",
			"restart the server without binlog_storage_engine, or name a replica that has log_slave_updates and the usual format")
		return found
	}
	for _, want := range [][2]string{{"binlog_format", "ROW"}, {"binlog_row_image", "FULL"}, {"binlog_row_value_options", ""}} {
		if is := l.variables[want[0]]; is != want[1] && is != "" {
			add(plugins.Warn, fmt.Sprintf("%s is %s, so the log often lacks the changed rows", want[0], is),
				fmt.Sprintf("put it into the server's option file too, and let all sessions reconnect after: SET GLOBAL %s = '%s'", want[0], want[1]))
		}
	}
	if err := l.checkPrivileges(ctx); err != nil {
		return append(found, plugins.FindingOf("", err))
	}
	if err := l.checkReplicated(ctx); err != nil {
		return append(found, plugins.FindingOf("", err))
	}
	if found == nil {
		return []plugins.Finding{{Severity: plugins.OK, Text: "the binary log has whole rows, and the account may read it"}}
	}
	return found
}

// checkPrivileges uses each privilege, because roles hide them from the catalog.
func (l *Log) checkPrivileges(ctx context.Context) error {
	_, err := l.query(ctx, "SELECT 1 FROM information_schema.innodb_cmp LIMIT 1") // without PROCESS, the list of sessions is silently short
	if err == nil {
		_, err = l.endOfFile(ctx)
	}
	if !wire.IsServerError(err, wire.ErrPrivilegeNeeded, wire.ErrLoginDenied) {
		return err
	}
	row, err := sqlconn.FirstRow(l.query(ctx, "SELECT CURRENT_USER()"))
	if err != nil {
		return err
	}
	account := sqlconn.Text(row[0])
	at := strings.LastIndex(account, "@")
	return sqlconn.Fatal("", plugins.ReasonPermission,
		remedy.Hint("run: %s", remedy.SQL("GRANT REPLICATION SLAVE, REPLICATION CLIENT, PROCESS ON *.* TO "+quote(account[:max(at, 0)])+"@"+quote(account[at+1:]))),
		"the account lacks a privilege for the binary log")
}
