package postgresql

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// walPosition is a server's WAL position. The zero value means unknown.
type walPosition struct {
	systemID   string // system identifier: equal on a server and its physical standbys
	timeline   string // counts promotions; empty on a standby
	lsn        string // the place in the log: 0/3000060
	promotedAt string // the position of its promotion, if it was promoted since its start
}

const walPositionSQL = "SELECT (SELECT system_identifier FROM pg_control_system()), " +
	"CASE WHEN pg_is_in_recovery() THEN '' ELSE left(pg_walfile_name(pg_current_wal_lsn()), 8) END, " +
	"CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, pg_last_wal_replay_lsn()"

// queryWALPosition reads the WAL position. It is zero for servers before version 10 and derivatives
// without one.
func (s *session) queryWALPosition(ctx context.Context) (walPosition, error) {
	if s.flavor.callsLogXlog {
		return walPosition{}, nil
	}
	row, err := s.queryRow(ctx, walPositionSQL)
	if serverErrorOf(err) != nil || err == nil && len(row) != 4 {
		return walPosition{}, nil
	}
	if err != nil {
		return walPosition{}, err
	}
	var p walPosition
	sqlconn.Scan(row, &p.systemID, &p.timeline, &p.lsn, &p.promotedAt)
	return p, nil
}

// String returns the form that a plan stores.
func (p walPosition) String() string {
	if p.lsn == "" {
		return ""
	}
	return p.systemID + "@" + p.timeline + "@" + p.lsn
}

// lacks describes the WAL that the server is missing; "" for none or for another cluster. After a
// promotion, later positions hold the server's own changes and do not count.
func (p walPosition) lacks(since string) string {
	parts := strings.Split(since, "@")
	if len(parts) != 3 || parts[0] != p.systemID || p.lsn == "" {
		return ""
	}
	timeline, at := parts[1], parts[2]
	switch elsewhere := timeline != "" && p.timeline != "" && timeline != p.timeline; {
	case parseLSN(p.lsn) < parseLSN(at):
		return "the changes from " + p.lsn + " to " + at
	case elsewhere && p.timeline < timeline:
		return "the changes since timeline " + timeline + " began"
	case elsewhere && p.promotedAt != "" && parseLSN(p.promotedAt) < parseLSN(at):
		return "the changes from " + p.promotedAt + " to " + at + ", since it was promoted without them"
	}
	return ""
}

// parseLSN reads a place in the log: 16/B374D848.
func parseLSN(text string) uint64 {
	var high, low uint64
	if _, err := fmt.Sscanf(text, "%X/%X", &high, &low); err != nil {
		return 0
	}
	return high<<32 | low
}

// RecordVersion implements sqlread.VersionRecorder.
func (r *Reader) RecordVersion(ctx context.Context, whole *sqlread.Split) (err error) {
	if whole.LogPosition, err = r.logPosition(ctx, whole.Endpoint); err != nil || whole.Endpoint > 0 || whole.Table > 0 {
		return err
	}
	// The server describes a query without a look at permissions. Splits parses all but the first one.
	err = r.CheckQuery(ctx, 0, r.Job.Statement(sqlread.Split{}, r.Setup.Columns, nil))
	if plugins.ReasonOf(r.WrapError("", err)) == plugins.ReasonPermission {
		return err
	}
	return nil
}

// logPosition returns the WAL position for the plan; "" if unknown.
func (r *Reader) logPosition(ctx context.Context, endpoint int) (string, error) {
	if r.Setup.Consistency == plugins.ConsistencyNone || r.IsPlannedInSnapshot() {
		return "", nil
	}
	s, err := r.connect(ctx, endpoint)
	if err != nil {
		return "", err
	}
	if r.snapshotToken != "" {
		return s.snapshotPosition.String(), nil
	}
	p, err := s.queryWALPosition(ctx)
	return p.String(), r.WrapError("ask the server how far it has come", err)
}

// awaitReplica waits for a server that lags behind the plan, or refuses it. It can miss that a server was promoted without
// the newest changes, if that server has restarted since: a restart forgets the position of the promotion.
func (r *Reader) awaitReplica(ctx context.Context, split sqlread.Split) error {
	if split.LogPosition == "" || r.Setup.Consistency == plugins.ConsistencyNone {
		return nil
	}
	limit := r.session.QueryTimeout
	if r.snapshotToken != "" {
		limit = 0 // waiting does not change the view of the run
	}
	return sqlread.AwaitReplica(ctx, r.Setup, limit, func(ctx context.Context) (string, error) {
		if r.snapshotToken != "" {
			return r.session.snapshotPosition.lacks(split.LogPosition), nil
		}
		now, err := r.session.queryWALPosition(ctx)
		return now.lacks(split.LogPosition), err
	})
}
