package mysql

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// NewWriter returns the writer of a validated config. It does no I/O.
func NewWriter(config plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
	return sqlwrite.Make("mysql", writerSystem, config, setup, func(c *WriterConfig, end sqlconn.Endpoint) sqlwrite.Database {
		return &target{config: c, end: end, zone: zoneOf(setup)}
	})
}

// sender sends rows by LOAD DATA under a savepoint, or by INSERTs.
type sender struct {
	*sqlwrite.Load
	serverLimits
	config    *WriterConfig
	session   *session
	tableInfo *tableInfo
	columns   []targetColumn
	packet    []byte

	loadStatement string
	loadText      loadEncoder
	loadPause     int // number of next batches that skip LOAD DATA
	loadFailures  int // in a row
	noPrepare     bool
	large         []largeRow // of the batch
}

// targetColumn is one column as it is written.
type targetColumn struct {
	columnInfo
	at        int // in the batch, which has generated columns too
	parameter uint16
}

// sender returns the Sender of an attempt.
func (s *session) sender(g *tableInfo, l *sqlwrite.Load) *sender {
	w := &sender{Load: l, serverLimits: s.serverLimits, config: s.config, session: s, tableInfo: g}
	for _, sent := range l.Columns {
		w.columns = append(w.columns, targetColumn{columnInfo: g.columns[sent.Of], at: sent.At, parameter: parameterType(sent.Kind)})
	}
	w.loadStatement = w.loadSQL()
	return w
}

// WantsLargeBatches implements plugins.BulkWriter: a batch is one LOAD DATA.
func (w *sender) WantsLargeBatches() bool { return w.canLoad && w.tableInfo.safe }

// Examine implements sqlwrite.Sender.
func (w *sender) Examine(_ context.Context, b *plugins.Batch) error {
	w.findLarge(b)
	return nil
}

// Send implements sqlwrite.Sender. It uses the fastest safe method.
func (w *sender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if !w.tableInfo.safe {
		return w.insertEach(ctx, b, rows)
	}
	if len(w.large) > 0 {
		return w.loadLarge(ctx, b, rows)
	}
	if !w.loads(len(rows)) {
		return w.insertAll(ctx, b, rows)
	}
	if err := w.loadAll(ctx, b, rows); err == nil || !w.loadRefused(err) {
		return err
	}
	return w.insertAll(ctx, b, rows)
}

// loadRefused reports whether INSERT may succeed after this error of LOAD DATA.
func (w *sender) loadRefused(err error) bool {
	if isServerError(err, 1148, 3948, 3950, 4166) { // LOCAL is not allowed after all
		w.canLoad = false
		return true
	}
	return errors.Is(err, errDiffers) || isRowFault(err) || isServerError(err, errLockWait) ||
		isServerError(err, errDeadlock) && w.UnitRows == 0
}
