package mysql

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// writerDatabase is the server of one writer.
type writerDatabase struct {
	config   *WriterConfig
	endpoint sqlconn.Endpoint
	// zone is inUTC or ofDriver. chosenZone is the setting sessionTimezone.
	zone       sessionZone
	chosenZone string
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
	if e := wire.ServerErrorOf(err); e != nil && e.Number == errNoSuchDatabase {
		return nil, fault.Connecting(sqlconn.Fatal("connect to "+address, plugins.ReasonNotFound, createDatabaseHint(t.Database), "%w", e))
	}
	if err != nil {
		return nil, err
	}
	s.config, s.zone, s.flavor = d.config, d.zone, serverfacts.FlavorOf(s.library.GetServerVersion())
	if err = s.querySettings(ctx); err == nil {
		err = s.chooseZones(ctx, d.chosenZone)
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// ReadOnly implements sqldb.Session: the server takes no writes from
// ordinary accounts.
func (s *writeSession) ReadOnly(ctx context.Context) bool {
	rows, err := s.Query(ctx, "SELECT @@global.read_only")
	return err == nil && len(rows) == 1 && sqlconn.Text(rows[0][0]) == "1"
}

// explainSlowLoad is sqldb.System.ExplainSlowLoad.
func explainSlowLoad(session sqldb.Session) string {
	if s, ok := session.(*writeSession); ok && s.refusesLoad {
		return "the rows are sent by INSERT, and not by LOAD DATA, because the server has local_infile off"
	}
	return ""
}
