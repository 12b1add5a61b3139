package sqldriver

import (
	"cmp"
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

// This file passes connections from one table of a run to the next. A connection that has moved rows is closed,
// because this package does not know what a plugin has left in its session.

func (s *System) pingQuery() string { return cmp.Or(s.Ping, "SELECT 1") }

func (s *rowSource) idleConns(endpoint int) sqlconn.Reuse[*conn] {
	r := s.reader
	return sqlconn.NewReuse(r.Setup.Pool, &s.config.Servers, r.Job.Endpoints[endpoint], (*conn).close,
		s.system.URLs.Name, s.system.OpenKey, s.config.Session, s.config.ReadTimeout, r.Setup.MaxRowBytes)
}

func (s *rowSource) ping(ctx context.Context, c *conn) error {
	rows, err := c.QueryContext(ctx, s.system.pingQuery())
	if err == nil {
		_, _, err = sqlconn.ReadRows(rows)
	}
	return err
}

// Close implements plugins.Reader.
func (r *Reader) Close() error {
	for endpoint, c := range r.conns {
		if !c.hasReadRows {
			r.idleConns(endpoint).Put(c, nil)
			delete(r.conns, endpoint)
		}
	}
	return r.Reader.Close()
}

var _ sqldb.SessionReuser = (*writerDatabase)(nil)

// SessionKey implements sqldb.SessionReuser.
func (d *writerDatabase) SessionKey() string { return d.URLs.Name + " " + d.OpenKey }

// Reset implements sqldb.SessionReuser.
func (d *writerDatabase) Reset(_ context.Context, s sqldb.Session) error {
	if s.(*session).hasSender {
		return errors.New("the session has sent rows")
	}
	if d.standsIn {
		return errors.New("the session is not on the file")
	}
	return nil
}

// Reuse implements sqldb.SessionReuser.
func (d *writerDatabase) Reuse(ctx context.Context, s sqldb.Session) error {
	_, err := s.Query(ctx, d.pingQuery())
	return err
}
