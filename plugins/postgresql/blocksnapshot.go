package postgresql

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

var _ sqlread.SnapshotSharer = (*Reader)(nil)

// ShareSnapshot implements sqlread.SnapshotSharer. A standby holds none, because it would cancel the long statements.
func (r *Reader) ShareSnapshot(ctx context.Context) (string, error) {
	s, err := r.connect(ctx, 0)
	if err != nil || s.flavor.IsRelative() {
		return "", err
	}
	isStandby, err := sqlconn.FirstValue(s.query(ctx, "SELECT pg_is_in_recovery()"))
	if isStandby != "f" {
		return "", err
	}
	r.exporter = s
	delete(r.sessions, 0)
	var token, begun string
	row, err := sqlconn.FirstRow(s.query(ctx, beginSnapshot+"; SELECT "+exportedToken+", "+transactionStart))
	if err == nil {
		sqlconn.Scan(row, &token, &begun)
		err = s.checkReadsInPlace(ctx, begun)
	}
	if isRefusedSnapshot(err) { // a proxy or a server in the mode FIPS may refuse it
		return "", nil
	}
	return token, err
}

// readsBlocks reports whether a split needs the snapshot of its plan.
func (r *Reader) readsBlocks(split sqlread.Split) bool {
	return split.Blocks != nil && r.BlockSnapshot() != ""
}

// joinBlockSnapshot begins the transaction of such a split.
func (r *Reader) joinBlockSnapshot(ctx context.Context) error {
	if r.BlockSnapshot() == sqlread.SnapshotOfRun {
		if r.snapshotToken == "" {
			return sqlread.LostBlockSnapshot(errors.New("the run has lost its snapshot"))
		}
		return nil
	}
	r.inSplitTx = true
	err := r.session.importSnapshot(ctx, r.BlockSnapshot(), "")
	if isRefusedSnapshot(err) {
		return sqlread.LostBlockSnapshot(err)
	}
	return err
}

// exportedToken exports a snapshot. The token has its id and its content, because ids repeat after a restart of the server.
const exportedToken = "pg_export_snapshot() || '@' || md5(txid_current_snapshot()::text)"

var errOtherSnapshot = errors.New("the server has another snapshot with that id")

// importSnapshot begins a transaction in the snapshot of an exportedToken. Each further statement begins with a semicolon.
func (s *session) importSnapshot(ctx context.Context, token, further string) error {
	id, content, _ := strings.Cut(token, "@")
	row, err := sqlconn.FirstRow(s.query(ctx, beginSnapshot+"; SET TRANSACTION SNAPSHOT "+sqltext.QuoteText(id)+further+
		"; SELECT md5(txid_current_snapshot()::text), "+transactionStart))
	if err != nil {
		return err
	}
	if sqlconn.Text(row[0]) != content {
		return errOtherSnapshot
	}
	return s.checkReadsInPlace(ctx, sqlconn.Text(row[1]))
}

// isRefusedSnapshot tells the answer of a server from a broken connection.
func isRefusedSnapshot(err error) bool {
	return serverErrorOf(err) != nil || errors.Is(err, errOtherSnapshot) || errors.Is(err, errReadsElsewhere)
}
