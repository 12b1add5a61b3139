package postgresql

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ plugins.Snapshotter = (*Reader)(nil)
	_ plugins.ViewOpener  = (*Reader)(nil)
)

// Transactions of a reader see one moment and write nothing.
const beginSnapshot = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"

// exportLimit bounds what Acquire asks of the server.
const exportLimit = 5 * time.Second

// Acquire implements plugins.Snapshotter with an exported snapshot (PostgreSQL,
// "Snapshot Synchronization Functions"): the transaction that exports it stays
// open until Release, and with it the server keeps what the snapshot can see.
func (r *Reader) Acquire(ctx context.Context) (plugins.Snapshot, error) {
	const op = "export a snapshot"
	if len(r.Job.Endpoints) > 1 {
		return plugins.Snapshot{}, sqlconn.Fatal(op, plugins.ReasonConfig, "use consistency: split", "the job reads from %d servers, which have no moment in common", len(r.Job.Endpoints))
	}
	ctx, cancel := context.WithTimeout(ctx, exportLimit+system.Timeout(sqlconn.Target{}, "", r.config.ConnectTimeout, 10))
	defer cancel()
	s, err := r.connectNew(ctx, 0)
	if err != nil {
		return plugins.Snapshot{}, err
	}
	if err := s.flavor.CheckSnapshot(); err != nil {
		s.end()
		return plugins.Snapshot{}, err
	}
	r.exporter = s
	if _, err := s.query(ctx, beginSnapshot); err != nil {
		return plugins.Snapshot{}, wrapError(op, err)
	}
	row, err := s.queryRow(ctx, "SELECT pg_export_snapshot(), extract(epoch FROM clock_timestamp()), "+s.flavor.logPosition())
	if err != nil {
		return plugins.Snapshot{}, wrapError(op, err)
	}
	// Snapshot ids repeat after a server restart. The time makes the token unique.
	var id, now, lsn string
	sqlconn.Scan(row, &id, &now, &lsn)
	return plugins.Snapshot{Token: id + "@" + now + "@" + lsn, Point: lsn, Late: true}, nil
}

// OpenView implements plugins.ViewOpener. An exported snapshot stalls nobody.
func (r *Reader) OpenView(ctx context.Context) (plugins.Snapshot, error) { return r.Acquire(ctx) }

// Attach implements plugins.Snapshotter: the view is joined at once, and again
// by every new connection.
func (r *Reader) Attach(ctx context.Context, s plugins.Snapshot) error {
	r.Disconnect()
	r.snapshotToken = s.Token
	_, err := r.connect(ctx, 0)
	return err
}

// joinSnapshot makes a new connection part of the snapshot.
func (s *session) joinSnapshot(ctx context.Context, token string) (err error) {
	id, taken, _ := strings.Cut(token, "@")
	if s.snapshotPosition, err = s.queryWALPosition(ctx); err != nil {
		return err
	}
	_, s.snapshotPosition.lsn, _ = strings.Cut(taken, "@")
	for _, statement := range []string{beginSnapshot, "SET TRANSACTION SNAPSHOT " + sqltext.QuoteText(id)} {
		if _, err := s.query(ctx, statement); err != nil {
			if serverErrorOf(err) == nil {
				return err
			}
			return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: "join snapshot " + id, Err: err}
		}
	}
	begun, err := sqlconn.FirstValue(s.query(ctx, "SET TRANSACTION READ ONLY; SELECT "+transactionStart)) // the first one changes nothing
	if err == nil {
		err = s.checkReadsInPlace(ctx, begun)
	}
	if errors.Is(err, errReadsElsewhere) {
		return sqlconn.Fatal("join snapshot "+id, plugins.ReasonConfig, "connect to the server itself, or use consistency: split", "%v", err)
	}
	return err
}

// Release implements plugins.Snapshotter.
func (r *Reader) Release(ctx context.Context) error {
	s := r.exporter
	if s == nil {
		return errors.New("release snapshot: none is held")
	}
	r.exporter = nil
	defer s.close()
	if _, err := s.query(ctx, "COMMIT"); err != nil {
		return wrapError("release snapshot", fmt.Errorf("the connection that held it: %w", err))
	}
	return nil
}
