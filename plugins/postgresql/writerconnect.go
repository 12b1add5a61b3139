package postgresql

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
)

// target is the server of one writer.
type target struct {
	config *WriterConfig
	end    sqlconn.Endpoint
	zone   string // the result of sessionZone
}

// Name implements sqlwrite.Database.
func (d *target) Name() string {
	at, t := d.end.Targets[0], d.end.Tables[0]
	return at.Database + "." + cmp.Or(t.Schema, at.Schema, "public") + "." + t.Name
}

// Dial implements sqlwrite.Database.
func (d *target) Dial(ctx context.Context, t sqlconn.Target, address string) (sqlwrite.Session, error) {
	s, err := d.config.Login(system, d.end, t, address)
	if err != nil {
		return nil, err
	}
	n, err := dial(ctx, s, writeSetup(d.zone, append(ofURL(t), d.config.Session...)))
	if err != nil {
		return nil, err
	}
	return &writeSession{session: n, status: txIdle, config: d.config}, nil
}

// writeSetup returns the first statements of a writer's session. An accepted unit must be on disk,
// so synchronous_commit is raised if it is off. Lock waits are limited.
func writeSetup(zone string, own []string) []string {
	return sessionStatements(textForm+"; "+zone+"; "+timeForm, "SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; SET lock_timeout = '30s'; "+
		"SET default_transaction_isolation = 'read committed'; SET client_min_messages = 'warning'; "+
		"SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off'", own)
}

// ReadOnly implements sqlwrite.Session.
func (s *writeSession) ReadOnly(ctx context.Context) bool {
	rows, err := s.Query(ctx, "SELECT pg_is_in_recovery() OR current_setting('transaction_read_only') = 'on'")
	return err == nil && len(rows) == 1 && sqlconn.Text(rows[0][0]) == "t"
}
