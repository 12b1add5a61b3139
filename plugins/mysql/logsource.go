package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/binlog"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ interface {
	cdc.Source
	changelog.RowFinder
	changelog.Sharded
	changelog.SnapshotRecorder
} = (*Reader)(nil)

// OpenLog implements cdc.Source. The server knows nothing of its consumers.
func (r *Reader) OpenLog(ctx context.Context, _ string) (cdc.Log, error) {
	log, err := r.openLog(ctx)
	if err != nil {
		return nil, err
	}
	return log, nil
}

func (r *Reader) openLog(ctx context.Context) (*binlog.Log, error) {
	server, database := logServer{r}, r.Job.Endpoints[0].Targets[0].Database
	if len(r.config.Session) > 0 { // it may have chosen another database
		row, err := sqlconn.FirstRow(server.Query(ctx, "SELECT DATABASE()"))
		if err != nil {
			return nil, wire.WrapError("ask for the database of the session", err)
		}
		sqlconn.Scan(row, &database)
	}
	log, err := binlog.Open(ctx, server, database, r.Setup.Log)
	if err != nil {
		return nil, err
	}
	family := pick.If(log.Variable("polardb_version") != "", polarDB, familyOf(log.Variable("version")).Family)
	return log, family.CheckLog()
}

// logServer lends the connections of a reader to the log.
type logServer struct{ reader *Reader }

// Query implements binlog.Server.
func (s logServer) Query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	conn, err := s.reader.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	rows, err := conn.query(ctx, query, args...)
	if err != nil && wire.ServerErrorOf(err) == nil {
		s.reader.Disconnect()
	}
	return rows, err
}

// RecordSnapshots implements changelog.SnapshotRecorder.
func (r *Reader) RecordSnapshots(into *changelog.RecordedSnapshot) { r.notedView = into }

// noteView begins the transaction of a split that is one statement, and records which part of the log it sees.
func (r *Reader) noteView(ctx context.Context) error {
	if r.checkEngines(ctx) != nil { // such a table has no views
		return nil
	}
	log, err := r.openLog(ctx)
	if err != nil {
		return err
	}
	begin := func() error {
		err := r.bulk.exec(ctx, startSnapshot)
		r.inTransaction = err == nil
		return err
	}
	view, err := log.BeginView(ctx, begin, func(query string) ([]string, error) { return r.bulk.queryRow(ctx, query) })
	if err == nil {
		r.notedView.Store(view)
	}
	return err
}
