package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// progress is a server's WAL position. The zero value means unknown.
type progress struct {
	cluster  string // system identifier: equal on a server and its physical standbys
	timeline string // counts promotions; empty on a standby
	at       string // the place in the log: 0/3000060
	promoted string // the position of its promotion, if it was promoted since its start
}

const askProgressSQL = "SELECT (SELECT system_identifier FROM pg_control_system()), " +
	"CASE WHEN pg_is_in_recovery() THEN '' ELSE left(pg_walfile_name(pg_current_wal_lsn()), 8) END, " +
	"CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, pg_last_wal_replay_lsn()"

// progress reads the WAL position. It is zero for servers before version 10 and derivatives
// without one.
func (n *session) progress(ctx context.Context) (progress, error) {
	row, err := n.row(ctx, askProgressSQL)
	if serverErrorOf(err) != nil || err == nil && len(row) != 4 {
		return progress{}, nil
	}
	if err != nil {
		return progress{}, err
	}
	var p progress
	sqlconn.Scan(row, &p.cluster, &p.timeline, &p.at, &p.promoted)
	return p, nil
}

// String returns the form that a plan stores.
func (p progress) String() string {
	if p.at == "" {
		return ""
	}
	return p.cluster + "@" + p.timeline + "@" + p.at
}

// lacks describes the WAL that the server is missing; "" for none or for another cluster. After a
// promotion, later positions hold the server's own changes and do not count.
func (p progress) lacks(since string) string {
	parts := strings.Split(since, "@")
	if len(parts) != 3 || parts[0] != p.cluster || p.at == "" {
		return ""
	}
	timeline, at := parts[1], parts[2]
	switch elsewhere := timeline != "" && p.timeline != "" && timeline != p.timeline; {
	case lsn(p.at) < lsn(at):
		return "the changes from " + p.at + " to " + at
	case elsewhere && p.timeline < timeline:
		return "the changes since timeline " + timeline + " began"
	case elsewhere && p.promoted != "" && lsn(p.promoted) < lsn(at):
		return "the changes from " + p.promoted + " to " + at + ", since it was promoted without them"
	}
	return ""
}

// lsn reads a place in the log: 16/B374D848.
func lsn(text string) uint64 {
	var high, low uint64
	if _, err := fmt.Sscanf(text, "%X/%X", &high, &low); err != nil {
		return 0
	}
	return high<<32 | low
}

// Stamp implements sqlread.Stamper.
func (r *Reader) Stamp(ctx context.Context, whole *sqlread.Split) (err error) {
	if whole.Since, err = r.since(ctx, whole.Endpoint); err != nil || whole.Endpoint > 0 || whole.Table > 0 {
		return err
	}
	// The server describes a query without a look at permissions. Splits parses all but the first one.
	err = r.Parse(ctx, 0, r.Job.Statement(sqlread.Split{}, r.Setup.Columns, nil))
	if plugins.ReasonOf(r.Fault("", err)) == plugins.ReasonPermission {
		return err
	}
	return nil
}

// since returns the WAL position for the plan; "" if unknown.
func (r *Reader) since(ctx context.Context, end int) (string, error) {
	if r.Setup.Consistency == plugins.ConsistencyNone {
		return "", nil
	}
	n, err := r.connect(ctx, end)
	if err != nil {
		return "", err
	}
	if r.attached != "" {
		return n.joined.String(), nil
	}
	p, err := n.progress(ctx)
	return p.String(), r.Fault("ask the server how far it has come", err)
}

// awaitReplica waits for a server that lags behind the plan, or refuses it.
func (r *Reader) awaitReplica(ctx context.Context, p sqlread.Split) error {
	if p.Since == "" || r.Setup.Consistency == plugins.ConsistencyNone {
		return nil
	}
	limit := r.session.QueryTimeout
	if r.attached != "" {
		limit = 0 // waiting does not change the view of the run
	}
	return sqlread.CatchUp(ctx, r.Setup, limit, func(ctx context.Context) (string, error) {
		if r.attached != "" {
			return r.session.joined.lacks(p.Since), nil
		}
		now, err := r.session.progress(ctx)
		return now.lacks(p.Since), err
	})
}
