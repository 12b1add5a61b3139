package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ sqlread.SplitSnapshotHolder = (*Reader)(nil)
	_ sqlread.Stamper             = (*Reader)(nil)
)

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
		return "", sqlconn.Fatal("", plugins.ReasonConfig, "", "%s", why)
	}
	return token, nil
}

// joinSplitSnapshot begins the transaction of a split in the shared snapshot. If that has ended, or may lack rows of
// the table, it leaves no transaction open.
func (r *Reader) joinSplitSnapshot(ctx context.Context, split sqlread.Split) error {
	r.inSplitTx = true
	err := r.session.importSnapshot(ctx, r.SplitSnapshot(), pick.If(split.Ordered, "; "+forceIndexScan, ""))
	var altered string
	if err == nil {
		altered, err = r.findAltered(ctx, split, true)
	}
	if altered == "" && !isRefusedSnapshot(err) {
		return err
	}
	if _, ended := r.session.query(ctx, "ROLLBACK"); ended != nil {
		return cmp.Or(err, ended)
	}
	r.inSplitTx = false
	return sqlread.RefuseMoment(cmp.Or(err, fmt.Errorf("table %s was truncated, rewritten or altered since", altered)))
}

// Stamp implements sqlread.Stamper. The statistics of PostgreSQL come too late to prove that a table has not changed.
func (r *Reader) Stamp(context.Context, sqlread.Split) (sqlread.Stamp, error) {
	return sqlread.Stamp{HasViews: true}, nil
}

// checkKeptView checks the partitions of a further increment, which the first split of the view has not locked.
func (r *Reader) checkKeptView(ctx context.Context, split sqlread.Split) error {
	if !r.inSplitTx {
		return &plugins.Error{Class: plugins.Transient, Err: errors.New("the connection with the view of the table is gone")}
	}
	if split.Increment == nil || r.session.flavor.IsRelative() {
		return nil
	}
	altered, err := r.findAltered(ctx, split, true)
	if altered != "" {
		return &plugins.Error{Class: plugins.Transient, Err: fmt.Errorf("table %s was truncated or altered after the view had begun", altered)}
	}
	return err
}
