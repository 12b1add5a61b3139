package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/weaker"
)

var _ sqlread.SplitSnapshotHolder = (*Reader)(nil)

// obstacleSQL says why an open snapshot could stop a run. A standby cancels it, and its session may be the one that a slot
// needs. The arguments are the process id that the client was told, and the connections that the run may need.
const obstacleSQL = `CASE WHEN pg_is_in_recovery() THEN 'the source is a standby'
	WHEN pg_backend_pid() <> %d THEN 'the source is behind a pooler'
	WHEN least(current_setting('max_connections')::int, (SELECT nullif(rolconnlimit, -1) FROM pg_roles WHERE rolname = session_user),
		(SELECT nullif(datconnlimit, -1) FROM pg_database WHERE datname = current_database())) < %d THEN 'the source allows few connections' END`

// masterConnections is the room for the connections with which the master plans the next tables.
const masterConnections = 10

// ExportForSplits implements sqlread.SplitSnapshotHolder. Close rolls the transaction back, and passes the connection on.
func (r *Reader) ExportForSplits(ctx context.Context, slots int) (string, error) {
	s, err := r.connect(ctx, 0)
	if err != nil || s.flavor.IsRelative() {
		return "", err
	}
	obstacle := fmt.Sprintf(obstacleSQL, s.pg.PID(), 2*slots+masterConnections)
	row, err := sqlconn.FirstRow(s.query(ctx, beginSnapshot+"; SELECT why, CASE WHEN why IS NULL THEN "+exportedToken+" END FROM (SELECT "+obstacle+" AS why) o"))
	if err != nil {
		return "", err
	}
	var why, token string
	sqlconn.Scan(row, &why, &token)
	if why != "" {
		return "", errors.New(why)
	}
	return token, nil
}

// joinSplitSnapshot begins the transaction of a split in the snapshot of its table. If that has ended, or may lack rows of
// the table, it warns and leaves no transaction open.
func (r *Reader) joinSplitSnapshot(ctx context.Context, split sqlread.Split) (hasJoined bool, _ error) {
	r.inSplitTx = true
	err := r.session.importSnapshot(ctx, r.SplitSnapshot(), pick.If(split.Ordered, "; "+forceIndexScan, ""))
	var altered string
	if err == nil {
		altered, err = r.findAltered(ctx, split, true)
	}
	if err == nil && altered == "" {
		return true, nil
	}
	if err != nil && !isRefusedSnapshot(err) {
		return false, err
	}
	if _, ended := r.session.query(ctx, "ROLLBACK"); ended != nil {
		return false, cmp.Or(err, ended)
	}
	r.inSplitTx = false
	r.Setup.Log.Info("the split takes its own snapshot", "altered", altered, "err", err)
	weaker.Warn(r.Setup.Log, weaker.Moments)
	return false, nil
}
